/** Superseding together with rollouts, encryption and moves. */
import { afterAll, expect, test } from 'vitest';
import { EncryptionFixture, OLD_KEY } from '../../../features/encryption/testing/encryption-fixture.ts';
import type { TestNamespace } from '../../../features/change-requests/testing/review-fixture.ts';
import { rolloutFixture } from '../../../features/rollouts/testing/rollout-fixture.ts';
import { type CliResult, TestWorkspace } from '../../testing/test-io.ts';

const prepared = rolloutFixture();
const keys = (length: number): string => Array.from({ length }, (_, at) => `k${at}=1\n`).join('');
const workspaces = new Map<TestNamespace, TestWorkspace>();
afterAll(() => workspaces.forEach((workspace) => workspace.remove()));

async function apply(n: TestNamespace, stdin: string, options: string): Promise<CliResult> {
  const workspace = workspaces.get(n) ?? new TestWorkspace();
  workspaces.set(n, workspace);
  const env = { CONFMAN_ENDPOINT: n.fixture.urls.join(), CONFMAN_KEY: n.as('root').key };
  const ended = await workspace.run(`apply - --from env -n ${n.name} --yes --prune --allow-split ${options}`.split(' '), { env, stdin });
  expect(ended.code, ended.stderr).toBe(0);
  return ended;
}

test('a rerun leaves a rollout running, the next commit takes its place, and a revert rolls it back', async () => {
  const r = await prepared();
  const instance = await r.connect();
  const rollouts = async (): Promise<unknown> => Promise.all([2, 3].map(async (number) => (await r.ns.show('ann', number)).rollout?.state));
  const options = '--rollout --bake manual --detach';
  await apply(r.ns, 'a=2', options);
  expect(await r.next(instance)).toHaveProperty('changes');
  const { rollout } = await r.ns.show('ann', 2);
  for (const again of [options, '--when-approved']) await apply(r.ns, 'a=2', again);
  expect((await r.ns.show('ann', 2)).rollout).toEqual({ id: rollout?.id, state: 'running' });
  await apply(r.ns, 'a=3', options);
  await expect.poll(rollouts, { timeout: 30_000 }).toEqual(['rolled-back', 'running']);
  await apply(r.ns, 'a=0', options);
  expect([await rollouts(), await r.ns.entries()]).toEqual([['rolled-back', 'rolled-back'], ['a=0@1']]);
});

test('--when-approved starts a required rollout, which a rerun and rollout start leave running', async () => {
  const r = await prepared();
  await r.ns.setPolicy({ rollout: { required: true, bake: 'manual' } });
  const instance = await r.connect();
  expect((await apply(r.ns, 'a=2', '--when-approved')).stdout).toContain('is being rolled out');
  expect(await r.next(instance)).toHaveProperty('changes');
  const { rollout } = await r.ns.show('ann', 2);
  await apply(r.ns, 'a=2', '--when-approved');
  const env = { CONFMAN_ENDPOINT: r.ns.fixture.urls.join(), CONFMAN_KEY: r.ns.as('root').key };
  expect(await workspaces.get(r.ns)?.run(['rollout', 'start', r.ns.name, '2', '--detach'], { env })).toMatchObject({ code: 0 });
  expect([(await r.ns.show('ann', 2)).rollout, await r.ns.entries()]).toEqual([{ id: rollout?.id, state: 'running' }, ['a=0@1']]);
});

test('encrypted parts keep their order, and are recognised, after a move to another group', async () => {
  const n = await EncryptionFixture.start();
  await n.activate(OLD_KEY);
  await n.settle();
  await apply(n, keys(1001), '--propose');
  await n.fixture.group('g');
  await n.fixture.routed('shop', 'g');
  expect(await n.act('root', '2/publish')).toBe('request-state');
  expect((await apply(n, keys(1001), '--propose')).stdout.match(/still open/g)).toHaveLength(2);
  expect((await apply(n, 'k=1', '--propose')).stdout.match(/superseded/g)).toHaveLength(2);
  expect(await n.act('root', '1/reopen')).toBe('request-state');
});
