import { describe, expect, test } from 'vitest';
import { MemoryDisk } from '../../log/testing/memory-device.ts';
import { MemoryLogStore } from '../../log/testing/memory-log-store.ts';
import type { Entry, ProgressStatus } from '../../raft/types.ts';
import { CHECKPOINT_LIMITS, Checkpointer, type CheckpointerOptions, type CheckpointSubject } from '../../node/snapshots/checkpoints.ts';
import { type CompactedReplica, LOG_TAIL_LIMITS, LogCompactor } from './log-compactor.ts';
import { GENESIS } from './genesis.ts';
import { appendDurably } from './open-group.ts';
import type { Logger } from '../../node/runtime.ts';
import { StateWriteError } from '../../state/errors.ts';

const confState = { voters: ['n1@0'], learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false };
const CONTACT_MS = 3_000;
const limits = { ...CHECKPOINT_LIMITS, ...LOG_TAIL_LIMITS, walBytes: 1, tailEntries: 2 };

function entriesOf(term: number, from: number, to: number): Entry[] {
  return Array.from({ length: to - from + 1 }, (_, offset) => ({ term, index: from + offset, type: 'normal', data: new Uint8Array(0) }));
}

async function logTo(last: number): Promise<MemoryLogStore> {
  const log = MemoryLogStore.open(new MemoryDisk((task) => queueMicrotask(task)));
  await appendDurably(log, {
    group: 'default',
    hardState: { term: 2, vote: null, commit: 1 },
    snapshot: { ...GENESIS, confState },
    entries: entriesOf(2, 2, last),
  });
  return log;
}

const IN_STEP: ProgressStatus = {
  state: 'replicate',
  match: 0,
  next: 1,
  recentActive: true,
  paused: false,
  pendingSnapshot: 0,
  inflightMessages: 0,
  learner: false,
};

type Mutable<T> = { -readonly [key in keyof T]: T[key] };

type Replica = CheckpointSubject & CompactedReplica;

/** Connects a checkpointer and a log compactor as the host does. */
function checkpointer(
  log: MemoryLogStore,
  { limits: own = limits, ...options }: Partial<Omit<CheckpointerOptions, 'limits'>> & { readonly limits?: typeof limits } = {},
): { readonly run: (replica: Replica, nowMs: number) => void; readonly completed: number } {
  const compactor = new LogCompactor(log, own, CONTACT_MS);
  let checked: Replica | null = null;
  const point = new Checkpointer({
    limits: own,
    logger: () => undefined,
    resume: (_group, run) => run(),
    completed: (_group, index, nowMs) => checked !== null && compactor.compact(checked, index, nowMs),
    ...options,
  });
  return {
    run: (replica, nowMs) => {
      checked = replica;
      compactor.trackFollowers(replica, nowMs);
      point.run(replica, nowMs);
    },
    get completed() {
      return point.completed;
    },
  };
}

/** The parts of a replica that a checkpoint needs. */
function replicaAt(term: number, index: number, followers: readonly Partial<ProgressStatus>[] = []): Replica {
  const progress = new Map(followers.map((follower, at) => [`n${at + 2}@0`, { ...IN_STEP, ...follower }]));
  return {
    group: 'default',
    serving: true,
    machine: { path: null, applied: () => ({ term, index }), walBytes: () => 100, checkpoint: () => index, confState: () => confState },
    applying: { setPaused: () => undefined },
    raft: { progress: followers.length === 0 ? null : progress },
    status: () => ({ progress: followers.length === 0 ? null : progress, lastIndex: index }),
  };
}

test('the state of an idle group is checked once, and again after the next entry', async () => {
  const point = checkpointer(await logTo(12), { limits: { ...CHECKPOINT_LIMITS, ...LOG_TAIL_LIMITS, intervalMs: 1e9 } });
  let checks = 0;
  const countingReplica = (index: number): Replica => {
    const replica = replicaAt(2, index);
    return { ...replica, machine: { ...replica.machine, walBytes: () => (checks += 1) } };
  };
  for (let tick = 0; tick < 10; tick += 1) point.run(countingReplica(10), tick);
  expect(checks).toBe(1);
  point.run(countingReplica(11), 11);
  expect(checks).toBe(2);
});

