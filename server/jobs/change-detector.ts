/** Remembers the version at which a job last handled each group, so that an idle job reads nothing from this node's replicas. */
import type { MonotonicMs } from '../clock/clock.ts';

/** Interval at which a group without a replica on this node counts as changed. */
const POLL_MS = 1_000;

/** The index that a job follows. Every command raises `appliedIndex`; plain writes leave `commonIndex` as it is. */
type Index = 'appliedIndex' | 'commonIndex';

export interface ChangeSources {
  readonly engine: { view(group: string): Readonly<Record<Index, number>> };
  readonly remote: { isHere(group: string): boolean };
  readonly sources: { monotonicMs(): MonotonicMs };
}

export class ChangeDetector {
  readonly #node: ChangeSources;
  readonly #index: Index;
  readonly #handledVersions = new Map<string, string>();

  constructor(node: ChangeSources, index: Index) {
    this.#node = node;
    this.#index = index;
  }

  /** Take the version before reading the group, so that a change during the read is detected in the next round. */
  versionOf(group: string): string {
    const { engine, remote, sources } = this.#node;
    return remote.isHere(group) ? `at ${engine.view(group)[this.#index]}` : `poll ${Math.floor(sources.monotonicMs() / POLL_MS)}`;
  }

  hasChanged(group: string, version: string): boolean {
    return this.#handledVersions.get(group) !== version;
  }

  markHandled(group: string, version: string): void {
    this.#handledVersions.set(group, version);
  }

  /** Makes every group count as changed. */
  clear(): void {
    this.#handledVersions.clear();
  }
}
