/** Policies of paths: their contents, where they apply, and what they prevent. */
import { describe, expect, test } from 'vitest';
import { type SuiteApi, uniqueName } from '../testing/suite-api.ts';

const policyOf = (path: string): string => `/api/v1/namespaces/${encodeURIComponent(path)}/policy`;
const LATEST = { headers: { 'x-confman-consistency': 'linearizable' } };

export function policiesSuite(api: SuiteApi): void {
  describe('policies', () => {
    test('apply to a path and all below it, and say where they come from', async () => {
      const path = uniqueName('shop');
      const put = await api.put(policyOf(path), { label: 'production', colour: 'red', own: ['db/url'], message: 'why' });
      expect([put.status, put.headers.get('etag'), put.json['revision']]).toEqual([200, '"1"', 1]);
      await api.put(policyOf(`${path}/eu`), { label: 'Europe', secret: ['!**public**'] });
      const { json } = await api.get(policyOf(`${path}/eu/db`), LATEST);
      expect(json).toMatchObject({
        own: null,
        inForce: {
          label: { value: 'Europe', from: `${path}/eu` },
          colour: { value: 'red', from: path },
          protectedBy: [],
          own: [{ value: 'db/url', from: path }],
          secret: [{ value: '!**public**', from: `${path}/eu` }],
        },
      });
      const { key } = { key: (await api.key('viewer', [`${path}/eu`])).secret };
      expect((await api.get(policyOf(`${path}/eu`), { key })).status).toBe(200);
      expect((await api.get(policyOf(path), { key })).status).toBe(403);
      expect((await api.put(policyOf(`${path}/eu`), {}, { key })).status).toBe(403);
    });

    test('are changed from the revision that was read, and keep their history', async () => {
      const path = uniqueName('shop');
      const first = { 'if-none-match': '*' };
      expect((await api.put(policyOf(path), { label: 'one' }, { headers: first })).status).toBe(200);
      expect((await api.put(policyOf(path), { label: 'two' }, { headers: first })).json['code']).toBe('version-conflict');
      expect((await api.put(policyOf(path), { label: 'two' }, { headers: { 'if-match': '"1"' } })).json['revision']).toBe(2);
      const late = await api.put(policyOf(path), { label: 'three' }, { headers: { 'if-match': '"1"' } });
      expect([late.status, late.json['detail']]).toEqual([412, expect.stringContaining('at revision 2')]);
      expect((await api.delete(policyOf(path))).status).toBe(200);
      expect((await api.delete(policyOf(path))).json['code']).toBe('document-not-found');
      const { json } = await api.get(`${policyOf(path)}/history?limit=2`, LATEST);
      expect(json).toMatchObject({
        items: [
          { revision: 3, policy: null },
          { revision: 2, policy: { label: 'two' } },
        ],
        nextCursor: '2',
      });
      expect((await api.get(`${policyOf(path)}/history?cursor=2`)).json).toMatchObject({ items: [{ revision: 1 }], nextCursor: null });
    });

    test('refuse invalid fields by their name, and paths that do not lie below', async () => {
      const path = uniqueName('shop');
      const review = await api.put(policyOf(path), { review: { approvals: 0 } });
      expect([review.status, review.json['detail']]).toEqual([400, expect.stringContaining('approvals')]);
      const except = await api.put(policyOf(path), { protected: true, except: [path] });
      expect([except.status, except.json['detail']]).toEqual([400, expect.stringContaining('is not below')]);
      expect((await api.put(policyOf(path), { colour: 'pink' })).status).toBe(400);
    });

    test('protect a namespace from being deleted without a confirmation, whoever deletes', async () => {
      const path = uniqueName('shop');
      const namespace = `${path}/eu`;
      const address = `/api/v1/namespaces/${encodeURIComponent(namespace)}`;
      const keys = Array.from({ length: 11 }, (_, at) => `k${at}`);
      const batch = (op: 'put' | 'delete', of: readonly string[]): object => ({
        operations: of.map((key) => (op === 'put' ? { op, key, value: 'v' } : { op, key })),
      });
      await api.post(`${address}/batch`, batch('put', keys));
      await api.put(policyOf(path), { protected: true, except: [`${path}/dev`] });
      const refused = await api.delete(address);
      expect([refused.status, refused.json['code'], refused.json['detail']]).toEqual([
        409,
        'confirmation-needed',
        expect.stringContaining(`?confirm=${encodeURIComponent(namespace)}`),
      ]);
      expect((await api.post(`${address}/batch`, batch('delete', keys))).json['code']).toBe('confirmation-needed');
      expect((await api.delete(`${address}?confirm=${path}`)).status).toBe(409);
      expect((await api.delete(`${address}/config/k0`)).status).toBe(200);
      expect((await api.post(`${address}/batch`, batch('delete', ['k1', 'k2']))).status).toBe(200);
      expect((await api.delete(`${address}?confirm=${encodeURIComponent(namespace)}`)).status).toBe(200);
      await api.put(`/api/v1/namespaces/${encodeURIComponent(`${path}/dev`)}/config/k`, { value: 'v' });
      expect((await api.delete(`/api/v1/namespaces/${encodeURIComponent(`${path}/dev`)}`)).status).toBe(200);
    });

    test('report what they weaken before they are saved, and are audited accordingly', async () => {
      const path = uniqueName('shop');
      await api.put(policyOf(path), { protected: true });
      const dry = await api.put(`${policyOf(path)}?dryRun=true`, { protected: true, except: [`${path}/dev`] });
      expect(dry.json).toMatchObject({ dryRun: true, revision: 2, weaker: [expect.stringContaining(`${path}/dev`)] });
      expect((await api.get(policyOf(path), LATEST)).json).toMatchObject({ own: { revision: 1 } });
      await api.put(policyOf(path), {});
      const { json } = await api.get(`/api/v1/audit?namespace=${path}`, LATEST);
      expect((json['items'] as readonly { action: string }[]).map(({ action }) => action)).toEqual(['policy.weakened', 'policy.changed']);
    });
  });
}
