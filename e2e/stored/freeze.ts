/** Runs a program, and packs what it has stored together with its own responses about that data. */
import { randomBytes } from 'node:crypto';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import { STORE_PASSWORD } from '../../server/external-log/testing/credentials.ts';
import { openStore } from '../../server/main/open-store.ts';
import { confman } from '../cluster/cli.ts';
import { RealCluster, type RealClusterOptions } from '../cluster/cluster.ts';
import { writeKeyFile } from '../cluster/key-file.ts';
import { type Archive, FILES, type Half, type Manifest, pack } from './archive.ts';
import { Author } from './author.ts';
import { type Step, move } from './content.ts';
import { STORES, type Store } from './stores.ts';

export interface Source {
  /** Paths of the node's program and of the CLI. */
  readonly program: string;
  readonly cli: string;
  readonly level: number;
  readonly steps: readonly Step[];
}

async function run({ cli }: Source, args: readonly string[], env: Readonly<Record<string, string>>): Promise<void> {
  const { code, err } = await confman(args, env, cli);
  if (code !== 0) throw new Error(`${args.join(' ')}: ${err}`);
}

/** Stores the note that a node leaves when a failover of the store has lost a write. */
async function noteLostWrite({ url }: Store): Promise<void> {
  const log = await openStore({ log: [url], logPassword: STORE_PASSWORD, clusterName: 'confman' });
  await log.identity();
  await log.noteMissing({ node: 'n2', term: 1, index: 1_000_000 });
  await log.close();
}

export async function freeze(archive: Archive, source: Source): Promise<void> {
  const { kind } = archive;
  const folder = mkdtempSync(join(tmpdir(), 'confman-frozen-'));
  const [data, keys] = [join(folder, FILES.data), join(folder, FILES.keys)];
  const clusterSecret = randomBytes(24).toString('hex');
  if (kind === 'encrypted') writeKeyFile(keys, [randomBytes(32)]);
  const options: RealClusterOptions = {
    nodes: 1,
    program: source.program,
    env: { CONFMAN_CLUSTER_SECRET: clusterSecret },
    flags: ['--webhook-allow', '127.0.0.1', ...(kind === 'encrypted' ? ['--encryption-key-file', keys] : [])],
  };
  const author = new Author(await RealCluster.start(options), source.cli);
  const { adminKey } = author.cluster;
  const store = kind === 'postgres' || kind === 'etcd' ? await STORES[kind]() : null;
  const write = async (half: Half): Promise<void> => {
    for (const step of [...source.steps, ...(store === null ? [move] : [])]) await step(author, half);
  };
  try {
    let node = author.cluster.node('n1');
    await author.until<ClusterStatus>('/cluster', ({ cluster }) => cluster.level === source.level);
    await write('state');
    if (store === null) {
      // A power failure leaves the same: the state of an earlier moment, and the whole log.
      node.pause();
      cpSync(join(node.spec.data, 'state'), join(data, 'state'), { recursive: true, filter: (path) => !path.endsWith('-shm') });
      node.resume();
    } else {
      // This gives the store a snapshot.
      await node.terminate();
      await run(source, ['log', 'create', '--log', store.url, '--from', node.spec.data], { CONFMAN_LOG_PASSWORD: STORE_PASSWORD });
      await author.cluster.stop();
      author.cluster = await RealCluster.start({ ...options, adminKey, log: store.url });
      node = author.cluster.node('n1');
    }
    await write('tail');

    const answers: Record<string, unknown> = {};
    for (const path of author.paths) answers[path] = await author.send('GET', path);
    if (store === null) {
      await run(source, ['backup', join(folder, FILES.backup)], {
        HOME: author.cluster.folder,
        CONFMAN_ENDPOINT: node.url,
        CONFMAN_KEY: adminKey,
      });
      await node.kill();
      cpSync(node.spec.data, data, { recursive: true, filter: (path) => path !== join(node.spec.data, 'state') });
    } else {
      await node.terminate();
      cpSync(node.spec.data, data, { recursive: true });
      await noteLostWrite(store);
      writeFileSync(join(folder, FILES.store), await store.dump());
    }
    const frozenAt = new Date().toISOString();
    const manifest: Manifest = {
      level: source.level,
      frozenAt,
      adminKey,
      clusterSecret,
      secrets: author.secrets,
      hasLostWrite: store !== null,
      answers,
    };
    writeFileSync(join(folder, FILES.manifest), JSON.stringify(manifest, null, 1));
    pack(folder, archive);
  } finally {
    await author.stopInstances();
    await author.cluster.stop();
    await store?.remove();
    rmSync(folder, { recursive: true, force: true });
  }
}
