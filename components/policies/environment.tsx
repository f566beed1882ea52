'use client';

import { ShieldCheck } from 'lucide-react';
import { type ReactElement, type ReactNode, createContext, useContext, useMemo } from 'react';
import {
  type PolicyContent,
  type PolicyInForce,
  type SchemaRule,
  policiesOfKeys,
  policyInForce,
  reviewInForce,
  schemasOfKey,
} from '../../lib/contract/policy.ts';
import { rolloutInForce } from '../../lib/contract/rollouts.ts';
import { cx } from '../ui/cx.ts';

/** Policies, by their paths. */
export type Policies = ReadonlyMap<string, PolicyContent>;

const noPolicies: Policies = new Map();
const Context = createContext(noPolicies);
const ResolverContext = createContext((namespace: string): PolicyInForce => policyInForce(namespace, () => undefined));

/** Resolves each namespace once, because every cell of a table asks for it. */
function createPolicyResolver(policies: Policies): (namespace: string) => PolicyInForce {
  const cache = new Map<string, PolicyInForce>();
  return (namespace) => {
    const policy = cache.get(namespace) ?? policyInForce(namespace, (path) => policies.get(path));
    cache.set(namespace, policy);
    return policy;
  };
}

/** Provides the policies of all paths to components that show or change parts of a namespace. */
export function EnvironmentProvider({ policies, children }: { readonly policies: Policies; readonly children: ReactNode }): ReactElement {
  const policyOf = useMemo(() => createPolicyResolver(policies), [policies]);
  return (
    <Context value={policies}>
      <ResolverContext value={policyOf}>{children}</ResolverContext>
    </Context>
  );
}

/**
 * Returns the settings in force for a namespace: its label and colour, whether it is protected, and which values are secret or differ on
 * purpose.
 */
export function useEnvironment(namespace: string): PolicyInForce {
  const policyOf = usePolicyOf();
  return useMemo(() => policyOf(namespace), [namespace, policyOf]);
}

/** Like `useEnvironment`, for components that deal with several namespaces. */
export function usePolicyOf(): (namespace: string) => PolicyInForce {
  return useContext(ResolverContext);
}

/** Returns the policies of all paths. */
export function usePolicies(): Policies {
  return useContext(Context);
}

/** Returns some namespaces and their sources. */
export function useLayers(namespaces: readonly string[]): readonly string[] {
  const policies = useContext(Context);
  return namespaces.flatMap((namespace) => [namespace, ...(policies.get(namespace)?.inherits ?? [])]);
}

/** A test of some keys of a namespace or, without `changes`, of the whole namespace. */
type KeysTest = (namespace: string, changes?: readonly { readonly key: string }[]) => boolean;

const keysOf = (changes: Parameters<KeysTest>[1] = []): readonly string[] => changes.map(({ key }) => key);

/** Returns a function that tells whether deletions have to be confirmed. */
export function useIsProtected(): KeysTest {
  const policies = useContext(Context);
  return (namespace, changes) =>
    policiesOfKeys(namespace, (path) => policies.get(path), keysOf(changes)).some(({ value }) => value.protected === true);
}

/** Returns a function that tells whether entries change only through change requests. */
export function useNeedsApproval(): KeysTest {
  const policies = useContext(Context);
  return (namespace, changes) => reviewInForce(namespace, (path) => policies.get(path), keysOf(changes)).review.length > 0;
}

/** Returns a function that tells whether entries change only through rollouts. */
export function useNeedsRollout(): KeysTest {
  const policies = useContext(Context);
  return (namespace, changes) => rolloutInForce(namespace, (path) => policies.get(path), keysOf(changes)).requiredBy !== null;
}

/** Returns the schemas that the values of a key must match. */
export function useSchemas(namespace: string, key: string): readonly SchemaRule['schema'][] {
  const policies = useContext(Context);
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
  const { label, colour, protectedBy } = useEnvironment(namespace);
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
