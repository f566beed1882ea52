/**
 * Recoveries from a disk that lacks one side of a move. The survivor has received three moves and applied none, so truncating its logs
 * gives every step at which it could have been cut off.
 */
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { FileLogStore } from '../../server/log/file-log-store.ts';
import type { Entry } from '../../server/raft/types.ts';
import { appendDurably } from '../../server/replica/loop/open-group.ts';
import { decodeCommand } from '../../server/state/codec.ts';
import { confman } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { changeRegistry, movesEnd } from '../cluster/registry.ts';
import { until } from '../../testing/harness/until.ts';

const LOST = 'version-lost-in-restore';
let cluster: RealCluster;
let survivor: NodeProcess;
let saved: string;
const tokens = new Map<string, string>();

beforeAll(async () => {
  cluster = await RealCluster.prepare({ nodes: 2, joining: 1 });
  const voter = cluster.node('n1');
  survivor = cluster.node('n2');
  const route = async (prefix: string, group: string): Promise<void> => {
    await changeRegistry(cluster, '/routes', 'PUT', { prefix, group });
    await movesEnd(cluster, voter);
  };
  const survivorHas = async (index: 'appliedIndex' | 'lastIndex'): Promise<unknown> =>
    until(`the survivor's ${index} is current`, async () =>
      (await cluster.status(voter)).groups.every(
        ({ id, commitIndex, members }) => id === 'lost' || members.find(({ node }) => node === 'n2')?.[index] === commitIndex,
      ),
    );
  voter.start();
  await cluster.ready([voter]);
  await cluster.addReadReplica(voter, survivor);
  await changeRegistry(cluster, '/groups', 'POST', { id: 'kept' });
  await changeRegistry(cluster, '/groups', 'POST', { id: 'lost', members: ['n1'] });
  await route('out', 'lost');
  await route('in', 'kept');
  for (const namespace of ['out', 'in', 'both']) tokens.set(namespace, (await cluster.put(voter, namespace, 'k', 'v')).token);
  await route('marker', 'kept');
  await survivorHas('appliedIndex');

  await cluster.lab(survivor, { holdApply: true });
  await route('both', 'kept');
  tokens.set('moved', (await cluster.put(voter, 'both', 'k', 'moved')).token);
  await route('in', 'lost');
  await route('out', 'kept');
  for (const namespace of ['marker', 'rest']) await cluster.put(voter, namespace, 'k', 'end');
  await survivorHas('lastIndex');
  await Promise.all(cluster.nodes.map(async (node) => node.kill()));
  saved = join(cluster.folder, 'saved');
  cpSync(survivor.spec.data, saved, { recursive: true });
});
afterAll(async () => cluster.stop());

/** Gives the survivor its saved disk, with each log ending before the last command of a type, or an earlier one (`type-1`, `type-2`). */
async function truncateBefore(cuts: Readonly<Record<string, string>>): Promise<void> {
  await survivor.wipe();
  cpSync(saved, survivor.spec.data, { recursive: true });
  rmSync(join(survivor.spec.data, 'log'), { recursive: true });
  const [whole, cut] = [FileLogStore.open(join(saved, 'log')), FileLogStore.open(join(survivor.spec.data, 'log'))];
  for (const [group, before] of Object.entries(cuts)) {
    const log = whole.group(group);
    const all = log.entries(log.firstIndex(), log.lastIndex() + 1, Infinity) as readonly Entry[];
    const [command, skipped = 0] = before.split(/-(?=\d)/);
    const named = all.filter(({ type, data }) => type === 'normal' && data.length > 0 && decodeCommand(data).command.body.type === command);
    const end = named.at(-1 - Number(skipped))?.index ?? Number.NaN;
    expect(end).toBeGreaterThan(0);
    await appendDurably(cut, { group, snapshot: log.base() });
    await appendDurably(cut, {
      group,
      hardState: { ...log.hardState(), commit: end - 1 },
      entries: all.filter(({ index }) => index < end),
    });
  }
  for (const log of [whole, cut]) log.close();
}

async function startSurvivor(): Promise<void> {
  survivor.start();
  onTestFinished(async () => survivor.kill());
  await until('it is healthy', async () => (await cluster.status(survivor)).cluster.verdict === 'healthy');
  await until('no move runs', async () => !(await cluster.api(survivor, '/cluster/registry')).text.includes('announced'));
}

