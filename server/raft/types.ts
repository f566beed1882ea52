/**
 * Types of the consensus core: entries, hard state, configuration, messages and `Ready`. They are plain, readonly data without behaviour,
 * so that messages and effects can be compared, printed, frozen and replayed.
 *
 * Terms and indexes are safe integers, and index 0 with term 0 is the position before the first entry. Ranges are half-open, `[lo, hi)`.
 */

/** Id of a Raft member, which is never used twice: `name@incarnation`. The core does not look inside. */
export type PeerId = string;

/** Type of an entry: `normal` data for the state machine, or a configuration change. */
export type EntryType = 'normal' | 'conf-change';

/** One entry of the replicated log. Callers must not change it or its `data`. */
export interface Entry {
  readonly term: number;
  readonly index: number;
  readonly type: EntryType;
  /** Data of the entry. The core does not read that of a `normal` entry. The first entry of a new leader has none. */
  readonly data: Uint8Array;
}

/** Position in the log. It is one type, so that term and index cannot be confused. */
export interface EntryId {
  readonly term: number;
  readonly index: number;
}

/** State that must be durable before a node sends anything in this term. `commit` is part of every write but needs no fsync of its own. */
export interface HardState {
  readonly term: number;
  /** Member that this node voted for in `term`; null if it has not voted. */
  readonly vote: PeerId | null;
  readonly commit: number;
}

/** A configuration. It is joint while `votersOutgoing` is not empty. All lists are sorted and have no duplicates. */
export interface ConfState {
  readonly voters: readonly PeerId[];
  readonly learners: readonly PeerId[];
  /** Voters of the outgoing half of a joint configuration; otherwise empty. */
  readonly votersOutgoing: readonly PeerId[];
  /** Members that become learners when the joint configuration is left. Until then they vote in the outgoing half. */
  readonly learnersNext: readonly PeerId[];
  /** Whether the leader leaves the joint configuration by itself as soon as it is applied. */
  readonly autoLeave: boolean;
}

export interface ConfChangeSingle {
  readonly type: 'add-voter' | 'add-learner' | 'remove';
  readonly id: PeerId;
}

/**
 * A change of the configuration. An empty `changes` list leaves a joint configuration. `auto` goes through a joint one only if more than
 * one voter changes. `joint` always does, and leaves it by itself.
 */
export interface ConfChange {
  readonly transition: 'auto' | 'joint';
  readonly changes: readonly ConfChangeSingle[];
  /** Names and addresses that the shell needs when it applies the change. The core does not read them. */
  readonly context: Uint8Array;
}

/** Position of a snapshot in the log, and the configuration in force there. */
export interface SnapshotMetadata extends EntryId {
  readonly confState: ConfState;
}

export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

// ---------------------------------------------------------------------------------------------------------------------
// Messages
// ---------------------------------------------------------------------------------------------------------------------

/** Fields of every message. `term` is the sender's term, unless a message says otherwise. */
export interface Envelope {
  readonly from: PeerId;
  readonly to: PeerId;
  readonly term: number;
}

/**
 * A position that the sender of an election's message knows to be committed. A receiver with an entry of that term at that index then knows
 * the same.
 *
 * Without it an election could be stuck for ever. A leader whose last change has removed its own vote knows that the change is committed,
 * and may not lead. The remaining voter does not know it, and needs the vote of the other, whose log is longer. The field may be absent,
 * which is always safe.
 */
interface CommitHint {
  readonly commit?: EntryId | undefined;
}

/** Candidate to voters: asks for a vote in `term`. `lastIndex` and `lastTerm` are the position of the candidate's last entry. */
export interface VoteMessage extends Envelope, CommitHint {
  readonly type: 'vote';
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** Whether the leader itself has asked for this election, so that leader stickiness does not apply (Raft dissertation, 4.2.3). */
  readonly transfer: boolean;
}

/** Voter to candidate: the response to a vote request. A granted vote is sent only once term and vote are durable. */
export interface VoteRespMessage extends Envelope, CommitHint {
  readonly type: 'vote-resp';
  readonly granted: boolean;
}

/**
 * Asks whether the receiver would vote for the sender. `term` is the one that the sender would start, one above its own. Nothing changes on
 * either side.
 */
