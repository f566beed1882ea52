/**
 * The network between the peer ports, made of TCP proxies. Every node connects to the others through a proxy, so each direction between two
 * nodes can be cut, delayed or reset separately.
 *
 * A proxy can do the same to TCP as a network: hold bytes back, temporarily or forever, and break connections. It cannot lose, repeat or
 * reorder bytes within a connection. Messages can overtake each other only if they use different connections of a pair, because each has
 * its own delays. `testing/sim` tests lost, repeated and reordered messages.
 */
import { once } from 'node:events';
import { type Server, type Socket, connect, createServer } from 'node:net';

export interface LinkCondition {
  /** Whether bytes in this direction are held back until the cut ends, as if every packet was lost and sent again. */
  readonly cut: boolean;
  /** Range of the delay in milliseconds. Bytes of a connection stay in their order. */
  readonly delayMs: { readonly min: number; readonly max: number };
  /** Share of the packets that are retransmitted, which holds up their connection for a round trip. */
  readonly loss?: number | undefined;
}

const OPEN: LinkCondition = { cut: false, delayMs: { min: 0, max: 0 } };
/** Number of held bytes from which the sender has to wait too, as with a full TCP window. */
const HELD_BYTES_MAX = 4 * 2 ** 20;
/** Finds the name of the dialling node, which it sends in clear text (server/peers/handshake.ts, message 3). */
const NAME = /"name":"([^"]+)"/;
const OPENING_BYTES_MAX = 64 * 1024;
const PACKET_BYTES = 1460;
/** The link to another region: a round trip of 150 ms, jitter of 10 ms each way, and 0.5 % loss. */
const DISTANT: LinkCondition = { cut: false, delayMs: { min: 65, max: 85 }, loss: 0.005 };

/** One direction of one connection. */
class Pipe {
  readonly #from: Socket;
  readonly #to: Socket;
  readonly #condition: () => LinkCondition;
  readonly #random: () => number;
  readonly #onEnd: () => void;
  readonly #queue: { readonly bytes: Buffer | null; readonly dueMs: number }[] = [];
  #heldBytes = 0;
  #lastDueMs = 0;
  #timer: NodeJS.Timeout | null = null;

  /** Whether the end of the stream has been passed on. */
  ended = false;
  #ending = false;

  constructor(options: {
    readonly from: Socket;
    readonly to: Socket;
    readonly condition: () => LinkCondition;
    readonly random: () => number;
    readonly onEnd: () => void;
  }) {
    this.#from = options.from;
    this.#to = options.to;
    this.#condition = options.condition;
    this.#random = options.random;
    this.#onEnd = options.onEnd;
  }

