/** Starts and controls rollouts, and takes the reports of instances. */
import type { Failure } from '../../../lib/contract/instances.ts';
import {
  type FinalStatus,
  type LiveStatus,
  type NotTestedReason,
  type Plan,
  type RejectionReason,
  type Wait,
  completePlan,
  hasMetricsOf,
  isActive,
  isSamePlan,
  REPORT_MS,
} from '../../../lib/contract/rollouts.ts';
import type { RequestPublication } from '../../../lib/contract/schemas/change-requests.ts';
import type { RolloutControl, RolloutPreview } from '../../../lib/contract/schemas/rollouts.ts';
import { historyOf } from '../../consistency/token-check.ts';
import type { InstanceRow, PublishBody, RequestHead, RequestRow, StepBody, RolloutStep } from '../../state/types.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import type { ReadResult, WriteCall } from '../../services/call.ts';
import type { RequestName } from '../change-requests/errors.ts';
import { findRequest } from '../change-requests/read.ts';
import { type SubmitResult, publishBody, stepBody, submit } from '../change-requests/submit.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace } from '../../services/guards.ts';
import { failingMetrics } from './undo-shortcuts.ts';
import { hasServices } from './tally.ts';
import { checkHealth } from './health.ts';
import type { Census } from './instances.ts';
import { isNew } from './new-namespaces.ts';
import { isSelected } from './selections.ts';
import { previewRollout, requireInstances, withServices } from './preview.ts';
import { toPlan } from './status.ts';
import type { RolloutServices } from './runtime.ts';
import type { StagedPublisher } from '../change-requests/staged-publisher.ts';
import type { MonotonicMs } from '../../clock/clock.ts';
import { type Report, isFailedCheck } from './observation.ts';
import { findOverloaded } from './overload.ts';
import { withStopCondition } from '../change-requests/comparisons.ts';
import { isSettled } from '../change-requests/conflicts.ts';
import { Approvals } from '../change-requests/approvals.ts';
import { RolloutQueue, isRepair } from '../change-requests/queue.ts';
import { WaitError } from '../change-requests/waits.ts';
import { consumerMinimums } from './consumers.ts';
import { callForAttempt } from '../../services/write/attempts.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import { PROBLEMS } from '../../../lib/contract/problems.ts';
import { type Sentence, cliCommand, sentence } from '../../../lib/contract/sentence.ts';

const START_ATTEMPTS_MAX = 5;
/** After this time without a report, an instance has skipped one. */
const OVERDUE_MS = REPORT_MS * 1.5;
const isOverdue = (report: Report | undefined, nowMs: MonotonicMs): boolean => report === undefined || nowMs - report.atMs > OVERDUE_MS;

type Verdict = Omit<Extract<RolloutStep, { kind: 'rollout-report' }>, 'kind' | 'id' | 'instance'>;

/**
 * Evaluates an instance that shuts down with a candidate by its last report. Leaving is no evidence that the candidate works.
 *
 * @param isComplete whether every node has sent its reports, and no later one can have been shed
 */
function evaluateDeparture({ checked }: InstanceRow, lastReport: Report | undefined, nowMs: MonotonicMs, isComplete: boolean): Verdict {
  const rejected = { status: 'rejected', reason: 'unhealthy', healthy: false } as const;
  if (isFailedCheck(lastReport?.failure)) return { ...rejected, failure: lastReport?.failure };
  // A client that declares nothing names no failing check either. It skips its reports instead.
  const hasSkipped = checked === undefined && lastReport?.status === 'accepted' && isComplete && isOverdue(lastReport, nowMs);
  return hasSkipped ? rejected : { status: 'left', reason: null };
}

export function stagedPublisher(services: RolloutServices): StagedPublisher {
  return {
    // The plan of a policy, or the stored one of a request, may lack `maxUnavailable`.
    startBody: async (call, request, iteration, plan) => startBody(services, call, request, iteration, withServices(plan)),
    reasonToSkip: async (call, request) =>
      reasonToSkip(services, call, request, await services.instances.census(call, { namespace: request.namespace, id: null })),
    watchOutage: async (call, namespace) => services.outages.poll(call, namespace),
    isDown: (namespace) => services.outages.areAllDown(namespace),
    start: async (...args) => afterReturns(startRollout, services, ...args),
    dryRun: async (...args) => afterReturns(dryRunRollout, services, ...args),
  };
}

/**
 * Callers expect that they can start a rollout right after a rollback. So a start that lacks only the return of instances is queued, and
 * so is an undo, for which the leader makes way.
 */
