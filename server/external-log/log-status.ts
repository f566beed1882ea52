/** Reports on a node's replica of a shared log: its row in the status, reasons for concern, and metrics. */
import type { ClusterStatus, LogStore, Reason, Warning } from '../../lib/contract/cluster.ts';
import type { MetricSample } from '../engine/types.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { type LoopStats, loopSamples, peerSamples, labelled } from '../node/metrics.ts';
import type { ReplicaView } from '../node/node-services.ts';
import type { AsideNote } from '../node/snapshots/state-storage.ts';
import { type ReplicaReport, replicaRole } from '../node/status.ts';
import type { PeerTransport } from '../peers/types.ts';
import { formatPosition } from './log-regression.ts';
import type { LogReplica } from './log-replica.ts';
import type { StoreFailure } from './store-health.ts';
import type { LogAbsentError, LoginFailure, MissingEntry, NodeDescriptor } from './types.ts';

export function logReplicaReport(view: ReplicaView, replica: LogReplica, staleAfterMs: number): ReplicaReport {
  const contactMs = view.contactMs === null ? null : Math.round(view.contactMs);
  return {
    group: view.group,
    leader: view.leader,
    leads: view.role === 'leader' && contactMs !== null && contactMs <= staleAfterMs,
    voters: [],
    row: {
      role: replicaRole(view.condition, view.role),
      voter: false,
      term: view.term,
      lastIndex: replica.position.index,
      commitIndex: view.commitIndex,
      appliedIndex: view.appliedIndex,
      lagMs: Math.round(replica.lagMs()),
      lastContactMs: contactMs,
      snapshotIndex: 0,
    },
  };
}

/** Status of a node that has no state yet and waits for its log. */
export function awaitingLogStatus(node: string, clusterName: string, detail: string, help: string | null): ClusterStatus {
  const reason: Reason = {
    code: 'log-awaited',
    node,
    text: `This node does not serve requests yet: ${detail}.`,
    help: help ?? 'Check the store, and --log.',
  };
  return {
    cluster: { id: '', lineage: '', name: clusterName, level: 0, verdict: 'unavailable', reasons: [reason], canLose: 0 },
    node,
    nodes: [],
    groups: [],
  };
}

export function replacedReason(node: string, { message, help }: LogAbsentError): Reason {
  return { code: 'log-replaced', node, text: `${node} has stopped serving, because ${message}.`, help };
}

/** Reason to show in the status for a state that was set aside, until somebody removes it. */
export function asideReasons(node: string, aside: AsideNote | null): readonly Reason[] {
  if (aside === null || aside.code === 'fell-behind') return [];
  return [
    {
      code: aside.code,
      node,
      group: DEFAULT_GROUP,
      text: `${node} has started again from the log: ${aside.text}.`,
      help: 'Its old state is kept in its data directory, as state/aside-default.db. When it has been looked at, remove it and aside-default.json.',
    },
  ];
}

/** Reason to show for confirmed entries that the log lacks, and that no reachable node has any more. */
export function lostReasons(node: string, lost: readonly MissingEntry[]): readonly Reason[] {
  const [last] = lost.toSorted((a, b) => b.index - a.index);
  if (last === undefined) return [];
  return [
    {
      code: 'writes-lost',
      node,
      group: DEFAULT_GROUP,
      text: `The log that ${node} follows has lost entries that ${last.node} had read, up to ${formatPosition(last)}.`,
      help: 'Confman cannot list them. Repeat the changes that you need from your own records, then delete the notes in the store: see writes-lost in docs/operating/external-log-troubleshooting.md.',
    },
  ];
}

