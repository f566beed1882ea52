import type { Command } from 'commander';
import { logTable } from '../config/log-table.ts';
import type { Register } from './declaration.ts';
import { settingOption } from './shared-options.ts';

/** Adds the commands that manage the log of a cluster in a store. */
export function addLogCommands(command: Register, program: Command): void {
  const log = program.command('log').description('manage an external log in PostgreSQL or etcd');
  command(
    'create',
    'create the log of a cluster; nodes never create one',
    async () => (await import('./commands/cluster/external-log.ts')).createLog,
    [
      ...(['log', 'cluster-name'] as const).map((name) => settingOption([name, logTable[name]])),
      ['--log-password-file <file>', 'file with the password of the user in --log'],
      ['--from <dir>', 'continue from the data directory of a stopped node, or of a restored backup'],
      ['--print-sql', 'only print the statements that create the tables in PostgreSQL'],
    ],
    log,
  );
}
