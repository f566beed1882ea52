import { afterAll, expect, onTestFinished, test } from 'vitest';
import { createClient } from '../../../../lib/client/create-client.ts';
import type { SubscribeOptions } from '../../../../lib/client/view/options.ts';
import type { Rollout } from '../../../../lib/contract/schemas/rollouts.ts';
import { type RolloutFixture, rolloutFixture } from '../../../features/rollouts/testing/rollout-fixture.ts';
import { type CliResult, TestWorkspace, captureIo } from '../../testing/test-io.ts';
import { Progress, stageLines, stageNumber } from './progress.ts';

const prepared = rolloutFixture();
const workspace = new TestWorkspace();
afterAll(() => workspace.remove());

/** Runs a command line as an editor. `NS` stands for the namespace. */
async function cli({ ns }: RolloutFixture, line: string, stdin = 'a=new\n'): Promise<CliResult> {
  const env = { CONFMAN_ENDPOINT: ns.fixture.urls.join(), CONFMAN_KEY: ns.as('ann').key };
  return workspace.run(line.replaceAll('NS', ns.name).split(' '), { env, stdin });
}

test.each([
  'put NS a new --rollout',
  'put NS a new --bake 5m',
  'rm NS a --rollout',
  'apply - --from env -n NS --yes --rollout',
  'promote NS-dev NS a --yes --rollout',
])('"%s" waits, and exits with 7 after a rollback', async (line) => {
  const r = await prepared({ rollout: { required: true, bake: '5m' } });
  await r.ns.fixture.api.put(`${r.ns.path}-dev/config/a`, { value: 'new' });
  const instance = await r.connect();
  const ended = cli(r, line);
  expect(await Promise.race([r.next(instance), ended])).toMatchObject({ changes: [{ key: 'a' }] });
  expect((await cli(r, 'rollout rollback NS')).code).toBe(0);
  expect([(await ended).code, (await ended).stdout, await r.ns.entries()]).toEqual([
    7,
    expect.stringContaining('stage 1 of 1: 1 of 1 instance\nrolled back: requested by ann\n'),
    ['a=0@1'],
  ]);
});

test.each([true, false])('--detach says whether approval is pending (%s)', async (isReviewed) => {
  const r = await prepared(isReviewed ? { review: { approvals: 1 } } : {});
  await r.connect();
  const { code, stdout } = await cli(r, 'apply - --from env -n NS --yes --rollout --detach');
  expect([code, stdout.includes('waits for approval')]).toEqual([0, isReviewed]);
});

test('"rollout start" succeeds for a rollout that is scheduled, running or published early', async () => {
  const r = await prepared({ review: { approvals: 1 } });
  const instance = await r.connect();
  await cli(r, 'requests close NS 1');
  await cli(r, 'apply - --from env -n NS --yes --rollout --detach');
  expect(await cli(r, 'rollout start NS --detach')).toMatchObject({ code: 0 });
  await r.ns.approve('bob', 2);
  await r.next(instance);
  for (const line of ['start NS --detach', 'publish NS', 'start NS 2'])
    expect(await cli(r, `rollout ${line}`), line).toMatchObject({ code: 0 });
  expect(await r.ns.entries()).toEqual(['a=new@2']);
  // Without a number, nothing says that the caller means the finished rollout.
  expect(await cli(r, 'rollout start NS')).toMatchObject({ code: 3, stderr: expect.stringContaining('no open change request') as string });
});

test('a request shows the choice of its author, and its dependencies can be edited', async () => {
  const r = await prepared();
  await r.ns.propose('bob', undefined, { publishMode: 'all-at-once', dependsOn: [] });
  expect((await cli(r, 'requests show NS 2')).stdout).toMatch(/bob chose to publish it all at once.*confman requests publish/);
  expect((await cli(r, 'requests edit NS 2 --depends-on NS#1')).stdout).toContain(`only after ${r.ns.name} #1`);
  expect((await cli(r, 'requests edit NS 2 --depends-on none')).stdout).toContain('Ready to publish');
});

