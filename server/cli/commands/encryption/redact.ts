/** `redact`: previews, confirms and erases a text from messages. */
import type { Redaction } from '../../../../lib/contract/schemas/redaction.ts';
import { flagOption, readValueFile, textOption } from '../../arguments.ts';
import { ConsentError, UsageError } from '../../exit.ts';
import { requireConsent } from '../../confirm.ts';
import type { Run } from '../../declaration.ts';
import { hint } from '../../hints.ts';

function textOf({ dryRun, total, places }: Redaction): string {
  const rest = total - places.reduce((sum, { count }) => sum + count, 0);
  return [
    total === 0
      ? 'No message, change request or description contains the text. The match is exact, and values are not searched'
      : `${dryRun ? 'Would redact' : 'Redacted'} ${total} ${total === 1 ? 'text' : 'texts'}`,
    ...places.map(({ kind, namespace, count }) => `  ${count} in ${kind}${namespace === null ? '' : ` of ${namespace}`}`),
    ...(rest > 0 ? [`  ${rest} elsewhere`] : []),
    '',
  ].join('\n');
}

export async function redact(run: Run): Promise<void> {
  const { io } = run;
  const file = textOption(run, 'textFile');
  if (file === undefined) throw new UsageError('give the text with --text-file FILE, or with --text-file - on standard input');
  const body = { text: (await readValueFile(io, file)).replace(/\r?\n$/, ''), message: textOption(run, 'message') };
  const { client, slowWrite, print } = await run.connect();
  if (flagOption(run, 'dryRun') || !flagOption(run, 'yes')) {
    const { data: plan } = await client.cluster.dryRunRedact(body, slowWrite);
    if (flagOption(run, 'dryRun')) return print(plan, () => textOf(plan));
    if (file === '-') throw new ConsentError('without a terminal to ask on, a redaction needs --yes');
    await requireConsent(run, `${textOf(plan)}This cannot be undone. Redact?`, 'nothing was redacted', 'a redaction');
  }
  const { data } = await client.cluster.redact(body, slowWrite);
  await print(data, () => textOf(data));
  return io.stderr.write(
    'confman: if the text is a credential, change it: older backups and the receivers of webhooks still have it\n' +
      `confman: the nodes scrub their files in the background; see ${hint('encryption status --wait')}\n`,
  );
}
