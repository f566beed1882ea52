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
      const away = Math.abs(other.length - wanted.length) > slips ? slips + 1 : distance(wanted, other);
      if (away <= slips) return [{ known, away }];
      const begins = wanted.length > 2 && (other.startsWith(wanted) || wanted.startsWith(`${other}/`));
      return begins ? [{ known, away: slips + 1 + Math.abs(other.length - wanted.length) }] : [];
    })
    .toSorted((a, b) => a.away - b.away)
    .slice(0, countMax)
    .map(({ known }) => known);
}

/** Returns how many letters have to be inserted, removed, replaced, or swapped with their neighbour. */
function distance(a: string, b: string): number {
  let before: readonly number[] = [];
  let last = Array.from({ length: b.length + 1 }, (_, at) => at);
  for (let i = 1; i <= a.length; i += 1) {
    const row = [i];
    for (let j = 1; j <= b.length; j += 1) {
      const same = a[i - 1] === b[j - 1];
      let least = Math.min((last[j] ?? 0) + 1, (row[j - 1] ?? 0) + 1, (last[j - 1] ?? 0) + (same ? 0 : 1));
      if (i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]) least = Math.min(least, (before[j - 2] ?? 0) + 1);
      row.push(least);
    }
    before = last;
    last = row;
  }
  return last[b.length] ?? 0;
}
