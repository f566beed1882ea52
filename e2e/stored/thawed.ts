/** Starts the current program on the frozen data of every release, and compares its responses with those of that release. */
import { createHmac } from 'node:crypto';
import { cpSync, readFileSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { entryPath, namespacePath } from '../../lib/contract/api-paths.ts';
import { COMMAND_LEVEL_MAX } from '../../lib/contract/command-levels.ts';
import { Database } from '../../server/libraries/sqlite/driver.ts';
import { until } from '../../testing/harness/until.ts';
import { confman } from '../cluster/cli.ts';
import { type ApiRequest, RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { type Archive, FILES, HALVES, type Half, type Manifest, PASSWORD, listArchives, unpack } from './archive.ts';
import { comparable } from './comparable.ts';
import { startReceiver } from './receiver.ts';
import { STORES } from './stores.ts';

type Json = Readonly<Record<string, unknown>>;
type Origin = 'folder' | 'backup' | 'store';

/** A node whose clock begins a minute after the data was frozen, so that nothing has expired. It does not run yet. */
export class Thawed {
  readonly cluster: RealCluster;
  readonly node: NodeProcess;
  readonly manifest: Manifest;
  readonly #origin: Origin;

  private constructor(cluster: RealCluster, manifest: Manifest, origin: Origin) {
    this.cluster = cluster;
    this.node = cluster.node('n1');
    this.manifest = manifest;
    this.#origin = origin;
  }

  static async from(archive: Archive, origin: Origin): Promise<Thawed> {
    const { kind } = archive;
    const store = kind === 'postgres' || kind === 'etcd' ? await STORES[kind]() : null;
    const flags = ['--webhook-allow', '127.0.0.1', '--election-timeout', '500ms'];
    const cluster = await RealCluster.prepare({ nodes: 1, adminKey: null, log: store?.url, compares: false, flags });
    onTestFinished(async () => {
      await cluster.stop();
      await store?.remove();
    });
    const file = (name: string): string => join(cluster.folder, name);
    const thawed = new Thawed(cluster, unpack(archive, cluster.folder), origin);
    const { node, manifest } = thawed;
    const offsetMs = Date.parse(manifest.frozenAt) + 60_000 - Date.now();
    writeFileSync(file('clock.cjs'), `const { now } = Date;\nDate.now = () => now() + ${offsetMs};\n`);
    const env = {
      ...node.spec.env,
      NODE_OPTIONS: `--require ${JSON.stringify(file('clock.cjs'))}`,
      CONFMAN_CLUSTER_SECRET: manifest.clusterSecret,
      ...(kind === 'encrypted' ? { CONFMAN_ENCRYPTION_KEY_FILE: file(FILES.keys) } : {}),
    };
    node.spec = { ...node.spec, env };
    cluster.adminKey = manifest.adminKey;
    await store?.load(readFileSync(file(FILES.store), 'utf8'));
    if (origin === 'folder') renameSync(file(FILES.data), node.spec.data);
    if (origin === 'backup')
      expect(await confman(['restore-backup', file(FILES.backup), ...node.spec.flags], env)).toMatchObject({ code: 0 });
    return thawed;
  }

  /** Names of the namespaces in the state databases. It reads copies, because opening a database changes its files. */
  storedNamespaces(): readonly string[] {
    const copy = join(this.cluster.folder, 'state-copy');
    cpSync(join(this.node.spec.data, 'state'), copy, { recursive: true });
    const files = readdirSync(copy).filter((name) => name.endsWith('.db'));
    return files.flatMap((name) => {
      const database = new Database(join(copy, name));
      const names = database.prepare('SELECT namespace FROM namespaces').pluck().all() as string[];
      database.close();
      return names;
    });
  }

  async send(method: string, path: string, body?: unknown, as: ApiRequest = {}): Promise<Json> {
    const headers = { 'x-confman-consistency': 'linearizable', 'x-confman-max-wait': '30s' };
    const { status, json, text } = await this.cluster.api(this.node, path, { method, body, headers, ...as });
    expect(status, `${method} ${path}: ${text}`).toBeLessThan(300);
    return json;
  }

  async expectWhole(): Promise<void> {
    await this.cluster.ready();
    await until('the level is the highest', async () => (await this.cluster.status(this.node)).cluster.level === COMMAND_LEVEL_MAX);
    for (const [path, frozen] of Object.entries(this.manifest.answers)) {
      const [now, then] = comparable(path, await this.send('GET', path), frozen, this.#origin === 'backup');
      expect.soft(now, path).toMatchObject(then);
    }
    for (const half of HALVES) {
      await this.#expectRules(half);
      await this.#continueWork(half);
    }
  }

  async #expectRules(half: Half): Promise<void> {
    const { secrets } = this.manifest;
    const statusOf = async (name: string, namespace: string, key: string): Promise<number> =>
      (await this.cluster.api(this.node, entryPath(`${half}/${namespace}`, key), { key: secrets[`${half}-${name}`] })).status;
    expect({
      reader: await statusOf('reader', 'guarded', 'region'),
      restricted: await statusOf('reader', 'guarded', 'password'),
      token: await statusOf('token', 'app', 'text'),
      revoked: await statusOf('revoked', 'app', 'text'),
      schema: (await this.cluster.put(this.node, `${half}/guarded`, 'region', 'mars')).code,
      review: (await this.cluster.put(this.node, `${half}/reviewed`, 'pool', '1')).code,
    }).toEqual({ reader: 200, restricted: 403, token: 200, revoked: 401, schema: 'schema-mismatch', review: 'review-required' });
    const signIn = { key: null, headers: { origin: this.node.url } };
    await this.send('POST', '/session/password', { username: `${half}-ann`, password: PASSWORD }, signIn);
  }

  async #continueWork(half: Half): Promise<void> {
    const pathOf = (name: string): string => namespacePath(`${half}/${name}`);
    const valuesOf = async (name: string): Promise<unknown> => (await this.send('GET', `${pathOf(name)}/config`))['items'];
    expect(await this.send('PUT', `${pathOf('app')}/config/number`, { value: '4' })).toMatchObject({ revision: 4 });
    if (`/cluster/placement?namespace=${half}/moved` in this.manifest.answers)
      expect(await this.send('PUT', `${pathOf('moved')}/config/k`, { value: 'later' })).toMatchObject({ revision: 3 });

    await this.send('POST', `${pathOf('reviewed')}/change-requests/3/publish`, { iteration: 2 });
    expect(await valuesOf('reviewed')).toMatchObject([{ key: 'pool', value: '30' }]);

    const rollout = `${pathOf('rolled')}/change-requests/1/rollout`;
    // The move of a log into a store, after the first half, has the effect of a restore.
    if (this.#origin === 'backup' || (half === 'state' && this.node.spec.flags.includes('--log'))) {
      await expect.poll(async () => this.send('GET', rollout)).toMatchObject({ state: 'rolled-back', cause: 'restored' });
    } else {
      await this.send('POST', rollout, { id: (await this.send('GET', rollout))['id'], action: 'publish' });
      await expect.poll(async () => valuesOf('rolled')).toMatchObject([{ value: 'better' }]);
    }

    const receiver = await startReceiver();
    onTestFinished(() => receiver.close());
    await this.send('PUT', `/webhooks/${half}-hook`, { url: receiver.url });
    await this.send('POST', `/webhooks/${half}-hook/test`);
    const { headers, body } = receiver.deliveries[0]!;
    const secret = Buffer.from(this.manifest.secrets[`${half}-hook`]!.replace('whsec_', ''), 'base64');
    const signed = [headers['webhook-id'], headers['webhook-timestamp'], body].join('.');
    expect(headers['webhook-signature']).toBe(`v1,${createHmac('sha256', secret).update(signed).digest('base64')}`);
  }
}

export const archivesOf = (...kinds: readonly string[]): readonly Archive[] => listArchives().filter(({ kind }) => kinds.includes(kind));
