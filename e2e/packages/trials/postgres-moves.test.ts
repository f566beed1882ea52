/**
 * Moves and upgrades the PostgreSQL of running nodes, with the commands of the manual. The old server has an older major version, has failed
 * over once, and keeps running.
 */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { must } from '../../../lib/kernel/assert.ts';
import { POSTGRES, TESTED } from '../../../scripts/stores.mjs';
import { condaForge, ensureTool, installTool } from '../../../scripts/tools.mjs';
import { ensureLog } from '../../../server/external-log/testing/ensure-log.ts';
import { type MovingAddress, movingAddress } from '../../../server/external-log/testing/moving-address.ts';
import { PostgresServer } from '../../../server/external-log/testing/postgres-server.ts';
import { until } from '../../../testing/harness/until.ts';
import { confman } from '../../cluster/cli.ts';
import { RealCluster } from '../../cluster/cluster.ts';
import type { NodeProcess } from '../../cluster/node-process.ts';

const MANUAL = readFileSync(new URL('../../../docs/operating/external-log.md', import.meta.url), 'utf8');
const LINEARIZABLE = { 'x-confman-consistency': 'linearizable' };
const BRIEFLY = { 'x-confman-max-wait': '500ms' };

const programs = { old: '', next: '' };
beforeAll(async () => {
  programs.old = must(await installTool({ ...POSTGRES, version: TESTED.postgresql[14], ways: condaForge }), 'PostgreSQL 14 is installed');
  programs.next = must(await ensureTool(POSTGRES), 'PostgreSQL is installed');
});

interface Site {
  readonly old: PostgresServer;
  readonly next: PostgresServer;
  readonly address: MovingAddress;
  readonly cluster: RealCluster;
  /** Keys whose writes were acknowledged. */
  readonly keys: string[];
}

async function startSite(nodes: number): Promise<Site> {
  const old = await PostgresServer.start({ programs: programs.old, settings: ['wal_level=logical'] });
  onTestFinished(async () => old.remove());
  await old.raiseTimeline();
  const next = await PostgresServer.start({ programs: programs.next });
  onTestFinished(async () => next.remove());
  const address = await movingAddress(old);
  onTestFinished(() => address.remove());
  await ensureLog([old.url]);
  const cluster = await RealCluster.start({ nodes, log: address.url });
  onTestFinished(async () => cluster.stop());
  const site = { old, next, address, cluster, keys: [] };
  await until('a write succeeds', () => write(site));
  return site;
}

let writes = 0;
async function write({ cluster, keys }: Site): Promise<boolean> {
  writes += 1;
  const key = `k${writes}`;
  const node = must(cluster.nodes[writes % cluster.nodes.length], 'there is a node');
  const { status } = await cluster.put(node, 'shop', key, key, { headers: BRIEFLY });
  if (status === 201) keys.push(key);
  return status === 201;
}

/** Keeps writing during a change, and until writes succeed again after it. */
async function underLoad(site: Site, change: () => Promise<void>): Promise<void> {
  let goal = Infinity;
  const isDone = async (): Promise<boolean> => (await write(site)) && site.keys.length >= goal;
  await Promise.all([
    until('writes have resumed', isDone, { timeoutMs: 600_000, intervalMs: 20 }),
    change().then(() => (goal = site.keys.length + 10)),
  ]);
}

