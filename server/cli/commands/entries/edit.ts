import { isConfmanError } from '../../../../lib/client/errors.ts';
import { keyArgument, namespaceArgument, textOption } from '../../arguments.ts';
import { editorOf, editValue } from '../../editor.ts';
import { checkNewNamespaces, reportCreated } from '../../new-namespace.ts';
import { checkNewKey } from './pair-as-key.ts';
import { warnOfAmbiguity } from './warn-of-ambiguity.ts';
import { resolvedEntry } from '../../inherited.ts';
import type { Entry, EntryType } from '../../../../lib/contract/model.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { propose } from '../change-requests/propose.ts';
import { isProposing } from '../change-requests/proposing.ts';

/** Opens the value in an editor, and stores the result unless somebody else has changed the entry meanwhile. */
export async function edit(run: Run, [namespaceText, keyText]: readonly string[]): Promise<undefined> {
  const [namespace, key] = [namespaceArgument(namespaceText), keyArgument(keyText)];
  editorOf(run);
  const connection = await run.connect();
  const entry = await readEntry(connection, namespace, key);
  if (entry === null) {
    await checkNewKey(run, key, true);
    await checkNewNamespaces(run, connection, [namespace], true);
  }
  await editValue(run, key, { value: entry?.value ?? '', type: entry?.type }, async (value) =>
    store(run, connection, namespace, key, entry, value),
  );
}

/** The own entry, or else the inherited one. */
async function readEntry({ client, read }: Connection, namespace: string, key: string): Promise<Entry | null> {
  try {
    return (await client.config.get(namespace, key, read)).data;
  } catch (error) {
    if (isConfmanError(error, 'entry-not-found')) return (await resolvedEntry(client, namespace, key, read)) ?? null;
    if (isConfmanError(error, 'namespace-not-found')) return null;
    throw error;
  }
}

async function store(run: Run, connection: Connection, namespace: string, key: string, entry: Entry | null, value: string): Promise<void> {
  const isOwn = entry?.namespace === namespace;
  const type = (textOption(run, 'type') as EntryType | undefined) ?? (isOwn ? undefined : entry?.type);
  if (value === (entry?.value ?? '') && (type === undefined || entry === null || type === entry.type)) {
    await run.io.stderr.write('confman: nothing was changed\n');
    return;
  }
  const condition = isOwn ? { ifMatch: entry.version } : { ifNoneMatch: '*' as const };
  if (isProposing(run)) return propose(run, connection, namespace, [{ op: 'put', key, value, type, ...condition }]);
  const { client, write, print } = connection;
  const { data, meta } = await client.config.put(
    namespace,
    key,
    { value, type, message: textOption(run, 'message') },
    { ...write, ...condition },
  );
  if (data.namespaceCreated) await reportCreated(run, [namespace]);
  if (data.type === 'yaml') await warnOfAmbiguity(run, connection, namespace, key, value);
  const note = entry === null || isOwn ? '' : `; it overrides the value of ${entry.namespace}`;
  await print(
    { ...data, change: meta.change ?? null },
    () => `${namespace} ${key}: ${data.created ? 'created' : 'changed'}, revision ${data.revision}, version ${data.version}${note}\n`,
  );
}
