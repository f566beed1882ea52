/**
 * Keeps this replica up to date with the store: asks where the log ends, reads up to there, and notices when the store has lost entries.
 *
 * More may have been read before a response of the store arrives, so each one is evaluated against what is known then.
 */
import type { LogPosition } from '../../lib/contract/model.ts';
import type { ReadIndexQueue } from '../node/read-index-queue.ts';
import type { Logger, Runtime } from '../node/runtime.ts';
import type { StateMachine } from '../state/types.ts';
import { checkRecord } from './reader.ts';
import { decodeRecord } from './record.ts';
import { RETAINED_BYTES, type FetchedLog } from './fetched-log.ts';
import { type LogHead, type LogRecord, type ExternalLog, StoreUnreachableError } from './types.ts';
import { checkHead, formatPosition } from './log-regression.ts';
import type { PeerCheck, PeerEvidence } from './peer-check.ts';
import { isSamePosition } from './writer.ts';

/** Time between two polls of the end of the log. It is shorter if no other node reports when the log grows. */
const POLL_MS = 500;
const POLL_ALONE_MS = 100;
/** Pause before a record that got no response is written again. */
const RETRY_MS = 100;
const RECORDS_PER_READ = 64;
/** Size of the records in memory above which no more are read until some were applied. */
const READ_BYTES_MAX = RETAINED_BYTES + 16 * 1024 * 1024;

/** The store lacks entries that were read here, and nobody can write them again. */
export interface LogRegression {
  readonly read: LogPosition;
  readonly head: LogPosition;
}

/** Parts of a replica that its reader and its writer both use. */
export interface ReplicaParts {
  readonly runtime: Runtime;
  readonly log: FetchedLog;
  readonly machine: StateMachine;
  readonly logger: Logger;
  /** Runs work that may find damage or throw. The node handles both. */
  readonly guard: (run: () => void) => void;
  readonly isServing: () => boolean;
  readonly peers: PeerCheck;
  readonly wake: () => void;
}

export interface StoreReaderOptions extends ReplicaParts {
  readonly store: Pick<ExternalLog, 'head' | 'append' | 'read'>;
  /** Read index requests. One poll of the end of the log serves all that were waiting when it began. */
  readonly reads: ReadIndexQueue;
  /** Called with each record that was read. @returns whether this node had sent the record */
  readonly taken: (record: LogRecord) => boolean;
  /** Called when the store ends exactly where this replica has read to. */
  readonly atHead: (position: LogPosition) => void;
  /** Called when the history has changed or ended, so that no record of this node can continue it. */
  readonly interrupted: () => void;
  /** Called when the log was trimmed beyond what this replica has read. */
  readonly trimmed: (logFrom: number) => void;
  /** Called when the store has lost entries that the state holds, and has others at their indexes. The state must not be read any more. */
  readonly diverged: (detail: string) => void;
}

/** An end of the log that the store has reported and this replica has not reached yet. */
interface PendingHead {
  readonly head: LogHead;
  readonly evidence: PeerEvidence;
  /** Round of read index requests that waits for this end; null if none does. */
  readonly request: number | null;
}

export class StoreReader {
  readonly #options: StoreReaderOptions;
  /** Last entry that the store has confirmed as durable. Only confirmed entries are applied. */
  #confirmedIndex: number;
  #pendingHeads: readonly PendingHead[] = [];
  #headIndex = 0;
  #writer = '';
  #regression: LogRegression | null = null;
  /** Whether the store has contradicted the state once. Only the second time counts. */
  #wasContradicted = false;
  #isPolling = false;
  /** Whether another poll is needed after the running one, for a caller who came later. */
  #pollAgain = false;
  /** Whether the last response was unusable, so that the next poll waits for a tick. */
  #isBackingOff = false;
  #isReading = false;
  #isRefilling = false;
  #polledMs = Number.NEGATIVE_INFINITY;
  /** Time at which the store last gave a response that agrees with the state. */
  #contactAtMs: number | null = null;
  /** Time of the last such response for which this node could vouch. */
  #vouchedAtMs: number | null = null;
  #refilledCount = 0;

  constructor(options: StoreReaderOptions) {
    this.#options = options;
    this.#confirmedIndex = options.machine.applied().index;
  }

  get confirmed(): number {
    return this.#confirmedIndex;
  }

