import type { ReactElement } from 'react';
import type { StepKind } from '../../lib/contract/change-requests.ts';
import type { ChangeRequest } from '../../lib/contract/schemas/change-requests.ts';
import { isRollbackByUser } from '../../lib/contract/stops.ts';
import { Ago } from '../ui/time.tsx';
import { cx } from '../ui/cx.ts';
import { LinkedText } from '../ui/linked-text.tsx';
import { STEP_LABELS } from './request-badge.tsx';
import { isRollbackTextByUser } from '../../lib/contract/text-v06.ts';

type Step = ChangeRequest['steps'][number];

const DOTS: Partial<Record<StepKind, string>> = {
  approve: 'bg-ok-mark',
  publish: 'bg-ok-mark',
  'request-changes': 'bg-warn-mark',
  'rollout-rollback': 'bg-warn-mark',
  comment: 'bg-accent',
};

/** Whether a user has asked for a rollback, or caused it by an edit or a write. */
export const isByUser = ({ cause, text, actor }: Step): boolean =>
  cause === undefined ? isRollbackTextByUser(text, actor.name) : isRollbackByUser(cause);

/** A comment below the change that it is about. */
export function Comment({ step: { actor, time, text } }: { readonly step: Step }): ReactElement {
  return (
    <div className="rounded-md border bg-ground px-3 py-2 text-sm break-words">
      <p className="text-xs text-ink-soft">
        <span className="font-medium text-ink">{actor.name}</span> · <Ago time={time} />
      </p>
      <p dir="auto" className="whitespace-pre-wrap">
        <LinkedText text={text} />
      </p>
    </div>
  );
}

/** Everything that has happened to a change request, oldest first. Comments on its present changes are shown next to those changes. */
export function RequestTimeline({ request: { steps, changes, iteration } }: { readonly request: ChangeRequest }): ReactElement {
  const isInlineComment = ({ kind, subject }: Step): boolean => kind === 'comment' && changes.some(({ key }) => key === subject);
  return (
    <ol aria-label="Activity" className="flex flex-col gap-3 text-sm">
      {steps.map((step) => (
        <li key={step.step} className="flex gap-3">
          <span aria-hidden className={cx('mt-1.5 size-2 shrink-0 rounded-full', DOTS[step.kind] ?? 'bg-line-strong')} />
          <div className="min-w-0 flex-1 break-words">
            <p className="text-ink-soft">
              {/* The actor of an automatic rollback is the API key of an instance. The text names the cause, which a user's resume lacks. */}
              {step.kind === 'rollout-rollback' ? (
                <span className="font-medium text-ink">Rolled back{isByUser(step) ? null : ' automatically'}</span>
              ) : step.kind === 'rollout-resume' && step.text !== '' ? (
                <span className="font-medium text-ink">Resumed automatically</span>
              ) : step.kind === 'rollout-stage' ? (
                step.reached === undefined ? (
                  step.text
                ) : (
                  `Reached ${step.reached.instances} of ${step.reached.total} instances`
                )
              ) : (
                <>
                  <span className="font-medium text-ink">{step.actor.name}</span> {STEP_LABELS[step.kind]}
                </>
              )}
              {step.kind === 'rollout-start' && iteration > 1 ? ` of iteration ${step.iteration}` : null}
              {step.subject === null ? null : (
                <>
                  {' '}
                  · <span className="font-mono text-xs text-ink">{step.subject}</span>
                </>
              )}{' '}
              · <Ago time={step.time} />
            </p>
            {step.text === '' || step.kind === 'rollout-stage' || isInlineComment(step) ? null : (
              <p dir="auto" className="mt-1 rounded-md border bg-ground px-3 py-2 whitespace-pre-wrap">
                <LinkedText text={step.text} />
              </p>
            )}
          </div>
        </li>
      ))}
    </ol>
  );
}
