/** A recovery from a read replica that has no copy of a group on selected nodes. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createClient } from '../../lib/client/create-client.ts';
import { confman } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { changeRegistry, movesEnd } from '../cluster/registry.ts';
import { until } from '../../testing/harness/until.ts';

const LOST = 'version-lost-in-restore';

test('names what is lost, recreates the group empty, and refuses the versions of its data', async () => {
  const cluster = await RealCluster.prepare({ nodes: 2, joining: 1 });
  onTestFinished(async () => cluster.stop());
  const [voter, replica] = [cluster.node('n1'), cluster.node('n2')];
  const cli = async (node: NodeProcess, ...args: readonly string[]): ReturnType<typeof confman> =>
    confman(args, { CONFMAN_ENDPOINT: node.url, CONFMAN_KEY: cluster.adminKey, XDG_STATE_HOME: cluster.folder });
  const succeeds = async (node: NodeProcess, ...args: readonly string[]): Promise<string> => {
    const { code, out, err } = await cli(node, ...args);
    expect(code, `${args.join(' ')}: ${out}${err}`).toBe(0);
    return out;
  };
  const route = async (prefix: string, group: string): Promise<void> => {
    await changeRegistry(cluster, '/routes', 'PUT', { prefix, group });
    await movesEnd(cluster, voter);
  };
  const write = async (namespace: string): Promise<string> => (await cluster.put(voter, namespace, 'k', namespace)).token;
  const read = async (namespace: string, token: string): Promise<unknown> => {
    const { code, json } = await cluster.get(replica, namespace, 'k', { 'x-confman-min-version': token });
    return json['value'] ?? code;
  };

  voter.start();
  await cluster.ready([voter]);
  await cluster.addReadReplica(voter, replica);
  const beforeMove = await write('eu/early');
  await changeRegistry(cluster, '/groups', 'POST', { id: 'eu', members: ['n1'] });
  await route('eu', 'eu');
  await route('left', 'eu');
  const [inGroup, movedOut] = [await write('eu/shared'), await write('left')];
  await route('left', 'default');
  await write('app');
  await succeeds(voter, 'policy', 'set', 'eu/shared', 'sharedWith=app', '--yes');
  await succeeds(voter, 'policy', 'set', 'app', 'inherits=eu/shared', '--yes');
  const surviving = await write('app');
  await cluster.getAt(surviving, replica, 'app', 'k');
  const backup = join(cluster.folder, 'before.confman-backup');
  await succeeds(voter, 'backup', backup);
  await Promise.all(cluster.nodes.map(async (node) => node.kill()));

  const recover = ['recover', '--data', replica.spec.data, '--yes'];
  const refused = await confman(recover);
  expect([refused.code, refused.err]).toEqual([1, expect.stringMatching(/group eu.*prefix eu.*app.*--recreate-empty eu/s)]);
  expect((await confman([...recover, '--recreate-empty', 'eu,default'])).err).toContain('does not lack default');
  expect(readdirSync(replica.spec.data).filter((name) => /staging|before-recover/.test(name))).toEqual([]);
  const done = await confman([...recover, '--recreate-empty', 'eu']);
  expect([done.code, done.err]).toEqual([0, expect.stringMatching(/WARNING: group eu.*prefix eu.*app/)]);
  replica.start();
  await until('it is healthy', async () => (await cluster.status(replica)).cluster.verdict === 'healthy');

  const expectVersionsValidated = async (): Promise<void> => {
    const bare = (token: string): string => token.replaceAll(/[0-9a-f]{8}\.[0-9a-f]{8}[^a-z0-9]/g, '');
    for (const form of [String, bare]) {
      expect([await read('eu/early', form(beforeMove)), await read('eu/shared', form(inGroup))]).toEqual([LOST, LOST]);
      expect([await read('app', form(surviving)), await read('left', form(movedOut))]).toEqual(['app', 'left']);
    }
    for (const token of [surviving, inGroup])
      expect((await cluster.api(replica, '/namespaces/app/resolved', { headers: { 'x-confman-min-version': token } })).code).toBe(LOST);
  };
  await expectVersionsValidated();
  for (const path of ['/namespaces', `/watch?namespace=eu/early&since=${beforeMove}`])
    expect((await cluster.api(replica, path, { headers: { 'x-confman-min-version': beforeMove } })).code).toBe(LOST);
  expect(await succeeds(replica, 'ls')).not.toContain('eu/');
  expect(await succeeds(replica, 'search', 'left')).toContain('left');
  expect(await succeeds(replica, 'audit')).toContain('cluster.restored');
  await succeeds(replica, 'backup', join(cluster.folder, 'after.confman-backup'));

  const client = createClient({ endpoints: [replica.url], key: cluster.adminKey });
  const view = await client.subscribe('app');
  onTestFinished(async () => view.close());
  await succeeds(replica, 'put', 'eu/shared', 'again', 'new');
  await until('the view inherits again', () => view.get('again') === 'new');

  await voter.wipe();
  voter.joinBy([replica.url]);
  await until('n1 is added', async () => (await cluster.addMember(replica, voter)).status < 300);
  voter.start();
  await until('n1 votes in both groups', async () => {
    const { cluster: whole, groups } = await cluster.status(replica);
    return whole.verdict === 'healthy' && groups.every(({ members }) => members.filter((member) => member.voter).length === 2);
  });
  await changeRegistry(cluster, '/routes/eu', 'DELETE');
  await movesEnd(cluster, replica);
  await changeRegistry(cluster, '/groups/eu', 'DELETE');
  await until('the group has ended', async () => (await cluster.status(replica)).groups.length === 1);
  await expectVersionsValidated();
  expect(await succeeds(voter, 'get', 'eu/shared', 'again')).toContain('new');
});

test.each([
  { name: 'lacks', members: ['n1'], flags: ['--recreate-empty', 'eu'] },
  { name: 'has', members: undefined, flags: [] },
])('refuses a version of a group that the survivor $name, for a namespace whose move there it has missed', async ({ members, flags }) => {
  const cluster = await RealCluster.prepare({ nodes: 2, joining: 1 });
  onTestFinished(async () => cluster.stop());
  const [voter, replica] = [cluster.node('n1'), cluster.node('n2')];
  voter.start();
  await cluster.ready([voter]);
  await cluster.addReadReplica(voter, replica);
  await changeRegistry(cluster, '/groups', 'POST', { id: 'eu', members });
  await cluster.getAt((await cluster.put(voter, 'eu', 'k', 'old')).token, replica, 'eu', 'k');
  if (members === undefined)
    await until('the replica has the group', async () => {
      const group = (await cluster.status(voter)).groups.find(({ id }) => id === 'eu');
      return (group?.members.find(({ node }) => node === 'n2')?.appliedIndex ?? 0) > 1;
    });
  await replica.kill();
  await changeRegistry(cluster, '/routes', 'PUT', { prefix: 'eu', group: 'eu' });
  await movesEnd(cluster, voter);
  const { token, json } = await cluster.put(voter, 'eu', 'k', 'new');
  await voter.kill();

  expect((await confman(['recover', '--data', replica.spec.data, '--yes', ...flags])).code).toBe(0);
  replica.start();
  await until('it is healthy', async () => (await cluster.status(replica)).cluster.verdict === 'healthy');
  // The new registry passes the epoch of the token.
  for (const id of ['a', 'b', 'c', 'd'])
    await until(
      `${id} is created`,
      async () => (await cluster.api(replica, '/cluster/groups', { method: 'POST', body: { id } })).status < 300,
    );
  for (const version of [token, String(json['version'])])
    expect((await cluster.get(replica, 'eu', 'k', { 'x-confman-min-version': version })).code).toBe(LOST);
  expect((await cluster.get(replica, 'eu', 'k')).json['value']).toBe('old');
});
