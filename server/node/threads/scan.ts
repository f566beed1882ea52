/** Long reads on a thread of their own: searches, exports, audit scans, hashes. */
import type { MessagePort } from 'node:worker_threads';
import { ReplicaUnavailableError, ScanBusyError } from '../../engine/types.ts';
import { GROUPS_MAX } from '../../shards/changes.ts';
import { StateCorruptionError } from '../../state/errors.ts';
import { hasEventFilter } from '../../state/search-index/event-filter.ts';
import type { Query, QueryName, StateReadResult, StateReader } from '../../state/types.ts';
import { PortBatch } from './port-batch.ts';
import { EncryptionError } from '../../libraries/encryption/envelope.ts';

interface ScanRequest {
  readonly id: number;
  readonly path: string;
  readonly generation: number;
  readonly query: Query;
}

interface ScanResponse {
  readonly id: number;
  readonly answer: StateReadResult<QueryName> | null;
  readonly error: { readonly kind: 'corruption' | 'other' | EncryptionError['code']; readonly message: string } | null;
}

/** Maximum number of unfinished requests of one thread. More are refused at once. */
const SCANS_MAX = 256;

/** A search in no namespace, which only starts the indexing. */
export const EMPTY_SEARCH: Query<'search'> = {
  type: 'search',
  search: '-',
  scope: [],
  prefix: '',
  inKey: true,
  inValue: false,
  after: null,
  asOf: null,
  rowsMax: 1,
  bytesMax: 1,
};

export class ScanClient {
  readonly #port: MessagePort;
  /** Port for requests. Those for all groups share one post. */
  readonly #out: PortBatch<ScanRequest>;
  readonly #pending = new Map<number, { resolve(result: never): void; reject(error: Error): void }>();
  #nextId = 1;

  constructor(port: MessagePort) {
    this.#port = port;
    this.#out = new PortBatch(port);
    port.on('message', (responses: readonly ScanResponse[]) => {
      for (const response of responses) this.#onResponse(response);
    });
  }

