/**
 * The status of the whole cluster as one node sees it. It asks every node for its report, within a time limit. If a node does not answer,
 * its last known report is shown with its age.
 */
import type {
  ClusterStatus,
  GroupStatus,
  LogStore,
  NodeRow,
  Reason,
  Warning,
  ReplicaRow,
  ReplicaRole,
  Verdict,
} from '../../lib/contract/cluster.ts';
import {
  abandonedNodes,
  belowFloorNodes,
  keylessNodes,
  READ_REPLICA_FRESH_TIMEOUTS,
  stalledNodes,
} from '../../lib/contract/cluster-health.ts';
import { COMMAND_LEVEL_FLOOR } from '../../lib/contract/command-levels.ts';
import { encryptionOffText } from '../../lib/contract/encryption-warnings.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { cliCommand, helpFields, sentence } from '../../lib/contract/sentence.ts';
import type { PeerRefusal } from '../peers/types.ts';
import type { MemberInfo } from '../state/member-info.ts';
import { refusalReason, silentReason } from './absence-reasons.ts';
import { brokenLinkReasons, leaderUnreachableReasons, type LostContacts, partitionedVoters } from './partial-partitions.ts';
import { cutOffReason, staleReasons } from './read-replica-reasons.ts';
import { pendingUpgrade } from './upgrade-status.ts';

/** The report of one node about itself. */
export interface NodeReport {
  readonly node: Omit<NodeRow, 'ageMs' | 'state' | 'lastContactMs'>;
  readonly joining: boolean;
  /** Level of the cluster's commands, as this node has applied it. */
  readonly level: number;
  /** Whether an encryption key is active, as this node has applied it; undefined if it does not know. */
  readonly isEncrypted?: boolean | undefined;
  readonly replicas: readonly ReplicaReport[];
  /** Members with which this node has had no contact for two election timeouts. */
  readonly lostContacts?: readonly string[] | undefined;
  readonly reasons: readonly Reason[];
  /** Reasons that leave the verdict as it is. */
  readonly warnings?: readonly Warning[] | undefined;
}

export interface ReplicaReport {
  readonly group: string;
  readonly row: Omit<ReplicaRow, 'node' | 'lagEntries' | 'ageMs'>;
  /** Name of the leader that this replica follows, or its own. */
  readonly leader: string | null;
  /** Whether this replica leads and has heard from a quorum within an election timeout. */
  readonly leads: boolean;
  /** Names of the voters in the configuration that this replica has applied; empty if it is out of service. */
  readonly voters: readonly string[];
  /** Old voters during a joint configuration. A majority of them is needed as well. */
  readonly votersOutgoing?: readonly string[] | undefined;
}

/** Newest report of a node, with its age if the node did not answer just now. */
export interface KnownReport {
  readonly report: NodeReport | null;
  readonly ageMs: number;
  readonly lastContactMs: number | null;
  /** Why the reporting node refused its last connection; null if it was admitted, or has not connected. */
  readonly refused?: PeerRefusal | null | undefined;
}

export interface StatusInput {
  readonly self: string;
  readonly cluster: Pick<ClusterStatus['cluster'], 'id' | 'lineage' | 'name' | 'peerTls'>;
  readonly members: readonly MemberInfo[];
  readonly groups: readonly string[];
  readonly known: ReadonlyMap<string, KnownReport>;
  readonly electionTimeoutMs: number;
  /** Warnings of this node about the whole cluster. Every node finds them by itself, so they are in no report. */
  readonly warnings?: readonly Warning[] | undefined;
  /** Store of a shared log, if the cluster has one. There are no votes then, and any node may write. */
  readonly store?: { readonly reachable: boolean; readonly facts: LogStore | null; readonly warnings?: readonly Warning[] } | undefined;
}

/** Reasons for which a node cannot become the writer of a shared log. */
const CANNOT_WRITE = /^(?:store-|storage-full|replica-quarantined|encryption-key-missing|level-too-low|apply-stalled)/;

