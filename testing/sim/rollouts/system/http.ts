/** HTTP without sockets: a handler of Node's shape is called with a request, and its response goes to a receiver. */
import { EventEmitter } from 'node:events';

export type Headers = Readonly<Record<string, string>>;

export interface Request {
  readonly method: string;
  readonly url: string;
  readonly headers: Headers;
  readonly body?: Buffer | undefined;
}

export interface Receiver {
  readonly head: (status: number, headers: Headers) => void;
  readonly data: (bytes: Buffer) => void;
  /** @param isComplete false if the connection was broken off */
  readonly end: (isComplete: boolean) => void;
}

export type Handler = (request: Request, response: Response) => void;

/** The part of `ServerResponse` that nodes and the agent use. */
export class Response extends EventEmitter {
  destroyed = false;
  headersSent = false;
  readonly #receiver: Receiver;

  constructor(receiver: Receiver) {
    super();
    this.#receiver = receiver;
  }

  /** @param list names and values in turn */
  writeHead(status: number, list: readonly string[]): this {
    const headers: Record<string, string> = {};
    for (let at = 0; at < list.length; at += 2) headers[list[at] ?? ''] = list[at + 1] ?? '';
    this.headersSent = true;
    if (!this.destroyed) this.#receiver.head(status, headers);
    return this;
  }

  flushHeaders(): void {
    // They have left with `writeHead`.
  }

  write(chunk: string | Uint8Array): boolean {
    if (!this.destroyed) this.#receiver.data(Buffer.from(chunk));
    return true;
  }

  end(chunk: string | Uint8Array = ''): void {
    if (chunk.length > 0) this.write(chunk);
    this.#close(true);
  }

  destroy(): void {
    this.#close(false);
  }

  #close(isComplete: boolean): void {
    if (this.destroyed) return;
    this.destroyed = true;
    this.#receiver.end(isComplete);
    queueMicrotask(() => this.emit('close'));
  }
}

export interface Reply {
  /** 0 if the connection was broken off. */
  readonly status: number;
  readonly headers: Headers;
  readonly body: Buffer;
}

/** Calls a handler, and collects its whole response. */
export async function collect(handler: Handler, request: Request): Promise<Reply> {
  return new Promise((resolve) => {
    const chunks: Buffer[] = [];
    let head = { status: 0, headers: {} as Headers };
    const receiver: Receiver = {
      head: (status, headers) => void (head = { status, headers }),
      data: (bytes) => void chunks.push(bytes),
      end: (isComplete) => resolve({ ...head, status: isComplete ? head.status : 0, body: Buffer.concat(chunks) }),
    };
    handler(request, new Response(receiver));
  });
}
