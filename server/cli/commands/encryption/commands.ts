import { yesOption } from '../../shared-options.ts';
import type { Declaration } from '../../declaration.ts';

const waitOption = ['--wait', 'wait until no rewrite, purge or scrub is left; reads linearizably, and has no time limit'] as const;

export const encryptionCommands: readonly Declaration[] = [
  {
    usage: 'encryption',
    description: 'manage encryption at rest',
    section: 'Encryption and purge',
    commands: [
      {
        usage: 'keygen <file>',
        description: 'add a new key to a key file, which is created if needed, and print its id',
        kind: 'local',
        options: [yesOption],
        examples: ['encryption keygen encryption-keys'],
        load: async () => (await import('./keygen.ts')).keygen,
      },
      {
        usage: 'activate <id>',
        description: 'encrypt all values with this key: enables encryption, or rotates the key',
        kind: 'write',
        options: [waitOption, yesOption],
        examples: ['encryption activate 3f9a1c0e5b7d2468 --yes --wait'],
        load: async () => (await import('./activate.ts')).activate,
      },
      {
        usage: 'status',
        description: 'show the keys of each node, and the progress of rewrites, purges and scrubs',
        kind: 'read',
        options: [waitOption],
        examples: ['encryption status', 'encryption status --wait'],
        load: async () => (await import('./status.ts')).status,
      },
    ],
  },
  {
    usage: 'purge <namespace> <key> [revisions...]',
    description: 'permanently erase the values of old revisions, and those in finished change requests',
    section: 'Encryption and purge',
    kind: 'write',
    options: [
      ['--requests-only', 'name no revision: erase only the values in finished change requests'],
      ['--discard-drafts', "also close every user's drafts with a value of the key, and erase those values"],
      ['-m, --message <text>', 'the reason, for the audit log'],
      ['--dry-run', 'only show what would be erased, and which copies would remain'],
      yesOption,
    ],
    examples: ['purge shop/prod db/pool 1 --dry-run', "purge shop/prod db/password 3 4 -m 'Stored by mistake'"],
    load: async () => (await import('./purge.ts')).purge,
  },
  {
    usage: 'redact',
    description: 'permanently erase a text, such as a pasted password, from messages, change requests and the audit log',
    section: 'Encryption and purge',
    kind: 'write',
    options: [
      ['--text-file <file>', 'the text, without a final line break; - for standard input'],
      ['-m, --message <text>', 'the reason, for the audit log'],
      ['--dry-run', 'only show where the text is'],
      yesOption,
    ],
    examples: ['redact --text-file leaked.txt --dry-run'],
    load: async () => (await import('./redact.ts')).redact,
  },
];
