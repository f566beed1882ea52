/** Compares cached with uncached reads of a real state, whose published index and reader thread may lag. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { COMMAND_LEVEL_MAX } from '../../../lib/contract/command-levels.ts';
import { nodeTable } from '../../libraries/config/node-table.ts';
import { SqliteStateMachine } from '../../state/sqlite-state-machine.ts';
import { ALL_ENTRIES, EXPIRE_NOTHING, GENESIS, START_MS, TestLog, del, put, write } from '../../state/testing/harness.ts';
import type { CommandBody, Operation, Query, QueryName, StateReadResult } from '../../state/types.ts';
import { ReadCache } from './read-cache.ts';

const NAMESPACES = ['a', 'a/b', 'c'];
const KEYS = ['x', 'y', 'ö'];
const entry = (namespace: string, key: string): Query<'entry'> => ({ type: 'entry', namespace, key });
const list = (namespace: string, prefix = ''): Query<'entries'> => ({ type: 'entries', namespace, ...ALL_ENTRIES, prefix });
const QUERIES: readonly Query[] = [list('c', 'x'), ...NAMESPACES.flatMap((name) => [list(name), ...KEYS.map((key) => entry(name, key))])];

/** A replica as one thread sees it. */
class Replica {
  readonly log = new TestLog();
  machine = SqliteStateMachine.open(':memory:', { create: GENESIS, endedAtOnceMax: 1 });
  /** The state that this thread reads. After a snapshot it is the previous one, until `reopen`. */
  reader = this.machine.reader();
  view = { group: 'default', condition: 'ok' as const, appliedIndex: 0 };
  /** Functions that deliver the results of unfinished scans. */
  readonly scans: (() => void)[] = [];
  misses = 0;

  constructor() {
    this.run({ type: 'raise-level', level: COMMAND_LEVEL_MAX });
    this.log.level = COMMAND_LEVEL_MAX;
  }

  run(body: CommandBody): void {
    this.machine.apply([this.log.command(body)]);
    this.publish();
  }

  publish(): void {
    this.view = { ...this.view, appliedIndex: this.machine.applied().index };
  }

  identity = () => this.reader.identity();

  read<N extends QueryName>(_group: string, query: Query<N>): StateReadResult<N> {
    if (query.type !== 'touched') this.misses += 1;
    return this.reader.read(query);
  }

  async scan<N extends QueryName>(group: string, query: Query<N>): Promise<StateReadResult<N>> {
    const result = this.read(group, query);
    return new Promise((resolve) => {
      this.scans.push(() => resolve(result));
    });
  }
}

const namespace = fc.constantFrom(...NAMESPACES);
const key = fc.constantFrom(...KEYS);
const operation = fc.tuple(key, fc.nat(5)).map(([name, value]): Operation => {
  if (value === 0) return del(name);
  return value === 1 ? { op: 'describe', key: name, description: 'd' } : put(name, String(value));
});
const writes = fc.tuple(namespace, fc.uniqueArray(operation, { minLength: 1, maxLength: 3, selector: (one) => one.key }));
const otherCommands = fc.tuple(namespace, key).chain(([name, one]) => {
  const [move, range] = [`m-${name.length}${name[0]}`, [{ prefix: name, except: [], partitions: null }]];
  return fc.constantFrom<CommandBody>(
    { type: 'delete-namespace', namespace: name },
    { type: 'put-namespace', namespace: name, description: 'd', owner: null },
    { type: 'restore', namespace: name, key: one, revision: 1, message: '' },
    EXPIRE_NOTHING,
    { ...EXPIRE_NOTHING, revisionsPerKey: 1 },
    { type: 'sweep-deletions', rowsMax: 1 },
    { ...EXPIRE_NOTHING, revisionsPerKey: 1, auditBeforeMs: 2 * START_MS },
    { type: 'fence-range', move, range },
    { type: 'lift-fence', move, range, unfenced: false },
    { type: 'release-range', move, rowsMax: 100 },
  );
});
const purges = fc
  .record({ namespace, key, revisions: fc.subarray([1, 2, 3, 4]) })
  .chain((target) =>
    fc.constantFrom<CommandBody>(
      { type: 'begin-purge', target, message: '' },
      { type: 'purge-values', id: 1, oldestId: 1, isLast: false, target, rows: [] },
    ),
  );
const step = fc.record({
  event: fc.oneof(
    { weight: 12, arbitrary: writes.map(([name, operations]) => write(name, operations)) },
    { weight: 5, arbitrary: otherCommands },
    { weight: 3, arbitrary: purges },
    { weight: 1, arbitrary: fc.constantFrom('new-term' as const, 'snapshot' as const) },
  ),
  publishes: fc.boolean(),
  reopens: fc.boolean(),
  delivers: fc.boolean(),
  reads: fc.oneof(fc.constant([]), fc.subarray([...QUERIES])),
});

