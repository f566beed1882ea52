/** With encryption, nothing that a cluster stores reveals a value. */
import { describe, expect, test } from 'vitest';
import { idOfKey } from '../../server/libraries/encryption/keyring.ts';
import { EncryptionFixture, NEW_KEY, OLD_KEY } from './fixture.ts';
import { logsOf, RAFT } from './logs.ts';
import { Markers } from './markers.ts';
import { findStored, findTraces } from './traces.ts';

for (const log of logsOf(RAFT))
  describe.runIf(log.isInstalled)(log.title, () => {
    test('a cluster that is formed with a key file encrypts from its first write', async () => {
      const fixture = await EncryptionFixture.prepare(log, { keys: [OLD_KEY, NEW_KEY] });
      for (const node of fixture.cluster.nodes) node.start();
      const first = new Markers(fixture, 'first');
      await first.put('k');
      expect(await findStored(fixture, first.traces)).toEqual([]);
      await fixture.cluster.ready();
      const markers = await Markers.byEveryRoute(fixture, 'shop');
      expect(await findTraces(fixture, [...first.traces, ...markers.traces])).toEqual([]);
      expect(await fixture.status()).toMatchObject({ activeKeyId: idOfKey(OLD_KEY), phase: 'idle' });
      expect(fixture.running.flatMap((node) => node.logged('scrub-copying'))).toEqual([]);
    });

    test('a node that has not applied the activation puts no plaintext in the log', async () => {
      const fixture = await EncryptionFixture.start(log, { nodes: 2 });
      await fixture.distribute([OLD_KEY]);
      const markers = new Markers(fixture, 'shop');
      const { token } = await markers.put('early');
      const late = await fixture.follower();
      await fixture.cluster.getAt(token, late, 'shop', 'early');
      await fixture.holdApply(late, true);
      await fixture.activate(OLD_KEY);
      await fixture.until('the rewrite is done', ({ phase }) => phase === 'scrubbing');

      expect((await fixture.cluster.put(late, 'shop', 'k', markers.value('late'))).status).toBe(201);
      expect(await findStored(fixture, markers.tracesOf('late'))).toEqual([]);
      await fixture.holdApply(late, false);
      await fixture.idle();
      expect(await markers.history('k')).toMatchObject([{ value: markers.value('late') }]);
      expect(await findTraces(fixture, markers.traces)).toEqual([]);
    });
  });
