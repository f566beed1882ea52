/** API keys, rights and scopes. */
import { describe, expect, test } from 'vitest';
import { entryPath, namespacePath } from '../../../lib/contract/api-paths.ts';
import type { AnyRoute } from '../route.ts';
import { routeTable } from '../../features/route-table.ts';
import { type SuiteResponse, type SuiteApi, type SuiteTarget, expectProblem, uniqueName } from '../testing/suite-api.ts';

const samplePath = ({ path }: AnyRoute): string =>
  path.replace(':namespace', 'a').replace(':key', 'k').replace(':group', 'default').replace(':id', 'x').replace(':name', 'x');

/** Every route that needs a right, from the route table. */
const GUARDED = routeTable(false).filter((route) => route.right !== 'open');

export function accessSuite(api: SuiteApi, target: SuiteTarget): void {
  describe('authentication', () => {
    test.each(GUARDED.map((route) => [route.method, samplePath(route)] as const))('is needed for %s %s', async (method, path) => {
      const stranger = await api.send(method, path, { key: null });
      expectProblem(stranger, 'unauthenticated');
      expect([stranger.status, stranger.headers.get('www-authenticate'), stranger.token]).toEqual([401, 'Bearer realm="confman"', '']);
    });

    test.each(['confman_wrong', 'wrong', '', 'x'.repeat(1000)])('refuses the key %j', async (key) => {
      expectProblem(await api.get('/api/v1/session', { key: null, headers: { authorization: `Bearer ${key}` } }), 'unauthenticated');
      if (key !== '') expectProblem(await api.get('/api/v1/session', { key: null, headers: { 'x-api-key': key } }), 'unauthenticated');
    });

    test('takes a key by either header, and not two different ones', async () => {
      const secret = target.adminKey();
      expect((await api.get('/api/v1/session', { key: null, headers: { 'x-api-key': secret } })).status).toBe(200);
      expect((await api.get('/api/v1/session', { headers: { 'x-api-key': secret } })).status).toBe(200);
      expectProblem(await api.get('/api/v1/session', { headers: { 'x-api-key': 'confman_other' } }), 'invalid-parameter');
      expectProblem(await api.get('/api/v1/session', { key: null, headers: { authorization: 'Basic eDp5' } }), 'unauthenticated');
      expectProblem(await api.get('/api/v1/session', { key: null, headers: { 'x-confman-relayed': 'guess' } }), 'unauthenticated');
    });
  });

  describe('rights', () => {
    test.each(GUARDED.filter((route) => route.right === 'admin').map((route) => [route.method, samplePath(route)] as const))(
      'an editor may not %s %s',
      async (method, path) => {
        const { secret } = await editor();
        const refused = await api.send(method, path, { key: secret, ...(method === 'GET' || method === 'DELETE' ? {} : { body: {} }) });
        expectProblem(refused, 'forbidden');
        expect(refused.token).not.toBe('');
      },
    );

    test.each(GUARDED.filter((route) => route.right === 'write').map((route) => [route.method, samplePath(route)] as const))(
      'a viewer may not %s %s',
      async (method, path) => {
        const { secret } = await viewer();
        expectProblem(await api.send(method, path, { key: secret, ...(method === 'DELETE' ? {} : { body: {} }) }), 'forbidden');
      },
    );

    test('end at the namespaces that a key is limited to', async () => {
      const root = uniqueName('scope');
      const other = uniqueName('scope');
      await api.put(entryPath(`${root}/in`, 'k'), { value: 'in' });
      const outside = await api.put(entryPath(`${root}-out`, 'k'), { value: 'out' });
      await api.put(entryPath(other, 'k'), { value: 'out' });
      const { secret: key } = await api.key('admin', [root]);
      const headers = { 'x-confman-min-version': outside.token };
      expect((await api.get(entryPath(`${root}/in`, 'k'), { key, headers })).status).toBe(200);
      for (const path of [
        entryPath(`${root}-out`, 'k'),
        entryPath(other, 'k'),
        namespacePath(other),
        `${namespacePath(other)}/config`,
        `${entryPath(other, 'k')}/history`,
        `${namespacePath(other)}/audit`,
        `/api/v1/audit?namespace=${other}`,
        `/api/v1/watch?namespace=${other}`,
      ]) {
        expectProblem(await api.get(path, { key, headers }), 'forbidden');
      }
      expectProblem(await api.put(entryPath(other, 'k'), { value: 'x' }, { key }), 'forbidden');
      expectProblem(await api.delete(namespacePath(other), { key }), 'forbidden');
      // An administrator of single namespaces could extend its own rights this way.
      expectProblem(await api.post('/api/v1/keys', { name: 'wider', role: 'admin' }, { key }), 'forbidden');
      const names = (response: SuiteResponse): readonly unknown[] =>
        (response.json['items'] as readonly Record<string, unknown>[]).map((row) => row['namespace']);
      expect(names(await api.get('/api/v1/namespaces', { key, headers }))).toEqual([`${root}/in`]);
      expect(names(await api.get('/api/v1/configs', { key, headers }))).toEqual([`${root}/in`]);
      expect(new Set(names(await api.get('/api/v1/audit', { key, headers })))).toEqual(new Set([`${root}/in`]));
    });

    const editor = async (): Promise<{ readonly secret: string }> => api.key('editor');
    const viewer = async (): Promise<{ readonly secret: string }> => api.key('viewer');
  });

  describe('keys', () => {
    test('are made, shown once, listed without secrets and revoked', async () => {
      const name = uniqueName('key');
      const expiresAt = new Date(Date.now() + 3_600_000).toISOString();
      const headers = { 'idempotency-key': uniqueName('key') };
      const request = { name, role: 'editor', scope: ['teams/a'], expiresAt };
      const made = await api.post('/api/v1/keys', request, { headers });
      expect([made.status, made.json]).toEqual([
        201,
        expect.objectContaining({
          name,
          role: 'editor',
          scope: ['teams/a'],
          expiresAt,
          version: made.version,
          revokedAt: null,
          secret: expect.stringMatching(/^confman_[\w-]{43}$/) as unknown,
        }),
      ]);
      const secret = String(made.json['secret']);
      const replay = await api.post('/api/v1/keys', request, { headers });
      expect([replay.status, replay.json['id'], replay.json['secret'], replay.headers.get('idempotent-replayed')]).toEqual([
        201,
        made.json['id'],
        null,
        'true',
      ]);

      const token = { 'x-confman-min-version': made.token };
      expect((await api.get('/api/v1/session', { key: secret, headers: token })).json).toMatchObject({
        key: { name },
        role: 'editor',
        scope: ['teams/a'],
        via: 'bearer',
      });
      const listed = await api.get('/api/v1/keys?limit=1000', { headers: token });
      expect(listed.text).not.toContain(secret);
      expect(listed.text).not.toMatch(/secretHash/);
      expect(listed.text).toContain(name);

      const revoked = await api.delete(`/api/v1/keys/${String(made.json['id'])}`);
      expect(revoked.json).toMatchObject({ version: revoked.version, id: made.json['id'] });
      expectProblem(await api.get('/api/v1/namespaces', { key: secret }), 'unauthenticated');
      // Revoking a revoked key succeeds and changes nothing.
      expect((await api.delete(`/api/v1/keys/${String(made.json['id'])}`)).status).toBe(200);
      expectProblem(await api.delete('/api/v1/keys/none'), 'key-not-found');
      expect(
        (await api.get('/api/v1/audit?action=key.revoked&limit=1', { headers: { 'x-confman-min-version': revoked.token } })).json['items'],
      ).toHaveLength(1);
    });

    test.each([
      [{ name: '', role: 'viewer' }, '/name'],
      [{ name: 'x'.repeat(101), role: 'viewer' }, '/name'],
      [{ name: 'a\nb', role: 'viewer' }, '/name'],
      [{ name: 'a', role: 'root' }, '/role'],
      [{ name: 'a', role: 'viewer', scope: [] }, '/scope'],
      [{ name: 'a', role: 'viewer', scope: ['a//b'] }, '/scope/0'],
      [{ name: 'a', role: 'viewer', expiresAt: 'tomorrow' }, '/expiresAt'],
      [{ name: 'a', role: 'viewer', expiresAt: '2001-01-01T00:00:00Z' }, '/expiresAt'],
      [{ name: 'a', role: 'viewer', secret: 'confman_mine' }, '/secret'],
    ])('refuse %o', async (body, pointer) => {
      const response = await api.post('/api/v1/keys', body);
      expect((expectProblem(response, 'invalid-body')['errors'] as readonly { pointer: string }[])[0]?.pointer).toBe(pointer);
    });
  });
}
