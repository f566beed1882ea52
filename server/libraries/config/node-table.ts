/** All settings of a node. To add one, add it here. */
import { CONSISTENCY_MODES } from '../../../lib/contract/model.ts';
import { oidcTable } from './oidc-table.ts';
import { prometheusTable } from './prometheus-table.ts';
import { parseLogUrls } from './log-urls.ts';
import {
  type Parse,
  type Setting,
  choice,
  list,
  nonEmpty,
  oneOf,
  optional,
  optionalSwitch,
  booleanSwitch,
  value,
  wholeNumber,
  parseNodeId,
} from './setting.ts';
import {
  type HostPort,
  NotationError,
  formatDuration,
  formatHostPort,
  formatSize,
  parseBaseUrl,
  parseDurationMs,
  parseHostPort,
  parseSizeBytes,
} from './units.ts';
import { parseHostOrNetwork, parseNetwork } from './network.ts';

const MiB = 2 ** 20;
const GiB = 2 ** 30;

/** A node in the list of `--initial-cluster`. */
export interface InitialMember {
  readonly node: string;
  /** Peer address at which other nodes reach it, `host:port`. */
  readonly peer: string;
}

/**
 * Revisions of a key that are kept: the newest one always, and others if they are among the newest `revisionsMax` and younger than
 * `ageMsMax`.
 */
export interface HistoryRetention {
  readonly revisionsMax: number;
  readonly ageMsMax: number;
}

function parseInitialMember(text: string): InitialMember {
  const at = text.indexOf('=');
  if (at < 0) throw new NotationError('expected id=host:port, separated by commas');
  return { node: parseNodeId(text.slice(0, at)), peer: formatHostPort(parseHostPort(text.slice(at + 1))) };
}

function parseHistoryKeep(text: string): HistoryRetention {
  const match = /^(\d{1,9})\/(.+)$/.exec(text);
  const revisionsMax = Number(match?.[1]);
  if (match === null || revisionsMax < 1) throw new NotationError('expected revisions/age, such as 100/90d');
  return { revisionsMax, ageMsMax: parseDurationMs(match[2] ?? '') };
}

function parseSecret(text: string): string {
  if (text.length < 16 || text.length > 1024) throw new NotationError('a secret has 16 to 1024 characters');
  return text;
}

function parseAdminKey(text: string): string {
  if (!/^confman_[A-Za-z0-9_-]{16,200}$/.test(text))
    throw new NotationError('an admin key is confman_ and then 16 to 200 of A-Z a-z 0-9 _ -');
  return text;
}

function address(doc: string, fallback: HostPort): Setting<HostPort> {
  return value({ placeholder: 'HOST:PORT', parse: parseHostPort, fallback, format: formatHostPort, doc });
}

function file(doc: string): Setting<string | null> {
  return optional({ placeholder: 'FILE', parse: nonEmpty, doc });
}

function durationBetween(minMs: number, maxMs: number): Parse<number> {
  return (text) => {
    const ms = parseDurationMs(text);
    if (ms < minMs || ms > maxMs) throw new NotationError(`expected a duration from ${formatDuration(minMs)} to ${formatDuration(maxMs)}`);
    return ms;
  };
}

function duration(fallback: number, minMs: number, maxMs: number, doc: string): Setting<number> {
  return value({ placeholder: 'DURATION', parse: durationBetween(minMs, maxMs), fallback, format: formatDuration, doc });
}

function sizeBetween(minBytes: number, maxBytes: number): Parse<number> {
  return (text) => {
    const bytes = parseSizeBytes(text);
    if (bytes < minBytes || bytes > maxBytes)
      throw new NotationError(`expected a size from ${formatSize(minBytes)} to ${formatSize(maxBytes)}`);
    return bytes;
  };
}

function size(fallback: number, minBytes: number, maxBytes: number, doc: string): Setting<number> {
  return value({ placeholder: 'SIZE', parse: sizeBetween(minBytes, maxBytes), fallback, format: formatSize, doc });
}

