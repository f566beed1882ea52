/** A log in memory, for tests and the simulator. Any number of nodes may share one. */
import type { LogStore } from '../../../lib/contract/cluster.ts';
import type { LogPosition } from '../../../lib/contract/model.ts';
import { must } from '../../../lib/kernel/assert.ts';
import type { ServerIdentity } from '../server-identity.ts';
import { anchorRecord, LogReplacedError, succeeding } from '../succession.ts';
import {
  type AppendResult,
  type LogHead,
  type LogIdentity,
  type LogRecord,
  type MissingEntry,
  type NodeDescriptor,
  type NodeWithAge,
  type ExternalLog,
  type SnapshotDescriptor,
  type SnapshotWithAge,
  READ_BYTES,
  StoreUnreachableError,
} from '../types.ts';

/** Everything that the store keeps besides the records. It is replaced as a whole, never changed. */
interface SnapshotState {
  /** First index that was not trimmed. */
  readonly from: number;
  readonly parts: ReadonlyMap<string, Uint8Array>;
  readonly snapshots: readonly { readonly descriptor: SnapshotDescriptor; readonly atMs: number }[];
}

export class MemoryLog implements ExternalLog {
  readonly recordBytesMax = 4 * 1024 * 1024;
  #identity: LogIdentity | null = null;
  #isReplaced = false;
  #records: readonly LogRecord[] = [];
  #snapshotState: SnapshotState = { from: 0, parts: new Map(), snapshots: [] };
  /** State of `#snapshotState` when each record was appended. */
  #before: readonly SnapshotState[] = [];
  readonly #nodes = new Map<string, { readonly descriptor: NodeDescriptor; readonly atMs: number }>();
  #missing: readonly MissingEntry[] = [];
  readonly #monotonicMs: () => number;
  readonly #epoch: number;
  readonly server: ServerIdentity;

  constructor(monotonicMs: () => number, epoch = 0, server: ServerIdentity = { system: 'first', timeline: 1 }) {
    this.server = server;
    this.#monotonicMs = monotonicMs;
    this.#epoch = epoch;
  }

