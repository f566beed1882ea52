import { isConfmanError } from '../../../../lib/client/errors.ts';
import type { Entry } from '../../../../lib/contract/model.ts';
import { resolvedEntry } from '../../inherited.ts';
import { flagOption, keyArgument, namespaceArgument, numberArgument, textOption } from '../../arguments.ts';
import { connectToCurrent } from '../../current-reads.ts';
import { CommandError, EXIT } from '../../exit.ts';
import { failWithNamespace } from '../../resolve-namespace.ts';
import type { Io } from '../../io.ts';
import type { Run } from '../../declaration.ts';

/** Prints exactly the value, or the whole entry with `-o`. */
export async function get(run: Run, [namespaceText, keyText]: readonly string[]): Promise<undefined> {
  const [namespace, key] = [namespaceArgument(namespaceText), keyArgument(keyText)];
  const revisionText = textOption(run, 'revision');
  const connection = await connectToCurrent(run);
  const { client, read, output, print } = connection;
  const fallBackToInherited = async (error: unknown): Promise<{ readonly data: Entry }> => {
    const mayInherit = isConfmanError(error, 'entry-not-found') && !flagOption(run, 'own');
    const entry = mayInherit ? await resolvedEntry(client, namespace, key, read) : undefined;
    if (entry === undefined) throw error;
    return { data: entry };
  };
  const reading =
    revisionText === undefined
      ? client.config.get(namespace, key, read).catch(fallBackToInherited)
      : client.config.getRevision(namespace, key, numberArgument(revisionText, '--revision', 1), read);
  const { data } = await reading.catch(async (error: unknown) => failWithNamespace(connection, namespace, error));
  if (output === 'json' || output === 'yaml') await print(data, () => '');
  else if (flagOption(run, 'description')) await printValue(run.io, 'description' in data ? (data.description ?? '') : '');
  else if (data.value === null) throw new CommandError(`revision ${data.revision} deleted the entry: it has no value`, EXIT.notFound);
  else await printValue(run.io, data.value ?? '');
}

/** Prints a value. Only on a terminal, a missing line end is added. */
async function printValue(io: Io, value: string): Promise<void> {
  await io.stdout.writeExact(io.stdout.isTerminal && !value.endsWith('\n') ? `${value}\n` : value);
}
