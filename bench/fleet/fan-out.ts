/** One change to many subscribers of one namespace at a follower, compared with etcd's gRPC watch. */
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { openClient, sendChecked } from '../load/client.ts';
import type { RequestTemplate } from '../load/plan.ts';
import type { Context } from '../parts/context.ts';
import { VALUE } from '../payload.ts';
import { type Spread, spreadOf } from '../stats.ts';
import { putCall } from '../subjects/etcd-calls.ts';
import { etcdVersion, startEtcd } from '../subjects/etcd.ts';
import { cpuMsOf } from '../usage.ts';
import { type ConfmanStores, followerOf, type Store } from '../workload/stores.ts';
import { clockMs, type Fleet, KEY, type Service, Subscribers } from './subscribers.ts';

/** Sizes of the fleet, as shares of `--subscribers`. */
const SHARES = [0.3, 1] as const;
const WARM_UP_CHANGES = 2;
const CHANGES_PER_ROUND = 4;
const PAUSE_MS = 100;

export interface Delivery {
  readonly name: string;
  readonly subscribers: number;
  /** From sending the write until the last subscriber has its value. */
  readonly ms: Spread;
  /** CPU time of all three nodes per change and subscriber. */
  readonly cpuUs: number;
}

interface Target extends Pick<Store, 'name' | 'nodes' | 'leaderPort'> {
  readonly kind: Fleet['kind'];
  put(value: string): RequestTemplate;
}

export function putOf({ namespace, credential }: Service, value: string): RequestTemplate {
  const headers = { Authorization: `Bearer ${credential}`, 'Content-Type': 'application/json' };
  return {
    method: 'PUT',
    path: `/api/v1/namespaces/${encodeURIComponent(namespace)}/config/${KEY}`,
    headers,
    body: JSON.stringify({ value }),
  };
}

/** The stores take turns with all their changes, so that the bookmarks of one do not slow the other down. */
export async function measureFanOut(context: Context, { byKey }: ConfmanStores, service: Service): Promise<readonly Delivery[]> {
  const ours = await deliver(context, { ...byKey, kind: 'watch', put: (value) => putOf(service, value) }, service);
  const version = await etcdVersion();
  if (version === null) return ours;
  const etcd = await startEtcd(context.processes, version);
  const put = (value: string): RequestTemplate => putCall(`${service.namespace}/${KEY}`, value);
  const theirs = await deliver(context, { ...etcd, name: `etcd ${version}`, kind: 'etcd', put }, service);
  await etcd.stop();
  return [...ours, ...theirs];
}

async function deliver({ processes, options, log }: Context, target: Target, service: Service): Promise<readonly Delivery[]> {
  const { name, kind } = target;
  const { port } = await followerOf(target);
  const pids = target.nodes.map(({ pid }) => pid);
  const subscribers = new Subscribers(processes);
  const deliveries: Delivery[] = [];
  for (const count of SHARES.map((share) => Math.ceil(share * options.subscribers))) {
    await subscribers.call('open', { kind, ports: [port], services: [service], areInstances: options.instances }, count);
    const writer = await openClient(port, target.put(''));
    const change = async (): Promise<number> => {
      const marker = randomUUID();
      await pause(PAUSE_MS);
      await subscribers.call('expect', marker);
      const startedMs = clockMs();
      await sendChecked(writer, target.put(VALUE.slice(marker.length) + marker));
      return (await subscribers.call('delivered')) - startedMs;
    };
    for (let done = 0; done < WARM_UP_CHANGES; done += 1) await change();
    const [times, beforeMs] = [[] as number[], cpuMsOf(...pids)];
    while (times.length < options.rounds * CHANGES_PER_ROUND) times.push(await change());
    const [ms, cpuUs] = [spreadOf(times), ((cpuMsOf(...pids) - beforeMs) * 1_000) / (times.length * count)];
    writer.close();
    log(`(fleet-change) ${name}, ${count} subscribers: ${ms.median.toFixed(0)} ms; ${cpuUs.toFixed(1)} µs of CPU time each`);
    deliveries.push({ name, subscribers: count, ms, cpuUs });
  }
  await subscribers.call('close');
  await subscribers.stop();
  return deliveries;
}
