/** Tells from a change request how one attempt to publish it stands. Pure. */
import { gapsOf } from '../../../../lib/changes/gaps.ts';
import { countOf } from '../../../../lib/kernel/count-of.ts';
import type { RequestName } from '../../../../lib/client/resources/change-requests.ts';
import { EXTRA_APPROVAL_TEXT, type StepKind } from '../../../../lib/contract/change-requests.ts';
import { isCancelledByUser, phaseOf } from '../../../../lib/contract/life-cycle.ts';
import type { ChangeRequest, RequestSummary } from '../../../../lib/contract/schemas/change-requests.ts';
import { hint, requestHint } from '../../hints.ts';

export interface Attempt extends RequestName {
  /** The steps up to this one belong to earlier attempts. */
  readonly afterStep: number;
}

export interface Ending {
  readonly outcome: 'published' | 'unchanged' | 'rolled-back' | 'cancelled' | 'closed' | 'superseded' | 'edited' | 'out-of-date';
  readonly text: string;
}

const ENDING_STEPS: ReadonlySet<StepKind> = new Set(['publish', 'rollout-rollback', 'cancel-auto-publish', 'close', 'edit']);

export function nameOf({ namespace, number }: RequestName): string {
  return `${namespace} #${number}`;
}

export function watchCommand({ namespace, number }: RequestName): string {
  return hint('rollout status', namespace, number, '--watch');
}

/** The attempt that is under way or comes next. */
export function nextAttempt({ namespace, number, steps }: Pick<ChangeRequest, 'namespace' | 'number' | 'steps'>): Attempt {
  return { namespace, number, afterStep: steps.at(-1)?.step ?? 0 };
}

/** The attempt that is under way, or else the last one. */
export function latestAttempt(request: ChangeRequest): Attempt {
  const start = request.steps.findLast(({ kind }) => kind === 'auto-publish' || kind === 'rollout-start' || kind === 'publish');
  return { ...nextAttempt(request), ...(start && { afterStep: start.step - 1 }) };
}

type Step = ChangeRequest['steps'][number];

/** The rollbacks after which Confman has put the request back in the queue, because its rollout only made way for an undo. */
export function preemptionsOf({ steps }: Pick<ChangeRequest, 'steps'>): readonly Step[] {
  return steps.filter(({ cause, actor }, at) => {
    const next = steps[at + 1];
    return cause === 'preempted' && next?.kind === 'auto-publish' && next.actor.id === actor.id;
  });
}

/** The steps that end an attempt. A preemption does not, and neither does a user who then makes that rollback immediate. */
function endingSteps(request: Pick<ChangeRequest, 'steps'>): readonly Step[] {
  const preemptions = new Set(preemptionsOf(request));
  let isRequeued = false;
  return request.steps.filter((one) => {
    isRequeued = preemptions.has(one) || (isRequeued && one.kind !== 'rollout-start');
    return ENDING_STEPS.has(one.kind) && !(isRequeued && one.kind === 'rollout-rollback');
  });
}

/** Whether the latest rollout of a request is that of the attempt: neither an earlier one, nor one that somebody has started since. */
export function hasOwnRollout(request: Pick<ChangeRequest, 'steps'>, { afterStep }: Attempt): boolean {
  const start = request.steps.findLast(({ kind }) => kind === 'rollout-start')?.step;
  if (start === undefined || preemptionsOf(request).some(({ step }) => step > start)) return false;
  const [from, to] = [Math.min(start, afterStep), Math.max(start, afterStep)];
  return !endingSteps(request).some(({ step, kind }) => step > from && step <= to && kind !== 'publish');
}

/** Whether a published request has written no revision. Only the server could compare its values. */
export function isUnchanged({ changes, unchanged }: ChangeRequest): boolean {
  return unchanged ?? changes.every((one) => one.ifChanged === true && one.description === null && one.currentRevision === one.revision);
}

