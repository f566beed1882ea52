/** What a node reports about itself: probes, metrics, the state of the cluster, and the description of the API. */
import { describe, expect, test } from 'vitest';
import { routeTable } from '../../features/route-table.ts';
import { type SuiteApi, expectProblem } from '../testing/suite-api.ts';

export function nodeSuite(api: SuiteApi): void {
  describe('this node', () => {
    test('reports liveness and readiness to anybody', async () => {
      expect((await api.get('/health', { key: null })).json).toMatchObject({ status: 'ok' });
      const ready = await api.get('/health/ready', { key: null });
      expect([ready.status, ready.json['status'], ready.json['failing']]).toEqual([200, 'ready', []]);
    });

    test('shows its metrics to those who may read', async () => {
      await api.get('/api/v1/namespaces');
      const metrics = await api.get('/metrics');
      expect(metrics.headers.get('content-type')).toMatch(/^text\/plain/);
      expect(metrics.text).toMatch(/^confman_read_waiters \d+$/m);
      expect(metrics.text).toMatch(
        /^confman_http_request_duration_seconds_count\{method="GET",route="\/api\/v1\/namespaces",status="200"\} \d+$/m,
      );
    });

    test('describes the cluster and names its leader', async () => {
      const status = await api.get('/api/v1/cluster');
      expect(status.status).toBe(200);
      const [group] = status.json['groups'] as readonly { readonly id: string; readonly leader: string }[];
      expect(group?.id).toBe('default');
      expectProblem(await api.post('/api/v1/cluster/groups/nowhere/leader', { node: 'n1' }), 'group-not-found');
      expectProblem(await api.post('/api/v1/cluster/groups/default/leader', { node: 'nobody' }), 'not-a-voter');
      expectProblem(await api.post('/api/v1/cluster/groups/No!/leader', { node: 'n1' }), 'invalid-name');
    });

    test('lists the past events of its replica, to those who may read', async () => {
      const journal = await api.get('/api/v1/cluster/groups/default/journal?index=1');
      expect([journal.status, journal.json['group']]).toEqual([200, 'default']);
      expectProblem(await api.get('/api/v1/cluster/groups/nowhere/journal'), 'group-not-found');
      expectProblem(await api.get('/api/v1/cluster/groups/default/journal?index=0'), 'invalid-parameter');
    });

    test('describes every route in OpenAPI 3.1', async () => {
      const document = (await api.get('/api/v1/openapi.json')).json as {
        openapi: string;
        paths: Record<string, Record<string, unknown>>;
        components: { schemas: Record<string, unknown> };
      };
      expect(document.openapi).toBe('3.1.0');
      for (const route of routeTable(false).filter(({ right }) => right !== 'open'))
        expect(document.paths[route.path.replaceAll(/:([a-z]+)/g, '{$1}')]?.[route.method.toLowerCase()]).toMatchObject({
          operationId: route.id,
        });
      const references = [...JSON.stringify(document).matchAll(/"#\/components\/schemas\/([^"]+)"/g)].map((match) => match[1] ?? '');
      expect(references.length).toBeGreaterThan(20);
      for (const name of references) expect(document.components.schemas).toHaveProperty([name]);
    });
  });
}
