/** Reads the stops that a plan of `apply` meets, says what they mean, ends those with which it agrees, and marks its namespaces. */
import { editId } from '../../../lib/changes/edit.ts';
import { type StopGroup, groupText, stopGroups, stopsIn } from '../../../lib/changes/stops.ts';
import { isConfmanError } from '../../../lib/client/errors.ts';
import { rolloutInForce } from '../../../lib/contract/rollouts.ts';
import type { Stop, StopAgreement } from '../../../lib/contract/schemas/stops.ts';
import { STOPPED_AT_ONCE_MAX, isFailure, isOrdinary } from '../../../lib/contract/stops.ts';
import { mapConcurrently } from '../../../lib/kernel/concurrently.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { hasSameData } from '../../../lib/values/same-data.ts';
import type { Connection } from '../connect.ts';
import { CommandError, EXIT } from '../exit.ts';
import { hint, keyedWords } from '../hints.ts';
import type { Io } from '../io.ts';
import type { Publishing } from '../publishing.ts';
import { printable } from '../text-table.ts';
import { type Change, type CoveringPlan, NAMESPACES_AT_ONCE, type Plan, keepsValue } from './plan.ts';
import { type CoveredStop, type Intent, type Outcome, type Skipped, coveredBySaved, coveredStops, skippedFor } from './skipped.ts';
import type { Note } from './source.ts';

const NAMED_MAX = 5;

export interface PlanStops {
  readonly all: readonly Stop[];
  readonly skipped: Skipped;
  readonly covered: readonly CoveredStop[];
}

/** A namespace, or one of its keys. */
export type Place = Readonly<{ namespace: string; key: string | undefined }>;

interface StopOptions {
  readonly publishing: Publishing;
  /** Where the files win over ordinary writes. */
  readonly overwrite: readonly Place[];
  /** The stops that a saved plan has read. */
  readonly saved?: readonly CoveredStop[] | undefined;
}

function kindOf(change: Change): Outcome['kind'] {
  const { operation, now, isEncrypted } = change;
  if (keepsValue(change)) return 'equal';
  if (operation.op !== 'put' || now?.value === undefined || isEncrypted === true) return 'changed';
  return hasSameData({ type: operation.type ?? now.type, value: operation.value }, { type: now.type, value: now.value })
    ? 'respelled'
    : 'changed';
}

function intentOf({ namespaces, changes, after, coverage, linked }: CoveringPlan, { publishing, overwrite, saved }: StopOptions): Intent {
  const changesIn = new Map(
    Array.from(
      groupBy(changes, ({ namespace }) => namespace),
      ([name, some]) => [name, new Map(some.map((one) => [one.operation.key, one]))],
    ),
  );
  const { kind } = publishing;
  const rollouts = new Set(
    [...changesIn].flatMap(([name, some]) =>
      kind === 'rollout' || (kind !== 'emergency' && rolloutInForce(name, linked.policyOf, [...some.keys()]).requiredBy !== null)
        ? name
        : [],
    ),
  );
  const outcomes = new Map<string, Outcome | undefined>();
  const findOutcome: Intent['outcomeOf'] = (namespace, key) => {
    const [change, planned] = [changesIn.get(namespace)?.get(key), namespaces.get(namespace)];
    const revision = planned?.current.get(key)?.revision ?? 0;
    if (change !== undefined) return { kind: kindOf(change), revision };
    if (planned?.desired.get(key)?.isEqual === true) return { kind: 'equal', revision };
    // A new plan has read every namespace that it covers, unless that does not exist.
    const isAbsent = (planned !== undefined || saved === undefined) && revision === 0 && !coverage.has(namespace, key);
    return isAbsent && coverage.covers(namespace, key) ? { kind: 'equal', revision } : undefined;
  };
  const outcomeOf: Intent['outcomeOf'] = (namespace, key) => {
    const id = editId({ namespace, key });
    if (!outcomes.has(id)) outcomes.set(id, findOutcome(namespace, key));
    return outcomes.get(id);
  };
  const overwrites: Intent['overwrites'] = (namespace, key) =>
    overwrite.some((one) => one.namespace === namespace && (one.key ?? key) === key);
  return { outcomeOf, overwrites, hasRollout: (namespace) => rollouts.has(namespace), after };
}

