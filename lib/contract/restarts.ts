/** States and timings of restart permits, which the API and its clients share. */
import { joinTruncated } from '../kernel/truncate.ts';
import { type Failure, failureText } from './instances.ts';
import { BATCH_OPERATIONS_MAX } from './batch-limits.ts';

/** What an instance reports about its switch. The first three request a permit, and name the last response. The last three release it. */
export const SWITCH_STATUSES = ['requested', 'waiting', 'held', 'switching', 'healthy', 'failed', 'cancelled'] as const;
export type SwitchStatus = (typeof SWITCH_STATUSES)[number];

/**
 * What an instance reports about its program, apart from any switch. It is `unready` while it starts or after a failed check, and `failing`
 * once the failure is confirmed. `proven` means ready, and that the values of its start have worked.
 */
export const AVAILABILITIES = ['unready', 'failing', 'ready', 'proven', 'stopped'] as const;
export type Availability = (typeof AVAILABILITIES)[number];

export function isAvailability(status: SwitchStatus | Availability): status is Availability {
  return AVAILABILITIES.some((one) => one === status);
}

/** Why an instance counts against `maxUnavailable`. */
export const UNAVAILABLE_STATES = ['failing', 'unready', 'switching'] as const;
export type UnavailableState = (typeof UNAVAILABLE_STATES)[number];

/** `true` if the instance has been held back since its last switch. An immediate rollback then does not end the pacing of writes. */
export const WAS_HELD_HEADER = 'x-confman-was-held';
export const DIGEST = /^[\w-]{1,64}$/;

/** `none`: the switch needs no permit, or has ended. */
export const PERMIT_STATES = ['granted', 'waiting', 'held', 'none'] as const;
export type PermitState = (typeof PERMIT_STATES)[number];

/** Why an instance does not run the current values. */
export const CONDITIONS = ['fallback', 'held', 'waiting'] as const;
export type Condition = (typeof CONDITIONS)[number];

/** What has happened to the instance that holds back the others. */
export const HOLD_CAUSES = ['failed', 'silent', 'timeout'] as const;
export type HoldCause = (typeof HOLD_CAUSES)[number];

/** What a hold interrupts. */
export const HOLD_KINDS = ['write', 'rollback'] as const;
export type HoldKind = (typeof HOLD_KINDS)[number];

/** Longest time for which a node keeps a request for a permit open. */
export const PERMIT_POLL_MS = 20_000;
/** Maximum number of keys that a request names per namespace. */
export const SWITCH_KEYS_MAX = 64;
export const SWITCH_NAMESPACES_MAX = 64;
/** Maximum number of keys of one failed switch that are held. A switch may bring other writes along with a full batch. */
export const HELD_KEYS_MAX = 2 * BATCH_OPERATIONS_MAX;
/** Maximum number of revisions in a request: those that change, and those of a hold. */
export const REVISIONS_MAX = 2 * HELD_KEYS_MAX;
/** Time after a switch in which a failure is blamed on it. */
export const BLAME_MS = 300_000;

interface HoldSummary {
  readonly service: string;
  readonly name: string;
  readonly kind: HoldKind;
  readonly cause: HoldCause;
  readonly failure: Failure | null;
  readonly keys?: readonly { readonly key: string }[] | undefined;
}

/** Replicas store these texts in audit events, so a change needs a new command level. */
const CAUSES: Readonly<Record<HoldCause, string>> = {
  failed: 'failed',
  silent: 'stopped reporting',
  timeout: 'did not become healthy in time',
};
const KINDS: Readonly<Record<HoldKind, string>> = { write: 'the new values', rollback: 'the published values' };

function causeText({ name, kind, cause, failure, keys = [] }: HoldSummary): string {
  const names = keys.map(({ key }) => key);
  const values = KINDS[kind] + (names.length === 0 ? '' : ` of ${joinTruncated(names, 5)}`);
  return `${name} ${CAUSES[cause]} with ${values}${failure === null ? '' : ` (${failureText(failure)})`}`;
}

/** For audit events, and for instances that the hold stops. */
export const holdText = (hold: HoldSummary): string => `${hold.service} is held back: ${causeText(hold)}`;

/** For the status of a service, all of whose instances may run the held values already. */
export const holdStatus = (hold: HoldSummary): string => `${hold.service} has a hold: ${causeText(hold)}`;
