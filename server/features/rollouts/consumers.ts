/** What the consumers of a source require of its rollout, and which of them it does not test. */
import { groupBy } from '../../../lib/kernel/group-by.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { Untested } from '../../state/types.ts';
import { type ConnectedInstance, type Minimum, unmetMinimums } from './observation.ts';

const UNTESTED_NAMED_MAX = 10;
const READ_MS = 500;

/**
 * The `minInstances` of the consumers whose policies require a rollout.
 * A consumer that lacks instances is left out if it overrides every key, because the change cannot reach it.
 */
export async function consumerMinimums(
  services: Services,
  call: Call,
  { namespace, keys }: { readonly namespace: string; readonly keys: readonly string[] },
  connected: readonly ConnectedInstance[],
): Promise<readonly Minimum[]> {
  const { rules, reads } = services;
  const minimums = rules.consumers(namespace).flatMap((consumer) => {
    const { plan, requiredBy } = rules.rollout(consumer, keys);
    return requiredBy === null || plan.minInstances === undefined ? [] : { consumer, instances: plan.minInstances };
  });
  const briefly = linearizable({ ...call, consistency: { ...call.consistency, maxWaitMs: READ_MS } });
  const unreached = new Set<Minimum>();
  for (const one of unmetMinimums(minimums, connected)) {
    const query = { type: 'entryHeads', namespace: one.consumer, keys } as const;
    // A consumer whose group is down counts as reached, and must not delay the decisions of the driver.
    const read = await reads.read(one.consumer, query, briefly).catch(() => null);
    // One consumer that lacks instances is enough to stop the rollout.
    if (read === null || read.data.length < keys.length) break;
    unreached.add(one);
  }
  return minimums.filter((one) => !unreached.has(one));
}

export function untestedConsumers(services: Services, namespace: string, connected: readonly ConnectedInstance[]): Untested | undefined {
  const tested = groupBy(connected, ({ consumer }) => consumer);
  const names = services.rules.consumers(namespace).filter((one) => !tested.has(one));
  if (names.length === 0) return undefined;
  return { names: names.toSorted().slice(0, UNTESTED_NAMED_MAX), count: names.length };
}
