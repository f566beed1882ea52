/** Sessions of browsers: cookies, and from which pages they count. */
import { describe, expect, test } from 'vitest';
import { entryPath } from '../../../lib/contract/api-paths.ts';
import { type SuiteResponse, type SuiteApi, type SuiteTarget, expectProblem, uniqueName } from '../testing/suite-api.ts';

export function sessionsSuite(api: SuiteApi, target: SuiteTarget): void {
  describe('sessions', () => {
    const signIn = async (key: string, headers: Readonly<Record<string, string>> = {}): Promise<SuiteResponse> =>
      api.post('/api/v1/session', { key }, { key: null, headers });
    const origin = (): string => new URL(target.baseUrl()).origin;

    test('begin with a key, are sealed in a cookie, and end', async () => {
      const signed = await signIn(target.adminKey());
      expect(signed.status).toBe(200);
      const set = signed.headers.get('set-cookie') ?? '';
      expect(set).toMatch(/^confman_session_[0-9a-f]{8}=[\w-]+; Path=\/; Max-Age=\d+; HttpOnly; SameSite=Lax/);
      expect(set).not.toContain(target.adminKey());
      const cookie = set.split(';')[0] ?? '';
      const asCookie = { key: null, headers: { cookie: `other=1; ${cookie}` } };
      expect((await api.get('/api/v1/session', asCookie)).json).toMatchObject({ via: 'cookie', role: 'admin' });

      const path = entryPath(uniqueName('session'), 'k');
      expectProblem(await api.put(path, { value: 'v' }, asCookie), 'origin-mismatch');
      expectProblem(
        await api.put(path, { value: 'v' }, { key: null, headers: { cookie, origin: 'https://evil.example' } }),
        'origin-mismatch',
      );
      expectProblem(await api.put(path, { value: 'v' }, { key: null, headers: { cookie, origin: 'null' } }), 'origin-mismatch');
      expect((await api.put(path, { value: 'v' }, { key: null, headers: { cookie, origin: origin() } })).status).toBe(201);

      const out = await api.delete('/api/v1/session', { key: null, headers: { cookie, origin: origin() } });
      expect([out.status, out.headers.get('set-cookie')]).toEqual([200, expect.stringMatching(/=; Path=\/; Max-Age=0;/)]);
    });

    test('open nothing once tampered with, or once their key is revoked', async () => {
      const { id, secret } = await api.key('viewer');
      const cookie = (await signIn(secret)).headers.get('set-cookie')?.split(';')[0] ?? '';
      const get = async (value: string): Promise<SuiteResponse> => api.get('/api/v1/session', { key: null, headers: { cookie: value } });
      expect((await get(cookie)).status).toBe(200);
      const [name, value = ''] = cookie.split('=');
      for (const broken of ['', 'x', value.slice(0, -2), `${value.slice(0, 20)}${value[20] === 'A' ? 'B' : 'A'}${value.slice(21)}`])
        expectProblem(await get(`${name}=${broken}`), 'unauthenticated');
      await api.delete(`/api/v1/keys/${id}`);
      expectProblem(await get(cookie), 'unauthenticated');
    });

    test('do not begin from a page elsewhere, nor with a wrong key', async () => {
      expectProblem(await signIn(target.adminKey(), { origin: 'https://evil.example' }), 'origin-mismatch');
      expectProblem(await signIn('confman_wrong'), 'unauthenticated');
    });
  });
}