  /** Last index that this replica knows to exist. */
  get lastKnownIndex(): number {
    return Math.max(this.#confirmedIndex, this.#headIndex);
  }

  /** Name of the node that wrote the last entry read; empty if nobody has written yet. */
  get writer(): string {
    return this.#writer;
  }

  get regression(): LogRegression | null {
    return this.#regression;
  }

  get contactAtMs(): number | null {
    return this.#contactAtMs;
  }

  get vouchedAtMs(): number | null {
    return this.#vouchedAtMs;
  }

  /** Number of records that were written again. */
  get refilled(): number {
    return this.#refilledCount;
  }

  /** @param isNotified whether another node reports when the log grows */
  tick(isNotified: boolean): void {
    this.#isBackingOff = false;
    if (this.#options.runtime.monotonicMs() - this.#polledMs >= (isNotified ? POLL_MS : POLL_ALONE_MS)) this.poll();
  }

  /** Continues with waiting work: read index requests, and records that were not read because too many waited to be applied. */
  turn(): void {
    if (this.#options.reads.waiting > 0 && !this.#isPolling && !this.#isBackingOff) this.poll();
    if (this.#isBehind()) void this.#read();
  }

  // ------------------------------------------------------------------------------------------------------- the end of the log

  /** Asks the store where the log ends, for all waiting read index requests. */
  poll(): void {
    if (this.#isPolling) this.#pollAgain = true;
    else if (this.#options.isServing()) void this.#fetchHead();
  }

  async #fetchHead(): Promise<void> {
    const { runtime, guard, isServing, reads, log, peers, wake } = this.#options;
    this.#isPolling = true;
    this.#polledMs = runtime.monotonicMs();
    const request = reads.startRound(this.#polledMs);
    const positionAtRequest = log.position;
    const { evidence } = peers;
    const head = await this.#headOrNull();
    this.#isPolling = false;
    if (!isServing()) return;
    if (head === null) {
      this.#pollAgain = false;
      this.#requeue(request);
      return;
    }
    guard(() => this.#handleHead({ head, evidence, request }, positionAtRequest));
    wake();
    if (!this.#pollAgain) return;
    this.#pollAgain = false;
    this.poll();
  }

  /** Returns the end of the log; null if the store gives no response, or a peer disputes its server. */
  async #headOrNull(): Promise<LogHead | null> {
    const { store, peers } = this.#options;
    const { evidence } = peers;
    const head = await responseOrNull(() => store.head());
    peers.observe(head, evidence);
    return peers.isDisputed ? null : head;
  }

  /** Returns the end of the log if this replica has read and applied everything up to it; otherwise null. */
  async headIfCaughtUp(): Promise<LogHead | null> {
    const { log, machine } = this.#options;
    const head = await this.#headOrNull();
    if (head === null || !isSamePosition(head, log.position) || machine.applied().index !== head.index) return null;
    this.#writer = head.writer;
    return head;
  }

  /** Puts a request without a usable response back into the queue. */
  #requeue(request: number | null): void {
    this.#isBackingOff = true;
    if (request !== null) this.#options.reads.retryRound(request);
  }

  #handleHead(pending: PendingHead, positionAtRequest: LogPosition): void {
    const { head, request } = pending;
    const { log, atHead } = this.#options;
    const verdict = checkHead(log, positionAtRequest, head);
    if (verdict === 'holds') {
      this.#markAgreed(pending);
      if (!isSamePosition(head, log.position)) return;
      this.#writer = head.writer;
      atHead(head);
      return;
    }
    if (verdict === 'ahead') {
      this.#headIndex = head.index;
      this.#pendingHeads = [...this.#pendingHeads.filter((ahead) => ahead.request !== null), pending];
      void this.#read();
      return;
    }
    this.#requeue(request);
    if (verdict === 'went-back') void this.#refill(head);
    else if (verdict === 'parted') this.#handleDivergence(`the store has ${formatPosition(head)}`);
    else if (verdict === 'out-of-sight') this.#stopWriting(head);
  }

  /** Store and replica agree on the history up to `head`. It resolves read index requests, if the peers agree too. */
  #markAgreed({ head, evidence, request }: PendingHead): void {
    const { peers, reads } = this.#options;
    peers.compare(head, evidence);
    this.#headIndex = head.index;
    this.#wasContradicted = false;
    this.confirm(head.index);
    if (request !== null && peers.vouchesFor(head)) reads.confirmRound(request, head.index, head.term);
    else if (request !== null) this.#requeue(request);
    if (this.#regression === null) return;
    this.#regression = null;
    this.#options.logger('info', 'store-is-back', { head: formatPosition(head) });
  }

  /** Entries up to `index` are as durable as the store makes anything. */
  confirm(index: number): void {
    const { peers, runtime } = this.#options;
    if (peers.isDisputed) return;
    if (peers.conflict === null) this.#contactAtMs = runtime.monotonicMs();
    if (peers.vouchesFor()) this.#vouchedAtMs = runtime.monotonicMs();
    this.#confirmedIndex = Math.max(this.#confirmedIndex, index);
  }

  // ------------------------------------------------------------------------------------------------------- reading

  #isBehind(): boolean {
    return this.#pendingHeads.some(({ head }) => head.index > this.#options.log.position.index);
  }

  async #read(): Promise<void> {
    const { store, guard, log, isServing, wake } = this.#options;
    if (this.#isReading) return;
    this.#isReading = true;
    while (isServing() && this.#isBehind() && log.bytes < READ_BYTES_MAX) {
      const from = log.position.index + 1;
      const records = await responseOrNull(() => store.read(from, RECORDS_PER_READ));
      if (!isServing()) break;
      guard(() => this.#handleRecords(records ?? []));
      // No record came although the store had named a later end, so the end is asked for again.
      if (records === null || log.position.index < from) {
        this.#dropPendingHeads();
        break;
      }
      wake();
    }
    this.#isReading = false;
  }

  #handleRecords(records: readonly LogRecord[]): void {
    for (const record of records) {
      const verdict = checkRecord(this.#options.log, record, decodeRecord(record).previousTerm);
      if (verdict === 'take') this.acceptRecord(record);
      if (verdict === 'gap') {
        this.#dropPendingHeads();
        return this.#options.trimmed(record.first);
      }
      if (verdict === 'other-history')
        return this.#handleDivergence(`the store has ${record.term}:${record.first} to ${record.last} in another history`);
    }
    this.#resolvePendingHeads();
  }

  /** Takes in the next record, whoever wrote it. */
  acceptRecord(record: LogRecord): void {
    const { log, taken } = this.#options;
    // A small body is a view of a pooled buffer, all of which it would keep in memory.
    const copy = { ...record, body: Buffer.from(new Uint8Array(record.body).buffer) };
    log.append({ record: copy, entries: decodeRecord(copy).entries });
    this.#writer = record.writer;
    const isOwn = taken(record);
    // Records before an end that the store has reported were there when it did so. A record of this node may have come later, and may not
    // be replicated yet.
    if (!isOwn && this.#pendingHeads.some(({ head }) => head.index > record.last)) this.confirm(record.last);
  }

  /** Resolves the requests whose end of the log this replica has reached. */
  #resolvePendingHeads(): void {
    const { log } = this.#options;
    const { index } = log.position;
    const reached = this.#pendingHeads.filter(({ head }) => head.index <= index);
    this.#pendingHeads = this.#pendingHeads.filter(({ head }) => head.index > index);
    for (const pending of reached) {
      if (log.termAt(pending.head.index) === pending.head.term) this.#markAgreed(pending);
      else this.#requeue(pending.request);
    }
  }

  #dropPendingHeads(): void {
    for (const { request } of this.#pendingHeads) this.#requeue(request);
    this.#pendingHeads = [];
  }

  // ------------------------------------------------------------------------------------------------------- a store that went back

  /** Restores the records that the store has lost, unchanged. Nobody has written since, so nothing is lost. */
  async #refill(head: LogPosition): Promise<void> {
    const { store, logger, runtime, log, isServing } = this.#options;
    if (this.#isRefilling) return;
    this.#isRefilling = true;
    let storeEnd = head;
    let isAppended = true;
    for (let record = log.recordAfter(storeEnd.index); record !== null; record = log.recordAfter(storeEnd.index)) {
      const result = await store.append(storeEnd, record);
      isAppended = result.kind === 'appended';
      if (!isServing() || !isAppended) break;
      this.#refilledCount += 1;
      logger('warn', 'record-refilled', { first: record.first, last: record.last, term: record.term });
      storeEnd = { term: record.term, index: record.last };
    }
    this.#isRefilling = false;
    if (!isServing()) return;
    if (!isAppended) runtime.after(RETRY_MS, () => this.poll());
    else if (storeEnd.index < log.position.index) this.#stopWriting(storeEnd);
    else this.poll();
  }

  /** Stops writing, because the store lacks entries that no node can write again. An administrator has to decide what to do. */
  #stopWriting(head: LogPosition): void {
    const { log, logger, interrupted } = this.#options;
    const read = log.position;
    if (this.#regression === null) logger('error', 'store-went-back', { read: formatPosition(read), head: formatPosition(head) });
    this.#regression = { read, head };
    interrupted();
    this.#dropPendingHeads();
  }

  /**
   * Handles a store with another history. Entries that were not applied yet are forgotten. A state with different entries has to be
   * replaced.
   */
  #handleDivergence(detail: string): void {
    const { machine, log, interrupted, diverged } = this.#options;
    const applied = machine.applied();
    interrupted();
    this.#dropPendingHeads();
    if (log.position.index > applied.index) {
      log.truncateAfter(applied);
      this.#confirmedIndex = applied.index;
    } else if (this.#wasContradicted) {
      diverged(detail);
      return;
    } else {
      this.#wasContradicted = true;
    }
    this.poll();
  }
}

/** Returns the store's response; null if it gave none. */
async function responseOrNull<T>(request: () => Promise<T>): Promise<T | null> {
  try {
    return await request();
  } catch (error) {
    if (error instanceof StoreUnreachableError) return null;
    throw error;
  }
}