/** Reasons why the cluster is not healthy, for its status. */
export function logReasons(node: string, { serving, regression, peers }: LogReplica, failure: StoreFailure | null): readonly Reason[] {
  const group = DEFAULT_GROUP;
  if (!serving) return [];
  if (regression !== null) {
    const { read, head } = regression;
    return [
      {
        code: 'store-went-back',
        node,
        group,
        text: `The store ends at ${head.term}:${head.index}, but ${node} has read ${read.term}:${read.index} from it: entries are missing there, and writes are refused.`,
        help: 'Keep the data directories: they may hold the only copy. Bring back the server that has the entries, or create a new log with "confman log create --from".',
      },
    ];
  }
  const { movedPeer } = peers;
  if (peers.conflict !== null && movedPeer !== null)
    return [
      {
        code: 'store-went-back',
        node,
        group,
        text: `The database has moved: ${movedPeer} uses a new server that has all entries of ${node}. ${node} is still at the old one, and refuses writes and linearizable reads.`,
        help: `Point the DNS name or proxy in --log at the new server, or restart ${node} with its address.`,
      },
    ];
  if (peers.conflict !== null)
    return [
      {
        code: 'store-went-back',
        node,
        group,
        text: `${node} refuses writes and linearizable reads because of its store: ${peers.conflict}.`,
        help: 'Do not restart the nodes: they restore missing entries only from memory. Point the DNS name or proxy in --log at the new primary for all nodes, and stop the old one. If --log itself must change, keep the data directories, and see store-went-back in docs/operating/external-log-troubleshooting.md.',
      },
    ];
  if (failure === null) return [];
  const { what, help } = STORE_FAILURES[failure.code];
  return [{ code: failure.code, node, group, text: `${what} ${node}: ${failure.detail}.`, help: failure.help ?? help }];
}

const STORE_FAILURES: Readonly<Record<StoreFailure['code'], { readonly what: string; readonly help: string }>> = {
  'store-unreachable': {
    what: 'The log store is unavailable to',
    help: 'Check the store, the network and the credentials. The node reconnects by itself, and reads log-password-file again; a changed log-password needs a restart. Until then its reads may be stale.',
  },
  'store-standby-missing': {
    what: 'PostgreSQL cannot confirm the commits of',
    help: 'Start the synchronous standby, or name another one in synchronous_standby_names. Writes resume by themselves.',
  },
  'store-refuses-writes': {
    what: 'The log store does not accept the writes of',
    help: 'Remove the cause in the store. Ordinary reads continue, and writes resume without a restart.',
  },
};

export function loginReasons(node: string, failures: readonly LoginFailure[]): readonly Reason[] {
  if (failures.length === 0) return [];
  const servers = failures.map(({ address, detail }) => `${address} (${detail})`).join(', ');
  return [
    {
      code: 'store-login-failed',
      node,
      group: DEFAULT_GROUP,
      text: `${node} cannot log in to ${servers}. It would not find a new primary there, so writes that it acknowledges after a promotion can be lost.`,
      help: 'Correct the password file, pg_hba.conf, the certificates or the connection limit. The node retries every 2 s. Keep it running if a standby has been promoted: it may hold the only copy.',
    },
  ];
}

export function addressReasons(node: string, staleAddress: string | null): readonly Reason[] {
  if (staleAddress === null) return [];
  return [
    {
      code: 'store-address-stale',
      node,
      group: DEFAULT_GROUP,
      text: `${staleAddress} leads to a replaced primary. ${node} still writes to the new one, but would not find it again after a restart.`,
      help: 'Point the address at the new primary, and stop the old one. Keep the node running until then.',
    },
  ];
}

export function duplicateReasons(other: NodeDescriptor | null): readonly Reason[] {
  if (other === null) return [];
  return [
    {
      code: 'duplicate-node-name',
      node: other.name,
      text: `Another running node is also named ${other.name} (${other.url}, peer address ${other.peer}). Writes are safe, but slow.`,
      help: 'Restart one of the two with its own --id and an empty data directory.',
    },
  ];
}

/** First patch release of each line of etcd whose linearizable reads are never stale. */
const ETCD_PATCHES: Readonly<Record<string, number>> = { '3.4': 42, '3.5': 28, '3.6': 9 };

/** Warnings about the store that do not change the verdict. */
export function storeWarnings(store: Pick<LogStore, 'name' | 'hidden'> | null): readonly Warning[] {
  return store === null ? [] : [...versionWarnings(store.name), ...identityWarnings(store)];
}

const HIDDEN_FACTS = {
  system: { name: 'system identifier', risk: 'tell a moved database from a replaced primary', functions: 'pg_control_system()' },
  timeline: {
    name: 'timeline',
    risk: 'tell which of two primaries is the newer one',
    functions: 'pg_current_wal_lsn(), pg_walfile_name(pg_lsn)',
  },
} as const;

