/** What idle subscribers of other namespaces cost a follower: memory, the latency of a write and a read, and the rate of the 90/10 mix. */
import { setTimeout as pause } from 'node:timers/promises';
import { openClient, sendChecked } from '../load/client.ts';
import { headerOf } from '../load/connection.ts';
import type { Context } from '../parts/context.ts';
import { CPU, measurePoint, type Point, type Subject } from '../rounds.ts';
import { ratioOf, type Spread, spreadOf } from '../stats.ts';
import { cpuMsOf, memoryMbOf } from '../usage.ts';
import { MIXED, subjectOf } from '../workload/scenarios.ts';
import type { ConfmanStores, Store } from '../workload/stores.ts';
import { type Service, Subscribers } from './subscribers.ts';

const PAIRS = 40;
const PAIR_PAUSE_MS = 50;
/** Each stream gets a bookmark every 5 s. A shorter measurement could miss them. */
const BOOKMARK_SECONDS = 5;
const WARM_UP_SECONDS = 12;
const SETTLE_MS = 1_000;

export interface IdleFleet {
  /** Median time of a write and a read of it, in each round. */
  readonly pairMs: { readonly beside: Spread; readonly alone: Spread; readonly ratio: Spread };
  /** The first subject has the subscribers. */
  readonly mix: Point;
}

export interface Footprint {
  /** Growth of the node's resident memory when the subscribers first connect. */
  readonly kbPerSubscriber: number;
  /** CPU time that the node then takes each second. */
  readonly idleCpuMs: number;
}

export async function measureFootprint(
  { processes, options, log }: Context,
  { cluster }: ConfmanStores,
  services: readonly Service[],
): Promise<Footprint> {
  const { port, pid } = (await cluster.roles()).follower;
  const subscribers = new Subscribers(processes);
  const beforeMb = memoryMbOf(pid);
  await subscribers.call('open', { kind: 'watch', ports: [port], services, areInstances: options.instances }, options.subscribers);
  await pause(SETTLE_MS);
  const beforeMs = cpuMsOf(pid);
  await pause(BOOKMARK_SECONDS * 1_000);
  const idleCpuMs = (cpuMsOf(pid) - beforeMs) / BOOKMARK_SECONDS;
  const kbPerSubscriber = ((memoryMbOf(pid) - beforeMb) * 1_024) / options.subscribers;
  log(`(fleet-memory) ${kbPerSubscriber.toFixed(1)} KB per subscriber; ${idleCpuMs} ms of CPU time per second`);
  await subscribers.call('close');
  await subscribers.stop();
  return { kbPerSubscriber, idleCpuMs };
}

async function pairMsOf(store: Store, port: number): Promise<number> {
  const [client, get] = [await openClient(port, store.put), store.get('fresh')];
  const times: number[] = [];
  for (let n = 0; n < PAIRS; n += 1) {
    const written = await sendChecked(client, store.put, { n, serial: n });
    const read = await sendChecked(client, get, { n, serial: n, token: headerOf(written.head, 'x-confman-token') ?? undefined });
    times.push(written.ms + read.ms);
    await pause(PAIR_PAUSE_MS);
  }
  client.close();
  return spreadOf(times).median;
}

export async function measureIdleFleet(
  context: Context,
  { cluster, byKey }: ConfmanStores,
  services: readonly Service[],
): Promise<IdleFleet> {
  const { processes, generator, options, log } = context;
  const { port } = (await cluster.roles()).follower;
  const subscribers = new Subscribers(processes);
  let isAttached = false;
  const attach = async (shouldAttach: boolean): Promise<void> => {
    if (shouldAttach === isAttached) return;
    const fleet = { kind: 'watch', ports: [port], services, areInstances: options.instances } as const;
    await (shouldAttach ? subscribers.call('open', fleet, options.subscribers) : subscribers.call('close'));
    isAttached = shouldAttach;
    await pause(SETTLE_MS);
  };

  await subjectOf(generator, byKey, MIXED, WARM_UP_SECONDS).run(MIXED.connections);

  const [beside, alone]: [number[], number[]] = [[], []];
  const mix = subjectOf(generator, byKey, MIXED, Math.max(options.seconds, BOOKMARK_SECONDS));
  const subject = (name: string, pairs: number[]): Subject => ({
    name,
    run: async (connections) => {
      await attach(pairs === beside);
      pairs.push(await pairMsOf(byKey, port));
      const result = await mix.run(connections);
      const rate = `${Math.round(result.load.perSecond)}/s at ${result.extra?.[CPU]?.toFixed(0)} µs of CPU time`;
      log(`(fleet-idle) ${name}: write and read ${pairs.at(-1)?.toFixed(1)} ms; 90/10 ${rate}`);
      return result;
    },
  });
  const subjects = [subject(`${options.subscribers} subscribers`, beside), subject('none', alone)];
  const point = await measurePoint(subjects, MIXED.connections, options.rounds);
  await attach(false);
  await subscribers.stop();
  return {
    pairMs: { beside: spreadOf(beside), alone: spreadOf(alone), ratio: ratioOf(beside, alone) },
    mix: point,
  };
}
