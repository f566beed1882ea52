/** Tells a mistyped segment of a namespace from another member of a series. */
import { editDistance } from '../../lib/kernel/edit-distance.ts';

/** Usual names of the same environment. */
const SYNONYMS: readonly (readonly string[])[] = [
  ['prd', 'prod', 'production'],
  ['stg', 'stage', 'staging'],
  ['dev', 'develop', 'development'],
];
/** Shorter words are codes, such as `eu` or `fra`, in which one letter makes another name. */
const WORD_CHARS_MIN = 4;

/** Whether two names differ only in capitals and separators, or by a slip in one word. Other numbers make another name. */
export function areSimilar(a: string, b: string): boolean {
  const [left, right] = [wordsOf(a), wordsOf(b)];
  if (a === b || String(a.match(/\d+/g)) !== String(b.match(/\d+/g))) return false;
  if (left.join('') === right.join('')) return true;
  const [first, ...others] = left.flatMap((word, at) => (word === right[at] ? [] : [[word, right[at] ?? ''] as const]));
  return left.length === right.length && first !== undefined && others.length === 0 && isSlip(...first);
}

function wordsOf(name: string): readonly string[] {
  return name.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z]+|\d+/g)?.map((word) => word.toLowerCase()) ?? [];
}

function isSlip(a: string, b: string): boolean {
  if (SYNONYMS.some((names) => names.includes(a) && names.includes(b))) return true;
  const isSwap = a.length > 2 && a.split('').toSorted().join('') === b.split('').toSorted().join('');
  return (isSwap || Math.max(a.length, b.length) >= WORD_CHARS_MIN) && editDistance(a, b) === 1;
}
