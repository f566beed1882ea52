import { expect, test, vi } from 'vitest';
import type { SearchPage } from '../../../lib/contract/schemas/entries.ts';
import { EncryptionFixture, OLD_KEY } from './testing/encryption-fixture.ts';
import { put } from '../change-requests/testing/review-fixture.ts';
import { entry } from '../shards/testing/shards-fixture.ts';

const ENTRIES = 1500;
const NAMESPACES = ['a', 'b', 'c', 'd'];
const keyAt = (at: number): string => `k${String(at).padStart(4, '0')}`;

/** The namespaces alternate between two groups. The second and the last entry of each match `needle`. */
async function filled(): Promise<EncryptionFixture> {
  const shop = await EncryptionFixture.start({ nodes: ['n1'] });
  const { fixture } = shop;
  await fixture.group('other');
  for (const namespace of ['b', 'd']) await fixture.routed(namespace, 'other');
  await shop.activate(OLD_KEY);
  const all = Array.from({ length: ENTRIES }, (_, at) => put(keyAt(at), at === 1 || at === ENTRIES - 1 ? 'a Needle' : 'hay'));
  for (const namespace of NAMESPACES)
    for (let at = 0; at < ENTRIES; at += 750)
      expect((await fixture.api.post(`/api/v1/namespaces/${namespace}/batch`, { operations: all.slice(at, at + 750) })).status).toBe(200);
  return shop;
}

test('a search in encrypted values reads short slices of one state, in linear time, and reports its progress', async () => {
  const shop = await filled();
  const { api, apis } = shop.fixture;
  const pagesOf = async (query: string, who = 'root', between?: () => Promise<unknown>): Promise<SearchPage[]> => {
    const pages: SearchPage[] = [];
    for (let cursor: string | null = ''; cursor !== null; await between?.()) {
      const response = await api.get(`/api/v1/configs?in=value&${query}${cursor && `&cursor=${cursor}`}`, shop.as(who));
      expect(response.status, response.text).toBe(200);
      const page = response.json as SearchPage;
      pages.push(page);
      cursor = page.nextCursor;
    }
    return pages;
  };
  const namesIn = (pages: SearchPage[]): string[] => pages.flatMap(({ items }) => items.map(({ namespace, key }) => `${namespace} ${key}`));
  const matches = NAMESPACES.flatMap((namespace) => [1, ENTRIES - 1].map((at) => `${namespace} ${keyAt(at)}`));
  const total = NAMESPACES.length * ENTRIES;
  const engine = apis.cluster.engine('n1');
  const [decrypt, scan] = [vi.spyOn(engine.keyring, 'decrypt'), vi.spyOn(engine, 'scan')];

  for (const limit of [1, 3, 100]) {
    decrypt.mockClear();
    scan.mockClear();
    const pages = await pagesOf(`search=needle&limit=${limit}`);
    expect(namesIn(pages)).toEqual(matches);
    expect(pages[0]?.progress?.scanned).toBeLessThan(total);
    expect(new Set(pages.map(({ progress }) => progress?.total))).toEqual(new Set([total]));
    expect(decrypt.mock.calls.length / total).toBeCloseTo(1, 1);
    expect(decrypt.mock.calls.length / scan.mock.calls.length).toBeLessThanOrEqual(64);
  }
  const dense = await pagesOf('search=hay&limit=1000');
  expect(new Set(namesIn(dense)).size).toBe(total - matches.length);
  expect(dense.at(-1)?.progress).toEqual({ scanned: total, total });

  const overwrite = async (): Promise<unknown> => api.put(entry('d', keyAt(ENTRIES - 1)), { value: 'hay' });
  expect(namesIn(await pagesOf('search=needle', 'root', overwrite))).toEqual(matches);

  const { json } = await api.post('/api/v1/keys', { name: 'b', role: 'viewer', scope: ['b'] });
  const scoped = await pagesOf('search=needle&limit=1', String(json['secret']));
  expect(new Set(scoped.map(({ progress }) => progress?.total))).toEqual(new Set([ENTRIES]));

  for (const namespace of NAMESPACES) await api.put(`/api/v1/namespaces/${namespace}/policy?confirm=true`, { restricted: ['*'] });
  const [right, wrong] = [await pagesOf('search=needle&limit=1'), await pagesOf('search=other&limit=1')];
  expect(namesIn(right)).toEqual([]);
  expect(right.map(({ progress }) => progress)).toEqual(wrong.map(({ progress }) => progress));
}, 120_000);
