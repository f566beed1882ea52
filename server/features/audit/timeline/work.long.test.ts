/** What a timeline of large batches reads. */
import { randomUUID } from 'node:crypto';
import { expect, test, vi } from 'vitest';
import type { TimelineChange } from '../../../../lib/contract/schemas/timeline.ts';
import { TIMELINE_EXTRAS as include } from '../../../../lib/contract/timeline.ts';
import type { QueryResult } from '../../../state/types.ts';
import { linksFixture } from '../../inheritance/testing/links-fixture.ts';
import { eventCountOf } from './events.ts';

const { fixture, client } = linksFixture(1);
const KEYS = Array.from({ length: 1000 }, (_, at) => `k${at}`);

/** Writes all keys to three namespaces in turn. A batch has a change id only if `changeKeyOf` returns a key. */
async function writeBatches(count: number, changeKeyOf: () => string | null): Promise<void> {
  const { config } = client(undefined, 0, {
    fetch: async (url, init) => {
      const headers = new Headers(init?.headers);
      const key = changeKeyOf();
      if (key === null) headers.delete('x-confman-change-key');
      else headers.set('x-confman-change-key', key);
      return fetch(url, { ...init, headers });
    },
  });
  for (let at = 0; at < count; at++)
    await config.batch(`shop/e${at % 3}`, { operations: KEYS.map((key) => ({ op: 'put', key, value: `${at}` })) });
}

/** Lists the changes after that of the fixture. `pages` has the audit rows that the state has returned for each page. */
async function listCounting(): Promise<{ changes: TimelineChange[]; pages: QueryResult<'audit'>['rows'][] }> {
  const engine = fixture().apis.cluster.engine('n1');
  const scan = engine.scan.bind(engine);
  const rows: QueryResult<'audit'>['rows'][number][] = [];
  const spy = vi.spyOn(engine, 'scan').mockImplementation(async (group, query) => {
    if (query.type !== 'audit') return scan(group, query);
    const result = await scan<'audit'>(group, query);
    rows.push(...result.data.rows);
    return result;
  });
  const changes: TimelineChange[] = [];
  const pages: QueryResult<'audit'>['rows'][] = [];
  for await (const { data } of client().timeline('shop', { include, limit: 20 }).pages()) {
    changes.push(...data.items);
    pages.push(rows.splice(0));
  }
  spy.mockRestore();
  return { changes: changes.slice(0, -1), pages };
}

const keysOfParts = (changes: readonly TimelineChange[]): string[][] =>
  changes.flatMap(({ parts }) => parts.map(({ keys }) => keys.map(({ key }) => key)));

test.each([
  ['without ids', () => null],
  ['with ids', randomUUID],
])('a page reads each batch once, as a few rows, and lists all its keys: %s', async (_, changeKeyOf) => {
  await writeBatches(9, changeKeyOf);
  const { changes, pages } = await listCounting();
  expect(changes).toHaveLength(9);
  expect(keysOfParts(changes)).toEqual(changes.map(() => KEYS));
  expect(changes[0]?.parts[0]?.keys[500]).toEqual({ key: 'k500', action: 'updated', oldRevision: 2, newRevision: 3 });
  expect(pages.flat().length).toBeLessThan(9 * 40);
  // Without an id, the last batch of a page may belong to an older one, so the next page lists it.
  for (const rows of pages) expect(eventCountOf(rows)).toBeLessThan(4100);
  expect(eventCountOf(pages.flat())).toBeLessThan(changeKeyOf() === null ? 11_200 : 9200);
});

test('later pages do not read a large change again, and its writes beyond 25,000 keys are rows', async () => {
  const key = randomUUID();
  await writeBatches(28, () => key);
  const { changes, pages } = await listCounting();
  expect(changes.map(({ parts }) => parts.length)).toEqual([25, 1, 1, 1]);
  expect(new Set(changes.flatMap(({ parts }) => parts.map(({ version }) => version))).size).toBe(28);
  for (const rows of pages.slice(1)) expect(eventCountOf(rows)).toBeLessThan(4100);
});

test('the batches of a group that has ended are folded too', async () => {
  await fixture().routed('shop', 'g');
  await writeBatches(2, randomUUID);
  const { changes } = await listCounting();
  for (const prefix of ['shop', 'shared']) await fixture().routed(prefix, 'default');
  await client().shards.deleteGroup('g');
  await fixture().driver.retire('g');
  const archived = await listCounting();
  expect(archived.changes).toEqual(changes);
  expect(archived.pages.flat().length).toBeLessThan(100);
});
