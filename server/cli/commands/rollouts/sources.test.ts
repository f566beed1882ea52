/** Commands about a consumer, whose instances a rollout or a paced write of its source affects. */
import { afterAll, expect, test } from 'vitest';
import { EventReader } from '../../../http/testing/sse.ts';
import { type RolloutFixture, rolloutFixture } from '../../../features/rollouts/testing/rollout-fixture.ts';
import { TestWorkspace } from '../../testing/test-io.ts';
import { Progress } from './progress.ts';

const prepared = rolloutFixture();
const workspace = new TestWorkspace();
afterAll(() => workspace.remove());

interface Consumer {
  readonly name: string;
  readonly headers: (instance: string) => Record<string, string>;
  /** Runs a command as an editor of the consumer alone. `NS` stands for its name. @returns all output */
  readonly cli: (line: string) => Promise<string>;
}

/** Links a namespace to that of the fixture, with two instances of a service. */
async function consumerOf(r: RolloutFixture, service: string): Promise<Consumer> {
  const { fixture, name: source } = r.ns;
  const name = `${service}-${source}`;
  expect((await fixture.api.put(`/api/v1/namespaces/${encodeURIComponent(name)}/policy`, { inherits: [source] })).status).toBe(200);
  const key = String((await fixture.api.post('/api/v1/keys', { name, role: 'editor', scope: [name] })).json['secret']);
  const headers = (instance: string) => ({ ...r.headers(instance), authorization: `Bearer ${key}`, 'x-confman-service': service });
  for (const instance of [`${service}-first`, `${service}-second`])
    for (const layer of [name, `${source}&via=${name}`]) {
      const stream = await EventReader.open(
        `${fixture.urls[0]}/api/v1/watch?subtree=false&values=true&namespace=${layer}`,
        headers(instance),
      );
      r.streams.set(`${instance} ${layer}`, stream);
      await stream.next(({ event }) => event === 'rollout');
    }
  const cli = async (line: string): Promise<string> => {
    const env = { CONFMAN_ENDPOINT: fixture.urls[0] ?? '', CONFMAN_KEY: key };
    const { stdout, stderr } = await workspace.run(line.replaceAll('NS', name).split(' '), { env });
    return stdout + stderr;
  };
  return { name, headers, cli };
}

async function shared(): Promise<RolloutFixture> {
  const r = await prepared({ rollout: { paceWrites: true } });
  await r.ns.setPolicy({ rollout: { paceWrites: true }, sharedWith: [`web-${r.ns.name}`, `api-${r.ns.name}`] });
  return r;
}

test('name the source that is rolling out', async () => {
  const r = await shared();
  const { cli } = await consumerOf(r, 'web');
  expect(await cli('rollout status NS')).not.toContain('source');
  await r.start();
  for (const line of ['rollout status NS', 'rollout status NS --watch', 'clients NS'])
    expect(await cli(line)).toContain(`the source ${r.ns.name} is rolling out #1: ./confman rollout status ${r.ns.name}`);
  expect(await cli('rollout rollback NS')).toContain(`confman rollout rollback ${r.ns.name}`);
});

test('the progress of a source says why its first stage bakes twice', async () => {
  const r = await shared();
  await Promise.all([consumerOf(r, 'web'), consumerOf(r, 'api')]);
  await r.start();
  let written = '';
  const progress = new Progress({
    isTerminal: false,
    showStatus: () => Promise.resolve(),
    write: (text) => Promise.resolve(void (written += text)),
  });
  await progress.show(await r.until({ counts: { selected: 1 } }));
  expect(written).toMatch(/^stage 1 of 2: 1 of 4 instances\n.*\n {2}a shared value bakes on one instance first/);
});

test('name the source for whose write their instances wait, and no other consumer', async () => {
  const r = await shared();
  const [web, api] = [await consumerOf(r, 'web'), await consumerOf(r, 'api')];
  let sequence = 0;
  const report = async (instance: string, status: string, failure?: object): Promise<unknown> => {
    const body = { sequence: ++sequence, status, values: 'bad', namespaces: [{ namespace: r.ns.name, keys: ['a'] }], failure };
    const response = await r.ns.fixture.apis.apps[0]?.inject({
      method: 'POST',
      url: '/api/v1/permits',
      headers: web.headers(instance),
      body,
    });
    return response?.json<{ state: string }>().state;
  };
  await expect.poll(async () => report('web-first', 'requested'), { timeout: 20_000 }).toBe('granted');
  await report('web-first', 'failing', { source: 'program', exitCode: 3 });
  const waiting = report('web-second', 'waiting');
  await expect.poll(async () => web.cli('clients NS')).toMatch(new RegExp(`web-second +waiting to restart in ${r.ns.name}`));
  for (const line of ['rollout status NS', 'clients NS']) {
    expect(await web.cli(line)).toContain(`waiting to restart in the source ${r.ns.name}: web-second`);
    expect(await api.cli(line)).not.toContain('web');
  }
  for (const status of ['healthy', 'ready']) await report('web-first', status);
  expect(await waiting).toBe('granted');
});
