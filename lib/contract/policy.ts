/**
 * Computes the settings in force in a namespace from the policies of all paths above it. Protection by any of them applies, so nobody can
 * remove it further down. For label and colour, the nearest policy counts. Patterns are combined.
 */
import { isBelow, matchesEntry, policyPaths } from './coverage.ts';
import { matchesPattern } from './patterns.ts';
import { covers } from './scope.ts';
import { matchesRestricted } from './restricted.ts';

export { policyPaths };

export const POLICY_COLOURS = ['red', 'orange', 'yellow', 'green', 'teal', 'blue', 'purple', 'grey'] as const;
export type PolicyColour = (typeof POLICY_COLOURS)[number];

/** Maximum number of deletions in one batch that a protected namespace accepts without a confirmation. */
export const DELETIONS_MAX = 10;
/** Time for which a node compares a policy's patterns with the stored keys, to report the effect of a change. */
export const POLICY_SCAN_MS_MAX = 3000;

/** A JSON Schema for the values of all keys that match a pattern. */
export interface SchemaRule {
  readonly keys: string;
  readonly schema: Record<string, unknown> | boolean;
}

/** Requires that changes are published through approved change requests. */
export interface ReviewRule {
  readonly approvals: number;
  /** Access rules whose users may approve. By default editors and administrators may. */
  readonly approvers?: string[] | undefined;
  /** API keys, and access rules of workloads, whose requests need no extra approval. */
  readonly trustedProposers?: string[] | undefined;
  /** Paths below that need no review. The other rules of the policy still apply there. */
  readonly except?: string[] | undefined;
}

/** The default plan of rollouts. With `required`, entries change in no other way. */
export interface RolloutRule {
  readonly stages?: number[] | undefined;
  readonly bake?: string | undefined;
  readonly timeout?: string | undefined;
  readonly maxSilent?: number | undefined;
  readonly healthUrl?: string | undefined;
  readonly metrics?:
    | Readonly<{ name: string; query: string; min?: number | undefined; max?: number | undefined; except?: string[] | undefined }>[]
    | undefined;
  readonly maxUnavailable?: number | string | undefined;
  readonly minInstances?: number | undefined;
  readonly requireHealthCheck?: boolean | undefined;
  readonly required?: boolean | undefined;
  /** Whether `maxUnavailable` also limits the restarts that a direct write causes. */
  readonly paceWrites?: boolean | undefined;
}

/** Settings of one policy. */
export interface PolicyContent {
  readonly label?: string | undefined;
  readonly colour?: PolicyColour | undefined;
  /** Labels for the namespaces that match a scope pattern. The first match takes precedence over `label` and `colour`. */
  readonly labels?: { readonly namespaces: string; readonly label: string; readonly colour?: PolicyColour | undefined }[] | undefined;
  /** Whether deleting the namespace, or many entries at once, has to be confirmed. */
  readonly protected?: boolean | undefined;
  /** Paths below this one to which the protection of this policy does not apply. */
  readonly except?: readonly string[] | undefined;
  /** Patterns of keys whose values are meant to differ between environments. */
  readonly own?: readonly string[] | undefined;
  /** Patterns of keys whose values are masked until somebody asks to see them. A pattern with `!` in front exempts keys. */
  readonly secret?: readonly string[] | undefined;
  /** Patterns of keys whose values only callers with the reveal permission can read. `except` does not apply to them. */
  readonly restricted?: string[] | undefined;
  readonly schemas?: SchemaRule[] | undefined;
  /** Keys that cannot be deleted, and are reported while they are missing. */
  readonly required?: string[] | undefined;
  readonly review?: ReviewRule | undefined;
  readonly rollout?: RolloutRule | undefined;
  /** Whether administrators may publish without approvals; true by default. */
  readonly emergency?: boolean | undefined;
  /** Sources of inherited values, of which later ones win. It applies to exactly the namespace of the policy, as does `sharedWith`. */
  readonly inherits?: string[] | undefined;
  /** Scope patterns of the namespaces that may inherit from this one. */
  readonly sharedWith?: string[] | undefined;
}

export type PolicyOf = (path: string) => PolicyContent | undefined;

/** A setting in force, and the path whose policy sets it. An empty path is the policy of the whole cluster. */
export interface InForce<T> {
  readonly value: T;
  readonly from: string;
}

export interface PolicyInForce {
  readonly label: InForce<string> | null;
  readonly colour: InForce<PolicyColour> | null;
  /** Paths whose policies protect the namespace; empty if it is not protected. */
  readonly protectedBy: readonly string[];
  /** Patterns of environment-specific keys, those of the nearest policy first. */
  readonly own: readonly InForce<string>[];
  readonly secret: readonly InForce<string>[];
  /** Absent if no policy restricts keys. */
  readonly restricted?: InForce<string>[] | undefined;
  /** Where the settings were computed. A response of the API lacks it, and its patterns can only be compared with keys. */
  readonly origin?: { readonly namespace: string; readonly policyOf: PolicyOf } | undefined;
}

/** Returns the policies that cover a namespace, or one of its entries, and make no exception for it. The nearest comes first. */
export function bindingPolicies(namespace: string, policyOf: PolicyOf, key?: string): readonly InForce<PolicyContent>[] {
  const binding: InForce<PolicyContent>[] = [];
  for (const from of policyPaths(namespace, key)) {
    const value = policyOf(from);
    if (value !== undefined && value.except?.some((path) => isBelow(path, namespace, key)) !== true) binding.push({ value, from });
  }
  return binding;
}

