import { expect, onTestFinished, vi } from 'vitest';
import { createClient } from '../../../lib/client/create-client.ts';
import type { RequestName } from '../../../lib/client/resources/change-requests.ts';
import { TEST_ADMIN_SECRET } from '../../../server/engine/testing/test-cluster.ts';
import { paths } from '../../shell/paths.ts';
import { program, runInstances } from '../../testing/actors.ts';
import { type Backend, send } from '../../testing/backend.ts';
import { consoleTest } from '../../testing/console-test.ts';
import { amendStatus, refusal, respond, THREE_NODES } from '../../testing/faults.ts';
import { all, expectNo, expectText, main, press, the } from '../../testing/page.ts';
import { expectOf, first, strip } from '../../testing/steps.ts';

const test = consoleTest({ ...THREE_NODES, runsJobs: true });

const attention = the('list', 'Needs attention');
const tile = (namespace: string) => first(`a[href="${paths.namespace(namespace)}"]`, the('list', 'Services'));
const ALL_CLEAR = 'No failing instances or new stops are reported';

/** A key that reads only these paths, so that the services of other tests stay out of sight. */
async function keyFor(api: Backend, role: 'viewer' | 'editor', ...scope: readonly string[]): Promise<{ key: string }> {
  const name = `${role}-${scope.join('-').replaceAll('/', '-')}`;
  return { key: (await api.client.keys.create({ name, role, scope: [...scope] })).data.secret! };
}

async function rollOut(api: Backend, namespace: string, key: string): Promise<RequestName> {
  const { changeRequests } = api.client;
  const { data } = await changeRequests.create(namespace, { title: `Set ${key}`, operations: [{ op: 'put', key, value: '1' }] });
  await changeRequests.publish(data, { iteration: 1, whenApproved: true, rollout: { bake: 'manual' } });
  return data;
}

async function serve(api: Backend, namespace: string): Promise<string> {
  const prod = `${namespace}/prod`;
  await api.fill(prod, { pool: 5 });
  await runInstances(api, prod, ['web-1', 'web-2', 'web-3']);
  return prod;
}

test('an environment follows its health, its rollout and its stop, and the queue is in order', async ({ as, api, namespace }) => {
  const prod = await serve(api, namespace);
  await api.fill(`${namespace}/dev`, { pool: 1 });
  await as(await keyFor(api, 'editor', namespace), paths.home);
  await expectText(tile(prod), /^prod3 healthy$/);
  await expectText(tile(`${namespace}/dev`), /^devNo instances$/);
  await expectText(main, ALL_CLEAR);

  const requests = [await rollOut(api, prod, 'first'), await rollOut(api, prod, 'second'), await rollOut(api, prod, 'third')];
  await expectText(tile(prod), 'Rolling out 1 of 3');
  await expectText(tile(prod), '2 waiting');
  expect(all('list', 'Needs attention')).toEqual([]);
  await press('Show 3 more');
  await expectText(attention, /Set first.*Set second.*Set third/);
  for (const request of requests.toReversed()) await api.client.changeRequests.close(request);
  await expectText(tile(prod), /^prod3 healthy3 stops$/);
  await expectText(attention, `${prod}3 stopsfirst is stopped`);
  await expectText(the('list', 'Latest changes'), new RegExp(`^${namespace}/dev.*pool.*${prod}.*pool`));
  for (const key of ['first', 'second', 'third']) await api.client.stops.lift(prod, { key });
  await expectText(tile(prod), /^prod3 healthy$/);
  await expectNo('list', 'Needs attention');
});

test('problems beyond the listed services are on top, for those who may read them, without a read of their own', async ({
  as,
  api,
  namespace,
}) => {
  for (let at = 0; at < 14; at += 1) await api.client.namespaces.put(`${namespace}/svc${at}/prod`);
  const [failing, stopped] = [`${namespace}/svc4000/prod`, `${namespace}/svc4001/prod`];
  for (const value of ['5', '0']) await api.client.config.put(stopped, 'pool', { value });
  await api.client.config.restore(stopped, 'pool', { revision: 1 });
  const { version } = (await api.client.config.put(failing, 'pool', { value: '0' })).data;
  const report = async () => program('web-1').readers.report(failing, version, { fallback: { source: 'validate', exitCode: 1 } });
  await report();
  // A node forgets a failure that is not repeated.
  const timer = setInterval(() => void report(), 2000);
  onTestFinished(() => clearInterval(timer));

  const tab = await as(await keyFor(api, 'viewer', namespace), paths.home);
  await expectText(attention, new RegExp(`^${failing}1 failing instance${stopped}1 stop`));
  await expectText(attention, `Not known to be healthy: ${namespace}/svc0/prod`);
  await expectText(tile(`${namespace}/svc11/prod`), 'No instances');
  expect(tab.sent(/readers.*svc(?:12|13|400)|(?:restarts|stops).*svc/)).toEqual([]);

  await as(await keyFor(api, 'viewer', `${namespace}/svc0`), paths.home);
  await expectText(main, `Not known to be healthy: ${namespace}/svc0/prod`);
  expect(main()).not.toHaveTextContent(ALL_CLEAR);
  expect(tile(`${namespace}/svc0/prod`)()).toHaveClass('before:bg-warn-mark');
  expect(all('list', 'Needs attention')).toEqual([]);
});

