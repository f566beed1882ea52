import { describe } from 'vitest';
import { POSTGRES } from '../encryption/logs.ts';
import { agentRouteTests } from '../scenarios/agent-routes.ts';

describe.runIf(POSTGRES.isInstalled)(`the routes of the agent ${POSTGRES.title}`, () => {
  agentRouteTests(POSTGRES);
});
