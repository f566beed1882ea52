/** Comments that an export adds to `.env` and properties files, so that keys, types and values come back unchanged. */
import { ENTRY_TYPES } from '../contract/model.ts';
import type { EntryType } from '../contract/model.ts';
import type { ParsedEntry } from './entry.ts';

const MARK = '# confman: ';

/** A comment about the line below it. It contains the value only if the line alone would not bring it back. */
export interface Mark {
  readonly key?: string | undefined;
  readonly type?: EntryType | undefined;
  readonly value?: string | undefined;
}

export function writeMark(mark: Mark): string {
  return `${MARK}${JSON.stringify(mark)}\n`;
}

/** Parses a comment; null if it is not a mark, or no longer valid. */
export function readMark(line: string): Mark | null {
  if (!line.startsWith(MARK)) return null;
  try {
    const { key, type, value } = JSON.parse(line.slice(MARK.length)) as { readonly [name in keyof Mark]?: unknown };
    return {
      key: typeof key === 'string' ? key : undefined,
      type: ENTRY_TYPES.find((known) => known === type),
      value: typeof value === 'string' ? value : undefined,
    };
  } catch {
    return null;
  }
}

/**
 * Builds an entry from its line and the comment above it.
 *
 * @param written writes a value as the export does, to detect that the line was edited
 */
export function markedEntry(
  line: { readonly key: string; readonly value: string; readonly source: string },
  mark: Mark,
  written: (value: string) => string,
): ParsedEntry {
  const { key, type = 'text', value } = mark;
  // An edited line takes precedence over the value in the comment.
  const untouched = value !== undefined && written(value).replaceAll('\r\n', '\n') === line.source;
  return { key: key ?? line.key, value: untouched ? value : line.value, type, explicitType: mark.type !== undefined };
}
