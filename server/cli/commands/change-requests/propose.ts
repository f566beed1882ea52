/** Sends the changes of a writing command as change requests: `--propose`, `--when-approved`, `--rollout` and `--emergency`. */
import { isConfmanError } from '../../../../lib/client/errors.ts';
import { isActive } from '../../../../lib/contract/rollouts.ts';
import { hasMixedBuilds } from '../../../../lib/contract/cluster-health.ts';
import type { RequestReceipt, RequestSummary } from '../../../../lib/contract/schemas/change-requests.ts';
import type { BatchOperation } from '../../../../lib/contract/schemas/entries.ts';
import type { RolloutPlan } from '../../../../lib/contract/schemas/rollouts.ts';
import { inBatches } from '../../../../lib/changes/batches.ts';
import { confirmOption, flagOption, textOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import { CommandError, UsageError, exitCodeOf, explain } from '../../exit.ts';
import type { Run } from '../../declaration.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import { defaultTitle, openChangeRequest, type RequestProposal } from '../../../../lib/changes/proposal.ts';
import { type ReusedRequest, type SupersedeResult, nameOf } from './supersede.ts';
import type { WriteOrder } from '../../../../lib/changes/write-order.ts';
import { COMMENT_CHARS_MAX, type Dependency, dependencyLine } from '../../../../lib/contract/change-requests.ts';
import { joinTruncated } from '../../../../lib/kernel/truncate.ts';
import { canListLayers } from '../../inherited.ts';
import { dryRunPreview } from '../../plan/dry-run.ts';
import type { Plan } from '../../plan/plan.ts';
import { markedMessage, retypedNamespaces } from '../../plan/retyped.ts';

type Changes = readonly (readonly [namespace: string, operations: readonly BatchOperation[]])[];
type Order = WriteOrder['after'] | undefined;
type OpenedRequest = RequestReceipt & {
  readonly kept?: boolean;
  readonly waitsFor?: readonly Dependency[];
  readonly part?: { readonly index: number; readonly count: number };
};

interface Proposal extends Pick<RequestProposal, 'operations' | 'origin' | 'part' | 'dependsOn' | 'message'> {
  /** Used without `--message`. */
  readonly title?: string | undefined;
  /** An open request that already has these operations. */
  readonly kept?: ReusedRequest | undefined;
}

const NAMED_MAX = 5;

const retypeMessage = (run: Run, operations: readonly BatchOperation[]): string =>
  markedMessage(textOption(run, 'message') ?? defaultTitle(operations));

export function isProposing(run: Run): boolean {
  return (
    flagOption(run, 'propose') ||
    flagOption(run, 'rollout') ||
    flagOption(run, 'whenApproved') ||
    textOption(run, 'emergency') !== undefined
  );
}

export function receiptText(run: Run, { namespace, number, state, version, kept, part, waitsFor }: OpenedRequest): string {
  const name = `${namespace} #${number}${part === undefined ? '' : ` (part ${part.index} of ${part.count})`}`;
  if (state === 'published') return `${name}: published, version ${version}\n`;
  const order = waitsFor === undefined ? '' : `; it waits for ${joinTruncated(waitsFor.map(nameOf), NAMED_MAX)}`;
  const status = kept === true ? 'is still open, with the same changes and its reviews' : 'is open';
  return `${name}: change request ${status}${flagOption(run, 'whenApproved') ? ', and will be published when approved' : ''}${order}\n`;
}

/** Whether a request from an earlier run is already being published in the way that this run specifies. */
function isUnderWay(run: Run, { whenApproved, rollout }: RequestSummary): boolean {
  if (textOption(run, 'emergency') !== undefined) return false;
  return isActive(rollout?.state) || (whenApproved !== null && !flagOption(run, 'rollout'));
}

async function openRequest(run: Run, connection: Connection, namespace: string, proposal: Proposal): Promise<OpenedRequest> {
  const { client, write } = connection;
  const { kept, title, operations, origin = 'manual', part, dependsOn } = proposal;
  const rollout = await rolloutPlanOf(run);
  const [emergency, whenApproved] = [textOption(run, 'emergency'), flagOption(run, 'whenApproved') || rollout !== undefined];
  const shouldPublish = (emergency !== undefined || whenApproved) && (kept === undefined || !isUnderWay(run, kept.request));
  const publication = shouldPublish ? { emergency, whenApproved, rollout } : undefined;
  const message = proposal.message ?? (textOption(run, 'message')?.trim() || title);
  await announceRollout(run, connection, namespace);
  const { receipt, unordered, failure } = await openChangeRequest(
    client,
    { namespace, operations, message, origin, part, dependsOn, existing: kept?.receipt, publication },
    { ...write, confirm: confirmOption(run, namespace) },
  );
  const { number } = receipt;
  if (unordered)
    await run.io.stderr.write(`confman: ${namespace} #${number}: until all nodes are upgraded, the order of parts is not enforced\n`);
  if (failure === undefined) return kept === undefined ? receipt : { ...receipt, kept: true };
  const { cause } = failure;
  // Every attempt opens a request of its own, so one whose rollout was refused would only pile up.
  if (rollout !== undefined && kept === undefined && isConfmanError(cause) && cause.status >= 400 && cause.status < 500) {
    const closed = await client.changeRequests.close(receipt, {}, write).catch(() => null);
    if (closed !== null) throw cause;
  }
  const next = `change request ${number} was opened: see confman requests show ${namespace} ${number}`;
  throw new CommandError(`${explain(cause)}\n${next}`, exitCodeOf(cause), { cause });
}

async function rolloutPlanOf(run: Run): Promise<RolloutPlan | undefined> {
  if (textOption(run, 'emergency')?.trim() === '') throw new UsageError('--emergency needs a reason');
  return flagOption(run, 'rollout') ? (await import('../rollouts/plan.ts')).planOf(run) : undefined;
}

/** With `--rollout`, says which readers it would protect. */
async function announceRollout(run: Run, connection: Connection, namespace: string): Promise<void> {
  if ((await rolloutPlanOf(run)) !== undefined) await (await import('../rollouts/coverage.ts')).printCoverage(run, connection, namespace);
}

/** Opens one request and prints it. With `--dry-run` it is only validated. */
export async function propose(
  run: Run,
  connection: Connection,
  namespace: string,
  operations: readonly BatchOperation[],
  title?: string,
): Promise<void> {
  const { client, write, print } = connection;
  if (!flagOption(run, 'dryRun')) {
    const receipt = await openRequest(run, connection, namespace, { operations, title });
    if (flagOption(run, 'rollout')) return (await import('../rollouts/wait.ts')).watchOrDetach(run, connection, receipt);
    return print(receipt, () => receiptText(run, receipt));
  }
  await awaitDryRun(run, client.config.dryRunBatch(namespace, { operations: [...operations] }, write));
  await announceRollout(run, connection, namespace);
  const { data, text } = await dryRunPreview(connection, namespace, operations);
  return print({ dryRun: true, namespace, ...data }, () => `${namespace}: a change request would be opened\n${text}`);
}

/** Awaits a dry run. It reports `review-required` only for valid values, which is no error for a command that proposes them. */
export async function awaitDryRun(run: Run, dryRun: Promise<unknown>): Promise<void> {
  await dryRun.catch((error: unknown) => {
    if (!isProposing(run) || !(isConfmanError(error, 'review-required') || isConfmanError(error, 'rollout-required'))) throw error;
  });
}

/** Divides changes into the batches of their requests. @throws UsageError if they cannot be proposed with the given options */
export async function batchesOf(run: Run, changes: Changes): Promise<ReadonlyMap<string, readonly (readonly BatchOperation[])[]>> {
  const batches = new Map(changes.map(([namespace, operations]) => [namespace, inBatches(operations)]));
  const { length } = [...batches.values()].flat();
  if (length > 0 && (await rolloutPlanOf(run)) !== undefined && length !== 1)
    throw new UsageError(
      `a rollout takes one batch in one namespace, but these changes need ${length}: open their requests with --propose, then run confman rollout start for each`,
    );
  return batches;
}

/** @throws CommandError if requests have to wait for each other, and cannot */
export async function requireEnforcedOrder(run: Run, { client, write }: Connection, order: Order): Promise<void> {
  const [[dependent, prerequisites] = []] = [...(order ?? [])].toSorted(([, a], [, b]) => b.size - a.size);
  if (dependent === undefined || prerequisites === undefined || !isProposing(run) || textOption(run, 'emergency') !== undefined) return;
  const steps = `propose the changes of ${joinTruncated([...prerequisites], NAMED_MAX)} first, and those of ${dependent} once they are published`;
  const lines = Array.from(prerequisites, (namespace) => dependencyLine({ namespace, number: 100_000, iteration: 10 }));
  if ([textOption(run, 'message'), '', ...lines].join('\n').length > COMMENT_CHARS_MAX)
    throw new CommandError(`a request cannot wait for ${prerequisites.size} others: ${steps}`);
  // A node of version 0.4.0 would publish a request whatever it depends on.
  if (hasMixedBuilds((await client.cluster.status()).data.nodes) || !(await canListLayers(client, dependent, write)))
    throw new CommandError(`until all nodes are upgraded, requests cannot wait for each other: ${steps}`);
}

/**
 * Opens a request for each batch of each namespace. Those that were opened are printed even if a later one fails.
 *
 * @param changes in an order that agrees with `plan.after`
 */
export async function proposeAll(
  run: Run,
  connection: Connection,
  changes: Changes,
  { earlier, plan }: { readonly earlier?: Omit<SupersedeResult, 'overtaken'>; readonly plan?: Plan } = {},
): Promise<void> {
  const batchesByNamespace = await batchesOf(run, changes);
  const reusedByNamespace = groupBy(earlier?.kept ?? [], ({ request }) => request.namespace);
  const retyped = retypedNamespaces(plan);
  const requests: OpenedRequest[] = [];
  const lastByNamespace = new Map<string, OpenedRequest>();
  const report = async (ifNone = 'No change request was opened.\n'): Promise<void> =>
    connection.print({ requests, superseded: earlier?.superseded }, () => requests.map((one) => receiptText(run, one)).join('') || ifNone);
  try {
    for (const [namespace, batches] of batchesByNamespace) {
      const reused = reusedByNamespace.get(namespace) ?? [];
      // Parts that were published since the last run keep their numbers.
      const firstIndex = reused[0]?.request.part?.index ?? 1;
      const count = firstIndex + batches.length - 1;
      for (const [at, operations] of batches.entries()) {
        const part = count === 1 ? undefined : { index: firstIndex + at, count, follows: at === 0 ? undefined : requests.at(-1)?.number };
        // Later parts follow the first one.
        const dependsOn = [...(at === 0 ? (plan?.after?.get(namespace) ?? []) : [])]
          .flatMap((one) => lastByNamespace.get(one) ?? [])
          .filter(({ state }) => state !== 'published')
          .map((one) => ({ namespace: one.namespace, number: one.number, iteration: one.iteration }));
        const opened = await openRequest(run, connection, namespace, {
          operations,
          part,
          dependsOn,
          kept: reused[at],
          message: retyped.has(namespace) ? retypeMessage(run, operations) : undefined,
          origin: earlier && 'apply',
        });
        lastByNamespace.set(namespace, opened);
        requests.push({
          ...opened,
          ...(part && { part: { index: part.index, count } }),
          ...(dependsOn.length > 0 && { waitsFor: dependsOn }),
        });
      }
    }
  } catch (error) {
    // The error may name a request that was opened but not published.
    if (!flagOption(run, 'rollout')) await report('');
    throw error;
  }
  const [only] = requests;
  return only !== undefined && flagOption(run, 'rollout')
    ? (await import('../rollouts/wait.ts')).watchOrDetach(run, connection, only)
    : report();
}