/** How to get past a failing health URL, as a further sentence; empty for any other wait. */
export function outageAdvice({ namespace, waiting }: RequestSummary): string {
  if (waiting?.cause !== 'unhealthy') return '';
  const undo = `If a change has made it fail, find its version with "${hint('history', namespace)}", and undo it with "${hint('revert', namespace, 'VERSION', '--when-approved')}"`;
  return `. ${undo}. For a new value, an administrator can write with --emergency REASON, unless a policy forbids that`;
}

/** Says what a request waits for that is set to be published. */
export function waitText(request: RequestSummary): string {
  const { waiting, approved, status, requirements, reviews, outOfDate } = request;
  if (waiting !== undefined) return `waits for ${waiting.text}${outageAdvice(request)}`;
  if (approved) return `waits to start. ${status}`;
  // One approval counts for every policy with the same approvers.
  const lacking = requirements.filter(({ required, given }) => given < required).toSorted((a, b) => a.required - b.required);
  const needs = new Map(
    lacking.map(({ required, given, approvers, extra }) => {
      const from = approvers === null ? '' : ` from ${approvers.join(' or ')}`;
      return [
        from,
        `${countOf(required - given, given === 0 ? 'approval' : 'more approval')}${from}${extra === true ? EXTRA_APPROVAL_TEXT : ''}`,
      ];
    }),
  );
  const hasOtherObstacle = outOfDate.length > 0 || reviews.some(({ verdict }) => verdict === 'request-changes');
  return needs.size === 0 || hasOtherObstacle ? `waits for approval. ${status}` : `waits for ${[...needs.values()].join(', and ')}.`;
}

export function publishedText(version: string | null | undefined, request: RequestSummary | undefined): string {
  return [`published, version ${version}`, ...(gapsOf(request) ?? [])].join('; ');
}

function publishedEnding(request: ChangeRequest): Ending {
  if (isUnchanged(request)) return { outcome: 'unchanged', text: 'unchanged' };
  return { outcome: 'published', text: publishedText(request.publishedVersion, request) };
}

function closedEnding({ superseded, steps }: ChangeRequest): Ending {
  if (superseded === true) return { outcome: 'superseded', text: 'superseded by a later run of apply' };
  return { outcome: 'closed', text: `closed by ${steps.findLast(({ kind }) => kind === 'close')?.actor.name}` };
}

function outOfDateEnding({ namespace, number, outOfDate }: ChangeRequest): Ending {
  const remedy = `To base it on the current entries: ${requestHint('requests update', { namespace, number })}`;
  return { outcome: 'out-of-date', text: `out of date: ${outOfDate.join(', ')} changed since. ${remedy}` };
}

/** Returns how an attempt has ended; null while it goes on. Its first ending counts, also if the request was started again since. */
export function endingOf(request: ChangeRequest, { afterStep }: Pick<Attempt, 'afterStep'>): Ending | null {
  const phase = phaseOf(request);
  const end = endingSteps(request).find(({ step }) => step > afterStep);
  if (end?.kind === 'rollout-rollback') return { outcome: 'rolled-back', text: `rolled back: ${end.text}` };
  if (end?.kind === 'edit') return { outcome: 'edited', text: `edited by ${end.actor.name}, which ends its publication` };
  if (end?.kind === 'close' || (end === undefined && phase === 'closed')) return closedEnding(request);
  if (end?.kind === 'publish' || (end === undefined && phase === 'published')) return publishedEnding(request);
  if (request.state === 'open' && request.outOfDate.length > 0) return outOfDateEnding(request);
  if (end !== undefined)
    return { outcome: 'cancelled', text: isCancelledByUser(end) ? `cancelled by ${end.actor.name}` : `cancelled: ${end.text}` };
  if (phase === 'scheduled' || phase === 'waiting' || phase === 'running' || phase === 'paused') return null;
  const command = requestHint('requests publish', request, '--when-approved');
  return { outcome: 'cancelled', text: `not set to be published. To do so: ${command}` };
}
