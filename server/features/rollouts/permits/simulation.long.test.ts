/** Drives the real client, agents and coordinator on a fake clock, with changes of the leader and lost, late and repeated messages. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { systemEnvironment } from '../../../../lib/client/environment.ts';
import { Exchange } from '../../../../lib/client/transport/exchange.ts';
import type { Fetch } from '../../../../lib/client/transport/fetch.ts';
import { Permits } from '../../../../lib/client/instance/permits.ts';
import type { Snapshot } from '../../../../lib/client/view/state.ts';
import { INSTANCE_HEADER } from '../../../../lib/contract/rollouts.ts';
import type { PermitRequest } from '../../../../lib/contract/schemas/restarts.ts';
import { PermitAgent } from './agent.ts';
import { Coordinator } from './coordinator.ts';
import type { Batch, BatchResponse, Claim } from './messages.ts';

const SIZE = 12;
const LIMIT = 3;
const sleep = async (ms: number): Promise<void> => new Promise((resolve) => void setTimeout(resolve, ms));

function snapshot(namespace: string, revision: number): Snapshot {
  const entries = new Map([['pool', { key: 'pool', revision, value: String(revision) }]]) as unknown as Snapshot['entries'];
  return { namespace, token: null, entries, deleted: false, fromCache: false, confirmedAtMs: 0 };
}

class World {
  readonly stopping = new AbortController();
  readonly agents: readonly PermitAgent[];
  isReachable = true;
  isOverloaded = false;
  requests = 0;
  switching = 0;
  mostSwitching = 0;
  reached = 0;
  done = 0;
  #coordinator: Coordinator | null = new Coordinator(Date.now(), 0);
  #epoch = 0;
  #seed: number;
  readonly #kind: Claim['kind'];
  readonly #loss: number;

  constructor(seed: number, kind: Claim['kind'], loss: number) {
    [this.#seed, this.#kind, this.#loss] = [Math.imul(seed, 0x9e_37_79_b1), kind, loss];
    const dependencies = {
      send: async (batch: Batch) => this.#send(batch),
      monotonicMs: () => Date.now(),
      openMax: 100,
      onChange: () => undefined,
    };
    const replica = { hasLeader: () => this.#coordinator !== null };
    this.agents = ['n1', 'n2'].map((id) => new PermitAgent({ ...dependencies, ...replica, id, stopping: this.stopping.signal }));
    setInterval(() => this.#step(), 500);
  }

  random(): number {
    this.#seed = (Math.imul(this.#seed, 1_664_525) + 1_013_904_223) >>> 0;
    return this.#seed / 2 ** 32;
  }

  async changeLeaders(times: number): Promise<void> {
    for (let left = times; left > 0; left--) {
      await sleep(3000 + this.random() * 15_000);
      await this.changeLeader(this.random() * 3000);
    }
  }

  async changeLeader(electionMs: number): Promise<void> {
    this.#coordinator = null;
    await sleep(electionMs);
    this.#coordinator = new Coordinator(Date.now());
    this.#epoch += 1;
  }

  permits(at: number): Permits {
    const environment = { ...systemEnvironment, random: () => this.random(), uniqueId: () => `instance-${at}` };
    return new Permits(new Exchange({ endpoints: ['http://127.0.0.1:1', 'http://127.0.0.1:2'], fetch: this.#fetch, environment }));
  }

  /** An instance that switches once. Every third has a second namespace. */
  async instance(at: number, outcome: 'healthy' | 'failed'): Promise<void> {
    const permits = this.permits(at);
    const namespaces = at % 3 === 0 ? ['shared', 'shop'] : ['shop'];
    const [from = [], to = []] = [1, 2].map((revision) => namespaces.map((namespace) => snapshot(namespace, revision)));
    await sleep(this.random() * 500);
    await permits.acquire({ from, to, uses: (namespace) => outcome === 'healthy' || namespace === 'shop' });
    this.reached += 1;
    this.mostSwitching = Math.max(this.mostSwitching, ++this.switching);
    await sleep(1000 + this.random() * 8000);
    this.switching -= 1;
    if (outcome === 'healthy') permits.release();
    else {
      permits.setOutage(to, { status: 'failing' });
      await permits.fail({ source: 'program', exitCode: 1 });
    }
    this.done += 1;
  }

  #step(): void {
    const coordinator = this.#coordinator;
    if (coordinator === null) return;
    coordinator.setSizes('shop', new Map([['web', SIZE]]));
    coordinator.tick(Date.now());
  }

  async #send(batch: Batch): Promise<BatchResponse | null> {
    if (this.isOverloaded) return null;
    const deliver = (): BatchResponse | null =>
      this.#coordinator === null ? null : { epoch: String(this.#epoch), verdicts: this.#coordinator.exchange(batch, Date.now()) };
    const fate = this.random() / this.#loss;
    if (fate >= 1) return deliver();
    if (fate < 0.3) deliver();
    else if (fate < 0.6) setTimeout(deliver, this.random() * 4000);
    return null;
  }

  readonly #fetch: Fetch = async (url, { body, headers, signal }) => {
    this.requests += 1;
    if (!this.isReachable || this.random() < this.#loss) throw new Error('lost');
    const { namespaces, ...request } = JSON.parse(String(body)) as PermitRequest;
    const instance = String(headers[INSTANCE_HEADER]);
    const layers = namespaces.map(({ namespace }) => namespace);
    const limit = { max: '25%', timeoutMs: 300_000 };
    const claims = namespaces.map(({ namespace, keys }): Claim => ({
      ...limit,
      namespace,
      kind: keys === undefined ? 'unchanged' : this.#kind,
    }));
    const state = await this.agents[Number(new URL(url).port) - 1]?.request({
      switchRequest: { ...request, instance, name: instance, callerId: 'k', service: 'web', layers, claims },
      waitMs: request.status === 'waiting' ? 20_000 : 2000,
      signal,
      returning: [],
      subject: JSON.stringify(namespaces),
      claims: async () => claims,
    });
    if (!this.isReachable || this.random() < this.#loss) throw new Error('lost');
    const text = async (): Promise<string> => JSON.stringify({ state });
    return { status: 200, headers: new Headers(), text } as unknown as Awaited<ReturnType<Fetch>>;
  };
}

