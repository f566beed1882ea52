/** Enforces `read-replica-max-stale`. */
import type { GroupView } from '../../engine/types.ts';
import { ServiceError } from '../errors.ts';

/** Why a read replica may no longer serve a group; null if it may. @param limitMs 0 for no limit */
export function stalenessErrorOf({ group, role, stale, contactMs }: GroupView, limitMs: number): string | null {
  if (limitMs === 0 || role !== 'read-replica' || !stale || (contactMs ?? Infinity) <= limitMs) return null;
  const since = contactMs === null ? 'since its start' : `for ${Math.floor(contactMs / 1000)} s`;
  return `this read replica has not been current in group ${group} ${since}, which read-replica-max-stale forbids: use another node`;
}

/** @throws ServiceError `node-not-ready` */
export function requireFreshEnough(view: GroupView, limitMs: number): void {
  const error = stalenessErrorOf(view, limitMs);
  if (error !== null) throw new ServiceError('node-not-ready', error, { retryAfterMs: 100 });
}
