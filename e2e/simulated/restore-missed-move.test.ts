/** A restored cluster does not know where a namespace went after the backup, so a lost version of any group may be one of its writes. */
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { confman } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { changeRegistry, movesEnd } from '../cluster/registry.ts';
import { until } from '../../testing/harness/until.ts';

const LOST = 'version-lost-in-restore';

async function prepare() {
  const cluster = await RealCluster.prepare({ nodes: 1 });
  onTestFinished(async () => cluster.stop());
  const node = cluster.node('n1');
  const route = async (prefix: string, group: string): Promise<void> => {
    await changeRegistry(cluster, '/routes', 'PUT', { prefix, group });
    await movesEnd(cluster, node);
  };
  /** Returns the token, and the version in its long and its short form. */
  const write = async (namespace: string, value: string): Promise<readonly string[]> => {
    const { token, json } = await cluster.put(node, namespace, 'k', value);
    return [token, token.split(',').find((element) => !element.includes('registry')) ?? '', String(json['version'])];
  };
  const read = async (namespace: string, versions: readonly string[]): Promise<readonly unknown[]> => {
    const responses = await Promise.all(
      versions.map(async (version) => cluster.get(node, namespace, 'k', { 'x-confman-min-version': version })),
    );
    return [...new Set(responses.map(({ code, json }) => json['value'] ?? code))];
  };
  node.start();
  await cluster.ready();
  const file = join(cluster.folder, 'cluster.confman-backup');
  const backUp = async (): Promise<void> =>
    expect(await confman(['backup', file, '--endpoint', node.url], { CONFMAN_KEY: cluster.adminKey })).toMatchObject({ code: 0 });
  const restore = async (): Promise<void> => {
    await node.kill();
    await node.wipe();
    expect(await confman(['restore-backup', file, ...node.spec.flags])).toMatchObject({ code: 0 });
    node.start();
    await until('it is healthy', async () => (await cluster.status(node)).cluster.verdict === 'healthy');
  };
  return { cluster, route, write, read, backUp, restore };
}

test('a version that was lost with one group is refused after its namespace has moved to a second', async () => {
  const { cluster, route, write, read, backUp, restore } = await prepare();
  const backedUp = await write('shop', 'old');
  await backUp();
  const lost = await write('shop', 'lost');
  await restore();
  const later = await write('shop/other', 'new');
  await changeRegistry(cluster, '/groups', 'POST', { id: 'eu' });
  await route('shop', 'eu');
  expect([await read('shop', lost), await read('shop', [...backedUp, ...later])]).toEqual([[LOST], ['old']]);
});

test('versions of lost writes are refused wherever their namespaces are now, and others are not', async () => {
  const { cluster, route, write, read, backUp, restore } = await prepare();
  await changeRegistry(cluster, '/groups', 'POST', { id: 'eu' });
  await route('stays', 'eu');
  await route('returns', 'eu');
  for (const namespace of ['goes', 'goes-further', 'returns', 'unrelated']) await write(namespace, 'old');
  const backedUp = await write('stays', 'old');
  await backUp();

  const stays = await write('stays', 'lost');
  await route('goes', 'eu');
  await route('returns', 'default');
  await changeRegistry(cluster, '/groups', 'POST', { id: 'later' });
  await route('goes-further', 'later');
  const [goes, returns, further] = [await write('goes', 'lost'), await write('returns', 'lost'), await write('goes-further', 'lost')];
  await restore();

  for (const versions of [goes, further]) expect(await read('goes-further', versions.slice(0, 2))).toEqual([LOST]);

  // The new lineage passes the epochs and indexes of the lost one, and has a group of the same name.
  for (const id of ['later', 'a', 'b', 'c', 'd', 'e', 'f', 'g']) await changeRegistry(cluster, '/groups', 'POST', { id });
  await route('other', 'later');
  for (let count = 0; count < 10; count += 1) for (const namespace of ['stays/other', 'other']) await write(namespace, String(count));
  expect(await read('goes', goes)).toEqual([LOST]);
  expect(await read('returns', returns)).toEqual([LOST]);
  for (const namespace of ['goes-further', 'other']) expect(await read(namespace, further)).toEqual([LOST]);
  // A client merges the version from a webhook with the routes that it has seen.
  expect(await read('goes', [`${goes[1]},${backedUp[0]?.split(',').find((element) => element.includes('registry'))}`])).toEqual([LOST]);
  expect(await read('unrelated', [...backedUp, ...(await write('stays/other', 'new')), ...(await write('other', 'new'))])).toEqual(['old']);

  expect(await read('stays', stays)).toEqual([LOST]);
  await route('stays', 'default');
  expect(await read('stays', stays)).toEqual([LOST]);
  expect(await read('stays', backedUp)).toEqual(['old']);
});
