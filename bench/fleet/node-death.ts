/** `kill -9` of the follower that serves all live views, while the other two nodes are read from and the views' namespaces are written. */
import { setTimeout as pause } from 'node:timers/promises';
import { must } from '../../lib/kernel/assert.ts';
import { hasSucceeded, openClient, sendChecked } from '../load/client.ts';
import type { Context } from '../parts/context.ts';
import { VALUE } from '../payload.ts';
import { percentile } from '../stats.ts';
import { metricOf } from '../subjects/metrics.ts';
import { cpuMsOf } from '../usage.ts';
import { FEW_KEYS } from '../workload/scenarios.ts';
import type { ConfmanStores, Store } from '../workload/stores.ts';
import { putOf } from './fan-out.ts';
import { clockMs, type Resumed, type Service, Subscribers } from './subscribers.ts';

const RESUME_MS_MAX = 90_000;
const CATCH_UP_MS_MAX = 10_000;
const READ_PAUSE_MS = 10;
const WRITE_PAUSE_MS = 250;
const SETTLE_MS = 2_000;

export interface Reads {
  readonly count: number;
  readonly failed: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
}

export interface NodeDeath extends Omit<Resumed, 'lastMs'> {
  /** From the kill until the last view has caught up. */
  readonly ms: number;
  /** Views that lack a write afterwards. */
  readonly outdated: number;
  readonly elections: number;
  /** CPU time of both survivors per subscriber. */
  readonly cpuUs: number;
  readonly reads: { readonly established: Reads; readonly fresh: Reads };
}

/** Reads from each port until the signal aborts. @param reconnects whether each read opens a new connection */
async function probe(store: Store, ports: readonly number[], reconnects: boolean, signal: AbortSignal): Promise<Reads> {
  const get = store.get('local');
  const times: number[] = [];
  let failed = 0;
  const reader = async (port: number): Promise<void> => {
    let client = await openClient(port, get);
    for (let n = 0; !signal.aborted; n += 1) {
      const startedMs = clockMs();
      if (reconnects) {
        client.close();
        client = await openClient(port, get);
      }
      if (!hasSucceeded(get, await client.send(get, { n: n % FEW_KEYS, serial: n, token: store.token }))) failed += 1;
      times.push(clockMs() - startedMs);
      await pause(READ_PAUSE_MS);
    }
    client.close();
  };
  await Promise.all(ports.map(async (port) => reader(port).catch(() => void (failed += 1))));
  times.sort((a, b) => a - b);
  return { count: times.length, failed, p50Ms: percentile(times, 0.5), p99Ms: percentile(times, 0.99), maxMs: percentile(times, 1) };
}

/** Writes to one namespace after another until the signal aborts, and records the values. */
async function write(port: number, services: readonly Service[], values: Record<string, string>, signal: AbortSignal): Promise<void> {
  const client = await openClient(port, { method: 'PUT' });
  for (let n = 0; !signal.aborted; n += 1) {
    const service = must(services[n % services.length], 'a fleet has services');
    await sendChecked(client, putOf(service, String(n)));
    values[service.namespace] = String(n);
    await pause(WRITE_PAUSE_MS);
  }
  client.close();
}

export async function measureNodeDeath(
  context: Context,
  { cluster, byKey }: ConfmanStores,
  services: readonly Service[],
): Promise<NodeDeath> {
  const { processes, options, log } = context;
  const { leader, follower: victim } = await cluster.roles();
  const survivors = cluster.nodes.filter((node) => node !== victim);
  const [ports, pids] = [survivors.map(({ port }) => port), survivors.map(({ pid }) => pid)];
  const term = async (): Promise<number> =>
    Math.max(...(await Promise.all(survivors.map(async (node) => metricOf(await cluster.metrics(node), 'confman_raft_term')))));
  const subscribers = new Subscribers(processes);
  await subscribers.call(
    'open',
    { kind: 'view', ports: [victim.port, ...ports], services, areInstances: options.instances },
    options.subscribers,
  );
  await pause(SETTLE_MS);
  log(`(fleet-death) kill -9 of the follower with ${options.subscribers} views`);

  const values = Object.fromEntries(services.map(({ namespace }) => [namespace, VALUE]));
  const [termBefore, cpuBeforeMs, storm] = [await term(), cpuMsOf(...pids), new AbortController()];
  const killedMs = clockMs();
  process.kill(victim.pid, 'SIGKILL');
  const [{ lastMs, ...resumed }, established, fresh] = await Promise.all([
    subscribers.call('resumed', RESUME_MS_MAX).finally(() => storm.abort()),
    probe(byKey, ports, false, storm.signal),
    probe(byKey, ports, true, storm.signal),
    write(leader.port, services, values, storm.signal),
  ]);
  const cpuUs = ((cpuMsOf(...pids) - cpuBeforeMs) * 1_000) / options.subscribers;
  const outdated = await subscribers.call('outdated', values, CATCH_UP_MS_MAX);
  await subscribers.stop();
  return { ...resumed, ms: lastMs - killedMs, outdated, elections: (await term()) - termBefore, cpuUs, reads: { established, fresh } };
}
