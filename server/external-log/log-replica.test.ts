import { describe, expect, test } from 'vitest';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { HybridClock } from '../clock/hlc.ts';
import type { ProposeOutcome } from '../engine/types.ts';
import { ClockReserve } from '../node/clock-reserve.ts';
import type { Runtime } from '../node/runtime.ts';
import { Stamper } from '../node/stamper.ts';
import { encodeCommand } from '../state/codec.ts';
import { SqliteStateMachine } from '../state/sqlite-state-machine.ts';
import { LogReplica } from './log-replica.ts';
import { MemoryLog } from './testing/memory-log.ts';
import { encodeRecord } from './record.ts';
import type { AppendResult, ExternalLog } from './types.ts';

const BEGINNING = { term: 1, index: 1 };
const identity = { clusterId: 'c0c0c0c0', lineages: [{ id: '11110000', forkIndex: null }], level: 1 };
const nobody = { voters: [], learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false };
const command = encodeCommand({
  level: 1,
  actor: { keyId: 'k', name: 'k' },
  requestId: 'r',
  idempotency: null,
  body: { type: 'put-namespace', namespace: 'app', description: null, owner: null },
});

/** Makes a replica, and runs its deferred work and the store's responses until nothing is left. Timers never fire. */
async function replicaOver(
  store: Partial<ExternalLog>,
  furthest = { term: 0, index: 0 },
  clock = { ms: 0 },
): Promise<{ readonly replica: LogReplica; readonly log: MemoryLog; settle(): Promise<void> }> {
  const log = new MemoryLog(() => 0);
  await log.create(identity, BEGINNING);
  const deferred: (() => void)[] = [];
  const runtime: Runtime = {
    monotonicMs: () => clock.ms,
    wallMs: () => 1000,
    random: () => 0.5,
    soon: (run) => void deferred.push(run),
    defer: (run) => void deferred.push(run),
    after: () => () => undefined,
  };
  const machine = SqliteStateMachine.open(':memory:', {
    create: { identity: { group: DEFAULT_GROUP, ...identity }, confState: nobody, members: [], position: BEGINNING },
  });
  const replica = new LogReplica({
    self: 'n1',
    runtime,
    store: {
      recordBytesMax: log.recordBytesMax,
      head: store.head ?? (() => log.head()),
      append: store.append ?? ((after, record) => log.append(after, record)),
      read: store.read ?? ((from, recordsMax) => log.read(from, recordsMax)),
    },
    state: { machine, generation: 1, installedAt: null },
    stamper: new Stamper(new HybridClock({ ms: 0, counter: 0 }), new ClockReserve({ ms: 0, save: () => undefined }), 'n1'),
    storageFull: () => false,
    logger: () => undefined,
    guard: (run) => run(),
    callbacks: {
      published: () => undefined,
      appended: () => undefined,
      forward: () => undefined,
      awayMs: () => 0,
      isFirst: () => false,
      exchangeReports: () =>
        Promise.resolve(
          new Map([['n2', furthest.index > 0 ? { ...furthest, confirmed: { ...furthest }, isRefused: false, holds: [] } : null]]),
        ),
      missing: () => undefined,
      trimmed: () => expect.unreachable('nothing was trimmed'),
      diverged: (detail) => expect.unreachable(detail),
    },
  });
  const settle = async (): Promise<void> => {
    for (let calm = 0; calm < 20; calm += 1) {
      const run = deferred.shift();
      if (run !== undefined) calm = 0;
      run?.();
      await Promise.resolve();
    }
  };
  return { replica, log, settle };
}

function propose(replica: LogReplica, bytes = command): { outcome: ProposeOutcome | null } {
  const result: { outcome: ProposeOutcome | null } = { outcome: null };
  const settle = (outcome: ProposeOutcome): void => void (result.outcome = outcome);
  replica.propose({ bytes, deadlineMs: 1e9, forward: 'always', frees: false, forwarded: false, settle });
  replica.tick();
  return result;
}

