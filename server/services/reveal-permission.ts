/** The permission to reveal restricted values, and how a service reads without it. */
import { isSystem } from '../auth/principal.ts';
import { mayReveal, mayRevealInherited } from '../../lib/contract/restricted.ts';
import type { Call } from './call.ts';
import { ServiceError } from './errors.ts';

/** Audits what a service does with restricted values outside of reads. Neither method waits. */
export interface RevealAudit {
  /** Audits a refusal, and returns the error for the caller. @param action such as `reading` */
  refuse(call: Call, action: string, namespace: string, key: string): ServiceError;
  backup(call: Call): void;
}

/** The call with another treatment of restricted values. */
export function withRestricted<C extends Call>(call: C, restricted: Call['restricted']): C {
  return { ...call, restricted };
}

/** A node that acts by itself has no permission: it could pass the value on without an audit event that names the reader. */
export function canReveal({ principal }: Pick<Call, 'principal'>, namespace: string): boolean {
  return !isSystem(principal) && mayReveal(principal.grants, namespace);
}

/** Like `canReveal`, for a read that may go through a link. */
export function canRevealLayer(call: Pick<Call, 'principal' | 'via'>, layer: string): boolean {
  const consumer = call.via?.at(-1);
  return consumer === undefined
    ? canReveal(call, layer)
    : !isSystem(call.principal) && mayRevealInherited(call.principal.grants, consumer, layer);
}

/** @param action such as `reading` */
export function revealRequired({ via }: Pick<Call, 'via'>, action: string, namespace: string, key: string): ServiceError {
  const isSource = (via?.at(-1) ?? namespace) !== namespace;
  const forSource = isSource ? ` for this source (--reveal --reveal-sources ${namespace})` : '';
  return new ServiceError(
    'reveal-required',
    `the value of ${key} in ${namespace} is restricted: ${action} it needs an API key or access rule with the reveal permission${forSource}`,
  );
}
