/**
 * Decides which instances may switch to other values, as a pure state machine: from requests, the replicated holds and the time to verdicts
 * and new holds. An instance takes a slot in all its namespaces at once or in none, so none waits while it has one. `ticket.ts` has the
 * states and invariants.
 */
import { unavailableLimit } from '../../../../lib/contract/instances.ts';
import { type HoldCause, type PermitState, holdText, isAvailability } from '../../../../lib/contract/restarts.ts';
import { REPORT_MS, SILENT_MS } from '../../../../lib/contract/rollouts.ts';
import { assert } from '../../../../lib/kernel/assert.ts';
import type { MonotonicMs } from '../../../clock/clock.ts';
import type { HoldRow } from '../../../state/types.ts';
import type { Condition } from '../observation.ts';
import { Holds, type KnownHold } from './holds.ts';
import { type SwitchRequest, type Batch, type Verdict, isRequesting } from './messages.ts';
import {
  type Slot,
  type Pool,
  type Ticket,
  addCount,
  availabilityKey,
  isQueued,
  isSameSwitch,
  ticketKey,
  setPhase,
  permitStateOf,
} from './ticket.ts';

/** Time in which every holder renews its permit, also through another node. A new coordinator grants none before. */
export const GRACE_MS = 10_000;
/** Maximum number of tickets of one API key or workload, up to two for each instance. Further instances wait. */
const PER_CALLER_MAX = 100_000;
const PROVEN_MAX = 16;

/** Whether a repeated request continues an existing ticket, which then keeps its position. */
function continuesTicket(ticket: Ticket, status: SwitchRequest['status']): boolean {
  const { phase } = ticket;
  if (isRequesting(status)) return isQueued(ticket) || phase === 'offered';
  if (status === 'switching') return phase === 'switching' || phase === 'overdue';
  return phase === 'down' && (status === 'unready' || status === 'failing');
}

export class Coordinator {
  readonly #holds = new Holds();
  readonly #tickets = new Map<string, Ticket>();
  readonly #pools = new Map<string, Pool>();
  readonly #ticketsPerCaller = new Map<string, number>();
  /** Connected instances by namespace and service. */
  readonly #sizes = new Map<string, ReadonlyMap<string, number>>();
  /** Failures that are handled, so that a repeated report does not undo a release. */
  readonly #failures = new Map<string, number>();
  /** By node, the open requests whose state has changed since its last batch. */
  readonly #outboxes = new Map<string, { readonly atMs: number; readonly requests: Map<number, Ticket> }>();
  /** Pools in which somebody may be next. */
  readonly #changedPools = new Set<Pool>();
  #nowMs: MonotonicMs;
  #graceEndMs: number;

  /** @param graceMs 0 if there has been no coordinator before */
  constructor(nowMs: MonotonicMs, graceMs = GRACE_MS) {
    this.#nowMs = nowMs;
    this.#graceEndMs = nowMs + graceMs;
  }

  get holds(): readonly KnownHold[] {
    return this.#holds.all;
  }

