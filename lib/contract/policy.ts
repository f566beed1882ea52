/**
 * Computes the settings in force in a namespace from the policies of all paths above it. Protection by any of them applies, so nobody can
 * remove it further down. For label and colour, the nearest policy counts. Patterns are combined.
 */
import { isWithin } from './names.ts';
import { matchesPattern } from './patterns.ts';
import { covers } from './scope.ts';
import { matchesRestricted } from './restricted.ts';

export const POLICY_COLOURS = ['red', 'orange', 'yellow', 'green', 'teal', 'blue', 'purple', 'grey'] as const;
export type PolicyColour = (typeof POLICY_COLOURS)[number];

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
}

/** The default plan of rollouts. With `required`, entries change in no other way. */
export interface RolloutRule {
  readonly stages?: number[] | undefined;
  readonly bake?: string | undefined;
  readonly timeout?: string | undefined;
  readonly maxSilent?: number | undefined;
  readonly healthUrl?: string | undefined;
  readonly required?: boolean | undefined;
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
  readonly review?: ReviewRule | undefined;
  readonly rollout?: RolloutRule | undefined;
  /** Whether administrators may publish without approvals; true by default. */
  readonly emergency?: boolean | undefined;
}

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
  /** Patterns of own keys, those of the nearest policy first. */
  readonly own: readonly InForce<string>[];
  readonly secret: readonly InForce<string>[];
  /** Absent if no policy restricts keys. */
  readonly restricted?: InForce<string>[] | undefined;
}

/** Returns the paths whose policies apply to a namespace: the namespace itself, all paths above it, and the whole cluster. */
export function policyPaths(namespace: string): readonly string[] {
  const paths: string[] = [];
  for (let path = namespace; path !== ''; path = path.slice(0, Math.max(0, path.lastIndexOf('/')))) paths.push(path);
  return [...paths, ''];
}

export function policyInForce(namespace: string, policyOf: (path: string) => PolicyContent | undefined): PolicyInForce {
  let label: PolicyInForce['label'] = null;
  let colour: PolicyInForce['colour'] = null;
  const protectedBy: string[] = [];
  const own: InForce<string>[] = [];
  const secret: InForce<string>[] = [];
  for (const from of policyPaths(namespace)) {
    const policy = policyOf(from);
    if (policy === undefined) continue;
    const marks = { ...policy, ...policy.labels?.find(({ namespaces }) => namespace !== '' && covers([namespaces], namespace)) };
    if (marks.label !== undefined) label ??= { value: marks.label, from };
    if (marks.colour !== undefined) colour ??= { value: marks.colour, from };
    const isExcepted = policy.except?.some((path) => isWithin(namespace, path)) === true;
    if (policy.protected === true && !isExcepted) protectedBy.push(from);
    own.push(...(policy.own ?? []).map((value) => ({ value, from })));
    secret.push(...(policy.secret ?? []).map((value) => ({ value, from })));
  }
  const restricted = policyPaths(namespace).flatMap((from) => (policyOf(from)?.restricted ?? []).map((value) => ({ value, from })));
  return { label, colour, protectedBy, own, secret, ...(restricted.length === 0 ? {} : { restricted }) };
}

/** Returns the schemas of all policies that apply to a namespace. A value has to match each one whose pattern matches its key. */
export function schemasInForce(namespace: string, policyOf: (path: string) => PolicyContent | undefined): readonly InForce<SchemaRule>[] {
  return policyPaths(namespace).flatMap((from) => {
    const { schemas = [], except = [] } = policyOf(from) ?? {};
    return except.some((path) => isWithin(namespace, path)) ? [] : schemas.map((value) => ({ value, from }));
  });
}

export interface ReviewInForce {
  /** Rules that all have to be satisfied, the nearest first. Empty if the namespace can be written directly. */
  readonly review: InForce<ReviewRule>[];
  /** Whether every policy allows emergency publications. */
  readonly emergency: boolean;
}

export function reviewInForce(namespace: string, policyOf: (path: string) => PolicyContent | undefined): ReviewInForce {
  const review: InForce<ReviewRule>[] = [];
  let emergency = true;
  for (const from of policyPaths(namespace)) {
    const policy = policyOf(from);
    if (policy === undefined || policy.except?.some((path) => isWithin(namespace, path)) === true) continue;
    if (policy.review !== undefined) review.push({ value: policy.review, from });
    if (policy.emergency === false) emergency = false;
  }
  return { review, emergency };
}

export function isOwnKey({ own }: Pick<PolicyInForce, 'own'>, key: string): boolean {
  return own.some(({ value }) => matchesPattern(value, key));
}

export function isRestrictedKey({ restricted = [] }: Pick<PolicyInForce, 'restricted'>, key: string): boolean {
  return restricted.some(({ value }) => matchesRestricted(value, key));
}
