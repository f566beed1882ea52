import type { MemoryDisk } from './memory-device.ts';
import { SegmentLog } from '../segment-log.ts';

export interface MemoryLogStoreOptions {
  /** Bytes per segment; 64 KiB by default. */
  readonly segmentBytes?: number | undefined;
  /** Maximum bytes of recent entries in memory; 1 MiB by default. */
  readonly cacheBytes?: number | undefined;
  /** Returns 32 random bits; a fixed sequence by default. */
  readonly random?: (() => number) | undefined;
}

/** The log on a disk in memory that can crash. It is the same code as the log in files, recovery included. */
export class MemoryLogStore extends SegmentLog {
  /**
   * Opens the log on `disk`. After `disk.crash(…)` this store is dead, and the next one sees what survived. `done` is called when the
   * disk's scheduler completes the sync.
   *
   * @throws LogCorruptionError for damage other than a torn tail, LogVersionError for a newer format
   */
  static open(disk: MemoryDisk, options: MemoryLogStoreOptions = {}): MemoryLogStore {
    let salt = 0x9e3779b9;
    const fixed = (): number => {
      salt = (Math.imul(salt, 0x85ebca6b) + 0xc2b2ae35) >>> 0;
      return salt;
    };
    return new MemoryLogStore(disk.device(), {
      segmentBytes: options.segmentBytes ?? 64 * 1024,
      cacheBytes: options.cacheBytes ?? 1024 * 1024,
      random: options.random ?? fixed,
    });
  }
}
