'use client';

import type { ReactElement } from 'react';
import { useState } from 'react';
import { ReadersCount } from '../entries/clients/readers-count.tsx';
import { paths } from '../shell/paths.ts';
import { Badge } from '../ui/badge.tsx';
import { Button } from '../ui/button.tsx';
import { fieldText } from '../ui/field.tsx';
import { pluralize } from '../ui/format.ts';
import { Link } from '../ui/link.tsx';
import { Panel } from '../ui/page.tsx';
import type { ChangeRequest } from '../../lib/contract/schemas/change-requests.ts';
import { useClients } from '../entries/clients/clients-link.tsx';
import { RequiredField, StepDialog } from './step-dialog.tsx';
import { STEP_LABELS } from './strings.ts';
import type { RequestProps } from './use-request-step.ts';

/** Sidebar of a change request: reviews, schema results and clients. */
export function RequestDetails(props: RequestProps): ReactElement {
  const { request, iteration } = props;
  const { namespace, reviews, requirements, schemaErrors, state } = request;
  const clients = useClients(namespace, undefined, request.publishedVersion ?? undefined).data?.data;
  const [dismissed, setDismissed] = useState<ChangeRequest['author'] | null>(null);
  return (
    <div className="flex flex-col gap-4 text-sm break-words">
      <Panel title="Reviews">
        <ul className="flex flex-col gap-2">
          {reviews.length === 0 ? <li className="text-ink-soft">No reviews yet.</li> : null}
          {reviews.map(({ reviewer, verdict }) => (
            <li key={reviewer.id} className="flex flex-wrap items-center gap-2">
              <span className="mr-auto font-medium">{reviewer.name}</span>
              <Badge tone={verdict === 'approve' ? 'ok' : 'bad'}>{STEP_LABELS[verdict]}</Badge>
              {verdict === 'request-changes' && request.allowed.includes('dismiss') ? (
                <Button size="sm" aria-label={`Dismiss the review of ${reviewer.name}`} onClick={() => setDismissed(reviewer)}>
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
      {state === 'open' || state === 'draft' ? (
        <Panel title="Schemas">
          {schemaErrors.length === 0 ? (
            <p className="text-ink-soft">No schema errors.</p>
          ) : (
            schemaErrors.map(({ key, valuePointer, detail }, at) => (
              <p key={at} className="text-bad">
                <span className="font-mono text-xs">
                  {key} {valuePointer}
                </span>{' '}
                {detail}
              </p>
            ))
          )}
        </Panel>
      ) : null}
      <Panel title="Clients of this namespace">
        <Link href={paths.clients(namespace)} className="text-ink-soft hover:underline">
          {clients === undefined ? 'Checking clients' : clients.readers.length === 0 ? 'No clients' : <ReadersCount list={clients} />}
        </Link>
      </Panel>
      {dismissed === null ? null : (
        <StepDialog
          {...props}
          title={`Dismiss the review of ${dismissed.name}`}
          submit="Dismiss"
          onClose={() => setDismissed(null)}
          call={async (api, form) => api.dismiss(request, { iteration, reviewer: dismissed.id, reason: fieldText(form, 'reason') })}
        >
          <RequiredField label="Reason" name="reason" />
        </StepDialog>
      )}
    </div>
  );
}
