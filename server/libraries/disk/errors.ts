/** Reason why a data directory must not be used. */
export type DataDirProblem =
  /** The directory is in use, by another process or within this one. */
  | 'locked'
  /** The directory cannot be written: the disk is full, or the directory belongs to another user. */
  | 'not-writable'
  /** A file in the directory differs from what was written. */
  | 'damaged'
  /** A newer version of Confman wrote the directory. */
  | 'newer-format'
  /** A restore or a recovery into the directory has not been completed. */
  | 'unfinished'
  /** The directory belongs to a node with another name. */
  | 'other-node'
  /** The log of the directory is kept in another place than the settings say. */
  | 'other-log';

/** A data directory must not be used as it is. The message says what to do. */
export class DataDirError extends Error {
  override readonly name = 'DataDirError';
  readonly kind: DataDirProblem;

  constructor(kind: DataDirProblem, message: string, options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
  }
}
