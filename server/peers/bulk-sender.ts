import type { Connection } from './connection.ts';

/** Maximum bytes that wait in the socket: enough to keep the connection busy, few enough that transfers take turns fairly. */
const AHEAD_BYTES_MAX = 256 * 1024;

/** A transfer that is sent in one or more frames, in turns with all others of the connection. */
export interface FrameSource {
  /** Returns the next frame, and whether it is the last one. Called when the frame can be written at once. */
  next(): { readonly frame: Buffer; readonly last: boolean };
}

/** Writes the frames of many transfers in turns, so that a large transfer delays a small one by one frame only. */
export class BulkSender {
  readonly #connection: Connection;
  /** Transfers in the order of their turns. */
  readonly #transfers = new Set<FrameSource>();

  constructor(connection: Connection) {
    this.#connection = connection;
    connection.onDrain = () => this.#pump();
  }

  add(outgoing: FrameSource): void {
    this.#transfers.add(outgoing);
    this.#pump();
  }

  /** Removes a transfer. Its remaining frames are not written. */
  remove(outgoing: FrameSource): void {
    this.#transfers.delete(outgoing);
  }

  #pump(): void {
    for (const outgoing of this.#transfers) {
      if (this.#connection.closed || this.#connection.queuedBytes >= AHEAD_BYTES_MAX) return;
      // Deleting and adding moves the transfer to the end of the set, where this loop reaches it again.
      this.#transfers.delete(outgoing);
      const { frame, last } = outgoing.next();
      if (!last) this.#transfers.add(outgoing);
      this.#connection.write(frame);
    }
  }
}
