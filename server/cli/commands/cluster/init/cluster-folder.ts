/**
 * The files of `init-cluster`. The cluster's folder has its name, CA and secrets, a file in `addresses` for each node, and the folders to
 * copy in `nodes`. Later calls read nothing in `nodes`, because those folders may have been moved or edited.
 */
import { readFileSync, readdirSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { hasErrorCode } from '../../../../libraries/config/generated-secret.ts';
import { adminKeySetting, clusterSecretSetting, nodeTable } from '../../../../libraries/config/node-table.ts';
import { PATHS_FIELD, secretIn } from '../../../../libraries/config/sources.ts';
import { formatHostPort, isLoopback } from '../../../../libraries/config/units.ts';
import { CommandError, EXIT } from '../../../exit.ts';
import { type NodeAddress, addressText, parseNodes, peerOf, urlOf } from './addresses.ts';
import type { KeyPair } from './certificates.ts';
import type { NewFile } from './new-folder.ts';

export interface Cluster {
  readonly name: string;
  readonly authority: KeyPair;
  readonly nodes: readonly NodeAddress[];
}

export interface Secrets {
  readonly clusterSecret: string;
  readonly adminKey: string;
}

export const nodeFolder = (id: string): string => join('nodes', id);

export const addressFile = (node: NodeAddress): NewFile => ({ path: join('addresses', node.id), text: `${addressText(node)}\n` });

function sharedFiles({ authority }: Cluster, { clusterSecret, adminKey }: Secrets): readonly NewFile[] {
  return [
    { path: 'ca.pem', text: authority.cert, isPublic: true },
    { path: 'cluster-secret', text: `${clusterSecret}\n` },
    // A node that joins does not use it, but the systemd unit loads it.
    { path: 'admin-key', text: `${adminKey}\n` },
  ];
}

/** Returns the files that stay in the cluster's folder. */
export function clusterFiles(cluster: Cluster, secrets: Secrets): readonly NewFile[] {
  return [
    { path: 'cluster-name', text: `${cluster.name}\n` },
    { path: 'ca.key', text: cluster.authority.key },
    ...sharedFiles(cluster, secrets),
    ...cluster.nodes.map(addressFile),
  ];
}

export function pairFiles({ cert, key }: KeyPair): readonly NewFile[] {
  return [
    { path: 'node.pem', text: cert, isPublic: true },
    { path: 'node.key', text: key },
  ];
}

/** Returns the files of a node's folder. A node that is not among those of the cluster joins them. */
export function nodeFiles(cluster: Cluster, secrets: Secrets, node: NodeAddress, pair: KeyPair): readonly NewFile[] {
  return [{ path: 'node.yaml', text: settingsText(cluster, node), isPublic: true }, ...pairFiles(pair), ...sharedFiles(cluster, secrets)];
}

function settingsText({ name, nodes }: Cluster, node: NodeAddress): string {
  // Behind NAT, no interface of a machine has the address at which it is reached.
  const host = isLoopback(node.host) ? node.host : isIP(node.host) === 6 ? '::' : '0.0.0.0';
  const settings = {
    [PATHS_FIELD]: 'file',
    id: node.id,
    'cluster-name': name,
    data: 'data',
    listen: formatHostPort({ host, port: node.port }),
    'advertise-url': urlOf(node),
    'peer-listen': formatHostPort({ host, port: node.peerPort }),
    'advertise-peer': peerOf(node),
    ...(nodes.includes(node) ? { 'initial-cluster': nodes.map((each) => `${each.id}=${peerOf(each)}`) } : { join: nodes.map(urlOf) }),
    'cluster-secret-file': 'cluster-secret',
    'admin-key-file': 'admin-key',
    'tls-cert': 'node.pem',
    'tls-key': 'node.key',
    'peer-tls-cert': 'node.pem',
    'peer-tls-key': 'node.key',
    'peer-tls-ca': 'ca.pem',
  };
  return `# For confman node --config. The systemd unit overrides data with /var/lib/confman.\n${stringify(settings, { lineWidth: 0 })}`;
}

/** @throws CommandError that names the file if `read` fails */
function readStored<T>(folder: string, name: string, read: (path: string) => T): T {
  const path = join(folder, name);
  try {
    return read(path);
  } catch (cause) {
    if (hasErrorCode(cause, 'ENOENT') || hasErrorCode(cause, 'ENOTDIR'))
      throw new CommandError(`there is no ${path}: name the folder that init-cluster wrote, with that file in it`, EXIT.notFound, {
        cause,
      });
    throw new CommandError(`${path}: ${cause instanceof Error ? cause.message : String(cause)}`, EXIT.other, { cause });
  }
}

const readText = (path: string): string => readFileSync(path, 'utf8');
const readLine = (path: string): string => secretIn(readText(path));

function readNodes(folder: string): readonly NodeAddress[] {
  const ids = readdirSync(folder).filter((id) => !id.startsWith('.'));
  if (ids.length === 0) throw new Error('it lists no node');
  return parseNodes(ids.toSorted().map((id) => `${id}=${readLine(join(folder, id))}`));
}

/** @throws CommandError if a file is missing or invalid */
export function readCluster(folder: string): Cluster {
  return {
    name: readStored(folder, 'cluster-name', (path) => nodeTable['cluster-name'].parse(readLine(path))),
    authority: { cert: readStored(folder, 'ca.pem', readText), key: readStored(folder, 'ca.key', readText) },
    nodes: readStored(folder, 'addresses', readNodes),
  };
}

/** @throws CommandError if a file is missing or invalid */
export function readSecrets(folder: string): Secrets {
  return {
    clusterSecret: readStored(folder, 'cluster-secret', (path) => clusterSecretSetting.parse(readLine(path)) ?? ''),
    adminKey: readStored(folder, 'admin-key', (path) => adminKeySetting.parse(readLine(path)) ?? ''),
  };
}
