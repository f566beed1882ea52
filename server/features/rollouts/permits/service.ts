/** Takes the requests of instances for permits, describes restarts to users, and releases holds. */
import { PERMIT_POLL_MS, holdStatus } from '../../../../lib/contract/restarts.ts';
import type { Permit, PermitRequest, Released, RestartHold, Restarts, SourceRestarts } from '../../../../lib/contract/schemas/restarts.ts';
import type { Call, WriteCall, WriteResult } from '../../../services/call.ts';
import { requireNamespace, requireRight } from '../../../services/guards.ts';
import { requireSubscriber } from '../../../services/rules/links.ts';
import { timeOf } from '../../../services/rows.ts';
import { refusalOf } from '../../../services/write/refusals.ts';
import { writeCommand } from '../../../services/write/write-command.ts';
import type { HoldRow } from '../../../state/types.ts';
import { undoCommand } from '../../audit/undo-command.ts';
import type { ConnectedInstance } from '../observation.ts';
import type { RolloutServices } from '../runtime.ts';
import { assumedRevisions, claimsOf } from './claims.ts';
import { matchesOf, stops } from './holds.ts';
import { type SwitchRequest, isRequesting, isWaiting } from './messages.ts';
import { LISTED_MAX } from './node.ts';
import { isActive } from '../../../../lib/contract/rollouts.ts';

/** Time that the coordinator has for a renewal or a report, and for a first request, which a whole fleet may make at once. */
const REPLY_MS = 2000;
const FIRST_REPLY_MS = 5000;
const UNDOS_MAX = 10;

/** @param wasHeld the header `X-Confman-Was-Held` */
export async function requestPermit(
  services: RolloutServices,
  call: Call,
  { instance, name, callerId, service }: ConnectedInstance,
  { namespaces, ...request }: PermitRequest,
  wasHeld: boolean,
): Promise<Permit> {
  const { agent } = services.restarts;
  const { status } = request;
  for (const { namespace } of namespaces) requireSubscriber(services, call, namespace);
  if (status === 'stopped' && request.failure === undefined)
    for (const { namespace } of namespaces) services.instances.recordStop([namespace, ...services.rules.sources(namespace)], instance);
  const layers = [...new Set(namespaces.flatMap(({ namespace }) => [namespace, ...services.rules.sources(namespace)]))];
  const assumed = request.revisions === undefined ? await assumedRevisions(services, namespaces) : undefined;
  const base = { ...request, instance, name, callerId, service, layers, assumed, claims: [] };
  const mayStop = (hold: HoldRow): boolean =>
    hold.kind === 'rollback' || hold.keys === undefined || stops(hold, base) || matchesOf(hold, base).includes('unknown');
  const isHeld = (kind: HoldRow['kind']): boolean =>
    isRequesting(status) && services.restarts.holdsOf(base).some((hold) => hold.kind === kind && mayStop(hold));
  const claims = async (): Promise<SwitchRequest['claims']> =>
    claimsOf(services, namespaces, { status, isHeld, wasHeld, revisions: request.revisions });
  const switchRequest: SwitchRequest = { ...base, claims: await claims() };
  if (switchRequest.claims.length === 0) {
    // The switch may have been paced when it began.
    if (status !== 'requested') agent.cancel(switchRequest);
    return { state: 'none' };
  }
  const pollMs = isWaiting(request) ? Math.min(call.consistency.maxWaitMs ?? Infinity, PERMIT_POLL_MS) : 0;
  const waitMs = Math.max(status === 'requested' ? FIRST_REPLY_MS : REPLY_MS, pollMs);
  const returning = namespaces.flatMap(({ namespace, leaves }) => (leaves === undefined ? [] : namespace));
  const details: Omit<Permit, 'state'> = {};
  const onDetails = (latest: typeof details): void => void Object.assign(details, latest);
  const subject = JSON.stringify([namespaces, service, switchRequest.values, wasHeld]);
  const state = await agent.request({ switchRequest, waitMs, signal: call.disconnectSignal(), returning, subject, claims, onDetails });
  return { state, ...details };
}

type Conditions = Omit<Restarts, 'holds'>;

/** Whether a hold stops nobody, and nothing speaks against its values at present. */
async function isIdle(services: RolloutServices, call: Call, { namespace, service }: HoldRow, conditions: Conditions): Promise<boolean> {
  const { instances, unavailable = [], missing } = conditions;
  const affected = [...instances, ...unavailable.filter(({ state }) => state !== 'switching')];
  const isTruncated = Math.max(instances.length, unavailable.length) >= LISTED_MAX;
  if (missing.length > 0 || isTruncated || affected.some((one) => one.namespace === namespace)) return false;
  // The values may have ended all instances. Those of a consumer have services such as `web@shop/prod`.
  const { connected } = await services.instances.census(call, { namespace, id: null });
  return connected.some((one) => one.service === service || one.service.startsWith(`${service}@`));
}

