import type { Command } from 'commander';
import type { Register } from '../../declaration.ts';
import { yesOption } from '../../shared-options.ts';

/** Adds `encryption`, `purge` and `redact`. */
export function addEncryptionCommands(command: Register, program: Command): void {
  const encryption = program.command('encryption').description('manage encryption at rest');
  const wait = ['--wait', 'wait until no rewrite, purge or scrub is left; reads linearizably, and has no time limit'] as const;
  command(
    'keygen <file>',
    'add a new key to a key file, which is created if needed, and print its id',
    async () => (await import('./keygen.ts')).keygen,
    [yesOption],
    encryption,
  );
  command(
    'activate <id>',
    'encrypt all values with this key: enables encryption, or rotates the key',
    async () => (await import('./activate.ts')).activate,
    [wait, yesOption],
    encryption,
  );
  command(
    'status',
    'show the keys of each node, and the progress of rewrites, purges and scrubs',
    async () => (await import('./status.ts')).status,
    [wait],
    encryption,
  );
  command(
    'purge <namespace> <key> [revisions...]',
    'permanently erase the values of old revisions, and those in finished change requests',
    async () => (await import('./purge.ts')).purge,
    [
      ['--requests-only', 'name no revision: erase only the values in finished change requests'],
      ['--discard-drafts', "also close every user's drafts with a value of the key, and erase those values"],
      ['-m, --message <text>', 'the reason, for the audit log'],
      ['--dry-run', 'only show what would be erased, and which copies would remain'],
      yesOption,
    ],
  );
  command(
    'redact',
    'permanently erase a text, such as a pasted password, from messages, change requests and the audit log',
    async () => (await import('./redact.ts')).redact,
    [
      ['--text-file <file>', 'the text, without a final line break; - for standard input'],
      ['-m, --message <text>', 'the reason, for the audit log'],
      ['--dry-run', 'only show where the text is'],
      yesOption,
    ],
  );
}
