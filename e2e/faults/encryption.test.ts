/** The core of the tests in `e2e/encryption`. */
import { test } from 'vitest';
import { EncryptionFixture } from '../encryption/fixture.ts';
import { expectPurgeAndActivationToRemoveTraces } from '../encryption/lifecycle.ts';
import { RAFT } from '../encryption/logs.ts';

test('a purge and an activation remove every trace of the values', async () => {
  await expectPurgeAndActivationToRemoveTraces(await EncryptionFixture.start(RAFT, { nodes: 2 }));
});
