/**
 * This node's replica: the state, the reader and writer of the log, and the requests that wait for them.
 *
 * Each turn applies what the store has confirmed, and writes waiting proposals or forwards them to the writer. The store is called between
 * turns, and its responses start the next one.
 */
import type { LogPosition } from '../../lib/contract/model.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import type { ProposeOutcome, ReplicaCondition } from '../engine/types.ts';
import type { OpenedState } from '../node/snapshots/state-storage.ts';
import { type Proposal, ProposalQueue } from '../node/proposal-queue.ts';
import { type PendingRead, ReadIndexQueue } from '../node/read-index-queue.ts';
import type { Logger, Runtime } from '../node/runtime.ts';
import type { Stamper } from '../node/stamper.ts';
import type { Applied, StateMachine } from '../state/types.ts';
import { LogApplyLoop } from './apply-loop.ts';
import { decideWriter, type WriterDecision } from './writer-election.ts';
import { StoreReader, type LogRegression } from './store-reader.ts';
import { COMMAND_BYTES, COMMANDS_MAX, StoreWriter } from './store-writer.ts';
import { RETAINED_BYTES, FetchedLog } from './fetched-log.ts';
import { lacksEntry } from './log-regression.ts';
import { PeerCheck, type PeerReport, type PeerResponses } from './peer-check.ts';
import type { ExternalLog, MissingEntry } from './types.ts';

/** Time without the store after which a node returns forwarded proposals, so that a node that reaches the store takes over. */
const CUT_OFF_MS = 3_000;

/** Functions of the node that the replica calls. None of them may call the replica back at once. */
export interface ReplicaCallbacks {
  /** Something in `view` may have changed. */
  published(): void;
  /** This node has appended, which other nodes may want to know. */
  appended(position: LogPosition): void;
  forward(writer: string, proposals: readonly Proposal[]): void;
  /** How long a node has been disconnected; null if it is connected. */
  awayMs(node: string): number | null;
  /** Whether this node's name comes first among the connected nodes. */
  isFirst(): boolean;
  /** Exchanges reports with the connected nodes. @returns null while a starting node still connects to them */
  exchangeReports(own: PeerReport): Promise<PeerResponses | null>;
  /** The store lacks a confirmed entry, which may yet be written again. */
  missing(entry: MissingEntry): void;
  /** The log was trimmed beyond what this replica has read, so it needs a newer state. */
  trimmed(logFrom: number): void;
  /** The store has lost entries that the state holds, and has others at their indexes. The state must not be read any more. */
  diverged(detail: string): void;
}

export interface LogReplicaOptions {
  readonly self: string;
  readonly runtime: Runtime;
  readonly store: Pick<ExternalLog, 'head' | 'append' | 'read' | 'recordBytesMax'>;
  readonly state: OpenedState;
  readonly stamper: Stamper;
  readonly storageFull: () => boolean;
  readonly logger: Logger;
  readonly callbacks: ReplicaCallbacks;
  /** Runs work that may find damage or throw. The node handles both. */
  readonly guard: (run: () => void) => void;
}

export class LogReplica {
  readonly group: string = DEFAULT_GROUP;
  readonly applying: LogApplyLoop;
  readonly peers: PeerCheck;
  readonly #options: LogReplicaOptions;
  readonly #log: FetchedLog;
  readonly #proposals = new ProposalQueue();
  readonly #reads = new ReadIndexQueue();
  readonly #reader: StoreReader;
  readonly #writer: StoreWriter;
  #condition: ReplicaCondition = 'ok';
  #conditionReason = '';
  #isTurnScheduled = false;
  readonly #startedMs: number;
  #caughtUpMs: number;
  /** Time at which the writer began to refuse proposals; null if it accepts them. */
  #refusedSinceMs: number | null = null;

