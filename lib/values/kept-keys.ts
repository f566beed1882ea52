/** Records in a document which keys a prune must keep although the document lacks them. */
import { formatOfExport } from './documents.ts';

export interface KeptPattern {
  /** A key, or a pattern as in policies. */
  readonly pattern: string;
  readonly line?: number | undefined;
}

/** The comment has the form of a commented-out assignment, so it never becomes a description. */
const COMMENT = /^\ufeff?[ \t]*(?:[#;!]|\/\/)[ \t]*confman-keep[ \t]*=(.*)$/;

/** Adds keys to an exported document; null for plain JSON, which has no place for them that other programs accept. */
export function withKeptKeys(format: string, text: string, keys: readonly string[]): string | null {
  if (keys.length === 0) return text;
  // An empty line before the comments could become part of a block scalar in YAML.
  if (format !== 'json') return `${text}${keys.map((key) => `# confman-keep = ${JSON.stringify(key)}\n`).join('')}`;
  return formatOfExport(text) === null ? null : `${JSON.stringify({ ...(JSON.parse(text) as object), keep: keys }, null, 2)}\n`;
}

export function readKeptKeys(text: string): readonly KeptPattern[] {
  const comments = text.split(/\r\n?|\n/).flatMap((line, at) => {
    const written = COMMENT.exec(line)?.[1]?.trim();
    const quoted = written?.startsWith('"') === true ? tryParseJson(written) : null;
    return written === undefined ? [] : [{ pattern: typeof quoted === 'string' ? quoted : written, line: at + 1 }];
  });
  const { keep } = (formatOfExport(text) === 'json' ? (tryParseJson(text) ?? {}) : {}) as { readonly keep?: unknown };
  return [...comments, ...(Array.isArray(keep) ? keep : []).map((key) => ({ pattern: String(key) }))];
}

function tryParseJson(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    return null;
  }
}
