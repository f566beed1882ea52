import { must } from '../../lib/kernel/assert.ts';
import type { Entry } from '../raft/types.ts';
import { readEntries } from './entry-reader.ts';
import type { GroupState } from './group-log.ts';
import type { GroupTable } from './group-table.ts';
import type { Segment, SegmentSet } from './segment-set.ts';

/** Maximum bytes of entries that are moved along with one batch. */
const MOVE_BYTES_MAX = 64 * 1024;
/** Minimum number of segments with which moving entries pays. */
const SEGMENTS_MIN = 3;

/**
 * Moves live entries out of the oldest segment. Segments can only be removed in their order, so one quiet group would otherwise keep the
 * space of all others. It also finds the entries that have been replaced since. Except in a scrub, it runs only while at least half of the
 * bytes in full segments are dead, so it never writes more than it frees.
 */
export class Relocation {
  readonly #groups: GroupTable;
  readonly #segments: SegmentSet;
  #source: Segment | null = null;
  /** Next index to look at, by the number of the group. */
  readonly #nextIndexes = new Map<number, number>();

  constructor(groups: GroupTable, segments: SegmentSet) {
    this.#groups = groups;
    this.#segments = segments;
  }

  /** Decides whether to empty the oldest segment. The owner calls this whenever the set of segments has changed. */
  plan(): void {
    const { live, current, isOldestScrubbed } = this.#segments;
    const oldest = must(live[0], 'a log without a segment');
    if (this.#source !== null || oldest === current) return;
    let writtenBytes = 0;
    for (const segment of live) writtenBytes += segment.end;
    let liveBytes = 0;
    for (const group of this.#groups.numbered()) liveBytes += group.index.recordBytes;
    if (!isOldestScrubbed && (live.length < SEGMENTS_MIN || liveBytes * 2 > writtenBytes)) return;
    this.#source = oldest;
    this.#nextIndexes.clear();
  }

  /**
   * Moves the next portion of entries.
   *
   * @param put writes a copy of the entry at the end of the log and records its new position
   */
  step(put: (group: GroupState, entry: Entry) => void): void {
    const source = this.#source;
    if (source === null) return;
    let bytesLeft = MOVE_BYTES_MAX;
    for (const [number, last] of source.lastIndexes) {
      const group = must(this.#groups.byNumber(number), 'a group');
      const end = Math.min(last, group.lastIndex()) + 1;
      let i = Math.max(this.#nextIndexes.get(number) ?? 0, group.firstIndex());
      for (; i < end && bytesLeft > 0; i += 1) {
        if (group.index.segment(i) !== source.number) continue;
        for (const entry of readEntries(this.#segments, group, i, i + 1)) put(group, entry);
        bytesLeft -= group.index.bodyBytes(i) + 1;
      }
      this.#nextIndexes.set(number, i);
      if (i < end) return;
      // Once this batch is synced, the group needs nothing in the old segment.
      source.lastIndexes.delete(number);
    }
    this.#source = null;
  }
}
