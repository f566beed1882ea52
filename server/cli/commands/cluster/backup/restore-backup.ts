import { COMMAND } from '../../../../libraries/config/command-name.ts';
import { resolve } from 'node:path';
import { truncateList } from '../../../../../lib/kernel/truncate.ts';
import { loadNodeSettings } from '../../../../libraries/config/load-node-settings.ts';
import { parseFlags } from '../../../../libraries/config/flags.ts';
import { nodeTable } from '../../../../libraries/config/node-table.ts';
import { UsageError } from '../../../exit.ts';
import { shellWord } from '../../../../../lib/kernel/shell-word.ts';
import { printable } from '../../../text-table.ts';
import { Progress } from '../../../progress.ts';
import type { RestoredAccess } from '../../../../main/offline/restored-access.ts';
import type { Io } from '../../../io.ts';
import { versionsOf } from './backup.ts';

const NAMED_MAX = 20;

function accessLines({ keys, users, rules }: RestoredAccess): readonly string[] {
  const line = (title: string, names: readonly string[]): string =>
    printable(`  ${title}: ${truncateList(names, NAMED_MAX).join(', ') || 'none'}`);
  return [
    '',
    `Sessions of the console and of ${COMMAND} login have ended. These give access as they did at the time of the backup, even if that was withdrawn since:`,
    line('API keys', keys),
    line('Local users, with their passwords of that time', users),
    line('Access rules', rules),
    'Before clients connect, repeat later revocations, restrictions and purges: see docs/operating/backup.md#after-a-restore.',
  ];
}

const pathArgument = (path: string): string => (/^[\w./-]+$/.test(path) ? path : shellWord(path));

/** Runs `confman restore-backup FILE --data DIR`. The other flags are settings of the node that will run there. */
export async function runRestoreBackup([file, ...argv]: readonly string[], io: Io): Promise<number> {
  if (file === undefined || file.startsWith('-')) throw new UsageError(`name the backup first: ${COMMAND} restore-backup FILE --data DIR`);
  const settings = loadNodeSettings({ argv, env: io.env, cwd: io.cwd });
  const { restoreBackup } = await import('../../../../main/offline/restore-backup.ts');
  let progress: Progress | null = null;
  let lastDone = 0;
  const { header, lineageId, member, access, warnings } = await restoreBackup({
    file: resolve(io.cwd, file),
    settings,
    progress: (done, total) => {
      progress ??= new Progress(io, 'restoring', total);
      progress.advance(done - lastDone);
      lastDone = done;
    },
  });
  await (progress as Progress | null)?.end();
  for (const text of warnings) await io.stderr.write(`confman: WARNING: ${text}\n`);
  const versions = versionsOf(header);
  const keyFlag = settings.encryptionKeyFile === null ? '' : ` --encryption-key-file ${pathArgument(settings.encryptionKeyFile)}`;
  if (keyFlag !== '' && header.keyIds === undefined)
    await io.stderr.write(`confman: this backup is not encrypted; its cluster encrypts all values, and every node needs the key file\n`);
  if (settings.log.length > 0) {
    // Nodes find their log by name, and the default need not be theirs.
    const name = settings.clusterName === nodeTable['cluster-name'].fallback ? printable(header.clusterName) : settings.clusterName;
    await io.stdout.write(
      [
        `${settings.data} holds the backup of ${header.createdAt}, up to version ${versions}. It is NOT in the external log yet.`,
        `1. Load it, with the same log settings: ${COMMAND} log create --from ${pathArgument(settings.data)} --log URL --cluster-name ${pathArgument(name)}`,
        `   If the store still has the cluster's log, add --replace --confirm ${pathArgument(name)} to end it.`,
        `2. Start nodes with that --log and --cluster-name${keyFlag === '' ? '' : `,${keyFlag}`}, and empty data directories.`,
        ...accessLines(access),
        '',
      ].join('\n'),
    );
    return 0;
  }
  const { config } = parseFlags(nodeTable, argv);
  const configFlag = config === undefined ? '' : ` --config ${pathArgument(config)}`;
  await io.stdout.write(
    [
      `${settings.data} is ${member.name}, the one node of ${header.clusterName} (${header.clusterId}) in its new lineage ${lineageId}.`,
      `It holds what the backup of ${header.createdAt} held, up to version ${versions}.`,
      `Versions up to that one stay valid; versions of later writes are refused as lost (409 version-lost-in-restore).`,
      'Restore on this machine only: each restore creates a separate cluster. The other nodes join with empty data directories.',
      `Start it with: ${COMMAND} node${configFlag} --id ${member.name} --data ${pathArgument(settings.data)}${keyFlag} and its addresses (${member.url}, peers ${member.peer})`,
      ...accessLines(access),
      '',
    ].join('\n'),
  );
  return 0;
}

/** Rejects global flags before the command's name. It runs only if there are any. */
export async function rejectMisplacedFlags(): Promise<undefined> {
  throw new UsageError(`settings come after the file: ${COMMAND} restore-backup FILE --data DIR …`);
}

/** Returns the text of `confman restore-backup --help` before its examples. */
export function describeRestoreBackup(): string {
  return [
    `Usage: ${COMMAND} restore-backup FILE --data DIR [settings of the node]`,
    '',
    'Makes the data directory of a one-node cluster from a backup, in a new lineage. Offline: no node runs on DIR,',
    `which must be empty. The file is checked as a whole before anything is changed. Takes the settings of ${COMMAND} node`,
    '(--config FILE, --id, --listen, --peer-listen, --advertise-url, --advertise-peer): the node is known by them.',
    'A backup of an encrypted cluster needs --encryption-key-file, with all keys that verify-backup names.',
    `For an external log, continue with: ${COMMAND} log create --log URL --cluster-name NAME --from DIR`,
  ].join('\n');
}
