/** Checks of the caller's rights. Every service calls one before anything else. */
import { type Principal, type Right, hasRight, mayAdminister, hasRightIn } from '../auth/principal.ts';
import { ServiceError } from './errors.ts';

/** Describes the caller in an error. Only a key that stands for itself is called a key, not a person or workload. */
function describeCaller({ name, vouched, by }: Principal): string {
  return `${vouched === undefined && by === undefined ? 'the key ' : ''}${JSON.stringify(name)}`;
}

/** @throws ServiceError `forbidden` if no role of the caller has the right */
export function requireRight(principal: Principal, right: Right): void {
  if (hasRight(principal.role, right)) return;
  const role = right === 'admin' ? 'admin' : 'editor or admin';
  throw new ServiceError('forbidden', `${describeCaller(principal)} has the role ${principal.role}: this needs ${role}`);
}

/** @throws ServiceError `forbidden` if the caller lacks the right, or has it in other namespaces only */
export function requireNamespace(principal: Principal, right: Right, namespace: string): void {
  requireRight(principal, right);
  if (hasRightIn(principal.grants, right, namespace)) return;
  const scopes = principal.grants.flatMap(({ role, scope }) => (hasRight(role, right) ? (scope ?? []) : []));
  throw new ServiceError(
    'forbidden',
    `You do not have ${right === 'read' ? '' : `${right} `}access to ${namespace}: ${describeCaller(principal)} is limited to ${[...new Set(scopes)].join(', ')}`,
  );
}

/**
 * Checks the right to change what belongs to the whole cluster. Administrators of single namespaces lack it, or they could extend their own
 * rights.
 */
export function requireCluster(principal: Principal): void {
  requireRight(principal, 'admin');
  if (mayAdminister(principal.grants)) return;
  throw new ServiceError('forbidden', `${describeCaller(principal)} is limited to namespaces: this needs an admin key without limits`);
}
