import { nodeFailures } from '../../lib/contract/cluster-health.ts';
import { count, number } from './words.ts';

const entries = (n: number): string => count(n, 'entry', 'entries');
const list = new Intl.ListFormat('en');
const names = (all: readonly string[]): string => (all.length === 0 ? 'none' : list.format(all));

/** The cluster page. */
export const clusterText = {
  title: 'Cluster',
  identity: (id: string, lineage: string, level: number) => `id ${id} · lineage ${lineage} · level ${level}`,
  verdictTitles: {
    healthy: 'Everything works',
    degraded: 'Working, with problems',
    unavailable: 'Changes cannot be saved right now',
  },
  partlyUnavailable: (groups: readonly string[]) =>
    groups.length === 1
      ? `Changes in group ${names(groups)} cannot be saved right now`
      : `Changes in groups ${names(groups)} cannot be saved right now`,
  unknownTitle: 'The status is not available yet',
  unknownBody: 'It will appear here as soon as the node reports it.',
  canLoseTitle: (n: number) => `Tolerates ${nodeFailures(n)}`,
  canLoseMeaning: (n: number, nodes: number, isAvailable: boolean) =>
    n === 0 && nodes === 1
      ? 'This cluster has a single node. While it is down, nothing works.'
      : n === 0 && isAvailable
        ? 'If another node stops, there is no majority: you can still read, but not save.'
        : 'Saving needs a majority of the nodes.',
  needsKey: 'Reading and saving values needs a node that has the encryption key.',
  catchingUp: (nodes: readonly string[]) =>
    nodes.length === 1
      ? `All nodes are connected, and ${names(nodes)} is catching up.`
      : `All nodes are connected; ${names(nodes)} are catching up.`,
  asOf: (age: string) => `as of ${age}`,
  live: 'live',
  lostTitle: 'Live updates have stopped',
  lostBody: (age: string) => `You see the status from ${age}. The page keeps trying to reconnect.`,
  group: 'Group',
  groups: 'Raft groups',
  noLeaderShort: 'no leader',
  groupsHint: 'Each group has its own leader and its own log on the same nodes. Everything below is about the selected group.',
  groupColumns: { group: 'Group', leader: 'Leader', commit: 'Committed' },
  chooseGroup: (id: string) => `Show the group ${id}`,
  noReplica: '–',
  noReplicaMeaning: 'no replica',
  toShards: 'Which group holds what',

  picture: {
    title: 'Leader and followers',
    summary: (group: string, leader: string | null, nodes: readonly string[]) =>
      `Picture of group ${group}: ${leader === null ? 'no node leads' : `${leader} leads`}. ${nodes.join('. ')}.`,
    laneSummary: (node: string, role: string, lag: string) => `${node} is ${role}, ${lag}`,
    lead: 'Each square is one change, oldest to newest from left to right. Once the square is filled, reads on that node return the change.',
    leads: (leader: string, quorum: number, voters: number) =>
      voters === 1
        ? `${leader} is the only node. A change is saved once it is on its disk.`
        : `${leader} leads: every change goes there first and is copied to the others. Once ${quorum} of ${voters} nodes have it on disk, it is committed: it survives the loss of any single machine.`,
    noLeader: 'There is no leader right now, so nothing can be saved. The nodes elect one as soon as a majority can reach each other.',
    behind: (node: string, lag: string, index: number) =>
      `${node} is ${lag} behind. Reads there that carry your version token wait for square ${number(index)}. Reads without it return older values.`,
    allUpToDate: 'All nodes are up to date, so they all return the same values.',
    restUpToDate: 'All reachable nodes are up to date, so they return the same values.',
    silent: (nodes: readonly string[]) => `${names(nodes)} cannot be reached. The picture shows the last known state.`,
    yourToken: (index: number) => `Reads with your token need at least ${number(index)}`,
    youSaw: (index: number) => `you have seen ${number(index)}`,
    committed: 'committed',
    here: 'serves you',
    moreLeft: (n: number) => `${number(n)} more`,
    notHeard: 'no contact yet',
    cells: {
      applied: 'applied: reads return it',
      committed: 'committed, not applied yet',
      logged: 'in the log, not committed yet',
      missing: 'not here yet',
    },
    legend: 'Legend',
    lag: (n: number | null) => (n === null ? 'lag unknown' : n === 0 ? 'up to date' : `${entries(n)} behind`),
    since: (ms: number) => (ms < 1000 ? `for ${number(Math.round(ms))} ms` : `for ${number(Math.round(ms / 1000))} s`),
    lastKnown: (age: string) => `last contact ${age}`,
  },

  replicas: {
    title: 'Replicas',
    hint: 'One row per node. An index is a position in the log. If the applied index is lower than the committed one, the node is behind.',
    columns: {
      node: 'Node',
      role: 'Role',
      term: 'Term',
      last: 'Last',
      commit: 'Committed',
      applied: 'Applied',
      lag: 'Lag',
      lagMs: 'Lag, time',
      contact: 'Last contact',
      snapshot: 'Log from',
      actions: 'Actions',
    },
    nonVoter: 'no vote',
    notKnown: '–',
    asOf: (age: string) => `as of ${age}`,
    itself: 'leads',
  },

  nodes: {
    title: 'Nodes',
    columns: { node: 'Node', state: 'State', url: 'Address', version: 'Version', uptime: 'Uptime', data: 'Data', free: 'Disk free' },
    skew: 'The nodes are running different versions.',
    here: 'this page',
  },

  charts: {
    title: 'Lag',
    entries: 'Entries behind the leader',
    ms: 'Milliseconds behind the leader',
    table: 'Show as table',
    chart: 'Show as chart',
    pause: 'Pause',
    resume: 'Resume',
    paused: 'paused',
    span: (minutes: number) => `The last ${minutes} minutes, while this page was open`,
    before: (minutes: number) => (minutes === 0 ? 'now' : `−${number(minutes)} min`),
    /** Beside an axis, where there is no room for many digits. */
    tick: (n: number, unit: string) => (n < 1000 ? `${n}${unit}` : `${n / 1000} ${unit === ' ms' ? 's' : 'k'}`),
    loading: 'Loading chart',
    columns: { node: 'Node', now: 'Now', lastMinute: 'Peak, last minute', all: 'Peak, 5 minutes' },
    updated: (age: string) => `updated ${age}`,
    empty: 'No data yet',
    label: (what: string, nodes: string) => `${what}: ${nodes}`,
  },

  timeline: {
    title: 'Events',
    hint: 'Elections and restarts since each node last started, and membership changes from the audit log.',
    empty: 'No events yet.',
    silent: (nodes: readonly string[]) => `No answer from ${names(nodes)}.`,
    leader: (node: string, term: number) => `${node} became leader in term ${number(term)}`,
    candidate: (node: string, term: number) => `${node} stood for election in term ${number(term)}`,
    started: (node: string) => `${node} started`,
    leaderless: (node: string) => `${node} lost contact with the leader`,
    quarantined: (node: string) => `${node} found damaged data and was taken out of service`,
    snapshot: (node: string, index: number) => `${node} was too far behind and received a snapshot up to ${number(index)}`,
    configuration: (voters: readonly string[], learners: readonly string[]) =>
      `Voting members are now ${names(voters)}${learners.length === 0 ? '' : `; learning: ${names(learners)}`}`,
    audit: (action: string, actor: string, message: string) => `${action} by ${actor}${message === '' ? '' : `: ${message}`}`,
  },

  transfer: {
    action: 'Make leader',
    actionFor: (node: string) => `Make ${node} the leader`,
    title: (node: string) => `Make ${node} the leader?`,
    body: (group: string, from: string, to: string) =>
      `${to} takes over group ${group} from ${from} as soon as it is up to date. Saving pauses for a moment, usually well under a second. Nothing is lost, and reads are not affected.`,
    submit: 'Make leader',
    submitting: 'Transferring',
    done: (node: string) => `${node} is now the leader.`,
    failedTitle: 'The leader was not changed',
  },

  backup: {
    action: 'Back up',
    title: 'Download a backup?',
    body: 'The backup is a single file with the state of the whole cluster: values, history, audit log and API keys (as hashes). It is verified before you get it, and people can keep working in the meantime.',
    care: 'The file contains all values in plain text. Store it where only people with full access can read it.',
    submit: 'Back up',
    submitting: 'Backing up',
    progress: 'Backup progress',
    copying: 'Creating and verifying the backup',
    bytes: (bytes: string, of: string | null) => (of === null ? bytes : `${bytes} of ${of}`),
    keysAtRiskTitle: 'Its encryption key may be lost',
    failedTitle: 'The backup failed',
    noQuorum:
      'No majority of the nodes answers, so nobody can say which changes are the newest. You can back up what one node has. It may lack the newest changes.',
    submitOne: 'Back up what one node has',
    done: (version: string | null) => (version === null ? 'Downloaded' : `Downloaded, as of ${version}`),
  },

  adminOnly: 'Changing the leader, managing nodes and making backups require an admin key.',
} as const;