export interface PreVoteMessage extends Envelope, CommitHint {
  readonly type: 'pre-vote';
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/**
 * Response to a pre-vote. `term` is that of the request if the vote is granted, otherwise the voter's own, so that an outdated candidate
 * catches up.
 */
export interface PreVoteRespMessage extends Envelope, CommitHint {
  readonly type: 'pre-vote-resp';
  readonly granted: boolean;
}

/** Leader to follower: `entries` that follow `prevIndex` and `prevTerm` directly. Without entries it probes, or only carries `commit`. */
export interface AppMessage extends Envelope {
  readonly type: 'app';
  readonly prevIndex: number;
  readonly prevTerm: number;
  readonly commit: number;
  readonly entries: readonly Entry[];
}

/**
 * Follower to leader: the response to an append. It always waits for the disk.
 *
 * If not rejected, the follower's log is durable and equal to the leader's up to `index`, and the hints are 0. If rejected, `index` is the
 * `prevIndex` that did not match, and `hintIndex` with `hintTerm` is the last position of the follower that may match.
 */
export interface AppRespMessage extends Envelope {
  readonly type: 'app-resp';
  readonly index: number;
  readonly rejected: boolean;
  readonly hintIndex: number;
  readonly hintTerm: number;
}

/** Leader to all members. `commit` is at most the receiver's `match`. `read` is the newest round of reads under way, or 0. */
export interface HeartbeatMessage extends Envelope {
  readonly type: 'heartbeat';
  readonly commit: number;
  readonly read: number;
}

/**
 * Response to a heartbeat. With the same `read` it proves that the receiver still followed the sender in `term` after that round had
 * started.
 */
export interface HeartbeatRespMessage extends Envelope {
  readonly type: 'heartbeat-resp';
  readonly read: number;
}

/**
 * Leader to follower: the follower needs entries that the leader's log no longer has. The shell sends the state with this message, and
 * passes the message to the receiving core only once all data has arrived. `snapshot` then describes that data, which may be newer than
 * what the core had sent.
 */
export interface SnapMessage extends Envelope {
  readonly type: 'snap';
  readonly snapshot: SnapshotMetadata;
}

/** Leader to the target of a transfer of leadership: start an election now. */
export interface TimeoutNowMessage extends Envelope {
  readonly type: 'timeout-now';
}

/**
 * Follower to leader: asks for an index at which a read may be answered. `session` is drawn at random when a core starts, and `request`
 * counts its requests. Both are returned unchanged, and the leader numbers its rounds by itself (C2).
 */
export interface ReadIndexMessage extends Envelope {
  readonly type: 'read-index';
  readonly session: number;
  readonly request: number;
}

/**
 * Leader to follower: the response to a request for an index. `index` is 0 if it is rejected, because the receiver does not lead or has too
 * many reads pending.
 */
export interface ReadIndexRespMessage extends Envelope {
  readonly type: 'read-index-resp';
  readonly session: number;
  readonly request: number;
  readonly rejected: boolean;
  readonly index: number;
}

/** All messages between nodes. Ticks, proposals and reports of the shell are method calls. */
export type Message =
  | VoteMessage
  | VoteRespMessage
  | PreVoteMessage
  | PreVoteRespMessage
  | AppMessage
  | AppRespMessage
  | HeartbeatMessage
  | HeartbeatRespMessage
  | SnapMessage
  | TimeoutNowMessage
  | ReadIndexMessage
  | ReadIndexRespMessage;

export type MessageType = Message['type'];

// ---------------------------------------------------------------------------------------------------------------------
// Configuration and storage
// ---------------------------------------------------------------------------------------------------------------------

/**
 * Settings of one member of one group. Times are in ticks, and randomness is a function, because the core has neither a clock nor a random
 * generator.
 */
export interface RaftConfig {
  readonly id: PeerId;
  /**
   * Election timeout T. If a follower hears nothing from a leader for a number of ticks that is drawn from [T, 2T) each time, it starts an
   * election.
   */
  readonly electionTicks: number;
  /** Number of ticks between two heartbeats of a leader. It must be well below `electionTicks`. */
  readonly heartbeatTicks: number;
  /** Returns a uniform random number in [0, 1). */
  readonly random: () => number;
  /** Applied index of the state machine at the start. Entries up to it are not returned again. */
  readonly applied: number;
  /** Maximum bytes of entries in one append. A single entry may exceed it. */
  readonly sizePerMsgBytesMax: number;
  /** Maximum number of appends on their way to one follower. */
  readonly inflightMessagesMax: number;
  /** Maximum bytes of entries on their way to one follower. A single message may exceed it. */
  readonly inflightBytesMax: number;
  /** Maximum bytes of uncommitted data at the leader. Beyond that, proposals are refused. */
  readonly uncommittedBytesMax: number;
  /** Maximum bytes of entries that one `Ready` returns for applying. A single entry may exceed it. */
  readonly committedBytesPerReadyMax: number;
  /** Maximum number of reads that wait for an index: at the leader those of all members, at a follower its own. */
  readonly pendingReadsMax: number;
}

/** Reason why a log has no entry at a position: it is below its start, or above its end. */
export type LogGap = 'compacted' | 'unavailable';

/**
 * Log and state machine as the core reads them. The core never writes: it asks for writes in `Ready`, and reads only what `onPersisted` has
 * confirmed. Calls are synchronous.
 */
export interface RaftStorage {
  /** State at the start. Read once, when the core is created. */
  initialState(): { readonly hardState: HardState; readonly confState: ConfState };
  /** Entries of `[lo, hi)`: at least one, then as many as fit in `bytesMax` of data. The caller must not change them. */
  entries(lo: number, hi: number, bytesMax: number): readonly Entry[] | LogGap;
  /** Term at `index`. It is also known for the position just before `firstIndex`. */
  term(index: number): number | LogGap;
  firstIndex(): number;
  lastIndex(): number;
  /** Snapshot that the shell could send now; null if it has none at the moment. */
  snapshot(): SnapshotMetadata | null;
}

// ---------------------------------------------------------------------------------------------------------------------
// Effects and answers
// ---------------------------------------------------------------------------------------------------------------------

/** Index at which the read with `requestId` may be answered, once that index is applied. */
export interface ReadState {
  readonly requestId: number;
  readonly index: number;
}

/** Facts that are not on disk and change with elections. */
export interface SoftState {
  readonly leader: PeerId | null;
  readonly role: Role;
}

/** Effects that the shell has to carry out, as `README.md` describes. Their numbers rise by one. */
export interface Ready {
  readonly number: number;
  /** Messages that may be sent now, in any order. Those that have to wait for the disk are in a later `Ready`, after `onPersisted`. */
  readonly messages: readonly Message[];
  /** New hard state. Present if term, vote or commit have changed, and whenever there are entries or a snapshot. */
  readonly hardState?: HardState | undefined;
  /** Entries to append. If the first index is stored already, the stored suffix from there on is replaced. */
  readonly entries: readonly Entry[];
  /** Snapshot to install. The state that came with it replaces the whole stored log before `onPersisted`. */
  readonly snapshot?: SnapshotMetadata | undefined;
  /** Whether entries, snapshot, term or vote have changed. The shell must then make them durable and call `onPersisted(number)`. */
  readonly mustSync: boolean;
  /** Entries to apply in order. They are committed, and durable on this node. */
  readonly committedEntries: readonly Entry[];
  readonly readStates: readonly ReadState[];
  /** Reads that will get no index any more. They can be retried. */
  readonly readsLost: readonly number[];
  /** New soft state, if it has changed. */
  readonly softState?: SoftState | undefined;
}

/** Reason why a proposal was not accepted. It has had no effect, and never will. */
export type RefusalReason =
  | 'not-leader'
  | 'removed'
  | 'transferring'
  | 'tail-full'
  | 'change-pending'
  | 'no-entry-of-own-term'
  | 'in-joint'
  | 'not-in-joint'
  | 'invalid-change';

/**
 * Result of a proposal. An accepted one has a place in this leader's log, and no more is certain: its entries `firstIndex`, `firstIndex +
 * 1`, … count as done only when they are applied at these indexes with this `term`.
 */
export type ProposeResult =
  | { readonly kind: 'accepted'; readonly term: number; readonly firstIndex: number }
  | { readonly kind: 'refused'; readonly reason: RefusalReason };

/** Way in which the leader sends to a member: one message per heartbeat, a window of messages, or only a snapshot. */
export type ProgressState = 'probe' | 'replicate' | 'snapshot';

/** State of a member as the leader knows it. */
export interface ProgressStatus {
  readonly state: ProgressState;
  /** Index up to which the member's log is durable and equal to the leader's. */
  readonly match: number;
  /** The next index to send. */
  readonly next: number;
  readonly recentActive: boolean;
  readonly paused: boolean;
  readonly pendingSnapshot: number;
  readonly inflightMessages: number;
  readonly learner: boolean;
}

export interface Status {
  readonly id: PeerId;
  readonly role: Role;
  readonly term: number;
  readonly vote: PeerId | null;
  readonly leader: PeerId | null;
  readonly commit: number;
  readonly applied: number;
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** Index up to which the log is durable on this node. */
  readonly durableIndex: number;
  readonly confState: ConfState;
  /** Whether the applied configuration has members, but not this node. */
  readonly removed: boolean;
  /** State of every member, this node included; null unless it leads. */
  readonly progress: ReadonlyMap<PeerId, ProgressStatus> | null;
  /** Target of a running transfer of leadership. */
  readonly pendingTransfer: PeerId | null;
  readonly uncommittedBytes: number;
  readonly pendingReads: number;
  readonly electionElapsed: number;
}
