import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createClient } from '../../lib/client/create-client.ts';
import type { Snapshot } from '../../lib/client/view/state.ts';
import { must } from '../../lib/kernel/assert.ts';
import { stopProcess } from '../../server/external-log/testing/stop-process.ts';
import { freePorts } from '../../testing/harness/ports.ts';
import { prometheusProgram } from '../packages/programs.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { RequestPage } from '../pages/request-page.ts';
import { expect, REFUSED_DRY_RUN, test as base } from '../support/fixtures.ts';

/** The region that each instance runs. */
const regions: unknown[] = [];
/** The check that fails where the new region runs. */
let fault: 'errors' | 'health' | null = null;
const fails = (check: typeof fault, region: unknown): boolean => fault === check && region === 'us';

const service = createServer(({ url }, response) => {
  if (url === '/health') response.writeHead(regions.some((region) => fails('health', region)) ? 500 : 200).end();
  else response.end(regions.map((region, at) => `error_ratio{pod="web-${at}"} ${fails('errors', region) ? 0.5 : 0.005}\n`).join(''));
});
const serviceHost = (): string => `127.0.0.1:${(service.address() as AddressInfo).port}`;

const test = base.extend({
  setup: [
    // oxlint-disable-next-line no-empty-pattern -- Playwright reads the names of what a fixture needs from its first argument
    async ({}, provide) => {
      const program = must(await prometheusProgram(), 'Prometheus is installed');
      await once(service.listen(0, '127.0.0.1'), 'listening');
      const cwd = await mkdtemp(join(tmpdir(), 'confman-prometheus-'));
      const job = { job_name: 'web', scrape_interval: '1s', static_configs: [{ targets: [serviceHost()] }] };
      await writeFile(join(cwd, 'prometheus.yml'), JSON.stringify({ scrape_configs: [job] }));
      const address = `127.0.0.1:${(await freePorts(1)).join()}`;
      const args = ['--config.file=prometheus.yml', '--storage.tsdb.path=data', `--web.listen-address=${address}`, '--log.level=error'];
      const prometheus = spawn(program, args, { cwd, env: {} as NodeJS.ProcessEnv, stdio: ['ignore', 'ignore', 'inherit'] });
      await provide({ nodes: 1, env: { CONFMAN_PROMETHEUS_URL: `http://${address}` } });
      await stopProcess(prometheus, 'SIGKILL');
      service.close().closeAllConnections();
      await rm(cwd, { recursive: true });
    },
    { scope: 'worker', timeout: 600_000 },
  ],
});
test.use({ tolerated: REFUSED_DRY_RUN });

/** A rollback takes three rounds of checks, which are 10 s apart. */
const ROUNDS = { timeout: 150_000 };

test('a rollout is paused and resumed, and rolled back by a metric of Prometheus and by its health URL', async ({ as, api, namespace }) => {
  test.slow();
  await api.fill(namespace, { region: 'eu' });
  const healthUrl = `http://${serviceHost()}/health`;
  const metrics = [{ name: 'errors', max: 0.01, query: 'last_over_time(error_ratio{pod=~"$instances"}[5s])' }];
  await api.client.policies.put(namespace, { rollout: { required: true, stages: [1, 100], bake: 'manual', healthUrl, metrics } });
  const endpoints = api.cluster.nodes.map(({ url }) => url);
  const views = await Promise.all(
    [0, 1, 2].map(async (at) => {
      const headers = { 'x-confman-client': `web-${at}` };
      const apply = ({ entries }: Snapshot): void => void (regions[at] = entries.get('region')?.value);
      return createClient({ endpoints, key: api.cluster.adminKey, headers, onNotice: () => undefined }).subscribe(namespace, { apply });
    }),
  );
  try {
    await expect.poll(async () => (await api.client.changeRequests.previewRollout(namespace)).data.instances).toBe(3);
    const page = await as('editor');
    const [entry, request] = [new EntryPage(page), new RequestPage(page)];
    await entry.open(namespace, 'region');
    await entry.replaceValue('us');
    await entry.reviewButton.click();
    await expect(entry.review).toContainText('errors up to 0.01');
    await entry.review.locator('[type=submit]').click();
    await expect(page.getByRole('figure', { name: /^Metrics/ })).toContainText('errors is 0.005, within its limit of 0.01', ROUNDS);

    await request.button('Pause').click();
    await expect(request.main).toContainText('paused the rollout');
    expect(regions.filter((region) => region === 'us')).toHaveLength(1);
    await request.button('Resume').click();
    await expect(request.main).toContainText('resumed the rollout');

    fault = 'errors';
    const rollbacks = request.main.getByText('Rolled back automatically');
    await expect(rollbacks).toHaveCount(1, ROUNDS);
    await expect(request.main).toContainText('errors is 0.5, above its limit of 0.01');
    await expect.poll(() => regions).toEqual(['eu', 'eu', 'eu']);

    fault = 'health';
    await request.button('Roll out gradually').click();
    await entry.review.locator('[type=submit]').click();
    await expect(rollbacks).toHaveCount(2, ROUNDS);
    await expect(request.main).toContainText(/health.*500/);
    await expect.poll(() => regions).toEqual(['eu', 'eu', 'eu']);
    expect(await api.values(namespace)).toEqual({ region: 'eu' });
  } finally {
    for (const view of views) view.close();
  }
});
