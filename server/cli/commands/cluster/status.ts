import { nodeFailuresText } from '../../../../lib/contract/cluster-health.ts';
import { flagOption } from '../../arguments.ts';
import { EXIT } from '../../exit.ts';
import type { Table } from '../../print.ts';
import { sizeText, textTable } from '../../text-table.ts';
import { linesText } from '../rollouts/coverage.ts';
import { countsLine, readCounts } from '../rollouts/overview.ts';
import { restartLines, restartsOf } from '../rollouts/restarts.ts';
import type { ClusterStatus, GroupStatus, LogStore } from '../../../../lib/contract/cluster.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { nodeText } from '../../hints.ts';

/** Reads the status without a minimum version, because people need it most when a replica is behind. */
export async function readStatus({ client, read }: Connection): Promise<ClusterStatus> {
  return (await client.cluster.status({ ...read, session: false })).data;
}

/**
 * Reads the status once its node meets `--min-version` and `--consistency`. Only flags count: a default for all commands would hide the
 * status during an outage.
 */
export async function readStatusWithOptions({ flags }: Run, connection: Connection): Promise<ClusterStatus> {
  const { client, read } = connection;
  if (flags['min-version'] === undefined && (flags['consistency'] ?? 'eventual') === 'eventual') return readStatus(connection);
  // The status itself never waits, but this read does, in every group.
  const { meta } = await client.namespaces.list({ ...read, limit: 1 }).page();
  const mayBeForwarded = (read.onTimeout ?? 'fail') !== 'fail';
  return readStatus({ ...connection, read: { ...read, node: read.node ?? (mayBeForwarded ? meta.replicas[0]?.node : undefined) } });
}

const CHECK_EXIT = { healthy: EXIT.ok, degraded: EXIT.other, unavailable: EXIT.unavailable } as const;

export async function status(run: Run): Promise<number> {
  const connection = await run.connect();
  const data = await readStatusWithOptions(run, connection);
  const restarts = data.cluster.verdict === 'unavailable' ? undefined : await restartsOf(connection);
  const counts = await readCounts(connection);
  const lines = [...restartLines(restarts, true), countsLine(counts)];
  await connection.print({ ...data, restarts, counts }, () => `${describe(data)}\n${linesText(lines)}`);
  return flagOption(run, 'check') ? CHECK_EXIT[data.cluster.verdict] : EXIT.ok;
}

export async function groups(run: Run): Promise<undefined> {
  const connection = await run.connect();
  const data = await readStatusWithOptions(run, connection);
  await connection.print(data.groups, () => groupTable(data.groups));
}

function describe(data: ClusterStatus): string {
  const { cluster } = data;
  const lines = [`${cluster.name} (${cluster.id}) is ${cluster.verdict}; tolerates ${nodeFailuresText(cluster.canLose)}`];
  for (const { code, text, help, commands, node, group } of cluster.reasons) {
    const where = [node, group].filter((part) => part !== undefined).join(' ');
    lines.push(`  ! ${where === '' ? '' : `${where}: `}${text} ${nodeText(help, commands)} (${code})`);
  }
  if (cluster.store !== undefined) lines.push(`  ${storeLine(cluster.store)}`);
  const [nodes, replicas] = [nodeTable(data), groupTable(data.groups)];
  return `${lines.join('\n')}\n\n${textTable(nodes.header, nodes.rows)}\n${textTable(replicas.header, replicas.rows)}`;
}

function storeLine(store: LogStore | null): string {
  if (store === null) return 'This node has not reached its log yet.';
  const { name, replicated, membersHidden, from, snapshotIndex } = store;
  const safety = replicated
    ? 'acknowledged writes are on two machines'
    : membersHidden === true
      ? 'it shows its members only to root, so it is unknown how many machines have a write'
      : name.startsWith('etcd')
        ? 'it has a single voting member, so acknowledged writes may be on only one machine'
        : 'it has no synchronous standby of its own, so a failover may lose the newest writes';
  const copy = snapshotIndex === null ? '' : `, with a snapshot at ${snapshotIndex}`;
  return `${name} keeps the log, from ${from} on${copy}; ${safety}.`;
}

function nodeTable({ nodes, node: respondingNode }: ClusterStatus): Table {
  return {
    header: ['NODE', 'STATE', 'URL', 'VERSION', 'UP', 'DATA', 'DISK FREE', 'KNOWN', 'BUILD'],
    rows: nodes.map(({ id, state, url, version, build, uptimeMs, dataBytes, diskFreeBytes, ageMs }) => [
      id === respondingNode ? `${id}*` : id,
      state,
      url,
      version ?? '-',
      uptimeMs === null ? '-' : `${Math.round(uptimeMs / 1000)} s`,
      sizeText(dataBytes),
      sizeText(diskFreeBytes),
      ageText(ageMs),
      build ?? '-',
    ]),
  };
}

function groupTable(statuses: readonly GroupStatus[]): Table {
  return {
    header: ['GROUP', 'NODE', 'ROLE', 'VOTER', 'TERM', 'COMMIT', 'APPLIED', 'LAG', 'KNOWN'],
    rows: statuses.flatMap(({ id, members: replicas }) =>
      replicas.map(({ node, role, voter, term, commitIndex, appliedIndex, lagEntries, ageMs }) => [
        id,
        node,
        ageMs > 0 ? `was ${role}` : role,
        voter ? 'yes' : 'no',
        String(term),
        String(commitIndex),
        String(appliedIndex),
        lagEntries === null ? 'unknown' : String(lagEntries),
        ageText(ageMs),
      ]),
    ),
  };
}

/** Formats the age of a status, so that an old one does not look current. */
export function ageText(ageMs: number): string {
  return ageMs < 1000 ? 'now' : `${Math.round(ageMs / 1000)} s ago`;
}
