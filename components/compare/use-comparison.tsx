'use client';

import { useQuery } from '@tanstack/react-query';
import { type ReactElement, useMemo } from 'react';
import { useConsole } from '../shell/console-provider.tsx';
import { ReadNotices, type ReadNoticesProps } from '../shell/reads/read-notices.tsx';
import { readState } from '../shell/reads/read-state.ts';
import { type ComparedRow, comparedRows } from '../../lib/changes/promotion.ts';
import type { Sides } from './sides.ts';
import { useEnvironment, usePolicies } from '../policies/environment.tsx';
import { isConfmanError } from '../../lib/client/errors.ts';
import type { AnswerMeta } from '../../lib/client/types.ts';
import { type ComparedEntry, compareEntries } from '../../lib/changes/compare.ts';
import { resolvedEntries } from '../../lib/changes/resolved-entries.ts';
import { useMayRead } from '../inheritance/origin.tsx';
import { POLL_MS, inheritedQuery } from '../inheritance/queries.ts';
import { wholeQuery } from '../entries/queries/compare.ts';

const NONE: readonly ComparedEntry[] = [];

export interface ComparisonState {
  /** Rows of the comparison; null until both sides are loaded. */
  readonly rows: readonly ComparedRow[] | null;
  /** Notices about a side that is still loading, or could not be read. */
  readonly notices: ReactElement | null;
  readonly failed: boolean;
  /** Response from which the second side was read. */
  readonly read: AnswerMeta | undefined;
}

interface Side extends Pick<ReadNoticesProps, 'state' | 'queryKey'> {
  readonly entries: readonly ComparedEntry[] | undefined;
  readonly data: { readonly meta: AnswerMeta } | undefined;
  readonly error: Error | null;
}

/** Reads one side with its inherited values, as clients get it. For a restore, it reads only the namespace's own entries. */
function useSide(namespace: string, at: string | null, times: boolean): Side {
  const { api } = useConsole();
  const [sources = [], mayRead] = [usePolicies().get(namespace)?.inherits, useMayRead()];
  const resolves = !times && sources.length > 0;
  const [ownOptions, layerOptions] = [wholeQuery(api, namespace, at), inheritedQuery(api, namespace, sources, 'layers')];
  const own = useQuery({ ...ownOptions, enabled: !resolves });
  const layers = useQuery({ ...layerOptions, enabled: resolves, ...(sources.every(mayRead) ? {} : { refetchInterval: POLL_MS }) });
  const list = layers.data?.data;
  const resolved = useMemo(
    () => list && resolvedEntries(namespace, { sources: list.sources ?? [], entries: list.items }),
    [namespace, list],
  );
  const [query, { queryKey }] = resolves ? [layers, layerOptions] : [own, ownOptions];
  return { entries: resolves ? resolved : own.data?.data, state: readState(query, null), queryKey, data: query.data, error: query.error };
}

/** Compares both sides key by key, and updates the result when one of them changes. */
export function useComparison({ kind, from, to }: Sides, at: string | null): ComparisonState {
  const times = kind === 'times';
  const [left, right] = [useSide(from, at, times), useSide(to, null, times)];
  const fromPolicy = useEnvironment(from);
  const toPolicy = useEnvironment(to);
  const compare = (before: readonly ComparedEntry[], after: readonly ComparedEntry[]): readonly ComparedRow[] =>
    comparedRows(
      compareEntries(before, after),
      times ? { ...fromPolicy, own: [] } : fromPolicy,
      times ? { ...toPolicy, own: [] } : toPolicy,
    );
  // A namespace that did not exist at one of the two times had no entries then.
  const isEmpty = (error: unknown): boolean => times && isConfmanError(error, 'namespace-not-found');
  const [before, after] = [left, right].map(({ entries, error }) => (isEmpty(error) ? NONE : entries));
  const rows = useMemo(
    () => (before === undefined || after === undefined ? null : compare(before, after)),
    // oxlint-disable-next-line react/exhaustive-deps -- `compare` changes only with the policies
    [before, after, fromPolicy, toPolicy, times],
  );
  const states = [left, right].filter(({ state, error }) => (state.waiting !== null || state.failure !== null) && !isEmpty(error));
  // Both sides usually fail for the same reason, which is said once.
  const failed = states.find(({ state }) => state.failure !== null);
  const shown = failed ?? states[0];
  return {
    rows,
    notices: shown === undefined ? null : <ReadNotices {...shown} className="px-4 py-3" />,
    failed: failed !== undefined,
    read: right.data?.meta,
  };
}
