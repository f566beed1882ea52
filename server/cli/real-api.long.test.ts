/** Tests the command line against the real API, on three replicas of the engine for tests. */
import { afterAll, beforeAll } from 'vitest';
import { startTestApis } from '../features/testing/test-api.ts';
import { runCliSuite } from './testing/cli-suite.ts';
import { runApplicationsSuite } from './commands/applications/testing/applications-suite.ts';
import { runBuiltCli } from './testing/built-cli.ts';
import { captureIo } from './testing/test-io.ts';

const apis = startTestApis({ nodes: ['n1', 'n2', 'n3'] });
let urls: readonly string[] = [];

beforeAll(async () => {
  urls = await apis.listen();
});
afterAll(async () => {
  await apis.close();
});

runCliSuite({
  name: 'the engine for tests',
  endpoints: () => urls,
  adminKey: () => apis.adminKey,
  cli: {
    run: async (argv, { cwd, env, stdin, signal, onOutput }) => {
      const { io, ended } = captureIo(cwd, { env, stdin, interrupted: signal, onOutput });
      return ended(await runBuiltCli(argv, io));
    },
  },
});

runApplicationsSuite({ endpoints: () => urls, adminKey: () => apis.adminKey });
