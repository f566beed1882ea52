'use client';

import type { QueryKey } from '@tanstack/react-query';
import { useQueryClient } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { RotateCw } from 'lucide-react';
import { metaOf, reaches } from '../queries/newest.ts';
import { useConsole } from '../console-provider.tsx';
import type { FirstFailure, ReadState } from './read-state.ts';
import type { Problem } from '../../../lib/contract/schemas/problem.ts';
import { text } from '../../catalogue.ts';
import { useLagOf } from '../live/lag-context.ts';
import { Button, buttonStyle } from '../../ui/button.tsx';
import { Notice } from '../../ui/notice.tsx';
import { useHydrated } from '../../ui/use-hydrated.ts';
import { sessionEndedText } from '../../catalogue/session-ended.ts';
import { paths } from '../paths.ts';

const bodies = {
  nothing: text.waiting.body,
  old: text.waiting.bodyOld,
  saved: text.waiting.bodySaved,
  required: text.waiting.bodyRequired,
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
      <Waiting problem={waiting} data={data} />
    ) : failure !== null ? (
      <ReadFailure failure={failure} queryKey={queryKey} />
    ) : null;
  return notice === null || className === undefined ? notice : <div className={className}>{notice}</div>;
}

/**
 * Notice that a node has not reached the version that this browser has already seen. It shows how far behind the node is, and offers to
 * read from the leader. Outdated data is never presented as current.
 */
function Waiting({ problem, data }: { readonly problem: Problem; readonly data: unknown }): ReactElement {
  const { readFromLeader, session } = useConsole();
  const report = problem.groups?.[0];
  // Content below this notice: nothing yet, an earlier state, the same with the user's saves, or the version that the node lacks.
  const isOld = report === undefined || !reaches(data, report.required);
  const shown = data === undefined ? 'nothing' : !isOld ? 'required' : metaOf(data)?.withOwnWrites === true ? 'saved' : 'old';
  const lagOf = useLagOf();
  const lag = report === undefined ? undefined : lagOf(report.node);
  const hydrated = useHydrated();
  return (
    <Notice
      look="wait"
      live="polite"
      title={
        report === undefined
          ? text.waiting.plain
          : text.waiting.title(report.node, report.applied, bare(report.required)) +
            (lag === undefined ? '' : ` · ${text.freshness.lag(lag)}`)
      }
      actions={
        <Button size="sm" disabled={!hydrated} onClick={() => void readFromLeader(report?.node ?? session.node)}>
          {text.waiting.fromLeader}
        </Button>
      }
    >
      {bodies[shown]}
      {report?.reason === undefined ? null : ` ${text.waiting.reason(report.reason)}`}
    </Notice>
  );
}

/** Returns a version without its history, in the form that people compare. */
function bare(version: string): string {
  return version.slice(version.indexOf('/') + 1);
}

/** Notice that a read has failed: what happened, the id to find it in the logs, and a button to try again. */
function ReadFailure({ failure, queryKey }: { readonly failure: FirstFailure; readonly queryKey: QueryKey }): ReactElement {
  const queries = useQueryClient();
  const { code, message } = failure;
  const requestId = failure.problem?.instance ?? '';
  if (code === 'unauthenticated') {
    return (
      <Notice
        look="warn"
        live="assertive"
        title={sessionEndedText.title}
        actions={
          <a href={paths.signIn(location.pathname + location.search)} className={buttonStyle({ size: 'sm' })}>
            {sessionEndedText.submit}
          </a>
        }
      >
        {sessionEndedText.lead}
      </Notice>
    );
  }
  if (code === 'forbidden') {
    // The same request would be refused again, so there is no button to repeat it.
    return (
      <Notice look="warn" live="assertive" title={text.failure.forbiddenTitle}>
        {text.failure.forbidden(message)}
      </Notice>
    );
  }
  if (code === 'history-expired')
    return (
      <Notice look="info" live="polite" title={text.failure.pastGoneTitle}>
        {message}
      </Notice>
    );
  if (code === 'encryption-key-missing') {
    const toCluster = (
      <a href={paths.cluster} className={buttonStyle({ size: 'sm' })}>
        {text.failure.toCluster}
      </a>
    );
    return (
      <Notice look="bad" live="assertive" title={text.failure.keyMissingTitle} actions={toCluster}>
        {message}
      </Notice>
    );
  }
  const unreachable = code === 'unreachable' || code === 'deadline';
  return (
    <Notice
      look="bad"
      live="assertive"
      title={unreachable ? text.failure.unreachableTitle : text.failure.otherTitle}
      actions={
        <Button size="sm" onClick={() => void queries.refetchQueries({ queryKey, exact: true })}>
          <RotateCw aria-hidden />
          {text.tryAgain}
        </Button>
      }
    >
      {unreachable ? text.failure.unreachableRead : message}
      {requestId === '' ? null : <span className="mt-0.5 block font-mono text-xs">{text.failure.requestId(requestId)}</span>}
    </Notice>
  );
}
