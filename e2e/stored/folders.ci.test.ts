import { expect, test } from 'vitest';
import { COMMAND_LEVEL_FLOOR, COMMAND_LEVEL_MAX } from '../../lib/contract/command-levels.ts';
import { until } from '../../testing/harness/until.ts';
import { confman } from '../cluster/cli.ts';
import { archivesOf, Thawed } from './thawed.ts';

test.each(archivesOf('plain', 'encrypted'))(
  'the $kind data folder of $release opens, and the tail of its log is replayed',
  async (archive) => {
    const thawed = await Thawed.from(archive, 'folder');
    expect(new Set(thawed.storedNamespaces().map((name) => name.split('/')[0]))).toEqual(new Set(['state']));
    thawed.node.start();
    await thawed.expectWhole();
  },
);

test.each(['folder', 'backup'] as const)('without auto-finalize, an old %s keeps its level until finalize-upgrade', async (origin) => {
  const thawed = await Thawed.from({ release: '0.1.0', kind: 'plain' }, origin);
  const { cluster, node, manifest } = thawed;
  node.spec = { ...node.spec, env: { ...node.spec.env, CONFMAN_AUTO_FINALIZE: 'false' } };
  node.start();
  await node.listening();
  await until('the node waits', async () => JSON.stringify(await cluster.status(node)).includes('level-too-low'));
  await cluster.leader();
  expect(await cluster.get(node, 'state/app', 'text')).toMatchObject({ status: 503, code: 'node-not-ready' });
  expect(await cluster.api(node, '/health/ready')).toMatchObject({ status: 503 });
  expect((await cluster.status(node)).cluster.level).toBe(manifest.level);

  const env = { HOME: cluster.folder, CONFMAN_ENDPOINT: node.url, CONFMAN_KEY: cluster.adminKey };
  // The first step is the one that members of the previous release can take too.
  for (const level of new Set([COMMAND_LEVEL_FLOOR, COMMAND_LEVEL_MAX])) {
    expect((await confman(['finalize-upgrade', '--yes'], env)).out).toContain(`has command level ${level}`);
    await cluster.ready();
  }
  await thawed.expectWhole();
});
