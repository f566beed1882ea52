import type { ReactElement } from 'react';
import type { RequestSummary } from '../../lib/contract/schemas/change-requests.ts';
import { requestsText } from '../catalogue/requests.ts';
import { Badge } from '../ui/badge.tsx';
import { rolloutsText } from '../catalogue/rollouts.ts';

const TONES = { draft: 'neutral', open: 'accent', published: 'ok', closed: 'neutral' } as const;

/** The state of a change request, and what is remarkable about it. */
export function RequestBadges({
  request: { state, approved, reviews, outOfDate, emergency, rollout },
}: {
  readonly request: RequestSummary;
}): ReactElement {
  return (
    <>
      <Badge tone={TONES[state]}>{requestsText.states[state]}</Badge>
      {approved && reviews.length > 0 ? <Badge tone="ok">{requestsText.approved}</Badge> : null}
      {state === 'open' && outOfDate.length > 0 ? <Badge tone="warn">{requestsText.outOfDate}</Badge> : null}
      {state === 'open' && rollout !== undefined ? (
        <Badge tone={rollout.state === 'running' ? 'accent' : 'warn'}>{rolloutsText.states[rollout.state]}</Badge>
      ) : null}
      {emergency === null ? null : <Badge tone={emergency.acknowledgedBy === null ? 'bad' : 'neutral'}>{requestsText.emergency}</Badge>}
    </>
  );
}
