/** What the CLI and the console ask and say about stops. */
import type { ConfmanClient } from '../client/create-client.ts';
import type { Answer, ReadOptions, WriteOptions } from '../client/types.ts';
import { isWithin } from '../contract/hierarchy.ts';
import type { LiftedStops, Stop, StopLift } from '../contract/schemas/stops.ts';
import { isFailure, isOrdinary, stopText } from '../contract/stops.ts';
import { commonPrefix } from '../kernel/common-prefix.ts';
import { mapConcurrently } from '../kernel/concurrently.ts';
import { groupBy } from '../kernel/group-by.ts';
import { joinTruncated } from '../kernel/truncate.ts';

const KEYS_NAMED_MAX = 5;
/** With more stops below their common prefix, namespaces are read one by one. */
const SHARED_PAGE_ROWS = 200;
const READS_AT_ONCE = 16;

/** The stops of one namespace that one action has recorded. */
export type StopGroup = readonly [Stop, ...Stop[]];

type Client = Pick<ConfmanClient, 'stops'>;

/** The stops at and below a path. */
export async function stopsWithin({ stops }: Client, path: string, options: ReadOptions): Promise<readonly Stop[]> {
  return (await stops.list({ ...options, prefix: path, limit: 1000 }).all()).filter(({ namespace }) => isWithin(namespace, path));
}

/** The stops of one or more namespaces. Those of others add at most one page to the cost. */
export async function stopsIn({ stops }: Client, namespaces: readonly string[], options: ReadOptions): Promise<Answer<readonly Stop[]>> {
  const wanted = new Set(namespaces);
  const { data, meta } = await stops.list({ ...options, prefix: commonPrefix(namespaces) || undefined, limit: SHARED_PAGE_ROWS }).page();
  if (data.nextCursor === null) return { data: data.items.filter(({ namespace }) => wanted.has(namespace)), meta };
  const lists = await mapConcurrently([...wanted], READS_AT_ONCE, async (namespace) => {
    const own: Stop[] = [];
    // A namespace comes before all others whose names start with its own.
    for await (const stop of stops.list({ ...options, prefix: namespace, limit: SHARED_PAGE_ROWS })) {
      if (stop.namespace !== namespace) break;
      own.push(stop);
    }
    return own;
  });
  return { data: lists.flat(), meta };
}

/** Equal for the stops that one action has recorded in one namespace. */
function groupKeyOf({ namespace, change, request, cause, time }: Stop): string {
  return JSON.stringify([namespace, change, request, cause, time]);
}

/** Newest first. */
export function stopGroups(stops: readonly Stop[]): readonly StopGroup[] {
  const groups = groupBy(stops, groupKeyOf);
  return [...groups.values()]
    .flatMap(([first, ...others]): StopGroup[] => (first === undefined ? [] : [[first, ...others]]))
    .toSorted(([a], [b]) => Number(a.time < b.time) - Number(a.time > b.time));
}

const rankOf = ([stop]: StopGroup): number => (isFailure(stop.cause) ? 2 : Number(isOrdinary(stop)));

/** Sorts the stops of incidents first, then those of ordinary writes, then those of failed rollouts. */
export function byUrgency(a: StopGroup, b: StopGroup): number {
  return rankOf(a) - rankOf(b);
}

const keysOf = (stops: readonly Stop[]): readonly string[] => [...new Set(stops.map(({ key }) => key))];

export function stoppedKeys(stops: readonly Stop[]): string {
  return joinTruncated(keysOf(stops), KEYS_NAMED_MAX);
}

/** Such as "pool is stopped, because ann has rolled back #3". */
export function groupText(group: StopGroup): string {
  return stopText(keysOf(group), group[0]);
}

/** The calls that lift some stops of a namespace. A change is named as a whole only if all its stops are meant. */
function liftsOf(chosen: readonly Stop[], all: readonly Stop[]): readonly StopLift[] {
  const meant = new Set(chosen);
  const partial = new Set(all.flatMap((stop) => (meant.has(stop) ? [] : (stop.change ?? []))));
  const lifts = chosen.map(({ change, key }) => (change === undefined || partial.has(change) ? { change, key } : { change }));
  return [...new Map(lifts.map((lift) => [JSON.stringify(lift), lift])).values()];
}

/** @param chosen some of `all`, the stops that the caller has read */
export async function liftStops(
  { stops }: Client,
  chosen: readonly Stop[],
  all: readonly Stop[],
  options: WriteOptions,
): Promise<readonly LiftedStops[]> {
  const allIn = groupBy(all, ({ namespace }) => namespace);
  const lifted: LiftedStops[] = [];
  for (const [namespace, some] of groupBy(chosen, (stop) => stop.namespace)) {
    const keys = new Set<string>();
    for (const lift of liftsOf(some, allIn.get(namespace) ?? []))
      for (const key of (await stops.lift(namespace, lift, options)).data.keys) keys.add(key);
    lifted.push({ namespace, keys: [...keys] });
  }
  return lifted;
}