export function assembleStatus(input: StatusInput): ClusterStatus {
  const { store } = input;
  const nodes = input.members.map((member) => nodeRow(input, member));
  const groups = input.groups.map((group) => groupStatus(input, group));
  const cutOff = cutOffReason(input.self, nodes, groups);
  // The level never falls, so the highest one is right. A node that reports a lower one only lags.
  const level = Math.max(0, ...freshReports(input).map(({ level: one }) => one));
  const reportedReasons = freshReports(input)
    .flatMap(({ reasons: own }) => own)
    .filter(({ code }) => code !== 'level-too-low' || level < COMMAND_LEVEL_FLOOR);
  const isWarning = (reason: Reason): reason is Warning => reason.code === 'certificate-expiring';
  const reasons = [
    ...(cutOff === null ? [] : [cutOff]),
    ...reportedReasons.filter((reason) => !isWarning(reason)),
    ...(cutOff === null ? groups.flatMap((group) => staleReasons(group, input.self, input.electionTimeoutMs)) : []),
    // A node that is cut off cannot tell why the others are silent.
    ...nodeReasons(nodes, input).filter(({ code }) => cutOff === null || !/^node-(?:suspect|unreachable)$/.test(code)),
    ...(store === undefined ? groups.flatMap((group) => groupReasons(group, input)) : []),
    ...brokenLinkReasons(groups, lostContactsOf(input)),
  ];
  const pending = pendingUpgrade(level, nodes, groups, store !== undefined);
  // Reasons that only inform do not change the verdict.
  const notices: readonly Warning[] = [
    ...reportedReasons.filter(isWarning),
    ...nodes.flatMap((node) => joiningReasons(node, groups, store !== undefined)),
    ...groups.flatMap(changeReasons),
    ...unusedKeyReasons(input, groups),
    ...(pending === null ? [] : [pending.reason]),
    ...(store?.warnings ?? []),
    ...(input.warnings ?? []),
    ...freshReports(input).flatMap(({ warnings = [] }) => warnings),
  ];
  const cannotWrite = new Set(reasons.filter(({ code }) => CANNOT_WRITE.test(code)).map(({ node }) => node));
  const writers = nodes.filter(({ id, state }) => state === 'live' && !cannotWrite.has(id)).length;
  const spareNodes =
    store === undefined
      ? Math.min(...groups.map((group) => spareVoters(input, group, nodes, stalledNodes(reasons))))
      : Math.max(0, writers - 1);
  const servers = countServing(nodes, reasons);
  const canLose = Math.min(
    spareNodes,
    Math.max(
      0,
      countServing(
        nodes.filter(({ readReplica }) => readReplica !== true),
        reasons,
      ) - 1,
    ),
  );
  const writable = servers > 0 && (store === undefined ? groups.every(({ leader }) => leader !== null) : store.reachable);
  const verdict: Verdict =
    !writable || reasons.some((reason) => stopsWrites(reason, groups)) ? 'unavailable' : reasons.length > 0 ? 'degraded' : 'healthy';
  return {
    cluster: {
      ...input.cluster,
      level,
      ...(pending === null ? {} : { upgrade: pending.upgrade }),
      verdict,
      reasons: [...reasons, ...notices],
      canLose: Number.isFinite(canLose) && verdict !== 'unavailable' ? canLose : 0,
      ...(store === undefined ? {} : { store: store.facts }),
    },
    node: input.self,
    nodes,
    groups,
  };
}

/** Number of nodes that can serve values; infinite if no node is abandoned, or lacks a key or its level. */
function countServing(nodes: readonly NodeRow[], reasons: readonly Reason[]): number {
  const unable = new Set([...keylessNodes(reasons), ...belowFloorNodes(reasons), ...abandonedNodes(reasons)]);
  if (unable.size === 0) return Infinity;
  // Without the state of `default`, a node cannot know that it lacks a key.
  const unaware = new Set(
    reasons.flatMap(({ code, node, group = DEFAULT_GROUP }) => (code === 'replica-quarantined' && group === DEFAULT_GROUP ? [node] : [])),
  );
  return nodes.filter(({ id, state }) => state === 'live' && !unable.has(id) && !unaware.has(id)).length;
}

/** This reason only informs, because enabling encryption passes through this state during a rolling restart. */
function unusedKeyReasons(input: StatusInput, groups: readonly GroupStatus[]): readonly Warning[] {
  const reports = freshReports(input);
  const encryptionStates = new Set(reports.map(({ isEncrypted }) => isEncrypted));
  const withKeys = reports.flatMap(({ node }) => ((node.encryption?.keyIds.length ?? 0) > 0 ? node.id : []));
  // A new cluster activates its key only once it has a leader.
  if (encryptionStates.has(true) || !encryptionStates.has(false) || withKeys.length === 0 || groups.every(({ leader }) => leader === null))
    return [];
  const help = sentence`Give every node the key file, then run "${cliCommand('encryption activate ID')}". Or remove the setting encryption-key-file.`;
  return [{ code: 'encryption-off', text: encryptionOffText(withKeys.toSorted()), ...helpFields(help) }];
}

