import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { CliFixture } from '../../../testing/cli-fixture.ts';

const fixture = new CliFixture();

test('the hint after a restore names the settings file, and both kinds of session', async () => {
  const { workspace } = fixture;
  await fixture.confman('backup saved');
  const config = join(workspace.cwd, 'my node.yaml');
  writeFileSync(config, 'id: first\n');
  const { stdout, stderr } = await workspace.run(['restore-backup', 'saved', '--data', 'data', '--config', config]);
  expect(stdout, stderr).toContain(`node --config '${config}' --id first --data ${join(workspace.cwd, 'data')} `);
  expect(stdout).toContain('login have ended');
});
