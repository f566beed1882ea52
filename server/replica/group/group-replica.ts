/**
 * One Raft group on this node: its core, its state machine, and the requests that wait for them.
 *
 * In each turn the host calls `drain` (inputs into the core), `collect` (effects out of the core), `applySome` (committed entries into the
 * state) and `view` (for the shared status), in this order. Nothing here waits. Work that takes time, such as disk writes, messages and
 * copies, is handed out, and its result comes back as input of a later turn.
 */
import { assert } from '../../../lib/kernel/assert.ts';
import type { ProposeOutcome, ReplicaCondition } from '../../engine/types.ts';
import type { GroupLog, GroupWrite } from '../../log/types.ts';
import { isMember, quorumIndex } from '../../raft/confchange.ts';
import { RawNode } from '../../raft/raw-node.ts';
import type {
  ConfChange,
  Message,
  PeerId,
  ProposeResult,
  RaftConfig,
  Ready,
  SnapMessage,
  SnapshotMetadata,
  Status,
} from '../../raft/types.ts';
import type { Applied, ApplyInput, StateMachine } from '../../state/types.ts';
import { ApplyLoop } from './apply-loop.ts';
import { ApplyPace } from './apply-pace.ts';
import { type ConfContext, encodeConfContext } from './conf-context.ts';
import { FirstElection, rotationOf } from './first-election.ts';
import { Freshness } from './freshness.ts';
import { LeaderContact } from './leader-contact.ts';
import { stampsAfter } from './log-stamps.ts';
import { admitProposals } from '../../node/admission.ts';
import { nameOfPeer } from '../../node/peer-name.ts';
import { type Proposal, ProposalQueue } from '../../node/proposal-queue.ts';
import { type PendingRead, ReadIndexQueue } from '../../node/read-index-queue.ts';
import { ReplicaRaftStorage } from './raft-storage.ts';
import { RepeatedAcks } from './repeated-acks.ts';
import type { Logger, Runtime } from '../../node/runtime.ts';
import type { Stamper } from '../../node/stamper.ts';
import type { OpenedState, StagedState, StateStorage } from '../../node/snapshots/state-storage.ts';

/** Number of ticks after which a ReadIndex message counts as lost. */
const READ_RETRY_TICKS = 5;
/** Maximum number of proposals, and bytes of them, that one group may take in a turn, so that no group can starve another (rule T5). */
const PROPOSALS_MAX = 1024;
const PROPOSED_BYTES_MAX = 8 * 1024 * 1024;

export interface ReplicaTiming {
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  readonly tickIntervalMs: number;
}

/** Limits of the core, per group. */
export type CoreLimits = Pick<
  RaftConfig,
  | 'sizePerMsgBytesMax'
  | 'inflightMessagesMax'
  | 'inflightBytesMax'
  | 'uncommittedBytesMax'
  | 'committedBytesPerReadyMax'
  | 'pendingReadsMax'
>;

export const CORE_LIMITS: CoreLimits = {
  sizePerMsgBytesMax: 1024 * 1024,
  inflightMessagesMax: 256,
  inflightBytesMax: 32 * 1024 * 1024,
  uncommittedBytesMax: 256 * 1024 * 1024,
  committedBytesPerReadyMax: 16 * 1024 * 1024,
  pendingReadsMax: 4096,
};

export interface GroupReplicaOptions {
  readonly group: string;
  readonly self: PeerId;
  readonly runtime: Runtime;
  readonly log: GroupLog;
  readonly state: OpenedState;
  readonly storage: StateStorage;
  readonly timing: ReplicaTiming;
  readonly limits?: CoreLimits | undefined;
  readonly stamper: Stamper;
  readonly logger: Logger;
  readonly callbacks: GroupCallbacks;
}

/** Tasks of a group that its host carries out. None of these functions may call back into the group at once. */
export interface GroupCallbacks {
  send(messages: readonly Message[]): void;
  /** Sends the state itself to a follower. */
  sendSnapshot(message: SnapMessage): void;
  /** Makes a write durable after all earlier ones. The host calls `onPersisted(number, count)` afterwards. */
  write(number: number, write: GroupWrite | null): void;
  /** Passes on proposals that this node may not propose itself: to `leader`, or back to `requeue`. */
  forward(leader: PeerId, proposals: readonly Proposal[]): void;
  /** The state file was replaced, so read connections have to open the new one. */
  reopened(state: OpenedState): void;
  membersChanged(): void;
  roleChanged(): void;
  /** Whether a request on this node waits for the group to apply more. */
  awaited(): boolean;
  wake(): void;
}