  #onResponse({ id, answer, error }: ScanResponse): void {
    const pending = this.#pending.get(id);
    this.#pending.delete(id);
    if (error === null) pending?.resolve(answer as never);
    else if (error.kind === 'corruption') pending?.reject(new StateCorruptionError(error.message));
    else pending?.reject(error.kind === 'other' ? new Error(error.message) : new EncryptionError(error.kind, error.message));
  }

  scan<N extends QueryName>(path: string, generation: number, query: Query<N>): Promise<StateReadResult<N>> {
    if (this.#pending.size >= SCANS_MAX)
      return Promise.reject(new ScanBusyError(`${SCANS_MAX} lists and searches are already running on this node`));
    const id = this.#nextId;
    this.#nextId += 1;
    return new Promise((resolve, reject) => {
      this.#pending.set(id, { resolve, reject });
      this.#out.send({ id, path, generation, query: query as Query });
    });
  }

  close(): void {
    for (const pending of this.#pending.values()) pending.reject(new ReplicaUnavailableError('stopping'));
    this.#pending.clear();
    this.#port.close();
  }
}

const BATCH_MS = 2;

/** Maximum number of rows that are indexed at a time, and the time that this may take. */
const INDEX_ROWS = 500;
const INDEX_MS = 10;
/** Pause after each portion. Indexing then uses a fifth of a processor, or half of one while nothing is written. */
const INDEX_PAUSE_MS = 40;
const INDEX_CALM_PAUSE_MS = 10;
/** Pause while there is nothing to index. */
const INDEX_IDLE_MS = 1_000;
/** Time without a search after which the indexes are removed. */
const INDEX_UNUSED_MS = 24 * 3_600_000;

/** Changes per second above which writes have priority, and the pause of indexing then. The index catches up later. */
const BUSY_CHANGES_PER_SECOND = 500;
const INDEX_BUSY_PAUSE_MS = 500;

/**
 * Most connections that the reader thread keeps: one for each group, because a search queries all of them. The least recently used one is
 * closed first.
 */
const READERS_MAX = GROUPS_MAX;

/** Serves requests on the reader thread. It keeps connections to the state files that are queried, one to the newest generation of each. */
export class ScanServer {
  readonly #openReader: (path: string) => StateReader;
  readonly #exists: (path: string) => boolean;
  readonly #hasSpace: () => boolean;
  readonly #readers = new Map<string, StateReader>();
  #indexTimer: NodeJS.Timeout | null = null;
  /** Sum of the newest revisions of all states when they were last checked, and the time of that. */
  #lastCheck = { newest: 0, atMs: 0 };
  #lastSearchMs = -Infinity;

  /** @param hasSpace whether the indexes may grow */
  constructor(
    openReader: (path: string) => StateReader,
    exists: (path: string) => boolean = () => true,
    hasSpace: () => boolean = () => true,
  ) {
    this.#hasSpace = hasSpace;
    this.#exists = exists;
    this.#openReader = openReader;
  }

  /** Continues the indexes in short portions, so that no request has to wait for long. */
  #advanceIndexes(): void {
    this.#indexTimer = null;
    const startedMs = performance.now();
    const isOver = (): boolean => performance.now() - startedMs > INDEX_MS;
    // An open connection would keep the disk blocks of a removed state and of its index.
    for (const path of this.#readers.keys()) if (!this.#exists(path)) this.#close(path);
    if (startedMs - this.#lastSearchMs > INDEX_UNUSED_MS) {
      for (const reader of this.#readers.values()) reader.removeIndex?.();
      return this.#scheduleIndexing(INDEX_IDLE_MS);
    }
    if (!this.#hasSpace()) {
      for (const reader of this.#readers.values()) reader.pauseIndex?.();
      return this.#scheduleIndexing(INDEX_IDLE_MS);
    }
    let newest = 0;
    let isMore = false;
    for (const reader of this.#readers.values()) {
      const progress = reader.advanceIndex?.(INDEX_ROWS, isOver);
      newest += progress?.newest ?? 0;
      isMore ||= progress?.isMore === true;
    }
    const perSecond = ((newest - this.#lastCheck.newest) * 1_000) / (startedMs - this.#lastCheck.atMs);
    this.#lastCheck = { newest, atMs: startedMs };
    this.#scheduleIndexing(isMore ? indexPauseMs(perSecond) : INDEX_IDLE_MS);
  }

  #scheduleIndexing(ms: number): void {
    if (this.#indexTimer === null) this.#indexTimer = setTimeout(() => this.#advanceIndexes(), ms).unref();
  }

  serve(port: MessagePort): void {
    port.on('message', (requests: readonly ScanRequest[]) => {
      let responses: ScanResponse[] = [];
      let sinceMs = performance.now();
      for (const request of requests) {
        responses.push(this.#handle(request));
        // Responses that are ready at once share a post. None waits for a long search after it.
        if (performance.now() - sinceMs < BATCH_MS) continue;
        port.postMessage(responses);
        responses = [];
        sinceMs = performance.now();
      }
      if (responses.length > 0) port.postMessage(responses);
    });
  }

  #handle({ id, path, query }: ScanRequest): ScanResponse {
    if (isSearch(query)) this.#lastSearchMs = performance.now();
    try {
      return { id, answer: this.#reader(path).read(query), error: null };
    } catch (error) {
      return {
        id,
        answer: null,
        error: {
          kind: error instanceof StateCorruptionError ? 'corruption' : error instanceof EncryptionError ? error.code : 'other',
          message: String(error instanceof Error ? error.message : error),
        },
      };
    }
  }

  #reader(path: string): StateReader {
    const cachedReader = this.#readers.get(path);
    if (cachedReader !== undefined) {
      // The map's order is the order of use.
      this.#readers.delete(path);
      this.#readers.set(path, cachedReader);
      return cachedReader;
    }
    for (const openPath of this.#readers.keys()) {
      // A new generation is a new file, so the connection to the older one is not needed any more.
      const isOlder = withoutGeneration(openPath) === withoutGeneration(path);
      if (isOlder || this.#readers.size >= READERS_MAX) this.#close(openPath);
    }
    const reader = this.#openReader(path);
    this.#readers.set(path, reader);
    if (reader.advanceIndex !== undefined) this.#scheduleIndexing(INDEX_PAUSE_MS);
    return reader;
  }

  #close(path: string): void {
    this.#readers.get(path)?.close();
    this.#readers.delete(path);
  }
}

/** Whether a query looks for a text or filters the audit log. Exports and event streams use the same queries without doing so. */
function isSearch(query: Query): boolean {
  if (query.type === 'audit') return hasEventFilter(query);
  return query.type === 'search' && query.search !== '';
}

function withoutGeneration(path: string): string {
  return path.replace(/-\d+\.db$/, '');
}

/** Pause before an index that is behind continues, for a rate of changes. */
function indexPauseMs(perSecond: number): number {
  if (perSecond > BUSY_CHANGES_PER_SECOND) return INDEX_BUSY_PAUSE_MS;
  return perSecond > 0 ? INDEX_PAUSE_MS : INDEX_CALM_PAUSE_MS;
}
