/**
 * A client that writes and reads namespaces while they change their groups: through any node, which routes by the registry that it knows,
 * with a vector token that it carries along and idempotency keys with which it retries writes of unknown outcome.
 */
import { assert } from '../../../lib/kernel/assert.ts';
import { EMPTY_TOKEN, mergeTokens, REGISTRY_GROUP, type Token } from '../../../lib/contract/token.ts';
import type { LogPosition } from '../../../lib/contract/model.ts';
import type { Call } from '../../../server/services/call.ts';
import { ServiceError } from '../../../server/services/errors.ts';
import { ReplicaUnavailableError, type ProposeOutcome } from '../../../server/engine/types.ts';
import type { Change, Query, RevisionRow } from '../../../server/state/types.ts';
import type { Ledger } from '../client.ts';
import type { Random } from '../random.ts';
import type { Scheduler } from '../scheduler.ts';
import type { Gateway } from './gateway.ts';
import type { KeyWrite, Oracle } from './oracle.ts';

/** Two below one prefix, one prefix of its own, and what only partitions place. */
export const NAMESPACES = ['x', 'x/1', 'y', 'p1', 'p2', 'p3'] as const;
export const KEYS = ['a', 'b'] as const;

const TIMEOUT_MS = 1_500;
const THINK_MS = 40;
const TRIES_MAX = 40;
/** Interval between polls of a replica that is behind, or of a namespace that is moving. */
const POLL_MS = 10;
const NOBODY: Call['principal'] = {
  keyId: '',
  name: 'client',
  grants: [{ role: 'admin', scope: null }],
  role: 'admin',
  scope: null,
  via: 'bearer',
  expiresAtMs: null,
};

/** Cluster and lineage of these worlds, as responses name them in `X-Confman-Token`. */
const HISTORY = 'c0c0c0c0.11110000';

const NEVER = new AbortController().signal;

export interface MoverContext {
  readonly name: string;
  readonly scheduler: Scheduler;
  readonly random: Random;
  /** A node that runs, as it is now; null: none was met. */
  readonly gateway: () => Gateway | null;
  readonly truth: Oracle;
  readonly counts: Ledger['counts'];
  readonly active: () => boolean;
  readonly failed: (error: unknown) => void;
  readonly trace: (line: () => string) => void;
}

interface Attempts extends KeyWrite {
  tries: number;
  unknown: boolean;
}

type EntryName = Pick<KeyWrite, 'namespace' | 'key'>;

export class MoverClient {
  readonly #context: MoverContext;
  /** Highest revision that this client has seen, by entry: it never misses it again. */
  readonly #seen = new Map<string, number>();
  #token: Token = EMPTY_TOKEN;
  #written = 0;

  constructor(context: MoverContext) {
    this.#context = context;
  }

  /** Begins its first operation soon. */
  start(): void {
    this.#scheduleNext();
  }

