import { editDistance } from '../../lib/kernel/edit-distance.ts';

/** Maximum number of wrong letters in a long name. In a short name, only one may be wrong, because two make a different name. */
const SLIPS_MAX = 2;
const SHORT = 5;

/**
 * Returns existing names that may be meant by one that does not exist. They differ by a few letters, or are longer or shorter at the end.
 * The most similar one comes first.
 *
 * @param names existing names
 */
export function nearNames(name: string, names: readonly string[], countMax = 3): readonly string[] {
  const wanted = name.toLowerCase();
  const slips = wanted.length < SHORT ? 1 : SLIPS_MAX;
  return names
    .flatMap((known) => {
      const other = known.toLowerCase();
      if (known === name) return [];
      const away = Math.abs(other.length - wanted.length) > slips ? slips + 1 : editDistance(wanted, other);
      if (away <= slips) return [{ known, away }];
      const begins = wanted.length > 2 && (other.startsWith(wanted) || wanted.startsWith(`${other}/`));
      return begins ? [{ known, away: slips + 1 + Math.abs(other.length - wanted.length) }] : [];
    })
    .toSorted((a, b) => a.away - b.away)
    .slice(0, countMax)
    .map(({ known }) => known);
}
