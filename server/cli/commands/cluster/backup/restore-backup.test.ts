import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { TestWorkspace } from '../../../testing/test-io.ts';
import { apiKey, TestNode } from '../../../testing/test-node.ts';

test('the hint after a restore names the settings file, and both kinds of session', async () => {
  const [workspace, node] = [new TestWorkspace(), await TestNode.start()];
  onTestFinished(async () => node.stop().then(() => workspace.remove()));
  await workspace.run(['backup', 'saved'], { env: { CONFMAN_ENDPOINT: node.url, CONFMAN_KEY: apiKey } });
  const config = join(workspace.cwd, 'my node.yaml');
  writeFileSync(config, 'id: first\n');
  const { stdout, stderr } = await workspace.run(['restore-backup', 'saved', '--data', 'data', '--config', config]);
  expect(stdout, stderr).toContain(`node --config '${config}' --id first --data ${join(workspace.cwd, 'data')} `);
  expect(stdout).toContain('login have ended');
});
