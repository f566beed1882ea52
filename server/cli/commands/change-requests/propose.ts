/** Sends the changes of a writing command as change requests: `--when-approved`, `--wait`, `--propose`, `--rollout` and `--emergency`. */
import { ConfmanError, isConfmanError } from '../../../../lib/client/errors.ts';
import { isUnderWay } from '../../../../lib/contract/life-cycle.ts';
import { isActive } from '../../../../lib/contract/rollouts.ts';
import type { RequestReceipt, RequestSummary } from '../../../../lib/contract/schemas/change-requests.ts';
import type { BatchOperation } from '../../../../lib/contract/schemas/entries.ts';
import type { RolloutPlan } from '../../../../lib/contract/schemas/rollouts.ts';
import { ChangeExecutor, type DoneStep } from '../../../../lib/changes/executor.ts';
import { type UndoFacts, undoFactsOf } from '../../../../lib/changes/rollout-text.ts';
import type { UndoPlan } from '../../../../lib/contract/schemas/undo.ts';
import type { NamespaceChange } from '../../../../lib/changes/steps.ts';
import { isRefusal, needsRequest, refusalsIn } from '../../../../lib/changes/validate-batches.ts';
import { confirmOption, flagOption, textOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import { CommandError, EXIT, UsageError, exitCodeOf, explain } from '../../exit.ts';
import type { Run } from '../../declaration.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import { isProposing } from './proposing.ts';
import { type Proposed, type ProposedRequest, reportAll, reportOne } from './report.ts';
import type { Skipped } from '../../plan/skipped.ts';
import { skippedError } from '../../plan/stops.ts';
import type { ReusedRequest, SupersedeResult } from './supersede.ts';
import type { OpenedRequest } from '../../../../lib/changes/proposal.ts';
import type { RequestName } from '../../../../lib/client/resources/change-requests.ts';
import { covers } from '../../../../lib/contract/scope.ts';
import { APPLY_SOURCE } from '../../../../lib/contract/stops.ts';
import { dependenciesOf } from '../../../../lib/contract/text-v06.ts';
import { joinTruncated } from '../../../../lib/kernel/truncate.ts';
import { absentOf, reportNewInRequest } from '../../new-namespace.ts';
import { dryRunPreview } from '../../plan/dry-run.ts';
import type { Plan } from '../../plan/plan.ts';
import { type Batches, type Changes, batchesFor, requireOneBatch } from '../../plan/batches.ts';
import { hint, requestHint } from '../../hints.ts';
import { type Publishing, emergencyReason, isWhenApproved } from '../../publishing.ts';

interface ProposeOptions {
  /** What `apply` has done with the requests of its earlier runs. */
  readonly earlier?: Omit<SupersedeResult, 'overtaken'>;
  readonly plan?: Plan;
  /** The server's plan, if the changes are an undo. */
  readonly undo?: UndoPlan;
  /** Where `apply` proposes nothing, because of stops. */
  readonly skipped?: Skipped | undefined;
  /** Used without `--message`. */
  readonly title?: string | undefined;
}

const NAMED_MAX = 5;
/** Refusals of a start that end without a change of the request. */
const CURABLE: ReadonlySet<string> = new Set(['no-instances', 'health-check-required', 'unhealthy', 'rollout-in-progress']);

/** Whether a request from an earlier run is already being published in the way that this run specifies. */
function needsNoPublication({ kind }: Publishing, { whenApproved, rollout }: RequestSummary): boolean {
  return kind !== 'emergency' && (isActive(rollout?.state) || (whenApproved !== null && kind !== 'rollout'));
}

/** Opens a request for each batch of each namespace, as the options of the command specify. A refusal stops only what depends on it. */
async function openRequests(
  run: Run,
  connection: Connection,
  changes: Changes,
  { earlier, plan, undo, skipped, title }: ProposeOptions,
): Promise<Proposed> {
  const rollout = await rolloutPlanOf(run);
  const { publishing } = run;
  const [emergency, whenApproved] = [emergencyReason(publishing), isWhenApproved(publishing)];
  // A user may stop a key after the plan, also while this run's request waits.
  const unlessStopped = skipped !== undefined || undefined;
  const publication = emergency !== undefined || whenApproved ? { emergency, whenApproved, rollout, unlessStopped } : undefined;
  // Dependencies that --message states become fields here, and later edits of the text change nothing.
  const dependsOn = dependenciesOf(textOption(run, 'message') ?? '');
  const keptIn = groupBy(earlier?.kept ?? [], ({ request }) => request.namespace);
  const namespaces = changes.map(([namespace, operations]): NamespaceChange => {
    const kept = keptIn.get(namespace) ?? [];
    const reused = kept.map((one) => ({
      existing: one.receipt,
      publication: needsNoPublication(publishing, one.request) ? undefined : publication,
    }));
    return {
      namespace,
      operations,
      confirm: confirmOption(run, namespace),
      isProposed: true,
      request: {
        origin: earlier === undefined ? 'manual' : 'apply',
        publishMode: rollout && 'gradual',
        firstPart: kept[0]?.request.part?.index,
        publication,
        reused,
        dependsOn,
      },
    };
  });
  const undoneIn = groupBy(undo?.edits ?? [], ({ namespace }) => namespace);
  for (const [namespace] of changes) await announceRollout(run, connection, namespace, undoFactsOf(undoneIn.get(namespace) ?? []));
  const mayBeNew = changes.filter(
    ([, operations]) => operations.length > 0 && operations.every((one) => one.op === 'put' && one.ifMatch === undefined),
  );
  const absent = await absentOf(
    run,
    connection,
    mayBeNew.map(([namespace]) => namespace),
  );
  const requests: ProposedRequest[] = [];
  const errors: unknown[] = [];
  const unreached = new Set(changes.flatMap(([namespace, { length }]) => (length === 0 ? [] : namespace)));
  const afterStep = async ({ namespace, request, proposal }: DoneStep): Promise<void> => {
    if (request === undefined) return;
    const { receipt, failure } = request;
    const kept = keptIn.get(namespace)?.find((one) => one.receipt.number === receipt.number);
    const isFirst = unreached.delete(namespace);
    if (isFirst && failure === undefined && absent.has(namespace)) await reportNewInRequest(run, receipt);
    requests.push(proposedRequest(request, proposal, kept));
    if (failure === undefined) return;
    if (!isRefusal(failure.cause)) throw unpublishedError(publishing, receipt, failure.cause);
    // The next run of `apply` takes up its request. Any other would stay behind, and be out of date soon.
    const isStopped = isConfmanError(failure.cause, 'value-stopped');
    const isOutrun = earlier === undefined && isConfmanError(failure.cause, 'key-queued');
    const isClosed = kept === undefined && (await closeRefused(publishing, connection, receipt, isOutrun));
    if (isClosed) requests.pop();
    if (isStopped)
      errors.push(new CommandError(`${namespace} was left alone: ${explain(failure.cause)}`, EXIT.rolledBack, { cause: failure.cause }));
    else errors.push(isClosed ? failure.cause : unpublishedError(publishing, receipt, failure.cause));
  };
  try {
    await new ChangeExecutor(connection.client, earlier === undefined ? 'cli' : APPLY_SOURCE, connection.capabilities).run(
      { namespaces, after: plan?.after, message: textOption(run, 'message')?.trim() || title },
      {
        write: connection.write,
        afterStep,
        onUnopened: ({ namespace }, refusal) => {
          unreached.delete(namespace);
          errors.push(changes.length === 1 ? refusal : new CommandError(`${namespace}: ${explain(refusal)}`, exitCodeOf(refusal)));
        },
        // A request that is only refused for now stays open, and those that rely on it wait for it.
        endsNamespace: ({ request }) => request?.failure !== undefined && publishing.kind !== 'scheduled',
      },
    );
  } catch (error) {
    return { requests, errors: [...errors, error] };
  }
  const names = joinTruncated([...unreached], NAMED_MAX);
  if (unreached.size > 0) errors.push(new CommandError(`not proposed, because they depend on what was refused: ${names}`));
  return { requests, errors };
}

function proposedRequest(
  { receipt, change, requiresRollout, failure }: Omit<OpenedRequest, 'replayed'>,
  { part, dependsOn = [] }: DoneStep['proposal'] = {},
  kept?: ReusedRequest,
): ProposedRequest {
  const { namespace, number } = receipt;
  const isKeptUnderWay = kept !== undefined && isUnderWay(kept.request);
  return {
    receipt: {
      ...receipt,
      ...(kept && { kept: true }),
      ...((requiresRollout ?? (isKeptUnderWay && kept.request.requiresRollout)) === true && { requiresRollout: true }),
      ...(part && { part: { index: part.index, count: part.count } }),
      ...(dependsOn.length > 0 && { waitsFor: dependsOn }),
    },
    attempt: kept?.attempt ?? { namespace, number, afterStep: 0 },
    change: kept?.change ?? change,
    needs: [...dependsOn, ...(part?.follows === undefined ? [] : [{ namespace, number: part.follows }])],
    isRefused: failure !== undefined,
  };
}

/** Every attempt opens a request of its own, so those whose rollout or emergency was refused would only pile up. @returns whether it did */
async function closeRefused(
  { kind }: Publishing,
  { client, write }: Connection,
  request: RequestName,
  isUseless = false,
): Promise<boolean> {
  if (!isUseless && kind !== 'rollout' && kind !== 'emergency') return false;
  return (await client.changeRequests.close(request, {}, write).catch(() => null)) !== null;
}

function unpublishedError({ kind }: Publishing, receipt: RequestReceipt, cause: unknown): CommandError {
  const { namespace, number } = receipt;
  const when = isConfmanError(cause, 'unhealthy') ? ' once the health URL passes' : '';
  const retry = `; to try again${when}: ${requestHint('requests publish', receipt, '--when-approved')}`;
  const next = `change request ${number} was opened: see ${hint('requests show', namespace, number)}`;
  const isCurable = isConfmanError(cause) && CURABLE.has(cause.code) && kind !== 'rollout';
  return new CommandError(`${explain(cause)}\n${next}${isCurable ? retry : ''}`, exitCodeOf(cause), { cause });
}

/** Refuses `--emergency` before a request is opened that the caller could not publish. */
export async function requireEmergencyRole(
  publishing: Publishing,
  { client, write }: Connection,
  namespaces: readonly string[],
): Promise<void> {
  const reason = emergencyReason(publishing);
  if (reason?.trim() === '') throw new UsageError('--emergency needs a reason');
  if (reason === undefined || namespaces.length === 0) return;
  const { grants } = (await client.signIn.whoAmI({ ...write, consistency: 'linearizable' })).data;
  const denied = namespaces.filter((namespace) => !grants.some(({ role, scope }) => role === 'admin' && covers(scope, namespace)));
  if (denied.length === 0) return;
  const text = `--emergency needs the role admin in ${joinTruncated(denied, NAMED_MAX)}, so no change request was opened`;
  throw new CommandError(`${text}: use --when-approved instead (forbidden)`, EXIT.denied);
}

async function rolloutPlanOf(run: Run): Promise<RolloutPlan | undefined> {
  return run.publishing.kind === 'rollout' ? (await import('../rollouts/plan.ts')).planOf(run) : undefined;
}

/** With `--rollout`, says which readers it would protect. */
async function announceRollout(run: Run, connection: Connection, namespace: string, undo?: UndoFacts): Promise<void> {
  if ((await rolloutPlanOf(run)) !== undefined)
    await (await import('../rollouts/coverage.ts')).printCoverage(run, connection, namespace, undo);
}

/** Opens one request and prints it. With `--dry-run` it is only validated. */
export async function propose(
  run: Run,
  connection: Connection,
  namespace: string,
  operations: readonly BatchOperation[],
  options: Pick<ProposeOptions, 'title'> = {},
): Promise<void> {
  const { client, write, print } = connection;
  // Refuses a cluster that is too old, although the command may be a plain one such as `put`.
  await connection.capabilities();
  await requireOneBatch(connection, namespace, operations);
  await requireEmergencyRole(run.publishing, connection, [namespace]);
  if (!flagOption(run, 'dryRun'))
    return reportOne(run, connection, await openRequests(run, connection, [[namespace, operations]], options));
  await awaitDryRun(run, client.config.dryRunBatch(namespace, { operations: [...operations] }, write));
  await announceRollout(run, connection, namespace);
  const { data, text } = await dryRunPreview(connection, namespace, operations);
  return print({ dryRun: true, namespace, ...data, change: null }, () => `${namespace}: a change request would be opened\n${text}`);
}

/** Awaits a dry run. A required review or rollout is no error for a command that proposes its changes. */
export async function awaitDryRun(run: Run, dryRun: Promise<unknown>): Promise<void> {
  await dryRun.catch((error: unknown) => {
    if (!isConfmanError(error)) throw error;
    const other = refusalsIn(error, []).find((refusal) => !needsRequest(refusal));
    if (other === undefined && isProposing(run)) return;
    const main = other === undefined || other.error.code === error.code ? error : other.error;
    const refusals = error.problem?.refusals?.filter((one) => !isProposing(run) || !needsRequest({ error: one }));
    const { code, message, status, problem } = main;
    throw refusals === undefined || !problem ? main : new ConfmanError(code, message, { status, problem: { ...problem, refusals } });
  });
}

/** Divides changes into the batches of their requests. @throws if they cannot be proposed with the given options */
export async function batchesOf(run: Run, connection: Connection, changes: Changes): Promise<ReadonlyMap<string, Batches>> {
  await requireEmergencyRole(
    run.publishing,
    connection,
    changes.map(([namespace]) => namespace),
  );
  const batches = new Map<string, Batches>();
  for (const [namespace, operations] of changes) batches.set(namespace, await batchesFor(connection, operations));
  const { length } = [...batches.values()].flat();
  if (length > 0 && (await rolloutPlanOf(run)) !== undefined && length !== 1)
    throw new UsageError(
      `a rollout takes one batch in one namespace, but these changes need ${length}: --when-approved starts the rollouts that policies require; for others, use --propose, then run ${hint('rollout start NAMESPACE NUMBER')} for each request`,
    );
  return batches;
}

/** Proposes changes, and prints the requests. Those that were opened are printed even if a later one fails. */
export async function proposeAll(run: Run, connection: Connection, changes: Changes, options: ProposeOptions = {}): Promise<void> {
  await batchesOf(run, connection, changes);
  const { skipped, earlier } = options;
  const rest = changes.filter(([namespace]) => skipped?.namespaces.has(namespace) !== true);
  const opened = await openRequests(run, connection, rest, options);
  const stopped = skipped && skippedError(skipped);
  const proposed = stopped ? { ...opened, skipped, errors: [stopped, ...opened.errors] } : opened;
  const isOneRollout = run.publishing.kind === 'rollout' && proposed.requests.length + proposed.errors.length > 0;
  return isOneRollout ? reportOne(run, connection, proposed) : reportAll(run, connection, proposed, earlier?.superseded);
}
