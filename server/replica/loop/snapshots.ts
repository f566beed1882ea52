/**
 * Sends and receives snapshots. A leader sends the whole state to followers whose next entry is no longer in the log. Each sender makes one
 * copy at a time, and streams it on the bulk connection as fast as the receiver takes it. The message that comes with the data describes
 * the copy, which may be newer than the one that the core asked for (rule R12).
 */
import type { SnapMessage } from '../../raft/types.ts';
import { type IncomingStream, PeerError, PeerReplyError, type PeerTransport } from '../../peers/types.ts';
import { nameOfPeer } from '../../node/peer-name.ts';
import { packEnvelope, unpackEnvelope } from '../../node/envelope.ts';
import type { Logger, Runtime } from '../../node/runtime.ts';
import { SnapshotSpaceError } from '../../node/snapshots/snapshot-thread-client.ts';
import type { StateStorage } from '../../node/snapshots/state-storage.ts';
import type { ReplicaHost } from './host.ts';

export interface SnapshotStreamHeader {
  readonly kind: 'snapshot';
  readonly group: string;
  readonly message: SnapMessage;
  readonly sizeBytes: number;
}

/** Pause before another snapshot is sent to a receiver that has refused one. */
const RETRY_MS = 1_000;
/** The same for a receiver without disk space, which lasts until an operator acts. */
const NO_SPACE_RETRY_MS = 15_000;

export interface SnapshotSenderOptions {
  readonly transport: PeerTransport;
  readonly storage: StateStorage;
  readonly logger: Logger;
  readonly runtime: Pick<Runtime, 'after'>;
  /** Returns the term in which this node leads the group; null if it does not. */
  readonly leads: (group: string) => number | null;
  /** Tells the core whether the peer has received the snapshot. */
  readonly done: (group: string, peer: string, ok: boolean) => void;
}

export class SnapshotSender {
  readonly #options: SnapshotSenderOptions;
  /** Snapshots that are to be sent, one per group and peer. Invariant: at most one is being copied or sent. */
  readonly #queue = new Map<string, { readonly group: string; readonly message: SnapMessage }>();
  #isBusy = false;
  readonly #stop = new AbortController();
  #sentCount = 0;

  constructor(options: SnapshotSenderOptions) {
    this.#options = options;
  }

  get sent(): number {
    return this.#sentCount;
  }

  get busy(): boolean {
    return this.#isBusy;
  }

  send(group: string, message: SnapMessage): void {
    this.#queue.set(`${group} ${message.to}`, { group, message });
    void this.#sendNext();
  }

  /** Drops the waiting snapshots of a closed group. */
  forget(group: string): void {
    for (const [key, waiting] of this.#queue) if (waiting.group === group) this.#queue.delete(key);
  }

  stop(): void {
    this.#stop.abort();
    this.#queue.clear();
  }

  async #sendNext(): Promise<void> {
    if (this.#isBusy) return;
    const first = this.#queue.entries().next();
    if (first.done === true) return;
    const [key, { group, message }] = first.value;
    this.#queue.delete(key);
    this.#isBusy = true;
    let retryMs: number | null = null;
    try {
      await this.#copyAndSend(group, message);
      this.#sentCount += 1;
      // The core has asked again in a later term. It will ask once more if the peer still needs a snapshot.
      this.#queue.delete(key);
    } catch (error) {
      this.#options.logger('warn', 'snapshot-not-sent', { group, to: message.to, error: String(error) });
      retryMs = error instanceof PeerError && error.code === 'no-space' ? NO_SPACE_RETRY_MS : RETRY_MS;
    }
    this.#isBusy = false;
    if (this.#stop.signal.aborted) return;
    this.#report(key, group, message.to, retryMs);
    void this.#sendNext();
  }

  /** @param retryMs null if the snapshot has arrived */
  #report(key: string, group: string, peer: string, retryMs: number | null): void {
    const { runtime, done } = this.#options;
    if (retryMs === null) return done(group, peer, true);
    // If another snapshot is waiting for this peer, only that one is reported.
    if (this.#queue.has(key)) return;
    // A receiver that refuses a snapshot would also refuse the next one, a heartbeat later, and each attempt copies the whole state.
    runtime.after(retryMs, () => done(group, peer, false));
  }

  async #copyAndSend(group: string, requested: SnapMessage): Promise<void> {
    const { transport, storage, logger, leads } = this.#options;
    // The new leader sends its own snapshot.
    if (leads(group) === null) throw new Error('this node leads no more');
    const copy = await storage.copy(group);
    try {
      const { term, index } = copy.position;
      const message = {
        ...requested,
        snapshot: { term, index, confState: copy.confState },
        term: messageTerm(term, requested.term, leads(group)),
      };
      const header: SnapshotStreamHeader = { kind: 'snapshot', group, message, sizeBytes: copy.sizeBytes };
      logger('info', 'snapshot-sending', { group, to: message.to, index, term, bytes: copy.sizeBytes });
      await transport.sendStream(nameOfPeer(message.to), packEnvelope(header), copy.chunks(), { signal: this.#stop.signal });
    } finally {
      copy.dispose();
    }
  }
}

/**
 * Term of the message that accompanies a copy. The copy may contain entries of later terms than the one in which it was asked for. A
 * message of that older term cannot carry them, because the receiver would have entries of a term that it has never reached. If this node
 * leads again, the message has its present term.
 *
 * @throws Error if the copy has entries of a later term and this node does not lead; the new leader sends a copy of its own
 */
function messageTerm(copyTerm: number, requestedTerm: number, leaderTerm: number | null): number {
  if (leaderTerm !== null) return leaderTerm;
  if (copyTerm > requestedTerm) throw new Error(`the copy is of term ${copyTerm}, but this node leads no more since term ${requestedTerm}`);
  return requestedTerm;
}

/**
 * Receives a snapshot from another node. The core is told only when the snapshot is complete, verified and durable (rules R10, R11). A
 * broken stream leaves nothing behind.
 *
 * @throws PeerReplyError if the copy is not for this node, does not fit on its disk, or differs from its description
 */
export async function receiveSnapshot(
  host: Pick<ReplicaHost, 'self' | 'replica' | 'onSnapshot'>,
  storage: StateStorage,
  stream: IncomingStream,
): Promise<void> {
  const { kind, group, message, sizeBytes } = unpackEnvelope(stream.meta).header as SnapshotStreamHeader;
  if (kind !== 'snapshot') throw new PeerReplyError('unknown-stream', `this node knows no stream of kind ${String(kind)}`);
  if (message.to !== host.self) throw new PeerReplyError('not-me', `the snapshot is for ${message.to}, this is ${host.self}`);
  if (host.replica(group) === null) throw new PeerReplyError('no-replica', `this node has no replica of group ${group} in service`);
  if (message.snapshot.term > message.term) {
    const { term, index } = message.snapshot;
    throw new PeerReplyError('of-a-later-term', `the copy is at ${term}:${index}, but was announced in term ${message.term}`);
  }
  host.replica(group)?.expectSnapshot(message.snapshot.index);
  const staged = await storage.stage(group, message.snapshot, stream.chunks, sizeBytes).catch((error: unknown) => {
    throw error instanceof SnapshotSpaceError ? new PeerReplyError('no-space', error.message) : error;
  });
  host.onSnapshot(group, message, staged);
}
