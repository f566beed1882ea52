'use client';

import { type QueryKey, useQueryClient } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { RotateCw } from 'lucide-react';
import { metaOf, reachesVersion } from '../queries/newest.ts';
import { useConsole } from '../console-provider.tsx';
import { SESSION_ENDED } from '../labels.ts';
import type { FirstFailure, ReadState } from './read-state.ts';
import type { Problem } from '../../../lib/contract/schemas/problem.ts';
import { useLagOf } from '../live/live-provider.tsx';
import { Button, buttonStyle } from '../../ui/button.tsx';
import { Notice } from '../../ui/notice.tsx';
import { useHydrated } from '../../ui/use-hydrated.ts';
import { paths } from '../paths.ts';
import { lagText, withoutHistories } from './format-freshness.ts';

const bodies = {
  nothing: 'What you have saved is safe.',
  old: 'What you have saved is safe, but the values below may have changed.',
  saved: 'The other values below may have changed.',
  required: '',
  rules: 'It lacks the latest policies and revocations.',
} as const;

export interface ReadNoticesProps {
  readonly state: ReadState;
  readonly queryKey: QueryKey;
  readonly data: unknown;
  /** Classes of an element around the notice. */
  readonly className?: string | undefined;
}

/** Notices about a read that is still waiting or has failed. They are empty if everything is well. */
export function ReadNotices({ state, queryKey, data, className }: ReadNoticesProps): ReactElement | null {
  const { waiting, failure } = state;
  const notice =
    waiting !== null ? (
      <WaitingNotice problem={waiting} data={data} />
    ) : failure !== null ? (
      <ReadFailure failure={failure} queryKey={queryKey} />
    ) : null;
  return notice === null || className === undefined ? notice : <div className={className}>{notice}</div>;
}

/**
 * Notice that a node has not reached the version that this browser has already seen. It shows how far behind the node is, and offers to
 * read from the leader. Outdated data is never presented as current.
 */
function WaitingNotice({ problem, data }: { readonly problem: Problem; readonly data: unknown }): ReactElement {
  const { readFromLeader, session } = useConsole();
  const report = problem.groups?.[0];
  // Content below this notice: nothing yet, an earlier state, the same with the user's saves, or the version that the node lacks.
  const isOld = report === undefined || !reachesVersion(data, report.required);
  const shownContent = data === undefined ? 'nothing' : !isOld ? 'required' : metaOf(data)?.withOwnWrites === true ? 'saved' : 'old';
  const lagOf = useLagOf();
  const lag = report === undefined ? 0 : (lagOf(report.node) ?? 0);
  const hydrated = useHydrated();
  return (
    <Notice
      variant="wait"
      live="polite"
      title={
        <span data-testid="waiting">
          {shownContent === 'saved' || shownContent === 'required' ? 'Your change is saved. ' : null}
          {report?.node ?? 'This node'} is {lag > 0 ? lagText(lag) : 'behind'}
        </span>
      }
      actions={
        <Button data-waiting size="sm" disabled={!hydrated} onClick={() => void readFromLeader(report?.node ?? session.node)}>
          Read from the leader
        </Button>
      }
    >
      {bodies[problem.code === 'rules-not-reached' ? 'rules' : shownContent]} This page updates as soon as the node has caught up.
      {report?.reason === undefined ? null : ` The node says: ${report.reason}`}
      {report && (
        <details className="text-xs">
          <summary className="w-fit cursor-pointer py-1">Versions</summary>
          {`${report.node} is at ${report.applied}, waiting for ${withoutHistories(report.required)}`}
        </details>
      )}
    </Notice>
  );
}

/** Notice that a read has failed: what happened, the id to find it in the logs, and a button to try again. */
function ReadFailure({ failure, queryKey }: { readonly failure: FirstFailure; readonly queryKey: QueryKey }): ReactElement {
  const queries = useQueryClient();
  const { code, message } = failure;
  const requestId = failure.problem?.instance ?? '';
  if (code === 'unauthenticated') {
    return (
      <Notice
        variant="warn"
        live="assertive"
        title="Signed out"
        actions={
          <a href={paths.signIn(location.pathname + location.search)} className={buttonStyle({ size: 'sm' })}>
            Sign in
          </a>
        }
      >
        {SESSION_ENDED}
      </Notice>
    );
  }
  if (code === 'forbidden') {
    // The same request would be refused again, so there is no button to repeat it.
    return (
      <Notice variant="warn" live="assertive" title="You do not have access to this">
        Ask an administrator, or sign in as somebody else. The node says: {message}
      </Notice>
    );
  }
  if (code === 'history-expired')
    return (
      <Notice variant="info" live="polite" title="These values have expired or were purged">
        {message}
      </Notice>
    );
  if (code === 'encryption-key-missing') {
    const clusterLink = (
      <a href={paths.cluster} className={buttonStyle({ size: 'sm' })}>
        Open the cluster page
      </a>
    );
    return (
      <Notice variant="bad" live="assertive" title="These values cannot be decrypted on this node" actions={clusterLink}>
        {message}
      </Notice>
    );
  }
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
