import { editDistance } from '../../lib/kernel/edit-distance.ts';

/** Maximum number of wrong letters in a long name. In a short name, only one may be wrong, because two make a different name. */
const TYPOS_MAX = 2;
const SHORT_NAME_CHARS = 5;

/**
 * Returns existing names that may be meant by one that does not exist. They differ by a few letters, or are longer or shorter at the end.
 * The most similar one comes first.
 *
 * @param names existing names
 */
export function nearNames(name: string, names: readonly string[], countMax = 3): readonly string[] {
  const typed = name.toLowerCase();
  const typos = typed.length < SHORT_NAME_CHARS ? 1 : TYPOS_MAX;
  return names
    .flatMap((known) => {
      const other = known.toLowerCase();
      if (known === name) return [];
      const away = Math.abs(other.length - typed.length) > typos ? typos + 1 : editDistance(typed, other);
      if (away <= typos) return [{ known, away }];
      const sharesPrefix = typed.length > 2 && (other.startsWith(typed) || typed.startsWith(`${other}/`));
      return sharesPrefix ? [{ known, away: typos + 1 + Math.abs(other.length - typed.length) }] : [];
    })
    .toSorted((a, b) => a.away - b.away)
    .slice(0, countMax)
    .map(({ known }) => known);
}