test('the write-ahead log is synced in pieces while it grows, one at a time, and from its beginning after a checkpoint', async () => {
  let [index, bytes] = [10, 0];
  const synced: [string, number][] = [];
  const ends: ((error?: Error) => void)[] = [];
  const failures: unknown[] = [];
  const point = new Checkpointer({
    limits: { ...CHECKPOINT_LIMITS, walBytes: 8 * 1024 * 1024, aheadBytes: 1e9 },
    logger: () => undefined,
    syncWal: (path) =>
      new Promise((resolve, reject) => {
        synced.push([path, bytes]);
        ends.push((error) => (error === undefined ? resolve() : reject(error)));
      }),
    resume: (_group, run) => {
      try {
        run();
      } catch (error) {
        failures.push(error);
      }
    },
    completed: () => undefined,
  });
  const replica = replicaAt(2, 10);
  const applied = (): { term: number; index: number } => ({ term: 2, index });
  const machine = { ...replica.machine, path: 'state.db', applied, walBytes: () => bytes };
  // Callbacks of a promise run before the next task.
  const task = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve));
  const grow = async (to: number): Promise<void> => {
    [index, bytes] = [index + 1, to];
    point.run({ ...replica, machine }, index);
    await task();
  };
  const end = async (error?: Error): Promise<void> => {
    ends.shift()?.(error);
    await task();
  };
  const MB = 1024 * 1024;
  await grow(0.4 * MB);
  await grow(1 * MB);
  await grow(2 * MB);
  await end();
  await grow(3 * MB);
  await end();
  await grow(3.4 * MB);
  expect(synced).toEqual([
    ['state.db', 1 * MB],
    ['state.db', 3 * MB],
  ]);
  await grow(9 * MB);
  expect(point.completed).toBe(1);
  await grow(0.6 * MB);
  expect(synced.at(-1)).toEqual(['state.db', 0.6 * MB]);
  expect(failures).toEqual([]);
  await end(new Error('EIO'));
  expect(failures).toEqual([expect.any(StateWriteError)]);
});

