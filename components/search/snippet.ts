/** A short part of a text around a match. */
export interface Snippet {
  /** Line of the match in the value, from 1; null if the value does not contain the text. */
  readonly line: number | null;
  readonly before: string;
  readonly found: string;
  readonly after: string;
}

const CONTEXT_CHARS = 40;

/** Returns the first match of a text in a value, without regard to case; the start of the value if there is no match. */
export function snippetOf(value: string, query: string): Snippet {
  const at = value.toLowerCase().indexOf(query.toLowerCase());
  // Some letters have a different length in lower case, so the position may be wrong. Nothing is marked then.
  const found = at === -1 ? '' : value.slice(at, at + query.length);
  if (found.toLowerCase() !== query.toLowerCase() || query === '') {
    const start = value.trimStart().split('\n', 1)[0] ?? '';
    return { line: null, before: start.slice(0, CONTEXT_CHARS * 3), found: '', after: '' };
  }
  const lineStart = value.lastIndexOf('\n', at - 1) + 1;
  const nextEnd = value.indexOf('\n', at);
  const lineEnd = nextEnd === -1 ? value.length : nextEnd;
  const from = Math.max(lineStart, at - CONTEXT_CHARS);
  return {
    line: value.slice(0, at).split('\n').length,
    before: `${from > lineStart ? '…' : ''}${value.slice(from, at).trimStart()}`,
    found,
    after: value.slice(at + found.length, Math.max(at + found.length, Math.min(lineEnd, at + found.length + CONTEXT_CHARS * 2))),
  };
}
