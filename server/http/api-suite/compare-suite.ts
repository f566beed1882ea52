/** Comparisons of namespaces, and lists of entries at earlier versions and times. */
import { describe, expect, test } from 'vitest';
import { type SuiteResponse, type SuiteApi, uniqueName } from '../testing/suite-api.ts';

interface Cell {
  readonly state: string;
  readonly revision: number | null;
  readonly changedBy: string | null;
  readonly renamed: string | null;
}
interface Row {
  readonly key: string;
  readonly state: string;
  readonly own: boolean;
  readonly cells: readonly Cell[];
}

const LONG = 'postgres://db.example.com/shop';
const rowsOf = ({ json }: SuiteResponse): readonly Row[] => json['items'] as readonly Row[];

export function compareSuite(api: SuiteApi): void {
  const write = async (namespace: string, entries: Readonly<Record<string, string>>): Promise<SuiteResponse> =>
    api.post(`/api/v1/namespaces/${namespace}/batch`, {
      operations: Object.entries(entries).map(([key, value]) => ({ op: 'put', key, value })),
    });

  describe('namespaces side by side', () => {
    test('report for each key what differs, where it is missing and since when, but no value', async () => {
      const [staging, prod] = [uniqueName('staging'), uniqueName('prod')];
      await write(staging, { same: 'x', other: '1', own: '1', 'db/url': LONG, gone: 'v', é: 'v' });
      const { token } = await write(prod, { same: 'x', other: '2', own: '2', 'database/url': LONG, gone: 'v', number: '1' });
      await api.put(`/api/v1/namespaces/${staging}/config/number`, { value: '1', type: 'number' });
      const deleted = await api.delete(`/api/v1/namespaces/${prod}/config/gone`, { headers: { 'x-confman-min-version': token } });
      await api.put(`/api/v1/namespaces/${staging}/policy`, { own: ['own', 'é', 'number'] });
      const read = { headers: { 'x-confman-consistency': 'linearizable' } };
      const path = `/api/v1/compare?namespace=${staging}&namespace=${prod}`;
      const response = await api.get(`${path}&only=differences`, read);
      expect(response.json['counts']).toEqual({ missing: 4, type: 1, different: 1, same: 1, own: 1 });
      expect(rowsOf(response).map(({ key, state, own }) => [key, state, own])).toEqual([
        ['database/url', 'missing', false],
        ['db/url', 'missing', false],
        ['gone', 'missing', false],
        ['number', 'type', true],
        ['other', 'different', false],
        ['own', 'different', true],
        ['é', 'missing', true],
      ]);
      const [database, db, deletedRow] = rowsOf(response);
      expect([database?.cells[0]?.renamed, db?.cells[1]?.renamed, deletedRow?.cells[1]?.renamed]).toEqual(['db/url', 'database/url', null]);
      expect(deletedRow?.cells[1]).toMatchObject({ state: 'missing', revision: 2, version: deleted.version, changedBy: 'admin' });
      expect(response.text).not.toContain(LONG);

      const keys: string[] = [];
      for (let cursor = ''; ;) {
        const page = await api.get(`${path}&limit=3${cursor}`, read);
        keys.push(...rowsOf(page).map(({ key }) => key));
        if (page.json['nextCursor'] === null) break;
        cursor = `&cursor=${encodeURIComponent(page.json['nextCursor'] as string)}`;
      }
      expect(keys).toEqual(['database/url', 'db/url', 'gone', 'number', 'other', 'own', 'same', 'é']);
    });

    test('return a window of the matching rows, with previews on request', async () => {
      const namespace = uniqueName('window');
      const { token } = await write(namespace, { a: '0', 'db/a': '1', 'db/b': `${'x'.repeat(199)}𝄞`, 'db/c': '3', 'db/d': '4' });
      const { json } = await api.get(`/api/v1/compare?namespace=${namespace}&search=DB&offset=1&limit=2&previews=true`, {
        headers: { 'x-confman-min-version': token },
      });
      expect(json).toMatchObject({
        total: 4,
        items: [
          { key: 'db/b', cells: [{ preview: 'x'.repeat(199), truncated: true }] },
          { key: 'db/c', cells: [{ preview: '3', truncated: false }] },
        ],
      });
    });

    test('take one to six names, each of which must be readable', async () => {
      const [a, b] = [uniqueName('a'), uniqueName('b')];
      await write(a, { k: 'v' });
      await write(b, { k: 'v' });
      const { secret: key } = await api.key('viewer', [a]);
      expect((await api.get(`/api/v1/compare?namespace=${a}&namespace=${b}`, { key })).json).toMatchObject({
        code: 'forbidden',
        detail: expect.stringContaining(b) as string,
      });
      expect((await api.get(`/api/v1/compare`)).json['detail']).toContain('one to six');
      expect((await api.get(`/api/v1/compare?namespace=${a}&namespace=${a}`)).json['detail']).toContain('named twice');
      expect((await api.get(`/api/v1/compare?namespace=${a}&namespace=${uniqueName('no')}`)).json['code']).toBe('namespace-not-found');
    });
  });

  describe('a namespace as it was', () => {
    test('is listed as of a version, page by page, and as of a time', async () => {
      const namespace = uniqueName('past');
      const path = `/api/v1/namespaces/${namespace}/config`;
      const first = await write(namespace, { a: '1', b: '1', c: '1' });
      await write(namespace, { b: '2', d: '1' });
      await api.delete(`${path}/a`);
      const at = encodeURIComponent(first.version);
      const values = ({ json }: SuiteResponse): unknown =>
        (json['items'] as readonly { key: string; value: string }[]).map(({ key, value }) => `${key}=${value}`);
      expect(values(await api.get(`${path}?at=${at}`))).toEqual(['a=1', 'b=1', 'c=1']);
      const page = await api.get(`${path}?at=${at}&limit=2`);
      const cursor = encodeURIComponent(page.json['nextCursor'] as string);
      expect(values(await api.get(`${path}?at=${at}&limit=2&cursor=${cursor}`))).toEqual(['c=1']);
      expect(values(await api.get(`${path}?at=2100-01-01T00:00:00Z`))).toEqual(['b=2', 'c=1', 'd=1']);
      expect((await api.get(`${path}?at=2000-01-01T00:00:00Z`)).status).toBe(200);
      expect((await api.get(`${path}?at=yesterday`)).json['detail']).toContain('for example 5:42');
      expect((await api.get(`${path}?at=2026-03-01T12:00:00`)).json['detail']).toContain('has no time zone');
      expect((await api.get(`${path}?at=2026-03-01T12:00:00+01:00`)).json['detail']).toContain('write %2B');
      expect((await api.get(`${path}?at=2026-02-30T12:00:00Z`)).json['detail']).toContain('an RFC 3339 time');
    });

    test('says when any of its entries changed last', async () => {
      const namespace = uniqueName('changed');
      await api.put(`/api/v1/namespaces/${namespace}`, {});
      const { json } = await api.put(`/api/v1/namespaces/${namespace}/config/k`, { value: 'v' });
      const read = await api.get(`/api/v1/namespaces/${namespace}`, { headers: { 'x-confman-consistency': 'linearizable' } });
      expect(read.json['changedAt']).toBe(json['updatedAt']);
    });
  });
}
