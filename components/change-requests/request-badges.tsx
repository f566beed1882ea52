import type { ReactElement } from 'react';
import type { RequestSummary } from '../../lib/contract/schemas/change-requests.ts';
import { Badge } from '../ui/badge.tsx';

const STATE_LABELS = { draft: 'Draft', open: 'Open', published: 'Published', closed: 'Closed' } as const;

const ROLLOUT_STATE_LABELS = {
  running: 'Rolling out',
  paused: 'Rollout paused',
  published: 'Rolled out',
  'rolled-back': 'Rolled back',
} as const;

const TONES = { draft: 'neutral', open: 'accent', published: 'ok', closed: 'neutral' } as const;

/** The state of a change request, and what is remarkable about it. */
export function RequestBadges({
  request: { state, approved, reviews, outOfDate, emergency, rollout },
}: {
  readonly request: RequestSummary;
}): ReactElement {
  return (
    <>
      <Badge tone={TONES[state]}>{STATE_LABELS[state]}</Badge>
      {approved && reviews.length > 0 ? <Badge tone="ok">Approved</Badge> : null}
      {state === 'open' && outOfDate.length > 0 ? <Badge tone="warn">Out of date</Badge> : null}
      {state === 'open' && rollout !== undefined ? (
        <Badge tone={rollout.state === 'running' ? 'accent' : 'warn'}>{ROLLOUT_STATE_LABELS[rollout.state]}</Badge>
      ) : null}
      {emergency === null ? null : <Badge tone={emergency.acknowledgedBy === null ? 'bad' : 'neutral'}>Emergency</Badge>}
    </>
  );
}
