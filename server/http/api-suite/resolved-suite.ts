/** `resolved`: a namespace as one document, and its long poll. */
import { describe, expect, test } from 'vitest';
import { entryPath, namespacePath } from '../../../lib/contract/api-paths.ts';
import { parseDocument, TRANSFER_FORMATS } from '../../../lib/values/documents.ts';
import { type SuiteApi, expectProblem, firstError, uniqueName } from '../testing/suite-api.ts';

const ENTRIES = [
  { key: 'db/pool', type: 'number', value: '10' },
  { key: 'greeting', type: 'text', value: 'a "b"\n$HOME größe' },
];
const LATEST = { 'x-confman-consistency': 'linearizable' };

export function resolvedSuite(api: SuiteApi): void {
  async function prepared() {
    const namespace = uniqueName('resolved');
    const { token } = await api.post(`${namespacePath(namespace)}/batch`, {
      operations: ENTRIES.map((entry) => ({ op: 'put', ...entry })),
    });
    const get = async (query = '', headers = {}) =>
      api.get(`${namespacePath(namespace)}/resolved${query}`, { headers: { 'x-confman-min-version': token, ...headers } });
    return { namespace, get };
  }

  describe('resolved', () => {
    test('has every entry in every format', async () => {
      const { namespace, get } = await prepared();
      expect((await get()).json).toEqual({ namespace, entries: ENTRIES.map((entry) => ({ ...entry, revision: 1 })) });
      for (const format of TRANSFER_FORMATS)
        expect(await parseDocument(format, (await get(`?format=${format}`)).text), format).toMatchObject({ entries: ENTRIES });
      expect((await get('?format=json&plain=true')).json).toEqual({ 'db/pool': 10, greeting: ENTRIES[1]!.value });
      expect((await get('?format=yaml')).headers.get('content-type')).toBe('application/yaml; charset=utf-8');
      expect(firstError(await get('?format=xml'))).toMatchObject({ parameter: 'format' });
      expect(firstError(await get('?format=env&plain=true'))).toMatchObject({ parameter: 'plain' });
    });

    test('has more entries than a page of a list', async () => {
      const { namespace, get } = await prepared();
      for (let batch = 0; batch < 8; batch++) {
        const operations = Array.from({ length: 128 }, (_, at) => ({ op: 'put', key: `k${batch}-${at}`, value: 'v' }));
        await api.post(`${namespacePath(namespace)}/batch`, { operations });
      }
      expect((await get('', LATEST)).json['entries']).toHaveLength(1026);
    });

    test('is unchanged until a value changes, and a long poll returns then', async () => {
      const { namespace, get } = await prepared();
      const known = { 'if-none-match': (await get()).headers.get('etag')! };
      await api.put(entryPath(`${namespace}/below`, 'k'), { value: 'v' });
      expect((await get('', { ...known, ...LATEST })).status).toBe(304);
      expect((await get('?format=env', known)).status).toBe(200);
      const expired = await get('', { ...known, prefer: 'wait=1' });
      expect([expired.status, expired.headers.get('preference-applied')]).toEqual([304, 'wait=1']);

      const polling = get('', { ...known, prefer: 'wait=600' });
      await get('', LATEST);
      await api.delete(entryPath(namespace, 'greeting'));
      expect((await polling).json['entries']).toMatchObject([{ key: 'db/pool' }]);
    });

    test('fails for a namespace that was deleted', async () => {
      const { namespace, get } = await prepared();
      await get();
      expect((await api.delete(namespacePath(namespace))).status).toBe(200);
      expectProblem(await get('', LATEST), 'namespace-not-found');
    });
  });
}
