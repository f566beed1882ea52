/** The history of 0.6.0, and a move into a source that its CLI has proposed, through a rolling upgrade. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createClient } from '../../lib/client/create-client.ts';
import { CHANGE_ID } from '../../lib/contract/change-key.ts';
import { CHANGES_LEVEL } from '../../lib/contract/command-levels.ts';
import { until } from '../../testing/harness/until.ts';
import { RELEASES, buildOfCommit, hasCommit } from '../cluster/builds.ts';
import { confman } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { type NodeProcess, PROGRAM } from '../cluster/node-process.ts';
import { signIn } from '../cluster/sign-in.ts';

const LATEST = { consistency: 'linearizable' } as const;

test.runIf(hasCommit(RELEASES['0.6.0']))('the history of 0.6.0 reads as before, and its move under review keeps its order', async () => {
  const release = await buildOfCommit(RELEASES['0.6.0']);
  onTestFinished(async () => release.remove());
  const cluster = await RealCluster.prepare({ flags: ['--compare-interval', '2s'] });
  onTestFinished(async () => cluster.stop());
  for (const each of cluster.nodes) {
    each.program = release.program;
    each.start();
  }
  await cluster.ready();
  const node = cluster.node('n1');
  const client = createClient({ endpoints: [node.url], key: cluster.adminKey });
  const untilLevel = async (level: number): Promise<unknown> =>
    until(`the level is ${level}`, async () => (await cluster.status(node)).cluster.level >= level);
  const restart = async (one: NodeProcess, program: string): Promise<void> => {
    await one.terminate();
    one.program = program;
    one.start();
    await cluster.ready();
  };
  const untilHashesAgree = async (): Promise<void> => {
    const count = (): number =>
      cluster.nodes.flatMap((one) => one.logged('states-equal')).filter((line) => String(line['nodes']).split(',').length === 3).length;
    const before = count();
    await until('all nodes compute the same state hash', () => count() > before);
  };
  const cli = async (program: string, ...args: string[]): Promise<string> => {
    const env = { HOME: cluster.folder, CONFMAN_ENDPOINT: node.url, CONFMAN_KEY: cluster.adminKey };
    const { code, out, err } = await confman(args, env, join(dirname(program), 'cli.mjs'));
    expect(code, err).toBe(0);
    return out;
  };
  const folder = join(cluster.folder, 'config');
  mkdirSync(folder);
  const apply = async (files: Readonly<Record<string, string>>, ...args: string[]): Promise<void> => {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, `${name}.yaml`), text);
    await cli(release.program, 'apply', folder, '--documents', '--prefix', 'shop', '--prune', '--yes', ...args);
  };
  const history = async () => ({
    timeline: await client.timeline('shop', LATEST).all(),
    audit: await client.audit({ ...LATEST, namespace: 'shop', subtree: true, limit: 50 }).all(),
    revisions: await client.config.history('shop/prod', 'pool', LATEST).all(),
  });

  await untilLevel(CHANGES_LEVEL - 1);
  const many = Array.from({ length: 140 }, (_, at) => `k${at}: 1\n`).join('');
  await apply({ base: 'region: eu\n', dev: many, prod: 'host: db1\npool: 10\n' }, '--allow-split', '--message', 'Import');
  await apply({ dev: `${many}pool: 20\n`, prod: 'host: db1\npool: 20\n' }, '--message', 'More load');
  const addUser = async (name: string): ReturnType<typeof signIn> =>
    signIn(cluster, node, name, await cli(release.program, 'users', 'add', name, '--role', 'editor'));
  const reviewers = [await addUser('ann'), await addUser('bob')];
  const approve = async (name: string, iteration: number): Promise<void> => {
    for (const headers of reviewers) {
      const request = { method: 'POST', key: null, headers, body: { iteration, verdict: 'approve' } } as const;
      expect((await cluster.api(node, `/namespaces/shop%2F${name}/change-requests/1/reviews`, request)).status).toBe(200);
    }
  };
  await client.policies.put('shop/base', { sharedWith: ['shop/prod'] });
  await client.policies.put('shop/prod', { inherits: ['shop/base'] });
  await cli(release.program, 'policy', 'set', 'shop', 'review.approvals=1');
  await apply({ base: 'region: eu\nhost: db1\n', prod: 'pool: 20\n' }, '--propose', '--message', 'Share the host');
  // This approval has to count after the upgrade.
  await approve('base', 1);
  const before = await history();
  expect(before.timeline.map(({ parts }) => parts.length)).toEqual([1, 2, 4]);
  expect(await cli(PROGRAM, 'history', 'shop')).toMatch(/pool +More load/);
  expect(await cli(PROGRAM, 'diff', 'shop', '--change', before.timeline[1]?.version ?? '')).toContain('\n-10\n+20\n');

  // Until the level rises, a change key is ignored, and a node can go back.
  await restart(node, PROGRAM);
  expect((await client.config.put('other', 'k', { value: '1' })).meta.change).toBeUndefined();
  await untilHashesAgree();
  await restart(node, release.program);
  await client.config.put('other', 'k', { value: '2' });
  expect(await history()).toEqual(before);
  for (const each of cluster.nodes) await restart(each, PROGRAM);
  await untilLevel(CHANGES_LEVEL);
  expect(await history()).toMatchObject(before);
  expect(await cli(PROGRAM, 'history', 'shop')).toContain('pool 10 → 20 in prod');
  await cluster.makeLeader(cluster.node('n2'));
  expect((await client.config.put('other', 'k', { value: '3' })).meta.change).toMatch(CHANGE_ID);

  await cli(PROGRAM, 'requests', 'edit', 'shop/prod', '1', '--description', 'See ticket');
  await approve('prod', 2);
  const early = client.changeRequests.publish({ namespace: 'shop/prod', number: 1 }, { iteration: 2 });
  await expect(early).rejects.toMatchObject({ code: 'request-state', message: expect.stringContaining('shop/base') as unknown });
  for (const namespace of ['shop/base', 'shop/prod']) {
    await cli(release.program, 'requests', 'publish', namespace, '1');
    expect((await cli(PROGRAM, 'get', 'shop/prod', 'host')).trim()).toBe('db1');
  }
  expect((await history()).timeline).toMatchObject([
    { parts: [{ namespace: 'shop/prod' }, { namespace: 'shop/base' }] },
    ...before.timeline,
  ]);
  await untilHashesAgree();
});
