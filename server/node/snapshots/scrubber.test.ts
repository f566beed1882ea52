import { cpSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { ClusterStatus } from '../../../lib/contract/cluster.ts';
import { copyTo, verifySnapshot } from '../../state/snapshot.ts';
import { SqliteStateMachine } from '../../state/sqlite-state-machine.ts';
import { GENESIS, TestLog, put, write } from '../../state/testing/harness.ts';
import type { CommandBody } from '../../state/types.ts';
import type { ReplicaView } from '../node-services.ts';
import { SnapshotSpaceError } from './snapshot-thread-client.ts';
import { FileStateStorage } from './file-state-storage.ts';
import { Scrubber } from './scrubber.ts';

const purge = (revision: number): CommandBody => ({
  type: 'purge-values',
  id: revision,
  oldestId: revision,
  isLast: true,
  target: { namespace: 'shop', key: 'k', revisions: [revision] },
  rows: [],
});

/** A node with one state in files, in which a purge has made a scrub due. `world.at` is called at each step of the scrub. */
function purgedNode() {
  const root = mkdtempSync(join(tmpdir(), 'confman-scrub-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const dir = join(root, 'state');
  mkdirSync(dir);
  const world = { freeBytes: 2 ** 40, others: [] as object[], awaited: null as string | null, at: (_step: string): unknown => undefined };
  const step = async <T>(name: string, work: () => T): Promise<T> => {
    await world.at(name);
    return work();
  };
  const copies = {
    copy: async (from: string, to: string) => step('copy', () => copyTo(from, to)),
    verify: async (path: string) => step('verify', () => verifySnapshot(path)),
    backup: () => expect.unreachable(),
  };
  const storage = new FileStateStorage(dir, copies);
  storage.create(GENESIS.identity, { position: { term: 0, index: 0 }, voters: GENESIS.members, level: 5 });
  const { machine } = storage.open('default')!;
  const log = Object.assign(new TestLog(), { level: 5 });
  const run = (body: CommandBody) => machine.apply([log.command(body)]);
  for (const value of ['secret-1', 'secret-2', 'public']) run(write('shop', [put('k', value.repeat(2000))]));
  run(purge(1));
  let [next, ended] = [(): void => undefined, (): void => undefined];
  const scrubber = new Scrubber({
    self: 'n2',
    node: () => ({
      groups: {
        groups: () => ['default'],
        machine: () => machine,
        view: () => ({ condition: 'ok' }) as ReplicaView,
        quarantine: () => expect.unreachable(),
      },
      log: { dropThrough: async () => step('drop', () => world.awaited), erase: async () => step('erase', () => undefined) },
    }),
    storage,
    status: async () => ({ nodes: world.others }) as unknown as ClusterStatus,
    freeBytes: () => world.freeBytes,
    reserveBytes: 2 ** 20,
    switched: () => void world.at('switch'),
    fatal: () => expect.unreachable(),
    runtime: {
      after: (_ms, round) => {
        next = round;
        ended();
        return () => undefined;
      },
    },
    logger: () => undefined,
    signal: new AbortController().signal,
  });
  return {
    root,
    dir,
    world,
    machine,
    copies,
    run,
    round: async () => {
      await new Promise<void>((resolve) => {
        ended = resolve;
        next();
      });
      return scrubber.report();
    },
    has: (text: string) => readdirSync(dir).some((name) => readFileSync(join(dir, name)).includes(text)),
    /** Hash of a replica that has applied the same log without a scrub. */
    expectedHash: () => {
      const other = SqliteStateMachine.open(':memory:', { create: { ...GENESIS, level: 5 } });
      other.apply(log.entries);
      return other.hash();
    },
  };
}

test('writes go on during every step, and a crash at any of them leaves a complete state whose scrub is still due', async () => {
  const node = purgedNode();
  const crashes = new Map<string, string>();
  node.world.at = (step) => {
    node.run(write('shop', [put(step, 'written meanwhile')]));
    cpSync(node.dir, join(node.root, step), { recursive: true });
    crashes.set(step, node.expectedHash());
  };
  expect(node.has('secret-1')).toBe(true);
  expect(await node.round()).toMatchObject({ scrub: 'done', scrubbed: { default: 4 } });
  expect([node.has('secret-1'), node.machine.hash()]).toEqual([false, node.expectedHash()]);
  expect([...crashes.keys()]).toEqual(['copy', 'verify', 'switch', 'drop', 'erase']);
  node.world.at('end');
  for (const [step, hash] of crashes) {
    const restarted = new FileStateStorage(join(node.root, step), node.copies);
    expect([restarted.open('default')?.machine.hash(), restarted.scrubbedIndex('default')]).toEqual([hash, step === 'end' ? 4 : 0]);
    expect(readdirSync(join(node.root, step)).filter((name) => name.endsWith('.db'))).toHaveLength(1);
  }
});

test('a purge during the copy gets a scrub of its own', async () => {
  const node = purgedNode();
  node.world.at = (step) => step === 'verify' && node.machine.applied().index === 4 && node.run(purge(2));
  expect([(await node.round()).scrub, node.has('secret-2')]).toEqual(['queued', true]);
  expect([(await node.round()).scrub, node.has('secret-2')]).toEqual(['done', false]);
});

test('a scrub reports what it waits for, and resumes', async () => {
  const { world, round, machine, dir, has } = purgedNode();
  const [hash, files] = [machine.hash(), readdirSync(dir)];
  world.freeBytes = 2 ** 20;
  expect(await round()).toMatchObject({ scrub: 'blocked', detail: expect.stringContaining('1 MiB are free') as unknown });
  Object.assign(world, { freeBytes: 2 ** 30, others: [{ id: 'n1', ageMs: 0, encryption: { scrub: 'queued' } }] });
  expect(await round()).toMatchObject({ scrub: 'queued', detail: 'it waits for its turn after n1' });
  world.others = [
    { id: 'n0', ageMs: 900, encryption: { scrub: 'copying' } },
    { id: 'n1', ageMs: 0, encryption: { scrub: 'blocked' } },
    { id: 'n3', ageMs: 0, encryption: { scrub: 'queued' } },
  ];
  world.at = (step) => step === 'verify' && Promise.reject(new SnapshotSpaceError('disk is full'));
  expect(await round()).toMatchObject({ scrub: 'blocked', detail: expect.stringContaining('disk is full') as unknown });
  expect(readdirSync(dir)).toEqual(files);
  Object.assign(world, { at: () => undefined, awaited: 'a follower' });
  expect(await round()).toEqual({ scrub: 'cleaning-log', detail: 'it waits for a follower', scrubbed: { default: 0 } });
  world.awaited = null;
  expect([(await round()).scrub, has('secret-1'), machine.hash()]).toEqual(['done', false, hash]);
});
