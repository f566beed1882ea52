/** Rights on every route of the table: a route that is not declared open needs a key. */
import { describe, expect, test } from 'vitest';
import { hasRight } from '../../auth/principal.ts';
import { type SuiteApi, type SuiteTarget, uniqueName } from '../testing/suite-api.ts';
import type { AnyRoute } from '../route.ts';
import { routeTable } from '../../features/route-table.ts';

const PARAMETERS: Readonly<Record<string, string>> = { namespace: 'a', key: 'k', group: 'default', id: 'nobody' };
/** All routes but those of the laboratory, which would inject faults. */
const ROUTES = routeTable(false);
const OPEN = ROUTES.filter(({ right }) => right === 'open').map(({ id }) => id);
const METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'];

function pathOf(route: AnyRoute): string {
  return route.path.replaceAll(/:([a-z]+)/g, (_, name: string) => PARAMETERS[name] ?? 'x');
}

/** Routes that nobody may use without a key, whichever way leads to them. */
export function openRoutesSuite(api: SuiteApi, { behindNext = false }: SuiteTarget): void {
  describe('rights over all routes', () => {
    test('open nothing that is not declared open, whatever the method', async () => {
      expect(OPEN.toSorted()).toEqual([
        'checkInvitation',
        'finishSignIn',
        'health',
        'join',
        'readability',
        'readiness',
        'recoverKey',
        'signIn',
        'signInWithPassword',
        'signOut',
        'startSignIn',
      ]);
      const closed: string[] = [];
      const served: string[] = [];
      const paths = [...new Set(ROUTES.map(pathOf))];
      for (const [at, path] of paths.entries()) {
        const open = ROUTES.filter((route) => pathOf(route) === path && route.right === 'open').map(({ method }): string => method);
        // Next.js has one route for all paths, so the paths take turns with the methods.
        for (const method of METHODS.filter((_, turn) => !behindNext || turn === at % METHODS.length)) {
          if (open.includes(method) || (open.includes('GET') && method === 'HEAD') || !path.startsWith('/api/')) continue;
          const { status, text } = await api.send(method, path, { key: null });
          (status === 401 && !text.includes('items') ? closed : served).push(`${method} ${path} ${status}`);
        }
      }
      expect(served).toEqual([]);
      expect(closed.length).toBeGreaterThan(behindNext ? paths.length / 2 : ROUTES.length);
      expect((await api.get('/metrics', { key: null })).status).toBe(401);
    });

    test('open nothing by another spelling of a path', async () => {
      for (const path of [
        '/api',
        '/api/',
        '/api/v1',
        '/api/v1/',
        '/api/v1/keys/',
        '/api/v1/keys%2F',
        '/api/v1/keys;x=1',
        '/api/v1/%6Beys',
        '/api/v1/keys%00',
        '/API/v1/keys',
        '/api/v1/../v1/keys',
        '/api/v1/session/../keys',
        '/api/v1/namespaces/..%2F..%2Fkeys/config',
      ]) {
        const response = await api.get(path, { key: null });
        expect([path, response.text.includes('"items"')]).toEqual([path, false]);
        expect([path, response.status === 200 && response.headers.get('content-type')?.includes('json')]).toEqual([path, false]);
      }
    });
  });
}

export function rolesSuite(api: SuiteApi): void {
  describe('rights over all routes', () => {
    test('end where the role ends', async () => {
      const wrong: string[] = [];
      for (const role of ['viewer', 'editor'] as const) {
        const made = await api.post('/api/v1/keys', { name: uniqueName(role), role });
        const request = { key: String(made.json['secret']), headers: { 'x-confman-min-version': made.token } };
        for (const route of ROUTES) {
          if (hasRight(role, route.right)) continue;
          const { status, json } = await api.send(route.method, pathOf(route), request);
          if (status !== 403 || json['code'] !== 'forbidden') wrong.push(`${role} ${route.id} ${status}`);
        }
      }
      expect(wrong).toEqual([]);
    });
  });
}
