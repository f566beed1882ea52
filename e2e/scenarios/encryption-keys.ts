/** What can go wrong with keys and envelopes. */
import { randomBytes } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { entryPath } from '../../lib/contract/api-paths.ts';
import { idOfKey } from '../../server/libraries/encryption/keyring.ts';
import { connectWriter } from '../../server/state/database.ts';
import { revisionHash } from '../../server/state/value-hash.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';
import { EncryptionFixture, LATEST, NEW_KEY, OLD_KEY } from '../encryption/fixture.ts';
import type { LogKind } from '../encryption/logs.ts';
import { Markers } from '../encryption/markers.ts';
import { findStored } from '../encryption/traces.ts';

const READS = [entryPath('shop', 'a'), `${entryPath('shop', 'a')}/history`, '/namespaces/shop/config', '/configs?search=marker'];

async function expectReadsToFail({ cluster }: EncryptionFixture, node: NodeProcess, status: number, code: string): Promise<void> {
  for (const path of READS) {
    const response = await cluster.api(node, path, { headers: LATEST });
    expect([path, response.status, response.code]).toEqual([path, status, code]);
    expect(response.text).not.toContain('marker-');
  }
}

/** Swaps the envelopes of two first revisions in the state of a stopped node, and gives them valid CRCs. */
function swapEnvelopes(node: NodeProcess, versions: Readonly<Record<'a' | 'b', string>>): void {
  const dir = join(node.spec.data, 'state');
  const { sqlite } = connectWriter(join(dir, readdirSync(dir).find((name) => /^state-default-\d+\.db$/.test(name)) ?? ''));
  const envelopes = sqlite.prepare<[], Buffer>('SELECT envelope FROM revisions ORDER BY key DESC').pluck().all();
  for (const [at, [key, version]] of Object.entries(versions).entries()) {
    const [term = 0, index = 0] = version.split(':').map(Number);
    const crc = revisionHash({ namespace: 'shop', key, revision: 1, type: 'text', position: { term, index } }, envelopes[at] as Buffer);
    sqlite.prepare('UPDATE revisions SET envelope = ?, hash = ? WHERE key = ?').run(envelopes[at], crc, key);
  }
  sqlite.close();
}

export function keyTests(log: LogKind): void {
  describe.runIf(log.isInstalled)(log.title, () => {
    test('a node with a wrong or missing key replicates, responds with errors, and recovers', async () => {
      const fixture = await EncryptionFixture.start(log, { nodes: 2, keys: [OLD_KEY] });
      const { cluster } = fixture;
      const [n1, n2] = cluster.nodes as [NodeProcess, NodeProcess];
      const markers = new Markers(fixture, 'shop');
      await markers.put('a');
      const expectKeyMissing = async (): Promise<void> => {
        // With embedded Raft this needs the vote of n2.
        await until('n1 writes', async () => (await cluster.put(n1, 'shop', 'b', markers.value('b'))).status < 300);
        await until('n2 names the key', async () => (await cluster.get(n2, 'shop', 'b', LATEST)).text.includes(idOfKey(OLD_KEY)));
        await expectReadsToFail(fixture, n2, 503, 'encryption-key-missing');
        expect((await cluster.put(n2, 'shop', 'a', markers.value('unwritten'))).code).toBe('encryption-key-missing');
        expect(await cluster.api(n2, '/health/ready')).toMatchObject({ status: 503, json: { failing: ['encryption'] } });
        await until('n2 logs the key', () => JSON.stringify(n2.logged('encryption-key-missing')).includes(idOfKey(OLD_KEY)));
        await fixture.until('the status names n2', ({ keys }) => String(keys[0]?.missingOn) === 'n2');
      };

      fixture.writeKeys(n2, [randomBytes(31)]);
      await until('the reload has failed', () => n2.logged('encryption-keys-not-reloaded').length > 0);
      expect((await cluster.get(n2, 'shop', 'a', LATEST)).json['value']).toBe(markers.value('a'));
      await n2.kill();
      n2.start();
      expect([(await n2.ended()).code, n2.output]).toEqual([2, expect.stringContaining('encryption-key-file')]);

      fixture.writeKeys(n2, [NEW_KEY]);
      n2.start();
      await expectKeyMissing();
      expect((await fixture.send('PUT', '/api/v1/cluster/encryption', { keyId: idOfKey(NEW_KEY) })).code).toBe('key-not-distributed');
      await fixture.distribute([OLD_KEY]);
      await cluster.ready();
      expect((await cluster.get(n2, 'shop', 'b', LATEST)).json['value']).toBe(markers.value('b'));

      await n2.kill();
      n2.spec = { ...n2.spec, flags: n2.spec.flags.slice(0, n2.spec.flags.indexOf('--encryption-key-file')) };
      n2.start();
      await expectKeyMissing();
      expect(await findStored(fixture, markers.traces)).toEqual([]);
    });

    test('swapped envelopes give errors, and the node stays in service', async () => {
      const fixture = await EncryptionFixture.start(log, { nodes: 1, keys: [OLD_KEY] });
      const node = fixture.cluster.node('n1');
      const markers = new Markers(fixture, 'shop');
      const versions = { a: (await markers.put('a')).version, b: (await markers.put('b')).version };
      await node.terminate();
      swapEnvelopes(node, versions);
      await fixture.restart();
      await expectReadsToFail(fixture, node, 500, 'decryption-failed');
      expect(await fixture.send('GET', '/v1/kv/shop/b?raw')).toMatchObject({ status: 500 });

      await fixture.ok('PUT', entryPath('shop', 'a'), { value: 'repaired' });
      await fixture.purge('shop', 'a', [1]);
      await fixture.idle();
      expect(await markers.history('a')).toMatchObject([{ value: 'repaired' }, { purged: true }]);
      expect(node.logged('replica-quarantined')).toEqual([]);
    });
  });
}
