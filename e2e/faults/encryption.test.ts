/** The core of the tests in `e2e/encryption`. */
import { describe, test } from 'vitest';
import { EncryptionFixture } from '../encryption/fixture.ts';
import { expectPurgeAndActivationToRemoveTraces } from '../encryption/lifecycle.ts';
import { LOGS, RAFT } from '../encryption/logs.ts';

for (const log of LOGS)
  describe.runIf(log.isInstalled)(log.title, () => {
    test('a purge and an activation remove every trace of the values', async () => {
      await expectPurgeAndActivationToRemoveTraces(await EncryptionFixture.start(log, { nodes: log === RAFT ? 2 : 1 }));
    });
  });
