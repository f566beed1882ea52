import { isConfmanError } from '../../../../lib/client/errors.ts';
import { keyArgument, namespaceArgument, textOption } from '../../arguments.ts';
import { editorOf, inEditor } from '../../editor.ts';
import { print } from '../../print.ts';
import { warnOfAmbiguity } from './warn-of-ambiguity.ts';
import { withClient } from '../../with-client.ts';
import type { EntryType } from '../../../../lib/contract/model.ts';
import type { FullEntry } from '../../../../lib/client/resources/config.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { isProposing, propose } from '../change-requests/propose.ts';

/** Opens the value in an editor, and stores the result unless somebody else has changed the entry meanwhile. */
export async function edit(run: Run, [namespaceText, keyText]: readonly string[]): Promise<undefined> {
  const [namespace, key] = [namespaceArgument(namespaceText), keyArgument(keyText)];
  editorOf(run);
  await withClient(run, async (connection) => {
    const entry = await readEntry(connection, namespace, key);
    await inEditor(run, key, entry ?? { value: '' }, async (value) => store(run, connection, namespace, key, entry, value));
  });
}

async function readEntry({ client, read }: Connection, namespace: string, key: string): Promise<FullEntry | null> {
  try {
    return (await client.config.get(namespace, key, read)).data;
  } catch (error) {
    if (isConfmanError(error, 'entry-not-found') || isConfmanError(error, 'namespace-not-found')) return null;
    throw error;
  }
}

async function store(
  run: Run,
  connection: Connection,
  namespace: string,
  key: string,
  entry: FullEntry | null,
  value: string,
): Promise<void> {
  const type = textOption(run, 'type') as EntryType | undefined;
  if (entry !== null && value === entry.value && (type === undefined || type === entry.type)) {
    await run.io.stderr.write('confman: nothing was changed\n');
    return;
  }
  const condition = entry === null ? { ifNoneMatch: '*' as const } : { ifMatch: entry.version };
  if (isProposing(run)) return propose(run, connection, namespace, [{ op: 'put', key, value, type, ...condition }]);
  const { client, write, output } = connection;
  const { data } = await client.config.put(
    namespace,
    key,
    { value, type, message: textOption(run, 'message') },
    { ...write, ...condition },
  );
  if (data.type === 'yaml') await warnOfAmbiguity(run, connection, namespace, key, value);
  await print(
    run.io,
    output,
    data,
    () => `${namespace} ${key}: ${data.created ? 'created' : 'changed'}, revision ${data.revision}, version ${data.version}\n`,
  );
}