test('a refused rollout leaves no open request', async () => {
  const r = await prepared();
  const { code, stderr } = await cli(r, 'put NS a 2 --rollout');
  expect([code, stderr, (await r.ns.show('ann', 2)).state]).toEqual([4, expect.stringContaining('no-instances'), 'closed']);
});

test('starts, pauses, resumes, advances and watches', async () => {
  const r = await prepared();
  const instance = await r.connect();
  expect((await cli(r, 'rollout status NS')).stdout).toContain('connected instances: 1');
  for (const flags of ['--stages 5,x', '--bake 0s', '--rollout --propose']) expect((await cli(r, `put NS a 2 ${flags}`)).code).toBe(2);
  await cli(r, 'rollout start NS --bake manual --detach');
  const baking = await r.until({ status: 'baking until somebody advances the rollout' }, 'accepted');
  expect((await cli(r, 'rollout status NS')).stdout).toContain(`accepted   ${instance}`);
  const paused = `paused: requested by ann\nto continue: ./confman rollout resume ${r.ns.name} 1\n`;
  for (const command of ['pause', 'status']) expect((await cli(r, `rollout ${command} NS`)).stdout).toContain(paused);
  await cli(r, 'rollout resume NS');
  await r.until({ status: baking.status }, 'accepted');
  await cli(r, 'rollout advance NS 1');
  const { publishedVersion } = await r.until({ state: 'published' }, 'accepted');
  expect(await cli(r, 'rollout status NS --watch')).toMatchObject({
    code: 0,
    stdout: `stage 1 of 1: 1 of 1 instance\npublished, version ${publishedVersion}\n`,
  });
  expect(await cli(r, 'rollout rollback NS')).toMatchObject({
    code: 4,
    stderr: expect.stringContaining(`confman revert ${r.ns.name} --request 1\n`) as string,
  });

  const { io, ended } = captureIo('.', { terminal: true });
  await new Progress(io.stdout).show(baking);
  expect(ended(0).stdout.split('\n').at(-1)).toBe(`\r\u001B[K[${'#'.repeat(20)}] 1/1 ${baking.status}`);
});

test.each(['--max-unavailable 0%', '--accept-timeout 2h', '--max-silent 26', '--min-instances many'])('refuses %s', async (flags) => {
  const { code, stderr } = await workspace.run(['rollout', 'start', 'shop', ...flags.split(' ')]);
  expect([code, stderr]).toEqual([2, expect.stringContaining(`${flags.split(' ')[0]} is a`)]);
});

test('takes the plan from the policy and the flags', async () => {
  const r = await prepared();
  await r.connect();
  const env = { CONFMAN_ENDPOINT: r.ns.fixture.urls.join(), CONFMAN_KEY: r.ns.fixture.apis.adminKey };
  const fields = ['rollout.stages=5,100', 'rollout.maxUnavailable=10%', 'rollout.paceWrites=true'];
  const set = async (...more: string[]): Promise<string> => {
    const { code, stdout } = await workspace.run(['policy', 'set', r.ns.name, ...fields, ...more], { env });
    expect(code).toBe(0);
    return stdout;
  };
  expect(await set('rollout.required=true', '--dry-run')).not.toContain('pacing');
  expect(await set()).toContain('pacing only spreads restarts');
  expect(await set()).not.toContain('pacing');
  await cli(r, 'rollout start NS --max-unavailable 2 --accept-timeout 30s --max-silent 0% --min-instances 1 --detach');
  expect((await r.show()).plan).toMatchObject({ stages: [5, 100], maxUnavailable: 2, timeout: '30s', maxSilent: 0, minInstances: 1 });
});

async function subscribe({ ns }: RolloutFixture, name: string, options: SubscribeOptions): Promise<void> {
  const client = createClient({
    endpoints: ns.fixture.urls,
    key: ns.as('vic').key,
    headers: { 'x-confman-client': name },
    onNotice: () => undefined,
  });
  const view = await client.subscribe(ns.name, options);
  onTestFinished(() => view.close());
}