/** Whether a reason makes writes fail although there is a leader. */
function stopsWrites({ code, node }: Reason, groups: readonly GroupStatus[]): boolean {
  return (
    code === 'writes-stalled' ||
    code === 'store-refuses-writes' ||
    (code === 'storage-full' && groups.some(({ leader }) => leader === node))
  );
}

function freshReports(input: StatusInput): readonly NodeReport[] {
  return [...input.known.values()].flatMap(({ report, ageMs }) => (report !== null && ageMs === 0 ? [report] : []));
}

function lostContactsOf(input: StatusInput): LostContacts {
  return new Map(freshReports(input).map(({ node, lostContacts = [] }) => [node.id, lostContacts]));
}

function nodeRow(input: StatusInput, member: MemberInfo): NodeRow {
  const knownReport = input.known.get(member.name);
  const report = knownReport?.report ?? null;
  const ageMs = knownReport?.ageMs ?? 0;
  const silentMs = knownReport?.lastContactMs ?? null;
  const responded = report !== null && ageMs === 0;
  const state = stateOf(input, member, responded ? report : null, silentMs);
  const replaced = input.members.find(({ id }) => id === member.replaces);
  const {
    version = null,
    build,
    levelMax,
    autoFinalize,
    encryption,
    uptimeMs = null,
    dataBytes = null,
    diskFreeBytes = null,
  } = report?.node ?? {};
  return {
    id: member.name,
    url: member.url,
    state,
    version,
    uptimeMs,
    dataBytes,
    diskFreeBytes,
    lastContactMs: member.name === input.self ? 0 : silentMs,
    ageMs,
    peer: member.peer,
    incarnation: member.incarnation,
    ...(build === undefined ? {} : { build }),
    ...(levelMax === undefined ? {} : { levelMax, autoFinalize }),
    ...(encryption === undefined ? {} : { encryption }),
    ...(replaced === undefined ? {} : { replaces: replaced.name }),
    ...(member.readReplica && { readReplica: true }),
  };
}

function stateOf(input: StatusInput, member: MemberInfo, freshReport: NodeReport | null, silentMs: number | null): NodeRow['state'] {
  if (freshReport !== null) return freshReport.joining ? 'joining' : 'live';
  // The member was added, but its node has never connected. That is no failure.
  if (member.claim === null) return 'joining';
  return silentMs !== null && silentMs < 2 * input.electionTimeoutMs ? 'suspect' : 'unreachable';
}

/**
 * Status of a group. Its leader is the replica that leads in the highest term and has a quorum; an older one may still believe that it
 * leads.
 */
function groupStatus(input: StatusInput, group: string): GroupStatus {
  const rows: { readonly node: string; readonly ageMs: number; readonly replica: ReplicaReport }[] = [];
  for (const [node, { report, ageMs }] of input.known) {
    const replica = report?.replicas.find(({ group: id }) => id === group);
    if (replica !== undefined) rows.push({ node, ageMs, replica });
  }
  const freshRows = rows.filter(({ ageMs }) => ageMs === 0);
  const term = Math.max(0, ...freshRows.map(({ replica }) => replica.row.term));
  const leading = freshRows.filter(({ replica }) => replica.leads && replica.row.term === term).map(({ node }) => node);
  const leader = leading[0] ?? null;
  const commitIndex = Math.max(0, ...freshRows.map(({ replica }) => replica.row.commitIndex));
  const { voters, outgoing } = votersOf(input, group);
  const members = rows
    .toSorted((a, b) => (a.node < b.node ? -1 : 1))
    .map(({ node, ageMs, replica }): ReplicaRow => {
      const lagEntries = leader === null ? null : Math.max(0, commitIndex - replica.row.appliedIndex);
      // A leader that was replaced may be dead, or may not know it yet.
      const isReplaced = replica.row.role === 'leader' && leader !== null && replica.row.term < term;
      return {
        ...replica.row,
        role: isReplaced ? 'follower' : replica.row.role,
        node,
        voter: voters.includes(node) || outgoing.includes(node),
        lagEntries,
        ageMs,
      };
    });
  const change = outgoing.length === 0 ? {} : { change: { from: outgoing, to: voters } };
  return { id: group, leader, term, commitIndex, members, ...change };
}

interface Voters {
  readonly voters: readonly string[];
  readonly outgoing: readonly string[];
}

/** Voters according to the replica that has applied most. Others may not know the last change yet. */
function votersOf(input: StatusInput, group: string): Voters {
  const replicas = freshReports(input).flatMap(({ replicas: all }) =>
    all.filter((replica) => replica.group === group && replica.voters.length > 0),
  );
  const furthest = replicas.toSorted((a, b) => b.row.appliedIndex - a.row.appliedIndex)[0];
  return { voters: furthest?.voters ?? [], outgoing: furthest?.votersOutgoing ?? [] };
}

