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
