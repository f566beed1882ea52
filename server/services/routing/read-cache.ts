/**
 * The read cache of one thread: single entries and whole namespaces, for every caller. It lies below authorization and the consistency
 * checks, and returns what the state would return at the position that it reports (docs/internals/adr/0043).
 *
 * Each lookup first catches up with the applied index. It invalidates the entries and namespaces that the new audit events name. A move,
 * a snapshot, and any doubt invalidate the whole group.
 */
import { getHeapStatistics } from 'node:v8';
import type { LogPosition } from '../../../lib/contract/model.ts';
import type { Engine, GroupView } from '../../engine/types.ts';
import type { ReadCacheUsage } from '../../libraries/metrics/api-metrics.ts';
import type { QueryResult, EntryRow, Query, QueryName, StateReadResult } from '../../state/types.ts';
import type { RenderedBody, SharedFindings } from '../call.ts';
import { entryJson, listJson, parseEntry, parseList } from './cached-rows.ts';
import { type Linked, RecencyList } from './recency-list.ts';
import { type Chain, TextStore, storedBytes } from './text-store.ts';

/** Largest share of the cache that one result may take. */
const ITEM_SHARE = 1 / 8;
/** Estimated heap memory of an item and of a bucket, besides their names. */
const ITEM_BYTES = 280;
const BUCKET_BYTES = 280;
/** The cache holds one item for this many bytes of the thread's heap limit, so that small items cannot exhaust a small heap. */
const HEAP_BYTES_PER_ITEM = 4096;
/** A text of this length gets a buffer of its own, which hits share. Copies of it would cost more than sending it. */
const SHARED_BYTES_MIN = 16 * 1024;
/** Share by which free blocks may take the cache's memory beyond its size. They pile up if large results replace small ones. */
const IDLE_SHARE = 1 / 8;
/** Estimated length of a row's JSON, besides its value. */
const ROW_BYTES = 300;
/** A lookup invalidates this many changes one by one, or one for every `ITEMS_PER_TOUCHED` items. Beyond that, clearing costs less. */
const TOUCHED_MIN = 4096;
const ITEMS_PER_TOUCHED = 4;
/** A full cache admits one miss in this many. Hot entries still get in, and a pass over cold ones does not evict them. */
const ADMIT_EVERY = 16;

export type CachedResult<N extends QueryName> = StateReadResult<N> & { readonly rendered?: RenderedBody | undefined };
type Source = Pick<Engine, 'identity' | 'read' | 'scan'>;
type View = Pick<GroupView, 'group' | 'appliedIndex' | 'condition'>;

/** The cached results of one namespace in one group. */
interface Bucket {
  readonly group: string;
  readonly namespace: string;
  /** By key. The empty key is that of the list. */
  readonly items: Map<string, Item>;
}

interface Item extends Linked<Item>, SharedFindings, Pick<StateReadResult<QueryName>, 'ownershipIndex' | 'guard'> {
  readonly bucket: Bucket;
  readonly key: string;
  /** The query of a list, of which one per namespace is cached; empty for an entry. */
  readonly variant: string;
  /** Null for the placeholder of a list that the reader thread works on. */
  readonly applied: LogPosition | null;
  /** Whether the entry, or the namespace of the list, exists. */
  readonly exists: boolean;
  /** Memory that it counts for. */
  readonly size: number;
  /** The body of the response; null for a placeholder and for an absent entry. */
  json: Chain | Buffer | null;
}

type CacheKey = Pick<Bucket, 'group' | 'namespace'> & Pick<Item, 'key' | 'variant'>;

/** The state up to which a group's changes have been invalidated. */
interface Checkpoint {
  readonly identity: ReturnType<Engine['identity']>;
  readonly index: number;
  /** Null if the term is unknown, which is only so directly after the group was cleared. */
  readonly position: LogPosition | null;
  /** The rules' epoch that reads need, at that position or later. Policies raise it without changing an entry. */
  readonly guard: number | undefined;
}

/** Copies a string. A slice would keep the whole URL of its request alive. */
function copyString(text: string): string {
  return JSON.parse(JSON.stringify(text)) as string;
}

export class ReadCache {
  readonly #engine: Source;
  readonly #bytesMax: number;
  readonly #itemsMax: number;
  readonly #buckets = new Map<string, Map<string, Bucket>>();
  readonly #recency = new RecencyList<Item>();
  readonly #checkpoints = new Map<string, Checkpoint>();
  /** Unfinished scans of lists, by group, applied index and query. */
  readonly #scans = new Map<string, { readonly identity: Checkpoint['identity']; readonly result: Promise<StateReadResult<QueryName>> }>();
  #texts: TextStore | null = null;
  #bytes = 0;
  #refusedCount = 0;
  #hits = 0;
  #misses = 0;

  /** @param bytesMax 0 turns the cache off */
  constructor(engine: Source, bytesMax: number, heapBytes: number = getHeapStatistics().heap_size_limit) {
    this.#engine = engine;
    this.#bytesMax = bytesMax;
    this.#itemsMax = Math.ceil(heapBytes / HEAP_BYTES_PER_ITEM);
  }