function identityWarnings({ name, hidden = [] }: Pick<LogStore, 'name' | 'hidden'>): readonly Warning[] {
  if (hidden.length === 0) return [];
  const all = (part: 'name' | 'risk' | 'functions', separator: string): string =>
    hidden.map((fact) => HIDDEN_FACTS[fact][part]).join(separator);
  return [
    {
      code: 'store-identity-hidden',
      text: `${name} hides its ${all('name', ' and ')}, so nodes cannot ${all('risk', ', or ')}.`,
      help: `Stop the old server before a failover or a move. Where the provider permits it, run for the role in --log: GRANT EXECUTE ON FUNCTION ${all('functions', ', ')} TO confman`,
    },
  ];
}

function versionWarnings(storeName: string): readonly Warning[] {
  const [name, line = '', patch] = /^etcd (\d+\.\d+)\.(\d+)/.exec(storeName) ?? [];
  const fixedPatch = ETCD_PATCHES[line];
  if (fixedPatch === undefined || Number(patch) >= fixedPatch) return [];
  return [
    {
      code: 'store-outdated',
      text: `With ${name}, a linearizable read can miss the newest writes.`,
      // The release with the fix shows its members only to root.
      help: `Upgrade etcd to ${line}.${fixedPatch + 1} or later. Reads with a version token are not affected.`,
    },
  ];
}

export interface LogFacts extends LoopStats {
  readonly checkpoints: number;
  readonly snapshots: number;
}

interface Alarms {
  readonly isWritable: boolean;
  readonly isDuplicate: boolean;
}

export function logMetrics(
  view: ReplicaView,
  replica: LogReplica,
  transport: PeerTransport,
  facts: LogFacts & Alarms,
): readonly MetricSample[] {
  return [...logSamples(view, replica, facts), ...peerSamples(transport), ...loopSamples([view.group], facts)];
}

function logSamples(
  view: ReplicaView,
  replica: LogReplica,
  { checkpoints, snapshots, isWritable, isDuplicate }: LogFacts & Alarms,
): readonly MetricSample[] {
  const { gauge, counter } = labelled({ group: view.group });
  const { counters } = replica;
  return [
    gauge('confman_shared_log_writes', 'Whether this node writes to the log now.', view.role === 'leader' ? 1 : 0),
    gauge('confman_shared_log_writable', 'Whether the store responds to this node and accepts its writes.', isWritable ? 1 : 0),
    gauge('confman_shared_log_duplicate_name', 'Whether another running node has the name of this one.', isDuplicate ? 1 : 0),
    gauge('confman_shared_log_head_index', 'Last index of the log that this node has heard of.', view.commitIndex),
    gauge('confman_shared_log_applied_index', 'Last applied index.', view.appliedIndex),
    gauge('confman_shared_log_contact_ms', 'Since the store last answered; -1: it never has.', Math.round(replica.contactMs() ?? -1)),
    gauge(
      'confman_shared_log_went_back',
      'Whether the store lacks entries that a node has read, or a peer uses a newer or unrelated server.',
      replica.regression === null && replica.peers.conflict === null ? 0 : 1,
    ),
    gauge(
      'confman_replica_quarantined',
      'Whether this replica is out of service because of damage.',
      view.condition === 'quarantined' ? 1 : 0,
    ),
    gauge('confman_shared_log_proposals_pending', 'Proposals without an answer yet.', replica.waiting.proposals),
    gauge('confman_shared_log_reads_pending', 'Linearizable reads that wait for the store.', replica.waiting.reads),
    counter('confman_shared_log_appends_total', 'Records sent to the store, repeated ones included.', counters.appends),
    counter('confman_shared_log_moved_total', 'Records that were too late: somebody else had written.', counters.moved),
    counter('confman_shared_log_take_overs_total', 'How often this node began to write.', counters.takeOvers),
    counter('confman_shared_log_refilled_total', 'Records that the store had lost, and this node has written again.', counters.refilled),
    counter('confman_shared_log_snapshots_total', 'Snapshots that this node has put into the store.', snapshots),
    counter('confman_shared_log_applied_total', 'Entries applied since start.', replica.applying.count),
    counter('confman_state_checkpoints_total', 'Completed checkpoints of state databases.', checkpoints),
  ];
}
