import { assert } from '../../lib/kernel/assert.ts';
import { isMember, isVoter } from './confchange.ts';
import { type EarlyElection, tickEarlyElection } from './early-election.ts';
import { commitHint, hup, takeCommitHint } from './election.ts';
import { handleLateSnap } from './follower.ts';
import { handlers } from './handlers.ts';
import { broadcastHeartbeat, checkQuorum } from './leader.ts';
import { RaftLog } from './log.ts';
import { Outbox } from './outbox.ts';
import { appendOwn } from './proposals.ts';
import { ForwardedReads, LeaderReads } from './read-only.ts';
import { Tracker } from './tracker.ts';
import { abortTransfer } from './transfer.ts';
import type { ConfState, HardState, Message, PeerId, RaftConfig, RaftStorage, ReadState, Role } from './types.ts';
import { UncommittedTail } from './uncommitted.ts';

/** A message without the fields that `send` adds. */
type Unsent<M extends Message = Message> = M extends Message ? Omit<M, 'from' | 'term'> & { readonly term?: number | undefined } : never;

/**
 * State of one member, and the transitions between its roles. `election.ts`, `follower.ts`, `leader.ts` and `reads.ts` say what each role
 * does with each message, and `handlers.ts` has them in one table. Only those files and `raw-node.ts` may change the public fields.
 */
export class Raft {
  readonly config: RaftConfig;
  readonly id: PeerId;
  readonly storage: RaftStorage;
  readonly log: RaftLog;
  readonly tracker: Tracker;
  readonly outbox = new Outbox();
  readonly uncommitted: UncommittedTail;
  readonly leaderReads: LeaderReads;
  readonly forwardedReads: ForwardedReads;
  /** Number that tells this core's read requests from those of an earlier process with the same id. */
  readonly session: number;

  /** Present role. Only `become*` changes it. */
  role: Role = 'follower';
  /** Present term. It only rises, and only `reset` changes it. */
  term: number;
  vote: PeerId | null;
  /** Term and vote on disk. Only `onPersisted` changes them. */
  durableTerm: number;
  durableVote: PeerId | null;
  /** Leader that this node follows. Only `setLeader` changes it. */
  leader: PeerId | null = null;

  /** Ticks since this follower heard from its leader, or since this leader last checked its quorum. */
  electionElapsed = 0;
  heartbeatElapsed = 0;
  /** Number of ticks until this node starts an election. It is in [T, 2T), and drawn again at each change of role (E8). */
  electionTimeout = 0;
  /** Ticks that the host adds to it. */
  electionDelay = 0;
  /** Set while this node stands for election before that timeout. */
  earlyElection: EarlyElection | null = null;

  /** For a leader: index that has to be applied before the next configuration change can be proposed (M1). */
  pendingConfIndex = 0;
  /** For a leader: member that is to take over. There are no proposals meanwhile. */
  transferTarget: PeerId | null = null;
  /** For a leader: whether entries or a commit index have to be sent when the turn ends. */
  appendsDue = false;

  readStates: ReadState[] = [];
  readsLost: number[] = [];

  constructor(config: RaftConfig, storage: RaftStorage) {
    const { hardState, confState } = storage.initialState();
    this.config = config;
    this.id = config.id;
    this.storage = storage;
    this.log = new RaftLog(storage, hardState.commit, config.applied);
    this.tracker = new Tracker(confState, config);
    this.tracker.switchTo(confState, this.log.lastIndex());
    this.uncommitted = new UncommittedTail(config.uncommittedBytesMax);
    this.leaderReads = new LeaderReads(config.pendingReadsMax);
    this.forwardedReads = new ForwardedReads(config.pendingReadsMax, config.electionTicks);
    this.session = Math.floor(config.random() * Number.MAX_SAFE_INTEGER);
    this.term = hardState.term;
    this.vote = hardState.vote;
    this.durableTerm = hardState.term;
    this.durableVote = hardState.vote;
    assert(this.log.lastTerm() <= this.term, 'log: an entry of a term that this node has never reached');
    this.becomeFollower(this.term, null);
  }

  hardState(): HardState {
    return { term: this.term, vote: this.vote, commit: this.log.commit };
  }

  hardStateDurable(): boolean {
    return this.term === this.durableTerm && this.vote === this.durableVote;
  }