const eventually = (r: RolloutFixture, line: string) =>
  expect.poll(async () => (await cli(r, line)).stdout, { timeout: 30_000, interval: 300 });

test('says before and after a rollout what it does not cover', async () => {
  const r = await prepared();
  await subscribe(r, 'web-1', { service: 'web', apply: () => undefined });
  await subscribe(r, 'other', {});
  await eventually(r, 'rollout status NS').toContain('connected instances: 1, other readers: 1');
  const gaps = /\nnot covered: 1 other reader;.*\nno health check: 1 instance;.*\n$/;
  expect((await cli(r, 'put NS a 2 --rollout --dry-run')).stderr).toMatch(gaps);
  const { code, stdout, stderr } = await cli(r, 'rollout start NS --bake 1s');
  expect([code, stdout, stderr]).toEqual([
    0,
    expect.stringMatching(gaps),
    expect.stringContaining('  web: 1 instance, 1 without a health check\nReaches 1 instance. It takes at least 1 s, plus'),
  ]);
});

test('shows a paced rollback, and forces it', async () => {
  const r = await prepared();
  let restart = Promise.resolve();
  for (const name of ['web-1', 'web-2']) await subscribe(r, name, { service: 'web', apply: async () => restart, applyTimeoutMs: 120_000 });
  await eventually(r, 'rollout status NS').toContain('connected instances: 2');
  await cli(r, 'rollout start NS --stages 100 --bake manual --detach');
  await eventually(r, 'rollout status NS').toContain('service web: 2 of 2 selected, 2 accepted');
  restart = new Promise(() => undefined);
  const force = `./confman rollout rollback ${r.ns.name} 1 --immediate\n`;
  expect((await cli(r, 'rollout rollback NS')).stdout).toContain(force);
  await eventually(r, 'rollout status NS').toContain(`still on the candidate: 1 instance. To return all at once: ${force}`);
  expect((await cli(r, 'rollout status NS')).stdout).toMatch(/\n {2}withdrawn +web-1 .*\n {2}withdrawn +web-2 /);
  expect((await cli(r, 'rollout rollback NS --immediate')).stdout).toContain('all instances return at once');
  await eventually(r, 'rollout status NS').not.toContain('still on the candidate');
});

test('shows the instances that have fallen back from a paced write', async () => {
  const r = await prepared({ rollout: { paceWrites: true } });
  const apply: SubscribeOptions['apply'] = ({ entries }) => {
    if (entries.get('a')?.value === 'bad') throw new Error('bad');
  };
  for (const name of ['web-1', 'web-2']) await subscribe(r, name, { service: 'web', apply, fallback: true });
  await eventually(r, 'rollout status NS').toContain('connected instances: 2');
  await cli(r, 'put NS a bad');
  await eventually(r, 'status').toMatch(/2 instances on last known good.*apply failed/);
  expect((await cli(r, 'clients NS')).stdout).toMatch(/web-\d +on last known good values/);
});

test('progress numbers the stages that run', async () => {
  const r = await prepared();
  await r.connect();
  await r.start();
  const base = await r.show();
  const at = (stage: number, added: readonly number[], state: Rollout['state'] = 'running'): Rollout => {
    const selected = added.reduce((sum, count) => sum + count);
    const web = { name: 'web', stage, selected, accepted: 0, left: 0, unaffected: 0, waiting: state === 'running' ? 3 - selected : 0 };
    const stages = [1, 10, 50, 100].map((percent, index) => ({ percent, selected: added[index] ?? 0, accepted: 0 }));
    return { ...base, state, stage, stages, total: 3, services: [web] };
  };
  const all = ['stage 1 of 3: 1 of 3 instances', 'stage 2 of 3: 2 of 3 instances', 'stage 3 of 3: 3 of 3 instances'];
  expect(stageLines(at(1, [1]))).toEqual(all.slice(0, 1));
  expect(stageLines(at(2, [1, 0]))).toEqual(all.slice(0, 1));
  expect(stageLines(at(3, [1, 0, 1]))).toEqual(all.slice(0, 2));
  expect(stageLines(at(3, [1, 0, 1], 'rolled-back'))).toEqual(all.slice(0, 2));
  expect(stageLines(at(4, [1, 0, 1, 1], 'published'))).toEqual(all);
  expect(stageNumber(at(3, [1, 0, 1]), 3)).toBe(2);
  const rolledBack = at(1, [2], 'rolled-back');
  const services = rolledBack.services?.flatMap((web) => [web, { ...web, name: 'api' }]);
  expect(stageLines({ ...rolledBack, services })).toEqual(['stage 1: 2 of 3 instances']);
});

