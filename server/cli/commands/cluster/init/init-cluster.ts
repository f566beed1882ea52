/** `init-cluster`: prepares the files of a cluster, of a further node, or of renewed certificates. It contacts no node. */
import { rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { newSecret } from '../../../../libraries/config/generated-secret.ts';
import { nodeTable } from '../../../../libraries/config/node-table.ts';
import { NotationError } from '../../../../libraries/config/units.ts';
import { textOption } from '../../../arguments.ts';
import { CommandError, EXIT, UsageError } from '../../../exit.ts';
import { type NodeAddress, parseNodes } from './addresses.ts';
import { type KeyPair, createAuthority, issueCertificate } from './certificates.ts';
import { type Cluster, addressFile, clusterFiles, nodeFiles, nodeFolder, pairFiles, readCluster, readSecrets } from './cluster-folder.ts';
import { below, isTaken, writeNewFolder } from './new-folder.ts';
import { addedText, createdText, renewedText } from './next-steps.ts';
import type { Run } from '../../../declaration.ts';

interface IssuedNode {
  readonly node: NodeAddress;
  readonly pair: KeyPair;
}

/** Issues certificates that all end at the same time. */
async function issueAll({ authority, name }: Cluster, nodes: readonly NodeAddress[]): Promise<readonly [IssuedNode, ...IssuedNode[]]> {
  const wallMs = Date.now();
  const [first, ...rest] = await Promise.all(
    nodes.map(async (node) => ({ node, pair: await issueCertificate(authority, name, node, wallMs) })),
  );
  if (first === undefined) throw new UsageError('name at least one node');
  return [first, ...rest];
}

function clusterNameArgument(text: string): string {
  try {
    return nodeTable['cluster-name'].parse(text);
  } catch (cause) {
    if (!(cause instanceof NotationError)) throw cause;
    throw new UsageError(text.includes('=') ? "the cluster's name comes before its nodes, as in: prod n1=HOST" : cause.message, { cause });
  }
}

export async function createCluster(run: Run, [nameText = '', ...nodeTexts]: readonly string[]): Promise<undefined> {
  const name = clusterNameArgument(nameText);
  const nodes = parseNodes(nodeTexts);
  const folder = textOption(run, 'dir') ?? name;
  const path = resolve(run.io.cwd, folder);
  if (isTaken(path))
    throw new CommandError(
      `${path} exists already, and is not overwritten: name a new folder with --dir, or use "init-cluster add" or "init-cluster renew"`,
      EXIT.conflict,
    );
  const cluster = { name, nodes, authority: await createAuthority(name, Date.now()) };
  const secrets = { clusterSecret: newSecret(), adminKey: newSecret('confman_') };
  const issued = await issueAll(cluster, nodes);
  writeNewFolder(path, [
    ...clusterFiles(cluster, secrets),
    ...issued.flatMap(({ node, pair }) => below(nodeFolder(node.id), nodeFiles(cluster, secrets, node, pair))),
  ]);
  await run.io.stdout.write(createdText(folder, cluster, issued[0].pair));
}

export async function addNode({ io }: Run, [folder = '', nodeText = '']: readonly string[]): Promise<undefined> {
  const path = resolve(io.cwd, folder);
  const [cluster, secrets] = [readCluster(path), readSecrets(path)];
  const [{ node, pair }] = await issueAll(cluster, parseNodes([nodeText], cluster.nodes));
  const target = join(path, nodeFolder(node.id));
  writeNewFolder(target, nodeFiles(cluster, secrets, node, pair));
  try {
    const address = addressFile(node);
    writeFileSync(join(path, address.path), address.text, { flag: 'wx', mode: 0o600, flush: true });
  } catch (error) {
    rmSync(target, { recursive: true });
    throw error;
  }
  await io.stdout.write(addedText(folder, cluster, node, pair));
}

export async function renewCertificates({ io }: Run, [folder = '', ...ids]: readonly string[]): Promise<undefined> {
  const path = resolve(io.cwd, folder);
  const cluster = readCluster(path);
  const known = cluster.nodes.map(({ id }) => id);
  const unknown = ids.find((id) => !known.includes(id));
  if (unknown !== undefined)
    throw new CommandError(`${cluster.name} has no node ${JSON.stringify(unknown)}, only ${known.join(', ')}`, EXIT.notFound);
  const nodes = cluster.nodes.filter(({ id }) => ids.length === 0 || ids.includes(id));
  const issued = await issueAll(cluster, nodes);
  const today = join('renewed', new Date().toISOString().slice(0, 10));
  let renewal = today;
  for (let count = 2; isTaken(join(path, renewal)); count++) renewal = `${today}.${count}`;
  writeNewFolder(
    join(path, renewal),
    issued.flatMap(({ node, pair }) => below(node.id, pairFiles(pair))),
  );
  await io.stdout.write(renewedText(folder, renewal, cluster, nodes, issued[0].pair));
}
