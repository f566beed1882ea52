/** One cluster of 0.6.0 before, during and after its upgrade, with the CLI of each version. The tests run in this order. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { capabilitiesOf } from '../../lib/changes/capabilities.ts';
import { type ConfmanClient, createClient } from '../../lib/client/create-client.ts';
import { BATCH_OPERATIONS_MAX as FULL } from '../../lib/contract/batch-limits.ts';
import { CHANGE_ID } from '../../lib/contract/change-key.ts';
import { CHANGES_LEVEL } from '../../lib/contract/command-levels.ts';
import { until } from '../../testing/harness/until.ts';
import { RELEASES, type Release, hasCommit, releaseOf } from '../cluster/builds.ts';
import { confman } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { type NodeProcess, PROGRAM } from '../cluster/node-process.ts';
import { signIn } from '../cluster/sign-in.ts';
import { CLI, Fleet } from '../rollouts/fleet.ts';
import { KEYS, RUN, puts } from '../rollouts/full-batch.ts';

const HAS_RELEASE = hasCommit(RELEASES['0.6.0']);
const LATEST = { consistency: 'linearizable' } as const;

let release: Release;
let cluster: RealCluster;
/** The node to which clients go, and which is upgraded first. */
let node: NodeProcess;
let client: ConfmanClient;
let fleet: Fleet;
let closeFleet: (() => Promise<void>) | undefined;
let reviewers: readonly Awaited<ReturnType<typeof signIn>>[];
/** What 0.6.0 has shown of the history, and of the audit log after a cursor. */
let before: Awaited<ReturnType<typeof history>>;
let auditPage: { readonly cursor: string; readonly items: unknown };

beforeAll(async () => {
  if (!HAS_RELEASE) return;
  release = await releaseOf(RELEASES['0.6.0']);
  cluster = await RealCluster.start({ nodes: 2, program: release.program, flags: ['--compare-interval', '2s'] });
  node = cluster.node('n1');
  client = createClient({ endpoints: [node.url], key: cluster.adminKey });
  await untilLevel(CHANGES_LEVEL - 1);
  await cluster.makeLeader(node);
  fleet = await Fleet.open(cluster, (close) => (closeFleet = close), 'K0');
});
afterAll(async () => {
  await closeFleet?.();
  await cluster?.stop();
});

async function untilLevel(level: number): Promise<void> {
  for (const each of cluster.nodes) await until(`the level is ${level}`, async () => (await cluster.status(each)).cluster.level >= level);
}

async function restart(one: NodeProcess, program: string): Promise<void> {
  await one.terminate();
  one.program = program;
  one.start();
  await cluster.ready();
}

async function untilHashesAgree(): Promise<void> {
  const count = (): number =>
    cluster.nodes.flatMap((one) => one.logged('states-equal')).filter((line) => String(line['nodes']) === 'n1,n2').length;
  const earlier = count();
  await until('both nodes compute the same state hash', () => count() > earlier);
}

async function run(program: string, exitCode: number, ...args: string[]): ReturnType<typeof confman> {
  const result = await confman(args, { HOME: cluster.folder, CONFMAN_ENDPOINT: node.url, CONFMAN_KEY: cluster.adminKey }, program);
  expect(result.code, `${args.join(' ')}: ${result.err}`).toBe(exitCode);
  return result;
}

const cli = async (program: string, ...args: string[]): Promise<string> => (await run(program, 0, ...args)).out;

async function history() {
  return {
    timeline: await client.timeline('shop', LATEST).all(),
    audit: await client.audit({ ...LATEST, namespace: 'shop', subtree: true, limit: 50 }).all(),
    revisions: await client.config.history('shop/prod', 'pool', LATEST).all(),
  };
}

async function readAudit(query = ''): Promise<Readonly<Record<string, unknown>>> {
  const { status, json, text } = await cluster.api(node, `/audit?limit=50&consistency=linearizable${query}`);
  expect(status, text).toBe(200);
  return json;
}

async function approve(name: string, iteration: number): Promise<void> {
  for (const headers of reviewers) {
    const request = { method: 'POST', key: null, headers, body: { iteration, verdict: 'approve' } } as const;
    expect((await cluster.api(node, `/namespaces/shop%2F${name}/change-requests/1/reviews`, request)).status).toBe(200);
  }
}

