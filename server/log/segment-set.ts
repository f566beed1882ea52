import { assert, must } from '../../lib/kernel/assert.ts';
import type { LogDevice, LogDeviceFile } from './device.ts';
import { encodeSegmentHeader, SEGMENT_HEADER_BYTES, segmentName } from './segment-header.ts';

/** One segment file in use. */
export interface Segment {
  readonly number: number;
  readonly salt: number;
  readonly file: LogDeviceFile;
  /** Offset of the next record. */
  end: number;
  /** Size of the file, including preallocated bytes. */
  size: number;
  /** Whether the segment contains more than the restated groups at its start. If not, a record of any size fits. */
  hasBody: boolean;
  /** Highest index of an entry in this segment that may still be needed, by the number of its group. */
  readonly lastIndexes: Map<number, number>;
}

export interface SegmentSetOptions {
  /** Size at which the log continues in the next segment. */
  readonly segmentBytes: number;
  /** Whether the first segment of a new log is preallocated too, before it is used. */
  readonly fillsFirst: boolean;
  readonly logId: bigint;
  /** Returns 32 random bits. */
  readonly random: () => number;
  /** Called if the directory could not be made durable in the background. The log has to stop then. */
  readonly failed: (error: Error) => void;
}

/** Size of one write when a segment is preallocated synchronously. */
const ZEROS_BYTES = 1024 * 1024;

/** Maximum number of removed segments that are kept for reuse, besides the one that is being prepared. */
const RECYCLED_MAX = 1;

/**
 * The segment files of one log, oldest first, and those that wait for use. A segment gets its name only when its zeros and its header are
 * durable, so continuing in it needs no sync of the directory.
 */
export class SegmentSet {
  readonly #device: LogDevice;
  readonly #options: SegmentSetOptions;
  /** Segments in use, oldest first. The last one is written to. */
  readonly live: Segment[];
  #spare: Segment | null;
  #preparing = false;
  /** Files under a temporary name that can be filled again. */
  readonly #recycled: { readonly name: string; readonly size: number }[] = [];
  #temporaryCount = 0;
  #preparingBytes = 0;
  #closed = false;
  /** Segments below this number are deleted instead of reused, and their live entries are moved whatever it costs. */
  #scrubBelow = 0;
  /** Whether the file that is being prepared may still have entries from before a scrub. */
  #isRefilling = false;

  constructor(device: LogDevice, options: SegmentSetOptions, live: Segment[], spare: Segment | null) {
    this.#device = device;
    this.#options = options;
    this.live = live;
    this.#spare = spare;
  }

  get isPreparing(): boolean {
    return this.#preparing;
  }

  get isOldestScrubbed(): boolean {
    return (this.live[0]?.number ?? 0) < this.#scrubBelow;
  }

