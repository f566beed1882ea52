'use client';

import { type UseQueryResult, useQueries } from '@tanstack/react-query';
import { useMemo } from 'react';
import type { Edit } from '../../lib/changes/edit.ts';
import { DELETIONS_MAX, policiesOfKeys } from '../../lib/contract/policy.ts';
import { joinTruncated } from '../../lib/kernel/truncate.ts';
import { type Policies, usePoliciesWithConsumers } from '../policies/environment.tsx';
import { useConsole } from '../shell/console-provider.tsx';
import { useMayRead } from './origin.tsx';
import { type InheritedRead, POLL_MS, inheritedQuery } from './queries.ts';
import { type ResolvedEdits, resolveEdits } from './resolve-edits.ts';
import { POLICIES_FAILED } from '../policies/policies-notice.tsx';

/** Maximum number of unedited consumers that are loaded to preview the effects on them. */
const EFFECTS_MAX = 20;
const NAMED_MAX = 5;
const NO_EDITS: readonly Edit[] = [];

export interface Resolution extends ResolvedEdits {
  /** Those of the edited namespaces, their sources and their consumers. */
  readonly policies: Policies;
  readonly isLoading: boolean;
  /** What the preview lacks. */
  readonly gap: string | null;
  /** Why the edits cannot be saved together. */
  readonly obstacle: string | null;
}

interface Reads {
  readonly loaded: readonly Pick<InheritedRead, 'namespace' | 'data'>[];
  readonly isLoading: boolean;
  readonly failure: string | undefined;
}

function combine(results: readonly UseQueryResult<InheritedRead>[]): Reads {
  return {
    loaded: results.flatMap(({ data }) => (data === undefined ? [] : { namespace: data.namespace, data: data.data })),
    isLoading: results.some(({ isPending, errorUpdateCount }) => isPending && errorUpdateCount === 0),
    failure: results.find(({ error }) => error !== null)?.error?.message,
  };
}

function consumersOf(policies: Policies, sources: ReadonlySet<string>): readonly string[] {
  return [...policies.byPath].flatMap(([path, { inherits }]) => (inherits?.some((source) => sources.has(source)) === true ? path : []));
}

function useResolvedEdits(policies: Policies, loaded: Reads['loaded'], edits: readonly Edit[], otherEdits: readonly Edit[]): ResolvedEdits {
  return useMemo(() => {
    const links = new Map(loaded.map(({ namespace, data }) => [namespace, data.sources ?? []]));
    return resolveEdits({ links, entries: loaded.flatMap(({ data }) => data.items) }, (path) => policies.get(path), edits, otherEdits);
  }, [loaded, policies, edits, otherEdits]);
}

/**
 * Reads the layers that edits concern, and resolves them before and after. Without links, that takes no request.
 *
 * @param enabled false if the present layers do not apply, as to a published request or the rename of a consumer
 */
export function useResolution(edits: readonly Edit[], otherEdits = NO_EDITS, enabled = true): Resolution {
  const { api } = useConsole();
  const policies = usePoliciesWithConsumers([...new Set([...otherEdits, ...edits].map(({ namespace }) => namespace))]);
  const mayRead = useMayRead();
  const sourcesOf = (namespace: string): readonly string[] => policies.get(namespace)?.inherits ?? [];
  const edited = new Set((enabled ? [...otherEdits, ...edits] : []).map(({ namespace }) => namespace));
  const consumers = consumersOf(policies, edited);
  // What a consumer of one source gets is the diff of that source.
  const affected = consumers.filter((one) => sourcesOf(one).length > 1 && !edited.has(one) && mayRead(one));
  const toLoad = [...edited, ...affected.slice(0, EFFECTS_MAX)].filter((one) => sourcesOf(one).length > 0);
  const { loaded, isLoading, failure } = useQueries({
    queries: toLoad.map((namespace) => ({
      ...inheritedQuery(api, namespace, sourcesOf(namespace), 'review'),
      gcTime: 0,
      ...(sourcesOf(namespace).every(mayRead) ? {} : { refetchInterval: POLL_MS }),
    })),
    combine,
  });
  const resolved = useResolvedEdits(policies, loaded, edits, otherEdits);
  const [unmet] = resolved.order.unmet;
  const unread = isLoading ? [] : toLoad.filter((one) => !resolved.outcomes.has(one));
  const isUnordered = unmet !== undefined || unread.some((one) => edited.has(one) && consumers.includes(one));
  const unpreviewed = [...unread, ...affected.slice(EFFECTS_MAX)];
  return {
    ...resolved,
    policies,
    isLoading: isLoading || !policies.isLoaded,
    gap:
      unpreviewed.length === 0
        ? null
        : `The inherited values of ${joinTruncated(unpreviewed, NAMED_MAX)} are not previewed${failure === undefined ? '' : `: ${failure}`}`,
    obstacle: policies.hasFailed
      ? POLICIES_FAILED
      : isUnordered
        ? `${unmet?.key ?? 'A key'} could be absent in between. Save in two steps: first only the new keys, then the other changes.`
        : null,
  };
}

/** Returns whether deletions have to be confirmed: they take a value from a protected namespace, or may take one from such a consumer. */
export function guardsDeletions(
  { outcomes, policies }: Resolution,
  namespace: string,
  deletions: readonly { readonly key: string }[],
): boolean {
  if (!policies.isLoaded) return true;
  const keys = deletions.map(({ key }) => key);
  const isMany = deletions.length > DELETIONS_MAX;
  if (!isMany && outcomes.has(namespace) && deletions.every(({ key }) => outcomes.get(namespace)?.at(key).effect === 'same')) return false;
  // The user may not see every consumer.
  if (isMany && policies.get(namespace)?.sharedWith !== undefined) return true;
  return [namespace, ...consumersOf(policies, new Set([namespace]))].some((one) =>
    policiesOfKeys(one, policies.get, keys).some(({ value }) => value.protected === true),
  );
}