  /** Whether the present configuration has members, but not this node. A node that has yet to join knows of no members. */
  removed(): boolean {
    const conf = this.tracker.conf;
    return conf.voters.length > 0 && !isMember(conf, this.id);
  }

  /** Whether this node can be elected: it votes, and is not about to replace its whole log. */
  promotable(): boolean {
    return isVoter(this.tracker.conf, this.id) && this.log.pendingSnapshot === null;
  }

  committedInOwnTerm(): boolean {
    return this.log.term(this.log.commit) === this.term;
  }

  // -- Time -------------------------------------------------------------------------------------------------------------

  tick(sendsIdleHeartbeats: boolean): void {
    this.electionElapsed += 1;
    this.readsLost.push(...this.forwardedReads.tick());
    if (this.earlyElection !== null) tickEarlyElection(this, this.earlyElection);
    if (this.role === 'leader') this.#tickLeader(sendsIdleHeartbeats);
    else if (this.electionElapsed >= this.electionTimeout + this.electionDelay) this.#electionTimedOut();
  }

  #tickLeader(sendsIdleHeartbeats: boolean): void {
    this.heartbeatElapsed += 1;
    if (this.electionElapsed >= this.config.electionTicks) {
      this.electionElapsed = 0;
      checkQuorum(this);
      // The target had an election timeout to take over. It may still do so, but the leader waits no longer (E9).
      if (this.transferTarget !== null) abortTransfer(this);
    }
    if (this.role === 'leader' && this.heartbeatElapsed >= this.config.heartbeatTicks && (sendsIdleHeartbeats || !this.#isQuiet())) {
      this.heartbeatElapsed = 0;
      broadcastHeartbeat(this);
    }
  }