async function afterReturns<T>(
  attempt: (services: RolloutServices, call: WriteCall, name: RequestName, publication: RequestPublication) => Promise<T>,
  ...[services, call, name, publication]: Parameters<typeof attempt>
): Promise<T> {
  return attempt(services, call, name, publication).catch(async (error: unknown) => {
    if (!(error instanceof WaitError) || publication.whenApproved === true) throw error;
    const { data } = await findRequest(services, linearizable(call), name, 'head');
    if (data.whenApproved !== null || (error.wait.kind !== 'returning' && !isRepair(services, data))) throw error;
    return attempt(services, call, name, { ...publication, whenApproved: true });
  });
}

async function reasonToSkip(
  services: RolloutServices,
  call: WriteCall,
  request: RequestRow,
  census: Census,
): Promise<NotTestedReason | undefined> {
  if (request.state !== 'open') return undefined;
  if (isRepair(services, request) && services.outages.areAllDown(request.namespace)) return 'down';
  return (await isNew(services, linearizable(call), request.namespace, census)) ? 'new-namespace' : undefined;
}

function unhealthyError(services: RolloutServices, request: RequestRow, healthError: string): WaitError {
  const { namespace } = request;
  const undo = sentence`If a change has caused that, find its version with "${cliCommand(`history ${namespace}`)}", and undo it with "${cliCommand(`revert ${namespace} VERSION --when-approved`)}", which needs no healthy service`;
  const emergency = services.rules.review(namespace, request.keys).emergency
    ? '. For a new value, an administrator can write with --emergency REASON'
    : '';
  const detail = sentence`the health URL fails before the rollout has started: ${healthError}. ${undo}${emergency}`;
  return new WaitError('unhealthy', detail, { cause: 'unhealthy', namespace, number: null });
}

/**
 * Returns the command that starts a rollout now, or that publishes the request if a rollout has nothing to protect.
 * @throws ServiceError if the request could not be published, or it is no undo, and required instances are missing or the health URL already fails
 */
async function startBody(
  services: RolloutServices,
  call: WriteCall,
  request: RequestRow,
  iteration: number,
  plan: Plan,
): Promise<StepBody | PublishBody> {
  const { namespace, keys } = request;
  const census = await services.instances.census(call, { namespace, id: null });
  const notTested = await reasonToSkip(services, call, request, census);
  if (notTested !== undefined) return { ...publishBody(services, request, iteration, null), notTested };
  const step = { kind: 'rollout-start', plan, history: historyOf(services.engine, CLUSTER_GROUP), approvals: [] } as const;
  const body = stepBody(request, iteration, step);
  await services.checkWrite(services, call, { namespace, body, attempt: 1, right: 'open' });
  const { connected } = census;
  if (!isRepair(services, request))
    requireInstances(services, call, request, plan, {
      connected,
      minimums: await consumerMinimums(services, call, { namespace, keys }, connected),
    });
  const isUndo = request.isUndo === true;
  const [healthError, metrics] = await Promise.all([
    plan.healthUrl === undefined ? null : checkHealth(services, plan.healthUrl, call.disconnectSignal()),
    isUndo ? failingMetrics(services, plan, connected) : [],
  ]);
  if (healthError !== null && !isUndo) throw unhealthyError(services, request, healthError);
  if (healthError === null && metrics.length === 0) return body;
  return stepBody(request, iteration, { ...step, excused: { healthUrl: healthError !== null, metrics } });
}

/** Returns the command that starts a rollout if nothing goes before it, and otherwise the one that schedules it. */
async function scheduleOrStart(
  services: RolloutServices,
  call: WriteCall,
  request: RequestRow,
  iteration: number,
  plan: Plan,
): Promise<StepBody | PublishBody> {
  const schedule = (wait?: Wait): StepBody => stepBody(request, iteration, { kind: 'auto-publish', text: '', plan, wait });
  // The leader publishes a request without a rollout if its entries are as proposed already.
  if (isSettled(services, request) || (await new Approvals(services).mustWait(linearizable(call), request))) return schedule();
  const wait = await new RolloutQueue(services, call, request.namespace).waitOf(request);
  if (wait !== null) return schedule(wait);
  return startBody(services, call, request, iteration, plan).catch((error: unknown) => {
    // A request that is scheduled already would start later, so a refusal would not be true.
    if (error instanceof WaitError && request.whenApproved !== null) return schedule(error.wait);
    throw error;
  });
}

