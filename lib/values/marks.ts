/** Comments in `.env` and properties files: descriptions, and the marks with which an export preserves keys, types and values. */
import { ENTRY_TYPES } from '../contract/model.ts';
import type { EntryType } from '../contract/model.ts';
import { textFault } from '../contract/names.ts';
import { isSecretKey } from '../contract/secrets.ts';
import type { ParsedEntry } from './entry.ts';

const MARK = '# confman: ';
/** Start of an export's warning about a value. */
export const WARNING = '# The next value is read otherwise by ';
/** The same as in `lib/contract/schemas/common.ts`, which browsers do not load. */
const DESCRIPTION_CHARS_MAX = 2000;
/** Matches a commented-out assignment or a shebang. */
const CODE = /^(?:export\s+)?[\w./-]+\s*=|^!/;

/** A comment about the line below it. It contains the value only if the line alone would not bring it back. */
export interface Mark {
  readonly key?: string | undefined;
  readonly type?: EntryType | undefined;
  readonly value?: string | undefined;
  readonly description?: string | undefined;
}

/** Writes the comments above an entry. A description goes into the mark if plain comments would not bring it back. */
export function writeComments(fields: Mark, description = ''): string {
  const lines = description.split('\n').map((line) => `# ${line}`);
  const isPlain = !description.includes('\r') && readComments(lines).description === description;
  const mark = JSON.stringify(isPlain || description === '' ? fields : { ...fields, description });
  return [...(isPlain ? lines : []), ...(mark === '{}' ? [] : [MARK + mark])].map((line) => `${line}\n`).join('');
}

/** Reads the comments and blank lines before an entry. The prose directly above it is its description. */
export function readComments(lines: readonly string[]): Mark {
  let mark: Mark = {};
  let prose: string[] = [];
  for (const line of lines) {
    const text = line.replace(/^\s*(?:#+|!)/, '').trim();
    if (line.startsWith(MARK)) mark = readMark(line) ?? mark;
    else if (line.trim() === '' || CODE.test(text)) prose = [];
    else if (/[\p{L}\p{N}]/u.test(text) && !line.startsWith(WARNING)) prose.push(text);
  }
  const description = prose.join('\n');
  // Descriptions are never masked, so a comment with a credential must not become one.
  const isUsable =
    description !== '' && textFault(description, DESCRIPTION_CHARS_MAX) === null && !isSecretKey({ secret: [] }, '', description);
  return { ...mark, description: mark.description ?? (isUsable ? description : undefined) };
}

/** Parses a mark; null if it is no longer valid. */
function readMark(line: string): Mark | null {
  try {
    const { key, type, value, description } = JSON.parse(line.slice(MARK.length)) as { readonly [name in keyof Mark]?: unknown };
    return {
      key: typeof key === 'string' ? key : undefined,
      type: ENTRY_TYPES.find((known) => known === type),
      value: typeof value === 'string' ? value : undefined,
      description: typeof description === 'string' ? description : undefined,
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
  return {
    key: key ?? line.key,
    value: untouched ? value : line.value,
    type,
    description: mark.description,
    explicitType: mark.type !== undefined,
  };
}
