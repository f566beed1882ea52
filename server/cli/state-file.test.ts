import { utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { TestWorkspace } from './testing/test-io.ts';
import { apiKey, TestNode } from './testing/test-node.ts';

test.each([
  ['a killed command', -7],
  ['a command that was killed before the clock was set back', 3600],
])('the token is saved despite the lock of %s', async (_holder, offsetSeconds) => {
  const [workspace, node] = [new TestWorkspace(), await TestNode.start()];
  onTestFinished(async () => node.stop().then(() => workspace.remove()));
  const env = { CONFMAN_ENDPOINT: node.url, CONFMAN_KEY: apiKey };
  const lock = join(workspace.cwd, 'state', 'confman', 'tokens.json.lock');
  await workspace.run(['put', 'app', 'k', 'x'], { env });
  writeFileSync(lock, '');
  utimesSync(lock, 0, Date.now() / 1000 + offsetSeconds);
  await workspace.run(['put', 'app', 'k', 'y'], { env });
  expect((await workspace.run(['token', 'show'], { env })).stdout).toBe('aaaaaaaa.00000001/1:4\n');
});
