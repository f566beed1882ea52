/** Records in a document which keys a prune must keep although the document lacks them. */
import { formatOfExport } from './documents.ts';
import { readKeyComments, tryParseJson, withKeyComments } from './key-comments.ts';

export interface KeptPattern {
  /** A key, or a pattern as in policies. */
  readonly pattern: string;
  readonly line?: number | undefined;
}

/** Adds keys to an exported document; null for plain JSON, which has no place for them that other programs accept. */
export function withKeptKeys(format: string, text: string, keys: readonly string[]): string | null {
  if (keys.length === 0) return text;
  if (format !== 'json') return withKeyComments('keep', format, text, keys);
  return formatOfExport(text) === null ? null : `${JSON.stringify({ ...(JSON.parse(text) as object), keep: keys }, null, 2)}\n`;
}

export function readKeptKeys(text: string): readonly KeptPattern[] {
  const comments = readKeyComments('keep', text).map(({ key, line }) => ({ pattern: key, line }));
  const { keep } = (formatOfExport(text) === 'json' ? (tryParseJson(text) ?? {}) : {}) as { readonly keep?: unknown };
  return [...comments, ...(Array.isArray(keep) ? keep : []).map((key) => ({ pattern: String(key) }))];
}
