/**
 * Keeps the log of a cluster in etcd 3.4 or later. Keys in its folder, which `named-log.ts` determines:
 *
 *     log    identity                                at       term and index of the last entry, which every append compares
 *     end    the last record, without its body       r/LAST   each record, by its last index
 *     c/ID   snapshot descriptors                      s/ID/PART   parts of snapshots           n/NODE   node descriptors
 *     lost/NODE/TERM   notes on missing entries
 *
 * Neither watches nor leases are used.
 */
import type { LogStore } from '../../../lib/contract/cluster.ts';
import type { LogPosition } from '../../../lib/contract/model.ts';
import type { WallMs } from '../../clock/clock.ts';
import { formatPosition } from '../log-regression.ts';
import { anchorRecord } from '../succession.ts';
import {
  type AppendResult,
  type LogHead,
  type LogIdentity,
  type LogRecord,
  type MissingEntry,
  type NodeDescriptor,
  type NodeWithAge,
  type ManagedLog,
  type SnapshotDescriptor,
  type SnapshotWithAge,
  READ_BYTES,
  StoreUnreachableError,
} from '../types.ts';
import { type Change, type Condition, EtcdClient, type EtcdOptions } from './etcd-client.ts';
import { RefusedCallError, ResponseTooLargeError, STATUS, UnansweredCallError } from './grpc.ts';
import { NamedLog } from './named-log.ts';

export interface EtcdLogOptions extends EtcdOptions {
  /** Name of the cluster. One etcd may keep the logs of several. */
  readonly name: string;
  readonly wallMs: () => WallMs;
}

/** Head of a record: a line of JSON before the body. */
interface RecordHead extends Omit<LogRecord, 'body'> {
  /** Total size of all bodies up to this record, trimmed ones included. */
  readonly total: number;
}

const INDEX_DIGITS = 14;
/** Generous estimate of what key and head add to a record in a response. */
const HEAD_BYTES = 512;
const LINE_END = 0x0a;

function keyOf(index: number): string {
  return index.toString(16).padStart(INDEX_DIGITS, '0');
}

export class EtcdLog implements ManagedLog {
  /** Largest record. By default etcd accepts requests of up to 1.5 MiB. */
  readonly recordBytesMax = 1_400 * 1024;
  readonly #client: EtcdClient;
  readonly #named: NamedLog;
  readonly #wallMs: () => WallMs;
  /** Head of the last record that this process has appended. */
  #lastAppended: RecordHead | null = null;
  /** Why etcd refused the last renewal of this node's descriptor. An idle node learns of a full quota or a lost permission this way. */
  #refusal: string | undefined;
  /** Number of records that probably fit in one read, judging by the last ones. */
  #fittingRecords = Infinity;

  constructor({ name, wallMs, ...options }: EtcdLogOptions) {
    this.#client = new EtcdClient(options, `confman/${name}/at`);
    this.#named = new NamedLog(this.#client, name);
    this.#wallMs = wallMs;
  }