test('a stop is a problem only on its first day', async ({ as, api, namespace }) => {
  const prod = await serve(api, namespace);
  await api.fill(prod, { pool: 0 });
  await api.client.config.restore(prod, 'pool', { revision: 1 });
  const key = await keyFor(api, 'viewer', namespace);
  await as(key, paths.home);
  await expectText(attention, `${prod}1 stop`);

  const now = Date.now.bind(Date);
  const tomorrow = vi.spyOn(Date, 'now').mockImplementation(() => now() + 86_400_000);
  onTestFinished(() => tomorrow.mockRestore());
  const tab = await as(key, paths.home);
  await expectText(main, ALL_CLEAR);
  await tab.visit(paths.namespace(prod));
  await expectText(the('region', 'Stopped keys'), 'pool is stopped');
});

test("a colleague's undo shows its stop without a poll", async ({ as, api, namespace }) => {
  const prod = await serve(api, namespace);
  await api.fill(prod, { pool: 0 });
  // Polls wait.
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  await as(await keyFor(api, 'editor', namespace), paths.home);
  await expectText(strip, 'live');
  await expectText(main, ALL_CLEAR);
  await api.client.config.restore(prod, 'pool', { revision: 1 });
  await expectText(attention, `${prod}1 stop`);
});

test('on a return, the page checks again instead of showing its last all-clear', async ({ as, api, namespace }) => {
  const prod = await serve(api, namespace);
  const tab = await as(await keyFor(api, 'viewer', namespace), paths.home);
  await expectText(main, ALL_CLEAR);
  await tab.visit(paths.clients(prod));
  await expectText(the('table', 'Clients'), 'web-1');
  let release = (): void => undefined;
  const released = new Promise<void>((resolve) => (release = resolve));
  respond(/GET .*\/(?:restarts|readers)/, async (forward) => released.then(forward));
  await tab.visit(paths.home);
  await expectText(main, 'Checking for problems');
  expect(tile(prod)()).not.toHaveTextContent('healthy');
  await tab.visit(paths.clients(prod));
  expect(main()).not.toHaveTextContent('web-1');
  release();
  await expectText(the('table', 'Clients'), 'web-1');
});

test('instances with one name count separately, and so do their failures', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await api.fill(prod, { pool: 5 });
  await runInstances(api, prod, ['web', 'web', 'web']);
  const tab = await as(await keyFor(api, 'viewer', namespace), paths.home);
  await expectText(tile(prod), /^prod3 healthy$/);
  for (const process of ['x', 'y']) await announce(prod, 'web', process, { sequence: 1, status: 'failing' });
  await tab.visit(paths.clients(prod));
  const rows = () => [...main().querySelectorAll('tbody tr')].map(({ textContent }) => /^web(?:failing|up to date)/.exec(textContent)?.[0]);
  await expect.poll(rows).toEqual(['webfailing', 'webfailing', 'webup to date']);
  await tab.visit(paths.home);
  await expectText(attention, `${prod}2 failing instances`);
});

for (const [what, pattern, health, notice] of [
  ['clients', /readers\?totalsOf/, /^prodHealth unknown$/, null],
  ['failures', /GET .*\/restarts/, /^prod3 healthy$/, 'The failures of instances could not be read'],
] as const)
  test(`the page gives no all-clear if the ${what} cannot be read`, async ({ as, api, namespace }) => {
    const prod = await serve(api, namespace);
    const tab = await as(await keyFor(api, 'viewer', namespace));
    respond(pattern, () => refusal('forbidden'));
    await tab.visit(paths.home);
    await expectText(tile(prod), health);
    await expectText(main, notice ?? `Not known to be healthy: ${prod}`);
    expect(main()).not.toHaveTextContent(ALL_CLEAR);
  });

/** Reports the availability of a process, as `confman run` does. */
async function announce(namespace: string, name: string, process: string, report: object): Promise<void> {
  const headers = {
    authorization: `Bearer ${TEST_ADMIN_SECRET}`,
    'content-type': 'application/json',
    'x-confman-client': name,
    // In the service `web`, an instance that reports its start a moment later would take the place of a failed one.
    'x-confman-service': 'worker',
    'x-confman-instance': process.repeat(32),
  };
  const body = JSON.stringify({ values: '-', namespaces: [{ namespace }], ...report });
  const response = await send('/api/v1/permits', { method: 'POST', headers, body });
  expect(response.status, await response.text()).toBe(200);
}

async function inherit(api: Backend, namespace: string): Promise<readonly [prod: string, source: string]> {
  const [prod, source] = [`${namespace}/api/prod`, `${namespace}/common/prod`];
  await api.fill(source, { region: 'eu' });
  await api.fill(prod, { pool: 5 });
  await api.client.policies.put(source, { sharedWith: [prod] }, { confirm: true });
  await api.client.policies.put(prod, { inherits: [source] }, { confirm: true });
  return [prod, source];
}