  /** Namespaces in which instances switch, or have lately. */
  get namespaces(): ReadonlySet<string> {
    const namespaces = new Set<string>();
    for (const { request, slots } of this.#tickets.values())
      if (!isAvailability(request.status)) for (const { pool } of slots) namespaces.add(pool.namespace);
    return namespaces;
  }

  /** The instances that wait or are unavailable, once for each selected namespace and ticket. */
  conditions(isSelected: (namespace: string) => boolean): readonly Condition[] {
    return [...this.#tickets.values()].flatMap((ticket) => {
      const { request, phase, slots, unavailableMs } = ticket;
      // Its streams outlast the report, and a rollout must not select it as a serving instance meanwhile.
      const isExiting = request.status === 'stopped' && request.failure !== undefined && this.#nowMs - ticket.lastSeenMs < REPORT_MS;
      if (phase === 'ended' && !isExiting) return [];
      const { instance: process, name, service, failure } = request;
      const downState = request.status === 'failing' ? 'failing' : 'unready';
      const state = phase === 'down' || phase === 'overdue' || phase === 'ended' ? downState : phase === 'offered' ? 'switching' : phase;
      const [knownHold] = phase === 'held' ? this.#holdsOf(ticket) : [];
      const facts = { process, name, service, state, failure, forMs: Math.round(this.#nowMs - unavailableMs) } as const;
      return slots
        .filter(({ pool }) => isSelected(pool.namespace))
        .map(({ claim: { namespace, kind } }) => ({ ...facts, namespace, kind, hold: knownHold && holdText(knownHold.hold) }));
    });
  }

  /** Takes the requests of a node. A failure is `waiting` until its holds are stored, and has to be sent again. */
  exchange({ agent, asks, availabilities = [] }: Batch, nowMs: MonotonicMs): readonly Verdict[] {
    this.#advanceClock(nowMs);
    const states = [...availabilities, ...asks].map(([id, request]): Verdict => [id, this.#receive(request, [agent, id])]);
    this.#admit();
    const queuedVerdicts = this.#drain(agent);
    const atLimit = new Set(asks.flatMap(([id, request]) => (this.#isAtLimit(request) ? id : [])));
    const latest = new Map([...states, ...queuedVerdicts].map(([id, state]) => [id, state]));
    return [...latest].map(([id, state]) => (atLimit.has(id) ? [id, state, true] : [id, state]));
  }

  /** Expires leases. Call it at least once a second. */
  tick(nowMs: MonotonicMs): void {
    this.#advanceClock(nowMs);
    for (const ticket of this.#tickets.values()) {
      const { request, phase, lastSeenMs, sinceMs } = ticket;
      if (phase === 'held') for (const knownHold of this.#holdsOf(ticket)) knownHold.usedMs = nowMs;
      if (nowMs - lastSeenMs >= SILENT_MS) {
        if (phase === 'switching') this.#holdService(request, 'silent');
        this.#remove(ticket);
      } else if (phase === 'switching' && request.claims.every(({ timeoutMs }) => lastSeenMs - sinceMs >= timeoutMs)) {
        this.#holdService(request, 'timeout');
        this.#move(ticket, 'overdue');
      }
    }
    // Held instances have yet to contact a new coordinator.
    if (nowMs < this.#graceEndMs) for (const knownHold of this.holds) knownHold.usedMs = nowMs;
    for (const [agent, { atMs }] of this.#outboxes) if (nowMs - atMs >= SILENT_MS) this.#outboxes.delete(agent);
    for (const [report, atMs] of this.#failures) if (nowMs - atMs >= SILENT_MS) this.#failures.delete(report);
    const { namespaces } = this;
    for (const namespace of this.#sizes.keys()) if (!namespaces.has(namespace)) this.#sizes.delete(namespace);
    this.#admit();
  }

  /** Takes over the holds of the replicated state. */
  setHolds(rows: readonly HoldRow[]): void {
    if (this.#holds.sync(rows, this.#nowMs)) for (const pool of this.#pools.values()) this.#applyHolds(pool);
  }

  /** @param sizes the connected instances of each service */
  setSizes(namespace: string, sizes: ReadonlyMap<string, number>): void {
    this.#sizes.set(namespace, sizes);
    for (const pool of this.#pools.values()) if (pool.namespace === namespace) this.#changedPools.add(pool);
  }

  /** After a long gap, as when the process was suspended, silence proves nothing, and instances may have gone ahead. */
  #advanceClock(nowMs: MonotonicMs): void {
    if (nowMs - this.#nowMs > GRACE_MS) {
      this.#graceEndMs = nowMs + GRACE_MS;
      for (const ticket of this.#tickets.values()) ticket.lastSeenMs += nowMs - this.#nowMs;
    }
    this.#nowMs = nowMs;
  }

  #receive(request: SwitchRequest, replyTo: Ticket['replyTo']): PermitState {
    const { sequence, status } = request;
    const previous = this.#tickets.get(ticketKey(request));
    const isFull = previous === undefined && (this.#ticketsPerCaller.get(request.callerId) ?? 0) >= PER_CALLER_MAX;
    if (isFull) return isRequesting(status) ? 'waiting' : 'none';
    // A request that a node has given up ends with a cancellation under the same number.
    const isLate =
      previous !== undefined &&
      (sequence < previous.request.sequence || (sequence === previous.request.sequence && previous.phase === 'ended'));
    const ticket = isLate ? null : this.#upsertTicket(previous, request, replyTo);
    if (status === 'failed' && ticket !== null) this.#assumeDown(request, replyTo);
    if (status === 'failed') return this.#handleFailure(request);
    if (ticket === null) return isRequesting(status) ? 'waiting' : 'none';
    if (isRequesting(status)) {
      if (!this.#hasValidOffer(ticket)) this.#enqueue(ticket);
      // A failure later in the same batch withdraws the offer.
      if (ticket.phase === 'offered') this.#queueVerdict(ticket);
    } else if (status === 'switching') this.#renew(ticket);
    else if (status === 'unready' || status === 'failing') this.#move(ticket, 'down');
    else if (status === 'healthy' || status === 'proven') this.#markProven(ticket);
    return permitStateOf(ticket);
  }

  /** An instance or node that was disconnected collects an offer late. By then, others may have gone down or failed with its values. */
  #hasValidOffer(ticket: Ticket): boolean {
    return ticket.phase === 'offered' && ticket.slots.every((slot) => this.#hasRoom(slot, 1)) && this.#holdsOf(ticket).length === 0;
  }

  #renew(ticket: Ticket): void {
    this.#holds.markCovered(ticket.request, this.#nowMs);
    if (ticket.phase === 'switching' || ticket.phase === 'overdue') return;
    this.#move(ticket, 'switching');
    // What worked before a candidate says nothing about the return from it.
    for (const { pool, claim } of ticket.slots) if (claim.kind === 'candidate') pool.proven.clear();
  }

  #upsertTicket(previous: Ticket | undefined, request: SwitchRequest, replyTo: Ticket['replyTo']): Ticket {
    const { instance, status, claims } = request;
    const nowMs = this.#nowMs;
    const isRepeated = previous !== undefined && isSameSwitch(previous.request, request);
    if (isRepeated && continuesTicket(previous, status)) {
      for (const [at, slot] of previous.slots.entries()) slot.claim = claims[at] ?? slot.claim;
      // The caller changes when an instance rotates its API key.
      addCount(this.#ticketsPerCaller, previous.request.callerId, -1);
      addCount(this.#ticketsPerCaller, request.callerId, 1);
      return Object.assign(previous, { request, replyTo, lastSeenMs: nowMs });
    }
    const slots = claims.map((claim) => ({ claim, pool: this.#joinPool(claim.namespace, request), isCanary: false }));
    if (previous !== undefined) this.#remove(previous);
    const wasFailing =
      isRepeated && !isRequesting(status) && previous.phase !== 'ended'
        ? previous.wasFailing
        : this.#tickets.get(availabilityKey(instance))?.request.status === 'failing';
    const ticket: Ticket = { request, phase: 'ended', slots, replyTo, lastSeenMs: nowMs, sinceMs: nowMs, unavailableMs: nowMs, wasFailing };
    this.#tickets.set(ticketKey(request), ticket);
    addCount(this.#ticketsPerCaller, request.callerId, 1);
    return ticket;
  }

  #joinPool(namespace: string, { service, instance }: SwitchRequest): Pool {
    const key = `${namespace}\n${service}`;
    const pool = this.#pools.get(key) ?? {
      key,
      namespace,
      service,
      queue: new Set(),
      proven: new Set(),
      members: new Map(),
      unavailable: new Map(),
      canaries: 0,
    };
    this.#pools.set(key, pool);
    addCount(pool.members, instance, 1);
    return pool;
  }

  #remove(ticket: Ticket): void {
    const { instance, callerId } = ticket.request;
    this.#move(ticket, 'ended');
    this.#tickets.delete(ticketKey(ticket.request));
    for (const { pool } of ticket.slots) {
      addCount(pool.members, instance, -1);
      if (pool.members.size > 0) continue;
      assert(pool.queue.size + pool.unavailable.size + pool.canaries === 0, () => `${pool.key} has no members, but counts some`);
      this.#pools.delete(pool.key);
    }
    addCount(this.#ticketsPerCaller, callerId, -1);
  }

  #move(ticket: Ticket, phase: Ticket['phase']): void {
    if (phase === 'offered') {
      assert(
        ticket.slots.every((slot) => this.#hasRoom(slot)),
        () => `${ticket.request.name} gets a permit beyond the limit`,
      );
      assert(this.#holdsOf(ticket).length === 0, () => `${ticket.request.name} gets a permit for held values`);
    }
    if (setPhase(ticket, phase, this.#nowMs)) for (const { pool } of ticket.slots) this.#changedPools.add(pool);
  }

  /** A hold on an earlier write also stops values that contain it, unless those have worked and are therefore its fix. */
  #holdsOf({ request, slots }: Ticket): readonly KnownHold[] {
    const { values, contains = [] } = request;
    const digests = contains.length === 0 || slots.some(({ pool }) => pool.proven.has(values)) ? [values] : [values, ...contains];
    return this.#holds.of(request, digests).filter(({ hold }) => hold.kind === 'write' || hold.values === values);
  }

  /** Queues a ticket. Unless somebody has left meanwhile, those before it cannot go, so it is the only one to examine. */
  #enqueue(ticket: Ticket): void {
    this.#move(ticket, this.#holdsOf(ticket).length > 0 ? 'held' : 'waiting');
    if (this.#nowMs < this.#graceEndMs) for (const { pool } of ticket.slots) this.#changedPools.add(pool);
    else if (!ticket.slots.some(({ pool }) => this.#changedPools.has(pool)) && this.#mayOffer(ticket)) this.#move(ticket, 'offered');
  }

  #isAtLimit({ instance, status }: SwitchRequest): boolean {
    return status === 'switching' && this.#tickets.get(instance)?.slots.some((slot) => !this.#hasRoom(slot, 1)) === true;
  }

  /** @param ownCount 1 if the instance itself is among the unavailable ones */
  #hasRoom({ pool, claim }: Slot, ownCount = 0): boolean {
    const sizes = this.#sizes.get(pool.namespace);
    // Tickets outlast killed processes, so they give the size only of a service that takes no part in rollouts.
    const size = sizes === undefined ? 1 : (sizes.get(pool.service) ?? pool.members.size);
    return pool.unavailable.size < unavailableLimit(claim.max, size) + ownCount;
  }

  #mayOffer(ticket: Ticket): boolean {
    const { phase, slots, request } = ticket;
    const awaitsCanary = ({ pool, claim }: Slot): boolean =>
      claim.kind === 'write' && pool.canaries > 0 && !pool.proven.has(request.values);
    return phase === 'waiting' && slots.every((slot) => this.#hasRoom(slot) && !awaitsCanary(slot)) && this.#holdsOf(ticket).length === 0;
  }

  #admit(): void {
    if (this.#nowMs < this.#graceEndMs) return;
    for (const pool of this.#changedPools) {
      for (const ticket of pool.queue) {
        if (this.#mayOffer(ticket)) this.#moveAndNotify(ticket, 'offered');
        else if (ticket.phase === 'waiting' && ticket.slots.some((slot) => slot.pool === pool && !this.#hasRoom(slot))) break;
      }
    }
    this.#changedPools.clear();
  }

  #moveAndNotify(ticket: Ticket, phase: Ticket['phase']): void {
    this.#move(ticket, phase);
    this.#queueVerdict(ticket);
  }

  #queueVerdict(ticket: Ticket): void {
    const [agent, id] = ticket.replyTo;
    const outbox = this.#outboxes.get(agent) ?? { atMs: this.#nowMs, requests: new Map<number, Ticket>() };
    outbox.requests.set(id, ticket);
    this.#outboxes.set(agent, outbox);
  }

  #drain(agent: string): readonly Verdict[] {
    const requests = [...(this.#outboxes.get(agent)?.requests ?? [])].filter(
      ([id, ticket]) => continuesTicket(ticket, 'waiting') && ticket.replyTo[0] === agent && ticket.replyTo[1] === id,
    );
    this.#outboxes.delete(agent);
    for (const [, ticket] of requests) if (ticket.phase === 'offered' && !this.#hasValidOffer(ticket)) this.#enqueue(ticket);
    return requests.map(([id, ticket]) => [id, permitStateOf(ticket)]);
  }

  /** Applies a change of the holds to a queue. */
  #applyHolds(pool: Pool): void {
    for (const ticket of pool.queue) {
      const phase = this.#holdsOf(ticket).length > 0 ? 'held' : 'waiting';
      if (phase !== ticket.phase) this.#moveAndNotify(ticket, phase);
    }
    this.#changedPools.add(pool);
  }

  #markProven({ request, slots }: Ticket): void {
    this.#holds.recordHealthy(request);
    if (this.#holds.of(request, [request.values]).some(({ hold }) => hold.kind === 'write')) return;
    for (const { pool } of slots) {
      const isNew = !pool.proven.has(request.values);
      for (const oldest of pool.proven.add(request.values)) if (pool.proven.size > PROVEN_MAX) pool.proven.delete(oldest);
      if (isNew) this.#applyHolds(pool);
    }
  }

  /** A failure returns the permit, and may overtake the report that the instance is down. Clients up to 0.4.0 send none. */
  #assumeDown(failed: SwitchRequest, replyTo: Ticket['replyTo']): void {
    const previous = this.#tickets.get(availabilityKey(failed.instance));
    const sequence = previous?.request.sequence ?? 0;
    if (previous?.phase === 'down' || sequence > failed.sequence) return;
    const claims = failed.claims.map((claim) => ({ ...claim, kind: 'unchanged' as const }));
    const ticket = this.#upsertTicket(previous, { ...failed, status: 'unready', values: '-', sequence, claims }, replyTo);
    // Its lease lasts for one interval of reports.
    ticket.lastSeenMs -= SILENT_MS - REPORT_MS;
    this.#move(ticket, 'down');
  }

  #handleFailure(request: SwitchRequest): PermitState {
    const report = `${request.instance} ${request.sequence}`;
    if (!this.#failures.has(report)) this.#holdService(request, 'failed');
    this.#failures.set(report, this.#nowMs);
    return this.#holds.of(request, [request.values]).some(({ stored }) => stored === null) ? 'waiting' : 'none';
  }

  /** Whether a hold on a digest would stop nobody. A new coordinator cannot tell. */
  #hasNoWaiter(values: string, pool: Pool | undefined): boolean {
    if (pool === undefined || this.#nowMs < this.#graceEndMs) return false;
    for (const { request } of pool.queue) if (request.values === values) return false;
    return true;
  }

  /** Holds back the rest of a service. The failure of a candidate is left to its rollout. */
  #holdService({ instance, name, callerId, service, values, claims, failure }: SwitchRequest, cause: HoldCause): void {
    if (claims.some(({ kind }) => kind === 'candidate')) return;
    const wasFailing = this.#tickets.get(instance)?.wasFailing === true;
    for (const { namespace, kind, keys = [] } of claims) {
      const pool = this.#pools.get(`${namespace}\n${service}`);
      // A rollback repairs something, so it stops only if no instance has returned in good health. One that was failing before proves nothing.
      const mayProceed = kind === 'rollback' && (wasFailing || pool?.proven.has(values) === true || this.#hasNoWaiter(values, pool));
      if (mayProceed || kind === 'candidate' || kind === 'unchanged') continue;
      const holdCount = this.holds.length;
      this.#holds.add({ namespace, service, values, kind, instance, name, callerId, cause, failure: failure ?? null }, keys, this.#nowMs);
      pool?.proven.delete(values);
      if (pool !== undefined && this.holds.length > holdCount) this.#applyHolds(pool);
    }
  }
}
