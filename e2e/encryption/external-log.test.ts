/** What only an external log does: it starts from a data directory, and makes a node that fell behind restart within its process. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { must } from '../../lib/kernel/assert.ts';
import { STORE_PASSWORD } from '../../server/external-log/testing/credentials.ts';
import { confman } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { until } from '../../testing/harness/until.ts';
import { entryPath } from '../../lib/contract/api-paths.ts';
import { EncryptionFixture, LATEST, OLD_KEY } from './fixture.ts';
import { ETCD, POSTGRES, RAFT, type Store } from './logs.ts';

const PATH = entryPath('shop', 'password');

for (const log of [POSTGRES, ETCD])
  describe.runIf(log.isInstalled)(log.title, () => {
    async function storeFrom(data: string): Promise<Store> {
      const store = must(await log.startStore?.(), 'an external log has a store');
      onTestFinished(async () => store.remove());
      const created = await confman(['log', 'create', '--log', store.url, '--from', data], { CONFMAN_LOG_PASSWORD: STORE_PASSWORD });
      expect(created.code, created.err).toBe(0);
      return store;
    }
    const has = async (store: Store, text: string): Promise<boolean> => (await store.dump()).some(([, bytes]) => bytes.includes(text));

    test('a purge that is only in the Raft log leaves no trace in the first snapshot', async () => {
      const fixture = await EncryptionFixture.start(RAFT, { nodes: 2 });
      for (const value of ['hunter2 '.repeat(5000), 'replacement']) await fixture.ok('PUT', PATH, { value });
      const follower = await fixture.follower();
      await fixture.cluster.get(follower, 'shop', 'password', LATEST);
      await fixture.holdApply(follower, true);
      await fixture.purge('shop', 'password', [1]);
      await follower.kill();
      const store = await storeFrom(follower.spec.data);
      expect([await has(store, 'replacement'), await has(store, 'hunter2')]).toEqual([true, false]);
    });

    test('an encrypted backup is restored into the store', async () => {
      const fixture = await EncryptionFixture.start(RAFT, { nodes: 1, keys: [OLD_KEY] });
      await fixture.ok('PUT', PATH, { value: 'hunter2' });
      const { folder, adminKey } = fixture.cluster;
      const [file, data, flags] = [join(folder, 'backup'), join(folder, 'restored'), ['--encryption-key-file', join(folder, 'n1.keys')]];
      writeFileSync(file, await fixture.backup());
      expect((await confman(['restore-backup', file, '--data', data, ...flags])).code).toBe(0);
      const store = await storeFrom(data);
      const cluster = await RealCluster.prepare({ nodes: 1, log: store.url, adminKey, flags });
      onTestFinished(async () => cluster.stop());
      const node = cluster.node('n1');
      node.start();
      await cluster.ready();
      expect((await cluster.get(node, 'shop', 'password', LATEST)).json['value']).toBe('hunter2');
      expect((await cluster.put(node, 'shop', 'later', 'hunter2')).status).toBe(201);
      expect([await has(store, 'later'), await has(store, 'hunter2')]).toEqual([true, false]);
    });

    test('a node that fell behind keeps a key that is only in its memory', async () => {
      const fixture = await EncryptionFixture.start(log, { nodes: 2, keys: [OLD_KEY] });
      const node = await fixture.follower();
      rmSync(join(fixture.cluster.folder, `${node.id}.keys`));
      await fixture.holdApply(node, true);
      node.pause();
      for (const value of ['hunter2', 'replacement']) await fixture.ok('PUT', PATH, { value });
      await fixture.purge('shop', 'password', [1]);
      await until('the log is trimmed', () => fixture.running.every((other) => other.logged('scrub-done').length > 0));
      node.resume();
      await until('the node has restarted or ended', () => node.logged('listening').length === 2 || !node.isRunning);
      expect(node.isRunning, node.output).toBe(true);
      await fixture.cluster.ready();
      expect((await fixture.cluster.get(node, 'shop', 'password', LATEST)).json['value']).toBe('replacement');
    });
  });
