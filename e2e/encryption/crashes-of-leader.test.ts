import { test } from 'vitest';
import { expectToSurviveKills } from './crashes.ts';
import { ETCD, POSTGRES, RAFT } from './logs.ts';

for (const log of [RAFT, POSTGRES, ETCD])
  test.runIf(log.isInstalled)(`kill -9 of the leader during a scrub and a rewrite, ${log.title}`, async () =>
    expectToSurviveKills('the leader', log),
  );
