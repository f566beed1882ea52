import { describe, expect, onTestFinished, test } from 'vitest';
import { HybridClock } from '../../clock/hlc.ts';
import { MemoryDisk } from '../../log/testing/memory-device.ts';
import { MemoryLogStore } from '../../log/testing/memory-log-store.ts';
import type { GroupWrite } from '../../log/types.ts';
import { ClockReserve } from '../../node/clock-reserve.ts';
import type { StateStorage } from '../../node/snapshots/state-storage.ts';
import { Stamper } from '../../node/stamper.ts';
import type { Message } from '../../raft/types.ts';
import { SqliteStateMachine } from '../../state/sqlite-state-machine.ts';
import { GENESIS } from '../loop/genesis.ts';
import { frozenRuntime } from '../testing/frozen-runtime.ts';
import { GroupReplica } from './group-replica.ts';

const ELECTION_TICKS = 10;
const VOTERS = ['n1', 'n2', 'n3'];
const confState = { voters: VOTERS, learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false };
const nothing = () => undefined;

/** The log of a founder, whose writes are durable at once. */
function newLog(group: string) {
  const tasks: (() => void)[] = [];
  const store = MemoryLogStore.open(new MemoryDisk((task) => void tasks.push(task)));
  const append = (write: GroupWrite) => {
    store.append([write], nothing, (error) => expect.unreachable(error.message));
    for (let task = tasks.shift(); task !== undefined; task = tasks.shift()) task();
  };
  append({ group, hardState: { term: GENESIS.term, vote: null, commit: GENESIS.index }, snapshot: { ...GENESIS, confState } });
  return { log: store.group(group), append };
}

/** The three founders of a group. Messages to one that has not opened it are lost. */
function founders(group = 'default') {
  const logs = new Map(VOTERS.map((id) => [id, newLog(group)]));
  const replicas = new Map<string, GroupReplica>();
  const pending: (() => void)[] = [];
  const sent: Message[] = [];

  function open(self: string) {
    const { log, append } = logs.get(self) as ReturnType<typeof newLog>;
    const identity = { group, clusterId: 'c0c0c0c0', lineages: [{ id: '11110000', forkIndex: null }] };
    const machine = SqliteStateMachine.open(':memory:', { create: { identity, confState, members: [], position: GENESIS } });
    onTestFinished(() => machine.close());
    const replica: GroupReplica = new GroupReplica({
      group,
      self,
      // The timeouts are 10, 13 and 16 ticks.
      runtime: { ...frozenRuntime, random: () => VOTERS.indexOf(self) / 3 },
      log,
      state: { machine, generation: 1, installedAt: null },
      storage: {} as StateStorage,
      timing: { electionTicks: ELECTION_TICKS, heartbeatTicks: 1, tickIntervalMs: 100 },
      stamper: new Stamper(new HybridClock(), new ClockReserve({ ms: 0, save: nothing }), self),
      logger: nothing,
      callbacks: {
        send: (messages) => {
          sent.push(...messages);
          for (const message of messages) pending.push(() => replicas.get(message.to)?.step([message]));
        },
        write: (number, write) => {
          if (write !== null) append(write);
          pending.push(() => replica.onPersisted(number, 1));
        },
        sendSnapshot: nothing,
        forward: nothing,
        reopened: nothing,
        membersChanged: nothing,
        roleChanged: nothing,
        awaited: () => false,
        wake: nothing,
      },
    });
    replicas.set(self, replica);
    return replica;
  }

  function tick(times = 1) {
    for (let at = 0; at < times; at += 1) {
      for (const replica of replicas.values()) replica.tick(1);
      do {
        for (const task of pending.splice(0)) task();
        for (const replica of replicas.values()) replica.collect();
      } while (pending.length > 0);
    }
  }

  /** What the open replicas know, as `leader@term`, without repetitions. */
  const leaders = () => [...new Set([...replicas.values()].map(({ raft }) => `${raft.leader}@${raft.term}`))];
  return { open, tick, leaders, sent };
}

describe('the first election', () => {
  test('takes one tick, and different groups elect different founders', () => {
    const elected = ['default', 'g1', 'g2', 'g3'].map((name) => {
      const group = founders(name);
      for (const id of VOTERS) group.open(id);
      group.tick();
      return group.leaders();
    });
    expect(elected).toEqual([['n1@2'], ['n3@2'], ['n1@2'], ['n2@2']]);
  });

  test('takes place as soon as a majority has opened the group', () => {
    const group = founders();
    group.open('n1');
    group.tick(3);
    expect(group.leaders()).toEqual(['null@1']);
    group.open('n3');
    group.tick();
    expect(group.leaders()).toEqual(['n1@2']);
  });

  test('waits for a timeout if the first candidate is down, which does not depose the leader when it comes late', () => {
    const group = founders();
    for (const id of ['n2', 'n3']) group.open(id);
    group.tick(ELECTION_TICKS);
    expect(group.leaders()).toEqual(['null@1']);
    group.tick(ELECTION_TICKS);
    expect(group.leaders()).toEqual(['n2@2']);
    group.open('n1');
    group.tick(2 * ELECTION_TICKS);
    expect(group.sent).toContainEqual(expect.objectContaining({ type: 'pre-vote', from: 'n1' }));
    expect(group.leaders()).toEqual(['n2@2']);
  });

  test('is not repeated after a restart', () => {
    const group = founders();
    for (const id of VOTERS) group.open(id);
    group.tick(ELECTION_TICKS);
    group.sent.length = 0;
    for (const id of VOTERS) group.open(id);
    group.tick(ELECTION_TICKS - 1);
    expect([group.leaders(), group.sent]).toEqual([['null@2'], []]);
  });

  test('is asked for at every tick during one timeout only', () => {
    const group = founders();
    group.open('n1');
    group.tick(ELECTION_TICKS + 1);
    group.sent.length = 0;
    group.tick(ELECTION_TICKS);
    expect(group.sent.map(({ type, to }) => `${type} ${to}`)).toEqual(['pre-vote n2', 'pre-vote n3']);
  });

  test('is left to the others by a founder that defers elections', () => {
    const group = founders();
    group.open('n1').deferElections(true);
    for (const id of ['n2', 'n3']) group.open(id);
    group.tick(2 * ELECTION_TICKS);
    expect(group.leaders()).toEqual(['n2@2']);
  });
});
