/** Reads the stops that a plan meets, says what they mean, and ends those with which it agrees. */
import { type StopGroup, groupText, stopGroups, stopsIn } from '../../../lib/changes/stops.ts';
import { isConfmanError } from '../../../lib/client/errors.ts';
import type { PolicyOf } from '../../../lib/contract/policy.ts';
import { rolloutInForce } from '../../../lib/contract/rollouts.ts';
import type { Stop } from '../../../lib/contract/schemas/stops.ts';
import { STOPPED_AT_ONCE_MAX, isFailure } from '../../../lib/contract/stops.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import type { Connection } from '../connect.ts';
import { CommandError, EXIT } from '../exit.ts';
import { hint, keyedWords } from '../hints.ts';
import { printable } from '../text-table.ts';
import { type CoveringPlan, type Plan, keepsValue } from './plan.ts';
import { type CoveredStop, type Intent, type Skipped, coveredStops, skippedFor } from './skipped.ts';
import type { Note } from './source.ts';
import type { Io } from '../io.ts';
import type { Publishing } from '../publishing.ts';

const NAMED_MAX = 5;

export interface PlanStops {
  readonly all: readonly Stop[];
  readonly skipped: Skipped;
  readonly covered: readonly CoveredStop[];
}

/** Whether a command publishes some keys of a namespace through a rollout. */
export function rollsOut({ kind }: Publishing, policyOf: PolicyOf, namespace: string, keys: readonly string[]): boolean {
  return kind === 'rollout' || (kind !== 'emergency' && rolloutInForce(namespace, policyOf, keys).requiredBy !== null);
}

function intentOf(publishing: Publishing, { namespaces, changes, after, coverage, linked }: CoveringPlan): Intent {
  const changesIn = new Map(
    Array.from(
      groupBy(changes, ({ namespace }) => namespace),
      ([name, some]) => [name, new Map(some.map((one) => [one.operation.key, one]))],
    ),
  );
  const rollouts = new Set(
    [...changesIn].flatMap(([name, some]) => (rollsOut(publishing, linked.policyOf, name, [...some.keys()]) ? name : [])),
  );
  const outcomeOf: Intent['outcomeOf'] = (namespace, key) => {
    const [change, planned] = [changesIn.get(namespace)?.get(key), namespaces.get(namespace)];
    if (change !== undefined && !keepsValue(change)) return 'changed';
    const revision = planned?.current.get(key)?.revision;
    if (change !== undefined || planned?.desired.get(key)?.isEqual === true) return revision;
    const isAbsent = planned !== undefined && revision === undefined && !coverage.has(namespace, key);
    return isAbsent && coverage.covers(namespace, key) ? 0 : undefined;
  };
  return { outcomeOf, hasRollout: (namespace) => rollouts.has(namespace), after };
}

export async function readStops({ client, compare }: Connection, namespaces: readonly string[], intent: Intent): Promise<PlanStops> {
  const all = namespaces.length === 0 ? [] : (await stopsIn(client, namespaces, compare)).data;
  return { all, skipped: skippedFor(all, intent), covered: coveredStops(all, intent) };
}

/** @param saved the stops that a saved plan has read. It ends no others */
export async function stopsOfPlan(
  publishing: Publishing,
  connection: Connection,
  plan: CoveringPlan,
  saved?: readonly CoveredStop[],
): Promise<PlanStops> {
  const intent = intentOf(publishing, plan);
  const stops = await readStops(connection, [...plan.namespaces.keys()], intent);
  return saved === undefined
    ? stops
    : { ...stops, covered: saved.flatMap((one) => (one.revision === undefined ? coveredStops([one], intent) : one)) };
}

/** Ends the stops with which the files agree. Where the caller may not write, they stay. */
export async function agree(io: Io, { client, write }: Connection, { covered }: PlanStops): Promise<void> {
  const agreed = covered.flatMap(({ revision, ...stop }) => (revision === undefined ? [] : { ...stop, revision }));
  for (const [namespace, some] of groupBy(agreed, (one) => one.namespace)) {
    const ended = new Set<string>();
    try {
      for (let at = 0; at < some.length; at += STOPPED_AT_ONCE_MAX) {
        const stops = some.slice(at, at + STOPPED_AT_ONCE_MAX).map(({ key, id, revision }) => ({ key, id, revision }));
        for (const key of (await client.stops.agree(namespace, { stops }, { ...write, idempotencyKey: undefined })).data.keys)
          ended.add(key);
      }
    } catch (error) {
      if (!isConfmanError(error, 'forbidden')) throw error;
    }
    const text = `${namespace}: this run agrees with ${joinTruncated([...ended], NAMED_MAX)}, so the stop has ended`;
    if (ended.size > 0) await io.stderr.write(`confman: ${text}\n`);
  }
}

export function withoutSkipped<P extends Plan>(plan: P, { namespaces }: Skipped): P {
  return { ...plan, changes: plan.changes.filter(({ namespace }) => !namespaces.has(namespace)) };
}

/** The command that lifts a group of stops. For several keys, it names their change, at and below `path`. */
export function liftCommand([{ namespace, change, key }, ...others]: StopGroup, path = namespace): string {
  if (change !== undefined && others.some((one) => one.key !== key)) return hint('rollout lift', path, change);
  return hint('rollout lift', namespace, ...keyedWords([key]));
}

export function stopNotes({ stops }: Skipped): readonly Note[] {
  return stopGroups(stops).map((group) => {
    const [{ namespace, cause }] = group;
    return { path: namespace, text: `${groupText(group)}. A run ${isFailure(cause) ? 'without a rollout ' : ''}leaves ${namespace} alone` };
  });
}

function waysOn(group: StopGroup): readonly string[] {
  return [
    'to keep it as it is: revert the commit, or make the source agree',
    ...(isFailure(group[0].cause) ? ['to try a correction: add --rollout'] : []),
    'for another value, or a secret that this job cannot read: merge the fix, then lift the stop, then run this again',
    `to lift it: ${liftCommand(group)}`,
  ];
}

/** Names each stopped key, who has stopped it, and the ways on; null if nothing was left alone. */
export function skippedError({ namespaces, stops }: Skipped): CommandError | null {
  if (stops.length === 0) return null;
  const dependents = [...namespaces].filter((namespace) => !stops.some((stop) => stop.namespace === namespace));
  const lines = [
    ...stopGroups(stops).flatMap((group) => [
      `${group[0].namespace} was left alone: ${groupText(group)}`,
      ...waysOn(group).map((line) => `  ${line}`),
    ]),
    ...(dependents.length === 0 ? [] : [`also left alone, because their changes depend on that: ${joinTruncated(dependents, NAMED_MAX)}`]),
  ];
  return new CommandError(lines.map(printable).join('\n'), EXIT.rolledBack);
}

/** As `--output json` has it. */
export function skippedData(skipped: Skipped | undefined): object | undefined {
  return skipped === undefined || skipped.stops.length === 0 ? undefined : { namespaces: [...skipped.namespaces], stops: skipped.stops };
}
