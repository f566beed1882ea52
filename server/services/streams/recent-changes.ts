/**
 * Remembers where the dispatcher last saw a change of each topic. A stream that resumes, or was slow, skips what it has missed without
 * reading it if none of it concerns the stream.
 */
import type { WatchCommand } from '../../state/watch-types.ts';
import { type Filter, topicsOfFilter, topicsOfNamespace } from './audiences.ts';
import type { StreamPosition } from './stream-position.ts';

/** Maximum number of topics per group. Beyond that, the half that changed longest ago is forgotten. */
const TOPICS_MAX = 20_000;

interface GroupChanges {
  /** Index after which all changes are remembered. */
  floor: number;
  readonly latest: Map<string, number>;
}

export class RecentChanges {
  readonly #start: StreamPosition;
  readonly #groups = new Map<string, GroupChanges>();

  /** @param start position after which every change will be recorded */
  constructor(start: StreamPosition) {
    this.#start = start;
  }

  record(group: string, { position, changes }: WatchCommand): void {
    const recent = this.#groups.get(group) ?? { floor: this.#start.indexIn(group), latest: new Map<string, number>() };
    this.#groups.set(group, recent);
    for (const { namespace } of changes) for (const topic of topicsOfNamespace(namespace)) recent.latest.set(topic, position.index);
    if (recent.latest.size <= TOPICS_MAX) return;
    recent.floor = [...recent.latest.values()].toSorted((a, b) => a - b)[TOPICS_MAX / 2] ?? position.index;
    for (const [topic, index] of recent.latest) if (index <= recent.floor) recent.latest.delete(topic);
  }

  /** Whether it is certain that no recorded change of a group after an index passes the filter. */
  isQuiet(filter: Filter, group: string, afterIndex: number): boolean {
    const recent = this.#groups.get(group);
    if (afterIndex < (recent?.floor ?? this.#start.indexIn(group))) return false;
    return topicsOfFilter(filter).every((topic) => (recent?.latest.get(topic) ?? 0) <= afterIndex);
  }
}
