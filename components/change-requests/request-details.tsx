'use client';

import type { ReactElement } from 'react';
import { useState } from 'react';
import { readersText } from '../catalogue/readers.ts';
import { requestsText } from '../catalogue/requests.ts';
import { ReadersCount } from '../entries/clients/readers-count.tsx';
import { paths } from '../shell/paths.ts';
import { Badge } from '../ui/badge.tsx';
import { Button } from '../ui/button.tsx';
import { fieldText } from '../ui/field.tsx';
import { Link } from '../ui/link.tsx';
import { Panel } from '../ui/page.tsx';
import type { ChangeRequest } from '../../lib/contract/schemas/change-requests.ts';
import { useClients } from '../entries/clients/clients-link.tsx';
import { RequiredField, StepDialog } from './step-dialog.tsx';
import type { RequestProps } from './use-request-step.ts';

const words = requestsText;

/** Sidebar of a change request: reviews, schema results and clients. */
export function RequestDetails(props: RequestProps): ReactElement {
  const { request, iteration } = props;
  const { namespace, reviews, requirements, schemaErrors, state } = request;
  const clients = useClients(namespace, undefined, request.publishedVersion ?? undefined).data?.data;
  const [dismissed, setDismissed] = useState<ChangeRequest['author'] | null>(null);
  return (
    <div className="flex flex-col gap-4 text-sm break-words">
      <Panel title={words.reviews}>
        <ul className="flex flex-col gap-2">
          {reviews.length === 0 ? <li className="text-ink-soft">{words.noReviews}</li> : null}
          {reviews.map(({ reviewer, verdict }) => (
            <li key={reviewer.id} className="flex flex-wrap items-center gap-2">
              <span className="mr-auto font-medium">{reviewer.name}</span>
              <Badge tone={verdict === 'approve' ? 'ok' : 'bad'}>{words.steps[verdict]}</Badge>
              {verdict === 'request-changes' && request.allowed.includes('dismiss') ? (
                <Button size="sm" aria-label={words.dismiss(reviewer.name)} onClick={() => setDismissed(reviewer)}>
                  {words.dismissShort}
                </Button>
              ) : null}
            </li>
          ))}
          {requirements.map(({ path, given, required }) => (
            <li key={path} className="text-xs text-ink-soft">
              {words.approvals(given, required, path)}
            </li>
          ))}
        </ul>
      </Panel>
      {state === 'open' || state === 'draft' ? (
        <Panel title={words.checks}>
          {schemaErrors.length === 0 ? (
            <p className="text-ink-soft">{words.checksPass}</p>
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
      <Panel title={words.clients}>
        <Link href={paths.clients(namespace)} className="text-ink-soft hover:underline">
          {clients === undefined ? readersText.checking : clients.readers.length === 0 ? readersText.none : <ReadersCount list={clients} />}
        </Link>
      </Panel>
      {dismissed === null ? null : (
        <StepDialog
          {...props}
          title={words.dismiss(dismissed.name)}
          submit={words.dismissShort}
          onClose={() => setDismissed(null)}
          call={async (api, form) => api.dismiss(request, { iteration, reviewer: dismissed.id, reason: fieldText(form, 'reason') })}
        >
          <RequiredField label={words.reason} name="reason" />
        </StepDialog>
      )}
    </div>
  );
}
