/**
 * Lets the requests for one state of a layer share its rows, and those for one response share its bytes. Each request still reads the
 * position of the layer as its token demands, and passes the gate for restricted values.
 */
import { hash } from 'node:crypto';
import { LRUCache } from 'lru-cache';
import type { LogPosition } from '../../../lib/contract/model.ts';
import { historyOf } from '../../consistency/token-check.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { type Layer, type LayerFilter, withMinVersion, readLayer } from '../../services/lists/read-layer.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import type { EntryRow } from '../../state/types.ts';
import type { ResolvedDocument } from '../entries/resolved-document.ts';

const MIB = 1024 * 1024;
/** An item counts for at most `ITEM_BYTES_MAX`, so that the largest ones, whose copies would cost most, are shared too. */
const [CACHE_BYTES_MAX, ITEM_BYTES_MAX] = [48 * MIB, 12 * MIB];
const CACHE_TTL_MS = 10_000;
/** Estimated size of a row or an item, besides its texts. */
const OVERHEAD_BYTES = 300;
/** A layer is read again if checking it would take more audit events than this, or than it has rows. */
const AUDIT_EVENTS_MIN = 1000;

/** The rows of a layer with all their values. */
interface CachedLayer {
  readonly id: number;
  readonly group: string;
  readonly guard: number;
  readonly exists: boolean;
  readonly rows: readonly EntryRow[];
  /** The latest position at which the layer is known to have these rows. */
  applied: LogPosition;
}

export interface SharedLayer extends Layer {
  /** Layers with the same id have the same rows, apart from omitted values. Absent if the layer is not shared. */
  readonly id?: number;
  /** A digest of the keys whose values are omitted. */
  readonly omitted?: string | undefined;
}

function createCache<T extends object>(bytesOf: (item: T) => number): LRUCache<string, T> {
  const sizeCalculation = (item: T, cacheKey: string): number => Math.min(ITEM_BYTES_MAX, OVERHEAD_BYTES + cacheKey.length + bytesOf(item));
  return new LRUCache({ maxSize: CACHE_BYTES_MAX, sizeCalculation, ttl: CACHE_TTL_MS, ttlAutopurge: true });
}