/** A pruned prefix also covers the namespaces below it that were deleted. */
async function readStops({ client, compare }: Connection, { namespaces, coverage }: CoveringPlan): Promise<readonly Stop[]> {
  const { prefix } = coverage.saved;
  const others = [...namespaces.keys()].filter((namespace) => prefix === null || !namespace.startsWith(`${prefix}/`));
  return [
    ...(prefix === null ? [] : await client.stops.list({ ...compare, prefix: `${prefix}/`, limit: 1000 }).all()),
    ...(others.length === 0 ? [] : (await stopsIn(client, others, compare)).data),
  ];
}

export async function stopsOfPlan(connection: Connection, plan: CoveringPlan, options: StopOptions): Promise<PlanStops> {
  const intent = intentOf(plan, options);
  const all = await readStops(connection, plan);
  const current = coveredStops(all, intent);
  const covered = options.saved === undefined ? current : coveredBySaved(options.saved, current);
  return { all, covered, skipped: skippedFor(all, covered, intent) };
}

/** Returns the keys whose stops have ended; none where the caller may not write. */
async function send({ client, write }: Connection, namespace: string, body: StopAgreement): Promise<readonly string[]> {
  try {
    return (await client.stops.agree(namespace, body, { ...write, idempotencyKey: undefined })).data.keys;
  } catch (error) {
    if (isConfmanError(error, 'forbidden') || isConfmanError(error, 'level-too-low')) return [];
    throw error;
  }
}

/** Marks the namespaces that a plan covers. The cluster writes only the marks that it lacks. */
export async function markNamespaces(connection: Connection, { namespaces, coverage }: CoveringPlan): Promise<void> {
  if ((await connection.capabilities()).hasManagedNamespaces !== true) return;
  const covered = new Set(
    [...coverage.saved.files, ...coverage.saved.spared].map(({ namespace }) => namespace).concat([...namespaces.keys()]),
  );
  await mapConcurrently(
    [...covered].filter((namespace) => coverage.reaches(namespace)),
    NAMESPACES_AT_ONCE,
    async (namespace) => send(connection, namespace, { stops: [], manages: true }),
  );
}

/** Ends the stops with which the files agree, and those that the run is about to overwrite. */
export async function agree(io: Io, connection: Connection, { covered, skipped }: PlanStops): Promise<void> {
  for (const overwrites of [undefined, true] as const) {
    const ending = covered.filter((one) => one.overwrites === overwrites && !(overwrites && skipped.namespaces.has(one.namespace)));
    for (const [namespace, some] of groupBy(ending, (one) => one.namespace)) {
      const stops = some.flatMap(({ key, id, revision }) => (revision === undefined ? [] : { key, id, revision }));
      const ended = new Set<string>();
      for (let at = 0; at < stops.length; at += STOPPED_AT_ONCE_MAX)
        for (const key of await send(connection, namespace, { stops: stops.slice(at, at + STOPPED_AT_ONCE_MAX), overwrites }))
          ended.add(key);
      const text = `this run ${overwrites ? 'overwrites' : 'agrees with'} ${joinTruncated([...ended], NAMED_MAX)}, so the stop has ended`;
      if (ended.size > 0) await io.stderr.write(`confman: ${namespace}: ${printable(text)}\n`);
    }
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
  const [stop] = group;
  return [
    `to keep it as it is: ${stop.cause === 'overwritten' ? 'make the same change in the files' : 'revert the change in the files'}`,
    ...(isFailure(stop.cause) ? ['to try a correction: add --rollout'] : []),
    ...(isOrdinary(stop) ? [`to let the files win there: add --overwrite ${stop.namespace}`] : []),
    'for another value, or a secret that this job cannot read: correct the files, then lift the stop, then run this again',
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
