import { getEventListeners } from 'node:events';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { formatElement, parseToken } from '../../../lib/contract/token.ts';
import { listenerCount } from '../../../lib/kernel/on-abort.ts';
import type { ConsistencyRequest } from '../../consistency/request.ts';
import { TestCluster } from '../../engine/testing/test-cluster.ts';
import type { TestEngine } from '../../engine/testing/test-engine.ts';
import { type Routing, createRouting } from './routing.ts';
import { placementOfWrite } from '../write/write-command.ts';
import type { Call } from '../call.ts';
import type { ServiceSettings } from '../settings.ts';
import { ClientGone, LeaderForward, LeaderRedirect, ServiceError } from '../errors.ts';
import { valueGate } from '../../features/restricted/gate.ts';
import { ReadAudit } from '../../features/restricted/read-audit.ts';

const HISTORY = '0a0b0c0d.00000001';
const QUERY = { type: 'entry', namespace: 'a', key: 'k' } as const;

let cluster: TestCluster;
let follower: TestEngine;
let access: Routing;

function routingWith(settings: Partial<ServiceSettings> = {}, engine = follower): Routing {
  const monotonicMs = (): number => performance.now();
  return createRouting(
    engine,
    { defaultConsistency: 'eventual', waitersMax: 100, readCacheBytes: 2 ** 20, staleMsMax: { voter: 0, readReplica: 0 }, ...settings },
    monotonicMs,
    valueGate(new ReadAudit(engine, monotonicMs)),
  );
}

beforeEach(() => {
  cluster = new TestCluster({ nodes: ['n1', 'n2'] });
  follower = cluster.engine('n2');
  access = routingWith();
});
afterEach(() => {
  // Every waiter has to end exactly once, however its test ended.
  if (access.waits.count + follower.waiters() !== 0)
    throw new Error(`${access.waits.count} reads and ${follower.waiters()} waiters were left behind`);
  cluster.close();
});

/** Writes `value` and returns the version of the write. */
function write(value: string): string {
  const index = cluster.append({
    level: 1,
    actor: { keyId: 'k', name: 'ann' },
    requestId: 'r',
    idempotency: null,
    body: {
      type: 'write',
      namespace: 'a',
      operations: [{ op: 'put', key: 'k', value, type: null, validFor: ['text'] }],
      message: '',
      createNamespace: true,
    },
  });
  return `${cluster.term}:${index}`;
}

function call(min: string | null, more: Partial<ConsistencyRequest> = {}, disconnect = new AbortController()): Call {
  return {
    principal: {
      keyId: 'k',
      name: 'ann',
      grants: [{ role: 'viewer', scope: null }],
      role: 'viewer',
      scope: null,
      via: 'bearer',
      expiresAtMs: null,
    },
    requestId: 'r',
    consistency: { token: min === null ? [] : parseToken(min), mode: null, maxWaitMs: 10_000, onTimeout: 'fail', node: null, ...more },
    disconnectSignal: () => disconnect.signal,
    relayed: false,
  };
}

/**
 * Counts what calls have left behind on a signal: listeners besides the one that serves all calls, and signals that follow it in Node.js.
 */
function leakCount(signal: AbortSignal): number {
  const symbol = Object.getOwnPropertySymbols(signal).find(({ description }) => description === 'kDependantSignals');
  const followers = symbol === undefined ? 0 : ((signal as unknown as Record<symbol, Set<unknown> | undefined>)[symbol]?.size ?? 0);
  return Math.max(0, getEventListeners(signal, 'abort').length - 1) + listenerCount(signal) + followers;
}

async function failure(promise: Promise<unknown>): Promise<ServiceError> {
  const error = await promise.then(
    () => null,
    (thrown: unknown) => thrown,
  );
  expect(error).toBeInstanceOf(ServiceError);
  return error as ServiceError;
}