async function prepareStart(
  services: RolloutServices,
  call: WriteCall,
  name: RequestName,
  publication: RequestPublication,
): Promise<{ readonly body: StepBody | PublishBody; readonly plan: Plan }> {
  const { iteration, whenApproved, rollout = {} } = publication;
  requireNamespace(call.principal, 'write', name.namespace);
  const { data } = await findRequest(services, linearizable(call), name, 'head');
  const base = services.rules.rollout(name.namespace, data.keys).plan;
  if (!hasMetricsOf(base, rollout))
    throw new ServiceError('invalid-body', 'a rollout has no metrics of its own: an administrator sets rollout.metrics in the policy');
  const plan = withServices(completePlan(rollout, base));
  const isScheduling = whenApproved === true && !isActive(data.rollout?.state);
  const body = await (isScheduling ? scheduleOrStart : startBody)(services, call, data, iteration, plan);
  return { plan, body: withStopCondition(body, publication) };
}

/** `whenApproved` asks for an outcome, so it also succeeds if that rollout is under way or has published the request. */
async function startRollout(
  services: RolloutServices,
  call: WriteCall,
  name: RequestName,
  publication: RequestPublication,
): ReturnType<StagedPublisher['start']> {
  requireNamespace(call.principal, 'write', name.namespace);
  for (let attempt = 1; ; attempt++) {
    try {
      return await submit(services, callForAttempt(call, attempt), (await prepareStart(services, call, name, publication)).body, 'write');
    } catch (error) {
      if (publication.whenApproved !== true || !(error instanceof ServiceError) || PROBLEMS[error.code].status !== 409) throw error;
      const { data, ...read } = await findRequest(services, linearizable(call), name, 'head');
      const { rollout, iteration, state } = data;
      const isPublishedUntested = data.published?.notTested !== undefined && iteration === publication.iteration;
      if (isPublishedUntested) return { ...read, data: { ...name, iteration, state, version: formatVersion(read.group, read.applied) } };
      if (rollout === undefined || rollout.state === 'rolled-back') {
        // Another rollout has started in the meantime, so the next attempt waits for it.
        const hasLostTurn = error.code === 'rollout-in-progress' || error.code === 'request-limit';
        if (hasLostTurn && attempt < START_ATTEMPTS_MAX) continue;
        throw error;
      }
      if (iteration !== publication.iteration || !isSamePlan(completePlan(publication.rollout ?? {}, rollout.plan), rollout.plan))
        throw error;
      return { ...read, data: { ...name, iteration, state, version: formatVersion(read.group, read.applied) } };
    }
  }
}

async function dryRunRollout(
  services: RolloutServices,
  call: WriteCall,
  name: RequestName,
  publication: RequestPublication,
): Promise<ReadResult<RolloutPreview>> {
  const { namespace } = name;
  if (publication.rollout === undefined) throw new ServiceError('invalid-parameter', 'dryRun needs "rollout" in the body');
  const { body, plan } = await prepareStart(services, call, name, publication);
  await services.checkWrite(services, call, { namespace, body, attempt: 1, right: 'write' });
  const read = await previewRollout(services, linearizable(call), namespace);
  const { latest } = read.data;
  if (isActive(latest?.state) && body.type === 'step-change' && body.step.kind === 'rollout-start')
    throw new ServiceError('rollout-in-progress', `change request ${latest?.number} is being rolled out in ${namespace}`, {}, { read });
  return { ...read, data: { ...read.data, plan: toPlan(plan) } };
}

/** Says what to do instead of controlling a rollout that has ended. */
function endedRolloutAdvice({ namespace, number, state, rollout }: RequestHead): Sentence {
  if (state === 'published')
    return sentence`it is published, and "${cliCommand(`revert ${namespace} --request ${number}`)}" or Revert in the console undoes it`;
  if (isActive(rollout?.state)) return sentence`another has started, which "${cliCommand(`rollout status ${namespace}`)}" shows`;
  const retryHint = state === 'open' ? sentence`, and "${cliCommand(`rollout start ${namespace} ${number}`)}" tries again` : '';
  return sentence`it was rolled back${retryHint}`;
}

