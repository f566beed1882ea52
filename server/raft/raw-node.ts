import { assert } from '../../lib/kernel/assert.ts';
import { assertConfState } from './confchange.ts';
import { validateConfig } from './config.ts';
import { reportDown } from './early-election.ts';
import { hup } from './election.ts';
import { appliedTo, applyConfChange, reportSnapshot, reportUnreachable, selfPersisted } from './leader.ts';
import { assertMessage } from './message-check.ts';
import { propose, proposeConfChange } from './proposals.ts';
import { Raft } from './raft.ts';
import { flushReads, readIndex } from './reads.ts';
import { flushAppends } from './replication.ts';
import { transferLeader } from './transfer.ts';
import type {
  ConfChange,
  ConfState,
  HardState,
  Message,
  PeerId,
  ProgressStatus,
  ProposeResult,
  RaftConfig,
  RaftStorage,
  Ready,
  Role,
  SoftState,
  Status,
} from './types.ts';

/** A `Ready` whose writes the shell has not confirmed yet. */
interface OutstandingReady {
  readonly number: number;
  readonly hardState: HardState;
  /** Messages that may be sent once it is durable. */
  readonly messages: Message[];
}

/**
 * One member of one Raft group, without time, disk or network. Inputs are method calls, and their effects are collected in `ready()`. No
 * method blocks or calls back. `README.md` lists the duties of the caller.
 */
export class RawNode {
  readonly #raft: Raft;
  /** Number of the last `Ready`. The first one is 1. */
  #number = 0;
  #outstanding: OutstandingReady[] = [];
  /** Hard state that the shell knows from the last `Ready` with one. */
  #hardState: HardState;
  #softState: SoftState = { leader: null, role: 'follower' };

  /**
   * @param storage its configuration must be the one in force at `config.applied`
   * @throws InvariantError if a setting is out of range, or if log and state machine contradict each other
   */
  constructor(config: RaftConfig, storage: RaftStorage) {
    validateConfig(config);
    const { hardState, confState } = storage.initialState();
    assertConfState(confState);
    this.#raft = new Raft(config, storage);
    this.#hardState = hardState;
  }

  /**
   * Counts one tick of the shell's clock. After a stall it has to be called once per missed tick (T2).
   *
   * @param sendsIdleHeartbeats whether a leader sends heartbeats even if its followers have everything; it has to be true several times per election
   * timeout, and in the same ticks for all groups of a node, so that their heartbeats are sent together
   */
  tick(sendsIdleHeartbeats = true): void {
    this.#raft.tick(sendsIdleHeartbeats);
  }

