/**
 * Puts copies of the state into the store, on the node that writes. They let the log be trimmed, and save new nodes from reading all of it.
 */
import type { LogPosition } from '../../lib/contract/model.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import type { CompareVerdict } from '../node/snapshots/compare-hashes.ts';
import type { OpenedState, StateStorage } from '../node/snapshots/state-storage.ts';
import type { Logger, Runtime } from '../node/runtime.ts';
import type { MemberInfo } from '../state/member-info.ts';
import type { StateMachine } from '../state/types.ts';
import { baseSnapshot, obsoleteSnapshots, trustedSnapshot } from './trimming.ts';
import { type ExternalLog, type SnapshotDescriptor, StoreUnreachableError } from './types.ts';
import type { ScrubbedLog } from '../node/snapshots/scrubber.ts';

/** Compresses the parts of snapshots. */
export interface Compression {
  pack(bytes: Uint8Array): Promise<Uint8Array>;
  unpack(bytes: Uint8Array): Promise<Uint8Array>;
}

export interface SnapshotLimits {
  /** Size of the log since the last snapshot at which the next one is made. If the state is larger, its size counts instead. */
  readonly logBytes: number;
  readonly ageMs: number;
  /** Time between two checks of what has to be done. */
  readonly pollMs: number;
}

export const SNAPSHOT_LIMITS: SnapshotLimits = { logBytes: 64 * 1024 * 1024, ageMs: 24 * 3600 * 1000, pollMs: 10_000 };

/** Time between two checks while a scrub waits for the store. */
const SCRUB_POLL_MS = 500;

/** Size of a part before compression. */
const PART_BYTES = 512 * 1024;

export interface SnapshotsOptions {
  /** Id of this run of the node, which is stored with its snapshots as their maker. */
  readonly self: string;
  readonly store: ExternalLog;
  readonly storage: Pick<StateStorage, 'copy'>;
  readonly compression: Compression;
  readonly limits: SnapshotLimits;
  readonly runtime: Runtime;
  readonly drawId: () => string;
  /** Returns this node's state while the node writes; otherwise null. */
  readonly machine: () => StateMachine | null;
  readonly verdict: () => CompareVerdict | null;
  /** Has the replicas compared at once. @returns false if comparisons are turned off */
  readonly compareNow: () => boolean;
  readonly proposeMarker: () => void;
  /** Returns all nodes; empty while they are unknown. */
  readonly members: () => readonly MemberInfo[];
  readonly logger: Logger;
}

export class Snapshots implements ScrubbedLog {
  readonly #options: SnapshotsOptions;
  #polledMs: number;
  #isBusy = false;
  #snapshotCount = 0;
  /** Scrub index up to which the store was found clean. */
  #scrubbedIndex = 0;
  #scrubWaitReason = '';

  constructor(options: SnapshotsOptions) {
    this.#options = options;
    this.#polledMs = options.runtime.monotonicMs();
  }

  get made(): number {
    return this.#snapshotCount;
  }

