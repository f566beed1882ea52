import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import { AUDIT_ACTIONS } from '../../lib/contract/audit-actions.ts';
import { Shell } from '../pages/shell.ts';
import { expect, test } from '../support/fixtures.ts';
import { Browser } from '../support/open-pages/browser.ts';
import { AUDIT, OTHER_PAGES, PAGES } from '../support/open-pages/pages.ts';
import { createScene, type Scene, UNRELATED } from '../support/open-pages/scene.ts';
import { OTHER_ACTIONS, ROUNDS, type Write } from '../support/open-pages/writes.ts';
import { writesIn } from '../support/traffic.ts';

// Home, the search and the audit log show everything, so the node is not shared. Pages are refused when their user loses access.
test.use({ setup: { nodes: 1 }, tolerated: /status of 403/ });

/** Longer than a page delays a refresh, or a node the news of a client. */
const QUIET_MS = 1500;

async function make(scene: Scene, { run, actions }: Write): Promise<void> {
  const events = async () => (await scene.root.audit({ limit: 30 }).page()).data.items;
  const before = new Set((await events()).map(({ id }) => id));
  await run(scene);
  const logged = async () => (await events()).filter(({ id }) => !before.has(id)).map(({ action }) => action);
  await expect.poll(logged, { timeout: 120_000 }).toEqual(expect.arrayContaining([...actions]));
}

/** Makes writes in another service, and returns what the pages that do not show it have requested meanwhile. */
async function requestsAfterUnrelatedWrites({ root }: Scene, browsers: readonly Browser[], attempt: number): Promise<readonly string[]> {
  const pages = browsers.flatMap((browser) => browser.pages);
  const untilQuiet = async (): Promise<unknown> => Promise.all(pages.map(async ({ tab }) => tab.untilIdle(QUIET_MS)));
  await untilQuiet();
  for (const { tab } of pages) tab.requests.length = 0;
  for (const write of writesIn(root, UNRELATED, attempt)) await write();
  // Events arrive in order, so all have arrived once the audit log offers the last one.
  await root.config.put(UNRELATED, 'pool', { value: 'last', message: `Attempt ${attempt}` });
  const audit = pages.find(({ path }) => path === AUDIT);
  await expect.poll(async () => (await audit?.tab.read(AUDIT, true))?.lines).toContain(`Attempt ${attempt}`);
  await untilQuiet();
  return pages.flatMap(({ path, showsAll, tab }) => (showsAll === true ? [] : tab.requests.map((request) => `${path}: ${request}`)));
}

test('every page of the console is kept open, or left out for a reason', () => {
  const routes = readdirSync(join(import.meta.dirname, '../../app'), { recursive: true, encoding: 'utf8' })
    .filter((file) => /(?:^|\/)page\.tsx$/.test(file))
    .map((file) => `/${file.replaceAll(/\(\w+\)\/|\/?page\.tsx$/g, '')}`);
  const isOpen = (route: string): boolean => PAGES.some(({ path }) => new RegExp(`^${route.replace(/\[.*\]/, '.+')}(?:\\?|$)`).test(path));
  expect(routes.filter((route) => !isOpen(route)).toSorted()).toEqual(Object.keys(OTHER_PAGES).toSorted());
});

test('every kind of write is made, or left out for a reason', () => {
  const made = new Set(ROUNDS.flat().flatMap(({ actions }) => actions));
  expect(AUDIT_ACTIONS.filter((action) => !made.has(action)).toSorted()).toEqual(Object.keys(OTHER_ACTIONS).toSorted());
});

test('after every kind of write, every open page equals a fresh load or says that it is out of date', async ({ as, api, cluster }) => {
  test.setTimeout(1_800_000);
  const fresh = { ada: await as('viewer', { closed: true }), max: await as('viewer', { closed: true }) };
  const scene = await createScene(api, fresh);
  const { url } = cluster.node('n1');
  const browsers = { ada: new Browser(fresh.ada, url), max: new Browser(fresh.max, url) };
  const both = Object.values(browsers);

  try {
    await Promise.all(Object.entries(browsers).map(async ([name, browser]) => browser.open(PAGES.filter(({ user }) => user === name))));

    // A slow machine can interrupt the stream, after which pages read everything again. A needless request comes in every attempt.
    await test.step('unrelated writes cause no request', async () => {
      let attempt = 0;
      await expect.poll(async () => requestsAfterUnrelatedWrites(scene, both, attempt++), { timeout: 300_000 }).toEqual([]);
    });

    for (const round of ROUNDS)
      await test.step(round.map(({ title }) => title).join('; '), async () => {
        for (const write of round) await make(scene, write);
        await Promise.all(both.map(async (browser) => browser.expectCurrent()));
      });
  } finally {
    for (const instance of scene.instances) instance.close();
  }
});

test('open pages stay current while the tab that holds the event stream is suspended', async ({ as, api, cluster, namespace }) => {
  await api.fill(namespace, { mode: 'fast' });
  const fresh = await as('viewer', { closed: true });
  const browser = new Browser(fresh, cluster.node('n1').url);
  const row = { user: 'max', path: paths.namespace(namespace) } as const;
  // Each of these tabs has a process of its own, so the debugger stops only one.
  const openTab = async (): Promise<Page> => as('viewer', { context: fresh.context(), at: row.path });
  const holder = await openTab();
  await expect(new Shell(holder).strip).toContainText('live');
  browser.add(row, await openTab());

  const debug = await holder.context().newCDPSession(holder);
  await debug.send('Debugger.enable');
  await Promise.all([new Promise((resolve) => void debug.once('Debugger.paused', resolve)), debug.send('Debugger.pause')]);
  browser.add(row, await openTab());
  await api.client.config.put(namespace, 'mode', { value: 'safe' });
  await browser.expectCurrent();

  await debug.detach();
  browser.add(row, holder);
  await browser.expectCurrent();
});
