/** A cluster that is restored from a backup while somebody works in the console: lost changes are reported, and typed text is kept. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { confman } from '../cluster/cli.ts';
import type { RealCluster } from '../cluster/cluster.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { Shell } from '../pages/shell.ts';
import { expect, NODE_DOWN_ERRORS, ONE_NODE, test } from '../support/fixtures.ts';

test.use({ setup: ONE_NODE, tolerated: new RegExp(`${NODE_DOWN_ERRORS.source}|status of 401`) });
const LONG = { timeout: 60_000 };
const folder = mkdtempSync(join(tmpdir(), 'confman-console-restore-'));
const file = join(folder, 'all.confman-backup');

test.afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function command(args: readonly string[], { adminKey }: RealCluster): Promise<void> {
  const { code, err } = await confman(args, { CONFMAN_KEY: adminKey, HOME: folder });
  expect(code, err).toBe(0);
}

test('says what a restore has lost, shows what there is, and lets what was typed be saved on top', async ({
  as,
  api,
  processes,
  namespace,
}) => {
  test.slow();
  const node = processes.node('n1');
  await api.client.config.put(namespace, 'limit', { value: 'in the backup' });
  const page = await as('editor');
  const entry = new EntryPage(page);
  const shell = new Shell(page);
  await command(['backup', file, '--endpoint', node.url], processes);

  await entry.open(namespace, 'limit');
  await entry.replaceValue('saved after the backup');
  await entry.reviewAndSave();
  await expect(entry.committed).toBeVisible();
  const lost = await entry.committedVersion();
  await entry.replaceValue('typed, not saved');

  await node.terminate();
  await node.wipe();
  await command(['restore-backup', file, ...node.spec.flags], processes);
  node.start();
  await processes.ready();

  // A restore ends all sessions.
  const signedOut = page.getByRole('dialog', { name: 'Signed out' });
  await signedOut.getByLabel('API key', { exact: true }).fill(await api.keyOf('editor'), LONG);
  await signedOut.getByRole('button', { name: 'Sign in', exact: true }).click();

  // The open page finds out by itself: in another lineage its version is lost, which is said once.
  await expect(shell.strip).toContainText('live', LONG);
  const notice = page.getByRole('alert').filter({ hasText: 'This cluster was restored' });
  await expect(notice).toContainText(lost, LONG);
  await expect(page.getByText(`Saved as version ${lost}, but the cluster has been restored since`)).toBeVisible();
  await expect(entry.editor).toHaveText('typed, not saved');
  await expect(page.getByText(/^While you were editing, \S+ changed this key/)).toBeVisible(LONG);
  await notice.getByRole('button', { name: 'Got it' }).click();
  await expect(notice).toHaveCount(0);

  // The page shows the restored value, and compares it with what was typed.
  await page.reload();
  await expect(entry.editor).toHaveText('typed, not saved');
  await expect(notice).toHaveCount(0);
  await page.getByRole('button', { name: 'Compare and merge' }).click();
  await expect(entry.review).toContainText('in the backup');
  await entry.review.getByRole('radio', { name: 'Mine', exact: true }).check();
  await entry.reviewResult.click();
  await entry.save.click();
  await expect(entry.committed).toBeVisible();
  expect(await api.entry(namespace, 'limit')).toMatchObject({ value: 'typed, not saved', revision: 2 });
});
