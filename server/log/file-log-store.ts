import { randomBytes } from 'node:crypto';

import { FileDevice } from './file-device.ts';
import { SegmentLog } from './segment-log.ts';

export interface FileLogStoreOptions {
  /** Bytes per segment file; 16 MiB by default. */
  readonly segmentBytes?: number | undefined;
  /** Maximum bytes of recent entries in memory; 32 MiB by default. */
  readonly cacheBytes?: number | undefined;
}

/** The log of a node in segment files. */
export class FileLogStore extends SegmentLog {
  /**
   * Opens the log in `dir`, or creates an empty one. It reads and verifies the whole log synchronously. The caller holds the lock on the
   * data directory.
   *
   * @throws LogCorruptionError for damage other than a torn tail, LogVersionError for a newer format
   */
  static open(dir: string, options: FileLogStoreOptions = {}): FileLogStore {
    return new FileLogStore(new FileDevice(dir), {
      segmentBytes: options.segmentBytes ?? 16 * 1024 * 1024,
      fillsFirst: true,
      cacheBytes: options.cacheBytes ?? 32 * 1024 * 1024,
      random: () => randomBytes(4).readUInt32LE(),
    });
  }
}
