/**
 * What the coordinator knows about an instance: a ticket for its latest switch, and another for its latest report of availability.
 *
 * | Phase       | Queued | Unavailable | Entered by                                                 |
 * |-------------|--------|-------------|------------------------------------------------------------|
 * | `waiting`   | yes    | no          | a request for a permit                                     |
 * | `offered`   | no     | yes         | its turn                                                   |
 * | `switching` | no     | yes         | a renewal. A failing instance sends one without an offer   |
 * | `overdue`   | no     | yes         | a renewal after the timeout of its plan                    |
 * | `down`      | no     | yes         | `unready`, `failing`, `failed`, or an exit (`exits.ts`)    |
 * | `ended`     | no     | no          | any other report. It is kept to recognize late requests    |
 *
 * A ticket is removed when its lease expires, normally 30 s after its last request. For an unavailable one, it starts over during an overload.
 *
 * Invariants:
 * 1. A pool's `queue` has exactly its queued tickets, `unavailable` its unavailable ones, and `canaries` counts its canaries.
 * 2. A ticket is offered only while fewer instances are unavailable than each of its pools allows.
 */
import { type PermitState, isAvailability } from '../../../../lib/contract/restarts.ts';
import { assert } from '../../../../lib/kernel/assert.ts';
import type { MonotonicMs } from '../../../clock/clock.ts';
import type { Condition } from '../observation.ts';
import { type SwitchRequest, type Claim, NO_LIMIT, isRequesting, withoutPid } from './messages.ts';

/** The instances of one service in one namespace. An instance may have two tickets, so the maps count tickets by instance. */
export interface Pool {
  readonly key: string;
  readonly namespace: string;
  readonly service: string;
  readonly queue: Set<Ticket>;
  /** Digests with which an instance has become healthy. */
  readonly proven: Set<string>;
  readonly members: Map<string, number>;
  readonly unavailable: Map<string, number>;
  /** Holders that try written values which are not proven. */
  canaries: number;
}

export interface Slot {
  readonly pool: Pool;
  claim: Claim;
  isCanary: boolean;
}

export interface Ticket {
  request: SwitchRequest;
  phase: 'waiting' | 'offered' | 'switching' | 'overdue' | 'down' | 'ended';
  readonly slots: readonly Slot[];
  replyTo: readonly [agent: string, id: number];
  lastSeenMs: number;
  leaseMs: number;
  readonly sinceMs: number;
  /** Since when the instance has been waiting, also for earlier values. Null once it has had its turn. */
  readonly queuedMs: number | null;
  /** When it was offered or became unavailable otherwise. */
  unavailableMs: number;
}

export const isQueued = ({ phase }: Ticket): boolean => phase === 'waiting';
export const isUnavailable = (ticket: Ticket): boolean => ticket.phase !== 'ended' && !isQueued(ticket);
export const isSwitching = (ticket?: Ticket): boolean => ticket?.phase === 'switching' || ticket?.phase === 'overdue';
export const hasFailed = ({ phase, request }: Ticket): boolean => phase === 'down' && request.status !== 'unready';
export const permitStateOf = ({ phase }: Ticket): PermitState =>
  phase === 'waiting' ? phase : phase === 'ended' || phase === 'down' ? 'none' : 'granted';
export const poolKey = (namespace: string, service: string): string => `${namespace}\n${service}`;
export const availabilityKey = (instance: string): string => `${instance} availability`;
export const ticketKey = ({ instance, status }: SwitchRequest): string => (isAvailability(status) ? availabilityKey(instance) : instance);
export const isSameSwitch = (a: SwitchRequest, b: SwitchRequest): boolean =>
  a.values === b.values &&
  a.service === b.service &&
  a.claims.length === b.claims.length &&
  a.claims.every(({ namespace }, at) => namespace === b.claims[at]?.namespace);

/** The same for the successive processes of an instance. */
export const lineageOf = ({ callerId, service, name, claims }: SwitchRequest): string =>
  `${callerId} ${service} ${claims[0]?.namespace} ${withoutPid(name)}`;

/** Whether a repeated request continues an existing ticket, which then keeps its position. */
export function continuesTicket(ticket: Ticket, status: SwitchRequest['status']): boolean {
  const { phase } = ticket;
  if (isRequesting(status)) return isQueued(ticket) || phase === 'offered';
  if (status === 'switching') return isSwitching(ticket);
  return phase === 'down' && (status === 'unready' || status === 'failing');
}

export function emptyPool(key: string, namespace: string, service: string): Pool {
  return { key, namespace, service, queue: new Set(), proven: new Set(), members: new Map(), unavailable: new Map(), canaries: 0 };
}

/** Adds to a count. A key whose count is 0 is absent. */
export function addCount(counts: Map<string, number>, key: string, difference: number): void {
  const count = (counts.get(key) ?? 0) + difference;
  assert(count >= 0, () => `the count of ${key} is negative`);
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
}

/** Changes the phase of a ticket, and with it the queues and counts of its pools. @returns whether that may let another one go */
export function setPhase(ticket: Ticket, phase: Ticket['phase'], nowMs: MonotonicMs): boolean {
  const { instance, values } = ticket.request;
  const [before, wasUnavailable] = [ticket.phase, isUnavailable(ticket)];
  ticket.phase = phase;
  const difference = Number(isUnavailable(ticket)) - Number(wasUnavailable);
  if (difference > 0 && before !== 'ended') ticket.unavailableMs = nowMs;
  // An overdue canary only counts as down, so another may try if the limit has room.
  const isTrying = phase === 'offered' || phase === 'switching';
  for (const slot of ticket.slots) {
    const { pool, claim, isCanary } = slot;
    if (isQueued(ticket)) pool.queue.add(ticket);
    else pool.queue.delete(ticket);
    addCount(pool.unavailable, instance, difference);
    slot.isCanary = isTrying && (wasUnavailable ? isCanary : claim.kind === 'write' && !pool.proven.has(values));
    pool.canaries += Number(slot.isCanary) - Number(isCanary);
    assert(pool.canaries <= pool.unavailable.size, () => `${pool.key} has a canary without a permit`);
    assert(pool.unavailable.size <= pool.members.size, () => `${pool.key} counts an instance that it does not know`);
  }
  return difference < 0 || (phase === 'overdue' && before !== phase);
}

/** Describes a ticket once for each selected namespace. */
export function conditionsOf(ticket: Ticket, isSelected: (namespace: string) => boolean, nowMs: MonotonicMs): readonly Condition[] {
  const { request, phase, slots, unavailableMs } = ticket;
  if (phase === 'ended') return [];
  const { instance: process, name, service, failure } = request;
  const downState = request.status === 'failing' ? 'failing' : 'unready';
  const state = phase === 'down' || phase === 'overdue' ? downState : phase === 'offered' ? 'switching' : phase;
  const facts = { process, name, service, state, failure, forMs: Math.round(nowMs - unavailableMs) } as const;
  return slots
    .filter(({ claim }) => isSelected(claim.namespace) && !(isQueued(ticket) && claim.max === NO_LIMIT))
    .map(({ claim: { namespace, kind } }) => ({ ...facts, namespace, kind }));
}
