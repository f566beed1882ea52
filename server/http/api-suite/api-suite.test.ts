/** Runs the whole API suite on three replicas of the test engine. Its requests go to the leader. */
import { afterAll, beforeAll } from 'vitest';
import { startTestApis } from '../../features/testing/test-api.ts';
import { runApiSuite } from './run-api-suite.ts';

const apis = startTestApis({ nodes: ['n1', 'n2', 'n3'], lab: true, runsJobs: true });
let urls: readonly string[] = [];

beforeAll(async () => {
  urls = await apis.listen();
});
afterAll(async () => {
  await apis.close();
});

runApiSuite({
  name: 'the API on a leader of the engine for tests',
  baseUrl: () => urls[0] ?? '',
  adminKey: () => apis.adminKey,
  follower: () => ({ node: 'n2', url: urls[1] ?? '' }),
});
