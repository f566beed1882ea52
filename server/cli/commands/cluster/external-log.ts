/** Commands that manage the log of a cluster in a store. They connect to the store, not to a node. */
import { randomBytes } from 'node:crypto';
import { resolve } from 'node:path';
import { shellWord } from '../../../../lib/kernel/shell-word.ts';
import { allSettingNames } from '../../../libraries/config/setting-names.ts';
import { logTable } from '../../../libraries/config/log-table.ts';
import { parseSettingsYaml } from '../../../libraries/config/settings-yaml.ts';
import { resolveSettings } from '../../../libraries/config/sources.ts';
import type { MovedLog, NameTaken } from '../../../main/offline/create-log.ts';
import type { StoreSettings } from '../../../main/open-store.ts';
import { flagOption, textOption } from '../../arguments.ts';
import { CommandError, UsageError } from '../../exit.ts';
import type { Io } from '../../io.ts';
import type { Run } from '../../declaration.ts';
import { hint } from '../../hints.ts';

/**
 * Returns the settings of the store, from flags, variables and the settings file.
 *
 * @throws UsageError if none of them names the log
 */
function storeSettingsOf({ io, flags, options }: Run): StoreSettings {
  const flagValues = {
    config: flags['config'],
    log: options['log'],
    'cluster-name': options['clusterName'],
    'log-password-file': options['logPasswordFile'],
  };
  const texts = Object.entries(flagValues).flatMap(([name, text]) => (text === undefined ? [] : [[name, String(text)]]));
  const { values } = resolveSettings(logTable, {
    flags: Object.fromEntries(texts) as Record<string, string>,
    env: io.env,
    parseYaml: parseSettingsYaml,
    otherNames: allSettingNames,
  });
  if (values.log.length === 0) throw new UsageError('say where the log is: --log postgres://user@host/database, or etcd://host:2379');
  return { log: values.log, logPassword: values['log-password'], clusterName: values['cluster-name'], insecure: values.insecure };
}

const randomId = (): string => randomBytes(4).toString('hex');

/** Only these commands need the drivers of the stores. */
const loadCreation = () => import('../../../main/offline/create-log.ts');

function failure(outcome: string, error: unknown, advice = ''): CommandError {
  return new CommandError(`${outcome}: ${error instanceof Error ? error.message : String(error)}${advice}`, 1, { cause: error });
}

/**
 * Creates the log of a new cluster, unless there is one with its name already.
 *
 * @throws CommandError if the store cannot be reached, or does not allow it
 */
async function createEmptyLog(store: StoreSettings): Promise<'created' | NameTaken> {
  return (await loadCreation()).createLog(store, randomId).catch((error: unknown) => {
    throw failure('the log was not created', error);
  });
}

async function moveLog(store: StoreSettings, dir: string, replace: boolean): Promise<MovedLog | NameTaken> {
  const { moveToLog, UnfinishedLogError } = await loadCreation();
  return moveToLog(store, { dir, replace, generateId: randomId }).catch((error: unknown) => {
    if (error instanceof UnfinishedLogError) throw failure('the log may be unfinished', error, '. Repeat this command to complete it');
    throw failure('the log was not created', error);
  });
}

/** A person and a script both have to type the name, because the settings may have chosen another one than they expect. */
function requireName(run: Run, { clusterName }: StoreSettings, effect: string): void {
  const confirmed = textOption(run, 'confirm');
  if (confirmed === clusterName) return;
  const advice =
    confirmed === undefined ? `To go on, add --confirm ${shellWord(clusterName)}` : '--confirm names another cluster: check --cluster-name';
  throw new CommandError(`this ${effect}; nothing was changed. ${advice}`);
}

function nameTakenError({ clusterName }: StoreSettings, taken: NameTaken, from: string | undefined): CommandError {
  const found =
    taken === 'taken'
      ? `there is a log of ${clusterName} already`
      : `the log of ${clusterName} is unfinished, so nodes cannot start with it`;
  const advice = [
    ...(taken === 'taken' ? [] : ['To complete it, repeat the command that began it, with the same --from.']),
    ...(from === undefined ? [] : [`To end it, and continue from ${from} instead, add --replace --confirm ${shellWord(clusterName)}.`]),
  ];
  return new CommandError([`${found}; nothing was changed.`, ...advice].join(' '));
}

