import { nodeFailures } from '../../lib/contract/cluster-health.ts';
import { count, number } from './words.ts';

/** What every page says: the bar, the strip, signing in, and how reads fare. */
export const shellText = {
  product: 'Confman',
  close: 'Close',
  menu: 'Menu',
  cancel: 'Cancel',
  tryAgain: 'Try again',
  /** How far a step of a list is, said to whom sees no marks. */
  steps: { done: 'done', now: 'now', stuck: 'now', later: 'to come' },
  loading: 'Loading',
  skipToContent: 'Skip to content',
  mainNavigation: 'Main',
  none: 'None',
  copy: 'Copy',
  copied: 'Copied',
  waitingForYou: 'waiting for you',
  openMenu: 'Open navigation',
  dismiss: 'Dismiss',
  notifications: 'Notifications',

  palette: {
    open: 'Search and commands',
    openShort: 'Search',
    shortcut: 'Ctrl K',
  },

  /** Names of the pages, as the navigation says them. */
  pages: {
    configuration: 'Configuration',
    requests: 'Requests',
    audit: 'Audit',
    cluster: 'Cluster',
    shards: 'Shards',
    lab: 'Lab',
    access: 'Access',
    webhooks: 'Webhooks',
    api: 'API',
  },

  /** Parts of the page of one entry. */
  entryTabs: { label: 'Entry', value: 'Value', history: 'History' },

  entries: (n: number) => count(n, 'entry', 'entries'),
  number: (n: number) => number(n),

  time: {
    justNow: 'just now',
    seconds: (n: number) => `${n} s ago`,
    minutes: (n: number) => `${n} min ago`,
    hours: (n: number) => `${n} h ago`,
    days: (n: number) => `${n} d ago`,
    label: 'Times',
    local: 'Local time',
    utc: 'UTC',
  },

  account: {
    open: (name: string) => `Account: ${name}`,
    roles: { viewer: 'Viewer', editor: 'Editor', admin: 'Admin' },
  },

  reading: {
    open: 'Read settings',
  },

  cluster: {
    region: 'Cluster status',
    verdicts: { healthy: 'Healthy', degraded: 'Degraded', unavailable: 'Unavailable' },
    unknown: 'Unknown',
    inGroups: (groups: readonly string[]) => `in ${new Intl.ListFormat('en').format(groups)}`,
    leads: (n: number, groups: number) => (n === 0 ? 'follows' : `leads ${number(n)} of ${number(groups)}`),
    canLose: (n: number) => `tolerates ${nodeFailures(n)}`,
    reasons: 'Problems and remedies',
    allWell: 'All nodes are connected and up to date.',
    nodes: 'Nodes',
    lag: 'Commit lag',
    lagValue: (n: number | null) => (n === null ? 'unknown' : count(n, 'entry', 'entries')),
    lagChart: (seconds: number) => `Commit lag of the slowest node over the last ${seconds} seconds`,
    leader: 'leader',
    roles: { leader: 'leader', follower: 'follower', candidate: 'candidate', learner: 'learner', quarantined: 'quarantined' },
    nodeLag: (n: number | null) => (n === null ? 'lag unknown' : n === 0 ? 'up to date' : `${count(n, 'entry', 'entries')} behind`),
    nodeStates: { live: 'in contact', suspect: 'silent', unreachable: 'unreachable', joining: 'joining' },
    served: (node: string, role: string) => `${node} · ${role}`,
    applied: (version: string) => `applied ${version}`,
    servedBy: 'This page is served by',
    live: 'live',
    connecting: 'connecting',
    lost: (age: string) => `stream lost, as of ${age}`,
    lostNever: 'stream lost',
    asOf: (age: string) => `as of ${age}`,
    details: 'Status of all nodes',
  },

  freshness: {
    groups: (n: number) => count(n, 'group', 'groups'),
    waitedMs: (ms: number) => (ms === 0 ? 'not at all' : `${number(ms)} ms`),
    stale: 'stale',
    version: (version: string) => `Version ${version}`,
    includes: (version: string) => `Includes your change ${version}`,
    lacks: (version: string) => `Does not include your change ${version} yet`,
    othersFrom: (version: string) => `other values from version ${version}`,
    servedBy: (node: string) => `served by ${node}`,
    lag: (n: number | null) => `commit lag ${n === null ? 'unknown' : number(n)}`,
    waited: (ms: number) => `waited ${number(ms)} ms`,
  },

  waiting: {
    title: (node: string, applied: string, required: string) => `${node} is at ${applied}, waiting for ${required}`,
    body: 'You have already seen a newer version than this node has. The page will load as soon as the node has caught up.',
    bodyOld: 'You have already seen a newer version than this node has. What you see below was loaded earlier and may have changed.',
    bodySaved: 'Your change is saved and shown below. Everything else was loaded earlier and may have changed.',
    bodyRequired: 'Your change is saved and shown below. This node will have it as soon as it has caught up.',
    reason: (reason: string) => `The node says: ${reason}`,
    fromLeader: 'Read from the leader',
    readingFromLeader: (node: string) => `Reading from the leader until ${node} has caught up. Live updates are delayed until then.`,
    plain: 'This node is behind what you have already seen',
  },

  failure: {
    unreachableTitle: 'This node cannot be reached',
    unreachableRead: 'Check your network, and that the node is running. This page keeps trying.',
    forbiddenTitle: 'You do not have access to this',
    forbidden: (reason: string) => `Ask an administrator, or sign in as somebody else. The node says: ${reason}`,
    keyMissingTitle: 'These values cannot be decrypted on this node',
    toCluster: 'Open the cluster page',
    pastGoneTitle: 'These values have expired or were purged',
    otherTitle: 'Something went wrong',
    requestId: (id: string) => `Request ${id}`,
    partTitle: 'A part of this page could not be loaded',
    partBody:
      'The node cannot be reached, or it has been updated since this page was opened. In the second case, reload the page: drafts of entries are kept.',
    reload: 'Reload the page',
    pageTitle: 'Something went wrong on this page',
    pageBody: 'What you typed is kept in this browser. Reloading the page often helps.',
    notFoundTitle: 'Page not found',
    notFoundBody: 'The address may be mistyped, or the page may have moved.',
    backHome: 'Back to configuration',
    noNodeTitle: 'No node is running behind this page',
  },
} as const;
