/** A cluster of three Confman nodes on loopback, started with `confman up --json` as a user would do it. */
import { join } from 'node:path';
import { Agent, fetch, type RequestInit, type Response } from 'undici';
import { RealCluster } from '../../e2e/cluster/cluster.ts';
import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import { launchUp, type RunningUp } from '../../testing/harness/confman-up.ts';
import type { Processes } from '../processes.ts';
import { startWithTls } from '../../e2e/cluster/tls.ts';

export interface ConfmanNode {
  readonly id: string;
  readonly port: number;
  readonly pid: number;
}

export interface StartOptions {
  /** Root of a built checkout. */
  readonly root: string;
  /** Whether the nodes also serve the console. */
  readonly web: boolean;
  /** Entry point that serves `/api`. */
  readonly entryPoint: 'node' | 'next';
  /** URLs of the store that keeps the log; null if the nodes keep it. */
  readonly log?: string | null | undefined;
  /** More settings, as environment variables. */
  readonly env?: Readonly<Record<string, string>>;
}

/** A request that changes something: its method and its body. */
export interface Change {
  readonly method: 'DELETE' | 'POST' | 'PUT';
  readonly body?: unknown;
}

export class ConfmanCluster {
  readonly nodes: readonly ConfmanNode[];
  readonly adminKey: string;
  /** Certificate authority of the public ports; undefined without TLS. */
  readonly ca: string | undefined;
  readonly stop: () => Promise<void>;
  readonly #dispatcher: Agent;

  private constructor(up: Pick<RunningUp, 'adminKey' | 'nodes'>, stop: () => Promise<void>, ca?: string) {
    this.ca = ca;
    this.stop = stop;
    this.#dispatcher = new Agent(ca === undefined ? {} : { connect: { ca } });
    this.adminKey = up.adminKey;
    this.nodes = up.nodes.map(({ id, url, pid }) => ({ id, port: Number(new URL(url).port), pid }));
  }

  static async start(processes: Processes, { root, web, entryPoint, log = null, env }: StartOptions): Promise<ConfmanCluster> {
    const flags = ['--data', processes.tempDir(), ...(web ? [] : ['--no-web']), ...(log === null ? [] : ['--log', log])];
    const up = await launchUp((args) =>
      processes.start({
        program: process.execPath,
        args: [join(root, 'dist', 'cli.mjs'), ...args, ...flags],
        cwd: root,
        env: { ...process.env, ...env, CONFMAN_API_DOOR: entryPoint, CONFMAN_LOG_LEVEL: 'warn' },
      }),
    );
    return new ConfmanCluster(up, async () => processes.stop(up.child));
  }

  /** Starts the nodes one by one, because `confman up` has no TLS. */
  static async startWithTls(processes: Processes, { root, env }: Pick<StartOptions, 'root' | 'env'>): Promise<ConfmanCluster> {
    const cluster = await RealCluster.prepare({
      productDefaults: true,
      program: join(root, 'dist', 'node.mjs'),
      compares: true,
      env: { ...env, CONFMAN_LAB: '0', CONFMAN_LOG_LEVEL: 'warn' },
    });
    for (const node of cluster.nodes) node.spec = { ...node.spec, launcher: [processes.inOwnSession('env')] };
    const stop = async (): Promise<void> => cluster.stop();
    processes.atEnd(stop);
    return new ConfmanCluster(cluster, stop, await startWithTls(cluster));
  }

  get headers(): Readonly<Record<string, string>> {
    return { Authorization: `Bearer ${this.adminKey}` };
  }

  async fetch(node: ConfmanNode, path: string, init: RequestInit = {}): Promise<Response> {
    const url = `${this.ca === undefined ? 'http' : 'https'}://127.0.0.1:${node.port}${path}`;
    return fetch(url, { headers: this.headers, dispatcher: this.#dispatcher, ...init });
  }

  /** Sends a request to the API. @throws Error with the response if the request fails */
  async request<T>(node: ConfmanNode, path: string, change: Change | null = null): Promise<T> {
    const headers = { ...this.headers, 'Content-Type': 'application/json', 'X-Confman-Max-Wait': '20s' };
    // Routes that take no body refuse even an empty one.
    const init = change === null ? {} : { method: change.method, body: change.body === undefined ? null : JSON.stringify(change.body) };
    const response = await this.fetch(node, `/api/v1${path}`, { headers, ...init });
    const text = await response.text();
    if (!response.ok) throw new Error(`${change?.method ?? 'GET'} ${path} was answered with ${response.status}: ${text}`);
    return JSON.parse(text) as T;
  }

  /** Returns the current leader and one of the followers. */
  async roles(): Promise<{ readonly leader: ConfmanNode; readonly follower: ConfmanNode }> {
    const [first] = this.nodes;
    if (first === undefined) throw new Error('a cluster has nodes');
    const status = (await (await this.fetch(first, '/api/v1/cluster')).json()) as ClusterStatus;
    const id = status.groups[0]?.leader;
    const leader = this.nodes.find((node) => node.id === id);
    const follower = this.nodes.find((node) => node.id !== id);
    if (leader === undefined || follower === undefined) throw new Error('the cluster has no leader');
    return { leader, follower };
  }

  /** Returns the metrics of a node as Prometheus text. */
  async metrics(node: ConfmanNode): Promise<string> {
    return (await this.fetch(node, '/metrics')).text();
  }

  /** Waits until the console of a node responds. */
  async untilPages(node: ConfmanNode, path: string): Promise<void> {
    const deadlineMs = performance.now() + 60_000;
    for (;;) {
      const { status } = await this.fetch(node, path);
      if (status === 200) return;
      if (performance.now() > deadlineMs) throw new Error(`${path} answers ${status}`);
      await new Promise((resolve) => {
        setTimeout(resolve, 100);
      });
    }
  }
}
