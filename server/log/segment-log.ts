import { assert, must } from '../../lib/kernel/assert.ts';
import type { ConfState, Entry, HardState, SnapshotMetadata } from '../raft/types.ts';
import { encodeConfState, encodeGroup, encodeVote } from './bodies.ts';
import type { LogDevice } from './device.ts';
import { EntryCache } from './entry-cache.ts';
import { readEntries } from './entry-reader.ts';
import type { GroupState } from './group-log.ts';
import { GroupTable } from './group-table.ts';
import { emptyRecordHeader, FLAG_CONF_CHANGE, FLAG_HAS_VOTE, FLAG_NEW_GROUP, KIND, recordBytes, RecordBuffer } from './record.ts';
import { Relocation } from './relocation.ts';
import { recover, type RecoveredLog } from './recovery.ts';
import { noteEntry, type Segment, SegmentSet } from './segment-set.ts';
import { LogCorruptionError, LogWriteError, type AppendOptions, type GroupLog, type GroupWrite, type LogStore } from './types.ts';
import { checkWrites, withCommitBelow } from './check-writes.ts';

export interface SegmentLogOptions {
  /** Bytes per segment file. A single larger record gets a larger segment. */
  readonly segmentBytes: number;
  /** Whether the first segment of a new log is preallocated. Opening then takes longer, and every sync less. */
  readonly fillsFirst?: boolean | undefined;
  /** Maximum bytes of recent entries in memory, for all groups together. */
  readonly cacheBytes: number;
  /** Returns 32 random bits, for the log id and the salts. */
  readonly random: () => number;
}

/** Maximum number of groups of one log: their number is a u16. */
const GROUPS_MAX = 65_535;
const NO_BYTES = new Uint8Array(0);

/** Part of a batch that goes into one segment: bytes of the record buffer from `start` on, written at `offset`. */
interface Run {
  readonly segment: Segment;
  readonly start: number;
  readonly offset: number;
}

/**
 * The log on a device. It encodes batches, writes each with one sync and nearly always one write, and keeps the index. `recovery.ts` opens
 * logs, `segment-set.ts` has the files, `group-log.ts` the state of each group.
 */
export class SegmentLog implements LogStore {
  readonly #device: LogDevice;
  readonly #groups: GroupTable;
  readonly #segments: SegmentSet;
  readonly #relocation: Relocation;
  readonly #buffer = new RecordBuffer();
  readonly #header = emptyRecordHeader();
  #runs: Run[] = [];
  /** Segments that were written to since their last sync. */
  readonly #dirtySegments = new Set<Segment>();
  /** Sequence number of the last written record. */
  #sequence: number;
  /** Sequence number up to which everything is durable. Invariant: `#syncedThrough <= #sequence`. */
  #syncedThrough: number;
  #closedCleanly: boolean;
  #isAppending = false;
  #wantsScrub = false;
  /** Whether the running append trims the log. */
  #isTrimming = false;
  #closed = false;
  #failure: Error | null = null;
  /** Size of the torn tail that was truncated on opening, for diagnostics. */
  readonly cutBytes: number;