  tick(): void {
    const { runtime, limits, machine } = this.#options;
    const state = this.#isBusy ? null : machine();
    if (state === null) return;
    const isUrgent = state.encryption().scrubIndex > this.#scrubbedIndex && this.#scrubWaitReason === '';
    if (runtime.monotonicMs() < this.#polledMs + (isUrgent ? SCRUB_POLL_MS : limits.pollMs)) return;
    this.#polledMs = runtime.monotonicMs();
    void this.#poll();
  }

  /** Only observes the store: the node that writes does the work. */
  async dropThrough(_group: string, index: number): Promise<string | null> {
    try {
      if (await this.#isCleanThrough(index)) return null;
      return this.#scrubWaitReason || 'the external log to be trimmed, which needs a new snapshot that a second node has confirmed';
    } catch (error) {
      if (error instanceof StoreUnreachableError) return 'the log store to respond';
      throw error;
    }
  }

  /** The files of the store are out of reach. */
  erase(): Promise<void> {
    return Promise.resolve();
  }

  async #isCleanThrough(index: number): Promise<boolean> {
    const { store } = this.#options;
    const [first] = await store.read(1, 1);
    return first !== undefined && first.first > index && (await store.snapshots()).every(({ position }) => position.index >= index);
  }

  /** Takes the next step towards a snapshot after the scrub index, behind which the usual rule trims the log. */
  async #scrub(newest: SnapshotDescriptor | undefined, trusted: SnapshotDescriptor | null, verdict: CompareVerdict | null): Promise<void> {
    const { self, machine, members, compareNow, proposeMarker } = this.#options;
    const { scrubIndex = 0 } = machine()?.encryption() ?? {};
    this.#scrubWaitReason = '';
    if (scrubIndex <= this.#scrubbedIndex) return;
    const newestIndex = newest?.position.index ?? 0;
    if (await this.#isCleanThrough(scrubIndex)) this.#scrubbedIndex = scrubIndex;
    else if (newestIndex > scrubIndex && newest?.maker === self && newest !== trusted && members().length !== 1) {
      const result = verdict !== null && verdict.index >= newestIndex ? verdict.kind : null;
      if (result === 'differ') this.#scrubWaitReason = 'a comparison that confirms the snapshot: the replicas differ';
      else if (!compareNow()) this.#scrubWaitReason = 'a comparison of the replicas, which compare-interval 0 turns off';
      // A node that switches to its scrubbed state during a comparison takes no part in it.
      else if (result === 'equal') this.#scrubWaitReason = 'another comparison, because the last one left out the maker of the snapshot';
    } else if ((machine()?.applied().index ?? 0) > Math.max(scrubIndex, newestIndex)) await this.#makeSnapshot();
    // The last record always stays, so the log has to grow first.
    else proposeMarker();
  }

  async #poll(): Promise<void> {
    const { logger, store } = this.#options;
    this.#isBusy = true;
    try {
      if (await this.#isDue()) await this.#makeSnapshot();
      const snapshots = await store.snapshots();
      const verdict = this.#options.verdict();
      const trusted = trustedSnapshot(snapshots, verdict, this.#options.members());
      if (trusted !== null) await store.trim(trusted.id);
      const [first] = await store.read(1, 1);
      for (const { id } of obsoleteSnapshots(snapshots, first?.first ?? 1)) await store.dropSnapshot(id);
      await this.#scrub(snapshots.at(-1), trusted, verdict);
    } catch (error) {
      this.#scrubWaitReason = 'a snapshot in the log store, whose last attempt failed';
      // The next check tries again. Until then the log keeps everything.
      logger(error instanceof StoreUnreachableError ? 'debug' : 'warn', 'snapshot-not-made', { error: String(error) });
    }
    this.#isBusy = false;
  }

  async #isDue(): Promise<boolean> {
    const { store, machine, limits } = this.#options;
    const newest = (await store.snapshots()).at(-1);
    const state = machine();
    if (state === null || state.applied().index <= (newest?.position.index ?? 0)) return false;
    if (newest !== undefined && newest.ageMs >= limits.ageMs) return true;
    return (await store.bytesAfter(newest?.position.index ?? 0)) >= Math.max(limits.logBytes, state.sizeBytes());
  }

  async #makeSnapshot(): Promise<void> {
    const { store, storage, compression, drawId, self, logger } = this.#options;
    const copy = await storage.copy(DEFAULT_GROUP);
    try {
      const descriptor = await uploadSnapshot(store, compression, {
        position: copy.position,
        chunks: copy.chunks(),
        maker: self,
        suffix: drawId(),
      });
      // The store may have another history by now.
      if (!(await store.putSnapshot(descriptor))) return;
      this.#snapshotCount += 1;
      logger('info', 'snapshot-made', { index: descriptor.position.index, bytes: descriptor.bytes, parts: descriptor.parts });
    } finally {
      copy.dispose();
    }
  }
}

/**
 * Puts a copy of a state into the store, in parts. It is valid once the caller has stored the descriptor.
 *
 * @param suffix random text that distinguishes copies of the same position
 */
export async function uploadSnapshot(
  store: ExternalLog,
  compression: Pick<Compression, 'pack'>,
  {
    position,
    chunks,
    maker,
    suffix,
  }: { readonly position: LogPosition; readonly chunks: AsyncIterable<Uint8Array>; readonly maker: string; readonly suffix: string },
): Promise<SnapshotDescriptor> {
  const id = `${position.term}-${position.index}-${suffix}`;
  let [parts, bytes] = [0, 0];
  for await (const part of inParts(chunks, PART_BYTES)) {
    const packed = await compression.pack(part);
    await store.putPart(id, parts, packed);
    parts += 1;
    bytes += packed.byteLength;
  }
  return { id, position, maker, parts, bytes };
}

/**
 * Installs the snapshot that the log continues, in place of a state that is older than the log.
 *
 * @param logFrom first entry of the log
 * @throws Error if there is no such snapshot, or it is damaged
 */
export async function installSnapshot(
  store: ExternalLog,
  storage: StateStorage,
  compression: Compression,
  oldState: OpenedState,
  logFrom: number,
): Promise<OpenedState> {
  const base = baseSnapshot(await store.snapshots(), logFrom);
  if (base === null) throw new Error(`the log begins at ${logFrom}, and no snapshot leads there`);
  const staged = await storage.stage(DEFAULT_GROUP, base.position, partsOf(store, compression, base));
  return storage.install(DEFAULT_GROUP, staged, oldState);
}

async function* partsOf(store: ExternalLog, compression: Compression, { id, parts }: SnapshotDescriptor): AsyncIterable<Uint8Array> {
  for (let part = 0; part < parts; part += 1) {
    const packed = await store.part(id, part);
    if (packed === null) throw new StoreUnreachableError(`part ${part} of snapshot ${id} is not there`);
    yield await compression.unpack(packed);
  }
}

/** Regroups the bytes into parts of about the same size. */
async function* inParts(chunks: AsyncIterable<Uint8Array>, partBytes: number): AsyncIterable<Uint8Array> {
  let pendingChunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of chunks) {
    pendingChunks.push(chunk.slice());
    bytes += chunk.byteLength;
    if (bytes < partBytes) continue;
    yield Buffer.concat(pendingChunks);
    [pendingChunks, bytes] = [[], 0];
  }
  if (bytes > 0) yield Buffer.concat(pendingChunks);
}
