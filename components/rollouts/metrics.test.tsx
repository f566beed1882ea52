import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect } from 'vitest';
import { SYSTEM_SOURCES } from '../../server/services/settings.ts';
import { paths } from '../shell/paths.ts';
import { runInstances } from '../testing/actors.ts';
import { consoleTest } from '../testing/console-test.ts';
import { dialog, expectText, fill, main, press, the } from '../testing/page.ts';
import { chooseAction, first, replaceCode, submitDialog } from '../testing/steps.ts';

/** It has a value only for the query `errors`. */
const prometheus = createServer((request, response) => {
  request.once('data', (form: Buffer) => response.end(JSON.stringify({ data: { result: form.includes('errors') ? [1, '0.005'] : [] } })));
}).listen(0, '127.0.0.1');
await once(prometheus, 'listening');
const url = `http://127.0.0.1:${(prometheus.address() as AddressInfo).port}`;

let skippedMs = 0;
const test = consoleTest({
  runsJobs: true,
  settings: { prometheus: { url, tokenFile: null, caFile: null, tenant: null } },
  sources: { ...SYSTEM_SOURCES, monotonicMs: () => performance.now() + skippedMs },
});
test.afterAll(() => void prometheus.close());

test('a review names the health URL of a required plan', async ({ as, api, namespace }) => {
  await api.fill(namespace, { region: 'eu' });
  await api.client.policies.put(namespace, { rollout: { required: true, healthUrl: `${url}/ok` } });
  await runInstances(api, namespace);
  await as('admin', paths.entry(namespace, 'region'));
  await replaceCode('us');
  await press(/^Review/);
  await expectText(dialog, `Health URL: ${url}/ok`);
});

test('draws the metrics of a rollout, and needs a reason to advance without data', async ({ as, api, namespace }) => {
  await api.fill(namespace, { region: 'eu' });
  const metrics = ['errors', 'latency'].map((name) => ({ name, query: name, max: 0.01 }));
  await api.client.policies.put(namespace, { rollout: { required: true, bake: '1s', timeout: '10s', metrics } });
  await runInstances(api, namespace);
  await as('admin', paths.entry(namespace, 'region'));
  await replaceCode('us');
  await press(/^Review/);
  await expectText(dialog, 'Metrics: errors up to 0.01, latency up to 0.01.');
  await expectText(dialog, 'Warning: the metric errors has no range');
  await submitDialog();
  await expectText(main, '1 of 1 accepted');
  const textAfterSkip = (): string => {
    skippedMs += 500;
    return main().textContent;
  };
  await expect.poll(textAfterSkip, { interval: 100 }).toMatch(/paused: the metric latency \(limit 0.01\) has no data/i);
  const chart = the('figure', /^Metrics/);
  await expectText(chart, 'errors is 0.005, within its limit of 0.01');
  expect(first('path', chart)().getAttribute('d')).toMatch(/^M0 0\.5h/);
  await chooseAction('Advance');
  await fill(/^Reason/, 'No traffic at night');
  await submitDialog();
  await expect.poll(async () => api.values(namespace)).toEqual({ region: 'us' });
});
