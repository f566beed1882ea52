/** Which replicas report that they are left out of comparisons, on three nodes with a simulated clock. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { packEnvelope, unpackEnvelope } from '../envelope.ts';
import { Comparisons, type ComparisonsOptions } from './comparisons.ts';
import type { HashJob } from './hash-jobs.ts';

const EVERY_MS = 600_000;
const FAULTS = ['hashes slowly', 'fails to hash', 'cannot open its state', 'begins late', 'lags'] as const;
type Fault = (typeof FAULTS)[number] | 'is down';

function hashJob(fault: Fault | undefined, index: () => number): HashJob {
  if (fault === 'cannot open its state') throw new Error(fault);
  const cancelled = new AbortController();
  const result: HashJob['result'] = new Promise((resolve, reject) => {
    cancelled.signal.addEventListener('abort', () => reject(new Error('cancelled')));
    if (fault === 'fails to hash') reject(new Error(fault));
    setTimeout(resolve, fault === 'hashes slowly' ? 130_000 : 10, { hash: 'h', scheme: 's' });
  });
  result.catch(() => undefined);
  return { result, cancel: () => cancelled.abort(), begin: async () => ({ term: 1, index: index() + Number(fault === 'begins late') }) };
}

function after(ms: number, run: () => void): () => void {
  const timer = setTimeout(run, ms);
  return () => clearTimeout(timer);
}

class Trio {
  leader = 'n1';
  voters = ['n1', 'n2', 'n3'];
  /** Followers that have caught up with the leader, and so ask it for a comparison. */
  readonly caughtUp = new Set<string>();
  readonly faults = new Map<string, Fault>();
  readonly #nodes = new Map(this.voters.map((name) => [name, this.#node(name)]));
  readonly #atMarker = new Map<string, (() => void) | null>();
  #index = 0;

  constructor() {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    setInterval(() => this.#nodes.forEach((node) => node.tick()), 5_000);
  }

  /** Lets one comparison begin and end. @returns the nodes that report a warning */
  async round(): Promise<readonly unknown[]> {
    await vi.advanceTimersByTimeAsync(EVERY_MS / 4);
    this.leading.compareSoon('g', 0);
    return [...this.#nodes.values()].flatMap((node) => node.warnings()).map(({ node }) => node);
  }

  get leading(): Comparisons {
    return this.#nodes.get(this.leader)!;
  }

  #proposeMarker(): number {
    this.#index += 1;
    for (const [name, reached] of this.#atMarker) if (this.faults.get(name) !== 'lags') reached?.();
    this.#atMarker.clear();
    return this.#index;
  }

  #node(self: string): Comparisons {
    const host = {
      groups: () => ['g'],
      view: () => ({
        condition: 'ok',
        role: self === this.leader ? 'leader' : 'follower',
        leader: this.leader,
        appliedIndex: Number(this.caughtUp.has(self)),
        commitIndex: 1,
      }),
      holders: () => ({ voters: this.voters, others: [] }),
      applying: () => ({ atMarker: (reached: () => void) => this.#atMarker.set(self, reached), resume: () => undefined }),
      proposeMarker: () => this.#proposeMarker(),
      wake: () => undefined,
    };
    const request = async (to: string, _method: string, body: Uint8Array): Promise<Uint8Array> => {
      if (this.faults.get(to) === 'is down') throw new Error('unreachable');
      return packEnvelope(await this.#nodes.get(to)!.handle(unpackEnvelope(body).header as Parameters<Comparisons['handle']>[0]));
    };
    const hashes = { prepare: async () => hashJob(this.faults.get(self), () => this.#index) };
    const runtime = { monotonicMs: () => Date.now(), after };
    const options = { self, host, transport: { request }, runtime, hashes, everyMs: EVERY_MS, logger: () => undefined };
    return new Comparisons(options as unknown as ComparisonsOptions);
  }
}

test.each(FAULTS)('a replica that %s warns after two comparisons, under any leader, until it takes part', async (fault) => {
  const trio = new Trio();
  trio.faults.set('n3', fault);
  expect(await trio.round()).toEqual([]);
  for (const leader of ['n2', 'n3']) {
    trio.leader = leader;
    expect(await trio.round()).toEqual(['n3']);
  }
  trio.faults.clear();
  expect(await trio.round()).toEqual([]);
  trio.faults.set('n3', fault);
  expect(await trio.round()).toEqual([]);
});

test('all replicas warn if the state is too large for each, but not the only one that remains', async () => {
  const trio = new Trio();
  for (const name of trio.voters) trio.faults.set(name, 'hashes slowly');
  expect([await trio.round(), await trio.round()]).toEqual([[], trio.voters]);
  trio.voters = ['n1'];
  expect(await trio.round()).toEqual([]);
});

test('a leader is not blamed for peers that are down', async () => {
  const trio = new Trio();
  trio.faults.set('n2', 'is down').set('n3', 'is down');
  expect([await trio.round(), await trio.round(), await trio.round()]).toEqual([[], [], []]);
});

test('a node that returns during a comparison gets one more, and then the interval applies again', async () => {
  const trio = new Trio();
  trio.faults.set('n3', 'hashes slowly');
  await vi.advanceTimersByTimeAsync(60_000);
  expect(trio.leading.completed).toBe(0);
  trio.faults.clear();
  await trio.leading.handle({ phase: 'ask', group: 'g' });
  await vi.advanceTimersByTimeAsync(EVERY_MS / 2);
  expect(trio.leading.completed).toBe(2);
  await vi.advanceTimersByTimeAsync(EVERY_MS);
  expect(trio.leading.completed).toBe(3);
});

test('a returning node repeats its request for a comparison until the leader has got it', async () => {
  const trio = new Trio();
  await vi.advanceTimersByTimeAsync(60_000);
  trio.faults.set('n1', 'is down');
  trio.caughtUp.add('n3');
  await vi.advanceTimersByTimeAsync(60_000);
  expect(trio.leading.completed).toBe(1);
  trio.faults.clear();
  await vi.advanceTimersByTimeAsync(EVERY_MS / 2);
  expect(trio.leading.completed).toBe(2);
});
