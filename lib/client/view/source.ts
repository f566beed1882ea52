/** Reads the snapshot of a namespace from the cluster or from the last known good state, and saves that state. */
import { namespacePath } from '../../contract/api-paths.ts';
import { INHERITS_HEADER, formatSources } from '../../contract/inheritance.ts';
import type { ConsistencyMode, Entry } from '../../contract/model.ts';
import type { InheritedList, Namespace } from '../../contract/schemas/entries.ts';
import { type ConfmanError, isConfmanError, staleReplicaError } from '../errors.ts';
import { type ReadRequest, acceptsCached, query, requiredToken } from '../transport/request.ts';
import { type ResponseCache, type CachedResponse, cacheNotice } from '../cache.ts';
import { satisfies } from '../token-check.ts';
import type { Exchange } from '../transport/exchange.ts';
import type { Page } from '../listing.ts';
import type { FullEntry } from '../resources/config.ts';
import type { Answer, ReadOptions } from '../types.ts';
import type { Links } from '../watch.ts';
import { commonToken, completeUpTo, coveringToken, layerOf } from './merge.ts';
import type { Snapshot } from './state.ts';
import { parseToken } from '../../contract/token.ts';

/** By key, the namespace that a node has resolved it from. */
type Origins = ReadonlyMap<string, string>;

const rankOf = (layers: readonly Snapshot[], namespace: string | undefined): number =>
  layers.findIndex((layer) => layer.namespace === namespace);

/** Whether all layers were read at the same position of one log, so that their separate lists have missed no key. */
function isOneState(layers: readonly Snapshot[]): boolean {
  const [token = null, ...others] = new Set(layers.map((layer) => layer.token));
  return token !== null && others.length === 0 && parseToken(token).length === 1;
}

/** Whether each key comes from its origin, or from a layer above it. */
function hasOrigins(layers: readonly Snapshot[], origins: Origins): boolean {
  return [...origins].every(([key, origin]) => rankOf(layers, layerOf(layers, key)?.namespace) >= rankOf(layers, origin));
}

/**
 * The keys that all checks so far have found, each with its lowest origin. That only shrinks, so new keys cannot keep a list from passing.
 *
 * @param items the entries of all layers, of which later ones win
 */
function lowestOrigins(layers: readonly Snapshot[], items: readonly Entry[], before: Origins | undefined): Origins {
  const origins = new Map(items.map(({ key, namespace }) => [key, namespace]));
  const lowest = new Map<string, string>();
  for (const [key, oldOrigin] of before ?? origins) {
    const newOrigin = origins.get(key);
    if (newOrigin !== undefined) lowest.set(key, rankOf(layers, newOrigin) < rankOf(layers, oldOrigin) ? newOrigin : oldOrigin);
  }
  return lowest;
}

export interface SourceOptions extends Pick<ReadOptions, 'restricted'> {
  /** Only keys that start with this text. */
  readonly prefix?: string | undefined;
  /** Store of the last known good state: by default the client's, and none with `null`. */
  readonly cache?: ResponseCache | null | undefined;
  /** Greatest age of a last known good state to start from. */
  readonly maxAgeMs?: number | undefined;
  /** With `false`, only the namespace's own entries. */
  readonly inherit?: boolean | undefined;
}

export interface LoadedSnapshot {
  readonly snapshot: Snapshot;
  /** Why the snapshot may be out of date; null if it is current. */
  readonly error: ConfmanError | null;
  /** The sources of a consumer, in their order. Those that its view follows already are only named. */
  readonly sources?: readonly (ListedLayer | string)[] | undefined;
}

export interface ListedLayer {
  readonly source: SnapshotSource;
  readonly loaded: LoadedSnapshot;
}

/** How often a list starts again when its cursor has expired. */
const restartsMax = 3;
/** Interval at which an unchanged state is saved again, to record its age. */
const refreshMs = 60_000;

/** Returns a snapshot in the form in which caches store it. @param upTo a later version up to which it is known to have every change */
export function storedSnapshot(snapshot: Snapshot, options: SourceOptions = {}, upTo: string | null = null): CachedResponse {
  const { namespace, token, entries, confirmedAtMs } = snapshot;
  const body = JSON.stringify({
    items: [...entries.values()],
    nextCursor: null,
    savedUpTo: upTo ?? commonToken([token, completeUpTo(snapshot)]),
  });
  return { path: snapshotPath(namespace, options), body, token, version: null, etag: null, atMs: confirmedAtMs };
}

