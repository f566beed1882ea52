import { afterAll, expect, test } from 'vitest';
import { type RolloutFixture, rolloutFixture } from '../../../features/rollouts/testing/rollout-fixture.ts';
import { type Ended, TestWorkspace } from '../../testing/test-io.ts';
import { Progress } from './progress.ts';

const prepared = rolloutFixture();
const bed = new TestWorkspace();
afterAll(() => bed.remove());

/** Runs a command line as an editor. `NS` stands for the namespace. */
async function cli({ n }: RolloutFixture, line: string): Promise<Ended> {
  const env = { CONFMAN_ENDPOINT: n.bed.urls.join(), CONFMAN_KEY: n.as('ann').key };
  return bed.run(line.replaceAll('NS', n.name).split(' '), { env, stdin: 'a=new\n' });
}

test.each([
  'put NS a new --rollout',
  'put NS a new --bake 5m',
  'rm NS a --rollout',
  'apply - --from env -n NS --yes --rollout',
  'promote NS-dev NS --yes --rollout',
])('"%s" waits, and exits with 7 after a rollback', async (line) => {
  const r = await prepared({ rollout: { required: true, bake: '5m' } });
  await r.n.bed.api.put(`${r.n.path}-dev/config/a`, { value: 'new' });
  const instance = await r.connect();
  const ended = cli(r, line);
  expect(await Promise.race([r.next(instance), ended])).toMatchObject({ changes: [{ key: 'a' }] });
  expect((await cli(r, 'rollout rollback NS')).code).toBe(0);
  expect([(await ended).code, (await ended).stdout, await r.n.entries()]).toEqual([
    7,
    expect.stringContaining('stage 1 of 4: 1 of 1 instance\nrolled back: requested by ann\n'),
    ['a=0@1'],
  ]);
});

test('a refused rollout leaves no open request', async () => {
  const r = await prepared();
  const { code, stderr } = await cli(r, 'put NS a 2 --rollout');
  expect([code, stderr, (await r.n.show('ann', 2)).state]).toEqual([4, expect.stringContaining('no-instances'), 'closed']);
});

test('starts, pauses, resumes, advances and watches', async () => {
  const r = await prepared();
  const instance = await r.connect();
  expect((await cli(r, 'rollout status NS')).stdout).toContain('connected instances: 1');
  for (const flags of ['--stages 5,x', '--bake 0s', '--rollout --propose']) expect((await cli(r, `put NS a 2 ${flags}`)).code).toBe(2);
  await cli(r, 'rollout start NS --bake manual --detach');
  const baking = await r.until({ counts: { accepted: 1 } }, 'accepted');
  expect((await cli(r, 'rollout status NS')).stdout).toContain(`accepted   ${instance}`);
  expect((await cli(r, 'rollout pause NS')).stdout).toContain('paused: requested by ann');
  await cli(r, 'rollout resume NS');
  await r.until({ status: baking.status }, 'accepted');
  await cli(r, 'rollout advance NS 1');
  const { publishedVersion } = await r.until({ state: 'published' }, 'accepted');
  expect(await cli(r, 'rollout status NS --watch')).toMatchObject({
    code: 0,
    stdout: `stage 1 of 4: 1 of 1 instance\n${[2, 3, 4].map((stage) => `stage ${stage} of 4: skipped, because it adds no instance\n`).join('')}published, version ${publishedVersion}\n`,
  });
  expect(await cli(r, 'rollout rollback NS')).toMatchObject({
    code: 4,
    stderr: expect.stringContaining(`confman requests revert ${r.n.name} 1\n`) as string,
  });

  const written: unknown[] = [];
  await new Progress({ isTerminal: true, columns: 80, write: (text) => Promise.resolve(void written.push(text)) }).show(baking);
  expect(written.at(-1)).toBe(`\r\u001B[K[${'#'.repeat(20)}] 1/1 ${baking.status}`);
});

test.each(['--max-unavailable 0%', '--accept-timeout 2h', '--max-silent 26', '--min-instances many'])('refuses %s', async (flags) => {
  const { code, stderr } = await bed.run(['rollout', 'start', 'shop', ...flags.split(' ')]);
  expect([code, stderr]).toEqual([2, expect.stringContaining(`${flags.split(' ')[0]} is a`)]);
});

test('takes the plan from the policy and the flags', async () => {
  const r = await prepared();
  await r.connect();
  const env = { CONFMAN_ENDPOINT: r.n.bed.urls.join(), CONFMAN_KEY: r.n.bed.apis.adminKey };
  const fields = ['rollout.stages=5,100', 'rollout.maxUnavailable=10%', 'rollout.paceWrites=true'];
  expect(await bed.run(['policy', 'set', r.n.name, ...fields], { env })).toMatchObject({ code: 0 });
  await cli(r, 'rollout start NS --max-unavailable 2 --accept-timeout 30s --max-silent 0% --min-instances 1 --detach');
  expect((await r.show()).plan).toMatchObject({ stages: [5, 100], maxUnavailable: 2, timeout: '30s', maxSilent: 0, minInstances: 1 });
});
