import { createHash } from 'node:crypto';
import { closeSync, fdatasyncSync, openSync, readSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';

import { fsyncDir } from './durable.ts';
import { DataDirError } from './errors.ts';

/**
 * Format of a file that stores one number of milliseconds, which only increases. It is written in place, to two slots of one page each in
 * turn, so a torn write can damage the new number but never the old one. The caller waits for the sync, and the sync of a file that neither
 * grows nor is renamed is the cheapest.
 *
 *     slot    0  4 bytes  "CMck"
 *             4  u32      format, 1
 *             8  u64      the number
 *            16  16 bytes first half of the SHA-256 over the 16 bytes before
 */
const FORMAT = 1;
const MAGIC = Buffer.from('CMck');
const SLOT_BYTES = 4096;
const BODY_BYTES = 16;
const SLOT_USED_BYTES = 32;

export class ClockFile {
  readonly #fd: number;
  #ms: number;
  /** Slot for the next number, never the one with the current number. */
  #slot: number;

  private constructor(fd: number, ms: number, slot: number) {
    this.#fd = fd;
    this.#ms = ms;
    this.#slot = slot;
  }

  /**
   * Opens the file, and creates it if it does not exist.
   *
   * @throws DataDirError `newer-format`; `damaged` if neither slot is valid although something was written
   */
  static open(path: string): ClockFile {
    const fd = openSync(path, 'a+', 0o600);
    closeSync(fd);
    const file = openSync(path, 'r+');
    try {
      const page = Buffer.alloc(2 * SLOT_BYTES);
      const bytes = readSync(file, page, 0, page.length, 0);
      const values = [readSlot(page, 0, path), readSlot(page, SLOT_BYTES, path)];
      const hasData = page.subarray(0, bytes).some((byte) => byte !== 0);
      const [a, b] = [values[0] ?? -1, values[1] ?? -1];
      if (hasData && a < 0 && b < 0) {
        throw new DataDirError(
          'damaged',
          `${path} is damaged: neither of its slots can be read; restore the data directory, or let the node join again as a new member`,
        );
      }
      if (bytes < page.length) {
        writeSync(file, Buffer.alloc(page.length - bytes), 0, page.length - bytes, bytes);
        fdatasyncSync(file);
        fsyncDir(dirname(path));
      }
      return new ClockFile(file, Math.max(a, b, 0), a >= b ? 1 : 0);
    } catch (error) {
      closeSync(file);
      throw error;
    }
  }

  /** Number that was saved last; 0 if there is none. */
  get ms(): number {
    return this.#ms;
  }

  /**
   * Saves a number. It is durable when this returns.
   *
   * @throws the error of the disk; never retry, the process has to stop
   */
  save(ms: number): void {
    const slot = Buffer.alloc(SLOT_USED_BYTES);
    MAGIC.copy(slot);
    slot.writeUInt32BE(FORMAT, 4);
    slot.writeBigUInt64BE(BigInt(ms), 8);
    digest(slot.subarray(0, BODY_BYTES)).copy(slot, BODY_BYTES);
    writeSync(this.#fd, slot, 0, slot.length, this.#slot * SLOT_BYTES);
    fdatasyncSync(this.#fd);
    this.#ms = ms;
    this.#slot = 1 - this.#slot;
  }

  close(): void {
    closeSync(this.#fd);
  }
}

function digest(body: Uint8Array): Buffer {
  return createHash('sha256')
    .update(body)
    .digest()
    .subarray(0, SLOT_USED_BYTES - BODY_BYTES);
}

/** Reads and verifies a slot. @returns null if it was never written completely */
function readSlot(page: Buffer, start: number, path: string): number | null {
  const body = page.subarray(start, start + BODY_BYTES);
  if (!page.subarray(start + BODY_BYTES, start + SLOT_USED_BYTES).equals(digest(body)) || !body.subarray(0, 4).equals(MAGIC)) return null;
  const format = body.readUInt32BE(4);
  if (format > FORMAT) {
    throw new DataDirError(
      'newer-format',
      `${path} has format ${format}, this version of Confman reads ${FORMAT}; start the version that wrote it`,
    );
  }
  return Number(body.readBigUInt64BE(8));
}
