/** `npm run screenshots` takes the pictures of the documentation from a cluster with the demo data. `--only NAME,NAME` takes some. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { type Browser, chromium } from '@playwright/test';
import { systemChromium } from '../../scripts/browser.mjs';
import { loadDemo, loadDemoReview } from '../../server/cli/commands/cluster/up/demo.ts';
import { Api } from '../support/api.ts';
import { Cluster } from '../support/cluster.ts';
import { PROD, SCREENSHOTS, type Screenshot } from './pages.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const FILE_BYTES_MAX = 200_000;

async function take(browser: Browser, cluster: Cluster, { name, path, loaded, prepare }: Screenshot): Promise<void> {
  const { url } = cluster.node('n1');
  const context = await browser.newContext({
    viewport: name.endsWith('-phone') ? { width: 390, height: 844 } : { width: 1280, height: 800 },
    colorScheme: name.endsWith('-dark') ? 'dark' : 'light',
    reducedMotion: 'reduce',
    timezoneId: 'UTC',
    locale: 'en',
  });
  await context.request.post(`${url}/api/v1/session`, { data: { key: cluster.adminKey }, headers: { origin: url } });
  const page = await context.newPage();
  await page.goto(`${url}${path}`);
  await page.getByText('live', { exact: true }).first().waitFor();
  await page.getByText(loaded).first().waitFor();
  // Inherited cells arrive after their table.
  if (/^(?:service|entries|new-key|review)-/.test(name)) await page.getByText('from shared').first().waitFor({ state: 'attached' });
  await prepare?.(page, new Api(cluster));
  // A button is disabled for a moment after its label has changed.
  await page.locator('[role=dialog] [type=submit][aria-disabled=true]').waitFor({ state: 'detached' });
  await page.evaluate(() => document.fonts.ready);
  const { length } = await page.screenshot({ path: join(ROOT, 'docs', 'screenshots', `${name}.png`), animations: 'disabled' });
  if (length > FILE_BYTES_MAX) throw new Error(`${name} is larger than ${FILE_BYTES_MAX} bytes`);
  console.log(name);
  await context.close();
}

/** Runs a program under `confman run`, so that pages have a client to show. Returns a function that stops it. */
function startClient(cluster: Cluster, name: string): () => Promise<void> {
  const state = mkdtempSync(join(tmpdir(), 'confman-screenshots-'));
  const env = { ...process.env, XDG_STATE_HOME: state, CONFMAN_ENDPOINT: cluster.node('n1').url, CONFMAN_KEY: cluster.adminKey };
  const child = spawn(join(ROOT, 'confman'), ['run', '--name', name, '-n', PROD, '--', 'sleep', '3600'], { env, stdio: 'inherit' });
  const exited = once(child, 'exit');
  return async () => {
    child.kill();
    await exited;
    rmSync(state, { recursive: true });
  };
}

const only = parseArgs({ options: { only: { type: 'string' } } }).values.only?.split(',');
const selected = SCREENSHOTS.filter(({ name }) => only?.some((start) => name === start || name.startsWith(`${start}-`)) ?? true);
if (selected.length === 0) throw new Error(`the screenshots are ${SCREENSHOTS.map(({ name }) => name).join(', ')}`);
const executablePath = systemChromium();
const browser = await chromium.launch({
  args: ['--no-sandbox', '--disable-quic', '--disable-background-networking'],
  ...(executablePath === null ? {} : { executablePath }),
});
const cluster = await Cluster.start();
const stops: (() => Promise<void>)[] = [];
try {
  const { client } = new Api(cluster);
  await loadDemo(client);
  await loadDemoReview(client);
  stops.push(...['checkout-1', 'checkout-2'].map((name) => startClient(cluster, name)));
  for (const screenshot of selected) await take(browser, cluster, screenshot);
} finally {
  await Promise.all(stops.map(async (stop) => stop()));
  await browser.close();
  await cluster.stop();
}
