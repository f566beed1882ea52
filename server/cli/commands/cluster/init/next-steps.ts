/** The output of `init-cluster`: what it wrote, and the commands to run next. `folder` is the cluster's folder as the user named it. */
import { isIP } from 'node:net';
import { join } from 'node:path';
import { shellWord } from '../../../../../lib/kernel/shell-word.ts';
import { COMMAND } from '../../../../libraries/config/command-name.ts';
import { RESERVED_CONTEXT_NAMES } from '../../../../libraries/config/context-name.ts';
import { isLoopback } from '../../../../libraries/config/units.ts';
import { type NodeAddress, peerOf, urlOf } from './addresses.ts';
import { type KeyPair, expiryOf } from './certificates.ts';
import { type Cluster, nodeFolder } from './cluster-folder.ts';
import { namesOf } from './further-names.ts';

type Step = readonly [text: string, ...commands: string[]];

const word = (text: string): string => (/^[\w./:,-]+$/.test(text) ? text : shellWord(text));

/** Returns a path that no command takes for an option, and scp not for a host. */
function pathWord(...parts: readonly string[]): string {
  const path = join(...parts);
  return word(/^(?:-|[^/]*:)/.test(path) ? `./${path}` : path);
}

const isLocal = (nodes: readonly NodeAddress[]): boolean => nodes.every(({ host }) => isLoopback(host));
const idsOf = (nodes: readonly NodeAddress[]): string => nodes.map(({ id }) => id).join(', ');

function stepsText(steps: readonly Step[]): string {
  return steps.map(([text, ...commands], at) => `${at + 1}. ${text}\n${commands.map((line) => `     ${line}\n`).join('')}`).join('');
}

function connectionFlags(folder: string, nodes: readonly NodeAddress[]): string {
  return `--endpoint ${word(nodes.map(urlOf).join(','))} --ca ${pathWord(folder, 'ca.pem')} --key-file ${pathWord(folder, 'admin-key')}`;
}

function validityText({ authority }: Cluster, pair: KeyPair): string {
  const expiry = expiryOf(pair);
  const reason = expiry < expiryOf(authority) ? '' : ', when the CA ends (see docs/operating/tls.md to rotate it)';
  return `valid until ${expiry.toISOString().slice(0, 10)}${reason}`;
}

function namesLines({ furtherNames }: Cluster, nodes: readonly NodeAddress[]): readonly string[] {
  return nodes.map((node) => `The certificate of ${node.id} names ${namesOf(node, furtherNames).join(', ')}.`);
}

function logSteps({ name, log }: Cluster): readonly Step[] {
  if (log.length === 0) return [];
  return [
    [
      "Create the log, once. If its user has a password, set CONFMAN_LOG_PASSWORD_FILE here, and log-password-file in each node's node.yaml:",
      `${COMMAND} log create --log ${word(log.join(','))} --cluster-name ${word(name)}`,
    ],
  ];
}

function startSteps(folder: string, nodes: readonly NodeAddress[]): readonly Step[] {
  const start = (path: string): string => `${COMMAND} node --config ${pathWord(path, 'node.yaml')}`;
  if (isLocal(nodes))
    return [
      [`Start ${idsOf(nodes)} on this machine, one terminal per node:`, ...nodes.map(({ id }) => start(join(folder, nodeFolder(id))))],
    ];
  const ports = [...new Set(nodes.map(({ port }) => port))].join(', ');
  const peerPorts = [...new Set(nodes.map(({ peerPort }) => peerPort))].join(', ');
  return [
    [
      `Copy each node's folder to its machine. Clients and nodes have to reach port ${ports} there, and nodes also ${peerPorts}:`,
      ...nodes.map(({ id, host }) => `scp -rp ${pathWord(folder, nodeFolder(id))} ${word(isIP(host) === 6 ? `[${host}]:` : `${host}:`)}`),
    ],
    [
      `Start ${idsOf(nodes)} there, with the data in that folder. For systemd, follow docs/operating/deployment.md instead:`,
      ...nodes.map(({ id }) => start(id)),
    ],
  ];
}

function contextName(clusterName: string): string {
  const name = clusterName.toLowerCase().replaceAll(' ', '-');
  return RESERVED_CONTEXT_NAMES.has(name) ? `${name}-cluster` : name;
}

