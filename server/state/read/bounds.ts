/** Bounds for ranges of text in statements. */

/** Greater than every text, because SQLite orders blobs above texts. The upper bound of a range without an end. */
export const ABOVE_ALL_TEXT = Buffer.alloc(0);

/** Keys of a namespace in `[from, to)`. */
export interface KeyRange {
  readonly from: string;
  readonly to: string | Buffer;
}
