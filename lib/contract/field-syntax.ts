/** Reads values and groups of values at a position of a text of unknown format, without a parser. */

export interface Span {
  readonly start: number;
  readonly end: number;
  /** Without quotes. */
  readonly text: string;
  /** Whether a quote or a tag marks the end. Any other value may go on after `end`. */
  readonly isClosed: boolean;
}

/** A value inside a group, and the last name before it. */
export interface Leaf extends Span {
  readonly name: string;
}

/** How far a value without quotes is read: to the end of its line, to punctuation, or also to white space. */
export const BARE = {
  line: /(?:[^\s]|[ \t](?![ \t]{0,32}#)){0,256}/y,
  phrase: /(?:[^\s"',;&}\]]|[ \t](?![ \t]{0,32}#)){0,256}/y,
  word: /[^\s"',;&]{0,256}/y,
} as const;

const QUOTED = /"""[^]*?"""|'''[^]*?'''|"[^"\\]*(?:\\[^][^"\\]*)*"|'[^']*(?:''[^']*)*'/y;
/** A quote that starts a value, although no other ends it. */
const OPEN_QUOTE = /["'](?=[^\s"',;&\]}])/y;
/** The anchor and the tag of a YAML node. */
const PROPERTIES = /(?:[&!]\S{0,64}[ \t]{1,32}(?=[^\s#])){0,2}/y;
const ELEMENT_TEXT = /(?:[^<]|<!\[CDATA\[(?:(?!\]\]>|<!\[CDATA\[)[^])*\]\]>)*/y;
const LINE_PREFIX_MAX = 256;
/** What is no value in a group: punctuation, list markers, comments, anchors and tags. */
const BLOCK_FILLER = /(?:\s|-(?=\s)|#.*|[&!]\S{0,64}(?=\s))*/y;
const FLOW_FILLER = /(?:[\s,]|(?<=\s)#.*|[&!][^\s,\]}]{0,64}(?=\s))*/y;
const BLOCK_SCALAR = /(?:[^\s:]|:(?=\S)|[ \t](?!#))*/y;
const FLOW_SCALAR = /(?:[^\s:,[\]{}]|:(?=[^\s,[\]{}])|[ \t](?!#|= ))*/y;
/** TOML has `=`. */
const COLON = /[ \t]{0,32}(?::|= )/y;

/** Returns what a sticky pattern matches at a position. */
export function matchAt(pattern: RegExp, text: string, at: number): string {
  pattern.lastIndex = at;
  return pattern.exec(text)?.[0] ?? '';
}

/** The text between the start of a line and a position, or the end of that text. */
export function linePrefix(text: string, at: number): string {
  const before = text.slice(Math.max(0, at - LINE_PREFIX_MAX), at);
  return before.slice(before.lastIndexOf('\n') + 1);
}

function readScalar(text: string, start: number, bare: RegExp): Span {
  const quoted = matchAt(QUOTED, text, start);
  if (quoted !== '') {
    const [end, quotes] = [start + quoted.length, /^(?:"""|''')[^]{3}/.test(quoted) ? 3 : 1];
    // A shell reads `'a'\''b'` as one word, and PHP reads `'a\' b'` as one string.
    const isClosed = /^[\s,;/>)\]}]?$/.test(text.charAt(end)) && !quoted.endsWith("\\'");
    return { start, end, text: quoted.slice(quotes, -quotes), isClosed };
  }
  const quote = matchAt(OPEN_QUOTE, text, start);
  const found = quote + matchAt(bare, text, start + quote.length).trimEnd();
  const value = found.replace(/(?<=.)[,;]$/, '');
  return { start, end: start + found.length, text: value === 'null' || value === '~' ? '' : value, isClosed: false };
}

/** The position after the anchor and the tag that may precede a value. */
export function skipProperties(text: string, at: number): number {
  return at + matchAt(PROPERTIES, text, at).length;
}

/** @param bare one of `BARE` */
export function readValue(text: string, start: number, bare: RegExp): Span {
  return { ...readScalar(text, skipProperties(text, start), bare), start };
}

/** Reads the content of an XML element. It is empty if the element has children, or no end tag. */
export function readElement(text: string, start: number): Span {
  const content = matchAt(ELEMENT_TEXT, text, start);
  const end = start + content.length;
  return { start, end, text: text.startsWith('</', end) ? content.trim() : '', isClosed: true };
}

/** Whether the token at a position begins a line that is outside the block of a name in `column`. */
function leavesBlock(text: string, filler: string, at: number, column: number): boolean {
  const lineStart = filler.lastIndexOf('\n') + 1;
  if (lineStart === 0) return false;
  const line = text.slice(at - filler.length + lineStart, at + 1);
  const indent = line.length - line.trimStart().length;
  return indent < column || (indent === column && !/^-\s/.test(line.slice(indent)));
}

/**
 * Yields the values of a group in JSON, YAML or TOML, at any depth, and an empty one for each name.
 * @param column that of the group's name. A group in brackets ends with them, and any other with its indentation
 */
export function* leavesOf(text: string, start: number, column: number): Generator<Leaf> {
  const isFlow = /[[{]/.test(text.charAt(start));
  let [at, depth, name] = [start, 0, ''];
  while (at < text.length) {
    const filler = matchAt(depth > 0 ? FLOW_FILLER : BLOCK_FILLER, text, at);
    at += filler.length;
    if (depth === 0 && leavesBlock(text, filler, at, column)) return;
    const char = text.charAt(at);
    if (char === '[' || char === '{' || (depth > 0 && (char === ']' || char === '}'))) {
      depth += char === '[' || char === '{' ? 1 : -1;
      at += 1;
      if (depth === 0 && isFlow) return;
      continue;
    }
    const token = readScalar(text, at, depth > 0 ? FLOW_SCALAR : BLOCK_SCALAR);
    const colon = matchAt(COLON, text, token.end);
    if (colon !== '') name = token.text.slice(-LINE_PREFIX_MAX);
    yield { start: token.start, end: token.end, text: colon === '' ? token.text : '', isClosed: token.isClosed, name };
    at = Math.max(token.end + colon.length, at + 1);
  }
}