describe('a replica of a shared log', () => {
  test('writes what is proposed, and responds when it has applied it', async () => {
    const { replica, log, settle } = await replicaOver({});
    const result = propose(replica);
    await settle();
    expect(result.outcome).toMatchObject({ kind: 'applied', applied: { position: { index: 2 } } });
    expect(log.last).toMatchObject({ index: 2, writer: 'n1' });
  });

  test('applies nothing that the store has not confirmed, although it can be read', async () => {
    const head = { ...BEGINNING, index: 2, term: 5, writer: 'n2', epoch: 0 };
    const { replica, log, settle } = await replicaOver({ head: () => Promise.resolve(head) });
    await log.append(BEGINNING, encodeRecord(BEGINNING, 5, 'n2', [new Uint8Array(0)]));
    await log.append({ term: 5, index: 2 }, encodeRecord({ term: 5, index: 2 }, 5, 'n2', [new Uint8Array(0)]));
    replica.onLogGrown(3);
    await settle();
    expect([replica.position.index, replica.machine.applied().index]).toEqual([3, 2]);
    head.index = 3;
    replica.onLogGrown(4);
    await settle();
    expect(replica.machine.applied().index).toBe(3);
  });

  test('acknowledges a write whose response was lost only when the head of the log includes it', async () => {
    let log: MemoryLog | null = null;
    let isReachable = true;
    const append: ExternalLog['append'] = async (after, record): Promise<AppendResult> => {
      await log?.append(after, record);
      isReachable = false;
      return { kind: 'unknown', detail: 'lost' };
    };
    const made = await replicaOver({
      append,
      head: async () => (isReachable ? (log as MemoryLog).head() : { ...BEGINNING, writer: '', epoch: 0 }),
    });
    log = made.log;
    const result = propose(made.replica);
    await made.settle();
    expect([log.last.index, result.outcome]).toEqual([2, null]);
    isReachable = true;
    made.replica.onLogGrown(2);
    await made.settle();
    expect(result.outcome).toMatchObject({ kind: 'applied' });
  });

  test('confirms no read index while a peer has read more than the store has after a failover', async () => {
    const furthest = { term: 1, index: 2 };
    const { replica, settle } = await replicaOver({}, furthest);
    const outcomes: string[] = [];
    const requestReadIndex = (): void => replica.readIndex({ deadlineMs: 1e9, settle: ({ kind }) => void outcomes.push(kind) });
    requestReadIndex();
    await settle();
    expect(outcomes).toEqual([]);
    // The node that had read more has written the missing entries again. In this test none were missing.
    furthest.index = 1;
    replica.tick();
    await settle();
    expect(outcomes).toEqual(['ok']);
  });

  test('does not call a write refused if an earlier attempt may have reached the store', async () => {
    const clock = { ms: 0 };
    const append = async (): Promise<AppendResult> =>
      clock.ms === 0 ? { kind: 'unknown', detail: 'lost' } : { kind: 'refused', code: 'forbidden', detail: 'read-only' };
    const { replica, settle } = await replicaOver({ append }, undefined, clock);
    const result = propose(replica);
    await settle();
    clock.ms = 200;
    replica.tick();
    await settle();
    expect(result.outcome?.kind).toBe('unknown');
  });

  test('tells a full store from a full node, on which deletes would still work', async () => {
    const { replica, settle } = await replicaOver({ append: async () => ({ kind: 'refused', code: 'full', detail: 'quota' }) });
    const result = propose(replica);
    await settle();
    expect(result.outcome).toEqual({ kind: 'refused', code: 'storage-full', byStore: true });
  });

  test('refuses a command that no record can hold, and goes on', async () => {
    const { replica, settle } = await replicaOver({});
    const large = propose(replica, Buffer.concat([command, Buffer.alloc(5 * 1024 * 1024)]));
    const small = propose(replica);
    await settle();
    expect([large.outcome, small.outcome?.kind]).toEqual([{ kind: 'refused', code: 'too-large' }, 'applied']);
  });
});