  /** @param bytes null for the end of the stream. A cut holds this back too */
  push(bytes: Buffer | null): void {
    if (this.#ending) return;
    this.#ending = bytes === null;
    const {
      delayMs: { min, max },
      loss = 0,
    } = this.#condition();
    const isLost = loss > 0 && this.#random() > (1 - loss) ** Math.ceil((bytes?.length ?? 0) / PACKET_BYTES);
    this.#lastDueMs = Math.max(this.#lastDueMs, performance.now() + min + this.#random() * (max - min) + (isLost ? min + max : 0));
    this.#queue.push({ bytes, dueMs: this.#lastDueMs });
    this.#heldBytes += bytes?.length ?? 0;
    if (this.#heldBytes > HELD_BYTES_MAX) this.#from.pause();
    this.flush();
  }

  /** Passes on all bytes whose delay has ended. */
  flush(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    if (this.#condition().cut) return;
    for (let next = this.#queue[0]; next !== undefined; next = this.#queue[0]) {
      const waitMs = next.dueMs - performance.now();
      if (waitMs > 0) {
        this.#timer = setTimeout(() => this.flush(), waitMs);
        return;
      }
      this.#queue.shift();
      if (next.bytes === null) {
        this.ended = true;
        this.#to.end();
        this.#onEnd();
      } else {
        this.#heldBytes -= next.bytes.length;
        this.#to.write(next.bytes);
      }
    }
    if (this.#from.isPaused()) this.#from.resume();
  }

  stop(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
  }
}

interface Connection {
  /** Name of the dialling node; null until it has sent its name. */
  dialler: string | null;
  readonly acceptor: string;
  readonly pipes: readonly [Pipe, Pipe];
  readonly end: () => void;
}

export class PeerNetwork {
  readonly #conditions = new Map<string, LinkCondition>();
  readonly #connections = new Set<Connection>();
  readonly #servers: Server[] = [];
  readonly #random: () => number;

  /** @param random returns a number n for the delays, with 0 <= n < 1 */
  constructor(random: () => number = Math.random) {
    this.#random = random;
  }

  /** Listens on `listenPort`, and connects to the peer port `targetPort` of node `name`. */
  async serve(name: string, listenPort: number, targetPort: number): Promise<void> {
    const server = createServer({ allowHalfOpen: true }, (socket) => this.#accept(name, socket, targetPort));
    server.listen(listenPort, '127.0.0.1');
    await once(server, 'listening');
    this.#servers.push(server);
  }

  /** Holds back all bytes from `from` to `to`. Connections stay open, and the nodes do not notice the cut directly. */
  cut(from: string, to: string): void {
    this.#set(from, to, { ...this.#conditionOf(from, to), cut: true });
  }

  delay(from: string, to: string, minMs: number, maxMs: number): void {
    this.#set(from, to, { ...this.#conditionOf(from, to), delayMs: { min: minMs, max: maxMs } });
  }

  /** Puts a node into another region than the others, or cuts that region off. null stands for diallers that send no name. */
  distance(node: string, others: readonly (string | null)[], cut = false): void {
    for (const other of others) {
      this.#set(node, other, { ...DISTANT, cut });
      this.#set(other, node, { ...DISTANT, cut });
    }
  }

  /** Breaks all connections between two nodes. The nodes may connect again. */
  reset(a: string, b: string): void {
    for (const connection of this.#connections) {
      const { dialler, acceptor } = connection;
      if ((dialler === a && acceptor === b) || (dialler === b && acceptor === a)) connection.end();
    }
  }

  /** Ends cuts and delays in one direction. Bytes that were held back are delivered now. */
  heal(from: string, to: string): void {
    this.#set(from, to, OPEN);
  }

  healAll(): void {
    this.#conditions.clear();
    this.#flush();
  }

  async stop(): Promise<void> {
    for (const connection of this.#connections) connection.end();
    await Promise.all(
      this.#servers.map(async (server) => {
        server.close();
        await once(server, 'close');
      }),
    );
  }

  #conditionOf(from: string | null, to: string | null): LinkCondition {
    return this.#conditions.get(`${from} ${to}`) ?? OPEN;
  }

  #set(from: string | null, to: string | null, condition: LinkCondition): void {
    this.#conditions.set(`${from} ${to}`, condition);
    this.#flush();
  }

  #flush(): void {
    for (const { pipes } of this.#connections) for (const pipe of pipes) pipe.flush();
  }

  #accept(acceptor: string, inbound: Socket, targetPort: number): void {
    const outbound = connect({ port: targetPort, host: '127.0.0.1', noDelay: true, allowHalfOpen: true });
    inbound.setNoDelay(true);
    const onEnd = (): void => {
      if (connection.pipes.every(({ ended }) => ended)) connection.end();
    };
    const connection: Connection = {
      dialler: null,
      acceptor,
      // The name of the dialling node is in its first bytes. They pass without cuts or delays, because they contain nothing else of importance.
      pipes: [
        new Pipe({
          from: inbound,
          to: outbound,
          condition: () => this.#conditionOf(connection.dialler, acceptor),
          random: this.#random,
          onEnd,
        }),
        new Pipe({
          from: outbound,
          to: inbound,
          condition: () => this.#conditionOf(acceptor, connection.dialler),
          random: this.#random,
          onEnd,
        }),
      ],
      end: () => {
        this.#connections.delete(connection);
        for (const pipe of connection.pipes) pipe.stop();
        inbound.destroy();
        outbound.destroy();
      },
    };
    this.#connections.add(connection);
    let opening: Buffer | null = Buffer.alloc(0);
    inbound.on('data', (bytes: Buffer) => {
      if (opening !== null) {
        opening = Buffer.concat([opening, bytes]);
        connection.dialler = NAME.exec(opening.toString('latin1'))?.[1] ?? null;
        if (connection.dialler !== null || opening.length > OPENING_BYTES_MAX) opening = null;
      }
      connection.pipes[0].push(bytes);
    });
    outbound.on('data', (bytes: Buffer) => connection.pipes[1].push(bytes));
    for (const [at, socket] of [inbound, outbound].entries()) {
      const endPipe = (): void => connection.pipes[at as 0 | 1].push(null);
      socket.on('end', endPipe);
      socket.on('error', endPipe);
      socket.on('close', endPipe);
    }
  }
}
