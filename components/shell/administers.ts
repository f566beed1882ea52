import type { Session } from '../../lib/contract/schemas/access.ts';

/** Whether a person may manage the whole cluster. An administrator of some namespaces who can only read the others may not. */
export function isClusterAdmin({ grants }: Pick<Session, 'grants'>): boolean {
  return grants.some(({ role, scope }) => role === 'admin' && scope === null);
}
