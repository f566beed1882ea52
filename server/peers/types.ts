/**
 * The transport between nodes: its messages, its promises, and what it needs from its owner.
 *
 * Peers are addressed by the **name** of their node (`n1`). The handshake binds a name to an incarnation while a connection lasts. Messages
 * can be lost, delayed, repeated by retries, or reordered by reconnecting. What arrives is exactly what was sent, as checksums prove, and
 * comes from the node that it names. The transport knows nothing of groups, replicas or state: groups are strings, bodies are bytes.
 */
import type { LogFields, LogLevel } from '../../lib/contract/log-line.ts';
import type { Message } from '../raft/types.ts';

/** A peer to connect to. */
export interface PeerAddress {
  /** Name of the node, such as `n1`. */
  readonly name: string;
  /** `host:port` of its peer port, or `[::1]:6101` for IPv6. */
  readonly address: string;
  /** Address to try when the peer is not at `address`. */
  readonly fallback?: string | undefined;
}

/** A value of the hybrid logical clock. The header of every frame contains one. */
export interface ClockValue {
  /** Milliseconds, 48 bits. */
  readonly ms: number;
  /** Counter, 16 bits. */
  readonly counter: number;
}

/** Facts that a node sends about itself in the handshake, with a proof that it knows the cluster secret. */
export interface Hello {
  readonly name: string;
  /** Whether this node belongs to a formed cluster. */
  readonly formed: boolean;
  /** Id of the cluster; null until the node knows it. The same is true of lineage and incarnation. */
  readonly clusterId: string | null;
  readonly lineageId: string | null;
  readonly incarnation: string | null;
  /** Hash of `--initial-cluster`; null for a node that joins. */
  readonly listHash: string | null;
  /** `host:port` of the peer port, as other nodes reach it. */
  readonly peerAddress: string;
  /** Base URL of the public port, as clients reach it. */
  readonly url: string;
  /** Lowest and highest level of commands and frames that this version speaks. */
  readonly levelMin: number;
  readonly levelMax: number;
  /** Set if no leader may finalize an upgrade by itself. */
  readonly defersFinalization?: true | undefined;
  /** Version of the program, for people to read. */
  readonly buildVersion: string;
  /** Random text of a joining node, kept on its disk, so that no other node can join in its name. */
  readonly claim?: string | undefined;
  /** Index in the log of `default`. A node that has applied it knows this member, unless the member was removed since. */
  readonly memberSince?: number | undefined;
}

/**
 * Reason why either side refused a connection. The transport itself refuses a `stranger` (it does not know the secret, or its proof is
 * wrong), a different `level`, the `same-name` as this node, and the `wrong-node` (not the one that was dialled). `PeerHandlers.onHello`
 * decides on the others.
 */
export type PeerRefusal =
  | 'stranger'
  | 'level'
  | 'same-name'
  | 'wrong-node'
  | 'wrong-cluster'
  | 'wrong-lineage'
  | 'wrong-incarnation'
  | 'wrong-list'
  | 'wiped-node'
  | 'removed';

/** The peer at the other end of an authenticated connection. */
export interface RemotePeer {
  readonly name: string;
  /** Hello of the peer when it connected. Later changes show after the next handshake (`reconnect`). */
  readonly hello: Hello;
  /** Highest command level that both sides speak. */
  readonly level: number;
}

/** A node that knows the cluster secret and has dialled this one as its peer, by name. One of the two has refused the other. */
export interface RefusedDialler {
  readonly hello: Hello;
  readonly reason: PeerRefusal;
}

/** State of a peer as this node sees it. All times are those of the injected monotonic clock. */
export interface PeerState {
  /** Whether both connections exist. */
  readonly connected: boolean;
  readonly raftConnected: boolean;
  readonly bulkConnected: boolean;
  /** Time at which the last byte of an authenticated connection arrived; null before the first. */
  readonly lastHeardMs: number | null;
  /** Round trip of the last ping on the Raft connection; null before the first. */
  readonly rttMs: number | null;
  /** Last refusal, by either side, since the peer was last connected. */
  readonly refused: {
    readonly reason: PeerRefusal;
    readonly by: 'us' | 'peer';
    /** Hello of the refused peer, if it proved to know the secret. */
    readonly hello?: Hello | null | undefined;
  } | null;
  /** Hello of the latest handshake. It is kept after the peer disconnects. */
  readonly hello: Hello | null;
}

/** Reason why Raft messages were not sent. Nobody reports a loss after that. */
export type RaftDropReason = 'not-connected' | 'queue-full' | 'too-large';

/**
 * Kind of a failure. `unreachable`: the request certainly never reached a handler. `outcome-unknown`: it may have been executed, because it
 * was sent before the connection broke, the time was over or the caller gave up. `remote`: the peer answered with an error.
 */
export type PeerErrorKind = 'unreachable' | 'outcome-unknown' | 'remote';

