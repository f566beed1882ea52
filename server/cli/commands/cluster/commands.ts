import { COMMAND } from '../../../config/command-name.ts';
import type { Register } from '../../declaration.ts';
import { yesOption } from '../../shared-options.ts';

/** Adds the commands for backup and disaster recovery. */
export function addBackupCommands(command: Register): void {
  command(
    'backup <file>',
    'save a backup of the whole cluster; "-" writes it to standard output',
    async () => (await import('./backup/backup.ts')).backup,
    [
      ['--force', 'replace the file if it exists'],
      ['--keep <n>', 'treat <file> as a directory: add a timestamped backup, and keep the newest n'],
    ],
  );
  command(
    'verify-backup <file>',
    'verify the checksums of a backup; offline',
    async () => (await import('./backup/backup.ts')).verifyBackup,
  );
  command(
    'restore-backup',
    `create the data directory of a new one-node cluster from a backup; offline. See ${COMMAND} restore-backup --help`,
    async () => (await import('./backup/restore-backup.ts')).misplacedFlags,
  );
  command(
    'recover',
    'create a one-node cluster from the data directory of a survivor; offline, when the majority is permanently lost',
    async () => (await import('./backup/recover.ts')).recover,
    [['--data <dir>', 'data directory of the survivor'], yesOption],
  );
}
