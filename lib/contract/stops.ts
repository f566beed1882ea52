/** Stops: stored facts that a key stays as a user has left it, until the files of `apply` agree. */
import { joinTruncated } from '../kernel/truncate.ts';
import type { RolloutCause } from './rollouts.ts';

/** What a user has done. `overwritten` is a write of a new value: an emergency if the stop has a request, else an ordinary one. */
const USER_CAUSES = ['rolled-back', 'paused', 'cancelled', 'overwritten', 'undone'] as const;
/** Why a rollout has failed. */
const FAILURE_CAUSES = ['rejected', 'silent', 'timeout', 'unhealthy', 'metric'] as const satisfies readonly RolloutCause[];

export const STOP_CAUSES = [...USER_CAUSES, ...FAILURE_CAUSES] as const;
export type StopCause = (typeof STOP_CAUSES)[number];

/** Maximum number of keys that one call stops, or agrees with. */
export const STOPPED_AT_ONCE_MAX = 200;

/** The start of the request ids of `confman apply`. */
export const APPLY_SOURCE = 'cli-apply';

/** Whether a write with this request id comes from `apply`. Stored results depend on it. */
export function isApplyId(requestId: string): boolean {
  return requestId.startsWith(`${APPLY_SOURCE}-`);
}

/** Whether a stop is that of an ordinary write in a namespace that `apply` manages. */
export function isOrdinary({ cause, request }: Pick<StopFacts, 'cause' | 'request'>): boolean {
  return cause === 'overwritten' && request === undefined;
}

export function isFailure(cause: StopCause | RolloutCause): cause is (typeof FAILURE_CAUSES)[number] {
  return FAILURE_CAUSES.some((one) => one === cause);
}

/** The rollbacks that a user causes, and the stop that each records. */
const USER_ROLLBACKS: Partial<Record<RolloutCause, StopCause | null>> = {
  manual: 'rolled-back',
  closed: 'rolled-back',
  'changes-requested': 'rolled-back',
  edited: null,
  overwritten: null,
};

export function isRollbackByUser(cause: RolloutCause): boolean {
  return cause in USER_ROLLBACKS;
}

/** The stop that a rollback records; null for none. Stored results depend on it. */
export function stopOfRollback(cause: RolloutCause): StopCause | null {
  return isFailure(cause) ? cause : (USER_ROLLBACKS[cause] ?? null);
}

/**
 * Whether a stop keeps a pipeline from changing its key. After a failure, a rollout may try another value.
 *
 * @param stop `own` marks that of the pipeline's own `apply --emergency`, which only command level 13 records
 */
export function binds({ cause, own }: { readonly cause: StopCause; readonly own?: true | undefined }, hasRollout: boolean): boolean {
  return own === undefined && !(hasRollout && isFailure(cause));
}

interface StopFacts {
  readonly cause: StopCause;
  readonly by: { readonly name: string };
  readonly request?: number | undefined;
}

const FAILURES: Readonly<Record<(typeof FAILURE_CAUSES)[number], string>> = {
  rejected: 'an instance has rejected',
  silent: 'an instance has stopped reporting in',
  timeout: 'an instance has timed out in',
  unhealthy: 'a health check has failed in',
  metric: 'a metric has failed in',
};

/** Says who has stopped a key and how, such as "ann has rolled back #3". */
function stopReason({ cause, by: { name }, request }: StopFacts): string {
  if (isFailure(cause)) return `${FAILURES[cause]} the rollout of #${request}`;
  return {
    'rolled-back': `${name} has rolled back #${request}`,
    paused: `${name} has paused #${request}`,
    cancelled: `${name} has cancelled #${request}`,
    overwritten: `${name} has ${request === undefined ? 'written outside of apply' : 'made an emergency write'}`,
    undone: `${name} has undone ${request === undefined ? 'a change' : `#${request}`}`,
  }[cause];
}

const KEYS_NAMED_MAX = 5;

/** Such as "pool is stopped, because ann has rolled back #3". */
export function stopText(keys: readonly string[], stop: StopFacts): string {
  return `${joinTruncated(keys, KEYS_NAMED_MAX)} ${keys.length === 1 ? 'is' : 'are'} stopped, because ${stopReason(stop)}`;
}

/** Tells a user what their command has stopped. @param fromApply whether git has the value that the command has replaced or held back */
export function stoppedNotice(namespace: string, keys: string, fromApply: boolean): string {
  const advice = fromApply ? '. Make the files in git agree, or apply leaves this namespace alone' : '';
  return `${namespace}: stopped for pipelines: ${keys}${advice}`;
}
