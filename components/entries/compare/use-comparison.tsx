'use client';

import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { useMemo } from 'react';
import { useConsole } from '../../shell/console-provider.tsx';
import { ReadNotices } from '../../shell/reads/read-notices.tsx';
import { readState } from '../../shell/reads/read-state.ts';
import type { ComparedRow } from '../../../lib/changes/promotion.ts';
import { comparedRows } from '../../../lib/changes/promotion.ts';
import type { Sides } from './sides.ts';
import { useEnvironment } from '../../policies/environment.tsx';
import { isConfmanError } from '../../../lib/client/errors.ts';
import type { AnswerMeta } from '../../../lib/client/types.ts';
import { compareEntries } from '../../../lib/changes/compare.ts';
import type { Entry } from '../../../lib/contract/model.ts';
import { wholeQuery } from '../queries/compare.ts';

const NONE: readonly Entry[] = [];

export interface ComparisonState {
  /** Rows of the comparison; null until both sides are loaded. */
  readonly rows: readonly ComparedRow[] | null;
  /** Notices about a side that is still loading, or could not be read. */
  readonly notices: ReactElement | null;
  readonly failed: boolean;
  /** Response from which the second side was read. */
  readonly read: AnswerMeta | undefined;
}

/** Compares both sides key by key, and updates the result when one of them changes. */
export function useComparison({ kind, from, to }: Sides, at: string | null): ComparisonState {
  const { reader } = useConsole();

  const options = [wholeQuery(reader, from, at), wholeQuery(reader, to)] as const;
  const left = useQuery(options[0]);
  const right = useQuery(options[1]);
  const fromPolicy = useEnvironment(from);
  const toPolicy = useEnvironment(to);
  const times = kind === 'times';
  const compare = (before: readonly Entry[], after: readonly Entry[]): readonly ComparedRow[] =>
    comparedRows(
      compareEntries(before, after),
      times ? { ...fromPolicy, own: [] } : fromPolicy,
      times ? { ...toPolicy, own: [] } : toPolicy,
    );
  // A namespace that did not exist at one of the two times had no entries then.
  const isEmpty = (error: unknown): boolean => times && isConfmanError(error, 'namespace-not-found');
  const entries = [left, right].map(({ data, error }) => (isEmpty(error) ? NONE : data?.data));
  const [before, after] = entries;
  const rows = useMemo(
    () => (before === undefined || after === undefined ? null : compare(before, after)),
    // oxlint-disable-next-line react/exhaustive-deps -- `compare` changes only with the policies
    [before, after, fromPolicy, toPolicy, times],
  );
  const states = [left, right]
    .map((query, side) => ({
      state: readState(query, null),
      queryKey: options[side]?.queryKey ?? [],
      data: query.data,
      error: query.error,
    }))
    .filter(({ state, error }) => (state.waiting !== null || state.failure !== null) && !isEmpty(error));
  return {
    rows,
    notices:
      states.length === 0 ? null : (
        <div className="flex flex-col gap-2 px-4 py-3">
          {states.map(({ error: _error, ...each }) => (
            <ReadNotices key={each.queryKey.join(' ')} {...each} />
          ))}
        </div>
      ),
    failed: states.some(({ state }) => state.failure !== null),
    read: right.data?.meta,
  };
}
