/** Tracks which changed values the application has yet to fetch. Until it has, a health check says nothing about them. */
import { type Snapshot, differences } from '../../../../../lib/client/view/state.ts';
import { Alarm } from '../../../../services/streams/stream-event.ts';

/** Most prefixes that are remembered for a namespace. With more, the application counts as reading all of it. */
const PREFIXES_MAX = 100;

/** Values are undefined for a key that does not exist. */
interface Owed {
  readonly value: string | undefined;
  /** What the application has instead. */
  readonly had: string | undefined;
  readonly dueMs: number;
}

class Reading {
  readonly owed = new Map<string, Owed>();
  readonly keys = new Set<string>();
  readonly prefixes = new Set<string>();

  /** Whether the application has read a key before. */
  uses(key: string): boolean {
    return this.keys.has(key) || [...this.prefixes].some((prefix) => key.startsWith(prefix));
  }
}

function isCandidate({ entries, rollout }: Snapshot, key: string): boolean {
  return rollout !== undefined && entries.get(key)?.value !== rollout.published.entries.get(key)?.value;
}

export class Delivery {
  readonly #includes: (key: string) => boolean;
  readonly #fetchMs: number;
  readonly #readings = new Map<string, Reading>();
  #alarm: Alarm | null = null;

  /** @param fetchMs time that the application has for fetching a change */
  constructor(includes: (key: string) => boolean, fetchMs: number) {
    this.#includes = includes;
    this.#fetchMs = fetchMs;
  }

  /** A candidate's values are always owed, and published ones if the application has read their keys before. */
  switched(before: Snapshot, after: Snapshot): void {
    const reading = this.#of(after);
    for (const { key, entry, previous } of differences(before.entries, after.entries)) {
      const { had } = reading.owed.get(key) ?? { had: previous?.value };
      const value = entry?.value;
      if (value === previous?.value) continue;
      const isOwed = value !== had && this.#includes(key) && (isCandidate(after, key) || reading.uses(key));
      if (isOwed) reading.owed.set(key, { value, had, dueMs: performance.now() + this.#fetchMs });
      else reading.owed.delete(key);
    }
  }

  /** The application has got one key of a snapshot, or learned that it is absent. */
  gotKey(snapshot: Snapshot, key: string): void {
    const reading = this.#of(snapshot);
    if (snapshot.entries.has(key)) reading.keys.add(key);
    this.#settle(reading, snapshot, key);
  }

  /** The application has got the keys with a prefix. @param isOnPage narrows them to one page of a list */
  gotPrefix(snapshot: Snapshot, prefix: string, isOnPage: (key: string) => boolean = () => true): void {
    const reading = this.#of(snapshot);
    reading.prefixes.add(reading.prefixes.size < PREFIXES_MAX || reading.prefixes.has(prefix) ? prefix : '');
    for (const key of reading.owed.keys()) if (key.startsWith(prefix) && isOnPage(key)) this.#settle(reading, snapshot, key);
  }

  /**
   * Waits until nothing is owed, or its time is up. An overdue published value is written off.
   *
   * @param isInFile whether a key reaches the application through a template
   * @returns the keys of candidates that were not fetched in time
   */
  async missed(snapshots: readonly Snapshot[], isInFile: (key: string) => boolean, superseded: AbortSignal): Promise<readonly string[]> {
    const alarm = (this.#alarm = new Alarm());
    while (!superseded.aborted) {
      const missed: string[] = [];
      let nextMs = Infinity;
      for (const snapshot of snapshots) {
        const reading = this.#of(snapshot);
        for (const [key, { dueMs }] of reading.owed) {
          const isByFile = isInFile(key) && !reading.uses(key);
          if (!isByFile && dueMs > performance.now()) nextMs = Math.min(nextMs, dueMs);
          else if (!isByFile && isCandidate(snapshot, key)) missed.push(key);
          else reading.owed.delete(key);
        }
      }
      if (missed.length > 0 || nextMs === Infinity) return missed;
      await alarm.sleep(Math.ceil(nextMs - performance.now()), superseded);
    }
    return [];
  }

  #settle({ owed }: Reading, snapshot: Snapshot, key: string): void {
    const one = owed.get(key);
    if (one === undefined || one.value !== snapshot.entries.get(key)?.value) return;
    owed.delete(key);
    this.#alarm?.wake();
  }

  #of({ namespace }: Snapshot): Reading {
    const reading = this.#readings.get(namespace) ?? new Reading();
    this.#readings.set(namespace, reading);
    return reading;
  }
}
