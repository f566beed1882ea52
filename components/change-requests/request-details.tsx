'use client';

import { type ReactElement, useState } from 'react';
import { ReadersCount } from '../watch/readers-count.tsx';
import { STATUS_TONES } from '../watch/status-tones.ts';
import { paths } from '../shell/paths.ts';
import { Badge } from '../ui/badge.tsx';
import { Button } from '../ui/button.tsx';
import { pluralize } from '../ui/format.ts';
import { Link } from '../ui/link.tsx';
import { Panel } from '../ui/page.tsx';
import type { ChangeRequest } from '../../lib/contract/schemas/change-requests.ts';
import { useClients } from '../watch/clients-link.tsx';
import { StepDialog } from './step-dialog.tsx';
import type { RequestProps } from './use-request-step.ts';
import { STEP_LABELS } from './request-badge.tsx';
import { fieldText, TextField } from '../ui/form-fields.tsx';

/** The reviews of a change request, and its clients once it is published or if some need attention. */
export function RequestDetails(props: RequestProps): ReactElement {
  const { request, iteration } = props;
  const { namespace, reviews, requirements, state, reverted } = request;
  const clients = useClients(namespace, undefined, request.publishedVersion ?? undefined).data?.data;
  const [reviewerToDismiss, setReviewerToDismiss] = useState<ChangeRequest['author'] | null>(null);
  return (
    <div className="flex gap-4 text-sm break-words empty:hidden max-sm:flex-col sm:*:flex-1">
      {reviews.length === 0 && requirements.length < 2 ? null : (
        <Panel title="Reviews">
          <ul className="flex flex-col gap-2">
            {reviews.map(({ reviewer, verdict, uncounted, from }) => (
              <li key={reviewer.id} className="flex flex-wrap items-center gap-2">
                <span className="mr-auto font-medium">{reviewer.name}</span>
                {uncounted === true ? (
                  <Badge>approved, but does not count</Badge>
                ) : (
                  <Badge tone={verdict === 'approve' ? 'ok' : 'warn'}>{STEP_LABELS[verdict]}</Badge>
                )}
                {from === undefined ? null : (
                  <Link href={paths.request({ namespace, number: from })} className="underline underline-offset-2">
                    in #{from}
                  </Link>
                )}
                {verdict === 'request-changes' && request.allowed.includes('dismiss') ? (
                  <Button size="sm" aria-label={`Dismiss the review of ${reviewer.name}`} onClick={() => setReviewerToDismiss(reviewer)}>
                    Dismiss
                  </Button>
                ) : null}
              </li>
            ))}
            {requirements.map(({ path, given, required }) => (
              <li key={path} className="text-xs text-ink-soft">
                {given} of {pluralize(required, 'approval', 'approvals')} for {path || 'the cluster'}
              </li>
            ))}
          </ul>
        </Panel>
      )}
      {clients?.readers.some(
        (one) => (state === 'published' && reverted === undefined) || ['warn', 'bad'].includes(STATUS_TONES[one.status]),
      ) !== true ? null : (
        <Panel title="Clients">
          <Link href={paths.clients(namespace)} className="text-ink-soft hover:underline">
            <ReadersCount list={clients} />
          </Link>
        </Panel>
      )}
      {reviewerToDismiss === null ? null : (
        <StepDialog
          {...props}
          title={`Dismiss the review of ${reviewerToDismiss.name}`}
          submit="Dismiss"
          onClose={() => setReviewerToDismiss(null)}
          call={async (requests, form) =>
            requests.dismiss(request, { iteration, reviewer: reviewerToDismiss.id, reason: fieldText(form, 'reason') })
          }
        >
          <TextField required label="Reason" name="reason" />
        </StepDialog>
      )}
    </div>
  );
}