  usage(): ReadCacheUsage {
    return { hits: this.#hits, misses: this.#misses, items: this.#recency.size, bytes: this.#bytes, bytesMax: this.#bytesMax };
  }

  /** As `Engine.read`. @param view the group's view, taken in this turn */
  read<N extends QueryName>(view: View, query: Query<N>): CachedResult<N> {
    const { group } = view;
    if (query.type !== 'entry' || !this.#canServe(view)) return this.#engine.read(group, query);
    const { namespace, key } = query as Query<'entry'>;
    const checkpoint = this.#catchUp(view);
    const found = this.#find(group, namespace, key);
    if (found?.variant === '' && found.applied !== null) return this.#hit(found, found.applied, checkpoint);
    this.#misses += 1;
    const result = this.#engine.read(group, query);
    const row = result.data as EntryRow | null;
    if (!this.#shouldAdmit(view, result, row === null ? [] : [row], false)) return result;
    return this.#store({ group, namespace, key, variant: '' }, result, row !== null, row === null ? null : entryJson(group, row));
  }

  /** As `Engine.scan`. Only lists of current values that fit on one page are cached. */
  async scan<N extends QueryName>(view: View, query: Query<N>): Promise<CachedResult<N>> {
    const { group } = view;
    if (query.type === 'entry') return this.read(view, query);
    if (query.type !== 'entries' || view.condition !== 'ok') return this.#engine.scan(group, query);
    const { namespace, values, after, asOf } = query as Query<'entries'>;
    if (!values || after !== null || asOf !== null || !this.#canServe(view)) return this.#sharedScan(view, query);
    const checkpoint = this.#catchUp(view);
    const cacheKey = { group, namespace, key: '', variant: JSON.stringify(query) };
    const found = this.#find(group, namespace, '');
    if (found?.variant === cacheKey.variant && found.applied !== null) return this.#hit(found, found.applied, checkpoint);
    this.#misses += 1;
    // Changes that are invalidated during the scan remove this placeholder, and the result is then not stored.
    const placeholder = found?.applied === null ? found : this.#add(cacheKey, null, false, 0);
    const result = await this.#sharedScan(view, query);
    const { data } = result as StateReadResult<'entries'>;
    if (data.more || this.#find(group, namespace, '') !== placeholder) return result;
    // The placeholder of an earlier miss shows that the list is in demand.
    if (!this.#shouldAdmit(view, result, data.rows, placeholder === found)) return result;
    return this.#store(cacheKey, result, data.namespaceExists, listJson(group, data.rows));
  }

  /** Equal lists at one applied index share a scan. Otherwise the long polls that one change wakes would fill the reader thread. */
  async #sharedScan<N extends QueryName>({ group, appliedIndex }: View, query: Query<N>): Promise<StateReadResult<N>> {
    const name = JSON.stringify([group, appliedIndex, query]);
    const [running, identity] = [this.#scans.get(name), this.#engine.identity(group)];
    // A scan that began just after a snapshot may read the previous state file.
    if (running !== undefined && running.identity === identity) return running.result as Promise<StateReadResult<N>>;
    const result = this.#engine.scan(group, query).finally(() => this.#scans.delete(name));
    this.#scans.set(name, { identity, result });
    return result;
  }

  #canServe(view: View): boolean {
    return view.condition === 'ok' && this.#bytesMax > 0;
  }

  #find(group: string, namespace: string, key: string): Item | undefined {
    return this.#buckets.get(group)?.get(namespace)?.items.get(key);
  }

  /** A text in blocks is copied at once, because they may be reused before the response is sent. */
  #hit<N extends QueryName>(item: Item, readAt: LogPosition, checkpoint: Checkpoint): CachedResult<N> {
    this.#hits += 1;
    this.#recency.remove(item);
    this.#recency.add(item);
    const { json, ownershipIndex } = item;
    const position = readAt.index < checkpoint.index ? checkpoint.position : null;
    const applied = position ?? readAt;
    const guard = position === null ? item.guard : checkpoint.guard;
    if (json === null) return { applied, data: null, ownershipIndex, guard };
    const [text, bytes] = Buffer.isBuffer(json) ? [json, json.length] : [this.#blocks().read(json), json.bytes];
    const { group } = item.bucket;
    const data = (item.variant === '' ? parseEntry(group, text) : parseList(group, text, item.exists)) as QueryResult<N>;
    return { applied, data, ownershipIndex, guard, rendered: { text, bytes, findings: item } };
  }

  #hasRoom(size: number): boolean {
    return this.#bytes + size <= this.#bytesMax && this.#recency.size < this.#itemsMax;
  }

  #shouldAdmit(view: View, result: StateReadResult<QueryName>, rows: readonly EntryRow[], isHot: boolean): boolean {
    // Just after a snapshot, this thread may still read the previous state file.
    if (result.moved === true || result.applied.index < view.appliedIndex) return false;
    // An estimate, because a result that is refused need not be rendered.
    const size = rows.reduce((sum, { value = '' }) => sum + ROW_BYTES + value.length, ITEM_BYTES + ROW_BYTES);
    if (isHot || this.#hasRoom(size)) return true;
    this.#refusedCount = (this.#refusedCount + 1) % ADMIT_EVERY;
    return this.#refusedCount === 0;
  }

  #store<N extends QueryName>(cacheKey: CacheKey, result: StateReadResult<N>, exists: boolean, text: string | null): CachedResult<N> {
    const bytes = text === null ? 0 : Buffer.byteLength(text);
    const item = this.#add(cacheKey, result, exists, bytes);
    if (text === null) return result;
    if (item !== null) item.json = bytes < SHARED_BYTES_MIN ? this.#blocks().add(text, bytes) : Buffer.from(text);
    if (this.#bytes + (this.#texts?.idleBytes ?? 0) > this.#bytesMax * (1 + IDLE_SHARE)) this.#dropBlocks();
    const { applied, data, ownershipIndex, guard } = result;
    return { applied, data, ownershipIndex, guard, rendered: { text, bytes, findings: item ?? { unrestrictedBy: null } } };
  }

  /** Adds an item, and evicts others to make room for its text. @returns null if it is too large */
  #add(
    { group, namespace, key, variant }: CacheKey,
    result: StateReadResult<QueryName> | null,
    exists: boolean,
    bytes: number,
  ): Item | null {
    const size = ITEM_BYTES + 2 * (namespace.length + key.length + variant.length) + storedBytes(bytes);
    if (size > this.#bytesMax * ITEM_SHARE) return null;
    this.#drop(group, namespace, key);
    while (this.#recency.oldest !== null && !this.#hasRoom(size + BUCKET_BYTES)) this.#remove(this.#recency.oldest);
    const buckets = this.#buckets.get(group) ?? new Map<string, Bucket>();
    const bucket = buckets.get(namespace) ?? { group, namespace: copyString(namespace), items: new Map() };
    const { applied = null, ownershipIndex, guard } = result ?? {};
    const item: Item = {
      bucket,
      key: copyString(key),
      variant,
      applied,
      ownershipIndex,
      guard,
      exists,
      size,
      json: null,
      unrestrictedBy: null,
      older: null,
      newer: null,
    };
    this.#bytes += size + (bucket.items.size === 0 ? BUCKET_BYTES : 0);
    bucket.items.set(item.key, item);
    this.#buckets.set(group, buckets.set(bucket.namespace, bucket));
    this.#recency.add(item);
    return item;
  }

  #blocks(): TextStore {
    return (this.#texts ??= new TextStore(this.#bytesMax));
  }

  /** Returns the memory of the blocks to the system, which is only possible for all of them at once. */
  #dropBlocks(): void {
    for (let item = this.#recency.oldest; item !== null;) {
      const { newer, json } = item;
      if (json !== null && !Buffer.isBuffer(json)) this.#remove(item);
      item = newer;
    }
    this.#texts = null;
  }

  #remove(item: Item): void {
    const { bucket, key, json, size } = item;
    this.#recency.remove(item);
    if (json !== null && !Buffer.isBuffer(json)) this.#blocks().remove(json);
    bucket.items.delete(key);
    this.#bytes -= size + (bucket.items.size === 0 ? BUCKET_BYTES : 0);
    if (bucket.items.size === 0) this.#buckets.get(bucket.group)?.delete(bucket.namespace);
  }

  #drop(group: string, namespace: string, key: string): void {
    const item = this.#find(group, namespace, key);
    if (item !== undefined) this.#remove(item);
  }

  #dropBucket(bucket: Bucket | undefined): void {
    for (const item of bucket?.items.values() ?? []) this.#remove(item);
  }

  #catchUp({ group, appliedIndex: index }: View): Checkpoint {
    const before = this.#checkpoints.get(group);
    const identity = this.#engine.identity(group);
    const isSameState = before !== undefined && before.identity === identity;
    if (isSameState && before.index === index) return before;
    const rowsMax = Math.max(TOUCHED_MIN, Math.ceil(this.#recency.size / ITEMS_PER_TOUCHED));
    const touched =
      isSameState && before.index < index
        ? this.#engine.read(group, { type: 'touched', afterIndex: before.index, toIndex: index, rowsMax })
        : null;
    const position = touched?.data?.position ?? null;
    const buckets = this.#buckets.get(group);
    if (position === null) for (const bucket of buckets?.values() ?? []) this.#dropBucket(bucket);
    for (const { action, namespace, key } of touched?.data?.rows ?? []) {
      if (namespace === null) continue;
      if (action === 'namespace.deleted') this.#dropBucket(buckets?.get(namespace));
      this.#drop(group, namespace, '');
      if (key !== null) this.#drop(group, namespace, key);
    }
    const checkpoint = { identity, index, position, guard: touched?.guard };
    this.#checkpoints.set(group, checkpoint);
    return checkpoint;
  }
}
