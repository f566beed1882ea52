/** Tells from a change request how one attempt to publish it stands. Pure. */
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

/** Whether a published request has written no revision. Only the server could compare its values. */
export function isUnchanged({ changes, unchanged }: ChangeRequest): boolean {
  return unchanged ?? changes.every((one) => one.ifChanged === true && one.description === null && one.currentRevision === one.revision);
}

/** Says what a request waits for that is set to be published. */
export function waitText({ waiting, approved, status, requirements, reviews, outOfDate }: RequestSummary): string {
  if (waiting !== undefined) return `waits for ${waiting.text}`;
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

function publishedEnding(request: ChangeRequest): Ending {
  if (isUnchanged(request)) return { outcome: 'unchanged', text: 'unchanged' };
  return { outcome: 'published', text: [`published, version ${request.publishedVersion}`, ...(request.rollout?.gaps ?? [])].join('; ') };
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
  const end = request.steps.find(({ step, kind }) => step > afterStep && ENDING_STEPS.has(kind));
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
