/** Takes the requests of instances for permits, and describes restarts to users. */
import { PERMIT_POLL_MS } from '../../../../lib/contract/restarts.ts';
import type { Permit, PermitRequest, Restarts, SourceRestarts } from '../../../../lib/contract/schemas/restarts.ts';
import type { Call } from '../../../services/call.ts';
import { requireNamespace, requireRight } from '../../../services/guards.ts';
import { requireSubscriber } from '../../../services/rules/links.ts';
import type { ConnectedInstance } from '../observation.ts';
import type { RolloutServices } from '../runtime.ts';
import { claimsOf } from './claims.ts';
import { type SwitchRequest, isWaiting } from './messages.ts';
import { isActive } from '../../../../lib/contract/rollouts.ts';

/** Time that the coordinator has for a renewal or a report, and for a first request, which a whole fleet may make at once. */
const REPLY_MS = 2000;
const FIRST_REPLY_MS = 5000;

export async function requestPermit(
  services: RolloutServices,
  call: Call,
  { instance, name, callerId, service }: ConnectedInstance,
  { namespaces, sequence, status, values, failure, healthyMs }: PermitRequest,
): Promise<Permit> {
  const { agent } = services.restarts;
  for (const { namespace } of namespaces) requireSubscriber(services, call, namespace);
  // Clients of 0.10.0 repeat a `proven` with `healthyMs`, until one is answered.
  if (status === 'proven' && healthyMs !== undefined) return { state: 'none' };
  if (status === 'proven' || status === 'healthy')
    for (const { namespace } of namespaces) services.instances.recordProof([namespace, ...services.rules.sources(namespace)], instance);
  if (status === 'stopped' && failure === undefined)
    for (const { namespace } of namespaces) services.instances.recordStop([namespace, ...services.rules.sources(namespace)], instance);
  const layers = [...new Set(namespaces.flatMap(({ namespace }) => [namespace, ...services.rules.sources(namespace)]))];
  const claims = async (): Promise<SwitchRequest['claims']> => claimsOf(services, namespaces, status);
  const switchRequest: SwitchRequest = {
    sequence,
    status,
    values,
    failure,
    instance,
    name,
    callerId,
    service,
    layers,
    claims: await claims(),
  };
  if (switchRequest.claims.length === 0) {
    // The switch may have been paced when it began.
    if (status !== 'requested') agent.cancel(switchRequest);
    return { state: 'none' };
  }
  const pollMs = isWaiting(switchRequest) ? Math.min(call.consistency.maxWaitMs ?? Infinity, PERMIT_POLL_MS) : 0;
  const waitMs = Math.max(status === 'requested' ? FIRST_REPLY_MS : REPLY_MS, pollMs);
  const returning = namespaces.flatMap(({ namespace, leaves }) => (leaves === undefined ? [] : namespace));
  const details: Omit<Permit, 'state'> = {};
  const onDetails = (latest: typeof details): void => void Object.assign(details, latest);
  const subject = JSON.stringify([namespaces, service, values]);
  const state = await agent.request({ switchRequest, waitMs, signal: call.disconnectSignal(), returning, subject, claims, onDetails });
  return { state, ...details };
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
  const { instances, unavailable = [], exits = [] } = conditions;
  const listed = new Set(namespace === null ? [...instances, ...unavailable, ...exits].map((one) => one.namespace) : []);
  const inherits = Array.from(listed, (one) => ({
    namespace: one,
    sources: services.rules.sources(one).filter((source) => listed.has(source)),
  })).filter((one) => one.sources.length > 0);
  return {
    holds: [],
    ...conditions,
    inherits: inherits.length === 0 ? undefined : inherits,
    sources: sources.length === 0 ? undefined : sources,
  };
}

/**
 * The rollouts and restarts of a consumer's sources, as far as they concern its instances. Its readers may be unable to read the sources.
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
      return { namespace, rollout: selection?.rollout, conditions: conditions.instances };
    }),
  ]);
  const consumerInstances = [...census.connected, ...census.disconnected];
  const names = new Set(consumerInstances.map(({ name }) => name));
  return states
    .map(({ namespace, rollout, conditions }): SourceRestarts => ({
      namespace,
      rollout: isActive(rollout?.head.state) ? (rollout?.number ?? null) : null,
      heldServices: [],
      instances: conditions.filter(({ name }) => names.has(name)),
    }))
    .filter((source) => source.rollout !== null || source.instances.length > 0);
}