  get isScrubbing(): boolean {
    return this.isOldestScrubbed || (this.#isRefilling && this.#preparing);
  }

  /** Marks all segments before the current one for deletion, and deletes those that wait for reuse. */
  scrub(): void {
    this.#scrubBelow = this.current.number;
    this.#isRefilling = true;
    for (const { name } of this.#recycled.splice(0)) this.#device.remove(name);
    this.#device.syncDirectory();
  }

  get current(): Segment {
    return must(this.live.at(-1), 'a log without a segment');
  }

  byNumber(number: number): Segment {
    // Numbers have no gaps, so a segment's position follows from its number.
    const segment = this.live[number - must(this.live[0], 'a log without a segment').number];
    assert(segment?.number === number, () => `segment ${number} is not part of the log`);
    return segment;
  }

  /** Whether a record of this size belongs in the current segment. */
  fits(bytes: number): boolean {
    const { end, hasBody } = this.current;
    return !hasBody || end + bytes <= this.#options.segmentBytes;
  }

  /** Continues in the next segment. If none is ready yet, one is made on the spot. */
  roll(): Segment {
    const segment = this.#spare ?? this.#createSegment(this.#nextNumber());
    this.#spare = null;
    this.live.push(segment);
    return segment;
  }

  /** Prepares a segment in the background. A failure only costs speed, because the file contains nothing of the log yet. */
  prepareSpare(): void {
    if (this.#preparing || this.#closed || this.#spare !== null) return;
    this.#preparing = true;
    this.#isRefilling = false;
    const reused = this.#recycled.pop();
    const name = reused?.name ?? this.#temporaryName();
    let file: LogDeviceFile;
    try {
      file = reused === undefined ? this.#device.create(name) : this.#device.open(name);
    } catch {
      return this.#giveUpSpare(name, null);
    }
    const size = this.#options.segmentBytes;
    this.#preparingBytes = size;
    file.fill(size, (error) => {
      if (this.#closed) return file.close();
      if (error !== null) return this.#giveUpSpare(name, file);
      this.#finishSpare(name, file, size);
    });
  }

  /**
   * Removes the oldest segment from the log, for reuse or for good. This is durable before the next one can go, because a gap between
   * segments would look like damage.
   */
  retireOldest(): void {
    const oldest = must(this.live[0], 'a log without a segment');
    assert(this.live.length > 1, 'the current segment cannot be retired');
    this.live.shift();
    oldest.file.close();
    const name = segmentName(oldest.number);
    if (oldest.number >= this.#scrubBelow && this.#recycled.length < RECYCLED_MAX && oldest.end <= this.#options.segmentBytes) {
      const temporary = this.#temporaryName();
      this.#device.rename(name, temporary);
      this.#recycled.push({ name: temporary, size: Math.max(oldest.size, oldest.end) });
    } else {
      this.#device.remove(name);
    }
    this.#device.syncDirectory();
  }

  sizeBytes(): number {
    let bytes = this.#preparingBytes + (this.#spare?.size ?? 0);
    for (const segment of this.live) bytes += Math.max(segment.size, segment.end);
    for (const recycled of this.#recycled) bytes += recycled.size;
    return bytes;
  }

  close(): void {
    this.#closed = true;
    this.#preparing = false;
    for (const segment of this.live) segment.file.close();
    this.#spare?.file.close();
  }

  #nextNumber(): number {
    return (this.live.at(-1)?.number ?? 0) + 1;
  }

  #temporaryName(): string {
    this.#temporaryCount += 1;
    return `spare-${this.#temporaryCount}.tmp`;
  }

  /**
   * Makes a segment with a durable header and name. The first one of a log may be preallocated, because nobody waits for it yet. One that
   * is needed at once is not, and is slower to write to.
   */
  #createSegment(number: number): Segment {
    const name = this.#temporaryName();
    const file = this.#device.create(name);
    const size = number === 1 && this.#options.fillsFirst ? this.#options.segmentBytes : 0;
    const zeros = Buffer.alloc(Math.min(ZEROS_BYTES, size));
    for (let at = 0; at < size; at += zeros.length) file.write(zeros, 0, Math.min(zeros.length, size - at), at);
    const segment = this.#writeHeader(file, number, size);
    file.syncNow();
    this.#device.rename(name, segmentName(number));
    this.#device.syncDirectory();
    return segment;
  }

  #finishSpare(name: string, file: LogDeviceFile, size: number): void {
    let spare: Segment;
    try {
      spare = this.#writeHeader(file, this.#nextNumber(), size);
    } catch {
      return this.#giveUpSpare(name, file);
    }
    file.sync((error) => {
      if (this.#closed) return file.close();
      if (error !== null) return this.#giveUpSpare(name, file);
      // The log has continued meanwhile and used this number.
      if (spare.number !== this.#nextNumber()) return this.#finishSpare(name, file, size);
      try {
        this.#device.rename(name, segmentName(spare.number));
        this.#device.syncDirectory();
      } catch (cause) {
        return this.#options.failed(new Error(`segment ${spare.number} could not be made durable`, { cause }));
      }
      this.#spare = spare;
      this.#preparing = false;
      this.#preparingBytes = 0;
    });
  }

  /** Gives up preparing a segment. The log makes the next one on the spot, and then prepares another. */
  #giveUpSpare(name: string, file: LogDeviceFile | null): void {
    this.#preparing = false;
    this.#preparingBytes = 0;
    try {
      file?.close();
      this.#device.remove(name);
    } catch {
      // Nothing refers to the file, and the next opening removes it.
    }
  }

  #writeHeader(file: LogDeviceFile, number: number, size: number): Segment {
    const { logId, random } = this.#options;
    const salt = random() >>> 0;
    file.write(encodeSegmentHeader({ number, salt, logId, preallocatedBytes: size }), 0, SEGMENT_HEADER_BYTES, 0);
    return { number, salt, file, end: SEGMENT_HEADER_BYTES, size, hasBody: false, lastIndexes: new Map() };
  }
}

/** Records that a segment contains an entry. */
export function noteEntry(segment: Segment, group: number, index: number): void {
  const last = segment.lastIndexes.get(group);
  if (last === undefined || last < index) segment.lastIndexes.set(group, index);
}