  /** Whether heartbeats would tell nothing: everything is committed, every member is known to have it, and no read waits. */
  #isQuiet(): boolean {
    const last = this.log.lastIndex();
    if (this.log.commit !== last || this.leaderReads.count > 0 || this.transferTarget !== null) return false;
    for (const { state, match } of this.tracker.progress.values()) if (state !== 'replicate' || match !== last) return false;
    return true;
  }

  #electionTimedOut(): void {
    if (this.promotable()) {
      this.electionElapsed = 0;
      hup(this, 'pre-election');
      return;
    }
    // A node that cannot be elected still has to stop following a silent leader.
    this.setLeader(null);
  }

  // -- Messages ---------------------------------------------------------------------------------------------------------

  /**
   * Queues a message. It gets this node's term unless it has one of its own. The given object becomes the message: a copy would be the
   * costliest part of sending one.
   */
  send(unsent: Unsent): void {
    const message = unsent as { -readonly [K in keyof Message]: Message[K] };
    message.from = this.id;
    message.term ??= this.term;
    this.outbox.add(message as Message, this.hardStateDurable());
  }

  /** Handles one message. Its term is checked first (E3), then the role decides. */
  step(message: Message): void {
    if (isElectionMessage(message)) takeCommitHint(this, message.commit);
    if (message.term > this.term && !this.#admitHigherTerm(message)) return;
    if (message.term < this.term) {
      this.#respondToLowerTerm(message);
      return;
    }
    // The table has a handler of the same type for each message. TypeScript cannot see that.
    const handle = handlers[this.role][message.type] as (raft: Raft, message: Message) => void;
    handle(this, message);
  }

  /** Follows a message into its higher term. Returns whether the role still has to handle it. */
  #admitHigherTerm(message: Message): boolean {
    const { type } = message;
    if (type === 'vote' || type === 'pre-vote') {
      // Leader stickiness: a node that hears from its leader does not help to replace it, and does not let its term be raised (E6).
      const inLease = this.leader !== null && this.electionElapsed < this.config.electionTicks;
      const isTransfer = type === 'vote' && message.transfer;
      if (inLease && !isTransfer) return false;
    }
    // A pre-vote and its response name a term that nobody has started (E4).
    if (type === 'pre-vote') return this.#respondToPreVote(message);
    if (type === 'pre-vote-resp' && message.granted) return this.#countPreVote(message);
    // The handler decides whether the sender leads that term.
    this.becomeFollower(message.term, null);
    return true;
  }

  #respondToPreVote(message: Message & { type: 'pre-vote' }): false {
    handlers[this.role]['pre-vote'](this, message);
    return false;
  }

  #countPreVote(message: Message & { type: 'pre-vote-resp' }): false {
    handlers[this.role]['pre-vote-resp'](this, message);
    return false;
  }

  #respondToLowerTerm(message: Message): void {
    switch (message.type) {
      // A deposed leader keeps sending while this node cannot follow it, because a lost election or a partition has left this node in a
      // higher term. The response contains that term, and makes the leader step down. This node's own vote requests would be ignored
      // because of leader stickiness.
      case 'app':
      case 'heartbeat':
      case 'snap':
        this.send({ type: 'app-resp', to: message.from, index: 0, rejected: false, hintIndex: 0, hintTerm: 0 });
        if (message.type === 'snap') handleLateSnap(this, message);
        return;
      // Without a response, a pre-candidate of an old term would retry for ever.
      case 'pre-vote':
        this.send({ type: 'pre-vote-resp', to: message.from, granted: false, commit: commitHint(this) });
        return;
      default:
    }
  }

  // -- Roles ------------------------------------------------------------------------------------------------------------

  becomeFollower(term: number, leader: PeerId | null): void {
    this.#reset(term);
    this.role = 'follower';
    this.setLeader(leader);
  }

  becomePreCandidate(): void {
    assert(this.role !== 'leader', 'a leader does not stand for election');
    // Term and vote stay. Until the others would follow, this node must not disturb them.
    this.tracker.resetVotes();
    this.#drawElectionTimeout();
    this.role = 'pre-candidate';
    this.setLeader(null);
  }

  becomeCandidate(): void {
    assert(this.role !== 'leader', 'a leader does not stand for election');
    this.#reset(this.term + 1);
    this.vote = this.id;
    this.role = 'candidate';
  }

  becomeLeader(): void {
    assert(this.role === 'candidate', () => `a ${this.role} does not become leader`);
    // Candidates ask for votes only once their term is durable, and their log was written before it.
    assert(this.hardStateDurable(), 'a leader whose term is not durable');
    this.#reset(this.term);
    this.role = 'leader';
    this.setLeader(this.id);
    const self = this.tracker.progress.get(this.id);
    if (self !== undefined) {
      self.becomeReplicate();
      self.recentActive = true;
    }
    // Any entry that is not applied yet may be a configuration change (M1).
    this.pendingConfIndex = this.log.lastIndex();
    // Entries of earlier terms are committed only together with one of this term (R1, R2).
    appendOwn(this, 'normal', [new Uint8Array(0)]);
  }

  /** Changes the leader that this node follows. Reads that were passed on to another leader get no response any more (C3). */
  setLeader(leader: PeerId | null): void {
    if (leader === this.leader) return;
    this.leader = leader;
    this.readsLost.push(...this.forwardedReads.takeAll());
  }

  #reset(term: number): void {
    assert(term >= this.term, () => `the term would fall from ${this.term} to ${term}`);
    if (term > this.term) {
      this.term = term;
      this.vote = null;
    }
    // Reads belong to a term as well as to a leader. Even a leader that is elected again has to be asked again.
    this.setLeader(null);
    this.electionElapsed = 0;
    this.heartbeatElapsed = 0;
    this.#drawElectionTimeout();
    this.transferTarget = null;
    this.appendsDue = false;
    this.pendingConfIndex = 0;
    this.uncommitted.reset();
    this.tracker.restart(this.id, this.log.lastIndex(), this.log.durableIndex);
    for (const requester of this.leaderReads.takeAll()) {
      if (requester.kind === 'local') this.readsLost.push(requester.requestId);
    }
  }

  #drawElectionTimeout(): void {
    const ticks = this.config.electionTicks;
    this.electionTimeout = ticks + Math.floor(this.config.random() * ticks);
  }

  /** Puts a configuration in force. `leader.ts` handles the consequences for a leader. */
  switchConf(conf: ConfState): void {
    this.tracker.switchTo(conf, this.log.lastIndex());
  }
}

function isElectionMessage(message: Message): message is Extract<Message, { type: 'vote' | 'vote-resp' | 'pre-vote' | 'pre-vote-resp' }> {
  const { type } = message;
  return type === 'vote' || type === 'vote-resp' || type === 'pre-vote' || type === 'pre-vote-resp';
}
