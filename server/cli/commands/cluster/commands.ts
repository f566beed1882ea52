import { existsSync } from 'node:fs';
import { Option } from 'commander';
import { COMMAND } from '../../../libraries/config/command-name.ts';
import { logTable } from '../../../libraries/config/log-table.ts';
import { upTable } from '../../../libraries/config/up-table.ts';
import { repeatedOption, settingOption, yesOption } from '../../shared-options.ts';
import type { Declaration } from '../../declaration.ts';

const peerOption = ['--peer <host:port>', 'address of its peer port, as the other nodes reach it'] as const;
const urlOption = ['--url <url>', 'base URL of its public port, as clients reach it'] as const;
const sanOption = repeatedOption(
  '--san <name=host>',
  "a further DNS name or IP address in this node's certificate; may be given several times",
);
const sharedSanOption = repeatedOption(
  '--shared-san <host>',
  "a further DNS name or IP address in all nodes' certificates from now on, such as that of a TCP load balancer; may be given several times",
);

export const clusterCommands: readonly Declaration[] = [
  {
    usage: 'up',
    description: 'run a cluster on this machine',
    section: 'Cluster',
    kind: 'server',
    options: Object.entries(upTable)
      .filter(([, setting]) => !setting.secret)
      .map(settingOption),
    examples: ['up --nodes 3', 'up --demo', 'up --encryption-key-file encryption-keys'],
    load: async () => (await import('./up/up.ts')).up,
  },
  {
    usage: 'init-cluster',
    description: 'prepare a production cluster: its CA, certificates, secrets and settings; offline',
    section: 'Cluster',
    // A subcommand is followed by a folder, and a cluster's name by a node.
    isCommandName: (_word, next) => !next.includes('=') && (next.includes('/') || existsSync(next)),
    commands: [
      {
        usage: 'create <name> <nodes...>',
        description:
          'write a folder for each node, and show how to start them. A node is NAME=HOST[:PORT[:PEER-PORT]], by default with 8443 and the next port',
        isDefault: true,
        kind: 'local',
        options: [
          ['--dir <folder>', "the new folder for the cluster's files; by default its name"],
          sanOption,
          sharedSanOption,
          repeatedOption('--log <url>', 'PostgreSQL or etcd that keeps the log of the cluster, as in the setting log'),
        ],
        examples: [
          'init-cluster create prod n1=node1.example.com n2=node2.example.com n3=10.0.0.3',
          'init-cluster create trial n1=127.0.0.1 n2=127.0.0.1 n3=127.0.0.1',
        ],
        load: async () => (await import('./init/init-cluster.ts')).createCluster,
      },
      {
        usage: 'add <folder> <node>',
        description: 'write the folder of a further node, and show how it joins',
        kind: 'local',
        options: [sanOption],
        examples: ['init-cluster add prod n4=node4.example.com'],
        load: async () => (await import('./init/init-cluster.ts')).addNode,
      },
      {
        usage: 'renew <folder> [nodes...]',
        description: 'issue new keys and certificates for these nodes, or for all, with all their names; the old files are kept',
        kind: 'local',
        options: [sanOption, sharedSanOption],
        examples: ['init-cluster renew prod n1', 'init-cluster renew prod --shared-san config.example.com'],
        load: async () => (await import('./init/init-cluster.ts')).renewCertificates,
      },
    ],
  },
  {
    usage: 'node',
    description: `run one node; see ${COMMAND} node --help for its settings`,
    section: 'Cluster',
    kind: 'settings',
    examples: ['node --config node.yaml'],
    load: async () => (await import('./node.ts')).rejectMisplacedFlags,
  },
  {
    usage: 'status',
    description: 'show the cluster and its health',
    section: 'Cluster',
    kind: 'read',
    options: [['--check', 'exit with 1 if the cluster is degraded, and with 5 if it is unavailable']],
    examples: ['status'],
    load: async () => (await import('./status.ts')).status,
  },
  {
    usage: 'transfer-leader <node>',
    description: 'transfer leadership to a node',
    section: 'Cluster',
    kind: 'membership',
    options: [['--group <group>', 'the Raft group, if not "default"']],
    examples: ['transfer-leader n2'],
    load: async () => (await import('./members.ts')).transferLeader,
  },
  {
    usage: 'finalize-upgrade',
    description: 'enable the features of the new version, and give up the rollback; this cannot be undone',
    section: 'Cluster',
    kind: 'write',
    options: [yesOption],
    examples: ['finalize-upgrade --yes'],
    load: async () => (await import('./finalize-upgrade.ts')).finalizeUpgrade,
  },
  {
    usage: 'members',
    description: 'list and manage the nodes of the cluster',
    section: 'Cluster',
    commands: [
      {
        usage: 'list',
        description: 'list the nodes with their roles and lag',
        isDefault: true,
        kind: 'read',
        examples: ['members list'],
        load: async () => (await import('./members.ts')).listMembers,
      },
      {
        usage: 'add <id>',
        description: 'add a node, and show how to start it',
        kind: 'membership',
        options: [
          new Option(...peerOption).makeOptionMandatory(),
          new Option(...urlOption).makeOptionMandatory(),
          ['--replaces <id>', 'take the place of this member once it has caught up'],
          ['--read-replica', 'it serves reads and forwards writes, but never votes'],
        ],
        examples: ['members add n4 --peer n4.example.com:6101 --url https://n4.example.com'],
        load: async () => (await import('./members.ts')).addMember,
      },
      {
        usage: 'promote <id>',
        description: 'make a read replica a voter',
        kind: 'membership',
        examples: ['members promote eu1'],
        load: async () => (await import('./members.ts')).promoteMember,
      },
      {
        usage: 'demote <id>',
        description: 'make a node a read replica',
        kind: 'membership',
        examples: ['members demote n4'],
        load: async () => (await import('./members.ts')).demoteMember,
      },
      {
        usage: 'rm <id>',
        description: 'remove a node permanently',
        kind: 'membership',
        options: [yesOption],
        examples: ['members rm n4'],
        load: async () => (await import('./members.ts')).removeMember,
      },
      {
        usage: 'replace <id>',
        description: 'give a node whose disk is lost a new one, or let another node take its place',
        kind: 'membership',
        options: [['--by <id>', 'another node; without it the same one, with an empty disk'], peerOption, urlOption, yesOption],
        examples: ['members replace n2'],
        load: async () => (await import('./members.ts')).replaceMember,
      },
    ],
  },
];

