import { expect, test } from 'vitest';
import { AGENT_ROUTES, routeOf } from '../../server/cli/commands/applications/agent/routes.ts';
import { RAFT } from '../encryption/logs.ts';
import { ROWS, agentRouteTests } from '../scenarios/agent-routes.ts';

test('every route has a row that reaches it', () => {
  const reached = Object.values(ROWS).map((row) => [...new Set(row.map(({ path }) => routeOf(path.replace(/\?.*/, ''))))].join());
  expect(reached).toEqual(Object.keys(AGENT_ROUTES));
});

agentRouteTests(RAFT);
