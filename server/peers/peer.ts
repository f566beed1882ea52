import { HeartbeatsIn } from './heartbeats.ts';
import { BulkLink } from './bulk-link.ts';
import { WireError } from './bytes.ts';
import { readRaftBody } from './codec.ts';
import { Connection, type ConnectionContext, type EstablishedSocket } from './connection.ts';
import { Dialler, type DialOutcome } from './dialler.ts';
import type { Frame } from './frame.ts';
import type { Channel } from './handshake.ts';
import { RaftQueue } from './raft-queue.ts';
import type { Hello, PeerHandlers, PeerState, RemotePeer } from './types.ts';
import type { Message } from '../raft/types.ts';

const CHANNELS: readonly Channel[] = ['raft', 'bulk'];
/** Factor of the extra pause for the node with the higher name, relative to `reconnectMsMin`. */
const HEAD_START_FACTOR = 4;

export interface PeerOptions {
  readonly self: string;
  readonly name: string;
  readonly context: ConnectionContext;
  readonly random: () => number;
  readonly handlers: Pick<PeerHandlers, 'onRequest' | 'onStream'>;
  onRaft(from: RemotePeer, group: string, messages: readonly Message[]): void;
  /** Called with the heartbeats of many groups from one frame. */
  onBeats(from: RemotePeer, beats: Iterable<{ readonly group: string; readonly beat: Message }>): void;
  onChange(peer: Peer): void;
  dial(peer: Peer, channel: Channel, done: (outcome: DialOutcome) => void): () => void;
}

/** One other node: its two connections, the attempts to make them, and what is known about it. */
export class Peer {
  readonly name: string;
  readonly raftQueue: RaftQueue;
  /** Address to dial; null for a peer that only dials this node. */
  address: string | null = null;
  fallback: string | null = null;

  readonly #options: PeerOptions;
  readonly #connections: Record<Channel, Connection | null> = { raft: null, bulk: null };
  readonly #diallers: Record<Channel, Dialler>;
  #bulk: BulkLink | null = null;
  #isRunning = false;
  #lastRefusal: PeerState['refused'] = null;
  #hello: Hello | null = null;
  #lastHeardMs: number | null = null;

  constructor(options: PeerOptions) {
    const { name, self, random, context } = options;
    const { timers, limits } = context;
    this.name = name;
    this.#options = options;
    this.raftQueue = new RaftQueue(limits);
    const headStartMs = self < name ? 0 : HEAD_START_FACTOR * limits.reconnectMsMin;
    // The next attempt shows whether the peer's process has ended, and an election may wait for that.
    const dialler = (channel: Channel): Dialler =>
      new Dialler({ timers, random, limits, headStartMs, hurries: channel === 'raft', dial: (done) => options.dial(this, channel, done) });
    this.#diallers = { raft: dialler('raft'), bulk: dialler('bulk') };
  }

  get raft(): Connection | null {
    return this.#connections.raft;
  }

  get bulk(): BulkLink | null {
    return this.#bulk;
  }

  get connectedAtAll(): boolean {
    return CHANNELS.some((channel) => this.#connections[channel] !== null);
  }

  /** Starts dialling whichever connection is missing, if an address is known. */
  run(): void {
    this.#isRunning = true;
    for (const channel of CHANNELS) this.#dialIfMissing(channel);
  }

  /** Tries to connect again without a pause. */
  retryNow(): void {
    for (const channel of CHANNELS) this.#diallers[channel].retryNow();
  }

  /** Ends all attempts and connections. */
  halt(reason: string): void {
    this.#isRunning = false;
    for (const channel of CHANNELS) this.#diallers[channel].stop();
    this.disconnect(reason);
  }

  disconnect(reason: string): void {
    for (const channel of CHANNELS) this.#connections[channel]?.close(reason);
  }

  recordRefusal(refusal: NonNullable<PeerState['refused']>): void {
    this.#lastRefusal = refusal;
    this.#options.onChange(this);
  }

  /**
   * Takes a new connection, or closes it in favour of the existing one. Of two connections from the same side to the same session, the
   * newer one wins. If both sides dialled at the same time, the connection of the lower name wins, so that both keep the same one.
   */
  adopt(established: EstablishedSocket): void {
    const { context, self } = this.#options;
    const { channel } = established;
    const connection = new Connection(context, established);
    const current = this.#connections[channel];
    const preferredDialler = self < this.name ? 'us' : 'peer';
    if (
      current !== null &&
      current.session === connection.session &&
      current.dialledBy !== connection.dialledBy &&
      current.dialledBy === preferredDialler
    ) {
      connection.close('there is one already');
      return;
    }
    current?.close('replaced by a newer one');
    const other = this.#connections[channel === 'raft' ? 'bulk' : 'raft'];
    if (other !== null && other.session !== connection.session) other.close('the peer was restarted');
    this.#connections[channel] = connection;
    this.#diallers[channel].pause();
    this.#lastRefusal = null;
    this.#hello = connection.remote.hello;
    connection.onClosed = (reason) => this.#onClosed(connection, reason);
    if (channel === 'bulk') {
      const bulk = new BulkLink(context, connection, this.#options.handlers);
      connection.onFrame = (frame) => bulk.onFrame(frame);
      this.#bulk = bulk;
    } else {
      const beats = new HeartbeatsIn();
      connection.onFrame = (frame) => this.#onRaftFrame(connection.remote, beats, frame);
    }
    context.log('info', 'peer-connected', {
      peer: this.name,
      channel,
      dialledBy: connection.dialledBy,
      commandLevel: connection.remote.level,
    });
    this.#options.onChange(this);
    connection.open();
  }

  /** Time at which anything last arrived from the peer, on either connection; null if nothing ever did. */
  get lastHeardMs(): number | null {
    const { raft, bulk } = this.#connections;
    const heardMs = Math.max(this.#lastHeardMs ?? -Infinity, raft?.lastHeardMs ?? -Infinity, bulk?.lastHeardMs ?? -Infinity);
    return heardMs === -Infinity ? null : heardMs;
  }

  state(): PeerState {
    const { raft, bulk } = this.#connections;
    return {
      connected: raft !== null && bulk !== null,
      raftConnected: raft !== null,
      bulkConnected: bulk !== null,
      lastHeardMs: this.lastHeardMs,
      rttMs: raft?.rttMs ?? null,
      refused: this.#lastRefusal,
      hello: this.#hello,
    };
  }

  #onRaftFrame(remote: RemotePeer, beats: HeartbeatsIn, frame: Frame): void {
    if (frame.kind === 'beats') return this.#options.onBeats(remote, beats.read(frame.body));
    if (frame.kind !== 'raft') throw new WireError(`${frame.kind} on a raft connection`);
    const { group, messages } = readRaftBody(frame.body);
    this.#options.onRaft(remote, group, messages);
  }

  #onClosed(connection: Connection, reason: string): void {
    const { channel } = connection;
    const { log, timers } = this.#options.context;
    this.#lastHeardMs = Math.max(this.#lastHeardMs ?? 0, connection.lastHeardMs);
    this.#connections[channel] = null;
    if (channel === 'bulk') {
      this.#bulk?.close(reason);
      this.#bulk = null;
    }
    log('info', 'peer-disconnected', { peer: this.name, channel, reason });
    this.#diallers[channel].onConnectionLost(timers.now() - connection.openedMs);
    this.#dialIfMissing(channel);
    this.#options.onChange(this);
  }

  #dialIfMissing(channel: Channel): void {
    if (this.#isRunning && this.address !== null && this.#connections[channel] === null) this.#diallers[channel].start();
  }
}
