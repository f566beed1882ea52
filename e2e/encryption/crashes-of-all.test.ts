import { test } from 'vitest';
import { expectToSurviveKills } from './crashes.ts';
import { ETCD, POSTGRES, RAFT } from './logs.ts';

const single = [RAFT, POSTGRES].map((log) => ({ log, nodes: 1 }));
const replicated = [RAFT, POSTGRES, ETCD].map((log) => ({ log, nodes: 3 }));

for (const { log, nodes } of [...single, ...replicated])
  test.runIf(log.isInstalled)(`kill -9 of ${nodes} node(s) at each step of a scrub, and during a rewrite, ${log.title}`, async () =>
    expectToSurviveKills('all nodes', log, nodes),
  );
