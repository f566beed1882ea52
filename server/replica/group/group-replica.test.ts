import { describe, expect, test } from 'vitest';
import { HybridClock } from '../../clock/hlc.ts';
import { MemoryDisk } from '../../log/testing/memory-device.ts';
import { MemoryLogStore } from '../../log/testing/memory-log-store.ts';
import type { GroupWrite } from '../../log/types.ts';
import { encodeCommand, readLevel, readStamp } from '../../state/codec.ts';
import { COMMAND_LEVEL_MAX } from '../../../lib/contract/command-levels.ts';
import { SqliteStateMachine } from '../../state/sqlite-state-machine.ts';
import type { Message } from '../../raft/types.ts';
import type { Stamp } from '../../state/types.ts';
import { GENESIS } from '../loop/genesis.ts';
import { GroupReplica } from './group-replica.ts';
import type { Proposal } from '../../node/proposal-queue.ts';
import type { Runtime } from '../../node/runtime.ts';
import type { StateStorage } from '../../node/snapshots/state-storage.ts';
import { frozenRuntime } from '../testing/frozen-runtime.ts';
import { ClockReserve } from '../../node/clock-reserve.ts';
import { Stamper } from '../../node/stamper.ts';

const SELF = 'n1@0';
const AHEAD: Stamp = { ms: 9_000_000_000_000, counter: 7, node: 'n2' };
const confState = { voters: [SELF], learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false };
const command = encodeCommand({
  level: 1,
  actor: { keyId: 'k', name: 'k' },
  requestId: 'r',
  idempotency: null,
  body: { type: 'put-namespace', namespace: 'app', description: null, owner: null },
});

/** A storage that copies nothing, because these tests need no copies. */
const storage: StateStorage = {
  open: () => null,
  create: () => undefined,
  remove: () => undefined,
  setAside: () => undefined,
  asideNote: () => null,
  updateAside: () => undefined,
  copy: () => Promise.reject(new Error('no copies here')),
  stage: () => Promise.reject(new Error('no copies here')),
  install: () => {
    throw new Error('no copies here');
  },
};

interface OpenLog {
  readonly log: MemoryLogStore;
  /** Makes a write durable before it returns. */
  append(write: GroupWrite): void;
}

/** A log with one entry beyond what is applied, stamped by another node whose clock is far ahead. */
function openLog(): OpenLog {
  const tasks: (() => void)[] = [];
  const log = MemoryLogStore.open(new MemoryDisk((task) => void tasks.push(task)));
  const stamped = encodeCommand(
    {
      level: 1,
      actor: { keyId: 'k', name: 'k' },
      requestId: 'r',
      idempotency: null,
      body: { type: 'put-namespace', namespace: 'old', description: null, owner: null },
    },
    AHEAD,
  );
  const write: GroupWrite = {
    group: 'default',
    hardState: { term: 2, vote: null, commit: 1 },
    snapshot: { ...GENESIS, confState },
    entries: [{ term: 2, index: 2, type: 'normal', data: stamped }],
  };
  const fail = (error: Error): never => {
    throw error;
  };
  const append = (next: GroupWrite): void => {
    log.append([next], () => undefined, fail);
    for (let task = tasks.shift(); task !== undefined; task = tasks.shift()) task();
  };
  append(write);
  return { log, append };
}

type Writes = { readonly number: number; readonly write: GroupWrite | null }[];

/** A replica of a group with these voters, whose writes go to `writes`, and its state. */
function replicaOf(
  voters: readonly string[],
  log: MemoryLogStore,
  writes: Writes,
  parts: { readonly runtime?: Runtime; readonly awaited?: () => boolean; readonly send?: (messages: readonly Message[]) => void } = {},
) {
  const machine = SqliteStateMachine.open(':memory:', {
    create: {
      identity: { group: 'default', clusterId: 'c0c0c0c0', lineages: [{ id: '11110000', forkIndex: null }] },
      confState: { ...confState, voters },
      members: [],
      position: GENESIS,
    },
  });
  const nothing = (): void => undefined;
  const replica = new GroupReplica({
    group: 'default',
    self: SELF,
    runtime: parts.runtime ?? frozenRuntime,
    log: log.group('default'),
    state: { machine, generation: 1, installedAt: null },
    storage,
    timing: { electionTicks: 3, heartbeatTicks: 1, tickIntervalMs: 100 },
    stamper: new Stamper(new HybridClock(), new ClockReserve({ ms: 0, save: () => undefined }), 'n1'),
    logger: nothing,
    callbacks: {
      send: parts.send ?? nothing,
      sendSnapshot: nothing,
      write: (number, write) => void writes.push({ number, write }),
      forward: nothing,
      reopened: nothing,
      membersChanged: nothing,
      roleChanged: nothing,
      awaited: parts.awaited ?? (() => false),
      wake: nothing,
    },
  });
  return { replica, machine };
}

