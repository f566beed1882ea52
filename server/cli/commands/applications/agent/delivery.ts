/** Tracks which changed values the application has yet to fetch. Until it has, a health check says nothing about them. */
import { type Snapshot, differences } from '../../../../../lib/client/view/state.ts';
import { Alarm } from '../../../../services/streams/stream-event.ts';
import { hasCandidate } from '../subscription/candidates.ts';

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
  #snapshots: readonly Snapshot[] = [];
  #alarm: Alarm | null = null;

  /** @param fetchMs time that the application has for fetching a change */
  constructor(includes: (key: string) => boolean, fetchMs: number) {
    this.#includes = includes;
    this.#fetchMs = fetchMs;
  }

  /** Takes the served states, one for each namespace. The first ones can have a candidate already. */
  switched(snapshots: readonly Snapshot[]): void {
    for (const [at, after] of snapshots.entries()) this.#owe(this.#snapshots[at] ?? after.rollout?.published ?? after, after);
    this.#snapshots = snapshots;
  }

  /** A candidate's values are always owed, and published ones if the application has read their keys before. */
  #owe(before: Snapshot, after: Snapshot): void {
    if (before === after) return;
    const reading = this.#of(after);
    for (const { key, entry, previous } of differences(before.entries, after.entries)) {
      const earlier = reading.owed.get(key);
      const { had } = earlier ?? { had: previous?.value };
      const value = entry?.value;
      if (value === previous?.value) continue;
      const isOnTrial = isCandidate(after, key);
      const dueMs = (isOnTrial ? undefined : earlier?.dueMs) ?? performance.now() + this.#fetchMs;
      if (value !== had && this.#includes(key) && (isOnTrial || reading.uses(key))) reading.owed.set(key, { value, had, dueMs });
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
   * Waits until nothing is owed, or the time for one value is up. Published values are then written off. While a candidate is served, they
   * are not waited for, because no health check runs meanwhile and the candidate may have killed the application.
   *
   * @param isInFile whether a key reaches the application through a template
   * @returns the keys of candidates that were not fetched in time
   */
  async missed(isInFile: (key: string) => boolean, superseded: AbortSignal): Promise<readonly string[]> {
    const alarm = (this.#alarm = new Alarm());
    while (!superseded.aborted) {
      const isOnTrial = hasCandidate(this.#snapshots);
      const awaited: { readonly key: string; readonly dueMs: number }[] = [];
      for (const snapshot of this.#snapshots) {
        const reading = this.#of(snapshot);
        for (const [key, { dueMs }] of reading.owed) {
          if (isInFile(key) && !reading.uses(key)) reading.owed.delete(key);
          else if (!isOnTrial || isCandidate(snapshot, key)) awaited.push({ key, dueMs });
        }
      }
      if (awaited.length === 0) break;
      const restMs = awaited.reduce((first, { dueMs }) => Math.min(first, dueMs), Infinity) - performance.now();
      if (restMs > 0) await alarm.sleep(Math.ceil(restMs), superseded);
      else if (isOnTrial) return awaited.map(({ key }) => key);
      else for (const { owed } of this.#readings.values()) owed.clear();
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