test('progress names each batch, failing check and departure once', async () => {
  const r = await prepared();
  await r.connect();
  await r.start();
  const base = { ...(await r.show()), total: 10, plan: { stages: [100], bake: '2m', timeout: '5m', maxSilent: 5 } };
  const service = { stage: 1, selected: 1, accepted: 0, left: 0, unaffected: 0, waiting: 7 };
  const failure = { source: 'http-probe', status: 500 } as const;
  const state = (selected: number, left: number): Rollout => ({
    ...base,
    stages: [{ percent: 100, selected: selected + 1, accepted: 0 }],
    services: [
      { ...service, name: 'api', selected, waiting: 8 - selected },
      { ...service, name: 'web', waiting: 1, left },
    ],
    instances: [{ id: 'i', name: 'web-1', caller: 'key', stage: 1, status: 'applying', reason: null, failure }],
  });
  let written = '';
  const progress = new Progress({
    isTerminal: false,
    showStatus: () => Promise.resolve(),
    write: (text) => Promise.resolve(void (written += text)),
  });
  const { services = [] } = state(2, 0);
  const unselected = { ...base, stages: [], instances: [], services: services.map((one) => ({ ...one, selected: 0 })) };
  const reordered = { ...state(2, 0), services: services.toReversed() };
  for (const rollout of [unselected, state(2, 0), reordered, state(4, 1), state(4, 1)]) await progress.show(rollout);
  expect(written.trimEnd().split('\n')).toEqual([
    'stage 1 of 1: 3 of 10 instances',
    '  api 2 of 8, web 1 of 2',
    '  waiting for web-1 (the HTTP probe returned status 500)',
    '  now 5 of 10 instances',
    '  api 4 of 8, web 1 of 2',
    '  1 instance of web shut down',
  ]);
  written = '';
  await progress.show({ ...state(4, 1), plan: { ...base.plan, metrics: [{ name: 'errors', query: 'rate(e[1s] @ 5)', max: 1 }] } });
  expect(written).toMatch(/^the metric errors has a window of unknown length/);
});

test('a pipeline without reveal keeps the rollout of an unchanged secret, which is published without a pause', async () => {
  const r = await prepared({ restricted: ['a'], rollout: { required: true, bake: '5m' } });
  const apply = async (stdin: string): Promise<CliResult> => cli(r, 'apply - --from env -n NS --yes --when-approved --secrets -', stdin);
  await cli(r, 'requests close NS 1');
  const instance = await r.connect('root');
  await apply('a=0');
  expect(await apply('a=0')).toMatchObject({ code: 0, stdout: expect.stringContaining('#2: change request is still open') as unknown });
  const body = { namespace: r.ns.name, version: '0:0', rollout: (await r.next(instance))?.['id'], status: 'unaffected' };
  await r.ns.fixture.apis.apps[1]?.inject({ method: 'POST', url: '/api/v1/readers', headers: r.headers(instance, 'root'), body });
  const status = async (): Promise<string> => {
    r.skip(500);
    return (await cli(r, 'rollout status NS 2')).stdout;
  };
  await expect.poll(status).toContain('published');
  expect(await r.ns.entries()).toEqual(['a=0@1']);
  await apply('a=0');
  expect(await apply('a=1')).toMatchObject({ code: 0, stdout: expect.stringContaining('#3: superseded') as unknown });
  await cli(r, 'requests close NS 4');
});
