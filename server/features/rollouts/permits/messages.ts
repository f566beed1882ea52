/** Messages between nodes and the coordinator of permits. */
import type { Failure, MaxUnavailable } from '../../../../lib/contract/instances.ts';
import type { Availability, HoldKind, PermitState, SwitchStatus } from '../../../../lib/contract/restarts.ts';

/** Methods of relayed requests. They are no HTTP methods, so only nodes can send them. */
export const PERMITS_METHOD = 'PERMITS';
export const RESTARTS_METHOD = 'RESTARTS';

/** The limit under which an instance switches in one namespace. */
export interface Claim {
  readonly namespace: string;
  /** `unchanged`: it switches for another namespace, and is unavailable in this one too. */
  readonly kind: HoldKind | 'candidate' | 'unchanged';
  readonly max: MaxUnavailable;
  /** Time that it has to become healthy. */
  readonly timeoutMs: number;
  /** The written keys, in requests that can lead to a hold. */
  readonly keys?: readonly string[] | undefined;
}

/** One request of an instance, with the limits that its node has found for it. */
export interface SwitchRequest {
  readonly instance: string;
  readonly name: string;
  readonly callerId: string;
  readonly service: string;
  readonly sequence: number;
  readonly status: SwitchStatus | Availability;
  readonly values: string;
  /** Digests of earlier writes that `values` still contain. */
  readonly contains?: readonly string[] | undefined;
  readonly claims: readonly Claim[];
  readonly failure?: Failure | undefined;
}

/** The new requests of one node, each under a number of its choice. */
export interface Batch {
  readonly agent: string;
  readonly asks: readonly (readonly [id: number, ask: SwitchRequest])[];
  /** Reports of availability. In `asks`, a coordinator up to 0.4.0 would take one for the return of the instance's permit. */
  readonly availabilities?: Batch['asks'];
}

/** `isAtLimit`: the request is a renewal, and the other instances that are unavailable use up the limit. */
export type Verdict = readonly [id: number, state: PermitState, isAtLimit?: true];

export interface BatchResponse {
  /** Another epoch means another coordinator, which knows none of the earlier requests. */
  readonly epoch: string;
  /** For the new requests, and for earlier ones whose state has changed. */
  readonly verdicts: readonly Verdict[];
}

export function isRequesting(status: SwitchRequest['status']): boolean {
  return status === 'requested' || status === 'waiting' || status === 'held';
}
