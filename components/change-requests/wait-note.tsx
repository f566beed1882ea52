'use client';

import type { ReactElement } from 'react';
import type { RequestSummary } from '../../lib/contract/schemas/change-requests.ts';
import { isSameRequest } from '../rollouts/queues.ts';
import { paths } from '../shell/paths.ts';
import { useOpenRequests } from '../shell/queries/use-open-requests.ts';
import { Link } from '../ui/link.tsx';

/** What a rollout waits for, with a link to the request in front of it; nothing unless it waits. It cannot be inside another link. */
export function WaitNote({
  request: { waiting },
  className,
}: Readonly<{ request: RequestSummary; className?: string }>): ReactElement | null {
  const open = useOpenRequests();
  if (waiting === undefined) return null;
  const { text, behind } = waiting;
  const isPaused = open.some((one) => isSameRequest(one, behind) && one.rollout?.state === 'paused');
  return (
    <span className={className}>
      Waiting for{' '}
      {behind === undefined ? (
        text
      ) : (
        <Link href={paths.request(behind)} className="underline underline-offset-2">
          {text}
        </Link>
      )}
      {isPaused ? ', which is paused.' : '.'}
      {waiting.cause === 'unhealthy' ? ' If a change has made it fail, revert that: an undo does not wait for it.' : null}
    </span>
  );
}
