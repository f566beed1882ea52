/** Writes content through the API of a node, and notes the paths that show it. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { until } from '../../testing/harness/until.ts';
import type { ApiRequest, RealCluster } from '../cluster/cluster.ts';
import { environmentWith } from '../cluster/environment.ts';
import { PASSWORD } from './archive.ts';

/** Crashes with the value `bad`. Otherwise it runs until its input ends. */
const PROGRAM = '[ "$V" != bad ] && exec cat';

export class Author {
  readonly paths = new Set<string>();
  readonly secrets: Record<string, string> = {};
  readonly #cli: string;
  #instances: ChildProcess[] = [];
  cluster: RealCluster;

  constructor(cluster: RealCluster, cli: string) {
    this.cluster = cluster;
    this.#cli = cli;
  }

  /** Sends a request that has to succeed, and returns the body of the response. */
  async send<T = Record<string, unknown>>(method: string, path: string, body?: unknown, as: ApiRequest = {}): Promise<T> {
    const headers = { 'x-confman-consistency': 'linearizable', ...as.headers };
    const { status, json, text } = await this.cluster.api(this.cluster.node('n1'), path, { ...as, method, body, headers });
    if (status >= 300) throw new Error(`${method} ${path}: ${status} ${text}`);
    return json as T;
  }

  async until<T>(path: string, matches: (body: T) => boolean): Promise<T> {
    return until(`${path} matches`, async () => {
      const body = await this.send<T>('GET', path);
      if (!matches(body)) throw new Error(JSON.stringify(body));
      return body;
    });
  }

  /** Notes paths whose responses are frozen with the data. */
  show(...paths: readonly string[]): void {
    for (const path of paths) this.paths.add(path);
  }

  /** Adds a local user, and returns their session. */
  async addUser(username: string): Promise<ApiRequest> {
    const invited = await this.send('POST', '/users', { username, name: `Zoë ${username}`, groups: ['ops'], role: 'editor' });
    const body = { username, password: PASSWORD, invitation: /token=([\w.-]+)/.exec(JSON.stringify(invited))?.[1] };
    const node = this.cluster.node('n1');
    const { headers } = await this.cluster.api(node, '/session/password', {
      method: 'POST',
      key: null,
      body,
      headers: { origin: node.url },
    });
    return { key: null, headers: { origin: node.url, cookie: String(headers['set-cookie']).split(';')[0] } };
  }

  /** Starts instances that follow the key `v` of a namespace, and waits until its value works in all of them. */
  async startInstances(namespace: string, count: number): Promise<void> {
    const { folder, adminKey } = this.cluster;
    const env = environmentWith({ HOME: folder, CONFMAN_ENDPOINT: this.cluster.node('n1').url, CONFMAN_KEY: adminKey });
    for (let at = 0; at < count; at++) {
      const args = ['run', '-n', namespace, '--name', `web-${at}`, '--min-uptime', '1s', '--no-state', '--', 'sh', '-c', PROGRAM];
      this.#instances.push(spawn(process.execPath, [this.#cli, ...args], { cwd: folder, env, stdio: ['pipe', 'ignore', 'ignore'] }));
    }
    await this.until<{ counts: { has: number } }>(`/readers?namespace=${namespace}&key=v`, ({ counts }) => counts.has === count);
  }

  async stopInstances(): Promise<void> {
    await Promise.all(this.#instances.map(async (child) => child.kill() && once(child, 'exit')));
    this.#instances = [];
  }
}