export class GroupReplica {
  readonly group: string;
  readonly #self: PeerId;
  readonly #runtime: Runtime;
  readonly #log: GroupLog;
  readonly #storage: StateStorage;
  readonly #callbacks: GroupCallbacks;
  readonly #logger: Logger;
  readonly #stamper: Stamper;
  readonly #timing: ReplicaTiming;
  readonly proposals = new ProposalQueue();
  readonly reads = new ReadIndexQueue();
  readonly #acks = new RepeatedAcks();
  readonly #freshness: Freshness;
  readonly #firstElection: FirstElection;
  #state: OpenedState;
  #core: RawNode;
  #condition: ReplicaCondition = 'ok';
  #conditionReason = '';
  /** Number of `Ready` writes that the disk has not confirmed yet. */
  #writesOutstanding = 0;
  readonly applying: ApplyLoop;
  readonly #pace: ApplyPace;
  #stagedSnapshot: StagedState | null = null;
  readonly #contact: LeaderContact;
  /** When each peer last responded to this replica as the leader of its term. */
  readonly #respondedMs = new Map<PeerId, number>();
  /** Time at which this replica last had applied everything that it knew to be committed. */
  #caughtUpMs: number;
  #lastRole: string;
  /** Term in which the stamper was last raised above the log. */
  #stampsTerm = 0;
  #counters = { elections: 0, leaderChanges: 0, snapshotsInstalled: 0, configurationsApplied: 0 };

