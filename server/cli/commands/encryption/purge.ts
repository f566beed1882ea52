/** `purge`: previews, confirms and erases old values. */
import type { PurgeDryRun } from '../../../../lib/contract/schemas/encryption.ts';
import { flagOption, keyArgument, namespaceArgument, numberArgument, textOption } from '../../arguments.ts';
import { UsageError } from '../../exit.ts';
import { requireConsent } from '../../confirm.ts';
import type { Run } from '../../declaration.ts';
import { hint, keyedWords } from '../../hints.ts';

function textOf(headline: string, { revisions, finishedRequests, openRequests, drafts, sameValue }: PurgeDryRun): string {
  const draftLabels = new Map(drafts.map(({ number, author }) => [number, `draft #${number} of ${author}`]));
  const remaining = [
    ...openRequests.map((number) =>
      draftLabels.has(number)
        ? `  ${draftLabels.get(number)}: add --discard-drafts`
        : `  change request #${number} is open: close it, then purge`,
    ),
    ...(sameValue?.map((revision) => `  revision ${revision} has the same value`) ?? ['  other revisions, which could not be compared']),
  ];
  return [
    headline,
    ...revisions.map((revision) => `  revision ${revision}`),
    ...finishedRequests.map((number) =>
      draftLabels.has(number) ? `  its values in ${draftLabels.get(number)}, and closes it` : `  its values in change request #${number}`,
    ),
    ...(remaining.length === 0 ? [] : ['Not included:', ...remaining]),
    '',
  ].join('\n');
}

export async function purge(run: Run, [namespaceText, keyText, ...revisionTexts]: readonly string[]): Promise<void> {
  const { io } = run;
  const [namespace, key] = [namespaceArgument(namespaceText), keyArgument(keyText)];
  const revisions = revisionTexts.map((text) => numberArgument(text, 'a revision', 1));
  if (flagOption(run, 'requestsOnly') === revisions.length > 0)
    throw new UsageError(
      `either name the revisions to purge, which ${hint('history', namespace, ...keyedWords([key]))} lists, or use --requests-only`,
    );
  const body = { revisions, discardDrafts: flagOption(run, 'discardDrafts') || undefined, message: textOption(run, 'message') };
  const { client, write, print } = await run.connect();
  const { data: plan } = await client.config.dryRunPurge(namespace, key, body, write);
  const preview = textOf(`${namespace} ${key}: would purge`, plan);
  if (flagOption(run, 'dryRun')) return print(plan, () => preview);
  await requireConsent(run, `${preview}This cannot be undone. Purge?`, 'nothing was purged', 'a purge');
  const { data } = await client.config.purge(namespace, key, body, { ...write, confirm: namespace });
  const pending = data.pending.map((group) => `Pending: group ${group} has not confirmed, and is retried\n`).join('');
  await print(data, () => textOf(`${namespace} ${key}: purged, version ${data.version}`, { ...plan, ...data }) + pending);
  return io.stderr.write(
    'confman: if the value is a credential, change it: clients and older backups still have it\n' +
      `confman: messages and comments stay; if one has the value, see ${hint('redact --text-file FILE')}\n` +
      `confman: the nodes scrub their files in the background; see ${hint('encryption status --wait')}\n`,
  );
}
