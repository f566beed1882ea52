import type { ReactElement } from 'react';
import type { StepKind } from '../../lib/contract/change-requests.ts';
import type { ChangeRequest } from '../../lib/contract/schemas/change-requests.ts';
import { Ago } from '../ui/time.tsx';
import { cx } from '../ui/cx.ts';
import { STEP_LABELS } from './strings.ts';

const DOTS: Partial<Record<StepKind, string>> = {
  approve: 'bg-ok-mark',
  publish: 'bg-ok-mark',
  'request-changes': 'bg-bad-mark',
  comment: 'bg-accent',
};

/** Everything that has happened to a change request, oldest first. */
export function RequestTimeline({ steps }: Pick<ChangeRequest, 'steps'>): ReactElement {
  return (
    <ol aria-label="Activity" className="flex flex-col gap-3 text-sm">
      {steps.map((step) => (
        <li key={step.step} className="flex gap-3">
          <span aria-hidden className={cx('mt-1.5 size-2 shrink-0 rounded-full', DOTS[step.kind] ?? 'bg-line-strong')} />
          <div className="min-w-0 flex-1 break-words">
            <p className="text-ink-soft">
              <span className="font-medium text-ink">{step.actor.name}</span> {STEP_LABELS[step.kind]}
              {step.subject === null ? null : (
                <>
                  {' '}
                  · <span className="font-mono text-xs text-ink">{step.subject}</span>
                </>
              )}{' '}
              · <Ago time={step.time} />
            </p>
            {step.text === '' ? null : <p className="mt-1 rounded-md border bg-ground px-3 py-2 whitespace-pre-wrap">{step.text}</p>}
          </div>
        </li>
      ))}
    </ol>
  );
}
