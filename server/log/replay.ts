import { decodeConfState, decodeGroup } from './bodies.ts';
import type { GroupState } from './group-log.ts';
import type { GroupTable } from './group-table.ts';
import { FLAG_HAS_VOTE, FLAG_NEW_GROUP, KIND, type RecordHeader } from './record.ts';
import { noteEntry, type Segment } from './segment-set.ts';

/** Restores the state of the groups from the records of a log, one after the other. */
export class Replay {
  readonly #groups: GroupTable;
  readonly #segments: readonly Segment[];

  constructor(groups: GroupTable, segments: readonly Segment[]) {
    this.#groups = groups;
    this.#segments = segments;
  }

  /**
   * Applies one valid record.
   *
   * @returns the reason why the record cannot follow the ones before it, or null
   */
  apply(segment: Segment, offset: number, header: RecordHeader, body: Uint8Array): string | null {
    const isRestated = header.kind === KIND.group && (header.flags & FLAG_NEW_GROUP) === 0;
    if (isRestated && segment.hasBody) return 'restates a group in the middle of a segment';
    if (!isRestated) segment.hasBody = true;
    if (header.kind === KIND.syncMark) return null;
    try {
      if (header.kind === KIND.group) return this.#applyGroupRecord(segment, header, body);
      const group = this.#groups.byNumber(header.group);
      if (group === undefined) return `belongs to group number ${header.group}, which no record names`;
      return this.#applyToGroup(group, segment, offset, header, body);
    } catch (error) {
      if (error instanceof SyntaxError || error instanceof TypeError) return `has an unreadable body: ${error.message}`;
      throw error;
    }
  }

  #applyToGroup(group: GroupState, segment: Segment, offset: number, header: RecordHeader, body: Uint8Array): string | null {
    const { term, index } = header;
    switch (header.kind) {
      case KIND.entry:
        return this.#applyEntry(group, segment, offset, header);
      case KIND.entryCopy:
        // The entry has been compacted since it was copied.
        if (index <= group.base().index) return null;
        if (index > group.lastIndex()) return `copies entry ${index} of ${group.group}, which ends at ${group.lastIndex()}`;
        group.index.set(index, term, segment.number, offset, header.bodyBytes);
        noteEntry(segment, group.number, index);
        return null;
      case KIND.hardState: {
        const vote = (header.flags & FLAG_HAS_VOTE) === 0 ? null : Buffer.from(body).toString('utf8');
        group.setHardState({ term, vote, commit: index });
        return null;
      }
      case KIND.compaction:
        if (index < group.base().index) return `moves the base of ${group.group} back to ${index}`;
        if (index > group.lastIndex()) return `compacts ${group.group} to ${index}, behind its end at ${group.lastIndex()}`;
        group.compactTo({ term, index, confState: decodeConfState(body) });
        return null;
      case KIND.snapshot:
        if (index < group.base().index) return `moves the base of ${group.group} back to ${index}`;
        group.restore({ term, index, confState: decodeConfState(body) });
        return null;
      default:
        return `has the unknown kind ${header.kind}`;
    }
  }

  #applyEntry(group: GroupState, segment: Segment, offset: number, header: RecordHeader): string | null {
    const { index } = header;
    if (index <= group.base().index) return `is entry ${index} of ${group.group}, at or below its base ${group.base().index}`;
    if (index > group.lastIndex() + 1) return `is entry ${index} of ${group.group}, which ends at ${group.lastIndex()}`;
    group.truncateFrom(index);
    group.index.push(header.term, segment.number, offset, header.bodyBytes);
    noteEntry(segment, group.number, index);
    return null;
  }

  #applyGroupRecord(segment: Segment, header: RecordHeader, body: Uint8Array): string | null {
    const record = decodeGroup(body);
    const base = { term: header.term, index: header.index, confState: record.confState };
    const knownGroup = this.#groups.byNumber(header.group);
    const isNew = (header.flags & FLAG_NEW_GROUP) !== 0;
    if (knownGroup !== undefined) {
      const isSame = !isNew && knownGroup.group === record.name && knownGroup.lastIndex() === record.last;
      const { term, vote } = knownGroup.hardState();
      if (!isSame || term !== record.hardState.term || vote !== record.hardState.vote || base.index < knownGroup.base().index) {
        return `states group ${header.group} differently than the records before it`;
      }
      knownGroup.setHardState(record.hardState);
      if (base.index > knownGroup.base().index) knownGroup.compactTo(base);
      return null;
    }
    if (!isNew && segment !== this.#segments[0]) return `restates group ${record.name}, of which nothing is known`;
    const group = this.#groups.byName(record.name);
    if (group.number !== 0) return `gives group ${record.name} a second number`;
    this.#groups.assignNumber(group, header.group);
    group.restore(base);
    group.setHardState(record.hardState);
    // Entries whose segments are gone. Later records have to compact or copy each of them.
    for (let i = base.index + 1; i <= record.last; i += 1) group.index.push(0, 0, 0, 0);
    return null;
  }

  /** Checks the groups after the last record. @returns what is missing, or null */
  finish(): string | null {
    for (const group of this.#groups.numbered()) {
      for (let i = group.firstIndex(); i <= group.lastIndex(); i += 1) {
        if (group.index.segment(i) === 0) return `entry ${i} of ${group.group} is missing`;
      }
      const { term, vote, commit } = group.hardState();
      if (commit > group.lastIndex()) {
        // The last batch reached the disk with its hard state but without its entries, and was never acknowledged. The lower commit index
        // has to be written before new entries, or they would seem committed at the next opening.
        group.setHardState({ term, vote, commit: group.lastIndex() });
        group.commitUnwritten = true;
      }
      group.writtenBase = group.base().index;
      group.durableBase = group.base().index;
    }
    return null;
  }
}