describe('reads of a replica', () => {
  test('answers a version that is applied at once, and reports the state that it read', async () => {
    const version = write('one');
    const now = access.reads.readNow('a', QUERY, call(version));
    expect([now?.data?.value, now?.mode, now?.applied]).toEqual(['one', 'read-your-writes', { term: 1, index: cluster.commitIndex }]);
    expect((await access.reads.readCluster(QUERY, call(version))).data?.value).toBe('one');
    expect(cluster.readIndexRequests).toBe(0);
  });

  test('waits for a version without asking more than once in 20 ms, and reads it when it is applied', async () => {
    write('one');
    follower.pauseApply(true);
    const version = write('two');
    expect(access.reads.readNow('a', QUERY, call(version))).toBeNull();
    const waiting = Array.from({ length: 50 }, () => access.reads.readCluster(QUERY, call(version)));
    await expect.poll(() => access.waits.count).toBe(50);
    // The first poll was sent for the first waiter. One more may follow for the waiters that came after it.
    expect(cluster.readIndexRequests).toBeLessThanOrEqual(2);
    follower.pauseApply(false);
    const results = await Promise.all(waiting);
    expect(new Set(results.map((result) => result.data?.value))).toEqual(new Set(['two']));
  });

  test('applies a commit index only to reads that waited before it was requested', async () => {
    follower.pauseApply(true);
    let release = (): void => undefined;
    cluster.readIndexDelay = new Promise((resolve) => {
      release = resolve;
    });
    const future = `${HISTORY}/1:${cluster.commitIndex + 1}`;
    const first = access.reads.readCluster(QUERY, call(future));
    await expect.poll(() => cluster.readIndexRequests).toBe(1);
    // The version is committed after the poll was sent, so the late response says nothing about it.
    const version = write('late');
    expect(`${HISTORY}/${version}`).toBe(future);
    const second = access.reads.readCluster(QUERY, call(future));
    cluster.readIndexDelay = null;
    release();
    expect((await failure(first)).code).toBe('version-from-the-future');
    await expect.poll(() => cluster.readIndexRequests).toBeGreaterThan(1);
    follower.pauseApply(false);
    expect((await second).data?.value).toBe('late');
  });

  test('keeps waiting for a bare version from the future, and serves it when it comes', async () => {
    const future = `1:${cluster.commitIndex + 1}`;
    const waiting = access.reads.readCluster(QUERY, call(future));
    await expect.poll(() => cluster.readIndexRequests).toBeGreaterThan(1);
    write('came');
    expect((await waiting).data?.value).toBe('came');
  });

  test('refuses the version after the wait when another entry took its place', async () => {
    const waiting = access.reads.readCluster(QUERY, call(`7:${cluster.commitIndex + 1}`));
    await expect.poll(() => access.waits.count).toBe(1);
    write('of term 1');
    expect((await failure(waiting)).code).toBe('version-of-another-history');
  });

  test('is woken by entries of any kind', async () => {
    const waiting = access.reads.readCluster(QUERY, call(`2:${cluster.commitIndex + 1}`));
    await expect.poll(() => access.waits.count).toBe(1);
    cluster.newTerm(2);
    expect((await waiting).applied).toEqual({ term: 2, index: cluster.commitIndex });
  });

  test('ends with the report of what was asked and how far it was', async () => {
    follower.pauseApply(true);
    const version = write('two');
    const error = await failure(access.reads.readCluster(QUERY, call(version, { maxWaitMs: 30 })));
    expect(error.code).toBe('version-not-reached');
    expect(error.extras.groups).toEqual([{ group: 'default', required: version, applied: '1:1', commit: 2, leader: 'n1', node: 'n2' }]);
    const zero = await failure(access.reads.readCluster(QUERY, call(version, { maxWaitMs: 0 })));
    expect(zero.code).toBe('version-not-reached');
  });

  test('sends the caller to the leader, or lets it answer, once time is over', async () => {
    follower.pauseApply(true);
    const version = write('two');
    await expect(access.reads.readCluster(QUERY, call(version, { maxWaitMs: 1, onTimeout: 'redirect' }))).rejects.toBeInstanceOf(
      LeaderRedirect,
    );
    await expect(access.reads.readCluster(QUERY, call(version, { maxWaitMs: 1, onTimeout: 'forward' }))).rejects.toBeInstanceOf(
      LeaderForward,
    );
    expect(
      (await failure(access.reads.readCluster(QUERY, { ...call(version, { maxWaitMs: 1, onTimeout: 'forward' }), relayed: true }))).code,
    ).toBe('version-not-reached');
    cluster.leader = 'n2';
    expect((await failure(access.reads.readCluster(QUERY, call(version, { maxWaitMs: 1, onTimeout: 'redirect' })))).code).toBe(
      'version-not-reached',
    );
    cluster.leader = null;
    for (const onTimeout of ['redirect', 'forward'] as const) {
      expect((await failure(access.reads.readCluster(QUERY, call(version, { maxWaitMs: 1, onTimeout })))).extras.leader).toBeNull();
    }
  });

  test('ends a wait when its client disconnects, and all waits when the node stops', async () => {
    follower.pauseApply(true);
    const version = write('two');
    const disconnect = new AbortController();
    const left = access.reads.readCluster(QUERY, call(version, {}, disconnect));
    const stays = access.reads.readCluster(QUERY, call(version));
    await expect.poll(() => access.waits.count).toBe(2);
    disconnect.abort();
    await expect(left).rejects.toBeInstanceOf(ClientGone);
    expect(access.waits.count).toBe(1);
    access.waits.stop();
    expect((await failure(stays)).code).toBe('node-stopping');
  });

  test('leaves nothing with the signals that outlive a read, however many have waited', async () => {
    const lasting: AbortSignal[] = [];
    class Counted extends AbortController {
      constructor() {
        super();
        lasting.push(this.signal);
      }
    }
    vi.stubGlobal('AbortController', Counted);
    access = routingWith();
    vi.unstubAllGlobals();
    expect(lasting).toHaveLength(1);
    const [disconnect, batch, rounds] = [new AbortController(), 100, 100];
    lasting.push(disconnect.signal);
    for (let round = 0; round < rounds; round += 1) {
      follower.pauseApply(true);
      const version = write(`${round}`);
      const waiting = Array.from({ length: batch }, () => access.reads.read('a', QUERY, call(version, {}, disconnect)));
      const pausing = access.waits.pause(1, performance.now() + 1_000, disconnect.signal);
      follower.pauseApply(false);
      await Promise.all([...waiting, pausing]);
    }
    for (const signal of lasting) expect(leakCount(signal)).toBe(0);
    const followed = new AbortController();
    // Some versions of Node.js note a follower only when somebody listens to it.
    AbortSignal.any([followed.signal]).addEventListener('abort', () => undefined);
    expect(leakCount(followed.signal)).toBe(1);
  });

  test('refuses one waiter more than it may have', async () => {
    access = routingWith({ waitersMax: 2 });
    follower.pauseApply(true);
    const version = write('two');
    const waiting = [access.reads.readCluster(QUERY, call(version)), access.reads.readCluster(QUERY, call(version))];
    expect((await failure(access.reads.readCluster(QUERY, call(version)))).code).toBe('too-many-waiters');
    // Reads that need no wait are still answered.
    expect((await access.reads.readCluster(QUERY, call(null))).mode).toBe('eventual');
    follower.pauseApply(false);
    await Promise.all(waiting);
  });

  test('gives a linearizable read only what a quorum confirms', async () => {
    write('one');
    follower.pauseApply(true);
    write('two');
    const linear = call(null, { mode: 'linearizable' });
    const waiting = access.reads.readCluster(QUERY, linear);
    await expect.poll(() => access.waits.count).toBe(1);
    follower.pauseApply(false);
    const result = await waiting;
    expect([result.data?.value, result.mode]).toEqual(['two', 'linearizable']);
    cluster.quorum = false;
    expect((await failure(access.reads.readCluster(QUERY, call(null, { mode: 'linearizable', maxWaitMs: 30 })))).code).toBe(
      'read-index-timeout',
    );
    cluster.quorum = true;
    cluster.leader = null;
    expect((await failure(access.reads.readCluster(QUERY, call(null, { mode: 'linearizable', maxWaitMs: 30 })))).code).toBe(
      'read-index-timeout',
    );
  });

  test('waits for a leader that comes in time', async () => {
    write('one');
    cluster.leader = null;
    const waiting = access.reads.readCluster(QUERY, call(null, { mode: 'linearizable' }));
    await expect.poll(() => cluster.readIndexRequests).toBeGreaterThan(1);
    cluster.leader = 'n1';
    expect((await waiting).data?.value).toBe('one');
  });

  test("uses the node's default mode if the request names none", async () => {
    write('one');
    access = routingWith({ defaultConsistency: 'linearizable' });
    expect((await access.reads.readCluster(QUERY, call(null))).mode).toBe('linearizable');
    expect((await access.reads.readCluster(QUERY, call('1:1'))).mode).toBe('linearizable');
    expect(access.reads.readNow('a', QUERY, call(null))).toBeNull();
    access = routingWith({ defaultConsistency: 'read-your-writes' });
    expect((await access.reads.readCluster(QUERY, call(null))).mode).toBe('eventual');
  });

  test('waits for a registry that it does not have, and refuses a group that there is not', async () => {
    write('one');
    const ahead = await failure(access.reads.readCluster(QUERY, call('registry=0:9', { maxWaitMs: 50 })));
    expect(ahead).toMatchObject({ code: 'version-not-reached', extras: { groups: [{ group: 'registry', required: 'registry=0:9' }] } });
    const full = `${HISTORY}/registry=0:9`;
    expect((await failure(access.reads.readCluster(QUERY, call(full)))).code).toBe('version-from-the-future');
    expect((await access.reads.readCluster(QUERY, call(full, { mode: 'eventual' }))).mode).toBe('eventual');
    expect((await failure(access.reads.readCluster(QUERY, call('payments=1:1')))).code).toBe('version-of-unknown-group');
    expect((await failure(access.reads.readCluster(QUERY, call('deadbeef.00000001/payments=1:1')))).code).toBe(
      'version-of-another-cluster',
    );
  });

  test('serves nothing while the replica is out of service', async () => {
    follower.condition = 'quarantined';
    expect((await failure(access.reads.readCluster(QUERY, call(null)))).code).toBe('node-not-ready');
  });

  test('honours tokens of earlier lineages up to the fork, and none above it', async () => {
    const lineages = [
      { id: '00000001', forkIndex: 3 },
      { id: '00000002', forkIndex: null },
    ];
    const restored = new TestCluster({ lineages });
    const local = routingWith({ waitersMax: 10 }, restored.engine('n1'));
    for (let at = 0; at < 5; at += 1) restored.newTerm(1);
    const read = async (min: string): Promise<unknown> => local.reads.readCluster(QUERY, call(min));
    await expect(read('0a0b0c0d.00000001/1:3')).resolves.toMatchObject({ mode: 'read-your-writes' });
    expect((await failure(read('0a0b0c0d.00000001/1:4'))).code).toBe('version-lost-in-restore');
    await expect(read('0a0b0c0d.00000002/1:4')).resolves.toMatchObject({ mode: 'read-your-writes' });
    expect((await failure(read('0a0b0c0d.00000003/1:4'))).code).toBe('version-of-another-lineage');
    restored.close();
  });

  test('names the element that it refuses, and its history', async () => {
    const error = await failure(access.reads.readCluster(QUERY, call(`1:1, deadbeef.00000001/1:1`)));
    const [, second] = parseToken('1:1, deadbeef.00000001/1:1');
    expect(error.extras).toMatchObject({ version: second === undefined ? '' : formatElement(second), history: 'deadbeef.00000001' });
  });
});

async function beforeWrite(request: Call, deadlineMs: number): Promise<void> {
  await access.replicas.waitBeforeWrite(await placementOfWrite(access, null, request, deadlineMs), request, deadlineMs);
}

describe('waitBeforeWrite', () => {
  test('lets a write pass once the leader has committed the version, applied here or not', async () => {
    follower.pauseApply(true);
    const version = write('two');
    await expect(beforeWrite(call(version), performance.now() + 1000)).resolves.toBeUndefined();
    await expect(beforeWrite(call(null), performance.now() + 1000)).resolves.toBeUndefined();
  });

  test('refuses what cannot come from this log, and gives up on what does not come', async () => {
    expect((await failure(beforeWrite(call(`${HISTORY}/1:99`), performance.now() + 1000))).code).toBe('version-from-the-future');
    expect((await failure(beforeWrite(call('1:99'), performance.now() + 120))).code).toBe('version-not-reached');
    expect((await failure(beforeWrite(call('7:1'), performance.now() + 1000))).code).toBe('version-of-another-history');
  });
});