async function describeHolds(
  services: RolloutServices,
  call: Call,
  rows: readonly HoldRow[],
  conditions: Conditions,
): Promise<RestartHold[]> {
  const advice = await Promise.all(
    rows.slice(0, UNDOS_MAX).map(async (row) => ({
      undo: await undoCommand(services, call, row.namespace, row.keys),
      idle: (await isIdle(services, call, row, conditions)) || undefined,
    })),
  );
  return rows.slice(0, LISTED_MAX).map((row, at) => {
    const { namespace, service, kind, name: instance, cause, failure, keys, sinceMs } = row;
    const texts = { ...advice[at], status: holdStatus(row), since: timeOf(sinceMs) };
    return { namespace, service, kind, instance, cause, failure: failure ?? undefined, keys, ...texts };
  });
}

/** @param namespace null for all that the caller may read */
export async function getRestarts(services: RolloutServices, call: Call, namespace: string | null): Promise<Restarts> {
  const [{ restarts }, { principal }] = [services, call];
  if (namespace === null) requireRight(principal, 'read');
  else requireNamespace(principal, 'read', namespace);
  const selector = { namespace, scope: principal.scope };
  const [conditions, sources] = await Promise.all([
    restarts.gather(selector),
    namespace === null ? [] : restartsOfSources(services, call, namespace),
  ]);
  const holds = await describeHolds(services, call, restarts.holds(selector), conditions);
  const { instances, unavailable = [], exits = [] } = conditions;
  const listed = new Set(namespace === null ? [...holds, ...instances, ...unavailable, ...exits].map((one) => one.namespace) : []);
  const inherits = Array.from(listed, (one) => ({
    namespace: one,
    sources: services.rules.sources(one).filter((source) => listed.has(source)),
  })).filter((one) => one.sources.length > 0);
  return {
    holds,
    ...conditions,
    inherits: inherits.length === 0 ? undefined : inherits,
    sources: sources.length === 0 ? undefined : sources,
  };
}

export async function releaseHolds(
  services: RolloutServices,
  call: WriteCall,
  namespace: string,
  service: string | null,
): Promise<WriteResult<Released>> {
  requireNamespace(call.principal, 'write', namespace);
  const body = {
    type: 'release-restarts',
    holds: { namespace, service, values: null },
    reason: `released by ${call.principal.name}`,
  } as const;
  const written = await writeCommand(services, call, { namespace: null, body, frees: true });
  const { data } = written;
  if (data.kind === 'refused') throw await refusalOf(services, call, written, data, { namespace, keys: [] });
  if (data.kind !== 'holds-released') throw new TypeError(`${body.type} resulted in ${data.kind}`);
  return { ...written, data: { released: data.count } };
}

/**
 * The rollouts and holds of a consumer's sources, as far as they concern its instances. Its readers may be unable to read the sources.
 *
 * @returns the sources that have any
 */
async function restartsOfSources(services: RolloutServices, call: Call, consumer: string): Promise<SourceRestarts[]> {
  const { instances, restarts, rules, selections } = services;
  const sources = rules.sources(consumer);
  if (sources.length === 0) return [];
  const [census, ...states] = await Promise.all([
    instances.census(call, { namespace: consumer, id: null }),
    ...sources.map(async (namespace) => {
      const selector = { namespace, scope: null };
      const [selection, conditions] = await Promise.all([selections.current(namespace).catch(() => null), restarts.gather(selector)]);
      const holds = await describeHolds(services, call, restarts.holds(selector), conditions);
      return { namespace, rollout: selection?.rollout, holds, conditions: conditions.instances };
    }),
  ]);
  const consumerInstances = [...census.connected, ...census.disconnected];
  const names = new Set(consumerInstances.map(({ name }) => name));
  const ownServices = new Set(consumerInstances.map(({ service }) => service));
  return states
    .map(({ namespace, rollout, holds, conditions }): SourceRestarts => {
      const consumerHolds = holds.filter(({ service }) => ownServices.has(service));
      return {
        namespace,
        rollout: isActive(rollout?.head.state) ? (rollout?.number ?? null) : null,
        heldServices: [...new Set(consumerHolds.map(({ service }) => service))],
        holds: consumerHolds.map(({ service, keys, undo, idle }) => ({ service, keys, undo, idle })),
        failed: [...new Set(consumerHolds.map(({ instance }) => instance))].filter((name) => names.has(name)),
        instances: conditions.filter(({ name }) => names.has(name)),
      };
    })
    .filter((source) => source.rollout !== null || source.heldServices.length > 0 || source.instances.length > 0);
}