/** Runs the numbered steps under a heading of the manual. */
async function follow(heading: string, { old, next, cluster }: Site): Promise<void> {
  const section = must(
    MANUAL.split(/\n#+ /).find((each) => each.startsWith(heading)),
    `the manual has "${heading}"`,
  );
  const env = { ...process.env, PATH: `${programs.next}:${process.env['PATH']}`, OLD: old.adminConnection, NEW: next.adminConnection };
  for (const step of section.split(/^\d\. /m).slice(1)) {
    const run = async (): Promise<readonly string[]> => {
      const outputs: string[] = [];
      for (const command of step.match(/^ {7}.+/gm) ?? [])
        outputs.push((await promisify(execFile)('sh', ['-c', command], { env, cwd: cluster.folder })).stdout.trim());
      return outputs;
    };
    const awaited = /until it prints (\d+)/.exec(step)?.[1];
    if (awaited !== undefined) await until(step, async () => (await run())[0] === awaited);
    else if (step.includes('until both print the same')) await until(step, async () => new Set(await run()).size === 1);
    else await run();
  }
}

async function replace(node: NodeProcess, flags: Readonly<Record<string, string>> = {}): Promise<void> {
  await node.terminate();
  await node.wipe();
  node.start(flags);
}

async function reasonsAt({ cluster }: Site, node: NodeProcess): Promise<readonly string[]> {
  return (await cluster.status(node)).cluster.reasons.map(({ code }) => code);
}

/** Replaces all nodes at once with empty ones, so that only the store can have the writes. */
async function lostKeys(site: Site): Promise<readonly string[]> {
  const { cluster, keys } = site;
  for (const node of cluster.nodes) await node.terminate();
  for (const node of cluster.nodes) await node.wipe();
  for (const node of cluster.nodes) node.start();
  await cluster.ready();
  const node = cluster.node('n1');
  const lost: string[] = [];
  for (const key of keys) if ((await cluster.get(node, 'shop', key, LINEARIZABLE)).status !== 200) lost.push(key);
  await until('it is healthy', async () => (await cluster.status(node)).cluster.verdict === 'healthy');
  return lost;
}

test.each(['By dump and restore', 'By logical replication'])('%s, a move keeps every write', async (heading) => {
  const site = await startSite(2);
  await underLoad(site, async () => {
    await follow(heading, site);
    site.address.pointAt(site.next);
  });
  expect(await lostKeys(site)).toEqual([]);
});

test('a move keeps every write if the nodes restart one by one with the new address and empty disks', async () => {
  const site = await startSite(2);
  await follow('By dump and restore', site);
  const { nodes, adminKey, folder } = site.cluster;
  for (const node of nodes) await until(`${node.id} is stale`, async () => (await site.cluster.api(node, '/health/ready')).status === 503);
  const env = { CONFMAN_ENDPOINT: nodes.map(({ url }) => url).join(','), CONFMAN_KEY: adminKey, XDG_STATE_HOME: folder };
  const get = ['get', 'shop', must(site.keys[0], 'there is a key')];
  expect((await confman(['status'], env)).out).toContain('store-refuses-writes');
  expect([(await confman(get, env)).code, (await confman([...get, '--allow-stale'], env)).code]).toEqual([5, 0]);
  for (const node of site.cluster.nodes) {
    await replace(node, { '--log': site.next.url });
    await until(`${node.id} is ready`, async () => (await site.cluster.api(node, '/health/ready')).status === 200);
    if (node.id === 'n1')
      await until('n2 is told to follow', async () =>
        (await site.cluster.api(node, '/cluster')).text.includes('restart n2 with its address'),
      );
    await until('a write succeeds', () => write(site));
  }
  site.address.pointAt(site.next);
  expect(await lostKeys(site)).toEqual([]);
});

test('the status says what the role may not see, until it gets the rights that the status names', async () => {
  const site = await startSite(1);
  const node = site.cluster.node('n1');
  site.old.sql('REVOKE EXECUTE ON FUNCTION pg_control_system(), pg_current_wal_lsn() FROM PUBLIC');
  await replace(node);
  const { store, reasons } = await until('it is reported', async () => {
    const { cluster } = await site.cluster.status(node);
    return cluster.store?.hidden !== undefined && cluster.verdict === 'healthy' && cluster;
  });
  expect(store?.hidden).toEqual(['system', 'timeline']);
  const { help } = must(
    reasons.find(({ code }) => code === 'store-identity-hidden'),
    'there is a warning',
  );
  site.old.sql(help.slice(help.indexOf('GRANT')));
  await until('the warning ends', async () => !(await reasonsAt(site, node)).includes('store-identity-hidden'));
});

test('pg_upgrade keeps every write', async () => {
  const site = await startSite(1);
  await underLoad(site, async () => site.old.upgrade(programs.next));
  expect(await lostKeys(site)).toEqual([]);
});

test.each([1, 2])('if the old server stays writable, %i nodes write what the dump lacks to the new one', async (nodes) => {
  const site = await startSite(nodes);
  site.next.restoreFrom(site.old);
  await until('a write succeeds', () => write(site));
  const lastIndex = (server: PostgresServer): number => Number(server.sql('SELECT max(last) FROM confman_record'));
  await underLoad(site, async () => {
    site.address.pointAt(site.next);
    await until('the new server is ahead', () => lastIndex(site.next) > lastIndex(site.old));
  });
  expect(await lostKeys(site)).toEqual([]);
});

test('writes that a dump lacks are reported if all nodes that have them are replaced', async () => {
  const site = await startSite(2);
  const [one, two] = site.cluster.nodes as [NodeProcess, NodeProcess];
  site.next.restoreFrom(site.old);
  await until('a write succeeds', () => write(site));
  await replace(one, { '--log': site.next.url });
  // A node that has never caught up serves no status.
  await until('n1 says why it waits', async () => (await site.cluster.api(one, '/health/ready')).text.includes('store-went-back'));
  await until('n1 logs it', () => one.logged('store-went-back').length > 0);
  await until('n2 notices', async () => (await reasonsAt(site, two)).includes('store-went-back'));
  expect([await write(site), await write(site)]).toEqual([false, false]);
  await replace(two, { '--log': site.next.url });
  for (const node of [one, two]) await until(`${node.id} reports it`, async () => (await reasonsAt(site, node)).includes('writes-lost'));
});
