/** Writes that are repeated under one idempotency key. */
import { describe, expect, test } from 'vitest';
import { entryPath } from '../../../lib/contract/api-paths.ts';
import { type SuiteApi, expectProblem, uniqueName } from '../testing/suite-api.ts';

export function idempotencySuite(api: SuiteApi): void {
  const path = (): string => entryPath(uniqueName('once'), 'k');

  describe('idempotency', () => {
    test('gives the first response again, and changes nothing', async () => {
      const there = path();
      const headers = { 'idempotency-key': uniqueName('once') };
      const first = await api.put(there, { value: 'one' }, { headers });
      await api.put(there, { value: 'two' });
      const again = await api.put(there, { value: 'one' }, { headers });
      expect([again.status, again.json, again.version, again.headers.get('idempotent-replayed')]).toEqual([
        201,
        first.json,
        first.version,
        'true',
      ]);
      expect(first.headers.get('idempotent-replayed')).toBeNull();
      expect((await api.get(there, { headers: { 'x-confman-consistency': 'linearizable' } })).json['value']).toBe('two');
      expectProblem(await api.put(there, { value: 'three' }, { headers }), 'idempotency-key-reused');
      // An idempotency key is scoped to a method and path, so the same text is another key elsewhere.
      expect((await api.put(path(), { value: 'one' }, { headers })).status).toBe(201);
      const { secret } = await api.key('editor');
      expect((await api.put(there, { value: 'one' }, { headers, key: secret })).headers.get('idempotent-replayed')).toBeNull();
    });

    test('remembers a refusal as well', async () => {
      const there = path();
      const headers = { 'idempotency-key': uniqueName('once'), 'if-match': '"1:1"' };
      const refused = await api.put(there, { value: 'one' }, { headers });
      expectProblem(refused, 'version-conflict');
      await api.put(there, { value: 'two' });
      const again = await api.put(there, { value: 'one' }, { headers });
      expectProblem(again, 'version-conflict');
      expect([again.version, again.headers.get('idempotent-replayed')]).toEqual([refused.version, 'true']);
      expect([refused.json['recorded'], again.json['recorded']]).toEqual([true, true]);
    });

    test('calls a refusal recorded only if the same request can never take effect', async () => {
      const there = path();
      await api.put(there, { value: '30', type: 'number' });
      const [absent, invalid] = [1, 2].map(() => ({ headers: { 'idempotency-key': uniqueName('once') } }));
      expect(expectProblem(await api.delete(`${there}2`, absent), 'entry-not-found')['recorded']).toBe(true);
      expect(expectProblem(await api.delete(`${there}2`), 'entry-not-found')['recorded']).toBeUndefined();
      expect(expectProblem(await api.put(there, { value: '30s' }, invalid), 'invalid-value')['recorded']).toBeUndefined();
      for (const key of [there, `${there}2`]) await api.put(key, { value: '45s', type: 'text' });
      expectProblem(await api.delete(`${there}2`, absent), 'entry-not-found');
      expect((await api.put(there, { value: '30s' }, invalid)).status).toBe(200);
    });
  });
}