function movedLines({ clusterName }: StoreSettings, from: string, moved: MovedLog): readonly string[] {
  const { outcome, clusterId, position, formerName, hasReplaced } = moved;
  const writes = outcome === 'used' ? ', and nodes have written to it since' : '';
  return [
    ...(outcome === 'created' ? [] : [`Nothing was changed: the log is complete already${writes}.`]),
    `The log of ${clusterName} (${clusterId}) continues after version ${position.term}:${position.index}, with the history and the keys of ${from}.`,
    ...(formerName === clusterName
      ? []
      : [
          `The cluster in ${from} is named "${formerName}". Nodes with that cluster-name will NOT find this log, and keep using any log of that name. To restore that cluster, repeat this command with --cluster-name "${formerName}".`,
        ]),
    'Start nodes with the same --log and --cluster-name and empty data directories. Never start the old ones again.',
    ...(hasReplaced
      ? [
          `The replaced log has ended. To delete its data, run ${hint('log delete', '--confirm', clusterName)} with the same --log and --cluster-name.`,
        ]
      : []),
  ];
}

export async function createLog(run: Run): Promise<undefined> {
  const { stdout } = run.io;
  if (flagOption(run, 'printSql')) return void (await stdout.write((await loadCreation()).SCHEMA.trimStart()));
  const [from, replace] = [textOption(run, 'from'), flagOption(run, 'replace')];
  if (replace && from === undefined) throw new UsageError('--replace needs --from, with the data of the new log');
  if (!replace && textOption(run, 'confirm') !== undefined) throw new UsageError('--confirm needs --replace');
  const store = storeSettingsOf(run);
  const { clusterName } = store;
  if (from === undefined) {
    const outcome = await createEmptyLog(store);
    if (outcome !== 'created') throw nameTakenError(store, outcome, from);
    return void (await stdout.write(`The log of ${clusterName} is ready. Start nodes with the same --log and --cluster-name.\n`));
  }
  if (replace) requireName(run, store, `ends the log of ${clusterName}, whose nodes then stop serving`);
  const moved = await moveLog(store, resolve(run.io.cwd, from), replace);
  if (typeof moved === 'string') throw nameTakenError(store, moved, from);
  // This may be a late retry, which must not discard those writes, or a second restore, which must not seem to have happened.
  if (replace && moved.outcome === 'used')
    throw new CommandError(
      `the log of ${clusterName} was made from ${from} already, and nodes have written to it since; nothing was changed. To discard those writes, restore a backup into a new directory, and use that`,
    );
  await stdout.write(`${movedLines(store, from, moved).join('\n')}\n`);
}

export async function deleteLog(run: Run): Promise<undefined> {
  const store = storeSettingsOf(run);
  const { clusterName } = store;
  const includesCurrent = flagOption(run, 'current');
  const subject = `the ${includesCurrent ? 'current log and the ' : ''}replaced logs of ${clusterName}`;
  requireName(run, store, `deletes ${subject} for good`);
  const { deleteLogs } = await import('../../../main/offline/delete-log.ts');
  const deletion = await deleteLogs(store, includesCurrent).catch((error: unknown) => {
    throw failure('the deletion is not complete', error);
  });
  if (deletion.kind === 'in-use')
    throw new CommandError(
      `the log of ${clusterName} is in use by ${deletion.nodes.join(', ')}; nothing was deleted. Check --log. A node that has crashed or switched to another server counts for two more minutes`,
    );
  if (deletion.kind === 'maybe-in-use')
    throw new CommandError(
      `nodes may use the log of ${clusterName}, and cannot say so while the store refuses writes (${deletion.refusal}); nothing was deleted. Let it accept writes, wait a minute, and try again`,
    );
  if (deletion.kind === 'unfinished')
    throw new CommandError(`the new log of ${clusterName} is unfinished; nothing was deleted. First repeat the command that began it`);
  if (deletion.kind === 'deleted') return void (await run.io.stdout.write(`Deleted ${subject}.\n`));
  const found = deletion.hasCurrent
    ? `only the current log of ${clusterName}. If the cluster has left this store, add --current`
    : `no log of ${clusterName}`;
  await run.io.stdout.write(`Nothing was deleted: the store has ${found}.\n`);
}

/** Creates the log for a cluster that is started for the first time on this machine, unless there is one with its name already. */
export async function ensureLog(io: Io, log: readonly string[], logPassword: string | null): Promise<'created' | 'exists'> {
  const { values } = resolveSettings(
    { 'cluster-name': logTable['cluster-name'], insecure: logTable.insecure },
    { flags: {}, env: io.env, parseYaml: parseSettingsYaml },
  );
  const store = { log, logPassword, clusterName: values['cluster-name'], insecure: values.insecure };
  const outcome = await createEmptyLog(store);
  if (outcome === 'taken-unfinished') throw nameTakenError(store, outcome, undefined);
  return outcome === 'taken' ? 'exists' : outcome;
}
