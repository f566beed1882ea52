import { test } from 'vitest';
import { expectToSurviveKills, SIMULATED_PLAN } from '../encryption/crashes.ts';
import { RAFT } from '../encryption/logs.ts';

test('kill -9 of the leader during a scrub and a rewrite', async () => expectToSurviveKills('the leader', RAFT, 3, SIMULATED_PLAN));
