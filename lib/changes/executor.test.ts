import fc from 'fast-check';
import { expect, test } from 'vitest';
import { createClient } from '../client/create-client.ts';
import { isConfmanError } from '../client/errors.ts';
import { ChangeExecutor } from './executor.ts';
import type { NamespaceChange, PlannedChange } from './steps.ts';
import { type Effect, type Fault, ModelCluster } from './testing/model-cluster.ts';

const LIMIT = 130;
const write = { retry: false };

function executorOf({ fetch }: ModelCluster): ChangeExecutor {
  const client = createClient({ endpoints: ['http://127.0.0.1:1'], key: 'k', fetch });
  return new ChangeExecutor(client, 'cli', async () => ({ batchOperationsMax: LIMIT }));
}

function puts(namespace: string, length: number): NamespaceChange {
  return { namespace, operations: Array.from({ length }, (_, at) => ({ op: 'put', key: `${namespace}${at}`, value: '' })) };
}

/** Each namespace relies on some with a lower rank, so the given order is often wrong. */
const changes: fc.Arbitrary<PlannedChange> = fc
  .array(
    fc.record({
      size: fc.constantFrom(1, 2, 3, LIMIT, LIMIT + 1, 2 * LIMIT + 1),
      rank: fc.nat(4),
      reliesOn: fc.subarray([0, 1, 2, 3]),
      isProposed: fc.boolean(),
      publication: fc.constantFrom(undefined, { whenApproved: true }),
    }),
    { minLength: 1, maxLength: 4 },
  )
  .map((all) => ({
    namespaces: all.map(({ size, isProposed, publication }, at) => ({ ...puts(`n${at}`, size), isProposed, request: { publication } })),
    after: new Map(
      all.map(({ rank, reliesOn }, at) => [
        `n${at}`,
        new Set(reliesOn.filter((one) => (all[one]?.rank ?? rank) < rank).map((one) => `n${one}`)),
      ]),
    ),
  }));

/** Whether the cluster cannot publish `later` before `earlier`. */
function waitsFor(effects: readonly Effect[], later: Effect | undefined, earlier: Effect): boolean {
  if (later === undefined) return false;
  const dependencies = later.dependsOn ?? [];
  const numbers = [dependencies.map(({ number }) => number), later.part?.follows ?? []].flat();
  return numbers.some((number) => number === earlier.number || waitsFor(effects, effects[number - 1], earlier));
}

function expectCarriedOut({ namespaces, after }: PlannedChange, effects: readonly Effect[]): void {
  expect([...new Set(effects.map(({ changeKey }) => changeKey))]).toEqual([expect.any(String)]);
  for (const { namespace, operations, isProposed } of namespaces) {
    const own = effects.filter((one) => one.namespace === namespace);
    expect(own.flatMap(({ keys }) => keys).join()).toBe(operations.map(({ key }) => key).join());
    expect(own).toHaveLength(Math.ceil(operations.length / LIMIT));
    for (const [at, effect] of own.entries()) {
      if (isProposed === true) expect(effect.number).toBeDefined();
      if (effect.number !== undefined && own.length > 1) expect(effect.part).toMatchObject({ index: at + 1, count: own.length });
      for (const earlier of [...own.slice(0, at), ...effects.filter((one) => after?.get(namespace)?.has(one.namespace) === true)]) {
        expect(effects.indexOf(earlier)).toBeLessThan(effects.indexOf(effect));
        expect(earlier.isPublished || waitsFor(effects, effect, earlier)).toBe(true);
      }
    }
  }
}

test('however a change fails, stops and resumes, each operation takes effect once, in order, under one change key', async () => {
  const scenarios = fc.record({
    change: changes,
    faults: fc.array(fc.constantFrom<Fault>('none', 'none', 'unsent', 'lost', 'no-leader', 'forbidden'), { maxLength: 20, size: 'max' }),
    stops: fc.array(fc.boolean()),
    concurrency: fc.constantFrom(1, 4),
    mode: fc.constantFrom({}, { skip: 'namespace' } as const),
  });
  await fc.assert(
    fc.asyncProperty(scenarios, async ({ change, faults, stops, concurrency, mode }) => {
      const cluster = Object.assign(new ModelCluster(), { faults: [...faults] });
      const executor = executorOf(cluster);
      const nextStops = [...stops];
      let reported = 0;
      const options = { ...mode, write, concurrency, beforeStep: () => nextStops.shift() !== true, afterStep: () => void (reported += 1) };
      for (let runs = 0, isComplete = false; !isComplete; runs += 1) {
        expect(runs).toBeLessThanOrEqual(faults.length + stops.length);
        try {
          ({ isComplete } = await executor.run(change, options));
        } catch (error) {
          if (!isConfmanError(error)) throw error;
        }
      }
      expectCarriedOut(change, cluster.effects);
      expect(reported).toBe(cluster.effects.length);
    }),
    { seed: 1, numRuns: 200 },
  );
});

test('one dry run finds all keys to skip, and what relies on their namespace is not written', async () => {
  const cluster = Object.assign(new ModelCluster(), { invalidKeys: new Set(['a0', 'a2', 'a3', 'a5']) });
  const change = { namespaces: [puts('a', 6), puts('b', 1)], after: new Map([['b', new Set(['a'])]]) };
  const { refusals, isComplete } = await executorOf(cluster).run(change, { write, skip: 'keys' });
  expect(refusals.get('a')?.flatMap(({ keys }) => keys)).toEqual([...cluster.invalidKeys]);
  expect([isComplete, cluster.requestCount, cluster.effects.map(({ keys }) => keys)]).toEqual([false, 3, [['a1', 'a4']]]);
});

test('a batch that the cluster finds too large is halved only with consent, which comes first', async () => {
  const cluster = Object.assign(new ModelCluster(), { operationsMax: 2 });
  const [executor, change] = [executorOf(cluster), { namespaces: [puts('a', 4)] }];
  expect(await executor.run(change, { write, skip: 'namespace' })).toMatchObject({ isComplete: false });
  await executor.run(change, { write, skip: 'namespace', beforeSplit: async () => expect(cluster.effects).toEqual([]) });
  expect(cluster.effects.map(({ keys }) => keys.join())).toEqual(['a0,a1', 'a2,a3']);
});

test('without a message, the title of each part describes the whole change', async () => {
  const cluster = new ModelCluster();
  await executorOf(cluster).run({ namespaces: [{ ...puts('a', LIMIT + 1), isProposed: true }] }, { write });
  expect(cluster.effects).toMatchObject([{ title: 'Change 131 entries' }, { title: 'Change 131 entries' }]);
});