/** The cache key of a snapshot. It is no path of the API, so neither reads nor writes replace a snapshot. */
function snapshotPath(namespace: string, { prefix, restricted, inherit }: SourceOptions): string {
  return `snapshot:${namespace}${query({ prefix, restricted, own: inherit === false || undefined })}`;
}

export class SnapshotSource {
  readonly #exchange: Exchange;
  readonly #namespace: string;
  readonly #options: SourceOptions;
  readonly #cache: ResponseCache | null;
  #lastSave: { readonly snapshot: Snapshot; readonly atMs: number; readonly upTo: string | null } | null = null;
  /** The version up to which the view has every change, if a snapshot is its present one. */
  confirmedUpTo: (snapshot: Snapshot) => string | null = () => null;
  /** The state that an earlier process has saved, until this one saves its own. */
  #restoredSnapshot: Snapshot | null = null;
  /** The consumer, if this is the layer of a source. */
  readonly via: string | undefined;
  /** The sources that the view follows. */
  #sourceNames: readonly string[] = [];

  constructor(exchange: Exchange, namespace: string, options: SourceOptions, via?: string) {
    this.via = via;
    this.#exchange = exchange;
    this.#namespace = namespace;
    this.#options = options;
    this.#cache = options.cache === undefined ? exchange.cache : options.cache;
  }

  get restricted(): ReadOptions['restricted'] {
    return this.#options.restricted;
  }

  /** The header that lets a node report a change of the sources; undefined for a layer that follows none. */
  get linkHeaders(): Readonly<Record<string, string>> | undefined {
    return this.via !== undefined || this.#options.inherit === false ? undefined : { [INHERITS_HEADER]: formatSources(this.#sourceNames) };
  }

  /** Records that the view now follows the sources of a list. */
  adopt({ sources = [] }: LoadedSnapshot): void {
    this.#sourceNames = sources.map((one) => (typeof one === 'string' ? one : one.loaded.snapshot.namespace));
  }

  get isPersistent(): boolean {
    return this.#cache !== null;
  }

  /** The state that was saved last. That of an earlier process counts only if the view could have started from it. */
  get lastKnownGood(): Snapshot | null {
    return this.#lastSave?.snapshot ?? this.#restoredSnapshot;
  }

  /** Reads the first snapshot. The last known good state stands in for an unavailable cluster, if it is as fresh as the caller requires. */
  async first(options: ReadOptions): Promise<LoadedSnapshot> {
    const snapshot = acceptsCached(options) && this.#options.maxAgeMs !== 0 ? await this.#load() : null;
    if (snapshot === null) return this.list(options);
    const { timeouts, environment, session } = this.#exchange;
    // No node may take the instance back behind its saved state. After a restore, the cluster refuses the token, which is then dropped.
    if (snapshot.token !== null) session.observe(snapshot.token);
    const ageMs = (): number => Math.max(0, environment.now() - snapshot.confirmedAtMs);
    const isRecent = (): boolean => ageMs() <= (this.#options.maxAgeMs ?? Infinity);
    const isUsable = (): boolean => isRecent() && satisfies(completeUpTo(snapshot), requiredToken(options, session));
    if (isRecent()) this.#restoredSnapshot = snapshot;
    if (!isUsable()) return this.list(options);
    const savedAfterMs = timeouts.beforeCacheMs + (options.maxWaitMs ?? 0);
    try {
      return await this.list({ ...options, timeoutMs: options.timeoutMs ?? timeouts.totalMs, savedAfterMs });
    } catch (error) {
      if (!isConfmanError(error) || !error.retryable) throw error;
      if (!isUsable()) return this.list(options);
      this.#exchange.notify(cacheNotice(this.#listPath(undefined), ageMs(), error));
      return { snapshot, error };
    }
  }

  /**
   * Reads a snapshot from the cluster. A key that moves up between the lists of two layers is in neither, so they are compared with the
   * keys that a node resolves in one request. A key that a later such request lacks has really been deleted.
   */
  async list(options: ReadRequest['options'], knownOrigins?: Origins): Promise<LoadedSnapshot> {
    const loaded = await this.#listLayers(options);
    const layers = loaded.sources?.flatMap((one) => (typeof one === 'string' ? [] : one.loaded.snapshot)) ?? [];
    if (layers.length === 0) return loaded;
    layers.push(loaded.snapshot);
    if (isOneState(layers) || (knownOrigins !== undefined && hasOrigins(layers, knownOrigins))) return loaded;
    const minVersion = coveringToken([options.minVersion ?? null, ...layers.map(({ token }) => token)]) ?? undefined;
    const { items, token } = await this.#resolvedKeys({ ...options, minVersion });
    const origins = lowestOrigins(layers, items, knownOrigins);
    return hasOrigins(layers, origins) ? loaded : this.list({ ...options, minVersion: token ?? minVersion }, origins);
  }

  async #resolvedKeys(options: ReadOptions): Promise<{ readonly items: readonly Entry[]; readonly token: string | null }> {
    const path = `${namespacePath(this.#namespace)}/inherited${query({ prefix: this.#options.prefix, values: false, layers: true })}`;
    const { data, meta } = await this.#exchange.call<InheritedList>({ kind: 'read', method: 'GET', path, options, expects: 'nextCursor' });
    return { items: data.items, token: meta.token };
  }