/**
 * Number of further nodes that may fail before this group loses its quorum. During a joint configuration, the smaller number of both
 * quorums. A stalled node does not count: it may acknowledge nothing, and would complete no write as the leader. Nor does one in a
 * partial partition.
 */
function spareVoters(input: StatusInput, group: GroupStatus, nodes: readonly NodeRow[], stalled: ReadonlySet<string>): number {
  const { voters, outgoing } = votersOf(input, group.id);
  const cutOff = partitionedVoters(group, lostContactsOf(input), input.electionTimeoutMs);
  const spareCount = (half: readonly string[]): number => {
    const healthy = half.filter(
      (name) =>
        ['live', 'joining'].includes(nodes.find(({ id }) => id === name)?.state ?? '') &&
        !stalled.has(name) &&
        !cutOff.has(name) &&
        group.members.find(({ node }) => node === name)?.role !== 'quarantined',
    );
    return Math.max(0, healthy.length - (Math.floor(half.length / 2) + 1));
  };
  return outgoing.length === 0 ? spareCount(voters) : Math.min(spareCount(voters), spareCount(outgoing));
}

function joiningReasons(
  { id, state, replaces, version, readReplica }: NodeRow,
  groups: readonly GroupStatus[],
  hasExternalLog: boolean,
): readonly Warning[] {
  if (state !== 'joining') return [];
  const lags = groups.map(({ members }) => members.find(({ node }) => node === id)?.lagEntries ?? null);
  const lag = lags.find((entries) => entries !== null) ?? null;
  const replacement = replaces === undefined ? '' : `, and will replace ${replaces}`;
  if (version === null)
    return [
      {
        code: 'member-awaited',
        node: id,
        text: `Node ${id} was added${replacement}, and has not joined yet.`,
        help: 'Start it with --join and an empty data directory, or remove it. If it is running, check its log: cluster secret and peer TLS must match the other nodes.',
      },
    ];
  return [
    {
      code: 'member-joining',
      node: id,
      text: `Node ${id} is catching up${lag === null ? '' : `, ${lag} ${lag === 1 ? 'change' : 'changes'} behind`}${replacement}.`,
      help:
        readReplica === true
          ? 'It serves reads once it has its snapshot.'
          : hasExternalLog
            ? 'It joins automatically once it has caught up and the log accepts writes.'
            : 'It is promoted to voter automatically, unless there are max-voters already.',
    },
  ];
}

function changeReasons({ id, change }: GroupStatus): readonly Warning[] {
  if (change === undefined) return [];
  return [
    {
      code: 'member-change',
      group: id,
      text: `The voters of ${id} change from ${change.from.join(', ')} to ${change.to.join(', ')}: a majority of both is needed in the meantime.`,
      help: 'It takes a moment. If it lasts longer, one of the majorities is missing.',
    },
  ];
}

function nodeReasons(nodes: readonly NodeRow[], { known, electionTimeoutMs }: StatusInput): readonly Reason[] {
  // One late response of a distant node is not worth reporting.
  const isLate = ({ readReplica, ageMs }: NodeRow): boolean =>
    readReplica === true && ageMs > 0 && ageMs <= READ_REPLICA_FRESH_TIMEOUTS * electionTimeoutMs;
  return nodes
    .filter((node) => node.state === 'unreachable' || (node.state === 'suspect' && !isLate(node)))
    .map(({ id, state }) => refusalReason(id, known.get(id)?.refused ?? null) ?? { ...silentReason(id), code: `node-${state}` });
}

function groupReasons(group: GroupStatus, { electionTimeoutMs, members, self }: StatusInput): readonly Reason[] {
  if (group.leader !== null) return leaderUnreachableReasons(group, electionTimeoutMs);
  return [
    {
      code: 'no-leader',
      group: group.id,
      text: `Group ${group.id} has no leader: writes and linearizable reads wait.`,
      help: members.some(({ name, readReplica }) => name === self && readReplica === true)
        ? `This is the view of the read replica ${self}, which may only be cut off. Ask a voter before you recover anything.`
        : 'An election takes up to two seconds. If it takes longer, a majority of the nodes is down or partitioned: bring one of them back.',
    },
  ];
}

/** Role in the status, from condition and role in the shared status. */
export function replicaRole(condition: string, role: string): ReplicaRole {
  if (condition === 'quarantined') return 'quarantined';
  if (condition === 'joining') return 'learner';
  return role === 'leader' || role === 'candidate' || role === 'learner' || role === 'read-replica' ? role : 'follower';
}
