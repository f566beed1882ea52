/** Messages between nodes and the coordinator of permits. */
import type { MaxUnavailable } from '../../../../lib/contract/instances.ts';
import type { SwitchKind, PermitState } from '../../../../lib/contract/restarts.ts';
import type { PermitRequest } from '../../../../lib/contract/schemas/restarts.ts';

/** The `max` of a claim by which an instance only counts against the limits of others. */
export const NO_LIMIT = Number.MAX_SAFE_INTEGER;

/** The limit under which an instance switches in one namespace. */
export interface Claim {
  readonly namespace: string;
  /** `unchanged`: it switches for another namespace, and is unavailable in this one too. */
  readonly kind: SwitchKind | 'candidate' | 'unchanged';
  readonly max: MaxUnavailable;
  /** Time that it has to become healthy. */
  readonly timeoutMs: number;
}

/** One request of an instance, with the limits that its node has found for it. */
export interface SwitchRequest extends Readonly<Omit<PermitRequest, 'namespaces' | 'revisions' | 'condition' | 'healthyMs'>> {
  readonly instance: string;
  readonly name: string;
  readonly callerId: string;
  readonly service: string;
  /** Its namespaces and their sources. */
  readonly layers: readonly string[];
  /** Set by nodes of 0.10.0, on a `proven` that repeats an earlier one. */
  readonly healthyMs?: unknown;
  readonly claims: readonly Claim[];
}

/** The new requests of one node, each under a number of its choice. */
export interface Batch {
  readonly agent: string;
  readonly asks: readonly (readonly [id: number, ask: SwitchRequest])[];
  /** Reports of availability, which the coordinator takes before `asks`. */
  readonly availabilities: Batch['asks'];
}

/** The fields of a `Permit`. */
export type Verdict = readonly [id: number, state: PermitState, isAtLimit?: boolean];

export interface BatchResponse {
  /** Another epoch means another coordinator, which knows none of the earlier requests. */
  readonly epoch: string;
  /** For the new requests, and for earlier ones whose state has changed. */
  readonly verdicts: readonly Verdict[];
}

/** What stands in the way of a service in one namespace: the names of instances that have failed. */
export interface Obstacle {
  readonly namespace: string;
  readonly service: string;
  readonly size: number;
  readonly down: readonly string[];
}

/** The same for the successive processes of an instance, whose default name ends with the pid. */
export const withoutPid = (name: string): string => name.replace(/\/\d+$/, '');
export const isWaiting = ({ status }: Pick<SwitchRequest, 'status'>): boolean => status === 'waiting' || status === 'held';
export const isRequesting = (status: SwitchRequest['status']): boolean => status === 'requested' || isWaiting({ status });
