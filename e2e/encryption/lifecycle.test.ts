/** Purge and activation on the external logs. `e2e/faults/encryption.test.ts` has the same test on embedded Raft. */
import { describe, test } from 'vitest';
import { EncryptionFixture } from './fixture.ts';
import { expectPurgeAndActivationToRemoveTraces } from './lifecycle.ts';
import { LOGS, RAFT } from './logs.ts';

for (const log of LOGS.filter((kind) => kind !== RAFT))
  describe.runIf(log.isInstalled)(log.title, () => {
    test('a purge and an activation remove every trace of the values', async () => {
      await expectPurgeAndActivationToRemoveTraces(await EncryptionFixture.start(log, { nodes: 1 }));
    });
  });
