import { type AddressInfo, type Socket, connect, createServer } from 'node:net';

/** A connection to the cluster that tests can cut. */
export class BreakableConnection {
  readonly #sockets = new Set<Socket>();
  readonly #target: () => string;
  #open = true;
  readonly #server = createServer((near) => {
    if (!this.#open) {
      near.destroy();
      return;
    }
    const far = connect(Number(new URL(this.#target()).port), '127.0.0.1');
    for (const socket of [near, far]) {
      this.#sockets.add(socket);
      socket
        .on('error', () => undefined)
        .on('close', () => {
          this.#sockets.delete(socket);
          near.destroy();
          far.destroy();
        });
    }
    near.pipe(far).pipe(near);
  });

  constructor(target: () => string) {
    this.#target = target;
  }

  async start(): Promise<void> {
    await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve));
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  set open(open: boolean) {
    this.#open = open;
    if (!open) for (const socket of this.#sockets) socket.destroy();
  }

  stop(): void {
    this.open = false;
    this.#server.close();
  }
}
