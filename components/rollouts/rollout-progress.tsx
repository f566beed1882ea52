import type { ReactElement } from 'react';
import { instanceStatus, serviceProgress } from '../../lib/changes/rollout-text.ts';
import { countOf } from '../../lib/kernel/count-of.ts';
import { failureText } from '../../lib/contract/instances.ts';
import { isActive } from '../../lib/contract/rollouts.ts';
import type { Rollout } from '../../lib/contract/schemas/rollouts.ts';
import { Badge } from '../ui/badge.tsx';
import { cx } from '../ui/cx.ts';

const STATUS_LABELS = {
  selected: 'Selected',
  silent: 'Silent',
  applying: 'Applying',
  accepted: 'Accepted',
  rejected: 'Rejected',
  unaffected: 'Unaffected',
  left: 'Shut down',
  withdrawn: 'Withdrawn',
  'timed out': 'Timed out',
} as const;

const REASON_LABELS = { invalid: 'invalid value', exited: 'exited', 'command-failed': 'command failed', unhealthy: 'unhealthy' } as const;

const TONES = {
  selected: 'neutral',
  silent: 'bad',
  applying: 'accent',
  accepted: 'ok',
  rejected: 'bad',
  unaffected: 'neutral',
  left: 'neutral',
  withdrawn: 'neutral',
  'timed out': 'bad',
} as const;
const CURRENT = { running: 'bg-accent', paused: 'bg-warn-mark', published: 'bg-ok-mark', 'rolled-back': 'bg-bad-mark' } as const;

/** A bar for each stage, which fills as its instances accept. */
export function RolloutStages({ rollout: { stages, stage, state } }: { readonly rollout: Rollout }): ReactElement {
  return (
    <ol className="grid grid-cols-[repeat(auto-fit,minmax(7rem,1fr))] gap-3 text-xs">
      {stages.map(({ percent, selected, accepted }, at) => {
        const isCurrent = at + 1 === stage;
        const empty = at + 1 < stage || state === 'published' ? 'Skipped: adds no instance' : 'Not reached';
        const share = selected === 0 ? 0 : isActive(state) ? accepted / selected : 1;
        return (
          <li key={percent} aria-current={isCurrent ? 'step' : undefined} className="flex flex-col gap-1">
            <span className="font-medium">
              Stage {at + 1} · {percent}%
            </span>
            <span aria-hidden className="h-2 overflow-hidden rounded-full bg-line">
              <span
                className={cx('block h-full transition-[width]', isCurrent ? CURRENT[state] : 'bg-ok-mark')}
                style={{ width: `${share * 100}%` }}
              />
            </span>
            <span className="text-ink-soft">
              {selected === 0 ? empty : isActive(state) ? `${accepted} of ${selected} accepted` : countOf(selected, 'instance')}
            </span>
          </li>
        );
      })}
    </ol>
  );
}

/** How far each service has got, with its departures. */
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
  const hidden = Object.values(counts).reduce((sum, count) => sum + count, 0) - instances.length;
  return (
    <ul aria-label="Instances" className="divide-y border-t text-sm empty:hidden">
      {instances.map(({ id, name, caller, service, stage, status, reason, failure }) => (
        <li key={id} className="flex flex-wrap items-center gap-x-3 gap-y-1 py-1.5">
          <span className="font-mono text-xs break-all">{name}</span>
          <span className="mr-auto text-xs text-ink-soft">
            {[...new Set([service ?? caller, caller])].join(' · ')} · stage {stage}
          </span>
          {failure === undefined ? null : <span className="text-xs font-medium text-bad">{failureText(failure)}</span>}
          <Badge tone={TONES[status]}>
            {STATUS_LABELS[status]}
            {reason === null ? '' : `: ${REASON_LABELS[reason]}`}
          </Badge>
        </li>
      ))}
      {hidden > 0 ? <li className="py-1.5 text-xs text-ink-soft">and {hidden} more</li> : null}
    </ul>
  );
}
