'use client';

import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { isConfmanError } from '../../../lib/client/errors.ts';
import type { AuditEvent } from '../../../lib/contract/model.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { paths } from '../../shell/paths.ts';
import { requestQuery } from '../../shell/queries/requests.ts';
import { Link } from '../../ui/link.tsx';

const LINK = 'relative z-10 underline decoration-line-strong underline-offset-2';

/** Names the change request that has published a change, with its author and approvers. Viewers get a link to the audit log. */
export function ChangeOrigin({ namespace, event }: { readonly namespace: string; readonly event: AuditEvent }): ReactElement | null {
  const number = Number(/ \(#(\d{1,9})\)$/.exec(event.message)?.[1] ?? 0);
  const { data, error } = useQuery({ ...requestQuery(useConsole().reader, { namespace, number }), enabled: number > 0 });
  const request = data?.data;
  if (isConfmanError(error) && (error.status === 403 || error.status === 404))
    return (
      <Link href={`${paths.audit}?${new URLSearchParams({ namespace, search: `#${number}` })}`} className={`${LINK} text-xs text-ink-soft`}>
        Who proposed and approved #{number}
      </Link>
    );
  // Anybody can end a message with a number.
  if (request?.publishedVersion !== event.version) return null;
  const approvers = request.reviews.flatMap(({ reviewer, verdict }) => (verdict === 'approve' ? [reviewer.name] : []));
  return (
    <p className="text-xs text-ink-soft">
      <Link href={paths.request(request)} className={LINK}>
        Request #{number}
      </Link>{' '}
      · proposed by {request.author.name} · {approvers.length === 0 ? 'no approval' : `approved by ${approvers.join(', ')}`}
      {request.emergency === null ? null : ' · emergency'}
    </p>
  );
}
