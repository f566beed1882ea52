import { test } from 'vitest';
import { expectToSurviveKills } from './crashes.ts';
import { logsOf, RAFT } from './logs.ts';

for (const log of logsOf(RAFT))
  test.runIf(log.isInstalled)(`kill -9 of the leader during a scrub and a rewrite, ${log.title}`, async () =>
    expectToSurviveKills('the leader', log),
  );