/** Reverts a change, and restores the first values. @returns the entries after each of the two */
async function undo(program: string, namespace: string): Promise<unknown> {
  const file = join(cluster.folder, 'values.env');
  const apply = async (text: string): Promise<string> => {
    writeFileSync(file, text);
    return /token: (.*)/.exec(await cli(program, 'apply', file, '-n', namespace, '--yes'))?.[1] ?? '';
  };
  const values = async (): Promise<unknown> => client.config.list(namespace, LATEST).all();
  const good = await apply('a=1\nb=1');
  const bad = await apply('a=2\nb=2');
  expect(await cli(program, 'revert', namespace, '--dry-run')).toContain('2 to change');
  await apply('a=3');
  await run(program, 4, 'revert', namespace, bad, '--yes');
  await cli(program, 'revert', namespace, bad, '--yes', '--keep', 'a');
  const reverted = await values();
  await cli(program, 'restore', namespace, '--to', good, '--yes');
  return { reverted, restored: await values() };
}

const UNDONE = { reverted: [{ value: '3' }, { value: '1' }], restored: [{ value: '1' }, { value: '1' }] };

describe.runIf(HAS_RELEASE)('on nodes of 0.6.0, which refuse unknown fields', () => {
  test('the current CLI plans, splits, orders and resumes a change', async () => {
    const folder = join(cluster.folder, 'store');
    mkdirSync(folder);
    const apply = async (exitCode: number, files: Readonly<Record<string, string>>, ...options: string[]): Promise<string> => {
      for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, `${name}.env`), text);
      const { out, err } = await run(CLI, exitCode, 'apply', folder, '--documents', '--prefix', 'store', '--prune', '--yes', ...options);
      return out + err;
    };

    const many = Array.from({ length: 140 }, (_, at) => `k${at}=1\n`).join('');
    const first = { base: 'region=eu\n', prod: `host=db1\nport=80\n${many}` };
    expect(await apply(0, first, '--allow-split')).toContain('between its 2 batches');
    await client.policies.put('store/base', { sharedWith: ['store/prod'] });
    await client.policies.put('store/prod', { inherits: ['store/base'], required: ['host'], protected: true });

    // A required key moves, a type changes, and the deletions fill two requests.
    const second = { base: 'region=eu\nhost=db1\n', prod: '# confman: {"type":"number"}\nport=80\n' };
    expect((await apply(4, second, '--allow-split')).match(/deleting \d+ entries/g)).toEqual(['deleting 141 entries']);
    const options = ['--allow-split', '--confirm', 'store/prod'];
    expect(await apply(0, {}, '--propose', ...options)).toMatch(/store\/prod #1 \(part 1 of 2\).*waits for store\/base #1/);
    expect((await apply(0, {}, '--when-approved', ...options)).match(/: published|superseded/g)).toEqual(Array(3).fill(': published'));
    expect(await client.config.list('store/prod').all()).toMatchObject([{ key: 'port', type: 'number' }]);
    await apply(0, { prod: 'port=80\n' });
    expect((await client.config.get('store/prod', 'port')).data.type).toBe('text');

    expect(await apply(1, {}, '--secrets', 'prod.env')).toContain('finish the upgrade first');

    await client.policies.put('store', { rollout: { required: true } });
    expect(await apply(6, { prod: 'port=81\n' }, '--when-approved')).toContain('(rollout-required)');
  });

  test('the current CLI reverts and restores', async () => expect(await undo(CLI, 'old')).toMatchObject(UNDONE));

  test('the current CLI reads the history, while that of 0.6.0 proposes a move into a source', async () => {
    const folder = join(cluster.folder, 'config');
    mkdirSync(folder);
    const apply = async (files: Readonly<Record<string, string>>, ...args: string[]): Promise<void> => {
      for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, `${name}.yaml`), text);
      await cli(release.cli, 'apply', folder, '--documents', '--prefix', 'shop', '--prune', '--yes', ...args);
    };
    const many = Array.from({ length: 140 }, (_, at) => `k${at}: 1\n`).join('');
    await apply({ base: 'region: eu\n', dev: many, prod: 'host: db1\npool: 10\n' }, '--allow-split', '--message', 'Import');
    await apply({ dev: `${many}pool: 20\n`, prod: 'host: db1\npool: 20\n' }, '--message', 'More load');
    const addUser = async (name: string): ReturnType<typeof signIn> =>
      signIn(cluster, node, name, await cli(release.cli, 'users', 'add', name, '--role', 'editor'));
    reviewers = [await addUser('ann'), await addUser('bob')];
    await client.policies.put('shop/base', { sharedWith: ['shop/prod'] });
    await client.policies.put('shop/prod', { inherits: ['shop/base'] });
    await cli(release.cli, 'policy', 'set', 'shop', 'review.approvals=1');
    await apply({ base: 'region: eu\nhost: db1\n', prod: 'pool: 20\n' }, '--propose', '--message', 'Share the host');
    // This approval has to count after the upgrade.
    await approve('base', 1);
    before = await history();
    expect(before.timeline.map(({ parts }) => parts.length)).toEqual([1, 2, 4]);
    expect(await cli(CLI, 'history', 'shop')).toMatch(/pool in (dev|prod) and 1 more +More load/);
    expect(await cli(CLI, 'diff', 'shop', '--change', before.timeline[1]?.version ?? '')).toContain('\n-10\n+20\n');
  });

  test('a batch has at most 128 operations', async () => {
    await client.config.batch(fleet.namespace, puts('old', KEYS.slice(0, 128)));
    const cursor = String((await readAudit())['nextCursor']);
    auditPage = { cursor, items: (await readAudit(`&cursor=${cursor}`))['items'] };
    expect(auditPage.items).toHaveLength(50);
    expect(await capabilitiesOf(client)).toEqual({ batchOperationsMax: 128, hasChangeRecords: false });
  });
});

