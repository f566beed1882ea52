'use client';

import type { QueryKey } from '@tanstack/react-query';
import { useQueryClient } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { ReadFailure } from './read-failure.tsx';
import { Waiting } from './waiting-notice.tsx';
import { metaOf, reaches } from '../queries/newest.ts';
import { useConsole } from '../console-provider.tsx';
import type { ReadState } from './read-state.ts';

export interface ReadNoticesProps {
  readonly state: ReadState;
  readonly queryKey: QueryKey;
  readonly data: unknown;
}

/** Notices about a read that is still waiting or has failed. They are empty if everything is well. */
export function ReadNotices({ state, queryKey, data }: ReadNoticesProps): ReactElement | null {
  const queries = useQueryClient();
  const { readFromLeader, session } = useConsole();
  if (state.waiting !== null) {
    const { required, node = session.node } = state.waiting.groups?.[0] ?? {};
    const isOld = required === undefined || !reaches(data, required);
    const shown = data === undefined ? 'nothing' : !isOld ? 'required' : metaOf(data)?.withOwnWrites === true ? 'saved' : 'old';
    return <Waiting problem={state.waiting} shown={shown} onReadFromLeader={() => void readFromLeader(node)} />;
  }
  if (state.failure === null) return null;
  const { code, message, problem } = state.failure;
  return (
    <ReadFailure
      code={code}
      message={message}
      requestId={problem?.instance ?? null}
      onRetry={() => void queries.refetchQueries({ queryKey, exact: true })}
    />
  );
}
