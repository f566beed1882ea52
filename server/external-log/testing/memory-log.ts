/** A log in memory, for tests and the simulator. Any number of nodes may share one. */
import type { LogStore } from '../../../lib/contract/cluster.ts';
import type { LogPosition } from '../../../lib/contract/model.ts';
import { must } from '../../../lib/kernel/assert.ts';
import { encodeRecord } from '../record.ts';
import {
  type Append,
  type LogHead,
  type LogIdentity,
  type LogRecord,
  type NodeDescriptor,
  type NodeSeen,
  type ExternalLog,
  type SnapshotDescriptor,
  type SnapshotSeen,
  StoreUnreachableError,
} from '../types.ts';

/** Everything that the store keeps besides the records. It is replaced as a whole, never changed. */
interface Beside {
  /** First index that was not trimmed. */
  readonly from: number;
  readonly parts: ReadonlyMap<string, Uint8Array>;
  readonly snapshots: readonly { readonly card: SnapshotDescriptor; readonly atMs: number }[];
}

export class MemoryLog implements ExternalLog {
  readonly recordBytesMax = 4 * 1024 * 1024;
  #identity: LogIdentity | null = null;
  #records: readonly LogRecord[] = [];
  #beside: Beside = { from: 0, parts: new Map(), snapshots: [] };
  /** State of `#beside` when each record was appended. */
  #before: readonly Beside[] = [];
  readonly #cards = new Map<string, { readonly card: NodeDescriptor; readonly atMs: number }>();
  readonly #monotonicMs: () => number;
  readonly #epoch: number;

  constructor(monotonicMs: () => number, epoch = 0) {
    this.#monotonicMs = monotonicMs;
    this.#epoch = epoch;
  }

  /**
   * Copies the log without its newest records, as a standby may have it when it is promoted. The copy also lacks everything that was done
   * after the first missing record.
   */
  copy(missing: number): MemoryLog {
    const copy = new MemoryLog(this.#monotonicMs, this.#epoch + 1);
    const kept = Math.max(1, this.#records.length - missing);
    copy.#identity = this.#identity;
    copy.#records = this.#records.slice(0, kept);
    copy.#beside = this.#before[kept] ?? this.#beside;
    copy.#before = this.#before.slice(0, kept);
    for (const [name, seen] of this.#cards) copy.#cards.set(name, seen);
    return copy;
  }

  async identity(): Promise<LogIdentity | null> {
    return this.#identity;
  }

  async create(identity: LogIdentity, anchor: LogPosition): Promise<'created' | 'exists'> {
    if (this.#identity !== null) return 'exists';
    this.#identity = identity;
    this.#records = [encodeRecord({ term: 0, index: anchor.index - 1 }, anchor.term, '', [new Uint8Array(0)])];
    this.#before = [this.#beside];
    return 'created';
  }

  /** Result of `head`, without a promise. */
  get last(): LogHead {
    const record = this.#records.at(-1);
    if (record === undefined) throw new StoreUnreachableError('there is no log here');
    return { term: record.term, index: record.last, writer: record.writer, epoch: this.#epoch };
  }

  async head(): Promise<LogHead> {
    return this.last;
  }

  async append(after: LogPosition, record: LogRecord): Promise<Append> {
    if (record.body.byteLength > this.recordBytesMax)
      return { kind: 'refused', code: 'too-large', detail: `${record.body.byteLength} bytes` };
    const { term, index } = this.last;
    if (after.index !== index || after.term !== term) return { kind: 'moved' };
    this.#records = [...this.#records, { ...record, body: record.body.slice() }];
    this.#before = [...this.#before, this.#beside];
    return { kind: 'appended' };
  }

  async read(from: number, recordsMax: number): Promise<readonly LogRecord[]> {
    const place = this.#records.findIndex(({ last }) => last >= Math.max(from, this.#beside.from));
    return place === -1 ? [] : this.#records.slice(place, place + recordsMax);
  }

  /** All records of this history, trimmed ones included. Tests check nodes against them. */
  get everything(): readonly LogRecord[] {
    return this.#records;
  }

  /** Last index that was trimmed; 0 if none was. */
  get trimmedTo(): number {
    return Math.max(0, this.#beside.from - 1);
  }

  async bytesBehind(index: number): Promise<number> {
    return this.#records.filter(({ first }) => first > index).reduce((sum, { body }) => sum + body.byteLength, 0);
  }

  async trim(snapshot: string): Promise<void> {
    const covered = this.#beside.snapshots.find(({ card }) => card.id === snapshot)?.card.position.index ?? 0;
    this.#beside = { ...this.#beside, from: Math.max(this.#beside.from, Math.min(covered + 1, this.last.index)) };
  }

  async putPart(snapshot: string, part: number, bytes: Uint8Array): Promise<void> {
    this.#beside = { ...this.#beside, parts: new Map([...this.#beside.parts, [`${snapshot} ${part}`, bytes.slice()]]) };
  }

  async part(snapshot: string, part: number): Promise<Uint8Array | null> {
    return this.#beside.parts.get(`${snapshot} ${part}`) ?? null;
  }

  async putSnapshot(card: SnapshotDescriptor): Promise<boolean> {
    const { parts, snapshots } = this.#beside;
    for (let part = 0; part < card.parts; part += 1) if (!parts.has(`${card.id} ${part}`)) return false;
    const [record] = await this.read(card.position.index, 1);
    if (record === undefined || record.first > card.position.index || record.term !== card.position.term) return false;
    const sorted = [...snapshots, { card, atMs: this.#monotonicMs() }].toSorted((a, b) => a.card.position.index - b.card.position.index);
    this.#beside = { ...this.#beside, snapshots: sorted };
    return true;
  }

  async snapshots(): Promise<readonly SnapshotSeen[]> {
    return this.#beside.snapshots.map(({ card, atMs }) => ({ ...card, ageMs: this.#monotonicMs() - atMs }));
  }

  async dropSnapshot(id: string): Promise<void> {
    const { parts, snapshots } = this.#beside;
    this.#beside = {
      ...this.#beside,
      parts: new Map([...parts].filter(([name]) => !name.startsWith(`${id} `))),
      snapshots: snapshots.filter(({ card }) => card.id !== id),
    };
  }

  async facts(): Promise<LogStore> {
    const { from, snapshots } = this.#beside;
    return { name: 'memory', replicated: false, from, snapshotIndex: snapshots.at(-1)?.card.position.index ?? null };
  }

  async announce(card: NodeDescriptor): Promise<void> {
    this.#cards.set(card.name, { card, atMs: this.#monotonicMs() });
  }

  async nodes(): Promise<readonly NodeSeen[]> {
    return [...this.#cards.keys()].toSorted().map((name) => {
      const { card, atMs } = must(this.#cards.get(name), 'a card has its name');
      return { ...card, ageMs: this.#monotonicMs() - atMs };
    });
  }

  async forget(name: string): Promise<void> {
    this.#cards.delete(name);
  }

  async close(): Promise<void> {
    // The log stays open, because other nodes may still use it.
  }
}