describe.runIf(HAS_RELEASE)('until the level rises', () => {
  beforeAll(async () => restart(node, PROGRAM));

  test('the limit of a batch stays', async () => {
    expect((await cluster.api(node, '/session')).json['capabilities']).toMatchObject({ batchOperationsMax: 128 });
    const request = { method: 'POST', body: puts('v', KEYS.slice(0, 129)) };
    for (const each of cluster.nodes) {
      const { json, text } = await cluster.api(each, `/namespaces/${fleet.namespace}/batch`, request);
      expect([json['code'], text]).toEqual(['invalid-body', expect.stringContaining('at most 128 operations')]);
    }
  });

  test('a change key is ignored, and a node can go back', async () => {
    expect((await client.config.put('other', 'k', { value: '1' })).meta.change).toBeUndefined();
    await untilHashesAgree();
    await restart(node, release.program);
    await client.config.put('other', 'k', { value: '2' });
    expect(await history()).toEqual(before);
  });
});

describe.runIf(HAS_RELEASE)('after the upgrade', () => {
  beforeAll(async () => {
    for (const each of cluster.nodes) await restart(each, PROGRAM);
    await untilLevel(CHANGES_LEVEL);
  });

  test('the history of 0.6.0 reads as before, and its move under review keeps its order', async () => {
    expect(await history()).toMatchObject(before);
    expect(await cli(CLI, 'history', 'shop')).toContain('pool 10 → 20 in prod');
    await cluster.makeLeader(cluster.node('n2'));
    expect((await client.config.put('other', 'k', { value: '3' })).meta.change).toMatch(CHANGE_ID);

    await cli(CLI, 'requests', 'edit', 'shop/prod', '1', '--description', 'See ticket');
    await approve('prod', 2);
    const early = client.changeRequests.publish({ namespace: 'shop/prod', number: 1 }, { iteration: 2 });
    await expect(early).rejects.toMatchObject({ code: 'request-state', message: expect.stringContaining('shop/base') as unknown });
    for (const namespace of ['shop/base', 'shop/prod']) {
      await cli(release.cli, 'requests', 'publish', namespace, '1');
      expect((await cli(CLI, 'get', 'shop/prod', 'host')).trim()).toBe('db1');
    }
    expect((await history()).timeline).toMatchObject([
      { parts: [{ namespace: 'shop/prod' }, { namespace: 'shop/base' }] },
      ...before.timeline,
    ]);
    await untilHashesAgree();
  });

  test('the CLI of 0.6.0 reverts and restores', async () => expect(await undo(release.cli, 'new')).toMatchObject(UNDONE));

  test('audit cursors stay valid, and a hold has all keys of a full batch', async () => {
    const { namespace } = fleet;
    expect(await capabilitiesOf(fleet.client)).toMatchObject({ batchOperationsMax: FULL });
    await client.config.batch(namespace, puts('good'));
    expect((await readAudit(`&cursor=${auditPage.cursor}`))['items']).toMatchObject(auditPage.items as object);

    await client.policies.put(namespace, { rollout: { paceWrites: true } });
    for (const _ of [0, 1]) fleet.spawn('run', RUN);
    await until('both have confirmed their values', async () => {
      const { readers } = (await client.readers.list(namespace, { key: 'K0' })).data;
      return readers.filter(({ revision }) => revision === 3).length === 2;
    });
    await client.config.batch(namespace, puts('bad'));
    const hold = await until('one is held back', async () => {
      const { counts, holds } = (await client.restarts.status({ namespace })).data;
      return counts.held === 1 && holds[0];
    });
    expect(hold.keys?.length).toBe(FULL);
    await client.config.put(namespace, `K${FULL - 1}`, { value: 'fixed' });
    await until('it has the fix', () => fleet.starts.includes(`${FULL} good ${FULL - 1} bad 1 fixed`));
  });
});
