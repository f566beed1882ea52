/** The tests of backups and external logs. CI has those of the first and the latest release, and the long suite those in between. */
import { describe, expect, test } from 'vitest';
import { hasEtcd } from '../../server/external-log/testing/etcd-server.ts';
import { hasPostgres } from '../../server/external-log/testing/postgres-server.ts';
import { type Archive, listArchives } from './archive.ts';
import { archivesOf, Thawed } from './thawed.ts';

const RELEASES = listArchives()
  .map(({ release }) => release)
  .toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));

export const isFirstOrLatest = ({ release }: Archive): boolean => release === RELEASES[0] || release === RELEASES.at(-1);

export function backupTests(isChosen: (archive: Archive) => boolean): void {
  test.each(archivesOf('plain', 'encrypted').filter(isChosen))('the $kind backup of $release is restored', async (archive) => {
    const thawed = await Thawed.from(archive, 'backup');
    thawed.node.start();
    await thawed.expectWhole();
  });
}

export function logTests(isChosen: (archive: Archive) => boolean): void {
  describe.each(archivesOf('postgres', 'etcd').filter(isChosen))('a log of $release in $kind', (archive) => {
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
}