  async #listLayers(options: ReadOptions, restarts = 0): Promise<LoadedSnapshot> {
    const page = async (cursor?: string): Promise<Answer<Page<FullEntry>>> =>
      this.#exchange.call({
        kind: 'read',
        method: 'GET',
        path: this.#listPath(cursor),
        headers: cursor === undefined ? this.linkHeaders : undefined,
        options: { ...options, restricted: this.restricted },
        expects: 'nextCursor',
      });
    // Later pages show the state of the first one.
    const { data, meta } = await page();
    const nowMs = this.#exchange.environment.now();
    const pages = [data];
    let sources: LoadedSnapshot['sources'];
    try {
      for (let cursor = data.nextCursor; cursor !== null; cursor = pages.at(-1)?.nextCursor ?? null) pages.push((await page(cursor)).data);
      sources = await this.#listSources(meta.inherits ?? [], meta.token, options);
    } catch (error) {
      const isOvertaken = isConfmanError(error, 'cursor-expired') || isConfmanError(error, 'not-linked');
      if (restarts < restartsMax && isOvertaken) return this.#listLayers(options, restarts + 1);
      throw error;
    }
    const snapshot = this.#snapshotOf(pages, meta.token, nowMs);
    const staleReplica = meta.replicas.find(({ stale }) => stale);
    if (staleReplica === undefined) return { snapshot, error: null, sources };
    const lastWriteMs = [...snapshot.entries.values()].reduce((last, { updatedAt }) => Math.max(last, Date.parse(updatedAt)), 0);
    const confirmedAtMs = staleReplica.contactMs === null ? lastWriteMs : nowMs - staleReplica.contactMs;
    return { snapshot: { ...snapshot, confirmedAtMs }, error: staleReplicaError(meta.endpoint ?? undefined), sources };
  }

  /** Lists new sources after the layers above them, so that a key which moves down is found. @param token one that covers the links */
  async #listSources(names: readonly string[], token: string | null, options: ReadOptions): Promise<LoadedSnapshot['sources']> {
    if (this.linkHeaders === undefined) return undefined;
    const minVersion = [options.minVersion ?? [], token ?? []].flat().join() || undefined;
    const sources: (ListedLayer | string)[] = [];
    for (const name of names.toReversed()) {
      const source = new SnapshotSource(this.#exchange, name, { ...this.#options, cache: null }, this.#namespace);
      sources.unshift(this.#sourceNames.includes(name) ? name : { source, loaded: await source.#listLayers({ ...options, minVersion }) });
    }
    return sources;
  }

  /**
   * Reads a later snapshot, which is empty if the namespace has been deleted. @param links the new sources, if the stream has reported a
   * change
   */
  async relist(signal: AbortSignal, links?: Links): Promise<LoadedSnapshot> {
    try {
      // A running view catches up all its layers before it shows other links.
      return await this.#listLayers({ signal, minVersion: links?.token });
    } catch (error) {
      if (!isConfmanError(error, 'namespace-not-found') || error.token === null) throw error;
      const sources = await this.#listSources(links?.inherits ?? this.#sourceNames, links?.token ?? null, { signal });
      return { snapshot: { ...this.#snapshotOf([], error.token, this.#exchange.environment.now()), deleted: true }, error: null, sources };
    }
  }

  /**
   * Returns a version of the namespace that satisfies `token`. Only the cluster can tell, because namespaces move between groups.
   *
   * @param consistency `linearizable` for the latest version
   */
  async resolve(
    token: string,
    limits: Pick<ReadOptions, 'signal' | 'timeoutMs'>,
    consistency: ConsistencyMode = 'read-your-writes',
  ): Promise<string> {
    const options = { minVersion: token, consistency, ...limits };
    // Of a source, the cheapest read is that of any one key.
    const path = this.via === undefined ? namespacePath(this.#namespace) : this.#inheritedPath({ key: '_', values: false });
    const headers = this.linkHeaders;
    try {
      const expects = this.via === undefined ? 'entries' : 'items';
      const request = { kind: 'read', method: 'GET', path, headers, options, expects } as const;
      return (await this.#exchange.call<Namespace & InheritedList>(request)).meta.token ?? token;
    } catch (error) {
      if (isConfmanError(error, 'namespace-not-found') && error.token !== null) return error.token;
      throw error;
    }
  }

  /** Makes a snapshot the last known good state. */
  save(snapshot: Snapshot): void {
    // A state that was only loaded must not replace what another process has saved since.
    const shouldStore = !snapshot.fromCache || (this.#lastSave?.snapshot === snapshot && this.#lastSave.atMs < snapshot.confirmedAtMs);
    const upTo = this.confirmedUpTo(snapshot) ?? (this.#lastSave?.snapshot === snapshot ? this.#lastSave.upTo : null);
    this.#lastSave = { snapshot, atMs: snapshot.confirmedAtMs, upTo };
    this.#restoredSnapshot = null;
    if (shouldStore) void this.#cache?.store(storedSnapshot(snapshot, this.#options, upTo));
  }

  /** Updates the age of the saved state, if the cluster has confirmed it more than `afterMs` later. */
  refresh(afterMs: number = refreshMs): void {
    if (this.#lastSave !== null && this.#lastSave.snapshot.confirmedAtMs - this.#lastSave.atMs > afterMs)
      this.save(this.#lastSave.snapshot);
  }

  /** Loads the saved snapshot, or else the cached pages of a list, which is what clients before 0.1.0 saved. */
  async #load(): Promise<Snapshot | null> {
    const cache = this.#cache;
    if (cache === null) return null;
    const first =
      (await cache.load(snapshotPath(this.#namespace, this.#options))) ??
      // Clients before 0.4.0 saved own entries under the name that resolved ones have now.
      (await cache.load(snapshotPath(this.#namespace, { ...this.#options, inherit: true }))) ??
      (await cache.load(this.#listPath(undefined)));
    if (first === null) return null;
    const pages: Page<FullEntry>[] = [];
    for (let cached: CachedResponse | null = first; cached !== null;) {
      const page = JSON.parse(cached.body) as Page<FullEntry> & Pick<Snapshot, 'savedUpTo'>;
      const { savedUpTo = page.items.every(({ namespace }) => namespace === this.#namespace) ? first.token : null } = page;
      const isIncluded = ({ namespace }: FullEntry): boolean => this.#options.inherit !== false || namespace === this.#namespace;
      pages.push({ ...page, items: page.items.filter(isIncluded) });
      if (page.nextCursor === null) return { ...this.#snapshotOf(pages, first.token, first.atMs), fromCache: true, savedUpTo };
      cached = await cache.load(this.#listPath(page.nextCursor));
    }
    return null;
  }

  #inheritedPath(parameters: Parameters<typeof query>[0]): string {
    return `${namespacePath(this.via ?? '')}/inherited${query({ from: this.#namespace, ...parameters })}`;
  }

  #listPath(cursor: string | undefined): string {
    if (this.via !== undefined) return this.#inheritedPath({ prefix: this.#options.prefix });
    return `${namespacePath(this.#namespace)}/config${query({ prefix: this.#options.prefix, limit: 1000, cursor })}`;
  }

  #snapshotOf(pages: readonly Page<FullEntry>[], token: string | null, confirmedAtMs: number): Snapshot {
    const items = pages.flatMap((page) => page.items);
    const entries = new Map(items.filter(({ restricted }) => restricted !== true).map((entry) => [entry.key, entry]));
    const snapshot = { namespace: this.#namespace, token, entries, confirmedAtMs, deleted: false, fromCache: false };
    if (entries.size === items.length) return snapshot;
    return { ...snapshot, omitted: new Set(items.filter(({ restricted }) => restricted === true).map(({ key }) => key)) };
  }
}