  constructor(options: LogReplicaOptions) {
    this.#options = options;
    const { callbacks, runtime } = options;
    const { machine } = options.state;
    const log = new FetchedLog(machine.terms(), machine.applied());
    this.#log = log;
    this.#startedMs = runtime.monotonicMs();
    this.#caughtUpMs = this.#startedMs;
    this.applying = new LogApplyLoop({
      machine,
      log,
      monotonicMs: () => runtime.monotonicMs(),
      applied: (result) => this.#settleProposal(result),
    });
    this.peers = new PeerCheck({
      ...options,
      log,
      confirmedIndex: () => this.#reader.confirmed,
      exchange: (own) => callbacks.exchangeReports(own),
      poll: () => this.#reader.poll(),
      missing: (entry) => callbacks.missing(entry),
    });
    const dependencies = { ...options, machine, log, peers: this.peers, isServing: () => this.serving, wake: () => this.wake() };
    this.#reader = new StoreReader({
      ...dependencies,
      reads: this.#reads,
      taken: (record) => {
        this.#refusedSinceMs = null;
        return this.#writer.onRecordRead(record);
      },
      atHead: (position) => this.#writer.onAtHead(position),
      interrupted: () => this.#writer.end(),
      trimmed: (logFrom) => callbacks.trimmed(logFrom),
      diverged: (detail) => callbacks.diverged(detail),
    });
    this.#writer = new StoreWriter({
      ...dependencies,
      proposals: this.#proposals,
      reader: () => this.#reader,
      appended: (position) => callbacks.appended(position),
    });
  }

  get machine(): StateMachine {
    return this.#options.state.machine;
  }

  get condition(): ReplicaCondition {
    return this.#condition;
  }

  get conditionReason(): string {
    return this.#conditionReason;
  }

  get serving(): boolean {
    return this.#condition === 'ok';
  }

  /** Whether this node is the writer. */
  get writes(): boolean {
    return this.serving && this.#writer.writes;
  }

  /** Name of the node that wrote the last entry read; empty if nobody has written yet. */
  get writer(): string {
    return this.#reader.writer;
  }

  get position(): LogPosition {
    return this.#log.position;
  }

  /** Last index of the log that this replica knows to exist. */
  get lastKnownIndex(): number {
    return this.#reader.lastKnownIndex;
  }

  get regression(): LogRegression | null {
    return this.#reader.regression;
  }

  /** Whether the log is known to lack an entry. */
  lacks(entry: LogPosition): boolean {
    return lacksEntry(this.#log, this.lastKnownIndex, entry);
  }

  get counters(): StoreWriter['counters'] & { readonly refilled: number } {
    return { ...this.#writer.counters, refilled: this.#reader.refilled };
  }

  /** Number of pending proposals and read index requests. */
  get waiting(): { readonly proposals: number; readonly reads: number } {
    return { proposals: this.#proposals.queued + this.#proposals.pending + this.#writer.carried, reads: this.#reads.size };
  }

  /** Time since the store last gave a response that agrees with the state; null if it has not since the start. */
  contactMs(): number | null {
    const { contactAtMs } = this.#reader;
    return contactAtMs === null ? null : this.#options.runtime.monotonicMs() - contactAtMs;
  }

  /** Time since this node could last vouch for the end of its log; null if it could not since the start. */
  vouchedMs(): number | null {
    const { vouchedAtMs } = this.#reader;
    return vouchedAtMs === null ? null : this.#options.runtime.monotonicMs() - vouchedAtMs;
  }

  /** Whether this node knows a reason why its store may not hold the cluster's current log. */
  get isInDoubt(): boolean {
    return this.regression !== null || !this.peers.agrees || this.peers.mayBeLeft;
  }

  #isCutOff(): boolean {
    return (this.contactMs() ?? this.#options.runtime.monotonicMs() - this.#startedMs) >= CUT_OFF_MS;
  }

  /** Whether another node may be able to write what this one cannot. That node takes over once its proposals come back. */
  #shouldYield(): boolean {
    return this.#isCutOff() || this.peers.movedPeer !== null;
  }

  lagMs(): number {
    return this.machine.applied().index >= this.lastKnownIndex ? 0 : this.#options.runtime.monotonicMs() - this.#caughtUpMs;
  }

  // ------------------------------------------------------------------------------------------------------- inputs

  propose(proposal: Proposal): void {
    if (!this.serving) proposal.settle({ kind: 'refused', code: 'not-ready' });
    else if (proposal.forwarded && this.#shouldYield()) proposal.settle({ kind: 'not-leader', leader: null });
    else this.#proposals.push(proposal);
    this.wake();
  }

  readIndex(request: PendingRead): void {
    if (!this.serving) return request.settle({ kind: 'no-leader' });
    this.#reads.push(request);
    this.wake();
  }

  /** Takes back a proposal that the writer has refused and certainly not proposed. */
  requeueRefused(proposal: Proposal): void {
    // While the store is down for this node too, the writer is not to blame.
    this.#refusedSinceMs = this.#isCutOff() ? null : (this.#refusedSinceMs ?? this.#options.runtime.monotonicMs());
    this.propose(proposal);
  }

  /** Another node reports that the log has grown. The replica polls the store itself. */
  onLogGrown(index: number): void {
    if (index > this.#log.position.index) this.#reader.poll();
  }

  /**
   * Has an empty entry written, which changes nothing. @returns its index if nobody else writes first; null if this node is not the writer
   */
  proposeMarker(): number | null {
    return this.writes ? this.#writer.addMarker() : null;
  }

  /** Makes this node the writer, even if another node is writing. */
  takeOver(): void {
    if (this.serving && !this.writes) void this.#writer.takeOver(() => this.peers.agrees);
  }

  tick(): void {
    if (!this.serving) return;
    const now = this.#options.runtime.monotonicMs();
    this.#proposals.expire(now, (proposal) => Math.max(0, now - proposal.deadlineMs));
    this.#writer.tick();
    this.peers.tick();
    if (this.regression !== null) this.#options.callbacks.missing({ node: this.#options.self, ...this.machine.applied() });
    // A read index request ends when the call to the store ends, or at its own deadline.
    this.#reads.expire(now, Number.POSITIVE_INFINITY, this.#reader.contactAtMs !== null && this.regression === null);
    this.#reader.tick(this.writes || this.#options.callbacks.awayMs(this.writer) === null);
    this.wake();
  }

  wake(): void {
    if (this.#isTurnScheduled || !this.serving) return;
    this.#isTurnScheduled = true;
    this.#options.runtime.defer(() => this.#turn());
  }

  // ------------------------------------------------------------------------------------------------------- the turn

  #turn(): void {
    this.#isTurnScheduled = false;
    if (!this.serving) return;
    const { guard, callbacks, runtime } = this.#options;
    guard(() => {
      this.#execute(this.#decide());
      this.applying.run(this.#reader.confirmed);
      const applied = this.machine.applied().index;
      this.#log.evict(applied, RETAINED_BYTES);
      if (applied >= this.lastKnownIndex) this.#caughtUpMs = runtime.monotonicMs();
    });
    if (this.applying.isDue(this.#reader.confirmed)) this.wake();
    this.#reader.turn();
    callbacks.published();
  }

  #decide(): WriterDecision {
    const { self, callbacks, runtime } = this.#options;
    if (!this.peers.agrees) return 'wait';
    return decideWriter({
      self,
      writes: this.writes,
      writer: this.writer,
      awayMs: callbacks.awayMs(this.writer),
      refusingMs: this.#refusedSinceMs === null ? 0 : runtime.monotonicMs() - this.#refusedSinceMs,
      hasProposals: this.#proposals.queued > 0,
      isFirst: callbacks.isFirst(),
    });
  }

  #execute(decision: WriterDecision): void {
    if (decision === 'write') return this.#writer.write();
    if (decision === 'take-over') return void this.#writer.takeOver(() => this.#decide() === 'take-over');
    // Proposals from another node go back to it. That node finds out by itself who writes.
    const [toRequeue, toForward]: [Proposal[], Proposal[]] = [[], []];
    for (const proposal of this.#proposals.take(COMMANDS_MAX, COMMAND_BYTES)) {
      if (proposal.forwarded) proposal.settle({ kind: 'not-leader', leader: null });
      else if (decision === 'forward') toForward.push(proposal);
      else toRequeue.push(proposal);
    }
    this.#proposals.putBack(toRequeue);
    if (toForward.length > 0) this.#options.callbacks.forward(this.writer, toForward);
  }

  #settleProposal(applied: Applied): void {
    this.#proposals.takeApplied(applied.position.index, applied.position.term)?.settle({ kind: 'applied', applied });
  }

  /** Takes the replica out of service. It does not read or write any more. */
  leaveService(condition: Exclude<ReplicaCondition, 'ok'>, reason: string): void {
    if (!this.serving) return;
    this.#condition = condition;
    this.#conditionReason = reason;
    const isStopping = condition === 'stopping';
    const pendingOutcome: ProposeOutcome = { kind: 'unknown', reason: isStopping ? 'stopping' : 'leadership-lost' };
    this.#writer.endAll(pendingOutcome);
    this.#proposals.endAll({ kind: 'refused', code: isStopping ? 'stopping' : 'not-ready' }, pendingOutcome);
    this.#reads.endAll({ kind: isStopping ? 'stopping' : 'no-leader' });
    this.#options.callbacks.published();
  }
}