  /**
   * Handles a message of another member.
   *
   * @throws InvariantError if the message is impossible, or shows that the group has lost or contradicted committed entries
   */
  step(message: Message): void {
    assert(message.to === this.#raft.id, () => `message: for ${message.to}, not for ${this.#raft.id}`);
    assert(message.from !== this.#raft.id, 'message: from this node to itself');
    assertMessage(message);
    this.#raft.step(message);
  }

  /** Adds two election timeouts to this node's own, so that every voter that can be elected stands first (E8). */
  deferElections(defers: boolean): void {
    this.#raft.electionDelay = defers ? 2 * this.#raft.config.electionTicks : 0;
  }

  /** Starts an election now, with a pre-vote, if this node may be elected. */
  campaign(): void {
    hup(this.#raft, 'pre-election');
  }

  /** Proposes data for the state machine in one piece. Only a leader accepts it; it is not passed on. */
  propose(data: readonly Uint8Array[]): ProposeResult {
    return propose(this.#raft, data);
  }

  /** Proposes a change of the configuration, as an entry of type `conf-change` whose data is `encodeConfChange(change)`. */
  proposeConfChange(change: ConfChange): ProposeResult {
    return proposeConfChange(this.#raft, change);
  }

  /**
   * Puts a change in force, and returns the resulting configuration, which has to be stored with the applied index. To be called for every
   * `conf-change` entry when it is applied, before `appliedTo`. If the state machine rejects the entry, as it then does on every member,
   * pass null.
   */
  applyConfChange(change: ConfChange | null): ConfState {
    return applyConfChange(this.#raft, change);
  }

  /**
   * Asks for an index at which a read of this moment is linearizable. `readStates` or `readsLost` will contain `requestId`. The read may be
   * answered once that index is applied.
   */
  readIndex(requestId: number): void {
    readIndex(this.#raft, requestId);
  }

  /** Transfers leadership to `to`. Does nothing if this node does not lead. `status().pendingTransfer` shows a running transfer. */
  transferLeader(to: PeerId): void {
    transferLeader(this.#raft, to);
  }

  /** Reports that messages to `id` were lost. */
  reportUnreachable(id: PeerId): void {
    reportUnreachable(this.#raft, id);
  }

  /**
   * Reports that the process of `id` has ended. If it was this node's leader, an election need not wait for the timeout (E12).
   *
   * @param rotation shifts the order in which the voters stand; the same number on all members
   */
  reportDown(id: PeerId, rotation = 0): void {
    reportDown(this.#raft, id, rotation);
  }

  /**
   * Reports that the snapshot for `id` was delivered, or will not be. Without this report or an acknowledgement, the core keeps waiting for
   * it (R12).
   */
  reportSnapshot(id: PeerId, ok: boolean): void {
    reportSnapshot(this.#raft, id, ok);
  }

  /** Whether `ready()` would return anything. */
  hasReady(): boolean {
    const raft = this.#raft;
    if (!raft.outbox.empty() || raft.appendsDue || raft.leaderReads.roundDue()) return true;
    if (raft.readStates.length > 0 || raft.readsLost.length > 0) return true;
    if (raft.log.hasNextWrite() || raft.log.hasNextCommitted()) return true;
    return this.#nextHardState() !== undefined || this.#nextSoftState() !== undefined;
  }

  /** Returns everything new. Several results may be waiting for the disk, and are confirmed in order. */
  ready(): Ready {
    const raft = this.#raft;
    if (raft.appendsDue) flushAppends(raft);
    flushReads(raft);
    this.#number += 1;

    const { entries, snapshot } = raft.log.nextWrite();
    const termOrVote = raft.term !== this.#hardState.term || raft.vote !== this.#hardState.vote;
    const mustSync = termOrVote || entries.length > 0 || snapshot !== null;
    // Every write contains the commit index, although the log would be safe without it, because configurations take effect when they are
    // applied (M4). A leader proposes to leave a joint configuration only after it has committed the entry that began it, and says so in
    // the message with the next entry. A member that has the end of the joint configuration on disk therefore also knows durably that its
    // beginning is committed. After a restart it does not ask the voters of the earlier configuration (E11).
    const hardState = mustSync ? raft.hardState() : this.#nextHardState();
    const softState = this.#nextSoftState();
    const waiting = raft.outbox.takeWaiting();
    if (mustSync) {
      this.#outstanding.push({ number: this.#number, hardState: raft.hardState(), messages: [...waiting] });
      raft.log.writeStarted(this.#number);
    } else {
      this.#holdBack(waiting);
    }
    if (hardState !== undefined) this.#hardState = hardState;
    if (softState !== undefined) this.#softState = softState;
    const { readStates, readsLost } = raft;
    raft.readStates = [];
    raft.readsLost = [];
    return {
      number: this.#number,
      messages: raft.outbox.takeLeaving(),
      entries,
      mustSync,
      committedEntries: raft.log.takeNextCommitted(raft.config.committedBytesPerReadyMax),
      readStates,
      readsLost,
      ...(hardState === undefined ? {} : { hardState }),
      ...(snapshot === null ? {} : { snapshot }),
      ...(softState === undefined ? {} : { softState }),
    };
  }

  /**
   * Records that everything in the results up to `number` is durable, and their snapshots are installed. Messages that had to wait are in
   * the next `ready()`.
   */
  onPersisted(number: number): void {
    assert(number <= this.#number, () => `ready ${number} was never given out`);
    const raft = this.#raft;
    const toSelf: Message[] = [];
    raft.log.writesDone(number);
    for (let done = this.#outstanding[0]; done !== undefined && done.number <= number; done = this.#outstanding[0]) {
      this.#outstanding.shift();
      raft.durableTerm = done.hardState.term;
      raft.durableVote = done.hardState.vote;
      raft.outbox.release(done.messages.filter((message) => message.to !== raft.id));
      toSelf.push(...done.messages.filter((message) => message.to === raft.id));
    }
    for (const message of toSelf) raft.step(message);
    if (raft.role === 'leader') selfPersisted(raft);
  }

  // Parts of the status that the shell reads many times per turn. They are available without making a `Status`.

  get role(): Role {
    return this.#raft.role;
  }

  get leader(): PeerId | null {
    return this.#raft.leader;
  }

  get term(): number {
    return this.#raft.term;
  }

  get commit(): number {
    return this.#raft.log.commit;
  }

  get confState(): ConfState {
    return this.#raft.tracker.conf;
  }

  /** For a leader: members that it has heard since it last checked its quorum, and the position of each. Null for all other roles. */
  get progress(): ReadonlyMap<PeerId, Pick<ProgressStatus, 'recentActive' | 'match' | 'state' | 'pendingSnapshot'>> | null {
    return this.#raft.role === 'leader' ? this.#raft.tracker.progress : null;
  }

  /** Whether the applied configuration has members, but not this node. */
  get removed(): boolean {
    return this.#raft.removed();
  }

  /** Records that the state machine has applied everything up to `index`. */
  appliedTo(index: number): void {
    appliedTo(this.#raft, index);
  }

  status(): Status {
    const raft = this.#raft;
    return {
      id: raft.id,
      role: raft.role,
      term: raft.term,
      vote: raft.vote,
      leader: raft.leader,
      commit: raft.log.commit,
      applied: raft.log.applied,
      firstIndex: raft.log.firstIndex(),
      lastIndex: raft.log.lastIndex(),
      lastTerm: raft.log.lastTerm(),
      durableIndex: raft.log.durableIndex,
      confState: raft.tracker.conf,
      removed: raft.removed(),
      progress: raft.role === 'leader' ? this.#progress() : null,
      pendingTransfer: raft.transferTarget,
      uncommittedBytes: raft.uncommitted.bytes,
      pendingReads: raft.leaderReads.count + raft.forwardedReads.count,
      electionElapsed: raft.electionElapsed,
    };
  }

  /** Holds messages back until the writes under way are durable. If there are none, they may be sent at once. */
  #holdBack(waiting: readonly Message[]): void {
    const last = this.#outstanding.at(-1);
    if (last === undefined) this.#raft.outbox.release(waiting);
    else last.messages.push(...waiting);
  }

  #nextHardState(): HardState | undefined {
    const current = this.#raft.hardState();
    const { term, vote, commit } = this.#hardState;
    return current.term === term && current.vote === vote && current.commit === commit ? undefined : current;
  }

  #nextSoftState(): SoftState | undefined {
    const { leader, role } = this.#raft;
    return leader === this.#softState.leader && role === this.#softState.role ? undefined : { leader, role };
  }

  #progress(): ReadonlyMap<PeerId, ProgressStatus> {
    return new Map([...this.#raft.tracker.progress].map(([id, progress]) => [id, progress.status()]));
  }
}
