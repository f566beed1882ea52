/** Converts partitions and ranges to and from text. Pure functions. */
import type { RangePart } from '../../lib/contract/schemas/shards.ts';
import { pluralize } from '../ui/format.ts';

/** Number of partitions into which namespaces are divided by their hashes. */
export const PARTITIONS = 256;

/** Formats partitions, such as `0–15, 32`. They are in ascending order, and neighbours are combined. */
export function partitionsText(partitions: readonly number[]): string {
  const runs: { first: number; last: number }[] = [];
  for (const partition of partitions.toSorted((a, b) => a - b)) {
    const run = runs.at(-1);
    if (run !== undefined && partition <= run.last + 1) run.last = partition;
    else runs.push({ first: partition, last: partition });
  }
  return runs.map(({ first, last }) => (first === last ? String(first) : `${first}–${last}`)).join(', ');
}

/** Parses partitions that the user has typed. Returns them, or the first part that is invalid. */
export function parsePartitions(
  typed: string,
): { readonly partitions: readonly number[]; readonly invalidPart: null } | { readonly partitions: null; readonly invalidPart: string } {
  const found = new Set<number>();
  for (const part of typed.split(/[,\s]+/).filter((each) => each !== '')) {
    const match = /^(\d{1,3})(?:[-–](\d{1,3}))?$/.exec(part);
    const [first, last] = [Number(match?.[1]), Number(match?.[2] ?? match?.[1])];
    if (match === null || first > last || last >= PARTITIONS) return { partitions: null, invalidPart: part };
    for (let partition = first; partition <= last; partition += 1) found.add(partition);
  }
  return { partitions: [...found].toSorted((a, b) => a - b), invalidPart: null };
}

/** Describes a range in words, with a line for each part. */
export function rangeLines(range: readonly RangePart[]): readonly string[] {
  return range.map(({ prefix, except, partitions }) => {
    const listText = partitions === null ? null : partitionsText(partitions);
    const description =
      listText === null
        ? prefix === null
          ? 'everything'
          : `${prefix} and below`
        : prefix === null
          ? (partitions?.length ?? 0) === 1
            ? `partition ${listText}`
            : `${partitions?.length ?? 0} partitions: ${listText}`
          : `${pluralize(partitions?.length ?? 0, 'partition', 'partitions')} (${listText}) below ${prefix}`;
    // Routed prefixes never belong to a part without a prefix, so they are mentioned only if the part has one.
    return except.length === 0 || prefix === null ? description : `${description}, except ${except.join(', ')}`;
  });
}

/** Returns the partitions that a range contains as a whole, except for prefixes with their own routes. */
export function wholePartitions(range: readonly RangePart[]): readonly number[] {
  return range.flatMap(({ prefix, partitions }) =>
    prefix === null ? (partitions ?? Array.from({ length: PARTITIONS }, (_, at) => at)) : [],
  );
}

/** Formats a partition as the rows and columns of the map name it. */
export function formatHex(partition: number): string {
  return `0x${partition.toString(16).padStart(2, '0')}`;
}
