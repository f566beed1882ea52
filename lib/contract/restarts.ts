/** States and timings of restart permits, which the API and its clients share. */

/** What an instance reports about its switch. The first three request a permit, and repeat the last response. The last three release it. */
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

export const DIGEST = /^[\w-]{1,64}$/;

/** `none`: the switch needs no permit, or has ended. Only nodes of 0.10.0 respond with `held`, which means `waiting`. */
export const PERMIT_STATES = ['granted', 'waiting', 'held', 'none'] as const;
export type PermitState = (typeof PERMIT_STATES)[number];

/** Why an instance does not run the current values. */
export const CONDITIONS = ['fallback', 'waiting'] as const;
export type Condition = (typeof CONDITIONS)[number];

/** What an instance switches for, other than a candidate. */
export const SWITCH_KINDS = ['write', 'rollback'] as const;
export type SwitchKind = (typeof SWITCH_KINDS)[number];

/** Longest time for which a node keeps a request for a permit open. */
export const PERMIT_POLL_MS = 20_000;
/** Maximum number of keys that a request names per namespace. */
export const SWITCH_KEYS_MAX = 64;
export const SWITCH_NAMESPACES_MAX = 64;