  /**
   * Opens the log, or begins one on an empty device.
   *
   * @throws LogCorruptionError, LogVersionError, or the error of the device
   */
  constructor(device: LogDevice, options: SegmentLogOptions) {
    this.#device = device;
    const cache = new EntryCache(options.cacheBytes);
    this.#groups = new GroupTable(cache, (group, lo, hi) => readEntries(this.#segments, group, lo, hi));
    const recovered = recoverOrClose(device, this.#groups);
    const { segmentBytes, random, fillsFirst = false } = options;
    const logId = recovered.logId ?? (BigInt(random() >>> 0) << 32n) | BigInt(random() >>> 0);
    const failed = (error: Error): void => {
      this.#failure ??= new LogWriteError(error);
    };
    this.#segments = new SegmentSet(device, { segmentBytes, fillsFirst, logId, random, failed }, recovered.live, recovered.spare);
    this.#relocation = new Relocation(this.#groups, this.#segments);
    this.#sequence = recovered.lastSequence;
    this.#syncedThrough = recovered.lastSequence;
    this.#closedCleanly = recovered.closedCleanly;
    this.cutBytes = recovered.cutBytes;
    if (recovered.live.length === 0) this.#segments.roll();
    this.#segments.prepareSpare();
    this.#relocation.plan();
  }

  /** Whether an append or the preparation of the next segment is under way. */
  get isBusy(): boolean {
    return this.#isAppending || this.#segments.isPreparing;
  }

  groups(): readonly string[] {
    return [...this.#groups.numbered()].map((group) => group.group);
  }

  group(id: string): GroupLog {
    return this.#groups.byName(id);
  }

  append(writes: readonly GroupWrite[], done: () => void, onFailure: (error: Error) => void, options?: AppendOptions): void {
    assert(!this.#closed, 'append to a closed log');
    assert(!this.#isAppending, 'append while another one is under way');
    const failure = this.#failure;
    if (failure !== null) return this.#device.schedule(() => onFailure(failure));
    checkWrites(writes, this.#groups);
    this.#isAppending = true;
    try {
      const { isScrubbing } = this;
      if (isScrubbing) this.#continueScrub();
      this.#isTrimming = options?.trim === true;
      if (this.#isTrimming) this.#dirtySegments.add(this.#segments.current);
      let mustSync = isScrubbing || this.#isTrimming || options?.sync !== false;
      for (const group of this.#groups.numbered()) this.#putUnwritten(group);
      // Entries are moved first, while the file still holds every entry that the index names.
      if (writes.length > 0 || isScrubbing) this.#relocation.step((group, entry) => this.#putCopy(group, entry));
      for (const write of writes) mustSync = this.#putWrite(write) || mustSync;
      this.#flush();
      if (mustSync && this.#dirtySegments.size > 0) return this.#sync(done, onFailure);
    } catch (error) {
      return this.#fail(error, onFailure);
    }
    this.#device.schedule(() => {
      this.#isAppending = false;
      if (!this.#closed) done();
    });
  }

  compact(group: string, to: number, confState: ConfState): void {
    assert(!this.#closed, 'compaction of a closed log');
    // After a failure nothing more is written, even if the owner has not been notified of it yet.
    if (this.#failure !== null) return;
    const state = this.#groups.byName(group);
    if (to <= state.base().index) return;
    const term = state.term(to);
    assert(typeof term === 'number', () => `compaction of ${group} to ${to}, behind its end at ${state.lastIndex()}`);
    state.compactTo({ index: to, term, confState });
  }

  scrub(): void {
    this.#wantsScrub = true;
  }

  get isScrubbing(): boolean {
    return this.#wantsScrub || this.#segments.isScrubbing;
  }

  sizeBytes(): number {
    return this.#segments.sizeBytes();
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    try {
      if (!this.#isAppending && this.#failure === null) this.#markClosed();
    } finally {
      this.#segments.close();
      this.#device.close();
    }
  }

  /** Does a scrub's share of an append. Each such append is synced, because only then can a segment be removed. */
  #continueScrub(): void {
    if (this.#wantsScrub) {
      this.#wantsScrub = false;
      if (this.#segments.current.hasBody) this.#roll();
      this.#segments.scrub();
      // A record after the restated groups proves to recovery that they are complete.
      for (const group of this.#groups.numbered()) group.commitUnwritten = true;
    }
    this.#relocation.plan();
    this.#dirtySegments.add(this.#segments.current);
  }

  /** Writes the records of one group. Returns whether they have to be synced. */
  #putWrite({ group: name, snapshot, hardState, entries }: GroupWrite): boolean {
    const group = this.#groups.byName(name);
    let mustSync = false;
    if (group.number === 0) {
      assert(this.#groups.nextNumber <= GROUPS_MAX, () => `${name} is one group too many`);
      this.#put(KIND.group, FLAG_NEW_GROUP, this.#groups.nextNumber, 0, 0, encodeGroup(group));
      this.#groups.assignNumber(group, this.#groups.nextNumber);
    }
    if (snapshot !== undefined) {
      this.#putSnapshot(group, snapshot);
      mustSync = true;
    }
    const first = entries?.[0];
    if (hardState !== undefined) mustSync = this.#putHardState(group, withCommitBelow(hardState, first, group.lastIndex())) || mustSync;
    if (entries !== undefined && first !== undefined) {
      this.#putEntries(group, [first]);
      // The replaced suffix is gone now. If the rest of the batch is torn off, recovery lowers the commit index to what is there.
      if (hardState !== undefined) this.#putHardState(group, hardState);
      this.#putEntries(group, entries.slice(1));
      mustSync = true;
    }
    return mustSync;
  }

  #putSnapshot(group: GroupState, snapshot: SnapshotMetadata): void {
    this.#put(KIND.snapshot, 0, group.number, snapshot.term, snapshot.index, encodeConfState(snapshot.confState));
    group.restore(snapshot);
    group.writtenBase = snapshot.index;
  }

  /** Writes the hard state. Returns whether term or vote changed. */
  #putHardState(group: GroupState, { term, vote, commit }: HardState): boolean {
    const before = group.hardState();
    const changed = term !== before.term || vote !== before.vote;
    if (!changed && commit <= before.commit) return false;
    this.#put(KIND.hardState, vote === null ? 0 : FLAG_HAS_VOTE, group.number, term, commit, encodeVote(vote));
    group.setHardState({ term, vote, commit });
    return changed;
  }

  #putEntries(group: GroupState, entries: readonly Entry[]): void {
    for (let i = 0; i < entries.length; i += 1) {
      const { type, term, index, data } = must(entries[i], 'an entry');
      const offset = this.#put(KIND.entry, type === 'normal' ? 0 : FLAG_CONF_CHANGE, group.number, term, index, data);
      if (i === 0) group.truncateFrom(index);
      const segment = this.#segments.current;
      group.index.push(term, segment.number, offset, data.length);
      noteEntry(segment, group.number, index);
    }
    this.#groups.cache.add(group.cached, entries);
  }

  #putCopy(group: GroupState, { type, term, index, data }: Entry): void {
    const offset = this.#put(KIND.entryCopy, type === 'normal' ? 0 : FLAG_CONF_CHANGE, group.number, term, index, data);
    const segment = this.#segments.current;
    group.index.set(index, term, segment.number, offset, data.length);
    noteEntry(segment, group.number, index);
  }

  /** Writes the group's compaction, and the commit index that recovery lowered, if no record has them yet. */
  #putUnwritten(group: GroupState): void {
    if (group.commitUnwritten) {
      const { term, vote, commit } = group.hardState();
      this.#put(KIND.hardState, vote === null ? 0 : FLAG_HAS_VOTE, group.number, term, commit, encodeVote(vote));
      group.commitUnwritten = false;
    }
    const { index, term, confState } = group.base();
    if (group.writtenBase === index) return;
    this.#put(KIND.compaction, 0, group.number, term, index, encodeConfState(confState));
    group.writtenBase = index;
  }

  /**
   * Writes one record at the end of the log, in the next segment if it does not fit. The change must not be visible in the groups yet,
   * because a new segment restates them as they were before this record.
   *
   * @returns the record's offset in the current segment
   */
  #put(kind: number, flags: number, group: number, term: number, index: number, body: Uint8Array): number {
    if (!this.#segments.fits(recordBytes(body.length))) this.#roll();
    const offset = this.#encode(kind, flags, group, term, index, body);
    this.#segments.current.hasBody = true;
    this.#closedCleanly = kind === KIND.syncMark;
    return offset;
  }

  /** Continues in the next segment. It begins with the state of all groups, so that no older segment is needed for that. */
  #roll(): void {
    this.#segments.roll();
    for (const group of this.#groups.numbered()) {
      const { term, index } = group.base();
      this.#encode(KIND.group, 0, group.number, term, index, encodeGroup(group));
      group.writtenBase = index;
    }
    this.#segments.prepareSpare();
    this.#relocation.plan();
  }

  #encode(kind: number, flags: number, group: number, term: number, index: number, body: Uint8Array): number {
    const segment = this.#segments.current;
    const start = this.#buffer.length;
    const offset = segment.end;
    if (this.#runs.at(-1)?.segment !== segment) this.#runs.push({ segment, start, offset });
    this.#sequence += 1;
    const header = this.#header;
    header.kind = kind;
    header.flags = flags;
    header.group = group;
    header.sequence = this.#sequence;
    header.lag = this.#sequence - this.#syncedThrough;
    header.term = term;
    header.index = index;
    this.#buffer.add(header, body, segment.salt);
    segment.end += this.#buffer.length - start;
    return offset;
  }

  #flush(): void {
    const { bytes, length } = this.#buffer;
    for (let i = 0; i < this.#runs.length; i += 1) {
      const { segment, start, offset } = must(this.#runs[i], 'a run');
      this.#dirtySegments.add(segment);
      segment.file.write(bytes, start, this.#runs[i + 1]?.start ?? length, offset);
    }
    this.#runs.length = 0;
    this.#buffer.clear();
  }

  #sync(done: () => void, onFailure: (error: Error) => void): void {
    const segments = [...this.#dirtySegments];
    this.#dirtySegments.clear();
    const sequence = this.#sequence;
    let pendingSyncs = segments.length;
    let failure: Error | null = null;
    for (const segment of segments) {
      segment.file.sync((error) => {
        failure ??= error;
        pendingSyncs -= 1;
        if (pendingSyncs > 0 || this.#closed) return;
        if (failure !== null) return this.#fail(failure, onFailure);
        this.#onSynced(sequence, done, onFailure);
      });
    }
  }

  #onSynced(sequence: number, done: () => void, onFailure: (error: Error) => void): void {
    this.#isAppending = false;
    this.#syncedThrough = sequence;
    for (const group of this.#groups.numbered()) group.durableBase = group.writtenBase;
    try {
      // The segment is removed before `done`, which may append again: no truncation that is not yet synced may cause the removal.
      this.#reclaim();
    } catch (error) {
      return this.#fail(error, onFailure);
    }
    done();
  }

  /** Removes the oldest segment if no entry in it is needed any more. At most one per append, unless that trims. */
  #reclaim(): void {
    const oldest = this.#segments.live[0];
    if (oldest === undefined || oldest === this.#segments.current) return;
    for (const [number, last] of oldest.lastIndexes) {
      if (last > must(this.#groups.byNumber(number), 'a group').durableBase) return;
    }
    this.#segments.retireOldest();
    this.#relocation.plan();
    if (this.#isTrimming) this.#reclaim();
  }

  /** Stops the log after a failed write or sync, because the state of the disk is unknown then. */
  #fail(cause: unknown, onFailure: (error: Error) => void): void {
    const error = cause instanceof LogCorruptionError ? cause : new LogWriteError(cause);
    this.#failure ??= error;
    this.#isAppending = false;
    this.#device.schedule(() => onFailure(error));
  }

  /** Makes everything durable and records that in a last mark, so that later damage is not taken for a torn tail. */
  #markClosed(): void {
    for (const segment of this.#dirtySegments) segment.file.syncNow();
    this.#syncedThrough = this.#sequence;
    if (this.#closedCleanly || this.#sequence === 0 || !this.#segments.fits(recordBytes(0))) return;
    this.#put(KIND.syncMark, 0, 0, 0, 0, NO_BYTES);
    this.#flush();
    this.#segments.current.file.syncNow();
  }
}

function recoverOrClose(device: LogDevice, groups: GroupTable): RecoveredLog {
  try {
    return recover(device, groups);
  } catch (error) {
    device.close();
    throw error;
  }
}
