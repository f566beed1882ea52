import type { Answer } from '../../../../lib/client/types.ts';
import { confirmOption, flagOption, keyArgument, namespaceArgument, textOption, versionOption, warnOfOptions } from '../../arguments.ts';
import { UsageError } from '../../exit.ts';
import { failWithSource, inheritedOrigins } from '../../inherited.ts';
import { requireConsent } from '../../confirm.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { isProposing, loadProposals } from '../change-requests/proposing.ts';

export async function rm(run: Run, [namespaceText, ...keyTexts]: readonly string[]): Promise<void> {
  const namespace = namespaceArgument(namespaceText);
  const keys = keyTexts.map(keyArgument);
  const recursive = flagOption(run, 'recursive');
  if (recursive === keys.length > 0)
    throw new UsageError('name the keys to delete, or use --recursive to delete the namespace with all its entries');
  if (keys.length !== 1 && versionOption(run, 'ifMatch') !== undefined) throw new UsageError('--if-match works only with a single key');
  if (recursive && !isProposing(run)) await warnOfOptions(run, ['message'], 'with --recursive');
  const connection = await run.connect();
  if (recursive) return removeNamespace(run, connection, namespace);
  const operations = keys.map((key) => ({ op: 'delete' as const, key, ifMatch: versionOption(run, 'ifMatch') }));
  const removal = isProposing(run)
    ? (await loadProposals()).propose(run, connection, namespace, operations)
    : removeKeys(run, connection, namespace, keys);
  await removal.catch(async (error: unknown) => failWithSource(connection, namespace, keys, error));
}

async function removeNamespace(run: Run, connection: Connection, namespace: string): Promise<void> {
  const { client, write, print } = connection;
  await requireConsent(run, `Delete the namespace ${namespace} with all its entries?`, 'nothing was deleted', 'deleting a namespace');
  if (isProposing(run)) {
    const stored = await client.config.list(namespace, { ...write, consistency: 'linearizable', values: false, limit: 1000 }).all();
    await (
      await loadProposals()
    ).proposeAll(run, connection, [[namespace, stored.map(({ key, version }) => ({ op: 'delete', key, ifMatch: version }))]]);
    return run.io.stderr.write(`confman: a change request deletes only entries; once ${namespace} is empty, delete it without one\n`);
  }
  const { data, meta } = await client.namespaces.delete(namespace, { ...write, confirm: confirmOption(run, namespace) });
  const entries = data.entriesDeleted === 1 ? '1 entry' : `${data.entriesDeleted} entries`;
  await print({ ...data, change: meta.change ?? null }, () => `${namespace}: deleted with ${entries}, version ${data.version}\n`);
}

/** Deletes several keys in one batch, so either all of them are deleted or none. */
async function removeKeys(run: Run, connection: Connection, namespace: string, keys: readonly string[]): Promise<void> {
  const { client, write, print } = connection;
  const report = async ({ data, meta }: Answer<{ readonly version: string }>): Promise<void> => {
    const origins = await inheritedOrigins(connection, namespace, keys);
    const noteOf = (key: string): string => (origins.has(key) ? `; it now inherits from ${origins.get(key)}` : '');
    await print({ ...data, change: meta.change ?? null }, () =>
      keys.map((key) => `${namespace} ${key}: deleted, version ${data.version}${noteOf(key)}\n`).join(''),
    );
  };
  const [message, ifMatch] = [textOption(run, 'message'), versionOption(run, 'ifMatch')];
  const [first] = keys;
  if (first !== undefined && keys.length === 1 && message === undefined)
    return report(await client.config.delete(namespace, first, { ...write, ifMatch }));
  const response = await client.config.batch(
    namespace,
    { operations: keys.map((key) => ({ op: 'delete' as const, key, ifMatch })), message },
    { ...write, confirm: confirmOption(run, namespace) },
  );
  return report(response);
}
