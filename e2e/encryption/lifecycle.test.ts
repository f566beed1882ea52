/** Purge and activation on each log. */
import { test } from 'vitest';
import { casesOf } from '../../scripts/suites.mjs';
import { EncryptionFixture } from './fixture.ts';
import { expectPurgeAndActivationToRemoveTraces } from './lifecycle.ts';
import { ETCD, POSTGRES, RAFT } from './logs.ts';

const alone = [POSTGRES, ETCD].map((log) => ({ log, nodes: 1 }));
const replicated = [RAFT, POSTGRES, ETCD].map((log) => ({ log, nodes: 3 }));

for (const { log, nodes } of casesOf([{ log: RAFT, nodes: 2 }, ...alone], replicated))
  test.runIf(log.isInstalled)(`${log.title}, a purge and an activation remove every trace from ${nodes} node(s)`, async () => {
    await expectPurgeAndActivationToRemoveTraces(await EncryptionFixture.start(log, { nodes }));
  });
