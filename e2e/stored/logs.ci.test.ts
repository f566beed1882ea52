import { describe, expect, test } from 'vitest';
import { hasEtcd } from '../../server/external-log/testing/etcd-server.ts';
import { hasPostgres } from '../../server/external-log/testing/postgres-server.ts';
import { archivesOf, Thawed } from './thawed.ts';

describe.each(archivesOf('postgres', 'etcd'))('a log of $release in $kind', (archive) => {
  test.runIf(archive.kind === 'postgres' ? hasPostgres : hasEtcd).each([
    ['its data folder', 'folder'],
    ['an empty folder', 'store'],
  ] as const)('a node follows it with %s', async (_, origin) => {
    const thawed = await Thawed.from(archive, origin);
    thawed.node.start();
    await thawed.expectWhole();
    const reportsLoss = async (): Promise<boolean> => JSON.stringify(await thawed.cluster.status(thawed.node)).includes('writes-lost');
    await expect.poll(reportsLoss).toBe(thawed.manifest.hasLostWrite === true);
  });
});
