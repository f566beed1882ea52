/** Sends the changes of a writing command as change requests: `--propose`, `--when-approved`, `--rollout` and `--emergency`. */
import { isConfmanError } from '../../../lib/client/errors.ts';
import { TITLE_CHARS_MAX } from '../../../lib/contract/change-requests.ts';
import type { RequestReceipt } from '../../../lib/contract/schemas/change-requests.ts';
import type { BatchOperation } from '../../../lib/contract/schemas/entries.ts';
import { inBatches } from '../../../lib/values/import/batches.ts';
import { confirmOption, flagOption, textOption } from '../arguments.ts';
import type { Connection } from '../connect.ts';
import { CommandError, UsageError, exitCodeOf, explain } from '../exit.ts';
import { print } from '../print.ts';
import type { Run } from '../program.ts';

const VERBS = { put: 'Set', delete: 'Delete', describe: 'Describe' } as const;

export function isProposing(run: Run): boolean {
  return (
    flagOption(run, 'propose') ||
    flagOption(run, 'rollout') ||
    flagOption(run, 'whenApproved') ||
    textOption(run, 'emergency') !== undefined
  );
}

/** The first line of a message is the title. A message that does not fit in it becomes the description. */
function textsOf(message: string): { readonly title: string; readonly description?: string } {
  const title = Array.from(message.split(/\r?\n/)[0] ?? '')
    .slice(0, TITLE_CHARS_MAX)
    .join('');
  return title === message ? { title } : { title, description: message };
}

function defaultTitle([first, ...others]: readonly BatchOperation[]): string {
  return first !== undefined && others.length === 0 ? `${VERBS[first.op]} ${first.key}` : `Change ${others.length + 1} entries`;
}

export function receiptText(run: Run, { namespace, number, state, version }: RequestReceipt): string {
  if (state === 'published') return `${namespace} #${number}: published, version ${version}\n`;
  return `${namespace} #${number}: change request is open${flagOption(run, 'whenApproved') ? ', and will be published when approved' : ''}\n`;
}

async function open(
  run: Run,
  { client, write }: Connection,
  namespace: string,
  operations: readonly BatchOperation[],
  title = defaultTitle(operations),
): Promise<RequestReceipt> {
  const rollout = flagOption(run, 'rollout') ? (await import('../rollouts/wait.ts')).planOf(run) : undefined;
  const [emergency, whenApproved] = [textOption(run, 'emergency'), flagOption(run, 'whenApproved') || rollout !== undefined];
  if (emergency?.trim() === '') throw new UsageError('--emergency needs a reason');
  const texts = textsOf(textOption(run, 'message')?.trim() || title);
  const { data } = await client.changeRequests.create(namespace, { ...texts, operations: [...operations] }, write);
  if (emergency === undefined && !whenApproved) return data;
  try {
    const options = { ...write, confirm: confirmOption(run, namespace) };
    return (await client.changeRequests.publish(data, { iteration: data.iteration, emergency, whenApproved, rollout }, options)).data;
  } catch (cause) {
    // Every attempt opens a request of its own, so one whose rollout was refused would only pile up.
    if (rollout !== undefined && isConfmanError(cause) && cause.status >= 400 && cause.status < 500) {
      const closed = await client.changeRequests.close(data, {}, write).catch(() => null);
      if (closed !== null) throw cause;
    }
    const next = `change request ${data.number} was opened: see confman requests show ${namespace} ${data.number}`;
    throw new CommandError(`${explain(cause)}\n${next}`, exitCodeOf(cause), { cause });
  }
}

/** Opens one request and prints it. With `--dry-run` it is only validated. */
export async function propose(
  run: Run,
  connection: Connection,
  namespace: string,
  operations: readonly BatchOperation[],
  title?: string,
): Promise<void> {
  const { client, write, output } = connection;
  if (!flagOption(run, 'dryRun')) {
    const receipt = await open(run, connection, namespace, operations, title);
    if (flagOption(run, 'rollout')) return (await import('../rollouts/wait.ts')).afterStart(run, connection, receipt);
    return print(run.io, output, receipt, () => receiptText(run, receipt));
  }
  await allowingReview(run, client.config.dryRunBatch(namespace, { operations: [...operations] }, write));
  return print(run.io, output, { dryRun: true, namespace }, () => `${namespace}: a change request would be opened\n`);
}

/** Awaits a dry run. It reports `review-required` only for valid values, which is no error for a command that proposes them. */
export async function allowingReview(run: Run, dryRun: Promise<unknown>): Promise<void> {
  await dryRun.catch((error: unknown) => {
    if (!isProposing(run) || !(isConfmanError(error, 'review-required') || isConfmanError(error, 'rollout-required'))) throw error;
  });
}

/** Opens a request for each batch of each namespace. Those that were opened are printed even if a later one fails. */
export async function proposeAll(
  run: Run,
  connection: Connection,
  changes: readonly (readonly [namespace: string, operations: readonly BatchOperation[]])[],
): Promise<void> {
  const batches = changes.flatMap(([namespace, operations]) => [...inBatches(operations)].map((batch) => [namespace, batch] as const));
  if (flagOption(run, 'rollout') && batches[0] !== undefined) {
    if (batches.length > 1)
      throw new UsageError(
        `a rollout takes one batch in one namespace, but these changes need ${batches.length}: roll them out one at a time`,
      );
    await propose(run, connection, ...batches[0]);
    return;
  }
  const requests: RequestReceipt[] = [];
  const text = (): string => requests.map((one) => receiptText(run, one)).join('') || 'No change request was opened.\n';
  try {
    for (const [namespace, batch] of batches) requests.push(await open(run, connection, namespace, batch));
  } finally {
    await print(run.io, connection.output, { requests }, text);
  }
}
