/** The matrix of routes at a node that lags behind an external log. */
import { describe } from 'vitest';
import { hasPostgres } from '../../../server/external-log/testing/postgres-server.ts';
import { laggingMatrix } from './matrix.ts';
import { NODE_ROWS } from './node-rows.ts';

/** What a route decides is the same on every log, and `e2e/simulated` calls all routes. These cover each way of reaching the log. */
const REACH_THE_LOG = [
  ...Object.keys(NODE_ROWS),
  ['getEntry', 'listEntries', 'searchEntries', 'getResolved', 'listAudit', 'getRollout', 'listReaders', 'encryptionStatus'],
  ['watch', 'events', 'backup', 'consul GET'],
  ['putEntry', 'writeBatch', 'putPolicy', 'publishChangeRequest', 'controlRollout', 'reportReader', 'testWebhook', 'consul PUT'],
  ['activateEncryptionKey', 'purgeRevisions', 'transferLeader', 'finalizeUpgrade', 'createKey', 'revokeKey', 'signIn'],
].flat();

describe.runIf(hasPostgres)('with a PostgreSQL (apt-get install postgresql)', () => {
  laggingMatrix('follower on PostgreSQL', REACH_THE_LOG);
});
