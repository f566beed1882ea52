/** The matrix of routes at a node that lags behind an external log. */
import { describe } from 'vitest';
import { hasPostgres } from '../../../server/external-log/testing/postgres-server.ts';
import { laggingMatrix } from './matrix.ts';

describe.runIf(hasPostgres)('with a PostgreSQL (apt-get install postgresql)', () => {
  laggingMatrix('follower on PostgreSQL');
});