const dayMs = 86_400_000;

export const clusterSecretSetting: Setting<string | null> = optional({
  placeholder: 'SECRET',
  parse: parseSecret,
  secret: true,
  // Existing clusters were formed with secret files that begin with a byte order mark. Stripping it would change their secret.
  keepsMark: true,
  doc: 'Shared by all nodes of the cluster: authenticates them to each other and encrypts session cookies.',
});

export const adminKeySetting: Setting<string | null> = optional({
  placeholder: 'KEY',
  parse: parseAdminKey,
  secret: true,
  doc: 'First API key of the cluster, used only when the cluster is formed.',
});

export const nodeTable = {
  id: value({ placeholder: 'NAME', parse: parseNodeId, fallback: 'n1', doc: 'Name of this node within its cluster.' }),
  data: value({
    placeholder: 'DIR',
    parse: nonEmpty,
    fallback: '.confman/n1',
    doc: 'Directory in which this node, and no other, keeps its data.',
  }),
  listen: address('Address of the public HTTP port: API, health, metrics, console.', { host: '127.0.0.1', port: 6100 }),
  'peer-listen': address('Address of the port on which the nodes talk to each other.', { host: '127.0.0.1', port: 6101 }),
  'health-listen': optional({
    placeholder: 'HOST:PORT',
    parse: parseHostPort,
    format: formatHostPort,
    doc: 'Address of a port without TLS that serves only the health checks, also while the public port is overloaded.',
  }),
  'initial-cluster': list({
    placeholder: 'ID=HOST:PORT,…',
    element: parseInitialMember,
    formatElement: ({ node, peer }) => `${node}=${peer}`,
    fallback: [],
    doc: 'All nodes that form the cluster, including this one; the list is the same on each of them. Without it the node forms a cluster of its own.',
  }),
  'form-alone-after': duration(
    4000,
    0,
    600_000,
    'How long an empty node that has a cluster secret and would form a cluster alone first listens for the members of an existing one, in case it has lost its disk.',
  ),
  join: list({
    placeholder: 'URL,…',
    element: parseBaseUrl,
    fallback: [],
    doc: 'Base URLs of nodes of a cluster that this node is to join: it has to be added there, and starts with an empty data directory. Ignored once it has joined.',
  }),
  log: {
    ...list({
      placeholder: 'URL,…',
      element: nonEmpty,
      fallback: [],
      doc: 'PostgreSQL (`postgres://user@host/database`) or etcd (`etcd://host:2379`) that keeps the log of the cluster; list every server that may take over.',
    }),
    parse: parseLogUrls,
  },
  'log-password': optional({
    placeholder: 'PASSWORD',
    parse: nonEmpty,
    secret: true,
    doc: 'Password of the user in log; by default that of PGPASSWORD or `.pgpass`.',
  }),
  'advertise-url': optional({
    placeholder: 'URL',
    parse: parseBaseUrl,
    doc: 'Base URL by which clients and other nodes reach the public port; by default derived from listen.',
  }),
  'public-url': list({
    placeholder: 'URL,…',
    element: parseBaseUrl,
    fallback: [],
    doc: 'Origins by which browsers reach the console, when a proxy or a load balancer is in front; by default advertise-url.',
  }),
  'advertise-peer': optional({
    placeholder: 'HOST:PORT',
    parse: parseHostPort,
    format: formatHostPort,
    doc: 'Address by which other nodes reach the peer port; by default that of this node in initial-cluster, else peer-listen.',
  }),
  insecure: booleanSwitch({ fallback: false, doc: 'Allow ports and PostgreSQL beyond loopback without TLS.' }),
  'tls-cert': file('Certificate chain of the public port (PEM); reloaded when it changes.'),
  'tls-key': file('Private key of the public port (PEM).'),
  'hsts-max-age': duration(
    0,
    0,
    731 * dayMs,
    'How long browsers are told to use only HTTPS with this host (Strict-Transport-Security); this applies to all its ports. 0ms: they are not told to.',
  ),
  'keep-alive': duration(
    65_000,
    1000,
    dayMs,
    'How long an idle connection of a client is kept open; make it longer than a load balancer in front keeps its own.',
  ),
  'peer-tls-cert': file('Certificate of this node for mTLS on the peer port, as server and as client (PEM).'),
  'peer-tls-key': file('Private key of the peer port (PEM).'),
  'peer-tls-ca': file('Certificate authority that every peer certificate must come from (PEM).'),
  'cluster-secret': clusterSecretSetting,
  'cluster-secret-accepted': {
    ...clusterSecretSetting,
    doc: 'A second cluster secret that this node accepts but does not use itself, for rotating the secret by rolling restart.',
  },
  'admin-key': adminKeySetting,
  'encryption-key-file': file(
    'Keys that encrypt values at rest, one per line. It must be outside the data directory, and is reloaded when it changes.',
  ),
  'trusted-issuers': file('Issuers whose JWTs are accepted in place of an API key (JSON); reloaded when it changes.'),
  'trusted-proxies': list({
    placeholder: 'CIDR,…',
    element: parseNetwork,
    fallback: [],
    doc: 'Addresses or networks of reverse proxies whose X-Forwarded-For header names the client, for rate limits.',
  }),
  'webhook-allow': list({
    placeholder: 'HOST,…',
    element: parseHostOrNetwork,
    fallback: [],
    doc: 'Hosts, addresses or networks (CIDR) that webhooks may reach besides public HTTPS addresses, also by plain HTTP.',
  }),
  'webhook-proxy': booleanSwitch({ fallback: false, doc: 'Reach webhooks and health URLs through the proxy in HTTPS_PROXY.' }),
  ...prometheusTable,
  ...oidcTable,
  'local-users': optionalSwitch('Allow local users, who sign in with a password. On by default unless oidc-issuer is set.'),
  'sign-in-keys': choice({
    words: ['shown', 'folded'],
    fallback: 'shown',
    doc: 'Whether the form for API keys is shown on the sign-in page or hidden behind a link.',
  }),
  'cluster-name': value({
    placeholder: 'NAME',
    parse: parseClusterName,
    fallback: 'confman',
    doc: 'Name of the cluster in the console, the status and backups. With an external log it selects the log in the store, so it must not change.',
  }),
  'default-consistency': choice({
    words: CONSISTENCY_MODES,
    fallback: 'eventual',
    doc: 'Consistency mode of reads that specify neither a mode nor a version token.',
  }),
  'strict-namespaces': booleanSwitch({
    fallback: false,
    doc: 'Refuse a write into a namespace that does not exist, instead of creating it.',
  }),
  'max-value-bytes': size(MiB, 1, 8 * MiB, 'Largest value of an entry.'),
  'read-cache-size': size(
    192 * MiB,
    0,
    2 * GiB,
    'Most memory for cached entries and lists; 0 turns the cache off. An entry takes about 750 bytes more than its value.',
  ),
  'max-waiters': value({
    placeholder: 'N',
    parse: wholeNumber(0, 1_000_000),
    fallback: 10_000,
    doc: 'Reads that may wait for a version at the same time.',
  }),
  'max-blocking-queries': value({
    placeholder: 'N',
    parse: wholeNumber(0, 1_000_000),
    fallback: 10_000,
    doc: 'Blocking queries of the Consul protocol, and long polls of `resolved`, that may wait for a change at the same time.',
  }),
  'auto-finalize': booleanSwitch({
    fallback: true,
    doc: 'Finalize an upgrade as soon as all nodes have it. If any node has `false`, a rollback stays possible until `confman finalize-upgrade`.',
  }),
  'max-voters': value({
    placeholder: 'N',
    parse: wholeNumber(1, 15),
    fallback: 5,
    doc: 'A node that was added does not become a voter when there are already this many: it stays a learner until one of them is removed.',
  }),
  'read-replica-max-stale': duration(
    0,
    0,
    2_592_000_000,
    'How long a read replica serves requests after it was last known to be current; 0s: without a limit. Other nodes ignore it.',
  ),
  'voter-max-stale': duration(
    0,
    0,
    2_592_000_000,
    'How long a node that is no read replica serves requests after it was last known to be current; 0s: without a limit. Without a quorum, all of them stop serving after this time.',
  ),
  'ready-max-lag': value({
    placeholder: 'ENTRIES',
    parse: wholeNumber(0, 1_000_000_000),
    fallback: 1000,
    doc: 'How many committed entries a node may be behind and still report that it is ready.',
  }),
  'disk-reserve': size(
    512 * MiB,
    0,
    2 ** 50,
    'Free disk space below which a node transfers leadership. If no node with space can lead, writes are refused; reads and deletes continue.',
  ),
  'state-bytes-max': size(16 * GiB, MiB, 2 ** 50, 'Size of the state above which writes are refused; reads and deletes continue.'),
  'checkpoint-interval': duration(
    30_000,
    100,
    3_600_000,
    'Time after which changes of the state are made durable and the log up to them may be truncated; sooner when there are many.',
  ),
  'log-tail-entries': value({
    placeholder: 'ENTRIES',
    parse: wholeNumber(0, 1_000_000_000),
    fallback: 50_000,
    doc: 'Log entries kept from before the last checkpoint: a node that has missed no more than these needs no snapshot. Of large entries fewer are kept: 64 MiB, or 1 KiB for each entry if that is more.',
  }),
  'compare-interval': duration(
    600_000,
    0,
    86_400_000,
    'Interval between consistency checks of the replicas; 0s: never. Slow checks run less often.',
  ),
  tick: duration(100, 1, 10_000, 'Unit of time of the consensus core, and the heartbeat interval.'),
  'election-timeout': duration(
    1000,
    5,
    600_000,
    'Silence of the leader after which a follower starts an election: a random time between one and two times this value.',
  ),
  'write-deadline': duration(5000, 1, 30_000, 'Timeout of a write whose request specifies none.'),
  'history-keep': value({
    placeholder: 'N/AGE',
    parse: parseHistoryKeep,
    fallback: { revisionsMax: 100, ageMsMax: 90 * dayMs },
    format: ({ revisionsMax, ageMsMax }) => `${revisionsMax}/${formatDuration(ageMsMax)}`,
    doc: 'Revisions kept per key: at most this many, and none older than the age; the newest is always kept.',
  }),
  'audit-keep': duration(400 * dayMs, 3_600_000, 36_500 * dayMs, 'Retention period of audit events.'),
  'log-level': value({
    placeholder: 'LEVEL',
    parse: oneOf(['fatal', 'error', 'warn', 'info', 'debug', 'trace', 'silent']),
    fallback: 'info',
    doc: 'Least severe level that is logged.',
  }),
  lab: booleanSwitch({ fallback: false, doc: 'Offer fault injection to administrators, for demonstrations and tests.' }),
  'api-door': choice({
    words: ['node', 'next'],
    fallback: 'node',
    doc: 'Which listener serves /api on the public port: the HTTP server of the node itself, or the console’s route handler.',
  }),
  web: booleanSwitch({ fallback: true, doc: 'Serve the console; --no-web runs the API alone.' }),
  'stop-with-stdin': booleanSwitch({
    fallback: false,
    doc: 'Stop when standard input ends, so that the process at its other end can never leave this node behind.',
  }),
} as const;

function parseClusterName(text: string): string {
  if (!/^[A-Za-z0-9][A-Za-z0-9 ._-]{0,62}$/.test(text))
    throw new NotationError('a cluster name has 1 to 63 of A-Z a-z 0-9, space, . _ -, and starts with a letter or a digit');
  return text;
}
