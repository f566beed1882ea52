/** Commands that manage the log of a cluster in a store. They connect to the store, not to a node. */
import { randomBytes } from 'node:crypto';
import { resolve } from 'node:path';
import { allSettingNames } from '../../../libraries/config/setting-names.ts';
import { logTable } from '../../../libraries/config/log-table.ts';
import { parseSettingsYaml } from '../../../libraries/config/settings-yaml.ts';
import { resolveSettings } from '../../../libraries/config/sources.ts';
import type * as CreateLog from '../../../main/offline/create-log.ts';
import type { MovedLog } from '../../../main/offline/create-log.ts';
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
  if (values.log.length === 0)
    throw new UsageError(`say where the log is to be: ${hint('log create --log postgres://user@host/database')}, or etcd://host:2379`);
  return { log: values.log, logPassword: values['log-password'], clusterName: values['cluster-name'], insecure: values.insecure };
}

/**
 * Creates the log of a new cluster, unless there is one with its name already.
 *
 * @throws CommandError if the store cannot be reached, or does not allow it
 */
async function createEmptyLog(store: StoreSettings): Promise<'created' | 'exists'> {
  return withStoreDriver(({ createLog: create }) => create(store, randomId));
}

/** Creates a log from the data directory of a stopped node, unless there is one with the cluster's name already. */
async function moveLog(store: StoreSettings, dir: string): Promise<MovedLog | 'exists'> {
  return withStoreDriver(({ moveToLog }) => moveToLog(store, dir, randomId));
}

const randomId = (): string => randomBytes(4).toString('hex');

/** Loads the store's driver, which only these commands need, and runs `work` with it. */
async function withStoreDriver<T>(work: (store: typeof CreateLog) => Promise<T>): Promise<T> {
  const driver = await import('../../../main/offline/create-log.ts');
  try {
    return await work(driver);
  } catch (error) {
    throw new CommandError(`the log was not created: ${error instanceof Error ? error.message : String(error)}`, 1, { cause: error });
  }
}

export async function createLog(run: Run): Promise<undefined> {
  const { stdout } = run.io;
  if (flagOption(run, 'printSql')) {
    const { SCHEMA } = await import('../../../main/offline/create-log.ts');
    await stdout.write(SCHEMA.trimStart());
    return;
  }
  const store = storeSettingsOf(run);
  const from = textOption(run, 'from');
  const moved = from === undefined ? null : await moveLog(store, resolve(run.io.cwd, from));
  if (moved === 'exists' || (moved === null && (await createEmptyLog(store)) === 'exists'))
    throw new CommandError(`there is a log of ${store.clusterName} already: start nodes with it, or choose another --cluster-name`);
  if (moved !== null) {
    const { clusterId, position, formerName } = moved;
    await stdout.write(
      [
        `The log of ${store.clusterName} (${clusterId}) continues after version ${position.term}:${position.index}, with the history and the keys of ${from}.`,
        ...(formerName === store.clusterName
          ? []
          : [
              `The cluster in ${from} is named "${formerName}". Nodes with that cluster-name will NOT find this log: change theirs to "${store.clusterName}", or repeat this command with --cluster-name "${formerName}".`,
            ]),
        'Start nodes with the same --log and --cluster-name and empty data directories. Never start the old ones again.',
        '',
      ].join('\n'),
    );
    return;
  }
  await stdout.write(`The log of ${store.clusterName} is ready. Start nodes with the same --log and --cluster-name.\n`);
}

/** Creates the log for a cluster that is started for the first time on this machine, unless there is one with its name already. */
export async function ensureLog(io: Io, log: readonly string[], logPassword: string | null): Promise<'created' | 'exists'> {
  const { values } = resolveSettings(
    { 'cluster-name': logTable['cluster-name'], insecure: logTable.insecure },
    { flags: {}, env: io.env, parseYaml: parseSettingsYaml },
  );
  return createEmptyLog({ log, logPassword, clusterName: values['cluster-name'], insecure: values.insecure });
}
