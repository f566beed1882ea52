/**
 * Finds the services that are down on the published values, which the rollout of an undo leaves out. Pure.
 *
 * A process that has just started looks like one that works, also in a crash loop. So it counts only once it is known to have worked.
 */
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { SILENT_MS } from '../../../lib/contract/rollouts.ts';
import { isDown } from './conditions.ts';
import type { Condition, ConnectedInstance, Observation } from './observation.ts';

/** How long a service has to be without a working instance. */
export const DOWN_MS = 60_000;
/** After a longer gap between two observations, the time starts over. */
const GAP_MS = 10_000;

export interface Sighting extends Pick<Observation, 'connected' | 'conditions' | 'departed' | 'instances' | 'nowMs'> {
  /** Whether instances that work with a candidate are still being tested. */
  readonly isBaking: boolean;
  readonly namespace: string;
  /** The processes that have lately passed their minimum uptime and their check, or have been connected for `DOWN_MS`. */
  readonly worked: ReadonlySet<string>;
}

export interface Outages {
  readonly sinceMs: number;
  readonly observedMs: number;
  /** For each known service, when it was last up, or else `sinceMs`. */
  readonly upMs: ReadonlyMap<string, number>;
  /** The services that have had a failing instance since one last worked on the published values. */
  readonly crashing: ReadonlySet<string>;
  /** The instances that are known to have worked. */
  readonly proven: ReadonlySet<string>;
  /** The other connected instances that are not down, each with the time since which that has been so. */
  readonly unproven: ReadonlyMap<string, { readonly service: string; readonly sinceMs: number }>;
}

/** The services with a process that is down, other than those in `trying`. A consumer's process has a condition in its sources too. */
function servicesWithDown({ namespace, conditions = [] }: Sighting, trying: ReadonlySet<string | undefined>): readonly string[] {
  const down = conditions.filter((condition) => !trying.has(condition.process) && isDown({ name: '', condition }));
  return [...groupBy(down, ({ process }) => process).values()].flatMap((all) => {
    const inConsumers = all.filter((one) => one.namespace !== namespace).map((one) => `${one.service}@${one.namespace}`);
    return inConsumers.length > 0 ? inConsumers : all.map(({ service }) => service);
  });
}

/** The instances that have a candidate, here or in a linked namespace, or are returning from one. Those that failed before do not count. */
function tryingInstances({ connected, conditions = [], instances }: Sighting): ReadonlySet<ConnectedInstance> {
  const isForRollout = ({ state, kind }: Condition): boolean => state === 'switching' && kind !== 'write';
  const switching = new Set<string | undefined>(conditions.filter(isForRollout).map(({ process }) => process));
  return new Set(
    connected.filter(
      ({ instance, process, condition }) =>
        condition?.state !== 'failing' && (instances.get(instance)?.status === null || switching.has(process)),
    ),
  );
}

export function trackOutages(before: Outages | undefined, sighting: Sighting): Outages {
  const { connected, departed = [], worked, isBaking, nowMs } = sighting;
  const last = before !== undefined && nowMs - before.observedMs <= GAP_MS ? before : undefined;
  const sinceMs = last?.sinceMs ?? nowMs;
  // A client that names no process does not report its start.
  const provenNow = connected.filter(({ process }) => process === undefined || worked.has(process)).map(({ instance }) => instance);
  const proven = new Set([...(last?.proven ?? []), ...provenNow]);
  const trying = tryingInstances(sighting);
  const accountedFor = new Set([...connected.map(({ instance }) => instance), ...departed]);
  const vanished = [...(last?.unproven ?? [])].flatMap(([instance, { service }]) => (accountedFor.has(instance) ? [] : service));
  const failing = new Set([...vanished, ...servicesWithDown(sighting, new Set([...trying].map(({ process }) => process)))]);
  const working = new Set(
    connected.filter((one) => proven.has(one.instance) && !isDown(one) && !trying.has(one)).map(({ service }) => service),
  );
  // An instance that tries a candidate says nothing about the published values, so it stops the time. Once it has passed its test,
  // a failing peer lets the time run, because the rollout may get no further.
  const undecided = [...trying]
    .filter((one) => isBaking || one.condition !== undefined || !failing.has(one.service))
    .map(({ service }) => service);
  const known = [...failing, ...connected.map(({ service }) => service)];
  return {
    sinceMs,
    observedMs: nowMs,
    upMs: new Map([
      ...known.map((service) => [service, sinceMs] as const),
      ...(last?.upMs ?? []),
      ...[...working, ...undecided].map((service) => [service, nowMs] as const),
    ]),
    crashing: new Set([...(last?.crashing ?? []), ...failing].filter((service) => !working.has(service))),
    proven,
    unproven: new Map(
      connected
        .filter((one) => !proven.has(one.instance) && !isDown(one))
        .map(({ instance, service }) => [instance, last?.unproven.get(instance) ?? { service, sinceMs: nowMs }]),
    ),
  };
}

/** An unproven instance may only have reconnected. Where others are failing, it has to last for a while to delay the verdict. */
function servicesWithoutWork({ observedMs, upMs, crashing, unproven }: Outages): readonly string[] {
  const lasting = [...unproven.values()].filter(({ service, sinceMs }) => !crashing.has(service) || observedMs - sinceMs >= SILENT_MS);
  const mayWork = new Set(lasting.map(({ service }) => service));
  return [...upMs].flatMap(([service, atMs]) => (observedMs - atMs >= DOWN_MS && !mayWork.has(service) ? service : []));
}

/** A service that has only shut down, such as a job, is not among them. */
export function downServices(outages: Outages): readonly string[] {
  return servicesWithoutWork(outages)
    .filter((service) => outages.crashing.has(service))
    .toSorted();
}

/** Also true if no instance was connected. */
export function areAllDown(outages: Outages): boolean {
  return outages.observedMs - outages.sinceMs >= DOWN_MS && servicesWithoutWork(outages).length === outages.upMs.size;
}
