import { type JsonTokenKind, readJson } from './json.ts';

/** Levels that are indented. Deeper ones are not, so that the result does not grow with the square of the depth. */
const INDENTED_LEVELS_MAX = 100;

const CLOSING: ReadonlySet<JsonTokenKind> = new Set(['}', ']']);

/** Formats JSON with one line for each member and leaves every token unchanged. Returns null when the text is not JSON. */
export function formatJson(text: string): string | null {
  const parts: string[] = [];
  let level = 0;
  let previousKind: JsonTokenKind | null = null;
  const violation = readJson(text, (kind, start, end) => {
    const isEmpty = CLOSING.has(kind) && (previousKind === '{' || previousKind === '[');
    if (CLOSING.has(kind)) level -= 1;
    const needsBreak = previousKind === ',' || previousKind === '{' || previousKind === '[' || CLOSING.has(kind);
    if (needsBreak && !isEmpty) parts.push('\n', '  '.repeat(Math.min(level, INDENTED_LEVELS_MAX)));
    else if (previousKind === ':') parts.push(' ');
    parts.push(text.slice(start, end));
    if (kind === '{' || kind === '[') level += 1;
    previousKind = kind;
  });
  return violation === null ? `${parts.join('')}\n` : null;
}

/** A member of an object or an item of an array, as its source text. */
export interface JsonMember<Name = string | number> {
  /** The name, or the index of an item. */
  readonly name: Name;
  readonly value: string;
  /** Position of the value in the text. */
  readonly offset: number;
}

/** Returns the members of an object in their order, repeated names included; null when the text is not a JSON object. */
export function jsonMembers(text: string): readonly JsonMember<string>[] | null {
  return /^\s*\{/.test(text) ? (jsonChildren(text) as readonly JsonMember<string>[] | null) : null;
}

/** Returns the members of an object or the items of an array; null when the text is not JSON. */
export function jsonChildren(text: string): readonly JsonMember[] | null {
  const members: JsonMember[] = [];
  let level = 0;
  let name: string | null = null;
  let valueStart = -1;
  const violation = readJson(text, (kind, start, end) => {
    if (CLOSING.has(kind)) level -= 1;
    if (level === 1 && kind === 'name') name = JSON.parse(text.slice(start, end)) as string;
    else if (level === 1 && kind !== ':' && kind !== ',') {
      if (valueStart === -1) valueStart = start;
      if (kind !== '{' && kind !== '[') {
        members.push({ name: name ?? members.length, value: text.slice(valueStart, end), offset: valueStart });
        valueStart = -1;
      }
    }
    if (kind === '{' || kind === '[') level += 1;
  });
  return violation === null ? members : null;
}
