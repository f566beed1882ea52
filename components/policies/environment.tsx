'use client';

import { type UseQueryResult, useQueries } from '@tanstack/react-query';
import { ShieldCheck } from 'lucide-react';
import { type ReactElement, useMemo } from 'react';
import { type PolicyInForce, type SchemaRule, policyInForce, reviewInForce, schemasOfKey } from '../../lib/contract/policy.ts';
import { rolloutInForce } from '../../lib/contract/rollouts.ts';
import { isProduction } from '../../lib/contract/stages.ts';
import { cx } from '../ui/cx.ts';
import type { Answer } from '../../lib/client/types.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { type LoadedPolicies, type Selection, type Subject, combineSelections } from './loaded-policies.ts';
import { policiesQuery, subjectsOf } from './queries.ts';

export interface Policies extends LoadedPolicies {
  /** Until then, values are masked, and the absence of a rule means nothing. */
  readonly isLoaded: boolean;
  /** Whether some are not loaded because a read has failed. It is retried. */
  readonly hasFailed: boolean;
}

interface Reads extends Pick<Policies, 'isLoaded' | 'hasFailed'> {
  readonly selections: readonly Selection[];
}

function combine(results: readonly UseQueryResult<Answer<Selection>>[]): Reads {
  const missing = results.filter(({ data }) => data === undefined);
  return {
    selections: results.flatMap(({ data }) => data?.data ?? []),
    isLoaded: missing.length === 0,
    hasFailed: missing.some(({ errorUpdateCount, failureCount }) => errorUpdateCount + failureCount > 0),
  };
}

function useSubjects(subjects: readonly Subject[]): Policies {
  const { api } = useConsole();
  const { selections, isLoaded, hasFailed } = useQueries({ queries: subjects.map((subject) => policiesQuery(api, subject)), combine });
  return useMemo(() => ({ ...combineSelections(selections), isLoaded, hasFailed }), [selections, isLoaded, hasFailed]);
}

/** Loads the policies of some namespaces and their sources. For a folder, use the filter `paths`, which leaves out everything below it. */
export function usePolicies(paths: readonly string[], filter: Subject['filter'] = 'namespaces'): Policies {
  return useSubjects(subjectsOf(filter, paths));
}

/** Like `usePolicies`, with those of the consumers, which a change of a source concerns too. */
export function usePoliciesWithConsumers(namespaces: readonly string[]): Policies {
  const own = usePolicies(namespaces);
  const sources = namespaces.filter((namespace) => own.get(namespace)?.sharedWith !== undefined);
  return useSubjects([...subjectsOf('namespaces', namespaces), ...subjectsOf('consumersOf', sources)]);
}

/** Resolves each namespace once, because every row of a table asks for it. */
function createPolicyResolver(policies: Policies): (namespace: string) => PolicyInForce {
  const cache = new Map<string, PolicyInForce>();
  return (namespace) => {
    const policy = cache.get(namespace) ?? policyInForce(namespace, policies.get);
    cache.set(namespace, policy);
    return policy;
  };
}

/**
 * Returns the settings in force for a namespace: its label and colour, whether it is protected, and which values are secret or differ on
 * purpose.
 */
export function useEnvironment(namespace: string): PolicyInForce {
  return usePolicyOf([namespace])(namespace);
}

/** Like `useEnvironment`, for several namespaces and their sources. */
export function usePolicyOf(namespaces: readonly string[]): (namespace: string) => PolicyInForce {
  const policies = usePolicies(namespaces);
  return useMemo(() => createPolicyResolver(policies), [policies]);
}

/** Whether the name or the label of a namespace says that it is production. */
export function isProductionIn(policies: Policies, namespace: string): boolean {
  return isProduction(namespace) || isProduction(policyInForce(namespace, policies.get).label?.value ?? '');
}

/** Returns some namespaces and their sources. */
export function useLayers(namespaces: readonly string[]): readonly string[] {
  const policies = usePolicies(namespaces, 'paths');
  return namespaces.flatMap((namespace) => [namespace, ...(policies.get(namespace)?.inherits ?? [])]);
}

/** A test of some keys of a namespace or, without `changes`, of the whole namespace. */
type KeysTest = (namespace: string, changes?: readonly { readonly key: string }[]) => boolean;

const keysOf = (changes: Parameters<KeysTest>[1] = []): readonly string[] => changes.map(({ key }) => key);

/** Returns a function that tells whether entries change only through change requests. */
export function useNeedsApproval(namespaces: readonly string[]): KeysTest {
  const policies = usePolicies(namespaces);
  return (namespace, changes) => reviewInForce(namespace, (path) => policies.get(path), keysOf(changes)).review.length > 0;
}

/** Returns a function that tells whether entries change only through rollouts. */
export function useNeedsRollout(namespaces: readonly string[]): KeysTest {
  const policies = usePolicies(namespaces);
  return (namespace, changes) => rolloutInForce(namespace, (path) => policies.get(path), keysOf(changes)).requiredBy !== null;
}

/** Returns the schemas that the values of a key must match. */
export function useSchemas(namespace: string, key: string): readonly SchemaRule['schema'][] {
  const policies = usePolicies([namespace]);
  return useMemo(
    () => schemasOfKey(namespace, (path) => policies.get(path), key).map(({ value }) => value.schema),
    [policies, namespace, key],
  );
}

/** Label of a namespace in its colour, such as “production”; nothing if it has no label. */
export function EnvironmentBadge({
  namespace,
  className,
}: {
  readonly namespace: string;
  readonly className?: string | undefined;
}): ReactElement | null {
  const { label, colour, protectedBy } = policyInForce(namespace, usePolicies([namespace], 'paths').get);
  if (label === null) return null;
  return (
    <span
      data-colour={colour?.value ?? 'grey'}
      title={protectedBy.length > 0 ? 'Protected: deletions have to be confirmed by name' : undefined}
      className={cx(
        'inline-flex h-5 shrink-0 items-center gap-1 rounded-full border border-(--env)/40 bg-(--env-wash) px-2 text-2xs font-medium whitespace-nowrap text-(--env)',
        className,
      )}
    >
      {protectedBy.length > 0 ? <ShieldCheck className="size-3" aria-hidden /> : null}
      {label.value}
    </span>
  );
}
