/** Every path responds with the methods that it accepts, even if it looks like another path with a name in it. */
import { describe, expect, test } from 'vitest';
import { TEST_ADMIN_SECRET } from '../engine/testing/test-cluster.ts';
import { routeTable } from './route-table.ts';
import { apiFixture, sendRequest, codeOf } from './testing/api-fixture.ts';

const METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'] as const;
const start = apiFixture();
const headers = { authorization: `Bearer ${TEST_ADMIN_SECRET}` };

describe('a method that a path does not allow', () => {
  test('gets a response that lists the allowed methods, on every path', async () => {
    const { app } = start();
    const routes = routeTable(false);
    const wrong: string[] = [];
    let requests = 0;
    for (const path of new Set(routes.map((route) => route.path))) {
      const taken = new Set(
        routes.flatMap(({ path: at, method, kind }) =>
          at !== path ? [] : method === 'GET' && kind !== 'stream' ? ['GET', 'HEAD'] : [method],
        ),
      );
      const allow = [...taken].toSorted().join(', ');
      for (const method of METHODS) {
        if (taken.has(method)) continue;
        const response = await app.inject({ method, url: path.replaceAll(/:[a-z]+/g, 'x%2Fy'), headers });
        requests += 1;
        if (response.statusCode !== (method === 'OPTIONS' ? 204 : 405) || response.headers.allow !== allow)
          wrong.push(`${method} ${path}: ${response.statusCode}, allow ${String(response.headers.allow)}`);
      }
    }
    expect(wrong).toEqual([]);
    expect(requests).toBeGreaterThan(200);
  });

  test('is counted under that path', async () => {
    const { app } = start();
    expect(codeOf(await sendRequest(app, 'DELETE', '/api/v1/namespaces/a/history?x=1'))).toBe('not-found');
    expect(codeOf(await sendRequest(app, 'POST', '/api/v1/namespaces/a/config/k%20l?x=1'))).toBe('method-not-allowed');
    expect((await sendRequest(app, 'GET', '/metrics')).payload).toMatch(
      /^confman_http_request_duration_seconds_count\{method="POST",route="\/api\/v1\/namespaces\/:namespace\/config\/:key",status="405"\} 1$/m,
    );
  });
});
