/** The sections of the help and of the reference, in their order. */
export const SECTIONS = [
  'Entries',
  'History and rollback',
  'Environments and policies',
  'Change requests',
  'Rollouts',
  'Files and git',
  'Applications',
  'Access control',
  'Encryption and purge',
  'Webhooks',
  'Cluster',
  'Backup and disaster recovery',
  'Sharding',
  'Local tools',
] as const;

export type Section = (typeof SECTIONS)[number];

/** The commands with which the help and the reference begin. */
export const DAILY_COMMANDS = [
  ['get <namespace> <key>', 'print a value'],
  ['put <namespace> <key> [value]', 'store a value'],
  ['ls [namespace]', 'list namespaces, or the entries of one'],
  ['history <namespace> [key]', 'list what has changed'],
  ['revert <namespace> [change]', 'undo a change'],
  ['promote <from> <to> [keys...]', 'copy chosen keys to another namespace'],
  ['requests <command>', 'review and publish change requests'],
  ['rollout <command>', 'start, follow or roll back a staged rollout'],
  ['plan <path>', 'show what files would change'],
  ['apply <path>', 'write those changes'],
  ['run -n <namespace> -- <program...>', 'run a program with entries as variables'],
  ['status', 'show the state of the cluster'],
  ['up', 'start a cluster on this machine'],
] as const;
