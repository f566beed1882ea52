/** The seeds of random tests. They are fixed. `CONFMAN_SEED_DATE` adds more of those, and new ones that follow from the date. */

export interface SeedRange {
  readonly from: number;
  readonly count: number;
}

const DAY_MS = 86_400_000;
/** New seeds lie between one and nine million above the fixed ones, because each ten million select a kind of rollout scenario. */
const NEW_SEEDS = { offset: 1_000_000, perDay: 1000, days: 8000 };

/** Distance of a day's new seeds from the fixed ones; null if this run has none. */
export function newSeedOffset(): number | null {
  const date = process.env['CONFMAN_SEED_DATE'];
  if (date === undefined) return null;
  const day = Math.floor(Date.parse(date) / DAY_MS);
  if (Number.isNaN(day)) throw new TypeError(`CONFMAN_SEED_DATE has to be a date such as 2027-01-31, not "${date}"`);
  return NEW_SEEDS.offset + (day % NEW_SEEDS.days) * NEW_SEEDS.perDay;
}

/**
 * The ranges that this run tests. Only for fixed seeds may a test assert what has happened in them.
 *
 * @param more the fixed seeds of a run with a date, which also has as many new ones
 */
export function seedRanges(usual: SeedRange, more: SeedRange): readonly (SeedRange & { readonly isFixed: boolean })[] {
  const offset = newSeedOffset();
  if (offset === null) return [{ ...usual, isFixed: true }];
  return [
    { ...more, isFixed: true },
    { from: more.from + offset, count: more.count, isFixed: false },
  ];
}

export const seedsIn = ({ from, count }: SeedRange): number[] => Array.from({ length: count }, (_, at) => from + at);
export const newSeeds = (fixed: SeedRange): number[] => seedRanges(fixed, fixed).slice(1).flatMap(seedsIn);
export const rangeText = ({ from, count }: SeedRange): string => `the seeds ${from} to ${from + count - 1}`;

/** As `seedRanges`, for a test with a case for each seed from 1 on. `CONFMAN_SEEDS` sets another count. */
export function modelSeeds(usualCount: number, moreCount: number): number[] {
  const count = process.env['CONFMAN_SEEDS'];
  if (count !== undefined) return seedsIn({ from: 1, count: Number(count) });
  return seedRanges({ from: 1, count: usualCount }, { from: 1, count: moreCount }).flatMap(seedsIn);
}
