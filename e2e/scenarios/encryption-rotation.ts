/** Clusters that are formed with a key, and its rotation. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { idOfKey } from '../../server/libraries/encryption/keyring.ts';
import { expectEqualContents } from '../cluster/convergence.ts';
import { confman } from '../cluster/cli.ts';
import { until } from '../../testing/harness/until.ts';
import { EncryptionFixture, LATEST, NEW_KEY, OLD_KEY } from '../encryption/fixture.ts';
import { expectNoDisruption } from '../encryption/clients.ts';
import { type LogKind, RAFT } from '../encryption/logs.ts';
import { Markers } from '../encryption/markers.ts';
import { envelopeTraces, findStored, findTraces } from '../encryption/traces.ts';

/** Expects the rotation to finish, and to leave nothing that needs the old key. */
async function expectRotated(fixture: EncryptionFixture, markers: Markers, before: readonly unknown[]): Promise<void> {
  expect((await fixture.idle()).keys).toMatchObject([
    { id: idOfKey(NEW_KEY), state: 'active' },
    { id: idOfKey(OLD_KEY), state: 'unused' },
  ]);
  expect(await findTraces(fixture, [...markers.traces, ...envelopeTraces(OLD_KEY)])).toEqual([]);
  for (const node of fixture.running) fixture.writeKeys(node, [NEW_KEY]);
  await fixture.restart();
  expect(await markers.readAll(fixture)).toEqual(before);
  await expectEqualContents(fixture.running);
}

export function rotationTests(log: LogKind): void {
  describe.runIf(log.isInstalled)(log.title, () => {
    test.each([3, 1])('%i node(s) encrypt from their first write, and a rotation disrupts no client', async (nodes) => {
      const fixture = await EncryptionFixture.prepare(log, { nodes, keys: [OLD_KEY, NEW_KEY] });
      for (const node of fixture.cluster.nodes) node.start();
      const first = new Markers(fixture, 'first');
      await first.put('k');
      expect(await findStored(fixture, first.traces)).toEqual([]);
      await fixture.cluster.ready();
      const markers = await Markers.byEveryRoute(fixture, 'shop');
      expect(await findTraces(fixture, [...first.traces, ...markers.traces])).toEqual([]);
      expect(await fixture.status()).toMatchObject({ activeKeyId: idOfKey(OLD_KEY), phase: 'idle' });
      expect(fixture.running.flatMap((node) => node.logged('scrub-copying'))).toEqual([]);

      await fixture.fill();
      const before = await markers.readAll();
      for (const trace of envelopeTraces(OLD_KEY)) expect(await findStored(fixture, [trace])).not.toEqual([]);
      await expectNoDisruption(fixture, async () => fixture.activate(NEW_KEY).then(async () => fixture.idle()));
      await expectRotated(fixture, markers, before);
    });

    test('a restore with a key file encrypts an unencrypted backup, and publishes nothing by itself', async () => {
      const fixture = await EncryptionFixture.start(log, { nodes: 1 });
      const markers = await Markers.byEveryRoute(fixture, 'shop');
      if (log === RAFT) await fixture.move('shop', 'other');
      const before = await markers.readAll();
      const request = '/api/v1/namespaces/queued/change-requests';
      await fixture.ok('PUT', '/api/v1/namespaces/queued/config/pool', { value: '8' });
      await fixture.ok('PUT', '/api/v1/namespaces/queued/policy?confirm=true', { review: { approvals: 1 } });
      await fixture.ok('POST', request, { title: 'Empty the pool', operations: [{ op: 'put', key: 'pool', value: '0' }] });
      await fixture.ok('POST', `${request}/1/publish`, { iteration: 1, whenApproved: true });
      expect((await fixture.ok('GET', `${request}/1`)).json['whenApproved']).not.toBeNull();
      const file = join(fixture.cluster.folder, 'plain.confman-backup');
      writeFileSync(file, await fixture.backup());

      const restored = await EncryptionFixture.prepare(RAFT, { nodes: 1, adminKey: fixture.cluster.adminKey, keys: [OLD_KEY] });
      expect((await confman(['restore-backup', file, ...restored.cluster.node('n1').spec.flags])).code).toBe(0);
      await restored.restart();
      const later = new Markers(restored, 'later');
      await later.put('k');
      expect(await findStored(restored, later.traces)).toEqual([]);
      expect(await restored.idle()).toMatchObject({ activeKeyId: idOfKey(OLD_KEY) });
      expect(await findTraces(restored, markers.traces)).toEqual([]);
      expect(await markers.readAll(restored)).toEqual(before);
      expect((await restored.ok('GET', `${request}/1`)).json).toMatchObject({ state: 'open', whenApproved: null });
      expect((await restored.ok('GET', '/api/v1/stops?prefix=queued')).json['items']).toEqual([]);
    });

    test('a new member and a restored backup finish a rotation that was in progress', async () => {
      const fixture = await EncryptionFixture.start(log, { nodes: 2, joining: 1, keys: [OLD_KEY] });
      const { cluster } = fixture;
      const markers = await Markers.byEveryRoute(fixture, 'shop');
      if (log === RAFT) await fixture.move('shop', 'other');
      const before = await markers.readAll();
      // Without the old key the rewrite cannot finish.
      fixture.writeKeys(cluster.node('n2'), [NEW_KEY]);
      await fixture.restartWithOnly([NEW_KEY]);
      await fixture.activate(NEW_KEY);
      const later = new Markers(fixture, 'later');
      await later.put('k');
      const file = join(cluster.folder, 'rotating.confman-backup');
      writeFileSync(file, await fixture.backup());
      const restored = await EncryptionFixture.prepare(RAFT, { nodes: 1, adminKey: cluster.adminKey, keys: [OLD_KEY, NEW_KEY] });
      const keyIds = [OLD_KEY, NEW_KEY].map(idOfKey).sort();
      expect((await confman(['verify-backup', file])).out).toContain(`needs encryption keys ${keyIds.join(' and ')}`);
      const refused = await confman(['restore-backup', file, '--data', join(cluster.folder, 'keyless')]);
      expect([refused.code, refused.err]).toEqual([1, expect.stringContaining(keyIds.join(', '))]);
      const made = await confman(['restore-backup', file, ...restored.cluster.node('n1').spec.flags]);
      expect([made.code, made.err, made.out]).toEqual([0, '', expect.stringContaining('--encryption-key-file')]);
      writeFileSync(file, '');

      const n2 = cluster.node('n2');
      if (log === RAFT) await fixture.ok('POST', '/api/v1/cluster/members', { id: n2.id, peer: n2.spec.peer, url: n2.url });
      n2.start();
      await until('n2 has the state', async () => (await cluster.get(n2, 'later', 'k', LATEST)).status === 200);
      const { phase, waitingFor } = await fixture.status();
      expect([phase, waitingFor.join()]).toEqual(['rewriting', expect.stringContaining(idOfKey(OLD_KEY))]);
      await fixture.distribute([OLD_KEY, NEW_KEY]);
      await restored.restart();
      for (const each of [fixture, restored]) {
        await expectRotated(each, markers, before);
        expect(await later.history('k', each)).toMatchObject([{ value: later.value('k') }]);
      }
    });
  });
}
