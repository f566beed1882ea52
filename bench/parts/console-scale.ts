/** Measures what Home and a service's page cost as an organisation grows, while others write. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Browser, Page } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import { RealCluster } from '../../e2e/cluster/cluster.ts';
import { untilPagesServed } from '../../e2e/support/cluster.ts';
import { requestsOf, stopPolls, writesIn } from '../../e2e/support/traffic.ts';
import { type ConfmanClient, createClient } from '../../lib/client/create-client.ts';
import { memoryMbOf, untilIdle } from '../usage.ts';
import { type Finding, signedIn } from './console-session.ts';
import { Organisation, serviceName } from './organisation.ts';
import { Shell } from '../../e2e/pages/shell.ts';

const LATENCY_MS = 150;
const WRITE_MS = 100;
const IDLE_MS = 5000;
/** Time without a response after which a page counts as loaded, and the longest wait for that. */
const [QUIET_MS, LOAD_MS_MAX] = [2000, 20_000];
const CHANGES = 3;
const GROWTH_MAX = 1.5;
const SHOWN = serviceName(0);
/** Belongs to another team. */
const WRITTEN = `${serviceName(49)}/dev`;

interface Load {
  readonly bytes: number;
  readonly 'DOM nodes': number;
}

type Loads = Readonly<Record<'Home' | 'service page', Load>>;

/** Opens a page with latency. Its bytes are those transferred, without static files and the event stream. */
async function load(page: Page, url: string): Promise<Load> {
  await stopPolls(page);
  const network = await page.context().newCDPSession(page);
  await network.send('Network.enable');
  await network.send('Network.emulateNetworkConditions', {
    offline: false,
    latency: LATENCY_MS,
    downloadThroughput: -1,
    uploadThroughput: -1,
  });
  const running = new Map<string, string>();
  const seen = { bytes: 0, lastMs: performance.now() };
  network.on('Network.requestWillBeSent', ({ requestId, request }) => {
    if (!request.url.includes('/api/v1/events')) running.set(requestId, request.url);
  });
  network.on('Network.loadingFailed', ({ requestId }) => running.delete(requestId));
  network.on('Network.loadingFinished', ({ requestId, encodedDataLength }) => {
    if (running.get(requestId)?.includes('/_next/static/') === false) seen.bytes += encodedDataLength;
    running.delete(requestId);
    seen.lastMs = performance.now();
  });
  await Promise.all([page.waitForResponse('**/api/v1/events?*'), page.goto(url)]);
  // The page begins its own reads once it is hydrated, which takes seconds on a busy machine.
  await new Shell(page).strip.filter({ hasText: 'live' }).waitFor();
  seen.lastMs = performance.now();
  const endMs = performance.now() + LOAD_MS_MAX;
  while (performance.now() < endMs && (running.size > 0 || performance.now() - seen.lastMs < QUIET_MS)) await pause(WRITE_MS);
  return { bytes: seen.bytes, 'DOM nodes': await page.locator('*').count() };
}

/** Writes until the signal aborts. @returns the writes per second that were reached */
async function writeElsewhere(client: ConfmanClient, signal: AbortSignal): Promise<number> {
  const startMs = performance.now();
  let count = 0;
  for (let round = Date.now(); !signal.aborted; round += 1) {
    for (const write of writesIn(client, WRITTEN, round)) {
      await write();
      count += 1;
      await pause(Math.max(0, startMs + count * WRITE_MS - performance.now()));
    }
  }
  return (1000 * count) / (performance.now() - startMs);
}

/** Counts the requests of an open service page, and then times changes in a row, from their acknowledgement. */
async function observe(page: Page, client: ConfmanClient, size: number): Promise<readonly Finding[]> {
  const requests = requestsOf(page);
  await pause(IDLE_MS);
  const idle = [...requests];
  let slowestMs = 0;
  for (let change = 0; change < CHANGES; change += 1) {
    const value = `v${size}x${change}`;
    await client.config.put(`${SHOWN}/prod`, 'pool', { value });
    const startMs = performance.now();
    await page.waitForFunction((text) => document.querySelector('main')?.textContent.includes(text), value);
    slowestMs = Math.max(slowestMs, performance.now() - startMs);
  }
  return [
    {
      what: `${size} services, requests of an idle service page`,
      value: [idle.length, ...new Set(idle)].join(' '),
      budget: '0',
      met: idle.length === 0,
    },
    { what: `${size} services, until a change shows`, value: `${slowestMs.toFixed(0)} ms`, budget: '2000 ms', met: slowestMs <= 2000 },
  ];
}

function growth(smallest: Loads, largest: Loads): readonly Finding[] {
  return (['Home', 'service page'] as const).flatMap((page) =>
    (['bytes', 'DOM nodes'] as const).map((unit) => {
      const ratio = largest[page][unit] / smallest[page][unit];
      return { what: `${page}, growth of ${unit}`, value: ratio.toFixed(2), budget: String(GROWTH_MAX), met: ratio <= GROWTH_MAX };
    }),
  );
}

/** Prints the figures that have no budget, and returns the others. @param sizes numbers of services, ascending */
export async function measureScale(browser: Browser, sizes: readonly number[]): Promise<readonly Finding[]> {
  const cluster = await RealCluster.start({
    productDefaults: true,
    nodes: 1,
    env: { CONFMAN_WEB: 'true', CONFMAN_WEBHOOK_ALLOW: '127.0.0.1' },
  });
  try {
    const { url, pid } = cluster.node('n1');
    await untilPagesServed({ url });
    const client = createClient({ endpoints: [url], key: cluster.adminKey });
    const key = (await client.keys.create({ name: 'browser', role: 'admin' })).data.secret ?? '';
    const organisation = new Organisation(client);
    const findings: Finding[] = [];
    const loads: Loads[] = [];
    const browse = async (size: number): Promise<void> => {
      const [home, service] = [await signedIn(browser, url, key), await signedIn(browser, url, key)];
      const homeLoad = await load(home, url + paths.home);
      await home.context().close();
      const measured = { Home: homeLoad, 'service page': await load(service, url + paths.service(SHOWN)) };
      loads.push(measured);
      findings.push(...(await observe(service, client, size)));
      await service.context().close();
      for (const [page, one] of Object.entries(measured))
        console.log(`  ${page}: ${(one.bytes / 1000).toFixed(1)} kB, ${one['DOM nodes']} DOM nodes`);
    };
    for (const size of sizes) {
      const startMs = performance.now();
      await organisation.growTo(size);
      console.log(`${size} services, filled in ${((performance.now() - startMs) / 1000).toFixed(0)} s`);
      await untilIdle([pid], 1);
      const done = new AbortController();
      const [rate] = await Promise.all([writeElsewhere(client, done.signal), browse(size).finally(() => done.abort())]);
      findings.push({ what: `${size} services, unrelated writes a second`, value: rate.toFixed(1), budget: 'at least 9', met: rate >= 9 });
      console.log(`  memory of the node: ${memoryMbOf(pid).toFixed(0)} MB, peak ${memoryMbOf(pid, 'VmHWM').toFixed(0)} MB`);
    }
    await organisation.equipTeams(url);
    console.log(`limits met: ${organisation.refusals.size}`);
    for (const [what, refusal] of organisation.refusals) console.log(`  ${what}: ${refusal}`);
    const [smallest, largest] = [loads[0], loads.slice(1).at(-1)];
    return [...findings, ...(smallest === undefined || largest === undefined ? [] : growth(smallest, largest))];
  } finally {
    await cluster.stop();
  }
}