describe('the log behind a checkpoint', () => {
  test('is compacted, up to its tail', async () => {
    const log = await logTo(12);
    checkpointer(log).run(replicaAt(2, 10), 0);
    expect(log.group('default').base()).toMatchObject({ term: 2, index: 8 });
  });

  test.each<[string, Partial<ProgressStatus>, number]>([
    ['from where a follower in contact is', { match: 20 }, 20],
    ['from where the copy is that a follower is being sent', { match: 3, state: 'snapshot', pendingSnapshot: 25 }, 25],
    ['from where a copy is whose receiver is not heard', { match: 3, state: 'snapshot', pendingSnapshot: 25, recentActive: false }, 25],
    ['for nobody further than so many entries', { match: 3, state: 'snapshot', pendingSnapshot: 4 }, 10],
  ])('is kept %s', async (_what, follower, base) => {
    const log = await logTo(50);
    checkpointer(log, { limits: { ...limits, followerEntriesMax: 40 } }).run(replicaAt(2, 50, [follower]), 0);
    expect(log.group('default').base().index).toBe(base);
  });

  test('is retained for a recently active follower, though the core has just reset its activity, but not for a disconnected one', async () => {
    const log = await logTo(50);
    const point = checkpointer(log, { limits: { ...limits, intervalMs: 0 } });
    const follower = { match: 20 };
    point.run(replicaAt(2, 50, [follower]), 0);
    for (const [nowMs, base] of [
      [CONTACT_MS, 20],
      [CONTACT_MS + 1, 48],
    ] as const) {
      point.run(replicaAt(2, 50, [{ ...follower, recentActive: false }]), nowMs);
      expect(log.group('default').base().index).toBe(base);
    }
  });

  test('has a tail of at most 64 MiB, however few entries that is', async () => {
    const log = await logTo(10);
    const data = new Uint8Array(2 ** 20);
    for (const entry of entriesOf(2, 11, 90)) await appendDurably(log, { group: 'default', entries: [{ ...entry, data }] });
    new LogCompactor(log, { ...limits, tailEntries: 1000 }, CONTACT_MS).compact(replicaAt(2, 90), 90, 0);
    expect(log.group('default').base().index).toBe(26);
  });

  test('is bounded in bytes, but kept for a follower that has to catch up with what was written during its snapshot', async () => {
    const log = await logTo(10);
    const data = new Uint8Array(2 ** 20);
    for (const entry of entriesOf(2, 11, 90)) await appendDurably(log, { group: 'default', entries: [{ ...entry, data }] });
    const point = checkpointer(log, { limits: { ...limits, intervalMs: 0, followerEntriesMax: 1000 } });
    const baseWith = (...followers: readonly Partial<ProgressStatus>[]): number => {
      point.run(replicaAt(2, 90, followers), 0);
      return log.group('default').base().index;
    };
    expect(baseWith({ state: 'snapshot', pendingSnapshot: 10 })).toBe(10);
    expect(baseWith({ state: 'probe' })).toBe(10);
    expect(baseWith({ match: 12 })).toBe(12);
    expect(baseWith({ match: 90 }, { match: 12 })).toBe(26);
  });

  test('is bounded in bytes during a snapshot too while the disk is short', async () => {
    const log = await logTo(10);
    const data = new Uint8Array(2 ** 20);
    for (const entry of entriesOf(2, 11, 90)) await appendDurably(log, { group: 'default', entries: [{ ...entry, data }] });
    const compactor = new LogCompactor(log, { ...limits, followerEntriesMax: 1000 }, CONTACT_MS);
    for (const follower of [{ state: 'snapshot', pendingSnapshot: 10 }, { match: 10 }] as const) {
      const replica = replicaAt(2, 90, [follower]);
      compactor.trackFollowers(replica, 0);
      compactor.compact(replica, 90, 0, 'disk-short');
      expect(log.group('default').base().index).toBe(26);
    }
  });

  test('is retained by a new leader for all followers, until it knows which are active', async () => {
    const log = await logTo(50);
    checkpointer(log).run(replicaAt(2, 50, [{ match: 20, recentActive: false }]), 0);
    expect(log.group('default').base().index).toBe(20);
  });

  test('is left alone while the mark of an installed copy waits for the disk', async () => {
    const shorter = await logTo(5);
    checkpointer(shorter).run(replicaAt(3, 20), 0);
    expect(shorter.group('default').base().index).toBe(1);

    const divergent = await logTo(30);
    checkpointer(divergent).run(replicaAt(3, 20), 0);
    expect(divergent.group('default').base().index).toBe(1);
  });
});

