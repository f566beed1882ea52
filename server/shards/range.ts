import type { RangePart, ShardRange } from './types.ts';
import { isWithin } from '../../lib/contract/hierarchy.ts';

/** Whether two ranges may share a namespace. `false` is certain, `true` is not. */
export function mayOverlap(a: ShardRange, b: ShardRange): boolean {
  return a.some((one) => b.some((other) => partsMayOverlap(one, other)));
}

function partsMayOverlap(a: RangePart, b: RangePart): boolean {
  if (a.prefix !== null && (b.prefix === null || isWithin(a.prefix, b.prefix))) return deeperMayOverlap(a.prefix, a, b);
  if (b.prefix === null || a.prefix === null || isWithin(b.prefix, a.prefix)) return deeperMayOverlap(b.prefix, a, b);
  return false;
}

/** @param prefix prefix above everything that both parts contain; null for none */
function deeperMayOverlap(prefix: string | null, a: RangePart, b: RangePart): boolean {
  const isExcepted = prefix !== null && [...a.except, ...b.except].some((below) => isWithin(prefix, below));
  if (isExcepted) return false;
  return a.partitions === null || b.partitions === null || a.partitions.some((partition) => b.partitions?.includes(partition) === true);
}

/**
 * Whether a range contains a namespace.
 *
 * @param partition returns the namespace's partition; called only if a part depends on it
 */
export function covers(range: ShardRange, namespace: string, partition: () => number): boolean {
  return range.some((part) => partCovers(part, namespace, partition));
}

function partCovers({ prefix, except, partitions }: RangePart, namespace: string, partition: () => number): boolean {
  if (prefix !== null && !isWithin(namespace, prefix)) return false;
  if (except.some((below) => isWithin(namespace, below))) return false;
  return partitions === null || partitions.includes(partition());
}
