/** With encryption, nothing that a cluster stores reveals a value. */
import { describe, expect, test } from 'vitest';
import { idOfKey } from '../../server/encryption/keyring.ts';
import { EncryptionFixture, NEW_KEY, OLD_KEY } from './fixture.ts';
import { expectPurgeAndActivationToRemoveTraces } from './lifecycle.ts';
import { LOGS } from './logs.ts';
import { Markers } from './markers.ts';
import { findStored, findTraces } from './traces.ts';

for (const log of LOGS)
  describe.runIf(log.isInstalled)(log.title, () => {
    test('a cluster that is formed with a key file encrypts from its first write', async () => {
      const bed = await EncryptionFixture.prepare(log, { keys: [OLD_KEY, NEW_KEY] });
      for (const node of bed.cluster.nodes) node.start();
      const first = new Markers(bed, 'first');
      await first.put('k');
      expect(await findStored(bed, first.traces)).toEqual([]);
      await bed.cluster.ready();
      const markers = await Markers.byEveryRoute(bed, 'shop');
      expect(await findTraces(bed, [...first.traces, ...markers.traces])).toEqual([]);
      expect(await bed.status()).toMatchObject({ activeKeyId: idOfKey(OLD_KEY), phase: 'idle' });
      expect(bed.running.flatMap((node) => node.logged('scrub-copying'))).toEqual([]);
    });

    test('a purge and an activation remove every trace from three nodes', async () => {
      await expectPurgeAndActivationToRemoveTraces(await EncryptionFixture.start(log));
    });

    test('a node that has not applied the activation puts no plaintext in the log', async () => {
      const bed = await EncryptionFixture.start(log);
      await bed.distribute([OLD_KEY]);
      const markers = new Markers(bed, 'shop');
      const { token } = await markers.put('early');
      const late = await bed.follower();
      await bed.cluster.getAt(token, late, 'shop', 'early');
      await bed.holdApply(late, true);
      await bed.activate(OLD_KEY);
      await bed.until('the rewrite is done', ({ phase }) => phase === 'scrubbing');

      const put = async (wait: string): Promise<string | number> => {
        const { code, status } = await bed.cluster.put(late, 'shop', 'k', markers.value('late'), {
          headers: { 'x-confman-max-wait': wait },
        });
        return code ?? status;
      };
      const waiting = put('30s');
      await expect.poll(async () => put('300ms'), { timeout: 20_000 }).toBe('rules-changed');
      expect(await findStored(bed, markers.tracesOf('late'))).toEqual([]);
      await bed.holdApply(late, false);
      expect(await waiting).toBe(201);
      await bed.idle();
      expect(await markers.history('k')).toMatchObject([{ value: markers.value('late') }]);
      expect(await findTraces(bed, markers.traces)).toEqual([]);
    });
  });