  /**
   * Copies the log without its newest records, as a standby may have it when it is promoted. The copy also lacks everything that was done
   * after the first missing record.
   *
   * @param moved for a copy by dump and restore: its system, and an epoch that no other copy has
   */
  copy(missing: number, moved?: { readonly system: string; readonly epoch: number }): MemoryLog {
    const { system, timeline = 0 } = this.server;
    const server = moved === undefined ? { system, timeline: timeline + 1 } : { system: moved.system, timeline: 1 };
    const copy = new MemoryLog(this.#monotonicMs, moved?.epoch ?? this.#epoch + 1, server);
    const retained = Math.max(1, this.#records.length - missing);
    copy.#identity = this.#identity;
    copy.#records = this.#records.slice(0, retained);
    copy.#snapshotState = this.#before[retained] ?? this.#snapshotState;
    copy.#before = this.#before.slice(0, retained);
    for (const [name, seen] of this.#nodes) copy.#nodes.set(name, seen);
    copy.#missing = this.#missing;
    return copy;
  }

  async identity(): Promise<LogIdentity | null> {
    return this.#identity;
  }

  async names(): Promise<readonly string[]> {
    return this.#identity === null ? [] : ['test'];
  }

  async create(identity: LogIdentity, anchor: LogPosition): Promise<'created' | 'exists'> {
    if (this.#identity !== null) return 'exists';
    this.#identity = identity;
    this.#records = [anchorRecord(anchor)];
    this.#before = [this.#snapshotState];
    return 'created';
  }

  /** Ends this log. @returns the one that has its name from now on */
  replace(identity: LogIdentity, anchor: LogPosition): MemoryLog {
    const successor = new MemoryLog(this.#monotonicMs, this.#epoch, this.server);
    void successor.create(succeeding(identity, must(this.#identity, 'only a log can be replaced')), anchor);
    this.#isReplaced = true;
    return successor;
  }

  /** Result of `head`, without a promise. */
  get last(): LogHead {
    const record = this.#records.at(-1);
    if (record === undefined) throw new StoreUnreachableError('there is no log here');
    return { term: record.term, index: record.last, writer: record.writer, epoch: this.#epoch, ...this.server };
  }

  async head(): Promise<LogHead> {
    if (this.#isReplaced) throw new LogReplacedError();
    return this.last;
  }

  async append(after: LogPosition, record: LogRecord): Promise<AppendResult> {
    if (record.body.byteLength > this.recordBytesMax)
      return { kind: 'refused', code: 'too-large', detail: `${record.body.byteLength} bytes` };
    const { term, index } = this.last;
    if (this.#isReplaced || after.index !== index || after.term !== term) return { kind: 'moved' };
    this.#records = [...this.#records, { ...record, body: record.body.slice() }];
    this.#before = [...this.#before, this.#snapshotState];
    return { kind: 'appended' };
  }

  async read(from: number, recordsMax: number): Promise<readonly LogRecord[]> {
    const start = this.#records.findIndex(({ last }) => last >= Math.max(from, this.#snapshotState.from));
    let bytes = 0;
    const records = start === -1 ? [] : this.#records.slice(start, start + recordsMax);
    return records.filter(({ body }, at) => (bytes += body.byteLength) <= READ_BYTES || at === 0);
  }

  /** All records of this history, trimmed ones included. Tests check nodes against them. */
  get everything(): readonly LogRecord[] {
    return this.#records;
  }

  /** Last index that was trimmed; 0 if none was. */
  get trimmedTo(): number {
    return Math.max(0, this.#snapshotState.from - 1);
  }

  async bytesAfter(index: number): Promise<number> {
    return this.#records.filter(({ first }) => first > index).reduce((sum, { body }) => sum + body.byteLength, 0);
  }

  async trim(snapshot: string): Promise<void> {
    const covered = this.#snapshotState.snapshots.find(({ descriptor }) => descriptor.id === snapshot)?.descriptor.position.index ?? 0;
    this.#snapshotState = { ...this.#snapshotState, from: Math.max(this.#snapshotState.from, Math.min(covered + 1, this.last.index)) };
  }

  async putPart(snapshot: string, part: number, bytes: Uint8Array): Promise<void> {
    this.#snapshotState = {
      ...this.#snapshotState,
      parts: new Map([...this.#snapshotState.parts, [`${snapshot} ${part}`, bytes.slice()]]),
    };
  }

  async part(snapshot: string, part: number): Promise<Uint8Array | null> {
    return this.#snapshotState.parts.get(`${snapshot} ${part}`) ?? null;
  }

  async putSnapshot(descriptor: SnapshotDescriptor): Promise<boolean> {
    const { parts, snapshots } = this.#snapshotState;
    for (let part = 0; part < descriptor.parts; part += 1) if (!parts.has(`${descriptor.id} ${part}`)) return false;
    const [record] = await this.read(descriptor.position.index, 1);
    if (record === undefined || record.first > descriptor.position.index || record.term !== descriptor.position.term) return false;
    const sorted = [...snapshots, { descriptor, atMs: this.#monotonicMs() }].toSorted(
      (a, b) => a.descriptor.position.index - b.descriptor.position.index,
    );
    this.#snapshotState = { ...this.#snapshotState, snapshots: sorted };
    return true;
  }

  async snapshots(): Promise<readonly SnapshotWithAge[]> {
    return this.#snapshotState.snapshots.map(({ descriptor, atMs }) => ({ ...descriptor, ageMs: this.#monotonicMs() - atMs }));
  }

  async dropSnapshot(id: string): Promise<void> {
    const { parts, snapshots } = this.#snapshotState;
    this.#snapshotState = {
      ...this.#snapshotState,
      parts: new Map([...parts].filter(([name]) => !name.startsWith(`${id} `))),
      snapshots: snapshots.filter(({ descriptor }) => descriptor.id !== id),
    };
  }

  async facts(): Promise<LogStore> {
    const { from, snapshots } = this.#snapshotState;
    return { name: 'memory', replicated: false, from, snapshotIndex: snapshots.at(-1)?.descriptor.position.index ?? null };
  }

  async announce(descriptor: NodeDescriptor): Promise<void> {
    this.#nodes.set(descriptor.name, { descriptor, atMs: this.#monotonicMs() });
  }

  async nodes(): Promise<readonly NodeWithAge[]> {
    return [...this.#nodes.keys()].toSorted().map((name) => {
      const { descriptor, atMs } = must(this.#nodes.get(name), 'a card has its name');
      return { ...descriptor, ageMs: this.#monotonicMs() - atMs };
    });
  }

  async forget(name: string): Promise<void> {
    this.#nodes.delete(name);
  }

  async noteMissing(entry: MissingEntry): Promise<void> {
    this.#missing = [...this.#missing.filter(({ node, term }) => node !== entry.node || term !== entry.term), entry];
  }

  async missing(): Promise<readonly MissingEntry[]> {
    return this.#missing;
  }

  async forgetMissing(node: string): Promise<void> {
    this.#missing = this.#missing.filter((entry) => entry.node !== node);
  }

  async close(): Promise<void> {
    // The log stays open, because other nodes may still use it.
  }
}
