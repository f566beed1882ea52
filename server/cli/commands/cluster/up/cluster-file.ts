/** Files that a local cluster has beside the data of its nodes: its shape, its secret and its development key. */
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { makeDirectory } from '../../../../../lib/client/node/make-directory.ts';
import { readFileIfAny, replaceFile } from '../../../../../lib/client/node/atomic-file.ts';
import { COMMAND } from '../../../../libraries/config/command-name.ts';
import { readOrCreateSecret, readGeneratedSecret } from '../../../../libraries/config/generated-secret.ts';
import { CommandError, UsageError } from '../../../exit.ts';

export interface ClusterShape {
  readonly nodes: number;
  readonly port: number;
  /** URLs of the store that keeps the cluster's log. If there are none, the nodes keep it. */
  readonly log: readonly string[];
  /** Absolute path of the encryption keys. */
  readonly keyFile?: string | undefined;
  /** Whether the cluster has been started here before. */
  readonly exists: boolean;
}

const shapeDefault = { nodes: 3, port: 6100 };

/**
 * Returns the shape of the cluster in `directory`. It cannot change once the cluster is formed, because the members know each other by
 * their addresses.
 *
 * @throws UsageError if a different shape is requested, or if the directory holds data of a node that another command has started
 */
export function resolveShape(
  directory: string,
  requested: { readonly nodes: number | null; readonly port: number | null; readonly log: readonly string[] },
): ClusterShape {
  const stored = readShape(directory);
  const shape = {
    nodes: requested.nodes ?? stored?.nodes ?? shapeDefault.nodes,
    port: requested.port ?? stored?.port ?? shapeDefault.port,
    // The store may have moved, so its address can change.
    log: requested.log.length > 0 ? requested.log : (stored?.log ?? []),
    keyFile: stored?.keyFile,
    exists: stored !== null,
  };
  if (stored === null) {
    refuseOtherNodes(directory);
    return shape;
  }
  if (shape.nodes !== stored.nodes)
    throw new UsageError(`${directory} holds a cluster of ${stored.nodes}: leave --nodes out, or choose another --data for a new cluster`);
  if (shape.port !== stored.port)
    throw new UsageError(
      `${directory} holds a cluster on port ${stored.port}, by which its nodes know each other: leave --port out, or choose another --data for a new cluster`,
    );
  return shape;
}

/**
 * `confman node` keeps its data in a subdirectory of the same directory unless told otherwise. That node has a cluster of its own, in which
 * the other nodes of a local cluster would wait for ever.
 */
function refuseOtherNodes(directory: string): void {
  if (!existsSync(directory) || existsSync(join(directory, 'admin-key'))) return;
  const id = readdirSync(directory).find((name) => existsSync(join(directory, name, 'identity.json')));
  if (id === undefined) return;
  throw new UsageError(
    `${join(directory, id)} is the data of a node that \`${COMMAND} up\` has not made: start it with \`${COMMAND} node\`, or choose another --data for a new cluster`,
  );
}

/** Format of the shape file. A file without a format number has this one too. */
const FORMAT = 1;

function readShape(directory: string): ClusterShape | null {
  const file = join(directory, 'cluster.json');
  const text = readFileIfAny(file);
  if (text === null) return null;
  try {
    const content: unknown = JSON.parse(text);
    if (typeof content === 'object' && content !== null && 'format' in content && content.format !== FORMAT)
      throw new CommandError(
        `${file} has format ${String(content.format)}, this version of confman knows ${FORMAT}: start the version that wrote it`,
      );
    if (
      typeof content === 'object' &&
      content !== null &&
      'port' in content &&
      typeof content.port === 'number' &&
      'nodes' in content &&
      Array.isArray(content.nodes)
    ) {
      const log = 'log' in content && Array.isArray(content.log) ? content.log.map(String) : [];
      const keyFile = 'keyFile' in content ? String(content.keyFile) : undefined;
      return { nodes: content.nodes.length, port: content.port, log, keyFile, exists: true };
    }
  } catch (cause) {
    if (cause instanceof CommandError) throw cause;
    throw new CommandError(`${file} cannot be read`, 1, { cause });
  }
  throw new CommandError(`${file} is not what confman up wrote`);
}

/** Writes the shape before the first node starts. Other commands use it to find the cluster. */
export function saveShape(
  directory: string,
  { port, log, keyFile }: ClusterShape,
  nodes: readonly { readonly id: string; readonly url: string }[],
): void {
  const shape = { format: FORMAT, port, nodes: nodes.map(({ id, url }) => ({ id, url })), ...(log.length > 0 ? { log } : {}), keyFile };
  replaceFile(join(directory, 'cluster.json'), `${JSON.stringify(shape, null, 2)}\n`);
}

export interface ClusterSecrets {
  readonly adminKey: string;
  readonly clusterSecret: string;
  /** Whether a given key was ignored, because the cluster was formed with another one. */
  readonly adminKeyIgnored: boolean;
  /** Whether the key has just been generated, so that no cluster knows it yet. */
  readonly adminKeyGenerated: boolean;
}

/**
 * Returns the secrets of the cluster. At the first start they are generated, or taken from `configured`, and stored. Later starts use the
 * stored ones.
 */
export function ensureSecrets(
  directory: string,
  configured: { readonly adminKey: string | null; readonly clusterSecret: string | null },
): ClusterSecrets {
  if (!existsSync(directory)) makeDirectory(directory, 0o700);
  const adminKeyGenerated = configured.adminKey === null && !existsSync(join(directory, 'admin-key'));
  const adminKey = ensureSecret(join(directory, 'admin-key'), configured.adminKey, 'confman_');
  const clusterSecret = ensureSecret(join(directory, 'cluster-secret'), configured.clusterSecret, '');
  return { adminKey, clusterSecret, adminKeyIgnored: configured.adminKey !== null && configured.adminKey !== adminKey, adminKeyGenerated };
}

/** Removes generated secrets that no cluster uses. */
export function deleteSecrets(directory: string): void {
  for (const name of ['admin-key', 'cluster-secret']) rmSync(join(directory, name), { force: true });
}

function ensureSecret(file: string, configuredSecret: string | null, prefix: string): string {
  const stored = readGeneratedSecret(file);
  if (stored !== null) return stored;
  if (configuredSecret === null) return readOrCreateSecret(file, prefix);
  replaceFile(file, `${configuredSecret}\n`);
  return configuredSecret;
}