/** Failure of a request or stream. */
export class PeerError extends Error {
  override readonly name = 'PeerError';
  readonly kind: PeerErrorKind;
  /**
   * For `remote`, the code that the peer's handler gave (see `PeerReplyError`). Otherwise a word for the event, such as `timeout`, `cut` or
   * `full`.
   */
  readonly code: string;
  constructor(kind: PeerErrorKind, code: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
    this.code = code;
  }
}

/**
 * Thrown by a handler of `onRequest` or `onStream` to answer with an error. The caller gets a `PeerError` of the kind `remote` with this
 * code and text. Any other error is answered as `internal`.
 */
export class PeerReplyError extends Error {
  override readonly name = 'PeerReplyError';
  readonly code: string;
  constructor(code: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

export interface RequestOptions {
  /** Time within which the response has to arrive. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
}

/** Context of an incoming request or stream. */
export interface IncomingContext {
  /** Time that the caller had left when the last byte arrived; null for streams. */
  readonly timeoutMs: number | null;
  /** Aborts when nobody will read the response any more: the caller gave up, its time is over or the connection is gone. */
  readonly signal: AbortSignal;
}

/**
 * An incoming stream. Its chunks come in order, and are complete and verified when the iteration ends. If the stream breaks, the iteration
 * throws a `PeerError`. The sender continues only as chunks are taken.
 */
export interface IncomingStream {
  /** Description of the stream, which the transport does not read: for a snapshot, its group, index and term. */
  readonly meta: Uint8Array;
  readonly chunks: AsyncIterable<Uint8Array>;
}

export interface PeerStats {
  readonly connectionsAccepted: number;
  readonly connectionsRefused: number;
  /** Number of connections that were closed because their bytes could not be decoded. */
  readonly framesInvalid: number;
  readonly raftMessagesOut: number;
  readonly raftMessagesIn: number;
  readonly raftMessagesDropped: number;
  readonly requestsOut: number;
  readonly requestsIn: number;
}

/** Counts of a transport that has just started. */
export const NO_PEER_STATS: PeerStats = {
  connectionsAccepted: 0,
  connectionsRefused: 0,
  framesInvalid: 0,
  raftMessagesOut: 0,
  raftMessagesIn: 0,
  raftMessagesDropped: 0,
  requestsOut: 0,
  requestsIn: 0,
};

/**
 * Functions that the transport's owner provides. They are called on the transport's thread and must not throw. Except for `clock` and
 * `onRaftDropped`, none is called during a call into the transport.
 */
export interface PeerHandlers {
  /** Returns this node's present hello. Called at every handshake. */
  hello(): Hello;
  /** Decides whether to accept this authenticated peer. Both sides have to. */
  onHello(remote: Hello): 'accept' | PeerRefusal;
  /** Returns the clock value for the next frame. */
  clock(): ClockValue;
  /** Called with a peer's clock value, before the frame that carried it is handled. */
  onClock(from: RemotePeer, clock: ClockValue): void;
  onRaft(from: RemotePeer, group: string, messages: readonly Message[]): void;
  /**
   * Called with messages that `sendRaft` or `flush` could not send. Raft needs to know of them (`reportUnreachable`, a failed snapshot).
   */
  onRaftDropped(to: string, group: string, messages: readonly Message[], reason: RaftDropReason): void;
  onRequest(from: RemotePeer, method: string, body: Uint8Array, context: IncomingContext): Promise<Uint8Array>;
  /** Consumes a stream. The result is the response to its sender. */
  onStream(from: RemotePeer, stream: IncomingStream, context: IncomingContext): Promise<Uint8Array>;
  /** Called when a connection was made, lost or refused. */
  onPeerChange(name: string, state: PeerState): void;
  /**
   * Called whenever the port of a peer refuses this node, and no connection to it is left. Its process has ended then, unless a firewall
   * refuses for it. A machine that is silent, or a proxy that accepts for it, causes no call.
   */
  onPeerDown?(name: string): void;
  /** Called at each such attempt, whether or not that node is listed here. Probes do not count. */
  onRefusedDialler?(dialler: RefusedDialler): void;
}

/** Clock and timers of the transport. `now` is monotonic, in milliseconds; the wall clock never decides anything here. */
export interface Timers {
  now(): number;
  setTimeout(callback: () => void, delayMs: number): unknown;
  clearTimeout(timer: unknown): void;
}

export type Log = (level: LogLevel, event: string, fields: LogFields) => void;

/** TLS with client certificates between nodes. The fields contain PEM text, not paths. */
export interface PeerTls {
  readonly key: string;
  readonly cert: string;
  /** Authorities whose certificates peers may have. No others are trusted. */
  readonly ca: string;
}

/**
 * Messages between nodes. Each pair has one TCP connection for Raft messages and one for everything bulky, so that bulk never delays a
 * heartbeat. The transport makes, watches and replaces both.
 */
export interface PeerTransport {
  /**
   * Listens and begins to dial.
   *
   * @returns the address that it listens on
   * @throws if the port is not available
   */
  start(): Promise<{ readonly host: string; readonly port: number }>;
  /** Closes everything. Pending requests reject, and no handler is called afterwards. */
  stop(): Promise<void>;
  /**
   * Sets the peers to stay connected to; this node itself is ignored. Connections to names that are no longer listed are closed. Peers that
   * dial this node and are accepted by `onHello` need not be listed.
   */
  setPeers(peers: readonly PeerAddress[]): void;
  /** Whether the named node, which may be this one, authenticates at this address. No connection is kept. */
  probe(peer: PeerAddress): Promise<boolean>;
  /** Hello of the node at an address, if it knows the cluster secret but refuses this node. */
  probeRefusal(peer: PeerAddress): Promise<Hello | null>;
  /**
   * Queues messages until `flush`. If the peer is not connected or its queue is full, they are dropped and reported to `onRaftDropped`.
   * Such a loss is normal.
   */
  sendRaft(to: string, group: string, messages: readonly Message[]): void;
  /** Sends all queued messages with one write per connection. To be called once per turn of the loop. */
  flush(): void;
  /** @throws PeerError */
  request(to: string, method: string, body: Uint8Array, options: RequestOptions): Promise<Uint8Array>;
  /**
   * Sends a stream, never faster than the receiver consumes it: the next chunk is taken only when there is room. There is no time limit. A
   * stream ends by `signal`, by the peer, or with its connection.
   *
   * @returns the receiver's response, once it has consumed everything
   * @throws PeerError; an error that `chunks` throws aborts the stream and is thrown on
   */
  sendStream(
    to: string,
    meta: Uint8Array,
    chunks: AsyncIterable<Uint8Array>,
    options?: { readonly signal?: AbortSignal | undefined },
  ): Promise<Uint8Array>;
  /** State of a peer; null if the name is neither listed nor connected. */
  state(name: string): PeerState | null;
  /** The field `lastHeardMs` alone. It is read for every group that this node leads, at every heartbeat. */
  lastHeardMs(name: string): number | null;
  states(): ReadonlyMap<string, PeerState>;
  stats(): PeerStats;
  /** Makes a new handshake with these peers, by default with all. To be called when the result of `hello()` has changed. */
  reconnect(names?: readonly string[]): void;
  /** Fault injection: cuts both directions to these names, and heals those of the previous call. */
  dropPeers(names: readonly string[]): void;
  /**
   * Sets the certificates of future connections.
   *
   * @throws if they do not fit together; the old ones stay then
   */
  reloadTls(tls: PeerTls): void;
  /** Tries a new connection to each peer that has had none since the certificates changed, or has none now. @returns errors by peer */
  probeTls?(): Promise<ReadonlyMap<string, string>>;
  readonly usesTls?: boolean;
}

/** Settings, handlers and sources of a transport. */
export interface PeerTransportOptions {
  readonly name: string;
  /** `host:port` to listen on. Port 0 takes a free one. */
  readonly listen: string;
  /** The cluster secret. It is never sent or logged. */
  readonly secret: string;
  /** Further secrets with which peers may authenticate. */
  readonly acceptedSecrets?: readonly string[] | undefined;
  readonly handlers: PeerHandlers;
  readonly log: Log;
  readonly timers: Timers;
  /** Returns a number in `[0, 1)`, for jitter. */
  readonly random: () => number;
  readonly tls?: PeerTls | undefined;
  readonly limits?: Partial<PeerLimits> | undefined;
}

/** Limits of the transport. Those marked *(pair)* must be equal on all nodes, because the receiver enforces what the sender obeys. */
export interface PeerLimits {
  /** Longest time for connecting and the handshake together. */
  readonly handshakeMsMax: number;
  /** *(pair)* Most bytes that are read from a connection before it is authenticated. */
  readonly handshakeBytesMax: number;
  /** Maximum number of accepted connections that are not authenticated yet. A new one replaces the oldest. */
  readonly unauthenticatedMax: number;
  /** Interval in which a refusal is logged once per source and reason. */
  readonly refusalLogMs: number;
  /** Interval at which each connection is checked, and silence after which its peer is pinged. */
  readonly pingMs: number;
  /** Interval at which the round trip is measured, even if the peer sends all the time. */
  readonly roundTripMs: number;
  /** Time without any byte after which a connection is closed. */
  readonly silenceMsMax: number;
  readonly reconnectMsMin: number;
  readonly reconnectMsMax: number;
  /** *(pair)* Largest body of a frame with Raft messages. */
  readonly raftFrameBytesMax: number;
  /** Maximum bytes of Raft messages that may wait in a connection. */
  readonly raftQueueBytesMax: number;
  /** *(pair)* Largest payload of one bulk frame. */
  readonly bulkChunkBytesMax: number;
  /** *(pair)* Most unanswered requests to one peer. */
  readonly requestsMax: number;
  /** *(pair)* Largest request or response. */
  readonly requestBytesMax: number;
  /** *(pair)* Most bytes of requests, and of responses, that are queued for one peer. */
  readonly requestQueueBytesMax: number;
  /** *(pair)* Most streams to one peer at a time. */
  readonly streamsMax: number;
  /** *(pair)* Most bytes of a stream that the receiver has not consumed yet. */
  readonly streamWindowBytes: number;
}
