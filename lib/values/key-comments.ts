/** Comments at the end of a document that each name a key: `# confman-keep = "db/password"`. */
import { escapeNonAscii } from './annotations.ts';

/** The comments have the form of a commented-out assignment, so they never become a description. */
const COMMENTS = {
  keep: /^\ufeff?[ \t]*(?:[#;!]|\/\/)[ \t]*confman-keep[ \t]*=(.*)$/,
  restricted: /^\ufeff?[ \t]*(?:[#;!]|\/\/)[ \t]*confman-restricted[ \t]*=(.*)$/,
  masked: /^\ufeff?[ \t]*(?:[#;!]|\/\/)[ \t]*confman-masked[ \t]*=(.*)$/,
} as const;
type CommentKind = keyof typeof COMMENTS;

export interface KeyComment {
  readonly key: string;
  readonly line: number;
}

/** Appends the comments without an empty line, which could become part of a block scalar in YAML. PHP knows no `#` in INI. */
export function withKeyComments(kind: CommentKind, format: string, text: string, keys: readonly string[]): string {
  const start = format === 'ini' ? ';' : '#';
  return text + keys.map((key) => `${start} confman-${kind} = ${escapeNonAscii(JSON.stringify(key))}\n`).join('');
}

export function readKeyComments(kind: CommentKind, text: string): readonly KeyComment[] {
  if (!text.includes(`confman-${kind}`)) return [];
  return text.split(/\r\n?|\n/).flatMap((line, at) => {
    const written = COMMENTS[kind].exec(line)?.[1]?.trim();
    const quoted = written?.startsWith('"') === true ? tryParseJson(written) : null;
    return written === undefined ? [] : { key: typeof quoted === 'string' ? quoted : written, line: at + 1 };
  });
}

export function tryParseJson(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    return null;
  }
}