export function createdText(folder: string, cluster: Cluster, pair: KeyPair): string {
  const { name, nodes, log } = cluster;
  const login = `${COMMAND} login --context ${contextName(name)} ${connectionFlags(folder, nodes)}`;
  return [
    `Prepared the cluster ${name} in ${pathWord(folder)}: a CA, the secrets, and a folder for each of ${idsOf(nodes)}.`,
    `Keep ${pathWord(folder)} safe, and off the nodes: it has the only copy of the CA's key, which "init-cluster add" and "renew" need.`,
    `The nodes' certificates are ${validityText(cluster, pair)}.`,
    ...namesLines(cluster, nodes),
    '',
    stepsText([
      ...logSteps(cluster),
      ...startSteps(folder, nodes),
      [
        `${log.length === 0 ? 'The cluster forms when all nodes run. Then sign' : 'Sign'} in. Later commands read ca.pem from this path:`,
        login,
      ],
    ]),
    'Encryption at rest and backups are not set up. Continue with docs/operating/checklist.md.',
    '',
  ].join('\n');
}

/** With an external log there is no such step: a node joins when it starts. */
function memberSteps(folder: string, cluster: Cluster, node: NodeAddress): readonly Step[] {
  if (cluster.log.length > 0) return [];
  const member = `${node.id} --peer ${word(peerOf(node))} --url ${word(urlOf(node))} ${connectionFlags(folder, cluster.nodes)}`;
  return [
    [
      `Make it a member of ${cluster.name} with one of these commands. Its node.yaml replaces the flags that the command prints:`,
      '# a further node',
      `${COMMAND} members add ${member}`,
      `# in place of a dead ${node.id}`,
      `${COMMAND} members replace ${member}`,
    ],
  ];
}

/** The settings of a cluster's first node name no other one, so it would form a new cluster after the loss of its disk. */
function founderSteps(folder: string, { nodes: [first, ...others], log }: Cluster, node: NodeAddress): readonly Step[] {
  if (first === undefined || others.length > 0 || log.length > 0) return [];
  return [
    [
      `Once ${node.id} has joined, keep ${first.id} from forming an empty cluster if it loses its disk. In its node.yaml, on its machine and in ${pathWord(folder, nodeFolder(first.id))}, replace initial-cluster and its list with this line, and restart ${first.id}:`,
      `join: [${JSON.stringify(urlOf(node))}]`,
    ],
  ];
}

export function addedText(folder: string, cluster: Cluster, node: NodeAddress, pair: KeyPair): string {
  return [
    `Prepared ${node.id} in ${pathWord(folder, nodeFolder(node.id))}, with a certificate that is ${validityText(cluster, pair)}.`,
    ...namesLines(cluster, [node]),
    'Add the settings that you gave the other nodes since, such as encryption-key-file, to its node.yaml.',
    '',
    stepsText([...memberSteps(folder, cluster, node), ...startSteps(folder, [node]), ...founderSteps(folder, cluster, node)]),
  ].join('\n');
}

/** @param renewal the folder of the new files, within that of the cluster */
export function renewedText(folder: string, renewal: string, cluster: Cluster, nodes: readonly NodeAddress[], pair: KeyPair): string {
  const copy = ({ id }: NodeAddress): string =>
    `cp ${pathWord(folder, renewal, id, 'node.key')} ${pathWord(folder, renewal, id, 'node.pem')} ${pathWord(folder, nodeFolder(id))}`;
  const install: Step = isLocal(nodes)
    ? ['Replace the files that the nodes use:', ...nodes.map(copy)]
    : [
        "On each machine, copy node.key and node.pem over those beside node.yaml, such as in /etc/confman. Keep the key's owner and mode:",
        ...nodes.map(({ id, host }) => `${pathWord(folder, renewal, id)} is for ${host}`),
      ];
  return [
    `Issued new keys and certificates for ${idsOf(nodes)} in ${pathWord(folder, renewal)}, ${validityText(cluster, pair)}.`,
    ...namesLines(cluster, nodes),
    'The new certificates are not in use yet. The old ones are unchanged, and stay valid until they expire.',
    '',
    stepsText([
      install,
      [
        'A running node loads them within 5 s, without a restart. After 10 s, check that none is refused:',
        `${COMMAND} status --check ${connectionFlags(folder, nodes)}`,
      ],
    ]),
  ].join('\n');
}
