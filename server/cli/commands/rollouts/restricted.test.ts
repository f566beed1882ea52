/** An editor without the reveal permission may replace a restricted value, so no command that does so may read it back. */
import { afterAll, expect, test } from 'vitest';
import { until } from '../../../../testing/harness/until.ts';
import { type RolloutFixture, rolloutFixture } from '../../../features/rollouts/testing/rollout-fixture.ts';
import { type CliResult, TestWorkspace } from '../../testing/test-io.ts';

const prepared = rolloutFixture();
const workspace = new TestWorkspace();
afterAll(() => workspace.remove());

async function cli({ ns }: RolloutFixture, line: string): Promise<CliResult> {
  const env = { CONFMAN_ENDPOINT: ns.fixture.urls.join(), CONFMAN_KEY: ns.as('ann').key };
  return workspace.run(line.replaceAll('NS', ns.name).split(' '), { env, stdin: 'a=new\npin=Hunter-3\n' });
}

async function restricted(): Promise<RolloutFixture> {
  const r = await prepared({ restricted: ['pin'] });
  await r.ns.fixture.api.put(`${r.ns.path}/config/pin`, { value: 'Hunter-1' });
  expect((await cli(r, 'get NS pin')).code).toBe(6);
  return r;
}

test.each(['put NS pin Hunter-2 --rollout', 'rm NS pin --rollout', 'apply - --from env -n NS --yes --rollout', 'rollout start NS 2'])(
  '"%s" waits for the end of the rollout',
  async (line) => {
    const r = await restricted();
    const instance = await r.connect('root');
    if (line.startsWith('rollout')) await cli(r, 'put NS pin Hunter-2 --propose');
    const ended = cli(r, `${line} --bake manual`);
    expect(await Promise.race([r.next(instance), ended])).toHaveProperty('changes');
    for (const control of ['status', 'pause', 'resume', 'rollback']) expect((await cli(r, `rollout ${control} NS`)).code, control).toBe(0);
    for (const { code, stderr } of [await ended, await cli(r, 'rollout status NS --watch')])
      expect([code, stderr]).toEqual([7, expect.stringContaining('was not published')]);
  },
);

test('waiting for a rollout that is published succeeds', async () => {
  const r = await restricted();
  const instance = await r.connect('root');
  const ended = cli(r, 'put NS pin Hunter-2 --rollout --bake manual');
  expect(await Promise.race([r.next(instance), ended])).toHaveProperty('changes');
  const body = { namespace: r.ns.name, version: '0:0', rollout: (await r.ns.show('root', 2)).rollout?.id, status: 'accepted' };
  await until('it is published', async () => {
    await r.ns.fixture.apis.apps[1]?.inject({ method: 'POST', url: '/api/v1/readers', headers: r.headers(instance, 'root'), body });
    await cli(r, 'rollout advance NS');
    return (await r.ns.show('root', 2)).state === 'published';
  });
  for (const { code, stdout, stderr } of [await ended, await cli(r, 'rollout status NS --watch')])
    expect([code, `${stdout}${stderr}`]).toEqual([0, expect.not.stringMatching(/reveal-required|Hunter/)]);
  expect(await r.ns.entries()).toContain('pin=Hunter-2@2');
});

test('other commands that write a restricted value succeed, and print none', async () => {
  const r = await restricted();
  for (const line of [
    'put NS pin Hunter-2',
    'put NS pin Hunter-2 --dry-run',
    'put NS pin --description Door',
    'put NS pin Hunter-4 --propose',
    'requests list NS',
    'requests show NS 2',
    'requests comment NS 2 Ready',
    'requests publish NS 2',
    'put NS pin Hunter-5 --when-approved',
    'import --from env - -n NS --yes',
    'apply - --from env -n NS --yes',
    'apply - --from env -n NS --yes --propose',
    'rm NS --recursive --yes --propose',
    'rm NS pin',
    'deleted NS',
    'history NS pin',
    'audit NS',
  ]) {
    const { code, stdout, stderr } = await cli(r, line);
    expect([code, `${stdout}${stderr}`], line).toEqual([0, expect.not.stringMatching(/reveal-required|Hunter/)]);
  }
});
