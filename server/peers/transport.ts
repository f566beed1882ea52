import { randomBytes } from 'node:crypto';
import type { Socket } from 'node:net';
import { assert } from '../../lib/kernel/assert.ts';
import type { Message } from '../raft/types.ts';
import { type HostPort, parseHostPort } from './address.ts';
import type { ConnectionContext } from './connection.ts';
import { dialEither, type DialOptions, probe } from './dial.ts';
import type { DialOutcome } from './dialler.ts';
import { greet, type GreetingOptions, type GreetingOutcome } from './greeting.ts';
import { type Channel, handshakeKey } from './handshake.ts';
import { logFailedHandshake } from './handshake-log.ts';
import { PEER_LIMITS } from './limits.ts';
import { checkTls, Listener } from './listener.ts';
import { LogLimiter } from './log-limiter.ts';
import { Peer } from './peer.ts';
import { findTlsErrors } from './tls-errors.ts';
import {
  type Hello,
  NO_PEER_STATS,
  type PeerAddress,
  PeerError,
  type PeerLimits,
  type PeerState,
  type PeerStats,
  type PeerTls,
  type PeerTransport,
  type PeerTransportOptions,
  type RequestOptions,
} from './types.ts';

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

/** Creates a transport. It does nothing before `start`. */
export function createPeerTransport(options: PeerTransportOptions): PeerTransport {
  return new TcpPeerTransport(options);
}

class TcpPeerTransport implements PeerTransport {
  readonly #options: PeerTransportOptions;
  readonly #limits: PeerLimits;
  readonly #context: ConnectionContext;
  readonly #limiter: LogLimiter;
  readonly #key: Uint8Array;
  readonly #acceptedKeys: readonly Uint8Array[];
  readonly #session = randomBytes(16).toString('hex');
  readonly #peers = new Map<string, Peer>();
  readonly #changedPeers = new Set<Peer>();
  readonly #stats: Mutable<PeerStats> = { ...NO_PEER_STATS };
  /** Peers with messages queued since the last flush. */
  readonly #toFlush = new Set<Peer>();
  #droppedPeers: ReadonlySet<string> = new Set();
  #tls: PeerTls | null;
  /** Peers with which no handshake has succeeded since the certificates changed. */
  #unverified = new Set<string>();
  #listener: Listener | null = null;
  #isRunning = false;
  /** Number that rises whenever this node's hello may have changed. */
  #helloVersion = 0;

