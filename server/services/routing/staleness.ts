/** Enforces `voter-max-stale` and `read-replica-max-stale`. */
import { ageMsOf } from '../../engine/staleness.ts';
import type { GroupView } from '../../engine/types.ts';
import { ServiceError } from '../errors.ts';
import type { StaleLimits } from '../settings.ts';

/** Why a stale replica may no longer serve its group; null if it may. */
export function stalenessErrorOf(view: GroupView, limits: StaleLimits): string | null {
  if (!view.stale) return null;
  const isReadReplica = view.role === 'read-replica';
  const limitMs = isReadReplica ? limits.readReplica : limits.voter;
  const ageMs = ageMsOf(view);
  if (limitMs === 0 || (ageMs ?? Infinity) <= limitMs) return null;
  const since = ageMs === null ? 'since its start' : `for ${Math.floor(ageMs / 1000)} s`;
  const [subject, setting] = isReadReplica ? ['read replica', 'read-replica-max-stale'] : ['node', 'voter-max-stale'];
  return `this ${subject} has not been current in group ${view.group} ${since}, which ${setting} forbids: use another node`;
}

/** @throws ServiceError `node-not-ready` */
export function requireFreshEnough(view: GroupView, limits: StaleLimits): void {
  const error = stalenessErrorOf(view, limits);
  if (error !== null) throw new ServiceError('node-not-ready', error, { retryAfterMs: 100 });
}