  get #prefix(): string {
    return this.#named.prefix;
  }

  #transact(conditions: readonly Condition[], changes: readonly Change[]): Promise<boolean> {
    return this.#request(() => this.#named.transact(conditions, changes));
  }

  async #request<T>(send: (client: EtcdClient) => Promise<T>): Promise<T> {
    try {
      return await send(this.#client);
    } catch (error) {
      if (error instanceof RefusedCallError || error instanceof UnansweredCallError)
        throw new StoreUnreachableError(error.message, { cause: error });
      throw error;
    }
  }

  // ------------------------------------------------------------------------------------------------------- the log

  identity(): Promise<LogIdentity | null> {
    return this.#request(() => this.#named.follow());
  }

  names(): Promise<readonly string[]> {
    return this.#request(async (client) => {
      const names: string[] = [];
      try {
        // `0` follows `/`, so each call skips all keys of one log.
        for (let key = 'confman/'; ; key = `confman/${names.at(-1)}0`) {
          const [first] = await client.range({ key, end: 'confman0', limit: 1, keysOnly: true });
          const name = first?.key.split('/')[1];
          if (name === undefined) return names;
          names.push(name);
        }
      } catch (error) {
        if (error instanceof RefusedCallError && error.message.includes('permission denied')) return [];
        throw error;
      }
    });
  }

  async create(identity: LogIdentity, anchor: LogPosition): Promise<'created' | 'exists'> {
    return (await this.#request(() => this.#named.create(identity, (prefix) => firstChanges(prefix, anchor)))) ? 'created' : 'exists';
  }

  replace(identity: LogIdentity, anchor: LogPosition): Promise<boolean> {
    return this.#request(() => this.#named.replace(identity, (prefix) => firstChanges(prefix, anchor)));
  }

  deleteReplaced(): Promise<boolean> {
    return this.#request(() => this.#named.deleteReplaced());
  }

  deleteAll(): Promise<boolean> {
    return this.#request(() => this.#named.deleteAll());
  }

  #endsAt(position: LogPosition): Condition {
    return { key: `${this.#prefix}at`, is: formatPosition(position) };
  }

  async #readLastHead(): Promise<RecordHead> {
    return JSON.parse((await this.#named.readEnd()).toString()) as RecordHead;
  }

  async head(): Promise<LogHead> {
    const { term, last, writer } = await this.#request(() => this.#readLastHead());
    // `epoch` never changes: whichever member responds has everything that was acknowledged.
    return { term, index: last, writer, epoch: 0, refusal: this.#refusal };
  }

  async append(after: LogPosition, record: LogRecord): Promise<AppendResult> {
    const { byteLength } = record.body;
    if (byteLength > this.recordBytesMax) return { kind: 'refused', code: 'too-large', detail: `${byteLength} bytes` };
    try {
      const end = this.#lastAppended !== null && endsAt(this.#lastAppended, after) ? this.#lastAppended : await this.#readLastHead();
      if (!endsAt(end, after)) return { kind: 'moved' };
      const total = end.total + byteLength;
      if (!(await this.#named.transact([this.#endsAt(after)], appendChanges(this.#prefix, record, total)))) return { kind: 'moved' };
      const { first, last, term, writer } = record;
      this.#lastAppended = { first, last, term, writer, total };
      return { kind: 'appended' };
    } catch (error) {
      const outcome = outcomeOfError(error);
      if (outcome.kind !== 'refused' || outcome.code !== 'full') return outcome;
      // etcd may apply the transaction that exceeds its quota, and still return the error.
      const end = await this.#readLastHead().catch(() => null);
      return end !== null && endsAt(end, after) ? outcome : { kind: 'unknown', detail: outcome.detail };
    }
  }

  async #readRecords(from: number, limit: number): Promise<readonly { readonly head: RecordHead; readonly body: Buffer }[]> {
    const bytesMax = limit > 1 ? READ_BYTES : undefined;
    const found = await this.#request((client) =>
      client.range({ key: `${this.#prefix}r/${keyOf(from)}`, end: `${this.#prefix}r0`, limit, bytesMax }),
    );
    return found.map(({ value }) => {
      const end = value.indexOf(LINE_END);
      return { head: JSON.parse(value.subarray(0, end).toString()) as RecordHead, body: value.subarray(end + 1) };
    });
  }

  async read(from: number, recordsMax: number): Promise<readonly LogRecord[]> {
    const limit = Math.min(recordsMax, this.#fittingRecords);
    try {
      const found = await this.#readRecords(from, limit);
      const largest = Math.max(0, ...found.map(({ body }) => body.byteLength + HEAD_BYTES));
      // A few small records say little about the next ones, and etcd builds a whole response before it can be cancelled.
      if (largest > 0 && recordsMax > 1) this.#fittingRecords = Math.max(1, Math.min(2 * limit, Math.floor(READ_BYTES / largest)));
      return found.map(({ head: { first, last, term, writer }, body }) => ({ first, last, term, writer, body }));
    } catch (error) {
      if (!(error instanceof ResponseTooLargeError)) throw error;
      this.#fittingRecords = Math.max(1, Math.floor(limit * Math.min(1 / 2, READ_BYTES / error.bytes)));
      return this.read(from, recordsMax);
    }
  }

  async bytesAfter(index: number): Promise<number> {
    const end = await this.#request(() => this.#readLastHead());
    if (index >= end.last) return 0;
    const [next] = await this.#readRecords(index + 1, 1);
    if (next === undefined) return 0;
    // The next record may contain the entry at `index`. Then it is not counted.
    return end.total - next.head.total + (next.head.first > index ? next.body.byteLength : 0);
  }

  async trim(snapshot: string): Promise<void> {
    const [descriptor, end] = [
      await this.#request((client) => client.get(`${this.#prefix}c/${snapshot}`)),
      await this.#request(() => this.#readLastHead()),
    ];
    if (descriptor === null) return;
    const { position } = JSON.parse(descriptor.toString()) as SnapshotDescriptor;
    const last = Math.min(position.index, end.last - 1);
    await this.#transact(
      // Checks that snapshot and log are still there: etcd may have been restored from a backup since they were read.
      [
        { key: `${this.#prefix}c/${snapshot}`, exists: true },
        { key: `${this.#prefix}r/${keyOf(end.last)}`, exists: true },
      ],
      [{ remove: `${this.#prefix}r/`, end: `${this.#prefix}r/${keyOf(last + 1)}` }],
    );
  }

  // ------------------------------------------------------------------------------------------------------- snapshots

  #partKey(snapshot: string, part: number): string {
    return `${this.#prefix}s/${snapshot}/${keyOf(part)}`;
  }

  /** Removes the parts of interrupted uploads. If one is still running, `putSnapshot` refuses its descriptor. */
  async #dropStrayParts(): Promise<void> {
    const folder = `${this.#prefix}s/`;
    const parts = await this.#request((client) => client.range({ key: folder, end: `${this.#prefix}s0`, keysOnly: true }));
    for (const id of new Set(parts.map(({ key }) => key.slice(folder.length, key.lastIndexOf('/')))))
      await this.#transact([{ key: `${this.#prefix}c/${id}`, exists: false }], [{ remove: `${folder}${id}/`, end: `${folder}${id}0` }]);
  }

  async putPart(snapshot: string, part: number, bytes: Uint8Array): Promise<void> {
    if (part === 0) await this.#dropStrayParts();
    await this.#transact([], [{ put: this.#partKey(snapshot, part), value: bytes }]);
  }

  part(snapshot: string, part: number): Promise<Uint8Array | null> {
    return this.#request((client) => client.get(this.#partKey(snapshot, part)));
  }

  putSnapshot(descriptor: SnapshotDescriptor): Promise<boolean> {
    return this.#addSnapshot(descriptor, [], []);
  }

  async finish(snapshot: SnapshotDescriptor, record: LogRecord): Promise<boolean> {
    const { total } = await this.#request(() => this.#readLastHead());
    const changes = appendChanges(this.#prefix, record, total + record.body.byteLength);
    return this.#addSnapshot(snapshot, [this.#endsAt(snapshot.position)], changes);
  }

  async #addSnapshot(descriptor: SnapshotDescriptor, conditions: readonly Condition[], changes: readonly Change[]): Promise<boolean> {
    const { id, position, parts } = descriptor;
    const [record] = await this.#readRecords(position.index, 1);
    if (record === undefined || record.head.first > position.index || record.head.term !== position.term) return false;
    const found = await this.#request((client) =>
      client.range({ key: `${this.#prefix}s/${id}/`, end: `${this.#prefix}s/${id}0`, keysOnly: true }),
    );
    if (found.length !== parts) return false;
    return this.#transact(
      [{ key: `${this.#prefix}r/${keyOf(record.head.last)}`, exists: true }, { key: this.#partKey(id, 0), exists: true }, ...conditions],
      [{ put: `${this.#prefix}c/${id}`, value: JSON.stringify({ ...descriptor, madeMs: this.#wallMs() }) }, ...changes],
    );
  }

  async snapshots(): Promise<readonly SnapshotWithAge[]> {
    const found = await this.#readDescriptors<SnapshotDescriptor & { readonly madeMs: number }>('c');
    return found
      .map(({ madeMs, ...descriptor }) => ({ ...descriptor, ageMs: this.#ageMs(madeMs) }))
      .toSorted((a, b) => a.position.index - b.position.index);
  }

  async dropSnapshot(id: string): Promise<void> {
    await this.#transact([], [{ remove: `${this.#prefix}c/${id}` }, { remove: `${this.#prefix}s/${id}/`, end: `${this.#prefix}s/${id}0` }]);
  }

  // ------------------------------------------------------------------------------------------------------- nodes

  /** Age of a descriptor by the clocks of the nodes, because etcd does not expose a clock. */
  #ageMs(wallMs: WallMs): number {
    return Math.max(0, this.#wallMs() - wallMs);
  }

  async #readDescriptors<T>(kind: 'c' | 'n' | 'lost'): Promise<readonly T[]> {
    const found = await this.#request((client) => client.range({ key: `${this.#prefix}${kind}/`, end: `${this.#prefix}${kind}0` }));
    return found.map(({ value }) => JSON.parse(value.toString()) as T);
  }

  async facts(): Promise<LogStore> {
    const { version, members } = await this.#request((client) => client.clusterInfo());
    const [[first], snapshots] = [await this.#readRecords(0, 1), await this.snapshots()];
    const { format } = this.#named;
    return {
      name: `etcd ${version}`,
      replicated: (members ?? 0) > 1,
      ...(members === null ? { membersHidden: true } : {}),
      ...(format === undefined ? {} : { format }),
      from: first?.head.first ?? 0,
      snapshotIndex: snapshots.at(-1)?.position.index ?? null,
    };
  }

  async announce(descriptor: NodeDescriptor): Promise<void> {
    const value = JSON.stringify({ ...descriptor, seenMs: this.#wallMs() });
    await this.#request(async () => {
      try {
        await this.#named.transact([], [{ put: `${this.#prefix}n/${descriptor.name}`, value }]);
        this.#refusal = undefined;
      } catch (error) {
        const outcome = outcomeOfError(error);
        if (outcome.kind === 'refused') this.#refusal = outcome.detail;
        throw error;
      }
    });
  }

  async nodes(): Promise<readonly NodeWithAge[]> {
    const found = await this.#readDescriptors<NodeDescriptor & { readonly seenMs: number }>('n');
    return found.map(({ seenMs, ...descriptor }) => ({ ...descriptor, ageMs: this.#ageMs(seenMs) }));
  }

  async forget(name: string): Promise<void> {
    await this.#transact([], [{ remove: `${this.#prefix}n/${name}` }]);
  }

  async noteMissing(entry: MissingEntry): Promise<void> {
    const put = `${this.#prefix}lost/${entry.node}/${entry.term}`;
    await this.#transact([], [{ put, value: JSON.stringify(entry) }]);
  }

  async missing(): Promise<readonly MissingEntry[]> {
    return this.#readDescriptors<MissingEntry>('lost');
  }

  async forgetMissing(node: string): Promise<void> {
    const key = `${this.#prefix}lost/${node}`;
    await this.#transact([], [{ remove: `${key}/`, end: `${key}0` }]);
  }

  async close(): Promise<void> {
    this.#client.close();
  }
}

function appendChanges(prefix: string, { body, ...rest }: LogRecord, total: number): readonly Change[] {
  const head = JSON.stringify({ ...rest, total } satisfies RecordHead);
  return [
    { put: `${prefix}r/${keyOf(rest.last)}`, value: Buffer.concat([Buffer.from(`${head}\n`), body]) },
    { put: `${prefix}end`, value: head },
    { put: `${prefix}at`, value: formatPosition({ term: rest.term, index: rest.last }) },
  ];
}

function firstChanges(prefix: string, anchor: LogPosition): readonly Change[] {
  const record = anchorRecord(anchor);
  return appendChanges(prefix, record, record.body.byteLength);
}

function endsAt({ last, term }: RecordHead, { index, term: expected }: LogPosition): boolean {
  return last === index && term === expected;
}

/** Converts the error of an append into its outcome. */
function outcomeOfError(error: unknown): AppendResult {
  const detail = error instanceof Error ? error.message : String(error);
  if (!(error instanceof RefusedCallError)) return { kind: 'unknown', detail };
  if (/request is too large|larger than max/.test(detail)) return { kind: 'refused', code: 'too-large', detail };
  if (error.status === STATUS.permissionDenied || error.status === STATUS.invalidArgument)
    return { kind: 'refused', code: 'forbidden', detail };
  if (error.status === STATUS.resourceExhausted && detail.includes('space')) return { kind: 'refused', code: 'full', detail };
  return { kind: 'unknown', detail };
}
