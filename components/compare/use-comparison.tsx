'use client';

import { useQuery } from '@tanstack/react-query';
import { type ReactElement, useMemo, useState } from 'react';
import { useConsole } from '../shell/console-provider.tsx';
import { ReadNotices, type ReadNoticesProps } from '../shell/reads/read-notices.tsx';
import { readState } from '../shell/reads/read-state.ts';
import { type ComparedRow, comparedRows } from '../../lib/changes/promotion.ts';
import type { Sides } from './sides.ts';
import { type PolicyInForce, policyInForce } from '../../lib/contract/policy.ts';
import { usePolicyOf, usePolicies } from '../policies/environment.tsx';
import { isConfmanError } from '../../lib/client/errors.ts';
import type { AnswerMeta } from '../../lib/client/types.ts';
import { type ComparedEntry, type ComparedKey, compareEntries } from '../../lib/changes/compare.ts';
import { type Verdicts, readVerdicts, withVerdicts } from '../../lib/changes/verdicts.ts';
import { UNCHANGING } from '../shell/queries/depends-on.ts';
import { keys } from '../shell/queries/keys.ts';
import { resolvedEntries } from '../../lib/changes/resolved-entries.ts';
import { useMayRead } from '../inheritance/origin.tsx';
import { POLL_MS, inheritedQuery } from '../inheritance/queries.ts';
import { LATEST_LISTED } from '../shell/queries/console-api.ts';
import { allEntries, allEntriesQuery } from '../entries/queries/compare.ts';
import type { LoadedPolicies } from '../policies/loaded-policies.ts';
import { PoliciesNotice } from '../policies/policies-notice.tsx';
import { latestPolicies } from '../policies/queries.ts';

const NO_ENTRIES: readonly ComparedEntry[] = [];

export interface ComparisonState {
  /** Rows of the comparison; null until both sides are loaded. */
  readonly rows: readonly ComparedRow[] | null;
  /** Notices about a side that is still loading, or could not be read. */
  readonly notices: ReactElement | null;
  readonly failed: boolean;
  /** Response from which the second side was read. */
  readonly read: AnswerMeta | undefined;
  /** Compares again with linearizable reads, for a write. */
  readonly latestRows: () => Promise<readonly ComparedRow[]>;
}

interface Side extends Pick<ReadNoticesProps, 'state' | 'queryKey'> {
  readonly entries: readonly ComparedEntry[] | undefined;
  readonly data: { readonly meta: AnswerMeta } | undefined;
  readonly error: Error | null;
  /** When the entries were last read or patched. */
  readonly updatedAt: number;
  readonly readLatest: (policies: LoadedPolicies) => Promise<readonly ComparedEntry[]>;
}

/** Reads one side with its inherited values, as clients get it. For a restore, it reads only the namespace's own entries. */
function useSide(namespace: string, at: string | null, isRestore: boolean): Side {
  const { api } = useConsole();
  const [sources = [], mayRead] = [usePolicies([namespace]).get(namespace)?.inherits, useMayRead()];
  const usesLayers = !isRestore && sources.length > 0;
  const [ownOptions, layerOptions] = [allEntriesQuery(api, namespace, at), inheritedQuery(api, namespace, sources, 'layers')];
  const ownQuery = useQuery({ ...ownOptions, enabled: !usesLayers });
  const layers = useQuery({ ...layerOptions, enabled: usesLayers, ...(sources.every(mayRead) ? {} : { refetchInterval: POLL_MS }) });
  const list = layers.data?.data;
  const resolved = useMemo(
    () => list && resolvedEntries(namespace, { sources: list.sources ?? [], entries: list.items }),
    [namespace, list],
  );
  const [query, { queryKey }] = usesLayers ? [layers, layerOptions] : [ownQuery, ownOptions];
  return {
    entries: usesLayers ? resolved : ownQuery.data?.data,
    state: readState(query, null),
    queryKey,
    data: query.data,
    error: query.error,
    updatedAt: query.dataUpdatedAt,
    readLatest: async (policies) => {
      if ((policies.get(namespace)?.inherits ?? []).length === 0) return (await allEntries(api, namespace, LATEST_LISTED)).data;
      const { data } = await api.client.inheritance.list(namespace, { ...LATEST_LISTED, layers: true });
      return resolvedEntries(namespace, { sources: data.sources ?? [], entries: data.items });
    },
  };
}

