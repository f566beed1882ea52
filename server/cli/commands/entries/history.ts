import { keyArgument, namespaceArgument, numberArgument, textOption, versionOption } from '../../arguments.ts';
import { failWithSource } from '../../inherited.ts';
import { MASK, type Masked, listMasker } from '../../masking.ts';
import { reportCreated } from '../../new-namespace.ts';
import { printList } from '../../print-list.ts';
import { preview } from '../../text-table.ts';
import type { Run } from '../../declaration.ts';
import { propose } from '../change-requests/propose.ts';
import { isProposing } from '../change-requests/proposing.ts';
import { CommandError, EXIT } from '../../exit.ts';
import { RESTRICTED } from '../../restricted.ts';
import type { Revision } from '../../../../lib/contract/schemas/entries.ts';
import { sayStopped } from '../../say-stopped.ts';
import { connectToSupported } from '../../supported-cluster.ts';

function valueCell({ deleted, purged, restricted, value, masked: isMasked }: Masked<Revision>): string {
  if (deleted) return '(deleted)';
  if (purged === true) return '(purged)';
  if (isMasked === true) return MASK;
  return restricted === true ? RESTRICTED : preview(value ?? '', 40);
}

export async function history(run: Run, [namespaceText, keyText]: readonly string[]): Promise<void> {
  if (keyText === undefined) return (await import('./timeline.ts')).timeline(run, namespaceArgument(namespaceText));
  const [namespace, key] = [namespaceArgument(namespaceText), keyArgument(keyText)];
  const connection = await run.connect();
  const { client, read, output } = connection;
  const mask = listMasker(run, connection);
  await printList<Masked<Revision>>(run, output, {
    open: (limit) => client.config.history(namespace, key, { ...read, restricted: 'omit', limit }),
    prepare: async (items, reread) => (await mask(items, reread)).map(({ secret: _secret, ...printed }) => printed),
    header: ['REVISION', 'VERSION', 'TIME', 'BY', 'TYPE', 'VALUE', 'MESSAGE'],
    row: (revision) => [
      String(revision.revision),
      revision.version,
      revision.time,
      revision.author,
      revision.type,
      valueCell(revision),
      preview(revision.message, 60),
    ],
  }).catch(async (error: unknown) => failWithSource(connection, namespace, [key], error));
}

export async function restore(run: Run, [namespaceText, keyText, revisionText]: readonly string[]): Promise<void> {
  const [namespace, key] = [namespaceArgument(namespaceText), keyArgument(keyText)];
  const revision = numberArgument(revisionText ?? '', 'the revision', 1);
  const connection = await connectToSupported(run);
  const { client, write, print } = connection;
  if (isProposing(run)) {
    const { value, type } = (await client.config.getRevision(namespace, key, revision, { ...write, consistency: 'linearizable' })).data;
    if (value === null) throw new CommandError(`revision ${revision} deleted the entry: it has no value`, EXIT.notFound);
    const operation = { op: 'put', key, value, type, revertsTo: revision, ifMatch: versionOption(run, 'ifMatch') } as const;
    await propose(run, connection, namespace, [operation], { title: `Restore revision ${revision} of ${key}` });
    // An emergency names its own stops.
    return run.publishing.kind === 'emergency' ? undefined : sayStopped(run, connection, { proposed: [{ namespace, key }] });
  }
  const { data, meta } = await client.config.restore(
    namespace,
    key,
    { revision, message: textOption(run, 'message') },
    { ...write, ifMatch: versionOption(run, 'ifMatch') },
  );
  if (data.namespaceCreated) await reportCreated(run, [namespace]);
  await print(
    { ...data, change: meta.change ?? null },
    () => `${namespace} ${key}: revision ${revision} restored as revision ${data.revision}, version ${data.version}\n`,
  );
  await sayStopped(run, connection, { keys: [{ namespace, key }] });
}
