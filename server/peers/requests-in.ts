import { decodeId, decodeTransferPart, encodeErrorBody, type Status } from './bulk-frames.ts';
import type { BulkSender } from './bulk-sender.ts';
import { WireError } from './bytes.ts';
import type { Connection, ConnectionContext } from './connection.ts';
import type { Frame } from './frame.ts';
import { LazyContext } from './incoming-context.ts';
import { IncomingTransfer, OutgoingTransfer } from './transfer.ts';
import { type PeerHandlers, PeerReplyError } from './types.ts';

/** Requests that arrive over one connection: collects their frames, calls the owner's handler and sends the response. */
export class IncomingRequests {
  readonly #context: ConnectionContext;
  readonly #connection: Connection;
  readonly #sender: BulkSender;
  readonly #onRequest: PeerHandlers['onRequest'];
  readonly #partialRequests = new Map<number, IncomingTransfer>();
  readonly #runningRequests = new Map<number, LazyContext>();
  #partialBytes = 0;
  /** Size of all requests whose handlers run, including cancelled ones. */
  #runningBytes = 0;
  #runningCount = 0;
  #responseBytes = 0;

  constructor(context: ConnectionContext, connection: Connection, sender: BulkSender, onRequest: PeerHandlers['onRequest']) {
    this.#context = context;
    this.#connection = connection;
    this.#sender = sender;
    this.#onRequest = onRequest;
  }

  /** @throws WireError */
  onRequestFrame(frame: Frame): void {
    const { limits } = this.#context;
    const part = decodeTransferPart('request', frame);
    let transfer = this.#partialRequests.get(part.id);
    if (part.head !== null) {
      if (transfer !== undefined || this.#runningRequests.has(part.id)) throw new WireError('a request begins twice');
      if (this.#partialRequests.size >= limits.requestsMax) throw new WireError('more requests than may be under way');
      transfer = new IncomingTransfer(part.head, limits.requestBytesMax);
      this.#partialRequests.set(part.id, transfer);
      this.#partialBytes += transfer.totalBytes;
      if (this.#partialBytes > limits.requestQueueBytesMax) throw new WireError('more bytes of requests than may be under way');
    }
    if (transfer === undefined) throw new WireError('a request without its beginning');
    const body = transfer.add(part);
    if (body === null || transfer.fields.kind !== 'request') return;
    this.#forget(part.id, transfer);
    this.#run(part.id, transfer.fields.method, body, transfer.fields.timeoutMs);
  }

  /** @throws WireError */
  onCancel(frame: Frame): void {
    const id = decodeId(frame);
    const transfer = this.#partialRequests.get(id);
    if (transfer !== undefined) this.#forget(id, transfer);
    this.#runningRequests.get(id)?.abort('cancelled');
    this.#runningRequests.delete(id);
  }

  /** Cancels everything, because the connection is gone. */
  close(reason: string): void {
    this.#partialRequests.clear();
    for (const context of this.#runningRequests.values()) context.abort(reason);
    this.#runningRequests.clear();
  }

  #forget(id: number, transfer: IncomingTransfer): void {
    this.#partialRequests.delete(id);
    this.#partialBytes -= transfer.totalBytes;
  }

  #run(id: number, method: string, body: Uint8Array, timeoutMs: number): void {
    const { limits, timers } = this.#context;
    if (this.#runningCount >= limits.requestsMax || this.#runningBytes + body.length > limits.requestQueueBytesMax) {
      this.#respond(id, 'not-taken', Buffer.alloc(0));
      return;
    }
    const context = new LazyContext(timers, timeoutMs);
    this.#runningRequests.set(id, context);
    this.#runningCount += 1;
    this.#runningBytes += body.length;
    void this.#handle(id, method, body, context);
  }

  async #handle(id: number, method: string, body: Uint8Array, context: LazyContext): Promise<void> {
    let status: Status = 'ok';
    let response: Uint8Array;
    try {
      response = await this.#onRequest(this.#connection.remote, method, body, context);
    } catch (error) {
      status = 'error';
      // The caller has cancelled or disconnected, which is most likely why the handler failed. Nobody needs to know.
      if (this.#runningRequests.get(id) !== context) response = Buffer.alloc(0);
      else
        response = errorResponse(error, (text) =>
          this.#context.log('error', 'peer-request-failed', { peer: this.#connection.remote.name, method, error: text }),
        );
    }
    context.dispose();
    this.#runningCount -= 1;
    this.#runningBytes -= body.length;
    // If the id belongs to another request by now, this one was cancelled.
    if (this.#runningRequests.get(id) !== context) return;
    this.#runningRequests.delete(id);
    this.#respond(id, status, response);
  }

  #respond(id: number, status: Status, response: Uint8Array): void {
    const { limits, clock } = this.#context;
    const fits = response.length <= limits.requestBytesMax && this.#responseBytes + response.length <= limits.requestQueueBytesMax;
    if (!fits)
      this.#context.log('error', 'peer-answer-too-large', {
        peer: this.#connection.remote.name,
        bytes: response.length,
        queuedBytes: this.#responseBytes,
      });
    const body = fits ? response : Buffer.alloc(0);
    this.#responseBytes += body.length;
    const head = { kind: 'response', status: fits ? status : 'answer-lost' } as const;
    this.#sender.add(
      new OutgoingTransfer({
        id,
        head: () => head,
        body,
        clock,
        chunkBytesMax: limits.bulkChunkBytesMax,
        onSent: () => {
          this.#responseBytes -= body.length;
        },
      }),
    );
  }
}

/** The response for a handler's error. Only a `PeerReplyError` is meant for the other side. */
export function errorResponse(error: unknown, log: (text: string) => void): Buffer {
  if (error instanceof PeerReplyError) return encodeErrorBody(error.code, error.message);
  log(error instanceof Error ? (error.stack ?? error.message) : String(error));
  return encodeErrorBody('internal', 'the request failed on the peer; its log says why');
}
