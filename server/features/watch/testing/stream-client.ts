/** The client of one event stream on a socket in memory, so that a test decides when it takes data. */
import { Socket, type SocketConstructorOpts } from 'node:net';
import type { FastifyInstance } from 'fastify';
import type { Received } from '../../../http/testing/sse.ts';

type Done = (error?: Error | null) => void;

/** The default depends on the version of Node.js. */
const SOCKET_OPTIONS: SocketConstructorOpts & { readonly highWaterMark: number } = { highWaterMark: 16 * 1024 };

export class StreamClient extends Socket {
  readonly events: Received[] = [];
  /** Status of the response; null until it arrives. */
  status: number | null = null;
  /** Number of times that the server has written to the socket. */
  writes = 0;
  #isSlow = false;
  #isComplete = false;
  #pendingWrite: (() => void) | null = null;
  /** Bytes that are no whole chunk yet, and text that is no whole event yet. */
  #raw = '';
  #text = '';

  constructor(app: FastifyInstance, path: string, headers: Readonly<Record<string, string>>) {
    super(SOCKET_OPTIONS);
    app.server.emit('connection', this);
    const lines = Object.entries({ host: 'node.invalid', ...headers }).map(([name, value]) => `${name}: ${value}\r\n`);
    this.push(`GET ${path} HTTP/1.1\r\n${lines.join('')}\r\n`);
  }

  get hasEnded(): boolean {
    return this.destroyed || this.#isComplete || (this.status !== null && this.status !== 200);
  }

  /** Stops taking data, or takes it again. */
  slow(isSlow: boolean): void {
    this.#isSlow = isSlow;
    const pendingWrite = this.#pendingWrite;
    if (isSlow || pendingWrite === null) return;
    this.#pendingWrite = null;
    pendingWrite();
  }

  named(name: string): readonly Received[] {
    return this.events.filter(({ event }) => event === name);
  }

  override _read(): void {}

  override _final(done: Done): void {
    done();
  }

  override _write(chunk: Buffer | string, _encoding: BufferEncoding, done: Done): void {
    this.#receive(chunk.toString('latin1'), done);
  }

  #receive(bytes: string, done: Done): void {
    const take = (): void => {
      this.writes += 1;
      this.#parse(bytes);
      done();
    };
    if (this.#isSlow) this.#pendingWrite = take;
    else take();
  }

  override _writev(chunks: { readonly chunk: Buffer | string }[], done: Done): void {
    this.#receive(chunks.map(({ chunk }) => chunk.toString('latin1')).join(''), done);
  }

  #parse(bytes: string): void {
    this.#raw += bytes;
    if (this.status === null) {
      this.status = Number(this.#raw.split(' ')[1]);
      this.#raw = this.#raw.slice(this.#raw.indexOf('\r\n\r\n') + 4);
    }
    for (let end = this.#raw.indexOf('\r\n'); this.status === 200 && end !== -1; end = this.#raw.indexOf('\r\n')) {
      const next = end + 2 + Number(`0x${this.#raw.slice(0, end)}`);
      if (this.#raw.length < next + 2) break;
      if (!this.#raw.startsWith('\r\n', next)) throw new TypeError('a chunk is not framed correctly');
      this.#isComplete = next === end + 2;
      this.#text += this.#raw.slice(end + 2, next);
      this.#raw = this.#raw.slice(next + 2);
    }
    const blocks = this.#text.split('\n\n');
    this.#text = blocks.pop() ?? '';
    for (const block of blocks) {
      const [, event, id = null, data] = /^event: (.*)\n(?:id: (.*)\n)?data: (.*)$/.exec(block) ?? [];
      if (event !== undefined && data !== undefined) this.events.push({ event, id, data: JSON.parse(data) as Received['data'] });
    }
  }
}
