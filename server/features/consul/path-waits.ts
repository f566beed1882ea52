/**
 * Waits for changes below a path. While anybody waits, one reader follows the changes of all groups and wakes the waits whose paths a
 * change touches. A write causes no other read, and costs the same for one wait as for ten thousand.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { pathOf } from '../../../lib/contract/paths.ts';
import type { WatchChange } from '../../state/watch-types.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { ChangeFeed, REMOTE_POLL_MS } from '../../services/streams/change-feed.ts';
import type { StartPosition } from '../../services/streams/moved-changes.ts';
import { Alarm } from '../../services/streams/stream-event.ts';
import { streamStart } from '../watch/watch.ts';

/** The reader's call. It sees the whole cluster, but what it reads is never sent to a client. */
const READER: Call = {
  principal: {
    keyId: '',
    name: 'system',
    grants: [{ role: 'admin', scope: null }],
    role: 'admin',
    scope: null,
    via: 'bearer',
    expiresAtMs: null,
  },
  requestId: 'path-waits',
  consistency: { token: [], mode: 'eventual', maxWaitMs: null, onTimeout: 'fail', node: null },
  gone: () => new AbortController().signal,
  relayed: false,
};
const QUERY = { namespacePrefix: null, keyPrefix: '', values: false, rowsMax: 500, bytesMax: 1024 * 1024 } as const;
const IDLE_MS = 5_000;
const RETRY_MS = 250;

/** Subject of a wait: one path, or all paths that begin with it. */
export interface PathSubject {
  readonly path: string;
  readonly isPrefix: boolean;
}

export interface PathWait {
  /** Resolves at the next change of the subject, after `ms`, or when `signal` aborts. */
  next(ms: number, signal: AbortSignal): Promise<void>;
  /** Ends the wait. To be called exactly once. */
  end(): void;
}

class Waiters {
  readonly #of = new Map<string, Set<Alarm>>();

  get isEmpty(): boolean {
    return this.#of.size === 0;
  }

  add(path: string, alarm: Alarm): void {
    const alarms = this.#of.get(path) ?? new Set();
    this.#of.set(path, alarms.add(alarm));
  }

  remove(path: string, alarm: Alarm): void {
    const alarms = this.#of.get(path);
    alarms?.delete(alarm);
    if (alarms?.size === 0) this.#of.delete(path);
  }

  wake(path: string): void {
    for (const alarm of this.#of.get(path) ?? []) alarm.wake();
  }

  wakeWhere(touches: (path: string) => boolean): void {
    for (const [path, alarms] of this.#of) if (touches(path)) for (const alarm of alarms) alarm.wake();
  }
}

export class PathWaits {
  readonly #services: Services;
  readonly #waitsMax: number;
  readonly #stopping: AbortSignal;
  readonly #exact = new Waiters();
  readonly #prefixes = new Waiters();
  #count = 0;
  /** Resolves once the reader has fixed its start. It misses no change after that. */
  #reading: Promise<void> | null = null;

  constructor(services: Services, waitsMax: number, stopping: AbortSignal) {
    this.#services = services;
    this.#waitsMax = waitsMax;
    this.#stopping = stopping;
  }

  get count(): number {
    return this.#count;
  }

  /**
   * Begins a wait. A read that follows misses no change.
   *
   * @throws ServiceError `too-many-waiters`
   */
  async begin({ path, isPrefix }: PathSubject): Promise<PathWait> {
    if (this.#count >= this.#waitsMax)
      throw new ServiceError('too-many-waiters', `${this.#count} blocking queries are already waiting on this node`, {
        retryAfterMs: 1_000,
      });
    const waiters = isPrefix ? this.#prefixes : this.#exact;
    const alarm = new Alarm();
    waiters.add(path, alarm);
    this.#count += 1;
    const end = (): void => {
      waiters.remove(path, alarm);
      this.#count -= 1;
    };
    try {
      await this.#read();
    } catch (error) {
      end();
      throw error;
    }
    const next = async (ms: number, signal: AbortSignal): Promise<void> => {
      // The reader has ended. The caller reads again, because changes may have been missed until the new reader started.
      if (this.#reading === null) await this.#read();
      else await alarm.sleep(ms, signal);
    };
    return { next, end };
  }

  async #read(): Promise<void> {
    this.#reading ??= this.#begin();
    await this.#reading;
  }

  async #begin(): Promise<void> {
    try {
      const { positions } = await streamStart(this.#services, READER, []);
      void this.#follow(positions);
    } catch (error) {
      this.#reading = null;
      throw error;
    }
  }

  async #follow(start: ReadonlyMap<string, StartPosition>): Promise<void> {
    const alarm = new Alarm();
    const feed = new ChangeFeed(this.#services, READER, QUERY, start, alarm);
    try {
      while (!this.#stopping.aborted && this.#count > 0) {
        for await (const item of feed.next(null)) {
          if (item.kind === 'change') this.#wake(item.command.changes);
          else {
            feed.skip(item.group, item.applied);
            this.#wakeAll();
          }
        }
        if (feed.behind) await nextTurn();
        else await alarm.sleep(feed.polls ? REMOTE_POLL_MS : IDLE_MS, this.#stopping);
      }
    } catch {
      // A group could not be read. All waits end, so that their callers read for themselves; the next wait starts a new reader.
      await alarm.sleep(RETRY_MS, this.#stopping);
    } finally {
      feed.close();
      this.#reading = null;
      this.#wakeAll();
    }
  }

  #wake(changes: readonly WatchChange[]): void {
    for (const change of changes) this.#wakeFor(change);
  }

  #wakeFor({ op, namespace, key }: WatchChange): void {
    if (op === 'delete-namespace' || key === null) {
      const folder = `${namespace}/`;
      const touches = (path: string): boolean => path.startsWith(folder) || folder.startsWith(path);
      this.#exact.wakeWhere(touches);
      this.#prefixes.wakeWhere(touches);
      return;
    }
    const path = pathOf({ namespace, key });
    this.#exact.wake(path);
    if (!this.#prefixes.isEmpty) for (let end = 0; end <= path.length; end += 1) this.#prefixes.wake(path.slice(0, end));
  }

  #wakeAll(): void {
    this.#exact.wakeWhere(() => true);
    this.#prefixes.wakeWhere(() => true);
  }
}