/** The fields of a cached result come in another order. */
const sortedFields = (data: unknown): unknown => data && Object.fromEntries(Object.entries(data).toSorted(([a], [b]) => (a < b ? -1 : 1)));
const essence = ({ applied, data, moved, ownershipIndex }: StateReadResult<QueryName>): string =>
  JSON.stringify([applied, sortedFields(data), moved, ownershipIndex]);

test('a cached read equals the uncached read at the position that it reports, which is at least the published one', async () => {
  let hits = 0;
  const property = fc.asyncProperty(
    fc.array(step, { minLength: 80, maxLength: 80 }),
    fc.constantFrom(1e6, 9_000),
    async (steps, bytesMax) => {
      const replica = new Replica();
      const cache = new ReadCache(replica, bytesMax);
      let newest = replica.reader;
      const model = new Map<number, readonly string[]>();
      const record = (): unknown =>
        model.set(
          replica.log.index,
          QUERIES.map((query) => essence(newest.read(query))),
        );
      const results: { query: Query; least: number; answer: Promise<StateReadResult<QueryName>> }[] = [];
      record();
      for (const { event, publishes, reopens, delivers, reads } of steps) {
        if (event === 'snapshot') {
          replica.machine = SqliteStateMachine.open(replica.machine.serialize(), { endedAtOnceMax: 1 });
          newest = replica.machine.reader();
        } else replica.machine.apply([event === 'new-term' ? replica.log.newTerm() : replica.log.command(event)]);
        record();
        if (publishes) replica.publish();
        if (reopens) replica.reader = newest;
        const least = replica.reader === newest ? replica.view.appliedIndex : 0;
        for (const query of reads) results.push({ query, least, answer: cache.scan(replica.view, query) });
        if (!delivers) continue;
        for (const deliver of replica.scans.splice(0)) deliver();
        await Promise.all(results.map(async ({ answer }) => answer));
      }
      for (const deliver of replica.scans) deliver();
      for (const { query, least, answer } of results) {
        const { index } = (await answer).applied;
        expect([essence(await answer), index >= least]).toEqual([model.get(index)?.[QUERIES.indexOf(query)], true]);
      }
      expect(cache.usage().bytes).toBeLessThanOrEqual(bytesMax);
      hits += results.length - replica.misses;
    },
  );
  await fc.assert(property, { numRuns: 12, seed: 1, endOnFailure: true });
  expect(hits).toBeGreaterThan(200);
}, 60_000);

test('a write is not missed when an unpublished expiry has removed its audit event', () => {
  const replica = new Replica();
  const cache = new ReadCache(replica, 1e6);
  expect(cache.read(replica.view, entry('a', 'x')).data).toBeNull();
  replica.run(write('a', [put('x', 'new')]));
  replica.machine.apply([replica.log.command({ ...EXPIRE_NOTHING, auditBeforeMs: 2 * START_MS })]);
  expect(cache.read(replica.view, entry('a', 'x')).data?.value).toBe('new');
});

test('a write invalidates only the entries that it changed', () => {
  const replica = new Replica();
  const cache = new ReadCache(replica, 1e6);
  const values = (): unknown => KEYS.map((name) => cache.read(replica.view, entry('a', name)).data?.value);
  replica.run(write('a', [put('x', '1'), put('y', '1')]));
  values();
  replica.run(write('a', [put('x', '2')]));
  expect([values(), replica.misses]).toEqual([['2', '1', undefined], KEYS.length + 1]);
});

test.each<CommandBody>([
  { ...EXPIRE_NOTHING, revisionsPerKey: 1 },
  { type: 'touch-keys', uses: [] },
  { type: 'restore', namespace: 'a', key: 'y', revision: 1, message: '' },
  { type: 'guard', epoch: 7, restricts: true },
  {
    type: 'audit-reads',
    reads: [{ action: 'secret.revealed', actor: { keyId: 'k', name: 'k' }, namespace: 'a', key: 'x', revision: 2, message: '' }],
  },
])('an unchanged entry stays cached across $type, with the current position and read guard', (command) => {
  const replica = new Replica();
  const cache = new ReadCache(replica, 1e6);
  for (const value of ['1', '2']) replica.run(write('a', [put('x', value), put('y', value)]));
  cache.read(replica.view, entry('a', 'x'));
  replica.run(command);
  expect(cache.read(replica.view, entry('a', 'x'))).toMatchObject(replica.reader.read(entry('a', 'x')));
  expect(replica.misses).toBe(1);
});

test('a full cache admits a list on its second miss', async () => {
  const replica = new Replica();
  const cache = new ReadCache(replica, 20_000);
  replica.run(write('a', [put('x', '1')]));
  for (let n = 0; n < 90; n += 1) cache.read(replica.view, entry('c', `cold-${n}`));
  replica.misses = 0;
  for (let n = 0; n < 5; n += 1) {
    const result = cache.scan(replica.view, list('a'));
    replica.scans.pop()?.();
    await result;
  }
  expect(replica.misses).toBe(2);
});

