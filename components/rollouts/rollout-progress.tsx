import type { ReactElement } from 'react';
import { effectiveStages, instanceStatus, serviceProgress } from '../../lib/changes/rollout-text.ts';
import { countOf } from '../../lib/kernel/count-of.ts';
import { failureText } from '../../lib/contract/instances.ts';
import { isActive } from '../../lib/contract/rollouts.ts';
import type { Rollout } from '../../lib/contract/schemas/rollouts.ts';
import { Badge, type Tone } from '../ui/badge.tsx';
import { cx } from '../ui/cx.ts';

const REASON_LABELS = { invalid: 'invalid value', exited: 'exited', 'command-failed': 'command failed', unhealthy: 'unhealthy' } as const;

const TONES: Partial<Record<string, Tone>> = { applying: 'accent', accepted: 'ok', silent: 'bad', rejected: 'bad', 'timed out': 'bad' };
const STATE_COLOURS = { running: 'bg-accent', paused: 'bg-warn-mark', published: 'bg-ok-mark', 'rolled-back': 'bg-line-strong' } as const;

/** A bar for each stage that adds an instance, which fills as they accept. */
export function RolloutStages({ rollout }: { readonly rollout: Rollout }): ReactElement {
  const { state, total } = rollout;
  return (
    <ol aria-label="Progress" className="grid grid-cols-[repeat(auto-fit,minmax(7rem,1fr))] gap-3 text-xs empty:hidden">
      {effectiveStages(rollout).map(({ stage, reach, pending, selected, accepted }) => (
        <li key={stage} aria-current={stage === rollout.stage ? 'step' : undefined} className="flex flex-col gap-1">
          <span className="font-medium">
            {reach - pending} of {countOf(Math.max(reach, total), 'instance')}
          </span>
          <span aria-hidden className="h-2 overflow-hidden rounded-full bg-line">
            <span
              className={cx('block h-full transition-[width]', stage === rollout.stage ? STATE_COLOURS[state] : 'bg-ok-mark')}
              style={{ width: `${isActive(state) ? (100 * accepted) / Math.max(1, selected + pending) : 100}%` }}
            />
          </span>
          {isActive(state) ? (
            <span className="text-ink-soft">
              {selected === 0 ? 'Not reached' : `${accepted} of ${selected} accepted`}
              {pending > 0 ? `, ${pending} more to come` : ''}
            </span>
          ) : null}
        </li>
      ))}
    </ol>
  );
}

/** How far each service has got, including instances that have left. */
export function RolloutServices({ rollout }: { readonly rollout: Rollout }): ReactElement {
  return (
    <ul aria-label="Services" className="flex flex-col gap-1 text-xs empty:hidden">
      {rollout.services?.map((service) => (
        <li key={service.name} className="break-words">
          <span className="font-medium">{service.name}</span>: <span className="text-ink-soft">{serviceProgress(rollout, service)}</span>
        </li>
      ))}
    </ul>
  );
}

/** The selected instances, failures first. */
export function RolloutInstances({ rollout }: { readonly rollout: Rollout }): ReactElement {
  const { counts } = rollout;
  const instances = rollout.instances.map((one) => ({ ...one, status: instanceStatus(rollout, one) }));
  const hiddenCount = Object.values(counts).reduce((sum, count) => sum + count, 0) - instances.length;
  return (
    <ul aria-label="Instances" className="divide-y border-t text-sm empty:hidden">
      {instances.map(({ id, name, caller, service, status, reason, failure }) => (
        <li key={id} className="flex flex-wrap items-center gap-x-3 gap-y-1 py-1.5">
          <span className="font-mono text-xs break-all">{name}</span>
          <span className="mr-auto text-xs text-ink-soft">{[...new Set([service ?? caller, caller])].join(' · ')}</span>
          {failure === undefined ? null : <span className="text-xs font-medium text-bad">{failureText(failure)}</span>}
          <Badge tone={TONES[status]}>
            {status.charAt(0).toUpperCase() + status.slice(1)}
            {reason === null ? '' : `: ${REASON_LABELS[reason]}`}
          </Badge>
        </li>
      ))}
      {hiddenCount > 0 ? <li className="py-1.5 text-xs text-ink-soft">and {hiddenCount} more</li> : null}
    </ul>
  );
}
