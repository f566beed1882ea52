/** Writes proposals to the log: packs them into records, sends these, and finds out whether they were appended. */
import type { LogPosition } from '../../lib/contract/model.ts';
import type { ProposeOutcome } from '../engine/types.ts';
import { admitProposals } from '../node/admission.ts';
import type { Proposal, ProposalQueue } from '../node/proposal-queue.ts';
import type { Stamper } from '../node/stamper.ts';
import { encodeRecord, RECORD_OVERHEAD_BYTES } from './record.ts';
import type { StoreReader, ReplicaParts } from './store-reader.ts';
import type { AppendResult, LogRecord, ExternalLog } from './types.ts';
import { nextWriterState, isSameRecord, type WriterEvent, type WriterState } from './writer.ts';

/** Pause before a call that got no response is repeated. */
const RETRY_MS = 100;
/** Time between two log lines about failed appends. */
const LOG_INTERVAL_MS = 10_000;
/** Pause after the store has refused a record, because the cause takes time to remove. */
const REFUSAL_PAUSE_MS = 1_000;
/** Maximum number of commands in one record, and their total size. A larger command gets its own record. */
export const COMMANDS_MAX = 1024;
export const COMMAND_BYTES = 512 * 1024;
/**
 * Largest step between the terms of two writers. If a store loses its newest entries, two histories may continue from the same end. Random
 * steps give their terms, and so the names of their entries, different values (rule L2).
 */
const TERM_STEP = 2 ** 20;
const EMPTY_ENTRY = new Uint8Array(0);

export interface StoreWriterOptions extends ReplicaParts {
  readonly self: string;
  readonly store: Pick<ExternalLog, 'append' | 'recordBytesMax'>;
  readonly proposals: ProposalQueue;
  readonly reader: () => StoreReader;
  readonly stamper: Stamper;
  readonly storageFull: () => boolean;
  readonly appended: (position: LogPosition) => void;
}

export class StoreWriter {
  readonly #options: StoreWriterOptions;
  #state: WriterState = { term: null, inFlight: null };
  /** Proposals in the record that is being sent, in the order of its entries; null for each whose caller has been answered. */
  #batch: readonly (Proposal | null)[] = [];
  /** Last record that was sent without a response. It may be in the log even if a retry is refused. */
  #recordInDoubt: LogRecord | null = null;
  #wantsMarker = false;
  #isTakingOver = false;
  #notBeforeMs = 0;
  #loggedMs = Number.NEGATIVE_INFINITY;
  readonly counters = { appends: 0, moved: 0, takeOvers: 0 };

  constructor(options: StoreWriterOptions) {
    this.#options = options;
  }

  /** Whether this node is the writer. */
  get writes(): boolean {
    return this.#state.term !== null;
  }

  /** Number of proposals in the record that is being sent whose callers still wait. */
  get carried(): number {
    return this.#batch.filter((proposal) => proposal !== null).length;
  }