export function isProtectedKey(namespace: string, policyOf: PolicyOf, key: string): boolean {
  return bindingPolicies(namespace, policyOf, key).some(({ value }) => value.protected === true);
}

/** Returns the policies that bind any of the keys, each once and the nearest first. Without keys, those of the whole namespace. */
export function policiesOfKeys(namespace: string, policyOf: PolicyOf, keys: readonly string[] = []): readonly InForce<PolicyContent>[] {
  if (keys.length === 0) return bindingPolicies(namespace, policyOf);
  // Policies and their exceptions name folders, so they bind all keys of a folder alike.
  const folders = new Set(keys.map((key) => key.slice(0, key.lastIndexOf('/') + 1)));
  const byPath = new Map([...folders].flatMap((folder) => bindingPolicies(namespace, policyOf, folder)).map((one) => [one.from, one]));
  return [...byPath.values()].toSorted((a, b) => b.from.length - a.from.length);
}

export function policyInForce(namespace: string, policyOf: PolicyOf): PolicyInForce {
  let label: PolicyInForce['label'] = null;
  let colour: PolicyInForce['colour'] = null;
  const patterns: Record<PatternField, InForce<string>[]> = { own: [], secret: [], restricted: [] };
  for (const from of policyPaths(namespace)) {
    const policy = policyOf(from);
    if (policy === undefined) continue;
    const marks = { ...policy, ...policy.labels?.find(({ namespaces }) => namespace !== '' && covers([namespaces], namespace)) };
    if (marks.label !== undefined) label ??= { value: marks.label, from };
    if (marks.colour !== undefined) colour ??= { value: marks.colour, from };
    for (const field of PATTERN_FIELDS) patterns[field].push(...(policy[field] ?? []).map((value) => ({ value, from })));
  }
  const protectedBy = bindingPolicies(namespace, policyOf).flatMap(({ value, from }) => (value.protected === true ? [from] : []));
  const { own, secret, restricted } = patterns;
  return { label, colour, protectedBy, own, secret, ...(restricted.length === 0 ? {} : { restricted }), origin: { namespace, policyOf } };
}

/** Returns the schemas of all policies that apply to a whole namespace, whatever keys they are for. */
export function schemasInForce(namespace: string, policyOf: PolicyOf): readonly InForce<SchemaRule>[] {
  return bindingPolicies(namespace, policyOf).flatMap(({ value: { schemas = [] }, from }) => schemas.map((value) => ({ value, from })));
}

/** Returns the schemas that the value of an entry has to match. */
export function schemasOfKey(namespace: string, policyOf: PolicyOf, key: string): readonly InForce<SchemaRule>[] {
  return bindingPolicies(namespace, policyOf, key).flatMap(({ value: { schemas = [] }, from }) =>
    schemas.filter(({ keys }) => matchesEntry(keys, from, namespace, key)).map((value) => ({ value, from })),
  );
}

export interface ReviewInForce {
  /** Rules that all have to be satisfied, the nearest first. Empty if the entries can be written directly. */
  readonly review: InForce<ReviewRule>[];
  /** Whether every policy allows emergency publications. */
  readonly emergency: boolean;
}

/** Returns what a change of the keys needs. Without keys, what applies to the namespace as a whole. */
export function reviewInForce(namespace: string, policyOf: PolicyOf, keys?: readonly string[]): ReviewInForce {
  const reviewPolicyOf: PolicyOf = (path) => {
    const policy = policyOf(path);
    return policy?.review?.except === undefined ? policy : { ...policy, except: [...(policy.except ?? []), ...policy.review.except] };
  };
  return {
    review: policiesOfKeys(namespace, reviewPolicyOf, keys).flatMap(({ value: { review }, from }) =>
      review === undefined ? [] : [{ value: review, from }],
    ),
    emergency: policiesOfKeys(namespace, policyOf, keys).every(({ value }) => value.emergency !== false),
  };
}

const PATTERN_FIELDS = ['own', 'secret', 'restricted'] as const;
export type PatternField = (typeof PATTERN_FIELDS)[number];
export type Patterns = Partial<Pick<PolicyInForce, PatternField | 'origin'>>;

/** Returns the patterns of a field that match a key, those of the nearest policy first. Exemptions from `secret` keep their `!`. */
export function patternsOfKey(policy: Patterns, field: PatternField, key: string): readonly InForce<string>[] {
  const matches = field === 'restricted' ? matchesRestricted : matchesPattern;
  const withoutNegation = (pattern: string): string => (field === 'secret' ? pattern.replace(/^!/, '') : pattern);
  if (policy.origin === undefined) return (policy[field] ?? []).filter(({ value }) => matches(withoutNegation(value), key));
  const { namespace, policyOf } = policy.origin;
  const found: InForce<string>[] = [];
  for (const from of policyPaths(namespace, key))
    for (const value of policyOf(from)?.[field] ?? [])
      if (matchesEntry(withoutNegation(value), from, namespace, key, matches)) found.push({ value, from });
  return found;
}

export function isOwnKey(policy: Patterns, key: string): boolean {
  return patternsOfKey(policy, 'own', key).length > 0;
}

export function isRestrictedKey(policy: Patterns, key: string): boolean {
  return patternsOfKey(policy, 'restricted', key).length > 0;
}
