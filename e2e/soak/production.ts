/** The cluster of a soak, configured as in production, and the administrative changes that it goes through. */
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { type NodeClient, createNodeClient } from '../../lib/client/node/create-node-client.ts';
import { idOfKey } from '../../server/libraries/encryption/keyring.ts';
import { until } from '../../testing/harness/until.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { writeKeyFile } from '../cluster/key-file.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { startWithTls } from '../cluster/tls.ts';
import { CONSUMER, COUNTER, PLAIN, RELEASE_KEYS, SOURCE } from './layout.ts';

const VOTERS = 3;
const SECOND_GROUP = 'second';
/** Each of these moves to the second group and back. */
const MOVED_PREFIXES = [SOURCE, 'load', CONSUMER, PLAIN];
export const MOVES_PER_CYCLE = 2 * MOVED_PREFIXES.length;

export class Production {
  readonly cluster: RealCluster;
  /** An administrator's client, which retries through outages. */
  readonly admin: NodeClient['client'];
  /** Time that anything may take, an outage included. */
  readonly patienceMs: number;
  #key: Buffer = randomBytes(32);

  private constructor(cluster: RealCluster, patienceMs: number) {
    this.cluster = cluster;
    this.patienceMs = patienceMs;
    this.admin = createNodeClient({
      endpoints: this.voters.map(({ url }) => url.replace('http:', 'https:')),
      key: cluster.adminKey,
      ca: () => cluster.node('n1').spec.ca ?? '',
      timeouts: { totalMs: patienceMs },
      retry: { attemptsMax: Infinity },
    }).client;
  }

  /** @param log an external log, which allows neither a second group nor a read replica */
  static async prepare(log: string | undefined, env: Readonly<Record<string, string>>, patienceMs: number): Promise<Production> {
    const joining = log === undefined ? 1 : 0;
    const flags = ['--compare-interval', '2m'];
    return new Production(
      await RealCluster.prepare({ productDefaults: true, nodes: VOTERS + joining, joining, log, compares: true, flags, env }),
      patienceMs,
    );
  }

  get voters(): readonly NodeProcess[] {
    return this.cluster.nodes.slice(0, VOTERS);
  }

  get hasGroups(): boolean {
    return this.cluster.nodes.length > VOTERS;
  }

  /** @returns the environment of an application, whose key may only read its namespaces */
  async start(): Promise<Readonly<Record<string, string>>> {
    const { cluster, admin } = this;
    const keyFile = this.#writeKeys([this.#key]);
    for (const node of cluster.nodes) node.spec = { ...node.spec, flags: [...node.spec.flags, '--encryption-key-file', keyFile] };
    await startWithTls(cluster, this.voters);
    await this.#activateKey();
    await this.finishRotation();
    if (this.hasGroups) {
      await admin.shards.createGroup({ id: SECOND_GROUP });
      await cluster.addReadReplica(cluster.node('n1'), cluster.node('n4'));
    }
    for (const namespace of [SOURCE, PLAIN]) await admin.config.put(namespace, COUNTER, { value: '0' });
    for (const [namespace, key] of RELEASE_KEYS) await admin.config.put(namespace, key, { value: 'good' });
    await admin.policies.put(SOURCE, { sharedWith: [CONSUMER] }, { confirm: SOURCE });
    await admin.policies.put(CONSUMER, { inherits: [SOURCE] });
    const { data } = await admin.keys.create({ name: 'applications', role: 'viewer', scope: [CONSUMER, PLAIN] });
    return {
      HOME: cluster.folder,
      CONFMAN_KEY: data.secret ?? '',
      CONFMAN_CA: join(cluster.folder, 'ca.pem'),
      CONFMAN_ENDPOINT: cluster.nodes.map(({ url }) => url).join(),
    };
  }

  async beginRotation(): Promise<void> {
    const key = randomBytes(32);
    this.#writeKeys([this.#key, key]);
    this.#key = key;
    await this.#activateKey();
  }

  /** Waits until only the active key is in use, and removes the others from the key file. */
  async finishRotation(): Promise<void> {
    const activeId = idOfKey(this.#key);
    await this.until('no other key is in use', async () => {
      const { data } = await this.admin.cluster.encryption({ consistency: 'linearizable' });
      if (data.phase === 'idle' && data.keys.every(({ id, state }) => state === (id === activeId ? 'active' : 'unused'))) return true;
      throw new Error(JSON.stringify(data));
    });
    this.#writeKeys([this.#key]);
  }

  async move(round: number): Promise<void> {
    const { shards } = this.admin;
    const prefix = MOVED_PREFIXES[round % MOVED_PREFIXES.length] ?? '';
    const group = Math.floor(round / MOVED_PREFIXES.length) % 2 === 0 ? SECOND_GROUP : 'default';
    // Moves are refused during a key rotation.
    await this.until(`the move of ${prefix} begins`, async () => shards.putRoute({ prefix, group }));
    const latest = { consistency: 'linearizable' } as const;
    await this.until(`the move of ${prefix} ends`, async () => (await shards.registry(latest)).data.moves.length === 0);
    const { data } = await shards.placement(prefix, latest);
    if (data.group !== group) throw new Error(`${prefix} has not moved to ${group}: ${JSON.stringify(data)}`);
  }

  async until<T>(what: string, check: Parameters<typeof until<T>>[1]): Promise<T> {
    return until(what, check, { timeoutMs: this.patienceMs, intervalMs: 1_000 });
  }

  async #activateKey(): Promise<void> {
    await this.until('the key is activated', async () => this.admin.cluster.activateKey({ keyId: idOfKey(this.#key) }));
  }

  #writeKeys(keys: readonly Buffer[]): string {
    const file = join(this.cluster.folder, 'encryption-keys');
    writeKeyFile(file, keys);
    return file;
  }
}
