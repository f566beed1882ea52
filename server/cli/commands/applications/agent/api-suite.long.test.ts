/** Runs the API suite with an agent that serves its reads of entries, lists and `resolved`. */
import { afterAll, afterEach, beforeAll } from 'vitest';
import { namespacePath, withNamesInPath } from '../../../../../lib/contract/api-paths.ts';
import { startTestApis } from '../../../../features/testing/test-api.ts';
import { runApiSuite } from '../../../../http/api-suite/run-api-suite.ts';
import { TestWorkspace } from '../../../testing/test-io.ts';
import { type TestAgent, startAgent } from './testing/test-agent.ts';

const apis = startTestApis({ runsJobs: true });
const workspace = new TestWorkspace();
const agents = new Map<string, TestAgent>();
let url = '';

beforeAll(async () => {
  [url = ''] = await apis.listen();
});
afterEach(async () => {
  for (const agent of agents.values()) await agent.stop();
  agents.clear();
});
afterAll(async () => {
  await apis.close();
  workspace.remove();
});

/** Starts an agent at the first read of a namespace. Earlier revisions, and why a replica lacks a version, only a node knows. */
async function agentUrl(path: string, headers: Readonly<Record<string, string>>): Promise<string | null> {
  const [, name] = /^\/api\/v1\/namespaces\/([^/]+)\/(?:resolved|config(?:\/[^/?]+)?)(?:\?|$)/.exec(withNamesInPath(path)) ?? [];
  if (name === undefined || /[?&](?:revision|at)=/.test(path) || headers['x-confman-max-wait'] === '300ms') return null;
  const namespace = decodeURIComponent(name);
  const authorization = `Bearer ${apis.adminKey}`;
  if (!agents.has(namespace) && (await fetch(url + namespacePath(namespace), { headers: { authorization } })).ok)
    agents.set(namespace, await startAgent(workspace.cwd, { CONFMAN_ENDPOINT: url, CONFMAN_KEY: apis.adminKey }, ['-n', namespace]));
  return agents.get(namespace)?.url ?? null;
}

runApiSuite({ name: 'the API with reads from an agent', baseUrl: () => url, adminKey: () => apis.adminKey, agentUrl }, 'agent');
