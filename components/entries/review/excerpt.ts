/** One side of a one-line diff: the part that differs, with some context. */
export interface Excerpt {
  readonly lead: string;
  readonly changed: string;
  readonly trail: string;
}

const CONTEXT_CHARS = 24;
const CHANGED_CHARS = 120;
/** Maximum number of characters by which a difference is widened to a whole word. */
const WORD_CHARS = 12;
/** Surrogates count as letters, so that a pair stays together. */
const WORD = /[\w\ud800-\udfff]/;
const SYMBOLS: Readonly<Record<string, string>> = { ' ': '␣', '\t': '⇥', '\n': '↵', '\r': '␍' };

function symbolOf(character: string): string {
  return SYMBOLS[character] ?? `<U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}>`;
}

/** Replaces invisible characters by symbols. Spaces stay unless they are at either end, or `everySpace` is set. */
function showInvisible(part: string, everySpace: boolean): string {
  return part.replaceAll(everySpace ? /[\s\p{Cc}\p{Cf}]/gu : /^ | $|(?! )[\s\p{Cc}\p{Cf}]/gu, symbolOf);
}

/** Returns what differs between two values, wherever in them it is. */
export function excerptsOf(before: string, after: string): readonly [Excerpt, Excerpt] {
  const shorter = Math.min(before.length, after.length);
  let start = 0;
  while (start < shorter && before[start] === after[start]) start += 1;
  let tail = 0;
  while (tail < shorter - start && before.at(-1 - tail) === after.at(-1 - tail)) tail += 1;
  const everySpace = before[start] === ' ' || after[start] === ' ';
  if (before !== after) {
    for (let step = 0; step < WORD_CHARS && WORD.test(before[start - 1] ?? ''); step += 1) start -= 1;
    for (let step = 0; step < WORD_CHARS && WORD.test(before[before.length - tail] ?? ''); step += 1) tail -= 1;
  }
  const formatContext = (part: string): string => part.replaceAll(/\s+/g, ' ').replaceAll(/\p{Cf}/gu, symbolOf);
  const excerptOf = (value: string): Excerpt => {
    const end = value.length - tail;
    return {
      lead: `${start > CONTEXT_CHARS ? '…' : ''}${formatContext(value.slice(Math.max(0, start - CONTEXT_CHARS), start))}`,
      changed: `${showInvisible(value.slice(start, Math.min(end, start + CHANGED_CHARS)), everySpace)}${end - start > CHANGED_CHARS ? '…' : ''}`,
      trail: `${formatContext(value.slice(end, end + CONTEXT_CHARS))}${tail > CONTEXT_CHARS ? '…' : ''}`,
    };
  };
  return [excerptOf(before), excerptOf(after)];
}
