/** Checks a caller again after a wait, so that nothing that was written after a withdrawal of access is delivered. */
import { type Grant, type Principal, includesGrants, type Right, isSystem } from '../auth/principal.ts';
import { linearizable } from './routing/linearizable.ts';
import type { Call } from './call.ts';
import type { Services } from './context.ts';
import { noLeader, ServiceError } from './errors.ts';
import type { CommandBody } from '../state/types.ts';
import { requireNamespace } from './guards.ts';
import { requireSubscriber } from './rules/links.ts';
import type { WriteToCheck } from './write/stages.ts';

/**
 * @returns the caller with its present permissions if they have changed; otherwise null
 * @throws ServiceError `unauthenticated` if it has lost all; for a write, as `accessLostError` says
 */
export function changedCaller(
  { refresh }: Services,
  { principal, relayed }: Pick<Call, 'principal' | 'relayed'>,
  isWrite = false,
): Principal | null {
  if (isUncheckable(principal, relayed)) return null;
  const current = refresh(principal);
  if (current === null)
    throw isWrite ? accessLostError(principal) : new ServiceError('unauthenticated', 'your access has expired or was revoked');
  return includesGrants(current.grants, principal.grants) && includesGrants(principal.grants, current.grants)
    ? null
    : { ...principal, ...current };
}

/** Like `changedCaller`, but only if the caller has lost a permission. */
export function narrowedCaller(services: Services, call: Pick<Call, 'principal' | 'relayed'>): Principal | null {
  const current = changedCaller(services, call);
  return current === null || includesGrants(current.grants, call.principal.grants) ? null : current;
}

/** Without the index at which another node has authenticated a caller, this one cannot tell a new credential from a revoked one. */
function isUncheckable({ authenticatedIndex }: Principal, relayed: boolean): boolean {
  return relayed && authenticatedIndex === undefined;
}

/** For an action that is no command, and so carries no epoch: authenticates the caller by the latest rules. */
export async function requireStillAuthorized(services: Services, call: Call): Promise<void> {
  try {
    await services.reads.readCluster({ type: 'guard' }, linearizable(call));
  } catch (error) {
    throw error instanceof ServiceError && error.code === 'read-index-timeout' ? noLeader(error.message) : error;
  }
  clusterWriteEpoch(services, call);
}

/**
 * Checks the author of a command for the whole cluster, so that a lagging node cannot let a revoked administrator create a new key.
 *
 * @returns the epoch of the rules that the command has to carry; 0 for sign-ins and commands of the system
 */
export function clusterWriteEpoch(services: Services, call: Call): number {
  const { keyId, grants } = call.principal;
  if (isSystem({ keyId }) || grants.length === 0) return 0;
  const epoch = services.rules.epoch();
  if (services.rules.hasChangedRecently() && narrowedCaller(services, call) !== null)
    throw new ServiceError('rules-changed', 'your permissions changed during this request: nothing was written', { retryAfterMs: 100 });
  return Math.max(1, epoch);
}

/** The access of a caller whose response lasts, such as a stream. It ends for good when the caller loses any permission. */
export class Access {
  readonly #refresh: Services['refresh'];
  readonly #principal: Principal;
  #grants: Principal['grants'] | null;

  constructor({ refresh }: Pick<Services, 'refresh'>, principal: Principal) {
    this.#refresh = refresh;
    this.#principal = principal;
    this.#grants = principal.grants;
  }

  /** The caller with its present permissions; null if its access has ended. */
  current(): Principal | null {
    const oldGrants = this.#grants;
    const current = oldGrants === null ? null : this.#refresh(this.#principal);
    if (oldGrants !== null && current !== null && areSameGrants(current.grants, oldGrants)) return current;
    this.#grants = oldGrants !== null && current !== null && includesGrants(current.grants, oldGrants) ? current.grants : null;
    return this.#grants === null ? null : current;
  }
}

/** Whether nothing has changed, as nearly always. Scopes come from caches, so they are compared by identity. */
function areSameGrants(grants: readonly Grant[], oldGrants: readonly Grant[]): boolean {
  return (
    grants.length === oldGrants.length &&
    grants.every(({ role, scope, reveal, revealSources }, at) => {
      const old = oldGrants[at];
      return role === old?.role && scope === old.scope && reveal === old.reveal && revealSources === old.revealSources;
    })
  );
}

/** Passes the items of a download on, and fails when the caller loses any permission, so that the download does not look complete. */
export async function* whileAuthorized<T>(services: Services, principal: Principal, items: AsyncIterable<T>): AsyncGenerator<T> {
  const access = new Access(services, principal);
  for await (const item of items) {
    if (access.current() === null) throw new ServiceError('unauthenticated', 'access expired or was revoked during the download');
    yield item;
  }
}

/** Checks the author of a change of a namespace again if the rules have changed since the request was authenticated. */
export function reauthorizeWrite({ rules, refresh }: Services, { principal, relayed }: Call, write: WriteToCheck): void {
  const { namespace, body, attempt, right = usualRight(body) } = write;
  if (right === 'open' || !rules.hasChangedRecently() || (isUncheckable(principal, relayed) && attempt === 1)) return;
  const current = refresh(principal);
  if (current === null) throw accessLostError(principal);
  if (right === 'read' && body.type === 'step-change' && body.step.kind === 'rollout-report')
    requireSubscriber({ rules }, { principal: current }, namespace);
  else requireNamespace(current, right, namespace);
}

const usualRight = ({ type }: CommandBody): Right => (type === 'put-namespace' || type === 'delete-namespace' ? 'admin' : 'write');

/** The error for a caller who has lost access since their request was authenticated. */
function accessLostError({ vouched, by }: Principal): ServiceError {
  return vouched === undefined && by === undefined
    ? new ServiceError('unauthenticated', 'this API key was revoked, or has expired, while the write was on its way: nothing was written')
    : new ServiceError('no-access', 'no access rule lets you in any more, or your session has ended: nothing was written');
}