/** Commands over all groups fail unless exactly one group keeps each namespace. */
async function expectWhole(): Promise<void> {
  const env = { CONFMAN_ENDPOINT: survivor.url, CONFMAN_KEY: cluster.adminKey, XDG_STATE_HOME: survivor.spec.data };
  for (const args of [['ls'], ['audit'], ['backup', join(survivor.spec.data, 'next.confman-backup')]])
    expect(await confman(args, env)).toMatchObject({ code: 0 });
}

// `in` moves from `kept` to `lost`, and then `out` the other way.
test.each([
  { default: 'flip-move-1', kept: 'fence-range', in: 'v', out: LOST },
  { default: 'flip-move-1', kept: 'release-range', in: 'v', out: LOST },
  { default: 'flip-move-1', kept: 'import-rows', in: LOST, out: LOST },
  { default: 'change-routes', kept: 'release-range', in: 'v', out: LOST },
  { default: 'flip-move', kept: 'own-range', in: LOST, out: LOST },
  { default: 'flip-move', kept: 'write', in: LOST, out: 'v' },
  { default: 'write', kept: 'fence-range', in: 'v', out: LOST },
  { default: 'write', kept: 'own-range', in: LOST, out: LOST },
])('default ends before $default, and the other survivor before $kept', async ({ default: main, kept, ...expected }) => {
  await truncateBefore({ default: main, kept });
  const done = await confman(['recover', '--data', survivor.spec.data, '--yes', '--recreate-empty', 'lost']);
  expect(done.code, done.err).toBe(0);
  for (const [prefix, outcome] of Object.entries(expected)) if (outcome === LOST) expect(done.err).toContain(`prefix ${prefix}`);
  await startSurvivor();

  for (const [namespace, outcome] of Object.entries(expected)) {
    const { code, json } = await cluster.get(survivor, namespace, 'k', { 'x-confman-min-version': tokens.get(namespace) ?? '' });
    expect([namespace, json['value'] ?? code]).toEqual([namespace, outcome]);
    expect((await cluster.get(survivor, namespace, 'k')).status).toBe(outcome === LOST ? 404 : 200);
    expect((await cluster.put(survivor, namespace, 'next', 'v')).status).toBe(201);
  }
  await expectWhole();
});

// `both` moves from `default` to `kept`, which are both on the disk.
test.each([
  { default: 'change-routes-2', kept: 'own-range-1', disagrees: false, value: 'v' },
  { default: 'flip-move-2', kept: 'own-range-1', disagrees: false, value: 'v' },
  { default: 'fence-range', kept: 'own-range-1', disagrees: false, value: 'v' },
  { default: 'change-routes-2', kept: 'fence-range', disagrees: true, value: 'v' },
  { default: 'fence-range', kept: 'fence-range', disagrees: true, value: 'v' },
  { default: 'flip-move-1', kept: 'own-range-1', disagrees: true, value: undefined },
])('a move between survivors: default ends before $default, and the other before $kept', async ({ default: main, kept, ...expected }) => {
  await truncateBefore({ default: main, kept });
  const recover = async (groups: string): ReturnType<typeof confman> =>
    confman(['recover', '--data', survivor.spec.data, '--yes', '--recreate-empty', groups]);
  const refused = await recover(expected.disagrees ? 'lost' : 'lost,kept');
  const advice = expected.disagrees ? /nothing was changed.*disagree.*restore a backup.*--recreate-empty lost,kept/s : /does not lack kept/;
  expect([refused.code, refused.err]).toEqual([1, expect.stringMatching(advice)]);
  expect(await recover(expected.disagrees ? 'lost,kept' : 'lost')).toMatchObject({ code: 0 });
  await startSurvivor();
  expect((await cluster.get(survivor, 'both', 'k', { 'x-confman-min-version': tokens.get('moved') ?? '' })).code).toBe(LOST);
  expect((await cluster.get(survivor, 'both', 'k')).json['value']).toBe(expected.value);
  expect((await cluster.put(survivor, 'both', 'next', 'v')).status).toBe(201);
  await expectWhole();
});

test('a disk is refused if its registry has not heard of a move that another group has finished', async () => {
  await truncateBefore({ default: 'change-routes', kept: 'write' });
  const refused = await confman(['recover', '--data', survivor.spec.data, '--yes', '--recreate-empty', 'lost']);
  expect([refused.code, refused.err]).toEqual([1, expect.stringMatching(/nothing was changed.*disagree.*restore a backup/s)]);
});
