/** Purge and activation on each log. `e2e/faults/encryption.test.ts` has the same test on two nodes with embedded Raft. */
import { test } from 'vitest';
import { casesOf } from '../../scripts/suites.mjs';
import { EncryptionFixture } from './fixture.ts';
import { expectPurgeAndActivationToRemoveTraces } from './lifecycle.ts';
import { ETCD, POSTGRES, RAFT } from './logs.ts';

const alone = [POSTGRES, ETCD].map((log) => ({ log, nodes: 1 }));
const replicated = [RAFT, POSTGRES, ETCD].map((log) => ({ log, nodes: 3 }));

for (const { log, nodes } of casesOf(alone, replicated))
  test.runIf(log.isInstalled)(`${log.title}, a purge and an activation remove every trace from ${nodes} node(s)`, async () => {
    await expectPurgeAndActivationToRemoveTraces(await EncryptionFixture.start(log, { nodes }));
  });