export async function controlRollout(
  services: RolloutServices,
  call: WriteCall,
  name: RequestName,
  { id, action, emergency, immediate = false }: RolloutControl,
): SubmitResult {
  const right = emergency === undefined ? 'write' : 'admin';
  requireNamespace(call.principal, right, name.namespace);
  const read = async () => (await findRequest(services, linearizable(call), name, 'head')).data;
  const { iteration, rollout } = await read();
  if (action === 'publish') {
    const body = { ...publishBody(services, name, iteration, null), rollout: { id, sequence: rollout?.sequence ?? 0 } };
    // Deletions were confirmed when the rollout started.
    return submit(services, { ...call, write: { ...call.write, confirmed: name.namespace } }, body, right);
  }
  // A rollout without services never paces its rollback, so it needs no flag.
  const isForced = immediate && rollout !== undefined && hasServices(rollout.plan);
  const step = {
    kind: 'rollout-control',
    id,
    sequence: null,
    action,
    cause: 'manual',
    text: `requested by ${call.principal.name}${immediate ? ', for all instances at once' : ''}`,
    blamed: [],
    ...(isForced ? { immediate } : {}),
  } as const;
  // The validation of an advance holds only for one state of the rollout.
  const advance = { ...step, sequence: rollout?.sequence ?? 0, text: emergency === undefined ? '' : `emergency: ${emergency}` };
  try {
    return await submit(services, call, stepBody(name, iteration, action === 'advance' ? advance : step), right);
  } catch (error) {
    // The state machine's own text is stored, so it cannot change.
    if (error instanceof ServiceError && error.code === 'rollout-ended' && rollout !== undefined)
      throw error.followedBy(sentence`: ${endedRolloutAdvice(await read())}`);
    throw error;
  }
}

export interface InstanceReport {
  readonly namespace: string;
  readonly id: string;
  readonly instance: string;
  readonly status: LiveStatus | FinalStatus;
  readonly reason: RejectionReason | null;
  readonly failure?: Failure | undefined;
  /** With `left`: the instance says that it works with the candidate. */
  readonly hasAccepted?: boolean;
}

async function verdictOnLeaving(
  { engine, instances, sources }: RolloutServices,
  call: WriteCall,
  { namespace, id, instance, hasAccepted }: InstanceReport,
  row: InstanceRow,
): Promise<Verdict> {
  const localReport = instances.reportOf(namespace, id, instance);
  const nowMs = sources.monotonicMs();
  if (hasAccepted === true) return evaluateDeparture(row, { status: 'accepted', atMs: nowMs }, nowMs, true);
  if (!isOverdue(localReport, nowMs)) return evaluateDeparture(row, localReport, nowMs, true);
  const { reports, missing } = await instances.census(call, { namespace, id, instance });
  const report = reports.get(instance);
  const mayBeShed = isOverdue(report, nowMs) && (await findOverloaded(engine)).length > 0;
  return evaluateDeparture(row, report, nowMs, missing.length === 0 && !mayBeShed);
}

export async function reportRollout(services: RolloutServices, call: WriteCall, report: InstanceReport): Promise<void> {
  const { engine, map, remote, selections, instances } = services;
  const { namespace, id, instance, status, reason, failure } = report;
  const isCutOff = [CLUSTER_GROUP, map.groupOf(namespace)].some((group) => remote.isHere(group) && engine.view(group).cutOff);
  // A read replica also counts as cut off while it only applies nothing. A rejection must not wait for that.
  if (isCutOff && status !== 'applying' && status !== 'accepted') await services.lag.forwardIfBehind(call);
  let selection = isCutOff ? null : await selections.current(namespace);
  // This node may be behind the one that has sent the candidate.
  if (!isCutOff && (selection?.rollout?.head.id !== id || !selection.rollout.instances.has(instance)))
    selection = await selections.latest(namespace);
  if (selection === null)
    throw new ServiceError('node-not-ready', 'this node has no contact with its leader or log store: report to another one', {
      retryAfterMs: 500,
    });
  const { rollout } = selection;
  const row = rollout?.instances.get(instance);
  if (row === undefined || !isSelected(rollout, instance) || rollout.head.id !== id)
    throw new ServiceError('not-selected', 'this instance is not selected by a rollout in progress');
  if (status === 'applying' || status === 'accepted') {
    instances.report(namespace, id, instance, status, failure);
    return;
  }
  const verdict =
    status === 'left' && failure === undefined ? await verdictOnLeaving(services, call, report, row) : { status, reason, failure };
  const storableVerdict = hasServices(rollout.head.plan) ? verdict : { status: verdict.status, reason: verdict.reason };
  const step = { kind: 'rollout-report', id, instance, ...storableVerdict } as const;
  await submit(services, call, stepBody({ namespace, number: rollout.number }, rollout.iteration, step), 'read');
}