describe('a large checkpoint', () => {
  /** A replica whose write-ahead log is copied by another thread. The test ends each copy. */
  async function large(logger: Logger = () => undefined): Promise<{
    readonly log: MemoryLogStore;
    readonly point: ReturnType<typeof checkpointer>;
    readonly replica: Mutable<Replica>;
    readonly events: string[];
    /** @param left bytes of write-ahead log that remain after the copy */
    readonly copied: (error?: Error, left?: number) => Promise<void>;
  }> {
    let bytes = 100;
    const log = await logTo(12);
    const events: string[] = [];
    const copies: ((error?: Error) => void)[] = [];
    const backgroundCheckpoint = (): Promise<void> =>
      new Promise((resolve, reject) => {
        events.push('copy');
        copies.push((error) => (error === undefined ? resolve() : reject(error)));
      });
    const point = checkpointer(log, { limits: { ...limits, walBytes: 50, aheadBytes: 50, restBytes: 10 }, backgroundCheckpoint, logger });
    const replica = replicaAt(2, 10);
    const checkpoint = (): number => {
      events.push('checkpoint');
      return 10;
    };
    return {
      log,
      point,
      events,
      replica: {
        ...replica,
        machine: { ...replica.machine, checkpoint, walBytes: () => bytes },
        applying: { setPaused: (reason, held) => void events.push(held ? `hold for ${reason}` : 'go on') },
      },
      copied: async (error, left = 20) => {
        bytes = left;
        copies.shift()?.(error);
        // Callbacks of the promise run before the next task.
        await new Promise((resolve) => void setImmediate(resolve));
      },
    };
  }

  test('is copied by another thread, the rest while committed entries wait, and only then compacts the log', async () => {
    const { log, point, replica, events, copied } = await large();
    for (let tick = 0; tick < 3; tick += 1) point.run(replica, tick);
    expect(events).toEqual(['copy']);
    await copied();
    point.run(replica, 3);
    expect(events).toEqual(['copy', 'hold for checkpoint', 'copy']);
    expect(log.group('default').base().index).toBe(1);
    await copied();
    expect(events).toEqual(['copy', 'hold for checkpoint', 'copy', 'go on', 'checkpoint']);
    expect(log.group('default').base().index).toBe(8);
    expect(point.completed).toBe(1);
  });

  test('does not pause applying if the other thread has left little', async () => {
    const { point, replica, events, copied } = await large();
    point.run(replica, 0);
    await copied(undefined, 10);
    expect(events).toEqual(['copy', 'go on', 'checkpoint']);
    expect(point.completed).toBe(1);
  });

  test('is put off while more is written than another thread can copy, but not for ever', async () => {
    const { point, replica, events, copied } = await large();
    let nowMs = 0;
    const attempt = async (left: number): Promise<void> => {
      point.run(replica, (nowMs += 1000));
      await copied(undefined, 100);
      await copied(undefined, left);
    };
    await attempt(100);
    await attempt(100);
    expect([point.completed, events.includes('checkpoint')]).toEqual([0, false]);
    await attempt(0);
    expect(point.completed).toBe(1);

    const busy = await large();
    for (let tries = 1; tries <= 30 && busy.point.completed === 0; tries += 1) {
      busy.point.run(busy.replica, tries * 1000);
      await busy.copied(undefined, 100);
      await busy.copied(undefined, 100);
    }
    expect(busy.point.completed).toBe(1);
  });

  test('is made all the same when the other thread fails', async () => {
    const logged: unknown[] = [];
    const { point, replica, events, copied } = await large((_level, event, fields) => void logged.push([event, fields]));
    point.run(replica, 0);
    await copied(new Error('it has ended'));
    expect(logged).toEqual([['checkpoint-not-copied-ahead', { group: 'default', reason: 'it has ended' }]]);
    expect(events).toEqual(['copy', 'go on', 'checkpoint']);
    expect(point.completed).toBe(1);
  });

  test('keeps committed entries waiting for a second at most', async () => {
    const { point, replica, events, copied } = await large();
    point.run(replica, 0);
    await copied();
    for (const nowMs of [100, 1099]) point.run(replica, nowMs);
    expect(events.at(-1)).toBe('copy');
    point.run(replica, 1100);
    expect(events.at(-1)).toBe('go on');
  });

  test.each<[string, (replica: Mutable<Replica>) => void]>([
    ['was taken out of service', (replica) => (replica.serving = false)],
    ['has received another state', (replica) => (replica.machine = { ...replica.machine })],
  ])('is abandoned if the replica %s meanwhile', async (_what, change) => {
    const { point, replica, events, copied } = await large();
    point.run(replica, 0);
    change(replica);
    await copied();
    expect(events).toEqual(['copy', 'go on']);
  });
});

test('a checkpoint that a reader kept from completing is tried again every second', async () => {
  const point = checkpointer(await logTo(12), { limits: { ...limits, walBytes: 90 } });
  const replica = replicaAt(2, 10);
  let tries = 0;
  const held = {
    ...replica,
    machine: { ...replica.machine, walBytes: () => (tries === 0 ? 100 : 10), checkpoint: () => ((tries += 1) < 3 ? null : 10) },
  };
  const at = [0, 100, 999, 1000, 1999, 2000, 3000].map((nowMs) => {
    point.run(held, nowMs);
    return tries;
  });
  expect([at, point.completed]).toEqual([[1, 1, 1, 2, 2, 3, 3], 1]);
});
