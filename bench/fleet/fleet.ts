/** A follower with thousands of subscribers. The parts share one cluster, and the last one kills that follower. */
import { FLEET_PARTS } from '../options.ts';
import { type Context, type Expectation, expectation } from '../parts/context.ts';
import { VALUE } from '../payload.ts';
import { untilIdle } from '../usage.ts';
import { FEW_KEYS } from '../workload/scenarios.ts';
import { confmanStores, loadConfman } from '../workload/stores.ts';
import { type Delivery, measureFanOut } from './fan-out.ts';
import { type Footprint, type IdleFleet, measureFootprint, measureIdleFleet } from './idle.ts';
import { measureNodeDeath, type NodeDeath } from './node-death.ts';
import { KEY, type Service } from './subscribers.ts';

const SUBSCRIBERS_PER_NAMESPACE = 10;
const CREATING = 50;

export interface FleetResults {
  readonly subscribers: number;
  readonly namespaces: number;
  readonly footprint: Footprint | null;
  readonly idle: IdleFleet | null;
  readonly deliveries: readonly Delivery[];
  readonly death: NodeDeath | null;
}

export async function measureFleet(context: Context): Promise<FleetResults | null> {
  const { processes, options, root, log } = context;
  const { only, subscribers } = options;
  if (!FLEET_PARTS.some((part) => only.includes(part))) return null;
  const namespaces = Math.ceil(subscribers / SUBSCRIBERS_PER_NAMESPACE);
  log(`(fleet) creating ${namespaces} namespaces, each with its own API key`);
  const stores = await confmanStores(processes, root, 'confman', 0);
  const { cluster } = stores;
  const { leader } = await cluster.roles();
  const create = async (name: string): Promise<Service> => {
    const namespace = `fleet/${name}`;
    await cluster.request(leader, `/namespaces/fleet%2F${name}/config/${KEY}`, { method: 'PUT', body: { value: VALUE } });
    const body = { name: `fleet-${name}`, role: 'editor', scope: [namespace] };
    return { namespace, credential: (await cluster.request<{ secret: string }>(leader, '/keys', { method: 'POST', body })).secret };
  };
  const shared = await create('shared');
  const services: Service[] = [];
  while (services.length < namespaces) {
    const names = Array.from({ length: Math.min(CREATING, namespaces - services.length) }, (_, at) => String(services.length + at));
    services.push(...(await Promise.all(names.map(create))));
  }
  const pids = cluster.nodes.map(({ pid }) => pid);
  await untilIdle(pids, 2);
  // This comes first: after a load, the heap has free room in which subscribers would seem to cost nothing.
  const footprint = only.includes('fleet-memory') ? await measureFootprint(context, stores, services) : null;
  await loadConfman(cluster, FEW_KEYS);
  await untilIdle(pids, 2);
  const idle = only.includes('fleet-idle') ? await measureIdleFleet(context, stores, services) : null;
  const deliveries = only.includes('fleet-change') ? await measureFanOut(context, stores, shared) : [];
  const death = only.includes('fleet-death') ? await measureNodeDeath(context, stores, services) : null;
  await cluster.stop();
  return { subscribers, namespaces, footprint, idle, deliveries, death };
}

export function expectFleet({ subscribers, footprint, idle, deliveries, death }: FleetResults): readonly Expectation[] {
  const beside = `beside ${subscribers} unrelated subscribers, to none`;
  const changes = deliveries.flatMap((ours) => {
    const etcd = deliveries.find((other) => other.subscribers === ours.subscribers && other.name.startsWith('etcd'));
    if (etcd === undefined || etcd === ours) return [];
    const what = `one change to ${ours.subscribers} subscribers`;
    return [
      ...expectation('fleet-change', `${what}, speed to etcd`, etcd.ms.median / ours.ms.median, 'least', 1.2),
      ...expectation('fleet-change', `${what}, deliveries per CPU second to etcd`, etcd.cpuUs / ours.cpuUs, 'least', 1.2),
    ];
  });
  const { established, fresh } = death?.reads ?? {};
  return [
    ...expectation('fleet-idle', `time of a write and a read ${beside}`, idle?.pairMs.ratio.median, 'most', 1.2),
    ...expectation('fleet-idle', `rate of 90/10 ${beside}`, idle?.mix.ratios['none']?.median, 'least', 0.9),
    ...expectation('fleet-memory', 'KB per idle subscriber', footprint?.kbPerSubscriber, 'most', 20),
    ...changes,
    ...expectation('fleet-death', 'views that did not resume', death?.missing, 'most', 0),
    ...expectation('fleet-death', 'views that lack a write', death?.outdated, 'most', 0),
    ...expectation('fleet-death', 'views that listed again', death?.lists, 'most', 0),
    ...expectation('fleet-death', 'elections', death?.elections, 'most', 0),
    ...expectation('fleet-death', 'failed reads', established && fresh && established.failed + fresh.failed, 'most', 0),
    ...expectation('fleet-death', 'ms of the slowest read on an established connection', established?.maxMs, 'most', 1_000),
  ];
}