  #scheduleNext(ms = this.#context.random.between(1, THINK_MS)): void {
    this.#context.scheduler.after(ms, null, () => this.#next());
  }

  #next(): void {
    const { random, active } = this.#context;
    if (!active()) return;
    const entry = { namespace: random.pick(NAMESPACES), key: random.pick(KEYS) };
    const kind = random.next();
    if (kind < 0.55) this.#write(entry);
    else if (kind < 0.85) this.#tokenRead(entry);
    else this.#linearizableRead(entry);
  }

  /** Runs a piece of work of this client; what it throws ends the run, unless it only says that a node serves nothing now. */
  #guard(work: () => void, unavailable: () => void): void {
    try {
      work();
    } catch (error) {
      if (error instanceof ReplicaUnavailableError || (error instanceof ServiceError && error.code === 'node-not-ready')) unavailable();
      else this.#context.failed(error);
    }
  }

  #remember(group: string, { term, index }: LogPosition, epoch: number): void {
    const element = (of: string, at: LogPosition): Token[number] => ({
      history: HISTORY,
      group: of,
      term: BigInt(at.term),
      index: BigInt(at.index),
    });
    const registry = epoch === 0 ? [] : [element(REGISTRY_GROUP, { term: 0, index: epoch })];
    this.#token = mergeTokens(this.#token, [element(group, { term, index }), ...registry]);
  }

  #learn({ namespace, key }: EntryName, revision: number): void {
    const entry = `${namespace} ${key}`;
    this.#seen.set(entry, Math.max(revision, this.#seen.get(entry) ?? 0));
  }

  // ------------------------------------------------------------------------------------------------- writes

  #write(entry: EntryName): void {
    this.#written += 1;
    const scope = `${this.#context.name}-${this.#written}`;
    this.#attempt({ ...entry, scope, value: this.#context.random.chance(0.1) ? null : scope, tries: 0, unknown: false });
  }

  #attempt(write: Attempts): void {
    const { scheduler, gateway, counts } = this.#context;
    write.tries += 1;
    const node = gateway();
    if (node === null) return this.#retry(write);
    this.#guard(
      () => {
        if (!node.map.admits(this.#token)) return this.#retry(write);
        const { namespace, key, value, scope } = write;
        const [group, { epoch }] = [node.map.groupOf(namespace), node.map];
        const operation =
          value === null ? ({ op: 'delete', key } as const) : ({ op: 'put', key, value, type: 'text', validFor: ['text'] } as const);
        let ended = false;
        const end = (outcome: ProposeOutcome | null): void => {
          if (ended) return;
          ended = true;
          cancel();
          this.#guard(
            () => this.#ended(write, group, epoch, outcome),
            () => this.#retry(write),
          );
        };
        const cancel = scheduler.after(TIMEOUT_MS, null, () => end(null));
        counts.writes += 1;
        void node.engine
          .propose(
            group,
            {
              actor: { keyId: 'client', name: 'client' },
              requestId: `${scope}/${write.tries}`,
              idempotency: { scope, request: scope },
              body: { type: 'write', namespace, operations: [operation], message: '', createNamespace: true },
            },
            { timeoutMs: 0.8 * TIMEOUT_MS, forward: 'always', frees: false, after: null },
          )
          .then(end);
      },
      () => this.#retry(write),
    );
  }

  #ended(write: Attempts, group: string, epoch: number, outcome: ProposeOutcome | null): void {
    const { trace, counts, truth } = this.#context;
    const { scope, namespace } = write;
    trace(
      () =>
        `${scope} ${namespace} in ${group}: ${outcome?.kind === 'applied' ? JSON.stringify(outcome.applied.result) : (outcome?.kind ?? 'no answer')}`,
    );
    if (outcome === null || outcome.kind === 'unknown') {
      write.unknown = true;
      counts.unknown += 1;
      return this.#retry(write);
    }
    if (outcome.kind !== 'applied') return this.#retry(write);
    const { result, replayed, position, resultPosition, resultGroup = group } = outcome.applied;
    if (result?.kind === 'moved') {
      counts.conflicts += 1;
      return this.#retry(write);
    }
    if (replayed) counts.replays += 1;
    else truth.serve({ group, index: position.index, namespace, what: scope });
    if (result?.kind === 'written') {
      const revision = revisionOf(result.changes[0]);
      truth.acknowledge(write, revision);
      this.#learn(write, revision);
    } else {
      assert(
        result?.kind === 'refused' && result.code === 'entry-not-found' && write.value === null,
        () => `${scope} was answered with ${JSON.stringify(result)}`,
      );
      truth.refuse(scope);
    }
    this.#remember(resultGroup, resultPosition, epoch);
    this.#scheduleNext();
  }

  /** Retries with the same idempotency key on any node, or gives up. */
  #retry(write: Attempts): void {
    const { scheduler, random, truth, active } = this.#context;
    if (write.tries < TRIES_MAX && active() && random.chance(0.97)) {
      scheduler.after(random.between(POLL_MS, 5 * POLL_MS), null, () => this.#attempt(write));
      return;
    }
    if (!write.unknown) truth.refuse(write.scope);
    this.#scheduleNext();
  }

  // ------------------------------------------------------------------------------------------------- reads

  /** Polls until `check` returns true, or the timeout has passed. */
  #until(check: () => boolean): void {
    const { scheduler } = this.#context;
    const deadlineMs = scheduler.nowMs + TIMEOUT_MS;
    const turn = (): void => {
      let done = false;
      this.#guard(
        () => (done = check()),
        () => undefined,
      );
      if (done || scheduler.nowMs > deadlineMs) this.#scheduleNext();
      else scheduler.after(POLL_MS, null, turn);
    };
    turn();
  }

  #checkRead(entry: EntryName, row: RevisionRow | undefined, least: number, by: string): void {
    const { truth, trace } = this.#context;
    const revision = row?.revision ?? 0;
    trace(() => `${by} shows ${entry.namespace} ${entry.key}#${revision}`);
    assert(revision >= least, () => `${by} shows ${entry.namespace} ${entry.key}#${revision}, where #${least} had been seen before`);
    if (row !== undefined) truth.observe(entry, { revision, value: row.value }, by);
    this.#learn(entry, revision);
  }

  /** With its token: shows at least what this client has written and seen, in whatever group that was. */
  #tokenRead(entry: EntryName): void {
    const { gateway, counts, truth, name } = this.#context;
    const node = gateway();
    if (node === null) return this.#scheduleNext();
    const { namespace } = entry;
    const least = this.#seen.get(`${namespace} ${entry.key}`) ?? 0;
    const call: Call = {
      principal: NOBODY,
      requestId: '',
      consistency: { token: this.#token, mode: null, maxWaitMs: null, onTimeout: 'fail', node: null },
      disconnectSignal: () => NEVER,
      relayed: false,
    };
    this.#until(() => {
      if (!node.engine.alive) return true;
      const result = node.reads.readNow(namespace, newestOf(entry), call);
      if (result === null) return false;
      const { group } = result;
      counts.tokenReads += 1;
      truth.serve({ group, index: result.applied.index, namespace, what: 'a read' });
      this.#checkRead(entry, result.data.rows[0], least, `${name} with a token at ${node.engine.nodeId} in ${group}`);
      this.#remember(group, result.applied, node.map.epoch);
      return true;
    });
  }

  /** Must show everything that any client had seen before the read began. */
  #linearizableRead(entry: EntryName): void {
    const { gateway, counts, truth, name } = this.#context;
    const node = gateway();
    if (node === null) return this.#scheduleNext();
    const { namespace, key } = entry;
    const least = truth.highest(namespace, key);
    let floor: { readonly group: string; readonly index: number } | null = null;
    let isPending = false;
    const requestReadIndex = async (group: string): Promise<void> => {
      isPending = true;
      const outcome = await node.engine.readIndex(group, { timeoutMs: TIMEOUT_MS });
      isPending = false;
      floor = outcome.kind === 'ok' ? { group, index: outcome.index } : null;
    };
    this.#until(() => {
      if (!node.engine.alive) return true;
      const group = node.map.groupOf(namespace);
      if (floor?.group !== group) {
        if (isPending) return false;
        void requestReadIndex(group);
        return false;
      }
      const result = node.engine.read(group, newestOf(entry));
      if (result.applied.index < floor.index) return false;
      if (result.moved === true) {
        node.map.refresh();
        return false;
      }
      counts.linearizableReads += 1;
      truth.serve({ group, index: result.applied.index, namespace, what: 'a linearizable read' });
      this.#checkRead(entry, result.data.rows[0], least, `${name} linearizably at ${node.engine.nodeId} in ${group}`);
      this.#remember(group, result.applied, node.map.epoch);
      return true;
    });
  }
}

function newestOf({ namespace, key }: EntryName): Query<'history'> {
  return { type: 'history', namespace, key, beforeRevision: null, rowsMax: 1 };
}

function revisionOf(change: Change | undefined): number {
  assert(change !== undefined, 'a write of one operation makes one change');
  return change.op !== 'delete' ? change.entry.revision : change.revision;
}
