import { must } from '../../lib/kernel/assert.ts';
import type { LogDevice, LogDeviceFile } from './device.ts';
import type { GroupTable } from './group-table.ts';
import { couldBeRecord, emptyRecordHeader, KIND, readRecord, recordBody } from './record.ts';
import { Replay } from './replay.ts';
import { decodeSegmentHeader, SEGMENT_HEADER_BYTES, segmentName, segmentNumber } from './segment-header.ts';
import type { Segment } from './segment-set.ts';
import { LogCorruptionError } from './types.ts';

/**
 * Opens a log: verifies all records, tells a torn tail from damage, truncates the tail and makes the rest durable.
 *
 * The writer has at most one batch under way. Each record's lag says up to which sequence number everything had been synced when it was
 * written. After a bad record there can be:
 *
 * - a valid record whose lag proves that the bad one had been synced: damage;
 * - a valid record that proves no such thing, so that both are of the batch under way. A disk may write the sectors of a batch in any
 *   order, so the tail is torn if a whole sector between the two is missing. Otherwise the bad record was changed after it was written:
 *   damage;
 * - no valid record: a torn tail.
 */

/** Bytes that a disk writes completely or not at all. */
const SECTOR_BYTES = 512;
const ZEROS = Buffer.alloc(64 * 1024);

export interface RecoveredLog {
  /** Segments in use, oldest first; none for a new log. */
  readonly live: Segment[];
  /** Empty segment after the last record, ready for use. */
  readonly spare: Segment | null;
  readonly logId: bigint | null;
  /** Sequence number of the last record; 0 if there is none. */
  readonly lastSequence: number;
  /** Whether the log was closed cleanly. */
  readonly closedCleanly: boolean;
  /** Size of the torn tail that was truncated. */
  readonly cutBytes: number;
}

interface Position {
  readonly segment: number;
  readonly offset: number;
}

/**
 * Reads the whole log into `groups`, which must be empty, and makes every remaining record durable.
 *
 * @throws LogCorruptionError with file and offset, or LogVersionError for a newer format; the disk is unchanged then
 */
export function recover(device: LogDevice, groups: GroupTable): RecoveredLog {
  const { segments, logId, temporary } = openSegments(device);
  try {
    const scan = new RecoveryScan(segments, groups);
    scan.run();
    const cutBytes = scan.repair();
    if (temporary.length > 0) {
      for (const name of temporary) device.remove(name);
      device.syncDirectory();
    }
    const { live, spare } = splitSpare(device, segments, scan.lastSegment);
    return { live, spare, logId, lastSequence: scan.lastSequence, closedCleanly: scan.closedCleanly, cutBytes };
  } catch (error) {
    for (const segment of segments) segment.file.close();
    throw error;
  }
}

function openSegments(device: LogDevice): { segments: Segment[]; logId: bigint | null; temporary: string[] } {
  const names = device.list();
  const numbers = names.map(segmentNumber).filter((n) => n !== null);
  numbers.sort((a, b) => a - b);
  const segments: Segment[] = [];
  const files: LogDeviceFile[] = [];
  let logId: bigint | null = null;
  try {
    for (const number of numbers) {
      const name = segmentName(number);
      const before = segments.at(-1);
      if (before !== undefined && number !== before.number + 1) {
        throw new LogCorruptionError(`${segmentName(before.number + 1)} is missing between its neighbours`);
      }
      const file = device.open(name);
      files.push(file);
      const header = decodeSegmentHeader(name, file.read(0, SEGMENT_HEADER_BYTES));
      const size = file.size();
      if (size < header.preallocatedBytes) {
        throw new LogCorruptionError(`${name}, byte ${size}: the file ends before its ${header.preallocatedBytes} bytes`);
      }
      if (logId !== null && header.logId !== logId) {
        throw new LogCorruptionError(`${name}, byte 24: belongs to another log than the segments before it`);
      }
      logId = header.logId;
      const { salt } = header;
      segments.push({ number, salt, file, end: SEGMENT_HEADER_BYTES, size, hasBody: false, lastIndexes: new Map() });
    }
  } catch (error) {
    for (const file of files) file.close();
    throw error;
  }
  return { segments, logId, temporary: names.filter((name) => name.endsWith('.tmp')) };
}

/** Separates the segments with records, and one empty segment after them, from the rest. The rest is removed, the last one first. */
function splitSpare(device: LogDevice, segments: Segment[], lastSegment: number): { live: Segment[]; spare: Segment | null } {
  const live = segments.slice(0, lastSegment + 1);
  for (const segment of segments.slice(lastSegment + 2).reverse()) {
    segment.file.close();
    device.remove(segmentName(segment.number));
    device.syncDirectory();
  }
  return { live, spare: segments[lastSegment + 1] ?? null };
}

