/** A real cluster with a key file for each node. */
import { execFile } from 'node:child_process';
import { randomBytes, randomUUID } from 'node:crypto';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished } from 'vitest';
import { entryPath } from '../../lib/contract/api-paths.ts';
import type { EncryptionStatus } from '../../lib/contract/schemas/encryption.ts';
import { idOfKey } from '../../server/libraries/encryption/keyring.ts';
import { STORE_PASSWORD } from '../../server/external-log/testing/credentials.ts';
import { type CliResult, confman } from '../cluster/cli.ts';
import { type ApiRequest, RealCluster, type RealClusterOptions } from '../cluster/cluster.ts';
import { type RawResponse, rawRequest } from '../cluster/http.ts';
import { writeKeyFile } from '../cluster/key-file.ts';
import { Load, TRICKLE_MS } from '../cluster/load.ts';
import { type NodeProcess, PROGRAM } from '../cluster/node-process.ts';
import { changeRegistry, movesEnd } from '../cluster/registry.ts';
import { until, untilSettled } from '../../testing/harness/until.ts';
import type { LogKind, Store } from './logs.ts';

export const OLD_KEY = randomBytes(32);
export const NEW_KEY = randomBytes(32);
export const LATEST = { 'x-confman-consistency': 'linearizable', 'x-confman-max-wait': '30s' } as const;

interface FixtureOptions extends RealClusterOptions {
  /** Keys with which the cluster is formed; no key file by default. */
  readonly keys?: readonly Buffer[];
  /** Registers the cleanup of a cluster that tests share. By default it ends with the current test. */
  readonly onEnd?: (end: () => Promise<void>) => void;
}

export class EncryptionFixture {
  readonly cluster: RealCluster;
  readonly store: Store | undefined;
  readonly #paused = new Set<NodeProcess>();
  #turn = 0;

  private constructor(cluster: RealCluster, store: Store | undefined) {
    this.cluster = cluster;
    this.store = store;
  }

  /** Starts the log store, but no node. */
  static async prepare(log: LogKind, { keys, onEnd, flags = [], ...options }: FixtureOptions = {}): Promise<EncryptionFixture> {
    const store = await log.startStore?.();
    const cluster = await RealCluster.prepare({ ...options, log: store?.url, flags });
    const end = async (): Promise<void> => {
      await cluster.stop();
      await store?.remove();
    };
    if (onEnd !== undefined) onEnd(end);
    else
      onTestFinished(async ({ task }) => {
        if (task.result?.state === 'fail')
          for (const { id, output } of cluster.nodes) process.stderr.write(`${id}: ${output.slice(-2000)}\n`);
        await end();
      });
    if (store !== undefined) {
      const create = [join(dirname(options.program ?? PROGRAM), 'cli.mjs'), 'log', 'create', '--log', store.url];
      await promisify(execFile)(process.execPath, create, {
        env: { NODE_ENV: 'production', PGCONNECT_TIMEOUT: '120', CONFMAN_LOG_PASSWORD: STORE_PASSWORD, ...options.env },
      });
    }
    const fixture = new EncryptionFixture(cluster, store);
    if (keys !== undefined) for (const node of cluster.nodes) fixture.writeKeys(node, keys);
    return fixture;
  }

  static async start(log: LogKind, options: FixtureOptions = {}): Promise<EncryptionFixture> {
    const fixture = await EncryptionFixture.prepare(log, options);
    const { nodes } = fixture.cluster;
    await fixture.restart(nodes.slice(0, nodes.length - (options.joining ?? 0)));
    return fixture;
  }

