/** What the cluster page says when the key file is lost. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { paths } from '../../components/shell/paths.ts';
import { untilPagesServed } from '../support/cluster.ts';
import { expect, expectAccessible } from '../support/fixtures.ts';
import { testOnProcesses } from '../support/processes.ts';

let folder = '';
const writeKey = (fill: number): void => writeFileSync(join(folder, 'keys'), Buffer.alloc(32, fill).toString('base64'));

const test = testOnProcesses({ nodes: 1 }, () => {
  folder = mkdtempSync(join(tmpdir(), 'confman-console-lost-key-'));
  writeKey(1);
  return { CONFMAN_ENCRYPTION_KEY_FILE: join(folder, 'keys') };
});
test.afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('a backup warns of a key that only memory has, and the cluster is unavailable without it', async ({ as, api, processes }) => {
  const { activeKeyId } = (await api.client.cluster.encryption()).data;
  const page = await as('admin', { at: paths.cluster });
  writeKey(2);
  await expect(page.getByRole('row', { name: `${activeKeyId} active n1 (only in memory)` })).toBeVisible();
  await expect(page.getByRole('main')).toContainText('n1 cannot reload its key file');
  await page.getByRole('button', { name: 'Back up' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Back up' }).click();
  await expect(page.getByRole('dialog')).toContainText(`This backup needs the encryption key ${activeKeyId}`);
  await expectAccessible(page, 'dialog');

  await page.goto('about:blank');
  const node = processes.node('n1');
  await node.kill();
  node.start();
  await expect(async () => untilPagesServed(node)).toPass();
  await page.goto(paths.cluster);
  await expect(page.getByRole('region', { name: 'Unavailable' })).toContainText('needs a node that has the encryption key');
});
