/** Which keys have restricted values, and who may reveal them. */
import { isBelow, matchesEntry } from './coverage.ts';
import type { Grant, Revision } from './model.ts';
import { matchesPattern } from './patterns.ts';
import { covers } from './scope.ts';

/** The `restricted` patterns of one policy. An empty path is the whole cluster. */
export interface Restriction {
  readonly path: string;
  readonly patterns: readonly string[];
}

/** Ignores case. Upper case is used because, unlike lower case, it does not depend on a letter's position. */
export function matchesRestricted(pattern: string, key: string): boolean {
  return matchesPattern(pattern.toUpperCase(), key.toUpperCase());
}

export function isRestricted(restrictions: readonly Restriction[], namespace: string, key: string): boolean {
  return restrictions.some(
    ({ path, patterns }) =>
      isBelow(path, namespace, key) && patterns.some((pattern) => matchesEntry(pattern, path, namespace, key, matchesRestricted)),
  );
}

/** Cluster administrators have the permission implicitly, because they could grant it to themselves. */
export function grantsReveal({ role, scope, reveal }: Grant): boolean {
  return reveal === true || (role === 'admin' && scope === null);
}

type RevealFields = Pick<Grant, 'reveal' | 'revealSources'>;

/** The fields of a grant about restricted values. Each is absent unless it allows something. */
export function revealFields({ reveal, revealSources = [] }: RevealFields): RevealFields {
  return { ...(reveal === true ? { reveal } : {}), ...(revealSources.length === 0 ? {} : { revealSources }) };
}

export function mayReveal(grants: readonly Grant[], namespace: string): boolean {
  return grants.some((grant) => grantsReveal(grant) && covers(grant.scope, namespace));
}

/** Like `mayReveal`, for the current values of a layer that a consumer inherits. */
export function mayRevealInherited(grants: readonly Grant[], consumer: string, layer: string): boolean {
  return (
    mayReveal(grants, layer) ||
    grants.some(({ scope, revealSources }) => revealSources?.includes(layer) === true && covers(scope, consumer))
  );
}

export type RevisionName = Pick<Revision, 'namespace' | 'key' | 'revision'>;

/** Marks content whose `value` is not the real one, and must never be written. */
export interface Withheld {
  readonly restricted?: boolean | undefined;
  /** Where a caller with the permission can read the value. */
  readonly source?: RevisionName | undefined;
}

export function withheldOf({ restricted, namespace, key, revision }: RevisionName & Withheld): Withheld {
  return restricted === true ? { restricted, source: { namespace, key, revision } } : {};
}

/** Withheld values are known to be equal only if they are the same revision. */
export function haveSameSource({ source: a }: Withheld, { source: b }: Withheld): boolean {
  return a !== undefined && a.namespace === b?.namespace && a.key === b.key && a.revision === b.revision;
}

/** Why an undo does not return a secret to a key that is no longer restricted. */
export function liftedReason({ namespace, key }: Pick<Revision, 'namespace' | 'key'>): string {
  return `${key} was restricted when it had this value, which every viewer would now get: restrict ${key} in ${namespace} first`;
}