test('an exit is a failure of its own environment, until the next process has lasted', async ({ as, api, namespace }) => {
  const [prod] = await inherit(api, namespace);
  await runInstances(api, prod, ['web-1', 'web-2']);
  await announce(prod, 'web-3', 'a', { sequence: 5, status: 'stopped', failure: { source: 'program', exitCode: 3 } });
  await announce(prod, 'web-3', 'b', { sequence: 1, status: 'unready' });
  await as(await keyFor(api, 'viewer', namespace), paths.home);
  await expectText(attention, new RegExp(`^${prod}1 failing instanceweb-3: the program exited with code 3$`));
  await expectText(tile(prod), /^prod1 of 3 failing$/);
  await announce(prod, 'web-3', 'b', { sequence: 2, status: 'proven' });
  await expectText(tile(prod), /^prod2 healthy$/);
  await expectText(main, ALL_CLEAR);
});

test('an instance that is stuck on an inherited change is stuck in its own environment', async ({ as, api, namespace }) => {
  const [prod, source] = await inherit(api, namespace);
  const { version } = (await api.client.config.put(source, 'region', { value: 'us' })).data;
  const { readers } = program('web-1');
  await readers.report(prod, version);
  await readers.report(source, '0:0', { rejected: { first: version, last: version, failure: { source: 'validate', exitCode: 1 } } });
  await as(await keyFor(api, 'viewer', prod), paths.home);
  await expectText(tile(prod), /^prod1 stuck$/);
  await expectText(attention, `Stuck instances${prod}`);
});

test('a rolled-back request is folded once its stop is lifted', async ({ as, api, namespace }) => {
  await api.fill(namespace, { pool: 5 });
  await runInstances(api, namespace, ['web-1'], {
    apply: ({ entries }) => {
      if (entries.has('ttl')) throw new Error('unknown');
    },
  });
  const who = await keyFor(api, 'editor', namespace);
  const { changeRequests } = createClient({ endpoints: [location.origin], key: who.key, fetch: send });
  const { data } = await changeRequests.create(namespace, { title: 'Set ttl', operations: [{ op: 'put', key: 'ttl', value: '1' }] });
  await changeRequests.publish(data, { iteration: 1, whenApproved: true, rollout: { bake: 'manual' } });
  await as(who, paths.home);
  await expectText(attention, 'Set ttlRolled back');
  await expectText(tile(namespace), '1 stop');
  await api.client.stops.lift(namespace, { key: 'ttl' });
  await expectNo('list', 'Needs attention');
  await press('Show 1 more');
  await expectText(attention, 'Set ttl');
});

test('the latest changes show short values, but no masked or restricted one', async ({ as, api, namespace }) => {
  const [dev, prod] = [`${namespace}/dev`, `${namespace}/prod`];
  await api.fill(dev, { password: 'hunter2-hunter2', port: 80 });
  await api.client.policies.put(dev, { secret: ['password'] });
  for (const value of ['40', '41']) await api.client.config.put(prod, 'pool', { value });
  const tab = await as(await keyFor(api, 'viewer', namespace), paths.home);
  const latest = the('list', 'Latest changes');
  await expectText(latest, /pool 40 → 41.*password \(masked\), port \(none\) → 80/);
  expect(tab.sent(/timeline|revisions/)).toEqual([]);
  await api.client.policies.put(prod, { restricted: ['pool'] }, { confirm: true });
  await expectText(latest, 'pool (restricted)');
  expect(latest()).not.toHaveTextContent(/40 →|hunter2/);
});

test('the top bar says whose health it shows, and a stale page counts no clients', async ({ as, api, namespace }) => {
  await serve(api, namespace);
  await as('viewer', paths.service(namespace));
  await expectText(main, 'Clients in prod: 3 up to date');
  const status = strip().textContent;
  const reasons = [{ code: 'read-replica-cut-off', node: 'n1', text: 'The read replica n1 is cut off.', help: '' }];
  amendStatus(api, (one) => ({ ...one, cluster: { ...one.cluster, verdict: 'degraded', reasons } }));
  onTestFinished(() => void vi.restoreAllMocks());
  await expectText(main, 'n1 is cut off');
  await expectOf(main).not.toHaveTextContent('3 up to date');
  expect(status).toContain('Cluster: Healthy');
});

test('nothing is healthy while a node does not respond', async ({ as, api, namespace }) => {
  const prod = await serve(api, namespace);
  const key = await keyFor(api, 'viewer', namespace);
  api.cluster.partitioned.add('n3');
  onTestFinished(() => api.cluster.partitioned.clear());
  await as(key, paths.home);
  await expectText(attention, 'No response from n3');
  await expectText(tile(prod), /^prodHealth unknown$/);
  await expectOf(main).not.toHaveTextContent(ALL_CLEAR);
});