  constructor(options: PeerTransportOptions) {
    const { handlers, log, timers, secret } = options;
    assert(secret.length > 0, 'the cluster secret is not empty');
    this.#options = options;
    this.#limits = { ...PEER_LIMITS, ...options.limits };
    this.#key = handshakeKey(secret);
    this.#acceptedKeys = (options.acceptedSecrets ?? []).map(handshakeKey);
    this.#tls = options.tls ?? null;
    this.#limiter = new LogLimiter(log, timers, this.#limits.refusalLogMs);
    this.#context = {
      timers,
      log,
      limits: this.#limits,
      clock: () => handlers.clock(),
      onClock: (from, clock) => handlers.onClock(from, clock),
      onInvalid: () => {
        this.#stats.framesInvalid += 1;
      },
    };
  }

  // ---------------------------------------------------------------- lifecycle

  async start(): Promise<{ readonly host: string; readonly port: number }> {
    assert(this.#listener === null, 'a transport starts once');
    const address = parseHostPort(this.#options.listen);
    if (address === null) throw new Error(`not an address to listen on: ${this.#options.listen}`);
    if (this.#tls !== null) checkTls(this.#tls);
    const listener = new Listener({
      limits: this.#limits,
      tls: this.#tls,
      onSocket: (socket) => this.#greetIncoming(socket),
      onError: (source, error) => this.#limiter.log(`listen ${source} ${error}`, 'warn', 'peer-listener', { source, error }),
    });
    this.#listener = listener;
    const listening = await listener.listen(address);
    this.#isRunning = true;
    for (const peer of this.#peers.values()) this.#runUnlessDropped(peer);
    return listening;
  }

  async stop(): Promise<void> {
    this.#isRunning = false;
    for (const peer of this.#peers.values()) peer.halt('this node stops');
    this.#peers.clear();
    this.#changedPeers.clear();
    await this.#listener?.close();
  }

  setPeers(peers: readonly PeerAddress[]): void {
    const listed = new Map(peers.filter(({ name }) => name !== this.#options.name).map((peer) => [peer.name, peer]));
    for (const peer of this.#peers.values()) {
      if (peer.address === null || listed.has(peer.name)) continue;
      this.#peers.delete(peer.name);
      peer.halt('no longer a peer');
    }
    for (const [name, { address, fallback = null }] of listed) {
      if (parseHostPort(address) === null)
        this.#limiter.log(`address ${name} ${address}`, 'error', 'peer-address-invalid', { peer: name, address });
      const peer = this.#peer(name);
      const hasMoved = peer.address !== null && peer.address !== address;
      peer.address = address;
      peer.fallback = fallback === address ? null : fallback;
      if (this.#isRunning) this.#runUnlessDropped(peer);
      if (hasMoved) peer.retryNow();
    }
  }

  async probe({ name, address }: PeerAddress): Promise<boolean> {
    const parsed = parseHostPort(address);
    return parsed !== null && (await probe(this.#dialOptions(parsed, name, 'bulk'), name)).isAuthenticated;
  }

  async probeRefusal({ name, address }: PeerAddress): Promise<Hello | null> {
    const parsed = parseHostPort(address);
    return parsed === null ? null : (await probe(this.#dialOptions(parsed, name, 'bulk'), name)).refusedHello;
  }

  probeTls(): Promise<ReadonlyMap<string, string>> {
    const peers = [...this.#peers.values()].filter(({ name }) => !this.#droppedPeers.has(name));
    return findTlsErrors(peers, this.#unverified, (address, name) => probe(this.#dialOptions(address, name, 'bulk'), name));
  }

  reconnect(names?: readonly string[]): void {
    // Handshakes that are under way carry the old hello, and are abandoned.
    this.#helloVersion += 1;
    for (const peer of this.#peers.values()) {
      if (names !== undefined && !names.includes(peer.name)) continue;
      peer.disconnect('hands are shaken anew');
      peer.retryNow();
    }
  }

  dropPeers(names: readonly string[]): void {
    const healed = [...this.#droppedPeers].filter((name) => !names.includes(name));
    this.#droppedPeers = new Set(names);
    for (const name of names) this.#peers.get(name)?.halt('cut off on purpose');
    for (const name of healed) {
      const peer = this.#peers.get(name);
      if (peer === undefined || !this.#isRunning) continue;
      peer.run();
      peer.retryNow();
    }
  }

  get usesTls(): boolean {
    return this.#tls !== null;
  }

  reloadTls(tls: PeerTls): void {
    checkTls(tls);
    assert(this.#tls !== null, 'TLS between peers is turned on at the start, or not at all');
    if (tls.cert !== this.#tls.cert || tls.ca !== this.#tls.ca) this.#unverified = new Set(this.#peers.keys());
    this.#tls = tls;
    this.#listener?.reloadTls(tls);
  }

  // ---------------------------------------------------------------- messages

  sendRaft(to: string, group: string, messages: readonly Message[]): void {
    const peer = this.#peers.get(to);
    if (peer === undefined || peer.raft === null) {
      this.#stats.raftMessagesDropped += messages.length;
      if (messages.length > 0) this.#options.handlers.onRaftDropped(to, group, messages, 'not-connected');
      return;
    }
    peer.raftQueue.add(group, messages);
    this.#toFlush.add(peer);
  }

  flush(): void {
    if (this.#toFlush.size === 0) return;
    const { handlers, log } = this.#options;
    const clock = handlers.clock();
    const peers = [...this.#toFlush];
    this.#toFlush.clear();
    for (const peer of peers) {
      const { sent, drops } = peer.raftQueue.flush(peer.raft, clock);
      this.#stats.raftMessagesOut += sent;
      for (const { group, messages, reason } of drops) {
        this.#stats.raftMessagesDropped += messages.length;
        if (reason === 'too-large') log('error', 'peer-message-too-large', { peer: peer.name, group, messages: messages.length });
        handlers.onRaftDropped(peer.name, group, messages, reason);
      }
    }
  }

  request(to: string, method: string, body: Uint8Array, options: RequestOptions): Promise<Uint8Array> {
    const bulk = this.#peers.get(to)?.bulk ?? null;
    if (bulk === null) return Promise.reject(this.#notConnectedError(to));
    this.#stats.requestsOut += 1;
    return bulk.request(method, body, options);
  }

  sendStream(
    to: string,
    meta: Uint8Array,
    chunks: AsyncIterable<Uint8Array>,
    options?: { readonly signal?: AbortSignal | undefined },
  ): Promise<Uint8Array> {
    const bulk = this.#peers.get(to)?.bulk ?? null;
    return bulk === null ? Promise.reject(this.#notConnectedError(to)) : bulk.sendStream(meta, chunks, options?.signal);
  }

  #notConnectedError(to: string): PeerError {
    return new PeerError('unreachable', 'not-connected', `${to} is not connected`);
  }

  // ---------------------------------------------------------------- state

  state(name: string): PeerState | null {
    return this.#peers.get(name)?.state() ?? null;
  }

  lastHeardMs(name: string): number | null {
    return this.#peers.get(name)?.lastHeardMs ?? null;
  }

  states(): ReadonlyMap<string, PeerState> {
    return new Map([...this.#peers.values()].map((peer) => [peer.name, peer.state()]));
  }

  stats(): PeerStats {
    return { ...this.#stats };
  }

  // ---------------------------------------------------------------- connections

  #peer(name: string): Peer {
    const knownPeer = this.#peers.get(name);
    if (knownPeer !== undefined) return knownPeer;
    const { handlers, random, name: self } = this.#options;
    const peer = new Peer({
      self,
      name,
      random,
      context: this.#context,
      handlers: {
        onRequest: (...args) => {
          this.#stats.requestsIn += 1;
          return handlers.onRequest(...args);
        },
        onStream: (...args) => handlers.onStream(...args),
      },
      onRaft: (from, group, messages) => {
        this.#stats.raftMessagesIn += messages.length;
        handlers.onRaft(from, group, messages);
      },
      onBeats: (from, beats) => {
        this.#stats.raftMessagesIn += 1;
        for (const { group, beat } of beats) handlers.onRaft(from, group, [beat]);
      },
      onChange: (changed) => this.#noteChange(changed),
      dial: (target, channel, done) => this.#dial(target, channel, done),
    });
    this.#peers.set(name, peer);
    return peer;
  }

  #runUnlessDropped(peer: Peer): void {
    if (!this.#droppedPeers.has(peer.name)) peer.run();
  }

  /** Reports a change after the turn, so that the owner is never called during its own call, and only once for many changes. */
  #noteChange(peer: Peer): void {
    if (!this.#isRunning || this.#peers.get(peer.name) !== peer) return;
    if (this.#changedPeers.size === 0) queueMicrotask(() => this.#reportChanges());
    this.#changedPeers.add(peer);
  }

  #reportChanges(): void {
    const changed = [...this.#changedPeers];
    this.#changedPeers.clear();
    for (const peer of changed) {
      // A peer without a known address, which had dialled this node, is forgotten when it leaves.
      if (peer.address === null && !peer.connectedAtAll && this.#peers.get(peer.name) === peer) this.#peers.delete(peer.name);
      if (this.#isRunning) this.#options.handlers.onPeerChange(peer.name, peer.state());
    }
  }

  #greeting(role: GreetingOptions['role']): GreetingOptions {
    const { handlers, timers, name } = this.#options;
    const hello = handlers.hello();
    assert(hello.name === name, () => `${name} introduces itself as ${hello.name}`);
    return {
      role,
      hello,
      timers,
      key: this.#key,
      acceptedKeys: this.#acceptedKeys,
      session: this.#session,
      bytesMax: this.#limits.handshakeBytesMax,
      timeoutMs: this.#limits.handshakeMsMax,
      admit: (remote) => (this.#droppedPeers.has(remote.name) ? 'cut' : handlers.onHello(remote)),
    };
  }

  #greetIncoming(socket: Socket): void {
    const source = socket.remoteAddress ?? '?';
    const helloVersion = this.#helloVersion;
    greet(socket, this.#greeting({ type: 'acceptor' }), (outcome, channel) => {
      if (
        !this.#isRunning ||
        helloVersion !== this.#helloVersion ||
        (outcome.kind === 'established' && this.#droppedPeers.has(outcome.remote.name))
      ) {
        socket.destroy();
      } else if (outcome.kind === 'established') {
        this.#listener?.markAuthenticated(socket);
        this.#stats.connectionsAccepted += 1;
        this.#peer(outcome.remote.name).adopt({ ...outcome, socket, dialledBy: 'peer' });
      } else {
        const knownPeer = outcome.kind === 'refused' && outcome.name !== null ? this.#peers.get(outcome.name) : undefined;
        this.#noteFailure(source, outcome, knownPeer ?? null);
        // Probes use the other channel.
        if (outcome.kind === 'refused' && outcome.hello !== null && outcome.reason !== 'wrong-node' && channel === 'raft')
          this.#options.handlers.onRefusedDialler?.({ hello: outcome.hello, reason: outcome.reason });
      }
    });
  }

  #dialOptions(address: HostPort, dialled: string, channel: Channel): DialOptions {
    const greeting = (): GreetingOptions => this.#greeting({ type: 'dialler', channel, dialled });
    return { address, timers: this.#options.timers, tls: this.#tls, timeoutMs: this.#limits.handshakeMsMax, greeting };
  }

  #dial(peer: Peer, channel: Channel, done: (outcome: DialOutcome) => void): () => void {
    const address = peer.address === null ? null : parseHostPort(peer.address);
    if (address === null) {
      done('refused');
      return () => undefined;
    }
    const helloVersion = this.#helloVersion;
    const fallback = peer.fallback === null ? null : parseHostPort(peer.fallback);
    const onPortClosed = (closed: HostPort): void => {
      // Of two addresses, one is outdated. The peer has said which it has.
      const current = peer.state().hello?.peerAddress === peer.fallback ? fallback : address;
      if (closed === current && !peer.connectedAtAll) this.#options.handlers.onPeerDown?.(peer.name);
    };
    return dialEither({ ...this.#dialOptions(address, peer.name, channel), onPortClosed }, fallback, (outcome) => {
      if (outcome.kind !== 'established') {
        this.#noteFailure(peer.address ?? '?', outcome, peer);
        done(outcome.kind === 'refused' ? 'refused' : 'failed');
      } else if (this.#peers.get(peer.name) !== peer || this.#droppedPeers.has(peer.name) || helloVersion !== this.#helloVersion) {
        outcome.socket.destroy();
        done('failed');
      } else {
        done('connected');
        peer.adopt({ ...outcome, dialledBy: 'us' });
      }
    });
  }

  /** Counts and logs a failed handshake, and remembers it for the peer's state. */
  #noteFailure(source: string, outcome: GreetingOutcome, peer: Peer | null): void {
    logFailedHandshake(this.#limiter, source, outcome, peer?.name);
    if (outcome.kind === 'invalid') this.#stats.framesInvalid += 1;
    if (outcome.kind === 'invalid' || (outcome.kind === 'refused' && outcome.by === 'us')) this.#stats.connectionsRefused += 1;
    if (outcome.kind === 'refused') peer?.recordRefusal({ reason: outcome.reason, by: outcome.by, hello: outcome.hello });
  }
}