  constructor(options: GroupReplicaOptions) {
    this.group = options.group;
    this.#self = options.self;
    this.#runtime = options.runtime;
    this.#log = options.log;
    this.#storage = options.storage;
    this.#state = options.state;
    this.#callbacks = options.callbacks;
    this.#logger = options.logger;
    this.#stamper = options.stamper;
    this.#timing = options.timing;
    const electionTimeoutMs = options.timing.electionTicks * options.timing.tickIntervalMs;
    this.#freshness = new Freshness(electionTimeoutMs);
    this.#contact = new LeaderContact(electionTimeoutMs, () => this.#runtime.monotonicMs());
    this.#core = this.#startCore(options.limits ?? CORE_LIMITS);
    this.applying = new ApplyLoop({
      group: this.group,
      log: this.#log,
      core: this.#core,
      machine: () => this.machine,
      monotonicMs: () => this.#runtime.monotonicMs(),
      applied: (result) => this.#settleProposal(result),
      confChanged: (input) => this.#onConfChanged(input),
    });
    this.#pace = new ApplyPace(this.#runtime, () => this.#callbacks.wake());
    this.#caughtUpMs = this.#runtime.monotonicMs();
    this.#lastRole = this.#core.role;
    this.#stamper.raise(this.machine.lastStamp());
    const opened = { group: this.group, self: this.#self, lastIndex: this.#log.lastIndex() };
    this.#firstElection = new FirstElection(this.#core, opened, options.timing.electionTicks);
    // The only voter has no leader to wait for.
    const { voters, votersOutgoing } = this.#core.confState;
    if (voters.length === 1 && voters[0] === this.#self && votersOutgoing.length === 0) this.#core.campaign();
  }

  #startCore(limits: CoreLimits): RawNode {
    const applied = this.machine.applied();
    const log = this.#log;
    // A state ahead of its log means that the log has lost acknowledged entries (rule D10). `openGroup` quarantines such a replica before
    // it gets here.
    assert(
      applied.index <= log.lastIndex(),
      () => `group ${this.group}: applied ${applied.index} is ahead of the log, which ends at ${log.lastIndex()}`,
    );
    assert(
      applied.index >= log.base().index,
      () => `group ${this.group}: the log starts after ${log.base().index}, but only ${applied.index} is applied`,
    );
    return new RawNode(
      {
        id: this.#self,
        electionTicks: this.#timing.electionTicks,
        heartbeatTicks: this.#timing.heartbeatTicks,
        random: () => this.#runtime.random(),
        applied: applied.index,
        ...limits,
      },
      new ReplicaRaftStorage(log, () => this.machine),
    );
  }

  get machine(): StateMachine {
    return this.#state.machine;
  }

  get state(): OpenedState {
    return this.#state;
  }

  get condition(): ReplicaCondition {
    return this.#condition;
  }

  get conditionReason(): string {
    return this.#conditionReason;
  }

  get counters(): Readonly<
    Record<'elections' | 'leaderChanges' | 'appliedEntries' | 'snapshotsInstalled' | 'configurationsApplied', number>
  > {
    return { ...this.#counters, appliedEntries: this.applying.count };
  }

  /** Facts of the core that are read many times per turn. `status` would make a full copy. */
  get raft(): Pick<RawNode, 'role' | 'leader' | 'term' | 'commit' | 'confState' | 'progress' | 'removed'> {
    return this.#core;
  }

  status(): Status {
    return this.#core.status();
  }

  get serving(): boolean {
    return this.#condition === 'ok';
  }

  get isReadReplica(): boolean {
    const self = this.#self;
    return this.#core.confState.learners.includes(self) && this.machine.members().some((one) => one.id === self && one.readReplica);
  }

  // ------------------------------------------------------------------------------------------------------- inputs

  step(messages: readonly Message[]): void {
    if (!this.serving) return;
    for (const message of messages) {
      this.#core.step(message);
      if (message.type === 'app' || message.type === 'heartbeat' || message.type === 'snap') this.#noteContact(message);
      else if ((message.type === 'app-resp' || message.type === 'heartbeat-resp') && message.term === this.#core.term)
        this.#respondedMs.set(message.from, this.#runtime.monotonicMs());
    }
  }

  #noteContact(message: Message): void {
    if (this.#core.leader !== message.from) return;
    // A replica that awaits its first state serves nothing, and a read replica has its `Freshness`.
    if (!isMember(this.#core.confState, this.#self) || this.isReadReplica) return this.#contact.confirm(0);
    this.#request(this.#contact.onMessage(message.type === 'app' ? message.commit : 0));
  }

  /** Keeps the contact of a leader, from which it goes on counting once it is deposed. */
  #noteQuorum(): void {
    const nowMs = this.#runtime.monotonicMs();
    const atMs = quorumIndex(this.#core.confState, (id) => (id === this.#self ? nowMs : (this.#respondedMs.get(id) ?? 0)));
    this.#request(this.#contact.onMessage(0, atMs));
  }

  #request(read: PendingRead | null): void {
    if (read !== null) this.reads.push(read);
  }

  /**
   * @param ticks number of ticks that were due; more than one after this process was stopped
   * @param isHeartbeatDue whether to send heartbeats, as for the core's `tick`
   */
  tick(ticks: number, isHeartbeatDue = true): void {
    if (!this.serving) return;
    // Missed time counts towards stepping down, never towards standing for election (rule T2).
    const due = Math.min(ticks, 2 * this.#timing.electionTicks);
    this.#core.tick(isHeartbeatDue);
    for (let missed = 1; missed < due && this.#core.role === 'leader'; missed += 1) this.#core.tick();
    this.#firstElection.tick();
    const { isReadReplica } = this;
    if (this.#core.role === 'leader') this.#noteQuorum();
    if (isReadReplica) this.#request(this.#freshness.nextRequest(this.#runtime.monotonicMs(), this.machine.applied().index));
    else if (isMember(this.#core.confState, this.#self)) this.#request(this.#contact.poll(this.#core.commit));
    if (this.proposals.queued + this.proposals.pending + this.reads.size === 0) return;
    const now = this.#runtime.monotonicMs();
    this.proposals.expire(now, (proposal) => Math.max(0, now - proposal.deadlineMs));
    // Contact must resume on any link that is fast enough for the election timeout.
    const retryTicks =
      isReadReplica || this.#contact.isRequesting ? Math.max(READ_RETRY_TICKS, this.#timing.electionTicks) : READ_RETRY_TICKS;
    this.reads.expire(now, retryTicks * this.#timing.tickIntervalMs, this.#core.leader !== null);
  }

  /** Lets the other voters stand for election first. */
  deferElections(defers: boolean): void {
    this.#core.deferElections(defers);
    if (defers) this.#firstElection.giveUp();
  }

  propose(proposal: Proposal): void {
    if (!this.serving) return proposal.settle({ kind: 'refused', code: 'not-ready' });
    this.proposals.push(proposal);
  }

  readIndex(request: PendingRead): void {
    if (this.serving) this.reads.push(request);
    else request.settle({ kind: 'no-leader' });
  }

  /** Proposes a change of the members, if this node leads. It is stamped like a command. */
  proposeMembers(
    changes: ConfChange['changes'],
    context: Omit<ConfContext, 'stamp'>,
    transition: ConfChange['transition'] = 'auto',
  ): ProposeResult {
    if (!this.serving || this.#core.role !== 'leader') return { kind: 'refused', reason: 'not-leader' };
    this.#raiseStamps();
    const stamp = this.#stamper.next(this.#runtime.wallMs());
    this.#callbacks.wake();
    return this.#core.proposeConfChange({ transition, changes, context: encodeConfContext({ ...context, stamp }) });
  }

  transferLeader(to: PeerId): void {
    this.#core.transferLeader(to);
    this.#callbacks.wake();
  }

  reportUnreachable(peer: PeerId): void {
    if (this.serving) this.#core.reportUnreachable(peer);
  }

  /** Records that the process of the node `name` has ended. */
  reportDown(name: string): void {
    const { leader } = this.#core;
    if (this.serving && leader !== null && nameOfPeer(leader) === name) this.#core.reportDown(leader, rotationOf(this.group));
  }

  reportSnapshot(peer: PeerId, ok: boolean): void {
    if (!this.serving) return;
    this.#core.reportSnapshot(peer, ok);
    this.#callbacks.wake();
  }

  /** Records that a snapshot begins to arrive. Its entries are committed. */
  expectSnapshot(index: number): void {
    if (index > this.#core.commit && this.machine.applied().index > 0 && !this.isReadReplica) this.#contact.onSnapshot(index);
  }

  /** Takes a snapshot that has arrived completely. The core decides whether it is still needed. */
  stepSnapshot(message: SnapMessage, staged: StagedState): void {
    if (!this.serving) {
      staged.discard();
      return;
    }
    this.#stagedSnapshot = staged;
    this.step([message]);
    // The core's decision is read at once, because another snapshot may arrive before the next turn. A snapshot that is not needed is
    // discarded.
    this.collect();
    this.#dropStaged();
    this.#callbacks.wake();
  }

  #dropStaged(): void {
    this.#stagedSnapshot?.discard();
    this.#stagedSnapshot = null;
  }

  /** Proposes an empty entry, which changes nothing and has the same index on every replica. */
  proposeMarker(): number | null {
    const result = this.#core.propose([new Uint8Array(0)]);
    this.#callbacks.wake();
    return result.kind === 'accepted' ? result.firstIndex : null;
  }

  // ------------------------------------------------------------------------------------------------------- the turn

  /** Whether the core or the state machine has work for a turn. */
  get due(): boolean {
    return this.serving && ((this.applying.due && !this.#pace.delaying) || this.#core.hasReady());
  }

  /** Passes queued proposals and reads to the core, or to the leader's node. A leader that `awaitsHandover` keeps its proposals queued. */
  drain(storageFull: boolean, awaitsHandover = false): void {
    if (!this.serving) return;
    const { role, leader } = this.#core;
    if (this.proposals.queued > 0) {
      if (role !== 'leader') this.#forwardQueued(leader);
      else if (!awaitsHandover) this.#proposeQueued(storageFull);
    }
    if (leader !== null) {
      const request = this.reads.startRound(this.#runtime.monotonicMs());
      if (request !== null) this.#core.readIndex(request);
    }
  }

  /** Stamps the waiting proposals and proposes them together, if this node leads. */
  #proposeQueued(storageFull: boolean): void {
    this.#raiseStamps();
    const { proposals } = this;
    const wallMs = this.#runtime.wallMs();
    const batch = admitProposals(proposals.take(PROPOSALS_MAX, PROPOSED_BYTES_MAX), this.machine, storageFull);
    if (batch.length === 0) return;
    const result = this.#core.propose(batch.map((proposal) => this.#stamper.stamp(proposal.bytes, wallMs)));
    if (result.kind === 'accepted') proposals.markAccepted(result.term, result.firstIndex, batch);
    // The uncommitted part of the log is full, or leadership is being transferred. The proposals stay in the queue until their deadline.
    else proposals.putBack(batch);
  }

  /**
   * Passes on queued proposals, if this node does not lead. Proposals from another node go back to it. The rest go to the leader, or wait
   * for one.
   */
  #forwardQueued(leader: PeerId | null): void {
    const [waiting, toForward]: [Proposal[], Proposal[]] = [[], []];
    for (const proposal of this.proposals.take(PROPOSALS_MAX, PROPOSED_BYTES_MAX)) {
      if (proposal.forwarded) proposal.settle({ kind: 'not-leader', leader: null });
      else if (leader === null) waiting.push(proposal);
      else toForward.push(proposal);
    }
    this.proposals.putBack(waiting);
    if (leader === null || toForward.length === 0) return;
    // Whoever writes through this node is likely to read here what was written.
    this.#pace.noteWaiter();
    this.#callbacks.forward(leader, toForward);
  }

  /** Takes the core's effects: messages are sent, writes go to the disk, reads are answered. */
  collect(): void {
    if (!this.serving || !this.#core.hasReady()) return;
    const ready = this.#core.ready();
    for (const request of ready.readsLost) this.reads.retryRound(request);
    for (const { requestId, index } of ready.readStates) this.reads.confirmRound(requestId, index, this.#core.term);
    this.#send(this.#acks.filter(ready.messages, ready.committedEntries.length > 0));
    const installed = ready.snapshot === undefined || this.#install(ready.snapshot);
    if (installed) this.#persist(ready);
    const last = ready.committedEntries.at(-1);
    if (last !== undefined) this.applying.markCommitted(last.index);
    if (ready.softState !== undefined) this.#onRoleChanged(ready.softState.role);
  }

  #onRoleChanged(role: string): void {
    if (role === 'candidate' && this.#lastRole !== 'candidate') this.#counters.elections += 1;
    this.#respondedMs.clear();
    if (role === 'leader') this.#noteQuorum();
    this.#lastRole = role;
    this.#counters.leaderChanges += 1;
    const { term, leader } = this.#core;
    this.#logger('info', 'role-changed', { group: this.group, role, term, leader });
    this.#callbacks.roleChanged();
  }

  /**
   * Raises the stamper above every stamp in the log, including entries that are not applied yet (rule T7). This is done before the first
   * proposal of each term, because the core may lead before a `Ready` has said so.
   */
  #raiseStamps(): void {
    if (this.#stampsTerm === this.#core.term) return;
    this.#stampsTerm = this.#core.term;
    this.#stamper.raise(this.machine.lastStamp());
    for (const stamp of stampsAfter(this.#log, this.machine.applied().index)) this.#stamper.raise(stamp);
  }

  #send(messages: readonly Message[]): void {
    const plain: Message[] = [];
    for (const message of messages) {
      if (message.type === 'snap') this.#callbacks.sendSnapshot(message);
      else plain.push(message);
    }
    if (plain.length > 0) this.#callbacks.send(plain);
  }

  /**
   * Installs the received state. The state comes first, then the mark in the log. If the process ends in between, the next start completes
   * it.
   */
  #install(snapshot: SnapshotMetadata): boolean {
    const staged = this.#stagedSnapshot;
    assert(
      staged !== null && staged.position.index === snapshot.index && staged.position.term === snapshot.term,
      () => `group ${this.group}: no staged copy for snapshot ${snapshot.term}:${snapshot.index}`,
    );
    this.#stagedSnapshot = null;
    this.#storage.install(this.group, staged, this.#state, (state) => {
      this.#state = state;
      this.#contact.onSnapshot(snapshot.index);
      this.applying.markCommitted(snapshot.index);
      this.proposals.skipTo(snapshot.index);
      this.#core.appliedTo(snapshot.index);
      this.#stamper.raise(this.machine.lastStamp());
      this.#callbacks.membersChanged();
      this.#callbacks.reopened(state);
    });
    this.#counters.snapshotsInstalled += 1;
    this.#logger('info', 'snapshot-installed', {
      group: this.group,
      index: snapshot.index,
      term: snapshot.term,
      generation: this.#state.generation,
    });
    return true;
  }

  #persist(ready: Ready): void {
    if (!ready.mustSync && this.#writesOutstanding === 0) {
      // Only the commit index has changed. It is written with the next entry (see `initialState`).
      this.#core.onPersisted(ready.number);
      return;
    }
    const write: GroupWrite | null = ready.mustSync
      ? {
          group: this.group,
          hardState: ready.hardState,
          entries: ready.entries.length > 0 ? ready.entries : undefined,
          snapshot: ready.snapshot,
        }
      : null;
    this.#writesOutstanding += 1;
    this.#callbacks.write(ready.number, write);
  }

  /** Records that every write up to `number` is durable. */
  onPersisted(number: number, count: number): void {
    this.#writesOutstanding -= count;
    assert(this.#writesOutstanding >= 0, `group ${this.group}: more writes confirmed than handed out`);
    if (this.serving) this.#core.onPersisted(number);
  }

  /** Applies committed entries, within this group's share of the turn. A follower may leave them for a later turn. */
  applySome(share: number): void {
    if (!this.serving || this.#shouldDelayApply()) return;
    this.applying.run(share);
    if (this.machine.applied().index >= this.commitIndex) this.#caughtUpMs = this.#runtime.monotonicMs();
  }

  /** Whether committed entries are left for a later turn. A leader applies at once, because its clients wait for the results. */
  #shouldDelayApply(): boolean {
    if (!this.applying.due || this.#core.role === 'leader') {
      this.#pace.endDelay();
      return false;
    }
    if (this.proposals.pending > 0 || this.#callbacks.awaited()) this.#pace.noteWaiter();
    return this.#pace.shouldDelay(this.#core.commit - this.machine.applied().index);
  }

  #settleProposal(applied: Applied): void {
    this.proposals.takeApplied(applied.position.index, applied.position.term)?.settle({ kind: 'applied', applied });
  }

  #onConfChanged({ entry, confState }: ApplyInput): void {
    this.#counters.configurationsApplied += 1;
    this.#logger('info', 'configuration-applied', { group: this.group, index: entry.index, confState });
    this.#callbacks.membersChanged();
  }

  // ------------------------------------------------------------------------------------------------------- views

  /** Time since this replica heard from its leader, or since a read replica was current; null if never. `viewOf` has it for a leader. */
  contactMs(): number | null {
    if (this.#core.role === 'leader') return 0;
    if (this.isReadReplica) return this.#freshness.ageMs(this.#runtime.monotonicMs(), this.machine.applied().index);
    return this.#contact.ageMs();
  }

  /** The highest index that is known to be committed, even if this replica has yet to receive it. */
  get commitIndex(): number {
    return Math.max(this.#core.commit, this.#contact.commitIndex);
  }

  /** Whether it is in contact with its leader or quorum, and has applied what it missed. Not for read replicas. */
  get isCurrent(): boolean {
    return this.#contact.isInContact && this.#contact.hasCaughtUp(this.machine.applied().index);
  }

  /** Whether it is in contact, but not current yet. */
  get isCatchingUp(): boolean {
    return this.#contact.isInContact && !this.isCurrent;
  }

  lagMs(): number {
    return this.machine.applied().index >= this.commitIndex ? 0 : this.#runtime.monotonicMs() - this.#caughtUpMs;
  }

  /**
   * Takes the replica out of service: it sends no votes and no acknowledgements, and answers no reads. The other members then elect a
   * leader. The condition is `quarantined` after damage.
   */
  leaveService(condition: Exclude<ReplicaCondition, 'ok'>, reason: string): void {
    if (this.#condition === condition) return;
    this.#condition = condition;
    this.#conditionReason = reason;
    const queued: ProposeOutcome = { kind: 'refused', code: condition === 'stopping' ? 'stopping' : 'not-ready' };
    this.proposals.endAll(queued, { kind: 'unknown', reason: condition === 'stopping' ? 'stopping' : 'leadership-lost' });
    this.reads.endAll({ kind: condition === 'stopping' ? 'stopping' : 'no-leader' });
    this.#dropStaged();
    this.#callbacks.wake();
  }
}