class SharedReads {
  readonly #services: Services;
  readonly #copies = createCache<CachedLayer>(({ rows }) => rows.reduce((sum, { value = '' }) => sum + OVERHEAD_BYTES + value.length, 0));
  readonly #pendingLoads = new Map<string, Promise<unknown>>();
  readonly #documents = createCache<{ readonly version: string; readonly document: ResolvedDocument }>(
    ({ document }) => document.body.length,
  );
  /** By ETag, the bodies that exist. A slow client holds its body for longer than it is cached here. */
  readonly #bodies = new Map<string, WeakRef<Buffer>>();
  readonly #bodyFinalizer = new FinalizationRegistry<string>((etag) => {
    if (this.#bodies.get(etag)?.deref() === undefined) this.#bodies.delete(etag);
  });
  #loadCount = 0;

  constructor(services: Services) {
    this.#services = services;
  }

  /** As `readLayer`. */
  async layer(call: Call, namespace: string, filter: LayerFilter): Promise<ReadResult<SharedLayer>> {
    const { gate, reads } = this.#services;
    if (filter.exact === true) return readLayer(this.#services, call, namespace, filter);
    const head = await reads.read(namespace, { type: 'namespace', namespace }, call);
    const { id, group, guard, exists, rows, applied } = await this.#getOrLoadCopy(call, head, namespace, filter);
    // The namespace has moved in between.
    if (group !== head.group) return readLayer(this.#services, call, namespace, filter);
    const query = { type: 'entries', namespace, ...filter, after: null, asOf: null, rowsMax: 0, bytesMax: 0 } as const;
    const data = { rows, more: false, asOfGone: false, namespaceExists: exists };
    const read = await gate.pass(query, { ...head, applied, guard: Math.max(guard, head.guard ?? 0), data }, call);
    const hidden = read.restricted === true ? read.data.rows.filter(({ restricted }) => restricted === true) : [];
    const omitted = hidden.length === 0 ? undefined : hash('sha256', JSON.stringify(hidden.map(({ key }) => key)));
    return { ...read, data: { namespace, exists, rows: () => read.data.rows, id, omitted } };
  }

  /**
   * Renders a document once for all requests that have the same layers and rules.
   *
   * @param variant everything else on which it depends
   */
  document(layers: readonly SharedLayer[], variant: unknown, render: () => ResolvedDocument): ResolvedDocument {
    if (layers.some(({ id }) => id === undefined)) return render();
    const cacheKey = JSON.stringify([variant, layers.map(({ namespace, omitted }) => [namespace, omitted])]);
    const version = [this.#services.rules.epoch(), ...layers.map(({ id }) => id)].join();
    const cached = this.#documents.get(cacheKey);
    if (cached?.version === version) return cached.document;
    const document = this.#internBody(render());
    this.#documents.set(cacheKey, { version, document });
    return document;
  }

  #internBody(document: ResolvedDocument): ResolvedDocument {
    const body = this.#bodies.get(document.etag)?.deref();
    if (body !== undefined) return { ...document, body };
    this.#bodies.set(document.etag, new WeakRef(document.body));
    this.#bodyFinalizer.register(document.body, document.etag);
    return document;
  }

  /** A copy that is no older than `head`. One request at a time loads it, and the others wait for that. */
  async #getOrLoadCopy(caller: Call, head: ReadResult<unknown>, namespace: string, filter: LayerFilter): Promise<CachedLayer> {
    const { group, ownershipIndex, applied } = head;
    const cacheKey = JSON.stringify([
      historyOf(this.#services.engine, group),
      group,
      ownershipIndex,
      namespace,
      filter.prefix,
      filter.values,
    ]);
    const call = withMinVersion(caller, head);
    for (;;) {
      const cached = this.#copies.get(cacheKey);
      if (cached !== undefined && (await this.#isValidAt(cached, call, namespace, applied))) return cached;
      const pendingLoad = this.#pendingLoads.get(cacheKey);
      if (pendingLoad === undefined && this.#copies.get(cacheKey) === cached) break;
      // Another request's load may fail for a reason that concerns only that request.
      await pendingLoad?.catch(() => undefined);
    }
    const loading = this.#load(cacheKey, call, head, namespace, filter).finally(() => this.#pendingLoads.delete(cacheKey));
    this.#pendingLoads.set(cacheKey, loading);
    return loading;
  }

  async #load(cacheKey: string, call: Call, head: ReadResult<unknown>, namespace: string, filter: LayerFilter): Promise<CachedLayer> {
    this.#copies.delete(cacheKey);
    const { group, guard = 0, applied, data } = await readLayer(this.#services, withRestricted(call, 'unchecked'), namespace, filter);
    const copy = { id: ++this.#loadCount, group, guard, exists: data.exists, rows: data.rows(), applied };
    if (group === head.group) this.#copies.set(cacheKey, copy);
    return copy;
  }

  /**
   * Whether a copy is still valid at a position. As for the read cache, a command that changes a namespace leaves an audit event that names
   * it.
   */
  async #isValidAt(copy: CachedLayer, call: Call, namespace: string, position: LogPosition): Promise<boolean> {
    const { reads } = this.#services;
    const [{ group, rows }, afterIndex, toIndex] = [copy, copy.applied.index, position.index];
    if (afterIndex >= toIndex) return true;
    const read = await reads.read(
      namespace,
      { type: 'touched', afterIndex, toIndex, rowsMax: Math.max(AUDIT_EVENTS_MIN, rows.length) },
      call,
    );
    if (read.group !== group || read.data?.rows.every((row) => row.namespace !== namespace) !== true) return false;
    if (copy.applied.index < toIndex) copy.applied = position;
    return true;
  }
}

const instances = new WeakMap<Services, SharedReads>();

export function sharedReads(services: Services): SharedReads {
  const shared = instances.get(services) ?? new SharedReads(services);
  instances.set(services, shared);
  return shared;
}
