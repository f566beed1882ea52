/** Faults that raise alerts, each with the fix that the troubleshooting pages advise. */
import { doesNotMatch, equal, match } from 'node:assert/strict';
import { appendFileSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { onTestFinished } from 'vitest';
import { Database } from '../../../server/libraries/sqlite/driver.ts';
import type { Nodes } from '../../cluster/advice.ts';
import type { RealCluster } from '../../cluster/cluster.ts';
import { damageState } from '../../cluster/damage.ts';
import { FEW_FILES, fillPort } from '../../cluster/fill-port.ts';
import type { NodeProcess } from '../../cluster/node-process.ts';
import { until } from '../../../testing/harness/until.ts';
import { Fleet } from '../../rollouts/fleet.ts';
import {
  ageingNode,
  configure,
  encrypted,
  impatientVoters,
  keygen,
  oneNode,
  onPostgres,
  threeVoters,
  withReadReplica,
  type OnEnd,
  type Site,
} from './alert-sites.ts';
import type { Labels } from './prometheus.ts';

interface ActiveIncident {
  /** Labels by which the alerts must name what is at fault. */
  readonly labels?: Labels;
  readonly fix: () => unknown;
  /** Removes what is left of the fault, after the alerts have cleared. */
  readonly tidy?: () => unknown;
}

export interface Incident {
  readonly title: string;
  readonly open: (onEnd: OnEnd) => Promise<Site>;
  /** @param site the result of `open`, which earlier incidents may have used */
  readonly cause: (site: Site) => Promise<ActiveIncident> | ActiveIncident;
}

export function incident<S extends Site>(
  title: string,
  open: (onEnd: OnEnd) => Promise<S>,
  cause: (site: S) => Promise<ActiveIncident> | ActiveIncident,
): Incident {
  return { title, open, cause: cause as Incident['cause'] };
}

const DAY_MS = 86_400_000;
export const instanceOf = ({ url }: NodeProcess): Labels => ({ instance: new URL(url).host });

/** Returns the leader, and then the followers. */
export async function roles(cluster: RealCluster): Promise<Nodes> {
  const leader = await cluster.leader();
  return [leader, ...cluster.others(leader)] as Nodes;
}

export async function restart(node: NodeProcess, meanwhile?: () => unknown): Promise<void> {
  await node.terminate();
  await meanwhile?.();
  node.start();
}

function cut({ network }: RealCluster, one: NodeProcess, others: readonly NodeProcess[]): ActiveIncident {
  for (const { id } of others) {
    network.cut(one.id, id);
    network.cut(id, one.id);
  }
  return { fix: () => network.healAll() };
}

// ------------------------------------------------------------------------------------------------------- nodes and network

export const connectionsLeak = incident('a client leaks connections', threeVoters, async ({ cluster }) => {
  const [, node] = await roles(cluster);
  const { spec } = node;
  await restart(node, () => (node.spec = { ...spec, launcher: [...FEW_FILES, ...(spec.launcher ?? [])] }));
  await until('it listens', () => node.logged('listening').length > 0);
  return { labels: { member: node.id }, fix: await fillPort(node.url), tidy: async () => restart(node, () => (node.spec = spec)) };
});

export const nodeDown = incident('a node is down', threeVoters, async ({ nodes: [n1] }) => {
  await n1.kill();
  return { fix: () => n1.start() };
});

export const allDown = incident('all nodes are down', threeVoters, async ({ nodes }) => {
  await Promise.all(nodes.map(async (node) => node.kill()));
  return { fix: () => nodes.map((node) => node.start()) };
});

export const quorumLoss = incident('two of three nodes are down', threeVoters, async ({ nodes: [n1, n2] }) => {
  await Promise.all([n1.kill(), n2.kill()]);
  return { fix: () => n1.start(), tidy: () => n2.start() };
});

export const partition = incident('a node is cut off', threeVoters, ({ cluster, nodes: [n1] }) => ({
  ...cut(cluster, n1, cluster.others(n1)),
  labels: { code: 'node-unreachable', member: n1.id },
}));

export const brokenLink = incident('a follower is cut off from the leader only', threeVoters, async ({ cluster }) => {
  const [leader, follower] = await roles(cluster);
  return { ...cut(cluster, follower, [leader]), labels: { code: 'leader-unreachable' } };
});

export const replicaCutOff = incident('a read replica is cut off', withReadReplica, ({ cluster, nodes: [voter, replica] }) => ({
  ...cut(cluster, replica, [voter]),
  labels: instanceOf(replica),
}));

export const starvedLeaders = incident('leaders are suspended for longer than the election timeout', impatientVoters, ({ cluster }) => {
  const ended = new AbortController();
  const starving = (async (): Promise<void> => {
    while (!ended.signal.aborted) {
      const leader = await cluster.leader();
      leader.pause();
      await pause(1_200);
      leader.resume();
    }
  })();
  const tidy = async (): Promise<void> => {
    ended.abort();
    await starving;
  };
  onTestFinished(tidy);
  // The suspensions go on. The timeout must be equal on all nodes, so they restart together.
  const fix = async (): Promise<void> => {
    await Promise.all(cluster.nodes.map(async (node) => node.terminate()));
    for (const node of cluster.nodes) node.start({ '--election-timeout': '5s' });
  };
  return { labels: { group: 'default' }, fix, tidy };
});

const clockAhead = (seconds: number): Incident =>
  incident(`a clock is ${seconds} s ahead`, threeVoters, async ({ cluster, nodes: [n1] }) => {
    await cluster.lab(n1, { clockOffsetMs: seconds * 1_000 });
    return { fix: async () => cluster.lab(n1, { clockOffsetMs: 0 }) };
  });
export const [clockSkewed, clockIgnored] = [clockAhead(4), clockAhead(65)];

// ------------------------------------------------------------------------------------------------------- replication

export const leaderStalls = incident('no voter applies anything', threeVoters, async ({ cluster, nodes: [, n2] }) => {
  // The leader would hand over to a voter that applies.
  for (const node of cluster.nodes) await cluster.lab(node, { holdApply: true });
  const { node: member = '' } = await until('the writes are stalled', async () => {
    await cluster.put(n2, 'shop', 'k', 'held', { headers: { 'x-confman-max-wait': '1s' } });
    return (await cluster.status(n2)).cluster.reasons.find(({ code }) => code === 'writes-stalled');
  });
  return { labels: { member }, fix: async () => Promise.all(cluster.nodes.map(async (node) => cluster.lab(node, { holdApply: false }))) };
});

export const followerStalls = incident('a follower applies nothing', threeVoters, async ({ cluster, run }) => {
  const [leader, follower] = await roles(cluster);
  await cluster.lab(follower, { holdApply: true });
  await run(leader, 'put', 'shop', 'k', 'not applied');
  return { labels: { member: follower.id }, fix: async () => restart(follower) };
});

/** Appends more entries than the threshold of the alert. */
async function writeMany(cluster: RealCluster, node: NodeProcess): Promise<void> {
  const write = async (writer: number): Promise<void> => {
    for (let at = 0; at < 55; at++)
      await until('it is written', async () => (await cluster.put(node, 'lag', `k${writer}`, `${performance.now()}`)).status < 300);
  };
  await Promise.all(Array.from({ length: 20 }, async (_, writer) => write(writer)));
}

export const appendsLag = incident('a follower acknowledges none of many entries', threeVoters, async ({ cluster }) => {
  const [leader, follower] = await roles(cluster);
  follower.pause();
  await writeMany(cluster, leader);
  return { labels: { group: 'default', follower: follower.id }, fix: () => follower.resume() };
});

export const applyLags = incident('a follower applies none of many entries', threeVoters, async ({ cluster }) => {
  const [leader, follower] = await roles(cluster);
  await cluster.lab(follower, { holdApply: true });
  await writeMany(cluster, leader);
  return { labels: { group: 'default', ...instanceOf(follower) }, fix: async () => cluster.lab(follower, { holdApply: false }) };
});

// ------------------------------------------------------------------------------------------------------- disks

/** Fills a volume with another file, until so many mebibytes are left. @returns a function that removes the file */
function fill(volume: string, left: number): () => void {
  const { bavail, bsize } = statfsSync(volume);
  appendFileSync(join(volume, 'ballast'), Buffer.alloc(bavail * bsize - left * 2 ** 20));
  return () => rmSync(join(volume, 'ballast'));
}

export const diskLow = incident('another file leaves less than 2 GiB', threeVoters, ({ nodes, volume }) => ({
  labels: instanceOf(nodes[2]),
  fix: fill(volume, 2_030),
}));

export const diskFull = incident('another file leaves less than disk-reserve', threeVoters, ({ volume }) => ({
  labels: { member: 'n3' },
  fix: fill(volume, 1_900),
}));

export const scrubBlocked = incident('a purge finds no disk space', threeVoters, async ({ nodes: [n1], volume, run }) => {
  for (const value of ['leaked', 'replacement']) await run(n1, 'put', 'shop', 'password', value);
  const fix = fill(volume, 1_900);
  await run(n1, 'purge', 'shop', 'password', '1', '--yes');
  return { labels: { member: 'n3' }, fix };
});

async function replaceN2({ nodes: [n1, n2], run }: Site): Promise<void> {
  await restart(n2, async () => {
    await n2.wipe();
    await run(n1, 'members', 'replace', n2.id, '--yes');
  });
  await until('it is a voter', async () => /^n2 .*\bvoter\b/m.test(await run(n1, 'members')));
}

export const stateCorrupt = incident('pages of a state are overwritten', threeVoters, async (site) => {
  const [, n2] = site.nodes;
  await restart(n2, () => damageState(n2));
  return { labels: { member: n2.id }, fix: async () => replaceN2(site) };
});

export const stateEdited = incident('a state is edited', threeVoters, async (site) => {
  const [, n2] = site.nodes;
  await restart(n2, () => {
    const dir = join(n2.spec.data, 'state');
    const [pointer = ''] = readFileSync(join(dir, 'state-default.json'), 'utf8').split('\n');
    const database = new Database(join(dir, `state-default-${(JSON.parse(pointer) as { generation: number }).generation}.db`));
    database.exec("UPDATE audit SET actor = 'nobody'");
    database.close();
  });
  return { labels: { group: 'default' }, fix: async () => replaceN2(site) };
});

export const noBackup = incident('no backup was ever taken', oneNode, ({ cluster, nodes: [n1], run }) => ({
  fix: async () => {
    const keyFile = join(cluster.folder, 'backup-key');
    writeFileSync(keyFile, await run(n1, 'keys', 'create', 'backups', '--backup-only'), { mode: 0o600 });
    await run(n1, 'backup', join(cluster.folder, 'first.confman-backup'), '--key-file', keyFile);
  },
  // The node forgets its last backup, and the rule must not.
  tidy: async () => restart(n1),
}));

// ------------------------------------------------------------------------------------------------------- keys and certificates

const keyReplaced = (title: string, restarts: boolean): Incident =>
  incident(title, encrypted, async ({ nodes: [n1], keyFile, run }) => {
    await run(n1, 'put', 'shop', 'k', title);
    const keys = readFileSync(keyFile, 'utf8');
    rmSync(keyFile);
    await keygen(keyFile);
    if (restarts) await restart(n1);
    return { labels: { member: n1.id }, fix: () => appendFileSync(keyFile, keys) };
  });
export const keyOnlyInMemory = keyReplaced('the key file loses the active key', false);
export const keyMissing = keyReplaced('a node starts without the active key', true);

export const keyNotActivated = incident('an encryption key is not activated', oneNode, async ({ cluster, nodes: [n1], run }) => {
  const file = join(cluster.folder, 'encryption-keys');
  const id = await keygen(file);
  await restart(n1, () => configure(n1, '--encryption-key-file', file));
  return { fix: async () => run(n1, 'encryption', 'activate', id, '--yes') };
});

export const certificateExpires = incident('a certificate has three days left', oneNode, ({ nodes: [n1], issue }) => {
  issue({ untilMs: Date.now() + 3 * DAY_MS });
  return { labels: { setting: 'peer-tls-cert', ...instanceOf(n1) }, fix: () => issue() };
});

export const certificateRefused = incident('a renewed certificate has expired already', oneNode, ({ nodes: [n1], issue }) => {
  issue({ untilMs: Date.now() - DAY_MS });
  return { labels: { setting: 'peer-tls-cert', ...instanceOf(n1) }, fix: () => issue() };
});

export const apiKeyExpires = incident('the API key of a client has three days left', ageingNode, async ({ cluster, nodes: [n1], run }) => {
  const keyFile = join(cluster.folder, 'client-key');
  const issue = async (expires: string): Promise<void> =>
    writeFileSync(keyFile, await run(n1, 'keys', 'create', 'web', '--role', 'viewer', '--expires', expires), { mode: 0o600 });
  const inDays = (days: number): string => new Date(Date.now() + days * DAY_MS).toISOString();
  const expires = inDays(30);
  await issue(expires);
  // The warning needs a key that is about six days old or more, and the lab moves a clock by at most one.
  const clock = join(cluster.folder, 'clock.cjs');
  writeFileSync(clock, `const { now } = Date; Date.now = () => now() + ${27 * DAY_MS};`);
  n1.spec = { ...n1.spec, env: { ...n1.spec.env, NODE_OPTIONS: `--require ${clock}` } };
  await restart(n1);
  await cluster.ready();
  const fleet = await Fleet.open(cluster, onTestFinished);
  fleet.run(1, ['--key-file', keyFile]);
  const fix = async (): Promise<void> => {
    match(await run(n1, 'status', '--check'), new RegExp(`expires on ${expires}`));
    const [id = ''] = /^\S+(?= +web )/m.exec(await run(n1, 'keys', 'list')) ?? [];
    await issue(inDays(400));
    await run(n1, 'keys', 'revoke', id, '--yes');
    await run(n1, 'put', fleet.namespace, 'v', 'rotated');
    await until('the client has switched', () => fleet.starts[0]?.endsWith('rotated'));
  };
  return { fix, tidy: async () => doesNotMatch(await run(n1, 'status', '--check'), /expires on/) };
});

// ------------------------------------------------------------------------------------------------------- instances

export const badWrite = incident('a write crashes an instance with --fallback', oneNode, async ({ cluster, nodes: [n1], run }) => {
  const fleet = await Fleet.open(cluster, onTestFinished);
  fleet.run(1, ['--fallback']);
  await fleet.confirmed(1);
  await run(n1, 'put', fleet.namespace, 'v', 'bad');
  return {
    fix: async () => {
      match(await run(n1, 'status'), /web-0.*exited/);
      await run(n1, 'put', fleet.namespace, 'v', 'fixed');
      await until('the instance has the fix', () => fleet.starts.includes('good bad good fixed'));
    },
  };
});

// ------------------------------------------------------------------------------------------------------- external log

export const storeDown = incident('PostgreSQL is stopped', onPostgres, async ({ server }) => {
  await server.end('SIGINT');
  return { fix: async () => server.boot() };
});

export const rightRevoked = incident('the role may not insert', onPostgres, ({ server }) => {
  server.sql('REVOKE INSERT ON confman_record FROM confman');
  return { fix: () => server.sql('GRANT INSERT ON confman_record TO confman') };
});

export const standbyMissing = incident('the synchronous standby is absent', onPostgres, ({ server }) => {
  server.set('synchronous_standby_names', 'absent');
  return { fix: () => server.set('synchronous_standby_names', '') };
});

export const olderCopy = incident('an older copy replaces the database', onPostgres, async ({ cluster, nodes, server, run }) => {
  const admin = (sql: string): string => server.sql(sql, 'postgres');
  /** Running nodes would write the lost entries again. */
  const whileStopped = async (...statements: readonly string[]): Promise<void> => {
    await Promise.all(nodes.map(async (node) => node.terminate()));
    for (const statement of statements) admin(statement);
    for (const node of nodes) node.start();
  };
  await whileStopped('CREATE DATABASE older TEMPLATE confman OWNER confman');
  await cluster.ready();
  await run(nodes[0], 'put', 'shop', 'k', 'acknowledged');
  await whileStopped('ALTER DATABASE confman RENAME TO newer', 'ALTER DATABASE older RENAME TO confman');
  return {
    fix: () => {
      admin('ALTER DATABASE confman ALLOW_CONNECTIONS false');
      admin('DROP DATABASE confman WITH (FORCE)');
      admin('ALTER DATABASE newer RENAME TO confman');
    },
    tidy: async () => equal(await run(nodes[1], 'get', 'shop', 'k', '--consistency', 'linearizable'), 'acknowledged'),
  };
});

export const sameName = incident('two nodes have one name', onPostgres, async ({ nodes: [n1, n2] }) => {
  await n2.terminate();
  await n2.wipe();
  n2.start({ '--id': n1.id });
  return { fix: async () => restart(n2, async () => n2.wipe()) };
});