  /** Nodes that run and apply their log. */
  get running(): readonly NodeProcess[] {
    return this.cluster.nodes.filter((node) => node.isRunning && !this.#paused.has(node));
  }

  async holdApply(node: NodeProcess, holdApply: boolean): Promise<void> {
    await this.cluster.lab(node, { holdApply });
    if (holdApply) this.#paused.add(node);
    else this.#paused.delete(node);
  }

  async follower(): Promise<NodeProcess> {
    return this.cluster.others(await this.cluster.leader(this.running)).at(-1) as NodeProcess;
  }

  /** Creates a group, and moves a namespace there. */
  async move(prefix: string, group: string, members?: readonly string[]): Promise<void> {
    await changeRegistry(this.cluster, '/groups', 'POST', { id: group, members });
    await changeRegistry(this.cluster, '/routes', 'PUT', { prefix, group });
    await movesEnd(this.cluster, this.cluster.node('n1'));
  }

  /** Kills the nodes with `kill -9` if they run, starts them, and waits until they are ready. */
  async restart(nodes: readonly NodeProcess[] = this.cluster.nodes): Promise<void> {
    await Promise.all(nodes.map(async (node) => node.kill()));
    for (const node of nodes) {
      this.#paused.delete(node);
      node.start();
    }
    await this.cluster.ready(nodes);
  }

  /** Replaces the key file of a node. A node that had none uses it from its next start. */
  writeKeys(node: NodeProcess, keys: readonly Buffer[]): void {
    const file = join(this.cluster.folder, `${node.id}.keys`);
    writeKeyFile(file, keys);
    if (!node.spec.flags.includes(file)) node.spec = { ...node.spec, flags: [...node.spec.flags, '--encryption-key-file', file] };
  }

  /** Replaces key files, and waits until the running nodes have loaded them. Those without a key file are restarted. */
  async distribute(keys: readonly Buffer[], nodes: readonly NodeProcess[] = this.cluster.nodes): Promise<void> {
    const running = nodes.filter(({ isRunning }) => isRunning);
    const without = running.filter(({ spec }) => !spec.flags.includes('--encryption-key-file'));
    for (const node of nodes) this.writeKeys(node, keys);
    await this.restart(without);
    await until('the keys are loaded', () =>
      running.every((node) => String(node.logged('encryption-keys-loaded').at(-1)?.['keyIds']) === keys.map(idOfKey).join()),
    );
  }

  /** Restarts nodes with only these keys, because a reload never drops a key in use. They replicate, but do not become ready. */
  async restartWithOnly(keys: readonly Buffer[], nodes: readonly NodeProcess[] = this.running): Promise<void> {
    for (const node of nodes) {
      await node.kill();
      this.writeKeys(node, keys);
      node.start();
    }
    for (const node of nodes)
      await untilSettled(`${node.id} lacks only a key`, async () => {
        const response = await this.cluster.api(node, '/health/ready').catch(() => null);
        return String(response?.json['failing']) === 'encryption';
      });
    await this.cluster.leader(this.running);
  }

  /** Sends a request to the running nodes in turn. Like a client, it retries a 503 or a lost connection under one idempotency key. */
  async send(method: string, path: string, body?: unknown, more: ApiRequest['headers'] = {}): Promise<RawResponse> {
    const usual = method === 'GET' ? LATEST : { 'idempotency-key': randomUUID(), 'x-confman-max-wait': '30s' };
    const headers = { authorization: `Bearer ${this.cluster.adminKey}`, ...usual, ...more };
    return until(`${method} ${path}`, async () => {
      const { url } = this.running[this.#turn++ % this.running.length] as NodeProcess;
      const response = await rawRequest(`${url}${path}`, { method, body, headers });
      if (response.status === 503) throw new Error(response.text);
      return response;
    });
  }

  async ok(...request: Parameters<EncryptionFixture['send']>): Promise<RawResponse> {
    const response = await this.send(...request);
    expect(response.status, `${request[1]} ${response.text}`).toBeLessThan(300);
    return response;
  }

  /** Repeats a request while the state of the cluster conflicts with it. */
  async accepted(...request: Parameters<EncryptionFixture['send']>): Promise<RawResponse> {
    return until(`${request[1]} is accepted`, async () => {
      const response = await this.send(...request);
      if (response.status === 409) throw new Error(response.text);
      expect(response.status, response.text).toBeLessThan(300);
      return response;
    });
  }

  /** Activates a key as soon as all members have reported it and their level. */
  async activate(key: Buffer, headers?: ApiRequest['headers']): Promise<RawResponse> {
    return this.accepted('PUT', '/api/v1/cluster/encryption', { keyId: idOfKey(key) }, headers);
  }

  async purge(namespace: string, key: string, revisions: readonly number[], headers?: ApiRequest['headers']): Promise<RawResponse> {
    return this.ok('POST', `${entryPath(namespace, key)}/purge?confirm=${namespace}`, { revisions }, headers);
  }

  async status(): Promise<EncryptionStatus> {
    return (await this.ok('GET', '/api/v1/cluster/encryption')).json as EncryptionStatus;
  }

  async until(what: string, matches: (status: EncryptionStatus) => boolean): Promise<EncryptionStatus> {
    return untilSettled(what, async () => {
      const status = await this.status();
      if (!matches(status)) throw new Error(JSON.stringify(status));
      return status;
    });
  }

  async idle(): Promise<EncryptionStatus> {
    return this.until('the phase is idle', ({ phase }) => phase === 'idle');
  }

  async cli(...args: readonly string[]): Promise<CliResult> {
    const { cluster } = this;
    return confman([...args, '--endpoint', cluster.node('n1').url], { CONFMAN_KEY: cluster.adminKey, HOME: cluster.folder });
  }

  async backup(): Promise<Buffer> {
    const headers = { authorization: `Bearer ${this.cluster.adminKey}`, ...LATEST };
    // A node responds with 408 if a connection stays unused for ten seconds, so this request has a new one and is sent at once.
    const { bytes } = await rawRequest(`${this.running[0]?.url}/api/v1/backup`, { method: 'POST', headers, timeoutMs: 300_000 });
    expect(bytes.toString('utf8', 0, 500)).toMatch(/^CONFMAN BACKUP/);
    return bytes;
  }

  /** Writes so many entries that a rewrite takes several commands. */
  async fill(batches = 25): Promise<void> {
    for (let batch = 0; batch < batches; batch += 1) {
      const operations = Array.from({ length: 120 }, (_, at) => ({ op: 'put', key: `k${batch}-${at}`, value: `filler ${at}` }));
      await this.ok('POST', '/api/v1/namespaces/filler/batch', { operations });
    }
  }

  /** Starts writers whose values end with `padding`. */
  load(padding: string): Load {
    const load = Load.begin(this.cluster, 2, padding);
    load.pauseMs = TRICKLE_MS;
    onTestFinished(() => void load.end());
    return load;
  }
}
