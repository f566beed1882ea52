/**
 * Decides which instances may switch to other values, as a pure state machine: from requests, the census and the time to verdicts. An
 * instance takes a slot in all its namespaces at once or in none, so none waits while it has one. `ticket.ts` has the states and invariants.
 */
import { unavailableLimit } from '../../../../lib/contract/instances.ts';
import { type PermitState, isAvailability } from '../../../../lib/contract/restarts.ts';
import { REPORT_MS, SILENT_MS } from '../../../../lib/contract/rollouts.ts';
import type { UnavailableInstance } from '../../../../lib/contract/schemas/rollouts.ts';
import { assert } from '../../../../lib/kernel/assert.ts';
import type { MonotonicMs } from '../../../clock/clock.ts';
import type { Condition } from '../observation.ts';
import { Exits } from './exits.ts';
import { type SwitchRequest, type Batch, type Obstacle, type Verdict, isRequesting } from './messages.ts';
import { SharedLimit } from './shared-limit.ts';
import {
  type Slot,
  type Pool,
  type Ticket,
  addCount,
  availabilityKey,
  conditionsOf,
  continuesTicket,
  emptyPool,
  hasFailed,
  isUnavailable,
  isSwitching,
  isSameSwitch,
  ticketKey,
  setPhase,
  permitStateOf,
  poolKey,
} from './ticket.ts';
import { UndoneWrites } from './undone-writes.ts';
import { type Disappearance, Vanished } from './vanished.ts';

/** Time in which every holder renews its permit, also through another node. A new coordinator grants none before. */
export const GRACE_MS = 10_000;
/** Maximum number of tickets of one API key or workload, up to two for each instance. Further instances wait. */
const PER_CALLER_MAX = 100_000;
const PROVEN_MAX = 16;

export class Coordinator {
  readonly #tickets = new Map<string, Ticket>();
  readonly #pools = new Map<string, Pool>();
  readonly #ticketsPerCaller = new Map<string, number>();
  /** Connected instances by namespace and service. */
  readonly #sizes = new Map<string, ReadonlyMap<string, number>>();
  /** Namespaces whose first census is under way. It may find vanished instances, so paced writes get no verdict before. */
  readonly #uncounted = new Set<string>();
  readonly #exits = new Exits((ticket, phase) => this.#move(ticket, phase));
  readonly #vanished: Vanished;
  readonly #undoneWrites = new UndoneWrites();
  readonly #sharedLimit = new SharedLimit((pool) => this.#sizeOf(pool) === 1);
  /** By node, the open requests whose state has changed since its last batch. */
  readonly #outboxes = new Map<string, { readonly atMs: number; readonly requests: Map<number, Ticket> }>();
  /** Pools in which somebody may be next. */
  readonly #changedPools = new Set<Pool>();
  #nowMs: MonotonicMs;
  #graceEndMs: number;
  #overloadedMs = -Infinity;

  /** @param graceMs 0 if there has been no coordinator before */
  constructor(nowMs: MonotonicMs, graceMs = GRACE_MS) {
    this.#nowMs = nowMs;
    this.#graceEndMs = nowMs + graceMs;
    this.#vanished = new Vanished(nowMs - graceMs);
  }