export const backupCommands: readonly Declaration[] = [
  {
    usage: 'backup <file>',
    description: 'save a backup of the whole cluster; "-" writes it to standard output',
    section: 'Backup and disaster recovery',
    kind: 'download',
    options: [
      ['--force', 'replace the file if it exists'],
      ['--keep, --keep-last <n>', 'treat <file> as a directory: add a timestamped backup, and keep the newest n'],
    ],
    examples: ['backup confman.backup', 'backup backups --keep-last 14'],
    load: async () => (await import('./backup/backup.ts')).backup,
  },
  {
    usage: 'verify-backup <file>',
    description: 'verify the checksums of a backup; offline',
    section: 'Backup and disaster recovery',
    kind: 'file',
    examples: ['verify-backup confman.backup'],
    load: async () => (await import('./backup/backup.ts')).verifyBackup,
  },
  {
    usage: 'restore-backup',
    description: `create the data directory of a new one-node cluster from a backup; offline. See ${COMMAND} restore-backup --help`,
    section: 'Backup and disaster recovery',
    kind: 'settings',
    examples: ['restore-backup confman.backup --data data'],
    load: async () => (await import('./backup/restore-backup.ts')).rejectMisplacedFlags,
  },
  {
    usage: 'recover',
    description: 'create a one-node cluster from the data directory of a survivor; offline, when the majority is permanently lost',
    section: 'Backup and disaster recovery',
    kind: 'local',
    options: [
      ['--data <dir>', 'data directory of the survivor'],
      [
        '--recreate-empty <groups>',
        'give up the data of these groups, which the survivor lacks or which disagree about a move; separated by commas',
      ],
      yesOption,
    ],
    examples: ['recover --data data'],
    load: async () => (await import('./backup/recover.ts')).recover,
  },
];

const storeOptions = [
  ...(['log', 'cluster-name'] as const).map((name) => settingOption([name, logTable[name]])),
  ['--log-password-file <file>', 'file with the password of the user in --log'],
] as const;
const confirmNameOption = ['--confirm <name>', "the cluster's name, as confirmation"] as const;

export const externalLogCommands: readonly Declaration[] = [
  {
    usage: 'log',
    description: 'manage an external log in PostgreSQL or etcd',
    section: 'Cluster',
    commands: [
      {
        usage: 'create',
        description: 'create the log of a cluster; nodes never create one',
        kind: 'server',
        options: [
          ...storeOptions,
          ['--from <dir>', 'continue from the data directory of a stopped node, or of a restored backup'],
          ['--replace', 'with --from: end the existing log, whose nodes stop serving'],
          confirmNameOption,
          ['--print-sql', 'only print the statements that create the tables in PostgreSQL'],
        ],
        examples: ['log create --log postgres://confman@db.example.com/confman'],
        load: async () => (await import('./external-log.ts')).createLog,
      },
      {
        usage: 'delete',
        description: 'delete the replaced logs of a cluster',
        kind: 'server',
        options: [...storeOptions, ['--current', 'also delete the current log, unless nodes use it'], confirmNameOption],
        examples: ['log delete --log postgres://confman@db.example.com/confman --confirm confman'],
        load: async () => (await import('./external-log.ts')).deleteLog,
      },
    ],
  },
];