test('a full cache evicts cold entries, keeps hot ones, and admits new hot ones', () => {
  const replica = new Replica();
  const cache = new ReadCache(replica, 10_000);
  const isHit = (name: string): boolean => {
    const { misses } = replica;
    cache.read(replica.view, entry('a', name));
    return replica.misses === misses;
  };
  isHit('hot');
  for (let n = 0; n < 500; n += 1) expect([isHit(`cold-${n}`), isHit('hot')]).toEqual([false, true]);
  expect(isHit('cold-0')).toBe(false);
  expect(Array.from({ length: 20 }, () => isHit('new')).at(-1)).toBe(true);
});

test('the default size holds 100,000 entries of 1 KB', () => {
  const replica = new Replica();
  const cache = new ReadCache(replica, Math.floor(nodeTable['read-cache-size'].fallback / 1_000));
  const [name, keys] = ['production/eu-west/checkout', Array.from({ length: 100 }, (_, n) => `features.payment.provider-${n}`)];
  replica.run(
    write(
      name,
      keys.map((one) => put(one, 'v'.repeat(1_024))),
    ),
  );
  for (const one of [...keys, ...keys]) cache.read(replica.view, entry(name, one));
  expect(cache.usage()).toMatchObject({ items: 100, misses: 100, hits: 100 });
});

test('the deletion of a namespace invalidates only that namespace, and frees its memory', () => {
  const replica = new Replica();
  const cache = new ReadCache(replica, 1e6);
  for (const name of NAMESPACES) replica.run(write(name, [put('x', name)]));
  const values = (): unknown => NAMESPACES.map((name) => cache.read(replica.view, entry(name, 'x')).data?.value);
  values();
  const { bytes } = cache.usage();
  replica.run({ type: 'delete-namespace', namespace: 'a' });
  expect([values(), replica.misses]).toEqual([[undefined, 'a/b', 'c'], NAMESPACES.length + 1]);
  expect(cache.usage().bytes).toBeLessThan(bytes);
});

test('a hit keeps its content after its memory has been reused', () => {
  const replica = new Replica();
  const cache = new ReadCache(replica, 1e6);
  replica.run(write('a', [put('x', 'old')]));
  cache.read(replica.view, entry('a', 'x'));
  const hit = cache.read(replica.view, entry('a', 'x'));
  replica.run(write('a', [put('x', 'new')]));
  cache.read(replica.view, entry('a', 'x'));
  expect([hit.data?.value, hit.rendered?.text]).toEqual(['old', expect.stringContaining('"old"')]);
});

test.each([
  { bytesMax: 0, why: 'the cache is off' },
  { bytesMax: 10_000, why: 'it would take more than an eighth of the cache' },
])('an entry is read from the state each time if $why', ({ bytesMax }) => {
  const replica = new Replica();
  const cache = new ReadCache(replica, bytesMax);
  const value = 'v'.repeat(2_000);
  replica.run(write('a', [put('x', value)]));
  for (let n = 0; n < 2; n += 1) expect(cache.read(replica.view, entry('a', 'x')).data?.value).toBe(value);
  expect([replica.misses, cache.usage().bytes]).toEqual([2, 0]);
});

test('large results that replace small ones make the cache give up the blocks of those', () => {
  const replica = new Replica();
  const cache = new ReadCache(replica, 400_000);
  const [small, large] = ['s'.repeat(10_000), 'l'.repeat(40_000)];
  const fill = (name: string, count: number, value: string): void => {
    for (let n = 0; n < count; n += 1) {
      replica.run(write(name, [put(`k${n}`, value)]));
      for (let again = 0; again < 2; again += 1) expect(cache.read(replica.view, entry(name, `k${n}`)).data?.value).toBe(value);
    }
  };
  fill('a', 30, small);
  fill('kept', 1, small);
  replica.run({ type: 'delete-namespace', namespace: 'a' });
  fill('c', 3, large);
  expect(cache.usage().items).toBe(4);
  fill('d', 1, large);
  expect(cache.usage()).toMatchObject({ items: 4, hits: 35 });
  fill('a', 1, small);
});

test('a small heap limits the number of items', () => {
  const replica = new Replica();
  const cache = new ReadCache(replica, 1e6, 40_960);
  for (let n = 0; n < 100; n += 1) cache.read(replica.view, entry('a', `absent-${n}`));
  expect(cache.usage().items).toBe(10);
});

test('the lists that one change wakes share a scan, also of a later page, but not with a list that begins after the next change', async () => {
  const replica = new Replica();
  replica.run(write('a', [put('x', '1'), put('y', '1')]));
  const cache = new ReadCache(replica, 1 << 20);
  const queries = [list('a'), { ...list('a'), after: 'x', asOf: replica.view.appliedIndex }];
  const woken = Array.from({ length: 300 }, () => queries.map(async (query) => cache.scan(replica.view, query))).flat();
  expect(replica.scans).toHaveLength(2);
  replica.run(write('a', [put('x', '2')]));
  const later = cache.scan(replica.view, list('a'));
  for (const deliver of replica.scans) deliver();
  await Promise.all(woken);
  expect((await later).data.rows[0]?.value).toBe('2');
});
