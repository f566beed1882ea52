'use client';

import { type QueryKey, useQueryClient } from '@tanstack/react-query';
import { type ReactElement, Suspense } from 'react';
import { RotateCw } from 'lucide-react';
import type { FirstFailure, ReadState } from './read-state.ts';
import { Button } from '../../ui/button.tsx';
import { lazyPart } from '../../ui/lazy-part.ts';
import { Notice } from '../../ui/notice.tsx';

// These follow a response, so the node can serve their code too.
const WaitingNotice = lazyPart(async () => (await import('./refusal-notices.tsx')).WaitingNotice);
const RefusalNotice = lazyPart(async () => (await import('./refusal-notices.tsx')).RefusalNotice);
const REFUSALS = new Set(['unauthenticated', 'forbidden', 'namespace-not-found', 'history-expired', 'encryption-key-missing']);

export interface ReadNoticesProps {
  readonly state: ReadState;
  readonly queryKey: QueryKey;
  /** Classes of an element around the notice. */
  readonly className?: string | undefined;
}

/** Notices about a read that is still waiting or has failed. They are empty if everything is well. */
export function ReadNotices({ state, queryKey, className }: ReadNoticesProps): ReactElement | null {
  const { waiting, failure } = state;
  const notice =
    waiting !== null ? (
      <WaitingNotice problem={waiting} />
    ) : failure !== null ? (
      <ReadFailure failure={failure} queryKey={queryKey} />
    ) : null;
  return notice && <Suspense>{className === undefined ? notice : <div className={className}>{notice}</div>}</Suspense>;
}

/** Notice that a read has failed: what happened, the id to find it in the logs, and a button to try again. */
function ReadFailure({ failure, queryKey }: { readonly failure: FirstFailure; readonly queryKey: QueryKey }): ReactElement {
  const queries = useQueryClient();
  const { code, message } = failure;
  const requestId = failure.problem?.instance ?? '';
  if (REFUSALS.has(code)) return <RefusalNotice code={code} message={message} />;
  const isUnreachable = code === 'unreachable' || code === 'deadline';
  return (
    <Notice
      variant="bad"
      live="assertive"
      title={isUnreachable ? 'This node cannot be reached' : 'This could not be loaded'}
      actions={
        <Button size="sm" onClick={() => void queries.refetchQueries({ queryKey, exact: true })}>
          <RotateCw aria-hidden />
          Try again
        </Button>
      }
    >
      {isUnreachable ? 'Check your network, and that the node is running. This page keeps trying.' : message}
      {requestId === '' ? null : <span className="mt-0.5 block font-mono text-xs">Request {requestId}</span>}
    </Notice>
  );
}
