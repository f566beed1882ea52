import { count } from './words.ts';

/** Texts of the encryption status on the cluster page. */
export const encryptionText = {
  title: 'Encryption at rest',
  on: 'On',
  off: 'Off',
  isOff: 'Values are stored unencrypted. To enable encryption, follow docs/guides/encryption.md:',
  steps: [
    ['Create a key with', 'confman encryption keygen FILE'],
    ['Restart each node with', '--encryption-key-file FILE'],
    ['Activate the key with', 'confman encryption activate ID'],
  ],
  phase: (phase: string) => `Phase: ${phase}.`,
  phases: {
    idle: 'No rewrite, purge or scrub is in progress.',
    rewriting: 'Stored values are being encrypted with the active key.',
    purging: 'A purge has yet to reach some group.',
    scrubbing: 'One node at a time removes old data from its files.',
  },
  rowsLeft: (n: number) => `At most ${count(n, 'row', 'rows')} left.`,
  warning: 'Warning',
  waiting: 'Waiting',
  keys: 'Encryption keys',
  scrubs: 'Scrubs',
  columns: { key: 'Key', state: 'State', missing: 'Missing on', node: 'Node', scrub: 'Scrub', aside: 'Files set aside' },
  keyStates: { active: 'active', 'in-use': 'still in use', unused: 'unused' },
  scrubStates: { done: 'done', queued: 'queued', copying: 'copying the state', 'cleaning-log': 'cleaning the log', blocked: 'blocked' },
  unreachable: 'unreachable',
  unusedHint: 'Older backups may still need an unused key.',
  asideHint: 'No scrub touches files that a recovery has set aside. Delete them when you no longer need them.',
} as const;
