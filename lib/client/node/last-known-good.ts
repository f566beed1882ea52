/**
 * The last-known-good file. It contains the last responses of the cluster, so that a service can start while the cluster is down.
 *
 * The file is a JSON document with a header, the cached responses (least recently used first), and a checksum over them. It is written as a
 * whole, a short time after a change. If it is damaged, or belongs to another key or cluster, it counts as empty.
 */
import { createHash } from 'node:crypto';
import { readFileIfAny, replaceFile } from './atomic-file.ts';
import type { ResponseCache, CachedResponse } from '../cache.ts';

export interface LastKnownGoodOptions {
  readonly file: string;
  /**
   * Identity for which the responses were given: the API key, and everything else that decides what may be read. The file contains only its
   * hash.
   */
  readonly scope: string;
  /** Largest total size of the responses in the file. The least recently used ones are removed first. */
  readonly bytesMax?: number | undefined;
  /** Time between a change and writing the file. */
  readonly delayMs?: number | undefined;
  /** Converts a file of an older format. @returns null if the text is not in that format */
  readonly migrate?: ((text: string) => readonly CachedResponse[] | null) | undefined;
  readonly onError?: ((error: unknown) => void) | undefined;
}

interface CacheEntry {
  readonly response: CachedResponse;
  /** Size of the response in the file. */
  readonly bytes: number;
}

const format = 'confman-last-known-good-1';
const bytesMaxDefault = 64 * 1024 * 1024;

export class LastKnownGood implements ResponseCache {
  #options: LastKnownGoodOptions;
  readonly #bytesMax: number;
  /** Responses by path, least recently used first. */
  readonly #entries = new Map<string, CacheEntry>();
  #bytes = 0;
  #timer: NodeJS.Timeout | null = null;

  constructor(options: LastKnownGoodOptions) {
    this.#options = options;
    this.#bytesMax = options.bytesMax ?? bytesMaxDefault;
    for (const response of this.#read()) this.#add(response);
  }

  load(path: string): Promise<CachedResponse | null> {
    return Promise.resolve(this.#entries.get(path)?.response ?? null);
  }

  store(response: CachedResponse): Promise<void> {
    this.#add(response);
    this.#writeSoon();
    return Promise.resolve();
  }

  drop(pathPrefix: string, shouldDrop: (path: string) => boolean = () => true): Promise<void> {
    const paths = [...this.#entries.keys()].filter((path) => path.startsWith(pathPrefix) && shouldDrop(path));
    for (const path of paths) this.#remove(path);
    // The file is written at once, because after a crash it must not contain responses that a write has changed.
    if (paths.length > 0) this.flush();
    return Promise.resolve();
  }

  /** Writes pending changes. Must be called before the process ends. */
  flush(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    try {
      replaceFile(this.#options.file, this.#encode());
    } catch (error) {
      this.#options.onError?.(error);
    }
  }

  /** Continues in another file and scope with the responses so far, after a rotation of the credential. */
  moveTo(file: string, scope: string): void {
    this.#options = { ...this.#options, file, scope };
    if (this.#entries.size > 0) this.flush();
  }

  #writeSoon(): void {
    this.#timer ??= setTimeout(() => {
      this.flush();
    }, this.#options.delayMs ?? 1000).unref();
  }

  #add(response: CachedResponse): void {
    this.#remove(response.path);
    const bytes = Buffer.byteLength(JSON.stringify(response)) + 1;
    this.#entries.set(response.path, { response, bytes });
    this.#bytes += bytes;
    for (const path of this.#entries.keys()) {
      if (this.#bytes <= this.#bytesMax) return;
      this.#remove(path);
    }
  }

  #remove(path: string): void {
    const entry = this.#entries.get(path);
    if (entry === undefined) return;
    this.#entries.delete(path);
    this.#bytes -= entry.bytes;
  }

  #encode(): string {
    const responses = JSON.stringify([...this.#entries.values()].map(({ response }) => response));
    return `${JSON.stringify({ format, scope: sha256(this.#options.scope), checksum: sha256(responses) })}\n${responses}\n`;
  }

  #read(): readonly CachedResponse[] {
    try {
      const text = readFileIfAny(this.#options.file);
      if (text === null) return [];
      const migrated = this.#options.migrate?.(text) ?? null;
      if (migrated !== null) return migrated;
      const end = text.indexOf('\n');
      const responses = text.slice(end + 1, -1);
      const header: unknown = JSON.parse(text.slice(0, end));
      const expected = { format, scope: sha256(this.#options.scope), checksum: sha256(responses) };
      if (isOtherFormat(header)) throw new Error(`${this.#options.file} does not have format ${format}: it counts as empty`);
      if (JSON.stringify(header) !== JSON.stringify(expected)) return [];
      // The checksum proves that `#encode` wrote this text.
      return JSON.parse(responses) as readonly CachedResponse[];
    } catch (error) {
      this.#options.onError?.(error);
      return [];
    }
  }
}

/**
 * Whether another version of Confman wrote the file, in a format that this one cannot read. This is reported, so that the owner knows why
 * the responses are missing.
 */
function isOtherFormat(header: unknown): boolean {
  return typeof header === 'object' && header !== null && 'format' in header && header.format !== format;
}

function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
