/** Groups the instances of a rollout by service. */
import type { Plan } from '../../../lib/contract/rollouts.ts';
import type { InstanceRow } from '../../state/types.ts';
import { isDown, isQueued } from './conditions.ts';
import type { ConnectedInstance, Observation } from './observation.ts';

export interface ServiceTally {
  readonly name: string;
  /** The latest stage that has selected one of its instances; 1 if none has. */
  stage: number;
  /** Selected, without a final report, and not excused. */
  readonly active: InstanceRow[];
  /** Selected, and failing since before that, or shut down before the candidate came. */
  excused: number;
  /** Connected, down, and not `active`. They count against `maxUnavailable`. */
  readonly down: ConnectedInstance[];
  /** Those of `active` that wait for a permit, and have yet to accept. */
  readonly queued: ConnectedInstance[];
  /** Those that have shut down since the stage began or was resumed. */
  readonly left: InstanceRow[];
  /** How many have shut down before that. */
  leftEarlier: number;
  /** Connected, and not selected. */
  readonly unselected: ConnectedInstance[];
  /** Connected, and selected at some time. */
  readonly selected: ConnectedInstance[];
  /** Connected, and known to be unaffected. */
  unaffected: number;
}

/** A rollout that started below command level 7 stores no services, and treats all instances as one. */
export function hasServices({ maxUnavailable }: Plan): boolean {
  return maxUnavailable !== undefined;
}

/** @param before the earlier result, which lasts while an instance is disconnected or its check goes on failing */
export function excusedInstances(
  { instances, connected, reports, departed = [] }: Pick<Observation, 'instances' | 'connected' | 'reports' | 'departed'>,
  before: ReadonlySet<string> = new Set(),
): ReadonlySet<string> {
  const failing = connected.filter(({ condition }) => condition?.state === 'failing').map(({ instance }) => instance);
  const unchanged = [...before].filter((id) => !reports.has(id) || reports.get(id)?.failure !== undefined);
  // An instance can report that it has left only once it knows of the candidate.
  const unaware = departed.filter((id) => !reports.has(id));
  return new Set(
    [...failing, ...unaware, ...unchanged].filter((id) => instances.get(id)?.status === null && reports.get(id)?.status !== 'accepted'),
  );
}

export function tally(
  { head, instances, connected, reports }: Pick<Observation, 'head' | 'instances' | 'connected' | 'reports'>,
  excused: ReadonlySet<string>,
): readonly ServiceTally[] {
  const isPerService = hasServices(head.plan);
  const services = new Map<string, ServiceTally>();
  const serviceOf = (declaredName = ''): ServiceTally => {
    const name = isPerService ? declaredName : '';
    let service = services.get(name);
    if (service === undefined) {
      service = {
        name,
        stage: isPerService ? 1 : head.stage,
        active: [],
        excused: 0,
        down: [],
        queued: [],
        left: [],
        leftEarlier: 0,
        unselected: [],
        selected: [],
        unaffected: 0,
      };
      services.set(name, service);
    }
    return service;
  };
  for (const row of instances.values()) {
    const service = serviceOf(row.service);
    service.stage = Math.max(service.stage, row.stage);
    if (excused.has(row.instance)) service.excused += 1;
    else if (row.status === null) service.active.push(row);
    else if (row.status === 'left' && row.sequence > head.stageSequence) service.left.push(row);
    else if (row.status === 'left') service.leftEarlier += 1;
  }
  for (const one of connected) {
    const row = instances.get(one.instance);
    const service = serviceOf((row ?? one).service);
    (row === undefined ? service.unselected : service.selected).push(one);
    const isActive = row?.status === null && !excused.has(one.instance);
    if (isActive && isQueued(one) && reports.get(one.instance)?.status === 'applying') service.queued.push(one);
    if (!isActive && isDown(one)) service.down.push(one);
    if (row?.status === 'unaffected') service.unaffected += 1;
  }
  return [...services.values()];
}

/** Instances that the change may affect. */
export function affectedCount({ active, unselected }: ServiceTally): number {
  return active.length + unselected.length;
}

export function sum<T>(all: readonly T[], count: (one: T) => number): number {
  return all.reduce((before, one) => before + count(one), 0);
}

/** Such as " of the service web"; empty where all instances count as one service. */
export function serviceSuffix({ name }: ServiceTally): string {
  return name === '' ? '' : ` of the service ${name}`;
}