/**
 * Makes a replica that is alone in its group and was elected while the proposals waited, without a tick of its clock. Returns it with the
 * commands that it logged.
 */
function elected(proposals: readonly Proposal[]): { readonly replica: GroupReplica; readonly logged: readonly Uint8Array[] } {
  const { log, append } = openLog();
  const writes: Writes = [];
  const { replica, machine } = replicaOf([SELF], log, writes);
  for (const proposal of proposals) replica.propose(proposal);
  const logged: Uint8Array[] = [];
  for (let turn = 0; turn < 20; turn += 1) {
    replica.drain(false);
    replica.collect();
    for (const { number, write } of writes.splice(0)) {
      if (write !== null) append(write);
      for (const { data } of write?.entries ?? []) if (data.byteLength > 0) logged.push(data);
      replica.onPersisted(number, 1);
    }
  }
  machine.close();
  return { replica, logged };
}

const proposal = (bytes: Uint8Array, settle: Proposal['settle'] = () => undefined): Proposal => ({
  bytes,
  deadlineMs: 1e9,
  forward: 'always',
  frees: false,
  forwarded: false,
  settle,
});

test('the only voter leads at once', () => {
  expect(elected([]).replica.status()).toMatchObject({ role: 'leader', term: 3 });
});

describe('a new leader', () => {
  test('stamps above its unapplied log, even a proposal that was waiting when it was elected', () => {
    expect(elected([proposal(command)]).logged.map(readStamp)).toEqual([{ ms: AHEAD.ms, counter: AHEAD.counter + 1, node: 'n1' }]);
  });

  test('proposes nothing above the level of the cluster', () => {
    const above = Uint8Array.from(command);
    above[0] = COMMAND_LEVEL_MAX + 1;
    const outcomes: unknown[] = [];
    const { logged } = elected([
      proposal(above, (outcome) => void outcomes.push(outcome)),
      proposal(command, (outcome) => void outcomes.push(outcome)),
    ]);
    expect(logged.map(readLevel)).toEqual([1]);
    expect(outcomes).toEqual([{ kind: 'refused', code: 'not-ready' }]);
  });
});

test('a leader applies and acknowledges entries only when they are committed', () => {
  const { log, append } = openLog();
  const writes: Writes = [];
  const { replica, machine } = replicaOf([SELF], log, writes);
  const turn = (): void => {
    replica.drain(false);
    replica.collect();
    replica.applySome(1);
  };
  const store = (): void => {
    for (const { number, write } of writes.splice(0)) {
      if (write !== null) append(write);
      replica.onPersisted(number, 1);
    }
  };
  for (let turns = 0; turns < 5; turns += 1) {
    turn();
    store();
  }
  const outcomes: unknown[] = [];
  for (const together of [1, 2]) {
    for (let at = 0; at < together; at += 1) replica.propose(proposal(command, ({ kind }) => void outcomes.push(kind)));
    const { index } = machine.applied();
    turn();
    expect([machine.applied().index, outcomes.length]).toEqual([index, together - 1]);
    store();
    turn();
  }
  expect(outcomes).toEqual(['applied', 'applied', 'applied']);
  machine.close();
});

test('a follower leaves entries that come in a row for later, but not those that somebody waits for', () => {
  const { log, append } = openLog();
  const writes: Writes = [];
  let nowMs = 0;
  let isAwaited = false;
  const { replica, machine } = replicaOf([SELF, 'n2@0'], log, writes, {
    runtime: { ...frozenRuntime, monotonicMs: () => nowMs },
    awaited: () => isAwaited,
  });
  /** One append of the leader, which brings an empty entry and commits it. */
  const follow = (index: number): number => {
    const entries = [{ term: 3, index, type: 'normal', data: new Uint8Array(0) }] as const;
    const prevTerm = index === 3 ? 2 : 3;
    replica.step([{ type: 'app', from: 'n2@0', to: SELF, term: 3, prevIndex: index - 1, prevTerm, commit: index, entries }]);
    for (let turn = 0; turn < 3; turn += 1) {
      replica.drain(false);
      replica.collect();
      for (const { number, write } of writes.splice(0)) {
        if (write !== null) append(write);
        replica.onPersisted(number, 1);
      }
    }
    replica.applySome(1);
    return machine.applied().index;
  };
  expect(follow(3)).toBe(3);
  nowMs = 1;
  expect([follow(4), replica.due]).toEqual([3, false]);
  isAwaited = true;
  expect([follow(5), replica.due]).toEqual([5, false]);
  machine.close();
});