/** Maximum bytes that one read can return. */
const SEGMENT_BYTES_MAX = 2 ** 31 - 1;

class RecoveryScan {
  readonly #segments: readonly Segment[];
  readonly #groups: GroupTable;
  readonly #replay: Replay;
  readonly #header = emptyRecordHeader();
  /** Position after the last valid record. */
  #tail: Position = { segment: 0, offset: SEGMENT_HEADER_BYTES };
  /** Position of the first record that no later record proves to have been synced. */
  #firstUnproven: Position = { segment: 0, offset: SEGMENT_HEADER_BYTES };
  #provenThrough = 0;
  /** Expected sequence number; null before the first record of a log whose oldest segments were removed. */
  #expectedSequence: number | null;
  #isTorn = false;
  closedCleanly = false;

  constructor(segments: Segment[], groups: GroupTable) {
    this.#segments = segments;
    this.#groups = groups;
    this.#replay = new Replay(groups, segments);
    this.#expectedSequence = (segments[0]?.number ?? 1) === 1 ? 1 : null;
  }

  get lastSequence(): number {
    return (this.#expectedSequence ?? 1) - 1;
  }

  /** Position of the segment that is written to next. */
  get lastSegment(): number {
    return this.#tail.segment;
  }

  /** Reads and applies all records, and finds the tail. */
  run(): void {
    for (let i = 0; i < this.#segments.length; i += 1) {
      if (!this.#readSegment(i)) {
        this.#classifyTail();
        break;
      }
    }
    const violation = this.#replay.finish();
    if (violation !== null) throw this.#corruptionAt(this.#tail, violation);
    this.#checkFirstSegment();
  }

  /** Reads a whole segment. If it is too large for one read, the log did not write it, because entries have at most 1 GiB. */
  #bytes(i: number): Buffer {
    const { file } = this.#segment(i);
    const size = file.size();
    if (size > SEGMENT_BYTES_MAX) throw this.#corruptionAt({ segment: i, offset: 0 }, `the file has ${size} bytes, more than any segment`);
    return file.read(0, size);
  }

  /** Reads one segment. True if only zeros follow its last record, so that reading continues in the next one. */
  #readSegment(i: number): boolean {
    const segment = this.#segment(i);
    const bytes = this.#bytes(i);
    const header = this.#header;
    let offset = SEGMENT_HEADER_BYTES;
    for (;;) {
      const length = readRecord(bytes, offset, bytes.length, segment.salt, header);
      if (length === 0) break;
      const { sequence, lag } = header;
      if (this.#expectedSequence !== null && sequence !== this.#expectedSequence) return false;
      const violation = this.#replay.apply(segment, offset, header, recordBody(bytes, offset, header.bodyBytes));
      if (violation !== null) throw this.#corruptionAt({ segment: i, offset }, violation);
      if (sequence - lag > this.#provenThrough || this.#expectedSequence === null) {
        this.#provenThrough = sequence - lag;
        this.#firstUnproven = { segment: i, offset };
      }
      this.#expectedSequence = sequence + 1;
      this.closedCleanly = header.kind === KIND.syncMark;
      offset += length;
      segment.end = offset;
      this.#tail = { segment: i, offset };
    }
    return lastNonZero(bytes, offset) === -1;
  }

