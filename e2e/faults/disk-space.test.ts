/** The way out of a full disk that the manual gives. */
import { appendFileSync, statfsSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { until, untilSettled } from '../../testing/harness/until.ts';
import { mountVolume } from '../cluster/volume.ts';
import { bytesIn, cli, deleteAsDocumented, large, singleNode, start } from '../scenarios/full-store.ts';

const MIB = 2 ** 20;

test('a node at disk-reserve shortens its logs, loses nothing to a kill, and reuses and returns the space of deleted entries', async () => {
  const [cluster, node] = await singleNode('--disk-reserve', '64MiB');
  const volume = await mountVolume(node, 370);
  onTestFinished(() => volume.close());
  const [log, state, ballast] = [join(volume.path, 'log'), join(volume.path, 'state'), join(volume.path, 'ballast')];
  const freeBytes = (): number => statfsSync(volume.path).bavail * statfsSync(volume.path).bsize;
  const hasMeasured = async (withinBytes = MIB / 4): Promise<boolean> =>
    Math.abs((await cluster.metric(node, 'confman_disk_free_bytes')) - freeBytes()) < withinBytes;
  const hasShortLogs = (): boolean => bytesIn(log) <= 64 * MIB && bytesIn(state, /\.db-wal$/) === 0;
  const leaveFree = async (mebibytes: number): Promise<void> => {
    const bytes = statSync(ballast).size + freeBytes() - mebibytes * MIB;
    if (bytes < statSync(ballast).size) truncateSync(ballast, bytes);
    else appendFileSync(ballast, Buffer.alloc(bytes - statSync(ballast).size));
    await until('the node has measured', async () => (await hasMeasured()) || node.logged('state-shrunk').length > 0);
  };
  const written: string[] = [];
  /** Writes until a write is refused. @returns whether any was accepted */
  const fill = async (): Promise<boolean> => {
    for (let isFirst = true; ; isFirst = false) {
      // The node measures twice a second, and memory is fast enough to fill so small a reserve in between.
      await until('the node has measured', async () => hasMeasured(8 * MIB));
      const key = `k${written.length}`;
      const { status, text } = await cluster.put(node, 'big', key, large(written.length));
      if (status === 507) return !isFirst;
      expect(status, text).toBe(201);
      written.push(key);
    }
  };
  writeFileSync(ballast, Buffer.alloc(100 * MIB));
  await start(cluster, node);
  // 80 MiB that stay, so that no copy of the state fits beside the ballast.
  for (let number = 0; number < 210; number++)
    await until('it is written', async () => (await cluster.put(node, 'kept', `k${number}`, '.'.repeat(400_000))).status === 201);
  await fill();
  await node.kill();
  await start(cluster, node);
  await until('it stays full with short logs', async () => {
    await fill();
    return hasShortLogs() && (await hasMeasured()) && !(await fill());
  });
  // The last refusal can rest on a measurement that was only just below the reserve, and the next one be above it.
  appendFileSync(ballast, Buffer.alloc(MIB));
  await until('the node has measured', hasMeasured);
  for (const [number, key] of written.entries()) expect((await cluster.get(node, 'big', key)).json['value'] === large(number)).toBe(true);

  await deleteAsDocumented(cluster, node, 'disk-reserve', written.at(-1) ?? '');
  const put = async (): Promise<number> => (await cluster.put(node, 'small', 'k', 'next')).status;
  await leaveFree(24);
  expect(await put()).toBe(507);
  await leaveFree(48);
  expect(await put()).toBe(200);
  await leaveFree(128);
  await until('the state has shrunk', () => bytesIn(state, /\.db$/) < 90 * MIB);
  await untilSettled('a backup fits', async () => (await cli(cluster, 'backup', join(cluster.folder, 'after.confman-backup'))).code === 0);
  await node.kill();
  await start(cluster, node);
  expect([(await cluster.get(node, 'small', 'k')).json['value'], (await cluster.get(node, 'kept', 'k209')).status]).toEqual(['next', 200]);
});