  /** Adds an empty entry to the next record. @returns its index if nobody else writes first */
  addMarker(): number {
    this.#wantsMarker = true;
    this.#options.wake();
    return (this.#state.inFlight?.record.last ?? this.#options.log.position.index) + 1;
  }

  /** Responds to callers whose deadline has passed. Their proposals may still be appended. */
  tick(): void {
    const now = this.#options.runtime.monotonicMs();
    this.#batch = this.#batch.map((proposal) => {
      if (proposal === null || proposal.deadlineMs > now) return proposal;
      proposal.settle({ kind: 'unknown', reason: 'deadline' });
      return null;
    });
  }

  endAll(outcome: ProposeOutcome): void {
    for (const proposal of this.#batch) proposal?.settle(outcome);
    this.#batch = [];
  }

  // ------------------------------------------------------------------------------------------------------- what has happened

  /** Handles a record that was read, which settles the one that is being sent. @returns whether they are the same */
  onRecordRead(record: LogRecord): boolean {
    const { inFlight } = this.#state;
    this.#step({ type: 'taken', record });
    return inFlight !== null && isSameRecord(inFlight.record, record);
  }

  onAtHead(position: LogPosition): void {
    this.#step({ type: 'at-head', position });
  }

  end(): void {
    this.#step({ type: 'ended' });
  }

  /** Handles an event. If the record that was being sent can no longer be appended, its proposals are queued again. */
  #step(event: WriterEvent): void {
    const { inFlight: before } = this.#state;
    this.#state = nextWriterState(this.#state, event);
    if (before !== null && this.#state.inFlight === null) {
      const batch = this.#batch;
      this.#batch = [];
      if (event.type === 'taken' && isSameRecord(before.record, event.record)) this.#markAppended(before.record, batch);
      else this.#options.proposals.putBack(batch.filter((proposal) => proposal !== null).map(asPossiblyAppended));
    }
  }

  /** The record that was being sent is in the log. Its proposals now wait to be applied. */
  #markAppended({ term, last }: LogRecord, batch: readonly (Proposal | null)[]): void {
    const first = last - batch.length + 1;
    for (const [offset, proposal] of batch.entries())
      if (proposal !== null) this.#options.proposals.markAccepted(term, first + offset, [proposal]);
  }

  // ------------------------------------------------------------------------------------------------------- writing

  /** Sends the current record again if necessary, or packs waiting proposals into the next one. */
  write(): void {
    const { self, log, proposals, reader, runtime, wake } = this.#options;
    const { term, inFlight } = this.#state;
    if (inFlight?.phase === 'ready' && runtime.monotonicMs() >= this.#notBeforeMs) void this.#send();
    if (term === null || inFlight !== null || reader().regression !== null) return;
    const commands = this.#takeCommands();
    if (commands.length === 0 && !this.#wantsMarker) {
      // All proposals taken were refused, so the next ones have their turn.
      if (proposals.queued > 0) wake();
      return;
    }
    const marker = this.#wantsMarker ? [EMPTY_ENTRY] : [];
    this.#wantsMarker = false;
    this.#batch = commands.map(({ proposal }) => proposal);
    const after = log.position;
    const record = encodeRecord(after, term, self, [...marker, ...commands.map(({ data }) => data)]);
    this.#step({ type: 'formed', after, record });
    void this.#send();
  }

  /** Takes waiting proposals, as many as fit in one record, and stamps them. */
  #takeCommands(): readonly { readonly proposal: Proposal; readonly data: Uint8Array }[] {
    const { proposals, machine, storageFull, runtime, stamper, store } = this.#options;
    const wallMs = runtime.wallMs();
    return admitProposals(proposals.take(COMMANDS_MAX, Math.min(COMMAND_BYTES, store.recordBytesMax / 2)), machine, storageFull())
      .map((proposal) => ({ proposal, data: stamper.stamp(proposal.bytes, wallMs) }))
      .filter(({ proposal, data }) => {
        if (data.byteLength + RECORD_OVERHEAD_BYTES <= store.recordBytesMax) return true;
        proposal.settle({ kind: 'refused', code: 'too-large' });
        return false;
      });
  }

  async #send(): Promise<void> {
    const { store, guard, isServing } = this.#options;
    const { inFlight } = this.#state;
    if (inFlight === null) return;
    this.#step({ type: 'sent' });
    this.counters.appends += 1;
    const result = await store.append(inFlight.after, inFlight.record);
    if (isServing()) guard(() => this.#onResult(inFlight.record, result));
  }

  #onResult(record: LogRecord, result: AppendResult): void {
    const { runtime, logger, appended, log, reader, wake } = this.#options;
    const isInFlight = this.#state.inFlight?.record === record;
    if (result.kind === 'refused' && isInFlight) this.#refuse(record, result);
    this.#step({ type: 'answered', record, result });
    switch (result.kind) {
      case 'appended':
        if (isInFlight) reader().acceptRecord(record);
        if (log.termAt(record.last) === record.term) reader().confirm(record.last);
        appended({ term: record.term, index: record.last });
        break;
      case 'moved':
        this.counters.moved += 1;
        reader().poll();
        break;
      case 'unknown':
        if (isInFlight) this.#recordInDoubt = record;
        if (runtime.monotonicMs() - this.#loggedMs >= LOG_INTERVAL_MS) {
          this.#loggedMs = runtime.monotonicMs();
          logger('warn', 'append-unanswered', { first: record.first, term: record.term, detail: result.detail });
        }
        this.#notBeforeMs = runtime.monotonicMs() + RETRY_MS;
        runtime.after(RETRY_MS, wake);
        reader().poll();
        return;
      case 'refused':
        if (runtime.monotonicMs() - this.#loggedMs < LOG_INTERVAL_MS) break;
        this.#loggedMs = runtime.monotonicMs();
        logger('error', 'append-refused', { code: result.code, detail: result.detail });
    }
    wake();
  }

  /** Settles the proposals of a record that the store refuses. */
  #refuse(record: LogRecord, { code }: Extract<AppendResult, { kind: 'refused' }>): void {
    if (record === this.#recordInDoubt) this.endAll({ kind: 'unknown', reason: 'leadership-lost' });
    else if (code === 'too-large') this.endAll({ kind: 'refused', code });
    else this.endAll({ kind: 'refused', code: code === 'full' ? 'storage-full' : 'not-ready', byStore: true });
    this.#notBeforeMs = this.#options.runtime.monotonicMs() + REFUSAL_PAUSE_MS;
  }

  // ------------------------------------------------------------------------------------------------------- taking over

  /**
   * Makes this node the writer, in a new term. Before that, this replica must have applied everything in the store, and no reachable node
   * may have read more. A node that has read more must first write again what the store has lost (rule L8).
   */
  async takeOver(isStillNeeded: () => boolean): Promise<void> {
    const { runtime, reader, guard, log, machine, isServing, peers, wake } = this.#options;
    if (this.#isTakingOver || reader().regression !== null || runtime.monotonicMs() < this.#notBeforeMs) return;
    this.#isTakingOver = true;
    const head = await reader().headIfCaughtUp();
    const furthest = head === null ? 0 : await peers.furthestIndex();
    this.#isTakingOver = false;
    if (!isServing()) return;
    const isCaughtUp = head !== null && log.position.index === head.index && machine.applied().index === head.index;
    if (!isCaughtUp || furthest > head.index) {
      reader().poll();
      runtime.after(RETRY_MS, wake);
      return;
    }
    if (!this.writes && reader().regression === null && isStillNeeded()) guard(() => this.#begin(head));
  }

  #begin(head: LogPosition): void {
    const { runtime, stamper, logger, machine, proposals, wake } = this.#options;
    const term = head.term + 1 + Math.floor(runtime.random() * TERM_STEP);
    stamper.raise(machine.lastStamp());
    this.counters.takeOvers += 1;
    this.#step({ type: 'began', term });
    // An empty entry tells the other nodes who writes.
    this.#wantsMarker = proposals.queued === 0;
    logger('info', 'writer-began', { term, after: head.index });
    wake();
  }
}

/**
 * Wraps a proposal whose record was sent but can no longer be appended. If the store loses entries, a late copy of the record may still
 * arrive, so the proposal never ends as "certainly not proposed".
 */
function asPossiblyAppended(proposal: Proposal): Proposal {
  return {
    ...proposal,
    settle: (outcome) => proposal.settle(outcome.kind === 'no-leader' ? { kind: 'unknown', reason: 'leadership-lost' } : outcome),
  };
}
