import { needsKeyFile } from '../../../../lib/contract/encryption-warnings.ts';
import { joinCommand, joinUrls } from '../../../../lib/contract/join-command.ts';
import { DEFAULT_GROUP } from '../../../../lib/contract/token.ts';
import { COMMAND } from '../../../libraries/config/command-name.ts';
import { nodeIdError } from '../../../../lib/contract/names.ts';
import { flagOption, textOption } from '../../arguments.ts';
import { CommandError, UsageError } from '../../exit.ts';
import { requireConsent } from '../../confirm.ts';
import { type Table } from '../../print.ts';
import { ageText, readStatusWithOptions, readStatus } from './status.ts';
import type { ClusterStatus, NodeRow } from '../../../../lib/contract/cluster.ts';
import type { AddMemberRequest, MemberRole } from '../../../../lib/contract/schemas/cluster.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { hint } from '../../hints.ts';

export async function listMembers(run: Run): Promise<undefined> {
  const connection = await run.connect();
  const data = await readStatusWithOptions(run, connection);
  await connection.print(data.nodes, () => memberTable(data));
}

function memberTable(data: ClusterStatus): Table {
  return {
    header: ['NODE', 'STATE', 'ROLE', 'BEHIND', 'PEER', 'URL', 'INCARNATION', 'KNOWN'],
    rows: data.nodes.map((node) => [
      node.id === data.node ? `${node.id}*` : node.id,
      node.state,
      roleOf(data, node),
      lagText(data, node),
      node.peer ?? '-',
      node.url,
      node.incarnation ?? '-',
      ageText(node.ageMs),
    ]),
  };
}

/** Returns the role of a node: one for all groups, or one per group if they differ. */
function roleOf({ groups }: ClusterStatus, { id, replaces, state, readReplica }: NodeRow): string {
  const roles = groups.flatMap((group) => {
    const replica = group.members.find(({ node }) => node === id);
    if (replica === undefined) return [];
    const role = replica.role === 'leader' || !replica.voter ? replica.role : 'voter';
    return [{ group: group.id, role: role === 'leader' && replica.ageMs > 0 ? 'was leader' : role }];
  });
  const [first] = roles;
  const isUniform = roles.every(({ role }) => role === first?.role);
  const fallbackRole = readReplica === true ? 'read-replica' : state === 'joining' ? 'learner' : '-';
  const roleText =
    first === undefined ? fallbackRole : isUniform ? first.role : roles.map(({ group, role }) => `${role} of ${group}`).join(', ');
  return replaces === undefined ? roleText : `${roleText}, to replace ${replaces}`;
}

function lagText({ groups }: ClusterStatus, { id }: NodeRow): string {
  const lags = groups.map(({ members }) => members.find(({ node }) => node === id)?.lagEntries ?? null);
  return lags.length === 0 || lags.includes(null) ? 'unknown' : String(Math.max(...lags.map((lag) => lag ?? 0)));
}

export async function addMember(run: Run, [id = '']: readonly string[]): Promise<undefined> {
  const [peer = '', url = ''] = [textOption(run, 'peer'), textOption(run, 'url')];
  const connection = await run.connect();
  const readReplica = flagOption(run, 'readReplica') || undefined;
  await add(connection, { id: nodeArgument(id), peer, url: plainUrl(url), replaces: textOption(run, 'replaces'), readReplica });
}

export async function replaceMember(run: Run, [id = '']: readonly string[]): Promise<undefined> {
  const name = nodeArgument(id);
  const replacement = textOption(run, 'by') ?? name;
  const connection = await run.connect();
  const { nodes } = await readStatus(connection);
  const old = nodes.find((node) => node.id === name);
  if (old === undefined) throw new CommandError(`there is no member ${name}`);
  const peer = textOption(run, 'peer') ?? (replacement === name ? old.peer : undefined);
  const url = textOption(run, 'url') ?? (replacement === name ? old.url : undefined);
  if (peer === undefined || url === undefined) throw new UsageError(`where is ${replacement}? Give --peer and --url`);
  const prompt =
    replacement === name
      ? `Replace ${name}? The disk it had must never be started again.`
      : `Let ${replacement} take the place of ${name}, which is removed once ${replacement} has caught up?`;
  await requireConsent(run, prompt, 'nothing was replaced', 'giving up a node');
  await add(connection, { id: nodeArgument(replacement), peer, url: plainUrl(url), replaces: name });
}

async function add(connection: Connection, body: AddMemberRequest): Promise<void> {
  const { client, write, print } = connection;
  const status = await readStatus({ ...connection, read: { ...write, minVersion: undefined } });
  const { data } = await client.cluster.addMember(body, write);
  await print(data, () => {
    const role = data.role === 'learner' ? 'a learner' : 'a read replica';
    const resultText =
      data.replaces === null
        ? `${data.id} is added as ${role}, version ${data.version}.`
        : data.replaces === data.id
          ? `${data.id} has a new member in its place, ${role}, version ${data.version}.`
          : `${data.id} is added as ${role}, version ${data.version}; it takes the place of ${data.replaces} when it has caught up.`;
    return [
      resultText,
      'Start it with an empty data directory and the secret of the other nodes (CONFMAN_CLUSTER_SECRET or --cluster-secret-file):',
      '',
      `  ${joinCommand(body, joinUrls(status, body), COMMAND, status.cluster.peerTls, needsKeyFile(status))}`,
      '',
      `${data.role === 'learner' ? 'It becomes a voter by itself, unless the cluster has max-voters already' : 'It never votes'}. To see how far it is: ${hint('members')}`,
      '',
    ].join('\n');
  });
}

export async function removeMember(run: Run, [id = '']: readonly string[]): Promise<undefined> {
  const name = nodeArgument(id);
  await requireConsent(run, `Remove ${name} permanently?`, 'nothing was removed', 'giving up a node');
  const { client, write, print } = await run.connect();
  const { data } = await client.cluster.removeMember(name, write);
  await print(data, () => `${data.id}: removed, version ${data.version}; its process stops by itself\n`);
}

export async function promoteMember(run: Run, [id = '']: readonly string[]): Promise<undefined> {
  await setRole(run, id, 'voter', 'promoted; it votes as soon as it has caught up', 'is no read replica');
}

export async function demoteMember(run: Run, [id = '']: readonly string[]): Promise<undefined> {
  await setRole(run, id, 'read-replica', 'demoted to a read replica; it no longer votes', 'is a read replica already');
}

async function setRole(run: Run, id: string, role: MemberRole['role'], resultText: string, unchangedText: string): Promise<void> {
  const name = nodeArgument(id);
  const { client, write, print } = await run.connect();
  const { data } = await client.cluster.setMemberRole(name, role, write);
  await print(data, () =>
    data.changed ? `${name}: ${resultText}, version ${data.version}\n` : `${name} ${unchangedText}: nothing was changed\n`,
  );
}

export async function transferLeader(run: Run, [id = '']: readonly string[]): Promise<undefined> {
  const name = nodeArgument(id);
  const { client, write, print } = await run.connect();
  const { data } = await client.cluster.transferLeader(textOption(run, 'group') ?? DEFAULT_GROUP, name, write);
  await print(data, () => `${data.leader} is the leader of ${data.group}\n`);
}

function nodeArgument(text: string): string {
  const error = nodeIdError(text);
  if (error !== null) throw new UsageError(error);
  return text;
}

/** Returns a base URL without the slash that people often put at its end. */
function plainUrl(text: string): string {
  return text.endsWith('/') ? text.slice(0, -1) : text;
}
