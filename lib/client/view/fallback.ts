/** What the readers of a view see: a candidate if there is one, or else the published state, unless that has failed. */
import type { Failure } from '../../contract/instances.ts';
import type { FullEntry } from '../resources/config.ts';
import type { Layers } from './layers.ts';
import { type EntryChange, type Snapshot, differences } from './state.ts';

interface Failed {
  readonly published: Snapshot;
  readonly good: Snapshot;
  /** The state that the listeners know. */
  told: Snapshot;
}

export class Fallback {
  readonly #layers: Layers;
  #failed: Failed | null = null;

  constructor(layers: Layers) {
    this.#layers = layers;
  }

  /** The last known good state while it stands in for the published one; otherwise null. */
  get inUse(): Snapshot | null {
    return this.#layers.id === null ? (this.#failed?.good ?? null) : null;
  }

  entry(key: string): FullEntry | undefined {
    const good = this.inUse;
    return good === null ? this.#layers.entry(key) : good.entries.get(key);
  }

  /** Returns the same object until the entries change. */
  snapshot(): Snapshot {
    return this.inUse ?? this.#layers.snapshot();
  }

  /** Puts `good` in the place of `published` until that changes. @returns false if that has changed already, or has the same values */
  begin(published: Snapshot, good: Snapshot, failure: Failure): boolean {
    if (this.#failed !== null || published !== this.#layers.published()) return false;
    const changes = differences(good.entries, published.entries);
    if (changes.every(({ entry, previous }) => entry?.value === previous?.value && entry?.type === previous?.type)) return false;
    this.#failed = { published, good: { ...good, fromCache: true, fallback: { failure, published } }, told: this.#layers.snapshot() };
    return true;
  }

  /** Call after every change of the published state or the candidate, and after `begin`. @returns the changes as a reader sees them */
  update(changes: readonly EntryChange[]): readonly EntryChange[] {
    const failed = this.#failed;
    if (failed === null) return changes;
    if (differences(failed.published.entries, this.#layers.published().entries).length > 0) this.#failed = null;
    const before = failed.told;
    failed.told = this.snapshot();
    return differences(before.entries, failed.told.entries);
  }
}