function useComparedKeys(left: Side['entries'], right: Side['entries']): readonly ComparedKey[] | null {
  return useMemo(() => (left === undefined || right === undefined ? null : compareEntries(left, right)), [left, right]);
}

/**
 * Asks a node about the keys whenever a side has been updated. Meanwhile the earlier verdicts stay, which apply only to their versions.
 *
 * @param compared null if there is nothing to ask about
 */
function useVerdicts(
  { from, to }: Sides,
  compared: readonly ComparedKey[] | null,
  sides: readonly Side[],
): Pick<Side, 'state' | 'queryKey' | 'error'> & { readonly verdicts: Verdicts | null | undefined } {
  const { api } = useConsole();
  const latest = sides.map(({ updatedAt }) => updatedAt).join();
  const [askedAt, setAskedAt] = useState(latest);
  const queryKey = keys.verdicts(from, to, askedAt);
  const query = useQuery<Verdicts | null>({
    queryKey,
    queryFn: async ({ signal }) => readVerdicts(api.client, [from, to], compared ?? [], { ...api.options(), inherited: true, signal }),
    meta: UNCHANGING,
    enabled: compared !== null && askedAt === latest,
    gcTime: 0,
    placeholderData: (earlier, its) => (its?.queryKey[1] === from && its.queryKey[2] === to ? earlier : undefined),
  });
  // A read is never cancelled for a newer one, or none would finish while somebody keeps writing.
  if (askedAt !== latest && !query.isFetching) setAskedAt(latest);
  return { verdicts: query.data, state: readState(query, null), queryKey, error: query.error };
}

/** Compares both sides key by key, and updates the result when one of them changes. */
export function useComparison(sides: Sides, at: string | null): ComparisonState {
  const { kind, from, to } = sides;
  const { api } = useConsole();
  const isRestore = kind === 'times';
  const [left, right] = [useSide(from, at, isRestore), useSide(to, null, isRestore)];
  const [shown, shownPolicyOf] = [usePolicies([from, to]), usePolicyOf([from, to])];
  const rowsOf = (compared: readonly ComparedKey[], policyOf: (namespace: string) => PolicyInForce): readonly ComparedRow[] => {
    const override = isRestore ? { own: [] } : {};
    return comparedRows(compared, { ...policyOf(from), ...override }, { ...policyOf(to), ...override });
  };
  // A namespace that did not exist at one of the two times had no entries then.
  const isEmpty = (error: unknown): boolean => isRestore && isConfmanError(error, 'namespace-not-found');
  const [before, after] = [left, right].map(({ entries, error }) => (isEmpty(error) ? NO_ENTRIES : entries));
  const compared = useComparedKeys(before, after);
  const asked = useVerdicts(sides, isRestore ? null : compared, [left, right]);
  const verdicts = isRestore ? null : asked.verdicts;
  const rows = useMemo(
    // oxlint-disable-next-line react/memo-dependencies -- as below
    () => (!shown.isLoaded || compared === null || verdicts === undefined ? null : rowsOf(withVerdicts(compared, verdicts), shownPolicyOf)),
    // oxlint-disable-next-line react/exhaustive-deps -- `rowsOf` changes only with the sides
    [compared, verdicts, shown, shownPolicyOf, from, to, isRestore],
  );
  const unreadySides = [left, right, asked].filter(
    ({ state, error }) => (state.waiting !== null || state.failure !== null) && !isEmpty(error),
  );
  // Both sides usually fail for the same reason, which is said once.
  const failedSide = unreadySides.find(({ state }) => state.failure !== null);
  const noticeSide = failedSide ?? unreadySides[0];
  return {
    rows,
    latestRows: async () => {
      const policies = await latestPolicies(api, [from, to]);
      const entries = await Promise.all([left.readLatest(policies), right.readLatest(policies)]);
      const latest = compareEntries(...entries);
      const found = await readVerdicts(api.client, [from, to], latest, { ...LATEST_LISTED, inherited: true });
      return rowsOf(withVerdicts(latest, found), (namespace) => policyInForce(namespace, (path) => policies.get(path)));
    },
    notices:
      noticeSide === undefined ? (
        shown.hasFailed ? (
          <PoliciesNotice policies={shown} className="px-4 py-3" />
        ) : null
      ) : (
        <ReadNotices {...noticeSide} className="px-4 py-3" />
      ),
    failed: failedSide !== undefined || shown.hasFailed,
    read: right.data?.meta,
  };
}