  /** The vanished instances for which others wait. Those that have reported their exit are among the `conditions` for a while. */
  get vanished(): readonly UnavailableInstance[] {
    return [...this.#pools.values()].flatMap((pool) => {
      const [first] = [...pool.queue].filter(({ slots }) => slots.some(({ claim }) => claim.kind === 'write' || claim.kind === 'rollback'));
      const slot = first?.slots.find((one) => one.pool === pool);
      const { namespace, service } = pool;
      return (first === undefined || slot === undefined ? [] : this.#vanished.counted(first, slot, this.#nowMs)).map(
        ({ name, atMs }) =>
          ({ namespace, service, name, state: 'failing', vanished: true, forMs: Math.round(this.#nowMs - atMs) }) as const,
      );
    });
  }

  get exits(): Exits['unreplaced'] {
    return this.#exits.unreplaced;
  }

  /** Namespaces in which instances switch, have lately, or have failed. */
  get namespaces(): ReadonlySet<string> {
    const namespaces = new Set<string>();
    for (const ticket of this.#tickets.values())
      if (!isAvailability(ticket.request.status) || hasFailed(ticket)) for (const { pool } of ticket.slots) namespaces.add(pool.namespace);
    return namespaces;
  }

  get obstacles(): readonly Obstacle[] {
    return [...this.#pools.values()].flatMap((pool) => {
      const down = this.#failedIn(pool).map(({ request }) => request.name);
      const { namespace, service } = pool;
      return down.length === 0 ? [] : { namespace, service, size: this.#sizeOf(pool), down };
    });
  }

  /** The instances that wait or are unavailable, once for each selected namespace and ticket. */
  conditions(isSelected: (namespace: string) => boolean): readonly Condition[] {
    return [...this.#tickets.values()].flatMap((ticket) => conditionsOf(ticket, isSelected, this.#nowMs));
  }

  /** Takes the requests of a node. */
  exchange({ agent, asks, availabilities }: Batch, nowMs: MonotonicMs): readonly Verdict[] {
    this.#advanceClock(nowMs);
    const all = [...availabilities, ...asks];
    const states = all.map(([id, request]) => [id, { request, state: this.#receive(request, [agent, id]) }] as const);
    this.#admit();
    const queued = this.#drain(agent).map(([id, ticket]) => [id, { request: ticket.request, state: permitStateOf(ticket) }] as const);
    return [...new Map([...states, ...queued])]
      .filter(([, { request }]) => !this.#awaitsCensus(request))
      .map(([id, { request, state }]) => [id, state, this.#isAtLimit(request)]);
  }

  /** Expires leases. Call it at least once a second. */
  tick(nowMs: MonotonicMs): void {
    this.#advanceClock(nowMs);
    for (const ticket of this.#tickets.values()) {
      const { request, phase, lastSeenMs, sinceMs } = ticket;
      if (nowMs - (isUnavailable(ticket) ? Math.max(lastSeenMs, this.#overloadedMs) : lastSeenMs) >= ticket.leaseMs) {
        if (isSwitching(ticket)) this.#vanished.noteSilent(ticket);
        this.#remove(ticket);
      } else if (phase === 'switching' && request.claims.every(({ timeoutMs }) => lastSeenMs - sinceMs >= timeoutMs)) {
        this.#move(ticket, 'overdue');
      }
    }
    this.#exits.expire(nowMs);
    this.#vanished.expire(nowMs);
    for (const pool of this.#undoneWrites.expire(nowMs)) this.#changedPools.add(pool);
    for (const pool of this.#pools.values()) if (this.#vanished.has(pool)) this.#changedPools.add(pool);
    for (const [agent, { atMs }] of this.#outboxes) if (nowMs - atMs >= SILENT_MS) this.#outboxes.delete(agent);
    const { namespaces } = this;
    for (const namespace of this.#sizes.keys())
      if (!namespaces.has(namespace) && this.#sizes.delete(namespace)) this.#sharedLimit.forget(namespace);
    this.#admit();
  }

  /** Whether holders of permits may have yet to make themselves known. */
  get isInGrace(): boolean {
    return this.#nowMs < this.#graceEndMs;
  }

  /** Whether it would draw a conclusion from silence, and so has to know of an overload. */
  get awaitsRenewals(): boolean {
    return this.isInGrace || [...this.#pools.values()].some(({ unavailable }) => unavailable.size > 0);
  }

  /** Instances may be unable to renew now, so their leases start over, as does a grace period. */
  noteOverload(): void {
    this.#overloadedMs = this.#nowMs;
    if (this.#nowMs < this.#graceEndMs) this.#graceEndMs = this.#nowMs + GRACE_MS;
  }

  /** Call it while an undo rolls out, and before it selects instances. */
  noteUndo(namespace: string): void {
    const failing = [...this.#pools.values()].filter((pool) => pool.namespace === namespace && this.#failedIn(pool).length > 0);
    this.#undoneWrites.note(namespace, failing, this.#nowMs);
  }

  /** @param connected the processes that have a stream now */
  setVanished(namespace: string, all: readonly Disappearance[], connected: ReadonlySet<string | undefined>): void {
    this.#vanished.sync(namespace, all, connected, this.#nowMs);
  }

  /** Delays paced writes in a namespace that has not been counted, until `setSizes`. */
  expectCensus(namespace: string): void {
    if (!this.#sizes.has(namespace)) this.#uncounted.add(namespace);
  }

  /** @param sizes the connected instances of each service */
  setSizes(namespace: string, sizes: ReadonlyMap<string, number>): void {
    this.#sizes.set(namespace, sizes);
    this.#sharedLimit.setSizes(namespace, sizes);
    const wasAwaited = this.#uncounted.delete(namespace);
    for (const pool of this.#pools.values()) {
      if (pool.namespace !== namespace) continue;
      this.#changedPools.add(pool);
      if (wasAwaited) for (const ticket of pool.queue) this.#queueVerdict(ticket);
    }
  }

  #failedIn(pool: Pool): readonly Ticket[] {
    return [...pool.unavailable.keys()].flatMap((instance) => this.#tickets.get(availabilityKey(instance)) ?? []).filter(hasFailed);
  }

  #awaitsCensus({ status, claims }: SwitchRequest): boolean {
    return isRequesting(status) && claims.some(({ namespace, kind }) => kind === 'write' && this.#uncounted.has(namespace));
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
    if (ticket === null) return isRequesting(status) ? 'waiting' : 'none';
    for (const pool of this.#vanished.noteRequest(ticket)) this.#changedPools.add(pool);
    if (isRequesting(status)) {
      if (!this.#hasValidOffer(ticket)) this.#enqueue(ticket);
      // A failure later in the same batch withdraws the offer.
      if (ticket.phase === 'offered') this.#queueVerdict(ticket);
    } else if (status === 'switching') this.#renew(ticket);
    else if (status === 'unready' || status === 'failing') this.#move(ticket, 'down');
    else if (status === 'healthy' || status === 'proven') this.#markProven(ticket);
    else if (status === 'failed') this.#markFailed(ticket);
    if (isAvailability(status)) this.#exits.track(ticket, previous);
    else if (status === 'healthy') this.#exits.noteHealthy(ticket, this.#tickets.get(availabilityKey(request.instance)));
    return permitStateOf(ticket);
  }

  /** An instance or node that was disconnected collects an offer late. By then, others may have gone down. */
  #hasValidOffer(ticket: Ticket): boolean {
    return ticket.phase === 'offered' && this.#mayProceed(ticket);
  }

  /** @param ownCount 1 if the instance itself is among the unavailable ones */
  #mayProceed(ticket: Ticket, ownCount = 1): boolean {
    return ticket.slots.every((slot) => this.#hasRoom(slot, ownCount - this.#vanished.counted(ticket, slot, this.#nowMs).length));
  }

  #renew(ticket: Ticket): void {
    if (isSwitching(ticket)) return;
    this.#move(ticket, 'switching');
    // What worked before a candidate says nothing about the return from it.
    for (const { pool, claim } of ticket.slots) if (claim.kind === 'candidate') pool.proven.clear();
  }

  #upsertTicket(previous: Ticket | undefined, request: SwitchRequest, replyTo: Ticket['replyTo']): Ticket {
    const { status, claims } = request;
    const nowMs = this.#nowMs;
    if (previous !== undefined && isSameSwitch(previous.request, request) && continuesTicket(previous, status)) {
      for (const [at, slot] of previous.slots.entries()) slot.claim = claims[at] ?? slot.claim;
      // The caller changes when an instance rotates its API key.
      addCount(this.#ticketsPerCaller, previous.request.callerId, -1);
      addCount(this.#ticketsPerCaller, request.callerId, 1);
      return Object.assign(previous, { request, replyTo, lastSeenMs: nowMs, leaseMs: SILENT_MS });
    }
    const slots = claims.map((claim) => ({ claim, pool: this.#joinPool(claim.namespace, request), isCanary: false }));
    // A holder that goes on to newer values is still in the same switch.
    const ongoing = !isRequesting(status) && isSwitching(previous) ? previous : undefined;
    const queuedMs = isRequesting(status) || status === 'cancelled' ? (previous?.queuedMs ?? nowMs) : null;
    const times = { lastSeenMs: nowMs, leaseMs: SILENT_MS, sinceMs: nowMs, queuedMs, unavailableMs: ongoing?.unavailableMs ?? nowMs };
    const ticket: Ticket = { request, phase: 'ended', slots, replyTo, ...times };
    if (previous !== undefined) this.#remove(previous);
    this.#tickets.set(ticketKey(request), ticket);
    addCount(this.#ticketsPerCaller, request.callerId, 1);
    return ticket;
  }

  #joinPool(namespace: string, { service, instance }: SwitchRequest): Pool {
    const key = poolKey(namespace, service);
    const pool = this.#pools.get(key) ?? emptyPool(key, namespace, service);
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
      const hasRoom = ticket.slots.every((slot) => this.#hasRoom(slot));
      assert(hasRoom, () => `${ticket.request.name} gets a permit beyond the limit`);
    }
    if (setPhase(ticket, phase, this.#nowMs)) for (const { pool } of ticket.slots) this.#changedPools.add(pool);
    this.#sharedLimit.update(ticket);
  }

  /** Queues a ticket. Unless somebody has left meanwhile, those before it cannot go, so it is the only one to examine. */
  #enqueue(ticket: Ticket): void {
    this.#move(ticket, 'waiting');
    if (this.#nowMs < this.#graceEndMs) for (const { pool } of ticket.slots) this.#changedPools.add(pool);
    else if (!ticket.slots.some(({ pool }) => this.#changedPools.has(pool)) && this.#mayOffer(ticket)) this.#move(ticket, 'offered');
  }

  #isAtLimit({ instance, status }: SwitchRequest): boolean {
    const ticket = status === 'switching' ? this.#tickets.get(instance) : undefined;
    return ticket !== undefined && !this.#mayProceed(ticket);
  }

  /** @param extra added to the limit */
  #hasRoom({ pool, claim }: Slot, extra = 0): boolean {
    return pool.unavailable.size < unavailableLimit(claim.max, this.#sizeOf(pool)) + extra;
  }

  #sizeOf(pool: Pool): number {
    const sizes = this.#sizes.get(pool.namespace);
    // Tickets outlast killed processes, so they give the size only of a service that takes no part in rollouts.
    return sizes === undefined ? 1 : (sizes.get(pool.service) ?? pool.members.size);
  }

  #mayOffer(ticket: Ticket): boolean {
    const { phase, slots, request } = ticket;
    const awaitsCanary = ({ pool, claim }: Slot): boolean =>
      claim.kind === 'write' && pool.canaries > 0 && !pool.proven.has(request.values);
    const isNext = slots.every(
      (slot) => !awaitsCanary(slot) && !this.#undoneWrites.delays(ticket, slot) && this.#sharedLimit.hasRoom(slot),
    );
    return phase === 'waiting' && isNext && !this.#awaitsCensus(request) && this.#mayProceed(ticket, 0);
  }

  #admit(): void {
    if (this.#nowMs < this.#graceEndMs) return;
    for (const pool of this.#sharedLimit.takeFreed(this.#pools.values())) this.#changedPools.add(pool);
    for (const pool of this.#changedPools) {
      for (const ticket of [...pool.queue].toSorted((a, b) => (a.queuedMs ?? 0) - (b.queuedMs ?? 0))) {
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

  #drain(agent: string): readonly (readonly [id: number, ticket: Ticket])[] {
    const requests = [...(this.#outboxes.get(agent)?.requests ?? [])].filter(
      ([id, ticket]) => continuesTicket(ticket, 'waiting') && ticket.replyTo[0] === agent && ticket.replyTo[1] === id,
    );
    this.#outboxes.delete(agent);
    for (const [, ticket] of requests) if (ticket.phase === 'offered' && !this.#hasValidOffer(ticket)) this.#enqueue(ticket);
    return requests;
  }

  #markProven({ request, slots }: Ticket): void {
    for (const { pool } of slots) {
      pool.proven.add(request.values);
      for (const oldest of pool.proven) if (pool.proven.size > PROVEN_MAX) pool.proven.delete(oldest);
      this.#changedPools.add(pool);
    }
  }

  /** After a failure, instances try a write one at a time again. */
  #markFailed({ request, slots, replyTo }: Ticket): void {
    for (const { pool } of slots) pool.proven.delete(request.values);
    this.#assumeDown(request, replyTo);
  }

  /** A failure returns the permit, and may overtake the report that the instance is down. */
  #assumeDown(failed: SwitchRequest, replyTo: Ticket['replyTo']): void {
    const previous = this.#tickets.get(availabilityKey(failed.instance));
    const sequence = previous?.request.sequence ?? 0;
    if (previous?.phase === 'down' || sequence > failed.sequence) return;
    const claims = failed.claims.map((claim) => ({ ...claim, kind: 'unchanged' as const }));
    const ticket = this.#upsertTicket(previous, { ...failed, status: 'unready', values: '-', sequence, claims }, replyTo);
    ticket.leaseMs = REPORT_MS;
    this.#move(ticket, 'down');
  }
}
