import { Check } from 'lucide-react';
import type { ReactElement, ReactNode } from 'react';
import { cx } from './cx.ts';

/** The state of a step as text for screen readers. */
const STATE_LABELS = { done: 'done', now: 'now', stuck: 'now', later: 'to come' } as const;

/** State of a step. `stuck` is the current step if it does not continue by itself. */
export type StepState = 'done' | 'now' | 'stuck' | 'later';

/** An item in a list of steps, which shows whether the step is done or current. */
export function Step({ state, children }: { readonly state: StepState; readonly children: ReactNode }): ReactElement {
  return (
    <li className={cx('flex items-start gap-2', state === 'later' && 'text-ink-faint', state === 'stuck' && 'text-warn')}>
      <span
        aria-hidden
        className={cx(
          'mt-0.5 flex size-4 shrink-0 items-center justify-center rounded-full border',
          state === 'done' && 'border-ok bg-ok text-surface',
          state === 'now' && 'border-2 border-accent motion-safe:animate-pulse',
          state === 'stuck' && 'border-2 border-warn',
          state === 'later' && 'border-line-strong',
        )}
      >
        {state === 'done' ? <Check className="size-3" strokeWidth={3} /> : null}
      </span>
      <span className={cx((state === 'now' || state === 'stuck') && 'font-medium')}>
        {children}
        <span className="sr-only">, {STATE_LABELS[state]}</span>
      </span>
    </li>
  );
}
