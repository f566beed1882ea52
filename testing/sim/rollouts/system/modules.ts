/** What takes the place of the modules through which the product reaches files, sockets, timers and other processes. */
import { EventEmitter } from 'node:events';
import type { Fetch } from '../../../../lib/client/transport/fetch.ts';
import { must } from '../../../../lib/kernel/assert.ts';
import { onAbort } from '../../../../lib/kernel/on-abort.ts';
import type { ProgramOptions } from '../../../../server/cli/commands/applications/run/program.ts';
import type { postQuery } from '../../../../server/features/rollouts/metrics/post-query.ts';
import { App } from './fastify.ts';
import type { Handler } from './http.ts';
import { type Process, kernel } from './kernel.ts';

/** An HTTP status, or what happens in its place. */
export type CheckResult = number | 'refused' | 'hangs';

export interface Child {
  readonly signal: (signal: NodeJS.Signals) => void;
  readonly exited: Promise<void>;
}

/** The surroundings of a process of `confman run`, `render` or `agent`. */
export interface Container {
  readonly fetch: Fetch;
  readonly check: () => CheckResult;
  /** Tells the program that its files have changed. */
  readonly reload: () => void;
  readonly spawn: (options: ProgramOptions) => Child;
  readonly listen: (handler: Handler) => void;
}

export const containers = new WeakMap<Process, Container>();

export type PostQuery = typeof postQuery;
/** The Prometheus of each run, by the simulation's own process. */
export const prometheusServers = new WeakMap<Process, PostQuery>();

/** The status with which the plan's `healthUrl` responds, by the simulation's own process. By default it is 200. */
export const healthUrls = new WeakMap<Process, () => number>();

const post: PostQuery = async (...request) => must(prometheusServers.get(kernel().world), 'the run has a Prometheus')(...request);
const container = (): Container => must(containers.get(kernel().current), 'the process has a container');
const disk = (): Map<string, string> => kernel().current.disk;
const noop = (): undefined => undefined;

/** A descriptor is the path itself, and every folder exists. */
const fs = {
  readFileSync: (path: string, encoding?: string): string | Buffer => {
    const text = disk().get(path);
    if (text === undefined) throw Object.assign(new Error(`no file ${path}`), { code: 'ENOENT' });
    return encoding === undefined ? Buffer.from(text) : text;
  },
  existsSync: (path: string): boolean => disk().has(path),
  statSync: () => ({ isDirectory: () => true, isFile: () => false }),
  openSync: (path: string): string => path,
  writeFileSync: (path: string, text: string): void => void disk().set(path, text),
  renameSync: (from: string, to: string): void =>
    void disk()
      .set(to, String(fs.readFileSync(from)))
      .delete(from),
  rmSync: (path: string): void => void disk().delete(path),
  lstatSync: noop,
  fchmodSync: noop,
  fsyncSync: noop,
  closeSync: noop,
};

const timers = {
  setImmediate: async (): Promise<void> => kernel().sleep(0),
  setTimeout: async (ms: number, _value: unknown, { signal }: { readonly signal?: AbortSignal } = {}): Promise<void> =>
    new Promise((resolve, reject) => {
      const release = signal === undefined ? noop : onAbort(signal, () => reject(new DOMException('aborted', 'AbortError')));
      setTimeout(() => resolve(release()), ms);
    }),
};

const http = {
  /** A POST reloads the container's program, and every other request is its health check. */
  request: (_url: URL, { method }: { readonly method: string }): EventEmitter => {
    const request = new EventEmitter();
    if (method === 'POST') container().reload();
    const result = method === 'POST' ? 200 : container().check();
    const respond = (): void => {
      if (result === 'refused') return void request.emit('error', new Error('ECONNREFUSED'));
      const response = Object.assign(new EventEmitter(), { statusCode: result, headers: {} });
      request.emit('response', response);
      response.emit('end');
    };
    if (result !== 'hangs') setTimeout(respond, 1);
    return Object.assign(request, { end: () => request });
  },
  createServer: (_options: object, handler: Handler): EventEmitter => {
    const server = new EventEmitter();
    const listen = (): EventEmitter => {
      container().listen(handler);
      setImmediate(() => server.emit('listening'));
      return server;
    };
    return Object.assign(server, { listen, address: () => ({ port: 8500 }), close: () => ({ closeAllConnections: noop }) });
  },
};

class Program {
  readonly #child: Child;

  constructor(options: ProgramOptions) {
    this.#child = container().spawn(options);
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.signal(signal);
  }

  notify(): void {
    container().reload();
  }

  async waitForExit(): Promise<void> {
    return this.#child.exited;
  }
}

/** By the names in `bundle.ts`. A function that is missing here throws when it is called, so nothing reaches the real system. */
export const MODULES: Readonly<Record<string, object>> = {
  'node:fs': fs,
  // The server extends IncomingMessage when it is loaded. Simulated requests do not use that class.
  'node:http': { ...http, IncomingMessage: EventEmitter },
  'node:net': { Socket: EventEmitter },
  'node:timers/promises': timers,
  fastify: { default: (options: ConstructorParameters<typeof App>[0]) => new App(options), LogController: Object },
  'http-fetch.ts': { httpFetch: () => ({ fetch: container().fetch, close: noop }) },
  'post-query.ts': { postQuery: post },
  'send.ts': { send: async () => ({ status: healthUrls.get(kernel().world)?.() ?? 200 }) },
  'program.ts': { Program, checkSize: noop },
};
