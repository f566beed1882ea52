/** The authenticated caller of a request (an API key, a person or a workload), and what it may do. */
import type { Grant, Role } from '../../lib/contract/model.ts';
import { covers, overlap } from '../../lib/contract/scope.ts';
import type { Claims } from './access-rules.ts';
import { grantsReveal, mayReveal, revealFields } from '../../lib/contract/restricted.ts';

export interface Principal {
  /** Id of the key, the person or the workload. */
  readonly keyId: string;
  readonly name: string;
  /** Grants of the caller, at least one. An API key has exactly one. */
  readonly grants: readonly Grant[];
  /** Highest role of the grants. */
  readonly role: Role;
  /** Namespace prefixes of all grants together; null for all namespaces. */
  readonly scope: readonly string[] | null;
  readonly via: 'bearer' | 'cookie';
  /** Issuer and claims of a workload, so that it can be evaluated again when the rules change. */
  readonly vouched?: { readonly issuer: string; readonly claims: Claims } | undefined;
  /** Whether the issuer and signing key of a workload token are still trusted. Only the node that verified the token has it. */
  readonly isTrusted?: (() => boolean) | undefined;
  /** Whether this is an API key that may only download backups. */
  readonly backupOnly?: boolean | undefined;
  /** If another node has authenticated the caller, the index of `default` that it had applied. */
  readonly authenticatedIndex?: number | undefined;
  /** If the leader has authenticated the caller for a node that is behind, the epoch of its rules. */
  readonly rulesEpoch?: number | undefined;
  /** Whether the node itself acts in this name, so that there is no credential to check. */
  readonly isImpersonated?: true | undefined;
  /** Issuer at which a user began this session. */
  readonly issuer?: string | undefined;
  /** What a person uses: a session that began with the sign-in at this log index, or one of their keys. */
  readonly by?: { readonly signedInIndex: number } | { readonly key: string } | undefined;
  /** Time at which the key, token or session ends, in milliseconds; null for never. */
  readonly expiresAtMs: number | null;
}

/** Right that a route requires. `open` requires none. */
export type Right = 'open' | 'read' | 'write' | 'admin';

const RANK: Readonly<Record<Role, number>> = { viewer: 1, editor: 2, admin: 3 };
const REQUIRED_RANK: Readonly<Record<Right, number>> = { open: 0, read: 1, write: 2, admin: 3 };

/** Whether the role has the right, in whatever namespace. */
export function hasRight(role: Role, right: Right): boolean {
  return RANK[role] >= REQUIRED_RANK[right];
}

export { covers };
export type { Grant };

const namesSource = ({ revealSources }: Grant, source: string): boolean => revealSources?.includes(source) === true;

/** Limits the grants, so that none of them allows more than `limit` does. */
export function limitGrants(grants: readonly Grant[], limit: Grant): readonly Grant[] {
  return grants.flatMap((grant) => {
    const { role, scope } = grant;
    const revealSources = [...new Set([...(limit.revealSources ?? []), ...(grant.revealSources ?? [])])].filter(
      (source) =>
        (namesSource(limit, source) || (limit.reveal === true && covers(limit.scope, source))) &&
        (namesSource(grant, source) || mayReveal(grants, source)),
    );
    const reveal = revealFields({ reveal: limit.reveal === true && grantsReveal(grant), revealSources });
    const both = scope === null ? limit.scope : limit.scope === null ? scope : intersectScopes(scope, limit.scope);
    return both !== null && both.length === 0 ? [] : [{ role: RANK[role] < RANK[limit.role] ? role : limit.role, scope: both, ...reveal }];
  });
}

/** The scope that both scopes cover. */
function intersectScopes(a: readonly string[], b: readonly string[]): readonly string[] {
  return [...new Set(a.flatMap((one) => b.flatMap((other) => overlap(one, other) ?? [])))];
}

/** Whether `grants` allow everything that `earlierGrants` allowed. */
export function includesGrants(grants: readonly Grant[], earlierGrants: readonly Grant[]): boolean {
  const coversScope = (candidates: readonly Grant[], { scope }: Grant): boolean => {
    const scopes = candidates.map((grant) => grant.scope);
    return scopes.includes(null) || scopes.includes(scope) || scope?.every((path) => scopes.some((one) => covers(one, path))) === true;
  };
  return earlierGrants.every((old) => {
    const withRole = grants.filter(({ role }) => RANK[role] >= RANK[old.role]);
    const keepsSource = (source: string): boolean =>
      mayReveal(grants, source) ||
      coversScope(
        grants.filter((grant) => namesSource(grant, source)),
        old,
      );
    return (
      coversScope(withRole, old) &&
      (old.reveal !== true || coversScope(grants.filter(grantsReveal), old)) &&
      (old.revealSources ?? []).every(keepsSource)
    );
  });
}

/** Whether one of the grants has the right in the namespace. */
export function hasRightIn(grants: readonly Grant[], right: Right, namespace: string): boolean {
  return grants.some(({ role, scope }) => hasRight(role, right) && covers(scope, namespace));
}

/** Whether one of the grants makes an administrator of the whole cluster. */
export function mayAdminister(grants: readonly Grant[]): boolean {
  return grants.some(({ role, scope }) => scope === null && hasRight(role, 'admin'));
}

/** Summarises grants as one role and one scope, for code that knows no more than that. */
export function summaryOf(grants: readonly Grant[]): Grant {
  const role = grants.reduce<Role>((highest, grant) => (RANK[grant.role] > RANK[highest] ? grant.role : highest), 'viewer');
  if (grants.some(({ scope }) => scope === null)) return { role, scope: null };
  return { role, scope: [...new Set(grants.flatMap(({ scope }) => scope ?? []))] };
}

/** Encodes a principal for the node that will handle the request instead of this one. */
export function encodePrincipal(principal: Principal): string {
  return JSON.stringify(principal);
}

/** Decodes a principal that a node of the same cluster encoded. */
export function decodePrincipal(text: string): Principal {
  return JSON.parse(text) as Principal;
}

/** Whether a node makes the call itself, which has no key id. */
export function isSystem({ keyId }: Pick<Principal, 'keyId'>): boolean {
  return keyId === '';
}

/** Whether a job of a node makes the call, as the system or in the name of a user. */
export function isJob(principal: Principal): boolean {
  return isSystem(principal) || principal.isImpersonated === true;
}
