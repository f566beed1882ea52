/** What users do, through the real client. */
import { type ConfmanClient, createClient } from '../../../lib/client/create-client.ts';
import { isConfmanError } from '../../../lib/client/errors.ts';
import type { RolloutAction } from '../../../lib/contract/rollouts.ts';
import { TEST_ADMIN_SECRET } from '../../../server/engine/testing/test-cluster.ts';
import { ENDPOINTS } from './cluster.ts';
import type { Rollout } from './history.ts';
import type { Network } from './network.ts';
import { metricOf } from './prometheus.ts';
import { type Change, FIRST_VALUE, KEYS, SOURCE, type Scenario, hostOf, namespacesOf } from './scenario.ts';
import { kernel } from './system/kernel.ts';

/** A call of `advance`, and the time in which it may have taken effect. */
export interface Advance {
  readonly rollout: Rollout;
  readonly sentMs: number;
  untilMs: number;
}

export class Operator {
  readonly advances: Advance[] = [];
  readonly client: ConfmanClient;

  constructor(network: Network) {
    const fetch = network.fetchOf({ process: kernel().world, cutUntilMs: 0 });
    this.client = createClient({ endpoints: ENDPOINTS, key: TEST_ADMIN_SECRET, fetch });
  }

  get token(): string {
    return this.client.session.export().token;
  }

  async prepare(scenario: Scenario): Promise<void> {
    const { plan, inherits, services } = scenario;
    const sharesWithHosts = services.some(({ hosts }) => hosts === 'inheriting');
    const namespaces = namespacesOf(scenario);
    for (const namespace of namespaces) {
      for (const key of KEYS[namespace] ?? []) await this.client.config.put(namespace, key, { value: FIRST_VALUE });
      const sharedWith = [...(namespace === SOURCE ? ['shop', 'jobs'] : []), ...(sharesWithHosts ? ['hosts/*'] : [])];
      // Links do not chain, so hosts name the source themselves.
      const isConsumer = inherits && namespace !== SOURCE && !sharesWithHosts;
      const links = { ...(sharedWith.length > 0 && { sharedWith }), ...(isConsumer && { inherits: [SOURCE] }) };
      const paceWrites = scenario.paceWrites && namespace !== scenario.unpaced;
      const metrics = scenario.metrics?.map((name) => metricOf(name, namespace));
      await this.client.policies.put(namespace, { rollout: { ...plan, stages: [...plan.stages], paceWrites, metrics }, ...links });
    }
    for (const service of services.filter(({ hosts }) => hosts !== undefined))
      for (let pod = 1; pod <= service.size + 1; pod++) {
        const host = hostOf(service, pod);
        await this.client.config.put(host, 'host', { value: host });
        if (service.hosts === 'inheriting')
          await this.client.policies.put(host, { inherits: [...(inherits ? [SOURCE] : []), service.namespace] });
      }
  }

  async change({ type, namespace, key, value }: Omit<Change, 'harm'>): Promise<void> {
    const { config, changeRequests } = this.client;
    await this.#attempt(async () => {
      if (type === 'write') return config.put(namespace, key, { value });
      const { data } = await changeRequests.create(namespace, { title: value, operations: [{ op: 'put', key, value }] });
      return changeRequests.publish(data, { iteration: 1, rollout: {} });
    });
  }

  async control(rollout: Rollout, action: RolloutAction, immediate = false): Promise<void> {
    const { namespace, number, head } = rollout;
    const call = { rollout, sentMs: kernel().nowMs, untilMs: Infinity };
    if (action === 'advance') this.advances.push(call);
    const body = { id: head.id, action, immediate: immediate || undefined };
    await this.#attempt(async () => this.client.changeRequests.controlRollout({ namespace, number }, body));
    call.untilMs = kernel().nowMs;
  }

  /** A call may be refused, or get lost. The checks go by the replicated state. */
  async #attempt(call: () => Promise<unknown>): Promise<void> {
    try {
      await call();
    } catch (error) {
      if (!isConfmanError(error)) throw error;
      kernel().log('operator', `${error.code}: ${error.message}`);
    }
  }
}
