/** Prints the change requests of a command, follows them if it waits, and fails with the first error. */
import { gapsOf } from '../../../../lib/changes/gaps.ts';
import type { RequestName } from '../../../../lib/client/resources/change-requests.ts';
import { type Dependency } from '../../../../lib/contract/change-requests.ts';
import { phaseOf } from '../../../../lib/contract/life-cycle.ts';
import type { ChangeRequest, RequestReceipt } from '../../../../lib/contract/schemas/change-requests.ts';
import { mapConcurrently } from '../../../../lib/kernel/concurrently.ts';
import { joinTruncated } from '../../../../lib/kernel/truncate.ts';
import { flagOption, textOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { CommandError, exitCodeOf, explain } from '../../exit.ts';
import { NAMESPACES_AT_ONCE } from '../../plan/plan.ts';
import { printable } from '../../text-table.ts';
import type { Skipped } from '../../plan/skipped.ts';
import { skippedData } from '../../plan/stops.ts';
import { type KeyName, sayStopped, stoppedBy } from '../../say-stopped.ts';
import { watchOrDetach } from '../rollouts/wait.ts';
import { type Attempt, type Ending, isUnchanged, nameOf, outageAdvice, publishedText } from '../rollouts/attempt.ts';
import { previewOf } from '../rollouts/coverage.ts';
import { type Followed, failureOf, followRequests } from '../rollouts/follow.ts';
import { hint } from '../../hints.ts';
import { isWhenApproved } from '../../publishing.ts';

const NAMED_MAX = 5;

/** A request as `--output json` has it. */
interface Receipt extends Omit<RequestReceipt, 'version'> {
  /** Absent if the command has written nothing to the request, and it is not published. */
  readonly version?: string | undefined;
  readonly kept?: boolean;
  readonly requiresRollout?: boolean;
  readonly waitsFor?: readonly Dependency[];
  readonly part?: { readonly index: number; readonly count: number };
  /** Once it is known that the request has ended, or the wait for it. */
  readonly outcome?: Ending['outcome'] | 'unfinished' | undefined;
  readonly gaps?: readonly string[] | undefined;
}

export interface ProposedRequest {
  readonly receipt: Receipt;
  readonly attempt: Attempt;
  readonly change: string | undefined;
  /** Requests that have to be published first. */
  readonly needs?: readonly RequestName[];
  /** Whether its publication has failed. An error then names it. */
  readonly isRefused?: boolean;
  /** Whether it is rolled out although no policy requires that. */
  readonly hasOwnPlan?: boolean;
  /** Whether the command only follows it. */
  readonly isJoined?: boolean;
}

export interface Proposed {
  /** Each comes after those that it needs. */
  readonly requests: readonly ProposedRequest[];
  readonly errors: readonly unknown[];
  /** Where nothing was proposed, because of a stop. */
  readonly skipped?: Skipped | undefined;
}

interface Result {
  readonly receipts: readonly Receipt[];
  readonly change: string | null;
  /** What is left to print for people. */
  readonly text: string;
  readonly errors: readonly unknown[];
}

function labelOf({ part, ...name }: Receipt): string {
  return `${nameOf(name)}${part === undefined ? '' : ` (part ${part.index} of ${part.count})`}`;
}

async function rolloutText(connection: Connection, request: ChangeRequest | undefined): Promise<string> {
  const phase = request && phaseOf(request);
  if (phase === 'running') return `is being rolled out${request?.requiresRollout === true ? ', as the policy requires' : ''}`;
  if (phase === 'paused' || phase === 'rolled-back') return `its rollout is ${phase.replace('-', ' ')}`;
  if (request?.waiting !== undefined) return `its rollout waits for ${request.waiting.text}${outageAdvice(request)}`;
  const preview = request && (await previewOf(connection, request.namespace).catch(() => null));
  return preview?.isNew === true
    ? 'will be published after any required approvals, without a rollout while the namespace is new'
    : 'will be rolled out after any required approvals';
}

async function receiptText(
  run: Run,
  connection: Connection,
  receipt: Receipt,
  request: ChangeRequest | undefined,
  hasOwnPlan = false,
): Promise<string> {
  const { namespace, number, state, version, kept, waitsFor, requiresRollout, outcome } = receipt;
  if (state === 'published')
    return `${labelOf(receipt)}: ${outcome === 'unchanged' ? 'unchanged' : printable(publishedText(version, request))}\n`;
  const order = waitsFor === undefined ? '' : `; it waits for ${joinTruncated(waitsFor.map(nameOf), NAMED_MAX)}`;
  const open = `${labelOf(receipt)}: change request ${kept === true ? 'is still open, with the same changes and its reviews' : 'is open'}`;
  if (requiresRollout !== true && !hasOwnPlan)
    return `${open}${isWhenApproved(run.publishing) ? ', and will be published when approved' : ''}${order}\n`;
  return `${printable(`${open}, and ${await rolloutText(connection, request)}`)}${order}; see ${hint('rollout status', namespace, number)}\n`;
}

/** Names the requests that an emergency or an undo has ended. */
function endedText({ namespace, number, state, ended = [] }: Receipt): string {
  const cause = `${state === 'published' ? 'the emergency write' : 'the undo'} #${number}`;
  return ended.map((other) => `${nameOf({ namespace, number: other })}: ended by ${cause}, and will not be published\n`).join('');
}

/** Reads what a receipt does not tell. The request exists, so a failure of this read must not fail the command. */
async function detailsOf({ client, write }: Connection, { receipt, hasOwnPlan }: ProposedRequest): Promise<ChangeRequest | undefined> {
  if (receipt.state !== 'published' && receipt.requiresRollout !== true && hasOwnPlan !== true) return undefined;
  return (await client.changeRequests.get(receipt, { ...write, restricted: 'omit', retry: false }).catch(() => null))?.data;
}

/** The requests that can be published without anybody starting them, or one that they need. */
function underWay(requests: readonly ProposedRequest[]): readonly ProposedRequest[] {
  const stuck = new Set<string>();
  return requests.filter(({ receipt, needs = [], isRefused }) => {
    if (isRefused === true || needs.some((one) => stuck.has(nameOf(one)))) stuck.add(nameOf(receipt));
    return !stuck.has(nameOf(receipt));
  });
}

function finalReceipt(receipt: Receipt, followed: Followed | undefined): Receipt {
  if (followed === undefined) return { outcome: 'unfinished', ...receipt };
  const { request, ending } = followed;
  const [state, version] = [request?.state ?? receipt.state, request?.publishedVersion ?? receipt.version];
  return { ...receipt, state, version, outcome: ending?.outcome ?? 'unfinished', gaps: gapsOf(request) };
}

function changeOf(requests: readonly ProposedRequest[], receipts: readonly Receipt[]): string | null {
  const unchanged = new Set(receipts.filter(({ outcome }) => outcome === 'unchanged').map(nameOf));
  const changing = requests.filter(({ receipt }) => !unchanged.has(nameOf(receipt)));
  return (changing.find(({ receipt }) => receipt.kept !== true) ?? changing[0])?.change ?? null;
}

async function resultOf(run: Run, connection: Connection, { requests, errors }: Proposed, isFollowing: boolean): Promise<Result> {
  const accepted = requests.filter(({ isRefused }) => isRefused !== true);
  const stopped: KeyName[] = [];
  const lines = await mapConcurrently(accepted, NAMESPACES_AT_ONCE, async (one): Promise<readonly [Receipt, string]> => {
    if (one.isJoined === true) return [one.receipt, ''];
    const request = await detailsOf(connection, one);
    stopped.push(...stoppedBy(request));
    const outcome = request !== undefined && isUnchanged(request) ? 'unchanged' : 'published';
    const receipt: Receipt = one.receipt.state === 'published' ? { ...one.receipt, outcome, gaps: gapsOf(request) } : one.receipt;
    return [receipt, (await receiptText(run, connection, receipt, request, one.hasOwnPlan)) + endedText(receipt)];
  });
  const [opened, text] = [lines.map(([receipt]) => receipt), lines.map(([, line]) => line).join('')];
  await sayStopped(run, connection, { keys: stopped });
  if (!isFollowing) return { receipts: opened, change: changeOf(requests, opened), text, errors };
  if ((connection.output ?? 'table') === 'table') await run.io.stdout.write(text);
  const attempts = underWay(requests).flatMap(({ receipt, attempt }) => (receipt.state === 'published' ? [] : attempt));
  if (attempts.length > 0 && errors.length > 0)
    await run.io.stderr.write(`confman: ${explain(errors[0])}\nwaiting for the other requests\n`);
  const followed = await followRequests(run, connection, attempts);
  await sayStopped(run, connection, { keys: followed.flatMap(({ request }) => stoppedBy(request)) });
  const byName = new Map(followed.map((one) => [nameOf(one), one]));
  const receipts = opened.map((one) => finalReceipt(one, byName.get(nameOf(one))));
  return { receipts, change: changeOf(requests, receipts), text: '', errors: [...errors, failureOf(run, followed) ?? []].flat() };
}

/** Reports all errors, with the exit code of the first. */
function throwIfAny(errors: readonly unknown[]): void {
  const [first] = errors;
  if (errors.length === 1) throw first;
  if (errors.length > 1) throw new CommandError(errors.map(explain).join('\n'), exitCodeOf(first), { cause: first });
}

/** For a command that opens one request. */
export async function reportOne(
  run: Run,
  connection: Connection,
  proposed: Proposed,
  isFollowing = textOption(run, 'wait') !== undefined,
): Promise<void> {
  throwIfAny(proposed.errors);
  const [only] = proposed.requests;
  const isRollout = run.publishing.kind === 'rollout';
  if (isRollout && only !== undefined) return watchOrDetach(run, connection, only);
  const { receipts, change, text, errors } = await resultOf(
    run,
    connection,
    proposed,
    isRollout ? !flagOption(run, 'detach') : isFollowing,
  );
  await connection.print({ ...receipts[0], change }, () => text);
  throwIfAny(errors);
}

/** For a command that opens any number of requests. */
export async function reportAll(
  run: Run,
  connection: Connection,
  proposed: Proposed,
  superseded?: readonly RequestReceipt[],
): Promise<void> {
  const isFollowing = textOption(run, 'wait') !== undefined && !run.io.interrupted.aborted;
  const { receipts, change, text, errors } = await resultOf(run, connection, proposed, isFollowing).catch((error: unknown) => {
    throwIfAny([...proposed.errors, error]);
    throw error;
  });
  const isEmpty = receipts.length + errors.length === 0;
  const skipped = skippedData(proposed.skipped);
  await connection.print({ requests: receipts, superseded, skipped, change }, () => (isEmpty ? 'No change request was opened.\n' : text));
  throwIfAny(errors);
}