function start(world: World, outcome: 'healthy' | 'failed'): void {
  for (let at = 0; at < SIZE; at++) void world.instance(at, outcome);
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const SEEDS = [1, 2, 3];

test.each(SEEDS.flatMap((seed) => (['rollback', 'write'] as const).map((kind) => ({ seed, kind }))))(
  'every instance gets through a $kind, and never more than the limit at once (seed $seed)',
  async ({ seed, kind }) => {
    const world = new World(seed, kind, 0.1);
    start(world, 'healthy');
    void world.changeLeaders(3);
    await vi.advanceTimersByTimeAsync(120_000);
    expect([world.done, world.mostSwitching]).toEqual([SIZE, LIMIT]);
  },
);

test.each(SEEDS)('a bad write stops at the limit (seed %i)', async (seed) => {
  const world = new World(seed, 'write', 0.1);
  start(world, 'failed');
  void world.changeLeaders(3);
  await vi.advanceTimersByTimeAsync(80_000);
  expect(world.reached).toBeGreaterThan(0);
  expect(world.reached).toBeLessThanOrEqual(LIMIT);
});

test('the two instances of a program do not restart together for different namespaces', async () => {
  const world = new World(1, 'rollback', 0);
  const from = [snapshot('a', 1), snapshot('b', 1)];
  for (const [at, { namespace }] of from.entries()) {
    const switched = world.permits(at).acquire({ from, to: from.with(at, snapshot(namespace, 2)) });
    void switched.then(() => (world.reached += 1));
  }
  await vi.advanceTimersByTimeAsync(3000);
  expect(world.reached).toBe(1);
});

test('instances keep waiting, and poll rarely, while the leader is too busy to coordinate', async () => {
  const world = new World(1, 'write', 0);
  world.isOverloaded = true;
  start(world, 'healthy');
  await vi.advanceTimersByTimeAsync(130_000);
  expect(world.reached).toBe(0);
  expect(world.requests).toBeLessThanOrEqual(8 * SIZE);
  world.isOverloaded = false;
  await vi.advanceTimersByTimeAsync(60_000);
  expect([world.done, world.mostSwitching]).toEqual([SIZE, LIMIT]);
});

test('without a cluster, instances go ahead one after another within a bounded time', async () => {
  const world = new World(1, 'write', 0);
  world.isReachable = false;
  start(world, 'healthy');
  await vi.advanceTimersByTimeAsync(30_000);
  expect(world.reached).toBe(0);
  await vi.advanceTimersByTimeAsync(91_000);
  expect(world.reached).toBe(SIZE);
  expect(world.mostSwitching).toBeLessThan(SIZE / 2);
});