  /** Decides whether an unexpected end of the log is a torn tail or damage. */
  #classifyTail(): void {
    const expected = this.#expectedSequence;
    if (expected === null) throw this.#corruptionAt(this.#tail, 'the first record is damaged');
    let first: Position | null = null;
    for (let i = this.#tail.segment; i < this.#segments.length; i += 1) {
      const segment = this.#segment(i);
      const bytes = this.#bytes(i);
      let offset = i === this.#tail.segment ? this.#tail.offset : SEGMENT_HEADER_BYTES;
      while (offset < bytes.length) {
        const length = this.#recordSizeAt(bytes, offset, segment.salt, expected);
        if (length > 0) {
          this.#checkLaterRecord(expected, { segment: i, offset });
          first ??= { segment: i, offset };
        }
        offset += length > 0 ? length : 8;
      }
    }
    if (first !== null && !this.#isSectorMissing(this.#tail, first)) {
      throw this.#corruptionAt(this.#tail, `record ${expected} is damaged, valid records follow`);
    }
    this.#isTorn = true;
  }

  #recordSizeAt(bytes: Buffer, offset: number, salt: number, expected: number): number {
    if (!couldBeRecord(bytes, offset, bytes.length, expected)) return 0;
    return readRecord(bytes, offset, bytes.length, salt, this.#header);
  }

  /** Decides whether a valid record after a bad one proves damage. */
  #checkLaterRecord(expected: number, position: Position): void {
    const { sequence, lag } = this.#header;
    if (sequence < expected) throw this.#corruptionAt(position, `record ${sequence} comes a second time`);
    if (sequence - lag >= expected) {
      throw this.#corruptionAt(this.#tail, `record ${expected} is damaged or missing; record ${sequence} proves that it was synced`);
    }
  }

  /** Whether some sector between two positions was never written. The padding at the end of a segment counts as missing. */
  #isSectorMissing(from: Position, to: Position): boolean {
    if (from.segment !== to.segment) return true;
    const bytes = this.#segment(from.segment).file.read(0, to.offset);
    for (let at = from.offset; at < to.offset;) {
      const end = Math.min(to.offset, (Math.floor(at / SECTOR_BYTES) + 1) * SECTOR_BYTES);
      if (isZero(bytes, at, end)) return true;
      at = end;
    }
    return false;
  }

  /**
   * Checks the first segment. Earlier segments can be gone only if a synced record follows its restated groups. If it holds nothing but
   * restated groups, perhaps not all, the log starts afresh.
   */
  #checkFirstSegment(): void {
    const { segment: i } = this.#tail;
    const segment = this.#segments[i];
    if (segment === undefined || segment.hasBody) return;
    if (i === 0 && segment.number > 1) throw this.#corruptionAt(this.#tail, 'the groups restated at the start of the log are incomplete');
    if (i === 0 || segment.end === SEGMENT_HEADER_BYTES) return;
    let dropped = 0;
    for (let at = SEGMENT_HEADER_BYTES; at < segment.end; dropped += 1) {
      at += readRecord(segment.file.read(0, segment.end), at, segment.end, segment.salt, this.#header);
    }
    this.#expectedSequence = (this.#expectedSequence ?? 1) - dropped;
    segment.end = SEGMENT_HEADER_BYTES;
    this.#tail = { segment: i - 1, offset: this.#segment(i - 1).end };
    if (this.#firstUnproven.segment === i) this.#firstUnproven = this.#tail;
    // A restated group may be the only trace of a compaction, so its base is written again.
    for (const group of this.#groups.numbered()) group.writtenBase = -1;
    this.#isTorn = true;
  }

  /**
   * Truncates a torn tail and writes the last unproven batch again. A killed process may have left it in the page cache only, even after a
   * failed sync, and from now on it counts as durable.
   *
   * @returns the number of bytes that were truncated
   */
  repair(): number {
    let truncatedBytes = 0;
    if (this.#isTorn) {
      // The last segment is truncated first, so that a crash in between leaves a tail that is still torn.
      for (let i = this.#segments.length - 1; i >= this.#tail.segment; i -= 1) {
        truncatedBytes += zeroFrom(this.#segment(i), i === this.#tail.segment ? this.#tail.offset : SEGMENT_HEADER_BYTES);
      }
    }
    for (let i = this.#firstUnproven.segment; i <= this.#tail.segment && i < this.#segments.length; i += 1) {
      const { file, end } = this.#segment(i);
      const start = i === this.#firstUnproven.segment ? this.#firstUnproven.offset : SEGMENT_HEADER_BYTES;
      const bytes = file.read(start, end - start);
      file.write(bytes, 0, bytes.length, start);
      file.syncNow();
    }
    return truncatedBytes;
  }

  #segment(i: number): Segment {
    return must(this.#segments[i], 'a segment');
  }

  #corruptionAt(at: Position, why: string): LogCorruptionError {
    const segment = this.#segments[at.segment];
    return new LogCorruptionError(`${segment === undefined ? 'log' : segmentName(segment.number)}, byte ${at.offset}: ${why}`);
  }
}

/** Fills a segment durably with zeros, from `offset` to its last non-zero byte. Returns the number of bytes. */
function zeroFrom(segment: Segment, offset: number): number {
  const bytes = segment.file.read(0, segment.file.size());
  const end = lastNonZero(bytes, offset) + 1;
  if (end === 0) return 0;
  const zeros = Buffer.alloc(end - offset);
  segment.file.write(zeros, 0, zeros.length, offset);
  segment.file.syncNow();
  return end - offset;
}

function isZero(bytes: Buffer, start: number, end: number): boolean {
  for (let at = start; at < end; at += ZEROS.length) {
    const length = Math.min(ZEROS.length, end - at);
    if (bytes.compare(ZEROS, 0, length, at, at + length) !== 0) return false;
  }
  return true;
}

/** Offset of the last byte that is not zero, from `start` on; -1 if there is none. */
function lastNonZero(bytes: Buffer, start: number): number {
  if (isZero(bytes, start, bytes.length)) return -1;
  let at = bytes.length - 1;
  while (bytes[at] === 0) at -= 1;
  return at;
}
