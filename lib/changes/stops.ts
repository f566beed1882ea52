/** What the CLI and the console ask and say about stops. */
import type { ConfmanClient } from '../client/create-client.ts';
import type { ReadOptions, WriteOptions } from '../client/types.ts';
import { isWithin } from '../contract/hierarchy.ts';
import type { BatchOperation } from '../contract/schemas/entries.ts';
import type { LiftedStops, RepeatedStops, Stop, StopComparison, StopLift } from '../contract/schemas/stops.ts';
import { stopReason } from '../contract/stops.ts';
import { commonPrefix } from '../kernel/common-prefix.ts';
import { groupBy } from '../kernel/group-by.ts';
import { joinTruncated } from '../kernel/truncate.ts';
import { API_LIMITS, inBatches } from './batches.ts';

const KEYS_NAMED_MAX = 5;

/** The stops of one namespace that one action has recorded. */
export type StopGroup = readonly [Stop, ...Stop[]];

type Client = Pick<ConfmanClient, 'stops'>;

/** The stops at and below a path. */
export async function stopsWithin({ stops }: Client, path: string, options: ReadOptions): Promise<readonly Stop[]> {
  return (await stops.list({ ...options, prefix: path, limit: 1000 }).all()).filter(({ namespace }) => isWithin(namespace, path));
}

export interface FoundStops extends RepeatedStops {
  /** At least all stops of the namespaces that the changes are in. */
  readonly all: readonly Stop[];
}

/** Finds the stops that changes repeat. It sends only the values whose keys have a stop. */
export async function repeatedStops(
  { stops }: Client,
  changes: readonly { readonly namespace: string; readonly operation: BatchOperation }[],
  options: ReadOptions,
): Promise<FoundStops> {
  const found: RepeatedStops = { repeated: [], uncompared: [] };
  if (changes.length === 0) return { ...found, all: [] };
  const prefix = commonPrefix(changes.map(({ namespace }) => namespace)) || undefined;
  const all = await stops.list({ ...options, prefix, limit: 1000 }).all();
  const stopped = new Set(all.map(({ namespace, key }) => `${namespace} ${key}`));
  const candidates = changes.filter(({ namespace, operation }) => stopped.has(`${namespace} ${operation.key}`));
  for (const [namespace, some] of groupBy(candidates, (change) => change.namespace)) {
    const operations = some.map(({ operation }) => operation);
    for (const batch of inBatches(operations, API_LIMITS)) {
      const { data } = await stops.compare(namespace, { operations: batch.flatMap(comparedPart) }, options);
      found.repeated.push(...data.repeated);
      found.uncompared.push(...data.uncompared);
    }
  }
  return { ...found, all };
}

function comparedPart(operation: BatchOperation): StopComparison['operations'] {
  const { op, key } = operation;
  return op === 'describe' ? [] : [op === 'put' ? { op, key, value: operation.value, type: operation.type } : { op, key }];
}

/** Equal for the stops that one action has recorded in one namespace. */
export function groupKeyOf({ namespace, change, request, cause, time }: Stop): string {
  return JSON.stringify([namespace, change, request, cause, time]);
}

/** Newest first. */
export function stopGroups(stops: readonly Stop[]): readonly StopGroup[] {
  const groups = groupBy(stops, groupKeyOf);
  return [...groups.values()]
    .flatMap(([first, ...others]): StopGroup[] => (first === undefined ? [] : [[first, ...others]]))
    .toSorted(([a], [b]) => Number(a.time < b.time) - Number(a.time > b.time));
}

/** Such as "pool, legacy (deletion)". */
export function stoppedKeys(stops: readonly Stop[]): string {
  return joinTruncated([...new Set(stops.map(({ key, op }) => (op === 'delete' ? `${key} (deletion)` : key)))], KEYS_NAMED_MAX);
}

/** Such as "the change of pool is stopped, because ann has rolled back #3". */
export function stopText(group: StopGroup): string {
  return `the change of ${stoppedKeys(group)} is stopped, because ${stopReason(group[0])}`;
}

/** Lifts the stops that a selection matches, with one call for each namespace that has some. */
export async function liftStops(
  { stops }: Client,
  among: readonly Stop[],
  selection: StopLift,
  options: WriteOptions,
): Promise<readonly LiftedStops[]> {
  const { change, key } = selection;
  const matching = among.filter((stop) => (change ?? stop.change) === stop.change && (key ?? stop.key) === stop.key);
  const lifted: LiftedStops[] = [];
  for (const namespace of new Set(matching.map((stop) => stop.namespace)))
    lifted.push((await stops.lift(namespace, selection, options)).data);
  return lifted;
}
