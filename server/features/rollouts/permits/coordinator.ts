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
import { type Slot, type Pool, type Ticket, add, availabilityKey, isQueued, isSameSwitch, keyOf, move, stateOf } from './ticket.ts';

/** Time in which every holder renews its permit, also through another node. A new coordinator grants none before. */
export const GRACE_MS = 10_000;
/** Most tickets of one API key or workload, up to two for each instance. Further instances wait. */
const PER_CALLER_MAX = 100_000;
const PROVEN_MAX = 16;

/** Whether a repeated request continues an existing ticket, which then keeps its position. */
function continues(ticket: Ticket, status: SwitchRequest['status']): boolean {
  const { phase } = ticket;
  if (isRequesting(status)) return isQueued(ticket) || phase === 'offered';
  if (status === 'switching') return phase === 'switching' || phase === 'overdue';
  return phase === 'down' && (status === 'unready' || status === 'failing');
}

export class Coordinator {
  readonly #holds = new Holds();
  readonly #tickets = new Map<string, Ticket>();
  readonly #pools = new Map<string, Pool>();
  readonly #perCaller = new Map<string, number>();
  /** Connected instances by namespace and service. */
  readonly #sizes = new Map<string, ReadonlyMap<string, number>>();
  /** Failures that are handled, so that a repeated report does not undo a release. */
  readonly #failures = new Map<string, number>();
  /** By node, the open requests whose state has changed since its last batch. */
  readonly #outboxes = new Map<string, { readonly atMs: number; readonly requests: Map<number, Ticket> }>();
  /** Pools in which somebody may be next. */
  readonly #changed = new Set<Pool>();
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
  conditions(selects: (namespace: string) => boolean): readonly Condition[] {
    return [...this.#tickets.values()].flatMap((ticket) => {
      const { request, phase, slots, unavailableMs } = ticket;
      // Its streams outlast the report, and a rollout must not select it as a serving instance meanwhile.
      const isExiting = request.status === 'stopped' && request.failure !== undefined && this.#nowMs - ticket.lastSeenMs < REPORT_MS;
      if (phase === 'ended' && !isExiting) return [];
      const { instance: process, name, service, failure } = request;
      const down = request.status === 'failing' ? 'failing' : 'unready';
      const state = phase === 'down' || phase === 'overdue' || phase === 'ended' ? down : phase === 'offered' ? 'switching' : phase;
      const [known] = phase === 'held' ? this.#holdsOf(ticket) : [];
      const facts = { process, name, service, state, failure, forMs: Math.round(this.#nowMs - unavailableMs) } as const;
      return slots
        .filter(({ pool }) => selects(pool.namespace))
        .map(({ claim: { namespace, kind } }) => ({ ...facts, namespace, kind, hold: known && holdText(known.hold) }));
    });
  }

  /** Takes the requests of a node. A failure is `waiting` until its holds are stored, and has to be sent again. */
  exchange({ agent, asks, availabilities = [] }: Batch, nowMs: MonotonicMs): readonly Verdict[] {
    this.#advance(nowMs);
    const states = [...availabilities, ...asks].map(([id, request]): Verdict => [id, this.#receive(request, [agent, id])]);
    this.#admit();
    const later = this.#drain(agent);
    const atLimit = new Set(asks.flatMap(([id, request]) => (this.#isAtLimit(request) ? id : [])));
    const latest = new Map([...states, ...later].map(([id, state]) => [id, state]));
    return [...latest].map(([id, state]) => (atLimit.has(id) ? [id, state, true] : [id, state]));
  }

  /** Expires leases. Call it at least once a second. */
  tick(nowMs: MonotonicMs): void {
    this.#advance(nowMs);
    for (const ticket of this.#tickets.values()) {
      const { request, phase, lastSeenMs, sinceMs } = ticket;
      if (phase === 'held') for (const known of this.#holdsOf(ticket)) known.usedMs = nowMs;
      if (nowMs - lastSeenMs >= SILENT_MS) {
        if (phase === 'switching') this.#holdService(request, 'silent');
        this.#remove(ticket);
      } else if (phase === 'switching' && request.claims.every(({ timeoutMs }) => lastSeenMs - sinceMs >= timeoutMs)) {
        this.#holdService(request, 'timeout');
        this.#move(ticket, 'overdue');
      }
    }
    // Held instances have yet to contact a new coordinator.
    if (nowMs < this.#graceEndMs) for (const known of this.holds) known.usedMs = nowMs;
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
    for (const pool of this.#pools.values()) if (pool.namespace === namespace) this.#changed.add(pool);
  }

  /** After a long gap, as when the process was suspended, silence proves nothing, and instances may have gone ahead. */
  #advance(nowMs: MonotonicMs): void {
    if (nowMs - this.#nowMs > GRACE_MS) {
      this.#graceEndMs = nowMs + GRACE_MS;
      for (const ticket of this.#tickets.values()) ticket.lastSeenMs += nowMs - this.#nowMs;
    }
    this.#nowMs = nowMs;
  }

  #receive(request: SwitchRequest, replyTo: Ticket['replyTo']): PermitState {
    const { sequence, status } = request;
    const known = this.#tickets.get(keyOf(request));
    const isFull = known === undefined && (this.#perCaller.get(request.callerId) ?? 0) >= PER_CALLER_MAX;
    if (isFull) return isRequesting(status) ? 'waiting' : 'none';
    // A request that a node has given up ends with a cancellation under the same number.
    const isLate =
      known !== undefined && (sequence < known.request.sequence || (sequence === known.request.sequence && known.phase === 'ended'));
    const ticket = isLate ? null : this.#update(known, request, replyTo);
    if (status === 'failed' && ticket !== null) this.#assumeDown(request, replyTo);
    if (status === 'failed') return this.#failed(request);
    if (ticket === null) return isRequesting(status) ? 'waiting' : 'none';
    if (isRequesting(status)) {
      if (!this.#hasValidOffer(ticket)) this.#enqueue(ticket);
      // A failure later in the same batch withdraws the offer.
      if (ticket.phase === 'offered') this.#queueVerdict(ticket);
    } else if (status === 'switching') this.#renew(ticket);
    else if (status === 'unready' || status === 'failing') this.#move(ticket, 'down');
    else if (status === 'healthy' || status === 'proven') this.#prove(ticket);
    return stateOf(ticket);
  }

  /** An instance or node that was disconnected collects an offer late. By then, others may have gone down or failed with its values. */
  #hasValidOffer(ticket: Ticket): boolean {
    return ticket.phase === 'offered' && ticket.slots.every((slot) => this.#hasRoom(slot, 1)) && this.#holdsOf(ticket).length === 0;
  }

  #renew(ticket: Ticket): void {
    this.#holds.cover(ticket.request, this.#nowMs);
    if (ticket.phase === 'switching' || ticket.phase === 'overdue') return;
    this.#move(ticket, 'switching');
    // What worked before a candidate says nothing about the return from it.
    for (const { pool, claim } of ticket.slots) if (claim.kind === 'candidate') pool.proven.clear();
  }

  #update(known: Ticket | undefined, request: SwitchRequest, replyTo: Ticket['replyTo']): Ticket {
    const { instance, status, claims } = request;
    const nowMs = this.#nowMs;
    const isRepeated = known !== undefined && isSameSwitch(known.request, request);
    if (isRepeated && continues(known, status)) {
      for (const [at, slot] of known.slots.entries()) slot.claim = claims[at] ?? slot.claim;
      // The caller changes when an instance rotates its API key.
      add(this.#perCaller, known.request.callerId, -1);
      add(this.#perCaller, request.callerId, 1);
      return Object.assign(known, { request, replyTo, lastSeenMs: nowMs });
    }
    const slots = claims.map((claim) => ({ claim, pool: this.#join(claim.namespace, request), isCanary: false }));
    if (known !== undefined) this.#remove(known);
    const wasFailing =
      isRepeated && !isRequesting(status) && known.phase !== 'ended'
        ? known.wasFailing
        : this.#tickets.get(availabilityKey(instance))?.request.status === 'failing';
    const ticket: Ticket = { request, phase: 'ended', slots, replyTo, lastSeenMs: nowMs, sinceMs: nowMs, unavailableMs: nowMs, wasFailing };
    this.#tickets.set(keyOf(request), ticket);
    add(this.#perCaller, request.callerId, 1);
    return ticket;
  }

  #join(namespace: string, { service, instance }: SwitchRequest): Pool {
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
    add(pool.members, instance, 1);
    return pool;
  }

  #remove(ticket: Ticket): void {
    const { instance, callerId } = ticket.request;
    this.#move(ticket, 'ended');
    this.#tickets.delete(keyOf(ticket.request));
    for (const { pool } of ticket.slots) {
      add(pool.members, instance, -1);
      if (pool.members.size > 0) continue;
      assert(pool.queue.size + pool.unavailable.size + pool.canaries === 0, () => `${pool.key} has no members, but counts some`);
      this.#pools.delete(pool.key);
    }
    add(this.#perCaller, callerId, -1);
  }

  #move(ticket: Ticket, phase: Ticket['phase']): void {
    if (phase === 'offered') {
      assert(
        ticket.slots.every((slot) => this.#hasRoom(slot)),
        () => `${ticket.request.name} gets a permit beyond the limit`,
      );
      assert(this.#holdsOf(ticket).length === 0, () => `${ticket.request.name} gets a permit for held values`);
    }
    if (move(ticket, phase, this.#nowMs)) for (const { pool } of ticket.slots) this.#changed.add(pool);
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
    if (this.#nowMs < this.#graceEndMs) for (const { pool } of ticket.slots) this.#changed.add(pool);
    else if (!ticket.slots.some(({ pool }) => this.#changed.has(pool)) && this.#mayOffer(ticket)) this.#move(ticket, 'offered');
  }

  #isAtLimit({ instance, status }: SwitchRequest): boolean {
    return status === 'switching' && this.#tickets.get(instance)?.slots.some((slot) => !this.#hasRoom(slot, 1)) === true;
  }

  /** @param own 1 if the instance itself is among the unavailable ones */
  #hasRoom({ pool, claim }: Slot, own = 0): boolean {
    const sizes = this.#sizes.get(pool.namespace);
    // Tickets outlast killed processes, so they give the size only of a service that takes no part in rollouts.
    const size = sizes === undefined ? 1 : (sizes.get(pool.service) ?? pool.members.size);
    return pool.unavailable.size < unavailableLimit(claim.max, size) + own;
  }

  #mayOffer(ticket: Ticket): boolean {
    const { phase, slots, request } = ticket;
    const awaitsCanary = ({ pool, claim }: Slot): boolean =>
      claim.kind === 'write' && pool.canaries > 0 && !pool.proven.has(request.values);
    return phase === 'waiting' && slots.every((slot) => this.#hasRoom(slot) && !awaitsCanary(slot)) && this.#holdsOf(ticket).length === 0;
  }

  #admit(): void {
    if (this.#nowMs < this.#graceEndMs) return;
    for (const pool of this.#changed) {
      for (const ticket of pool.queue) {
        if (this.#mayOffer(ticket)) this.#moveAndNotify(ticket, 'offered');
        else if (ticket.phase === 'waiting' && ticket.slots.some((slot) => slot.pool === pool && !this.#hasRoom(slot))) break;
      }
    }
    this.#changed.clear();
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
      ([id, ticket]) => continues(ticket, 'waiting') && ticket.replyTo[0] === agent && ticket.replyTo[1] === id,
    );
    this.#outboxes.delete(agent);
    for (const [, ticket] of requests) if (ticket.phase === 'offered' && !this.#hasValidOffer(ticket)) this.#enqueue(ticket);
    return requests.map(([id, ticket]) => [id, stateOf(ticket)]);
  }

  /** Applies a change of the holds to a queue. */
  #applyHolds(pool: Pool): void {
    for (const ticket of pool.queue) {
      const phase = this.#holdsOf(ticket).length > 0 ? 'held' : 'waiting';
      if (phase !== ticket.phase) this.#moveAndNotify(ticket, phase);
    }
    this.#changed.add(pool);
  }

  #prove({ request, slots }: Ticket): void {
    this.#holds.healthy(request);
    if (this.#holds.of(request, [request.values]).some(({ hold }) => hold.kind === 'write')) return;
    for (const { pool } of slots) {
      const isNew = !pool.proven.has(request.values);
      for (const oldest of pool.proven.add(request.values)) if (pool.proven.size > PROVEN_MAX) pool.proven.delete(oldest);
      if (isNew) this.#applyHolds(pool);
    }
  }

  /** A failure returns the permit, and may overtake the report that the instance is down. Clients up to 0.4.0 send none. */
  #assumeDown(failed: SwitchRequest, replyTo: Ticket['replyTo']): void {
    const known = this.#tickets.get(availabilityKey(failed.instance));
    const sequence = known?.request.sequence ?? 0;
    if (known?.phase === 'down' || sequence > failed.sequence) return;
    const claims = failed.claims.map((claim) => ({ ...claim, kind: 'unchanged' as const }));
    const ticket = this.#update(known, { ...failed, status: 'unready', values: '-', sequence, claims }, replyTo);
    // Its lease lasts for one interval of reports.
    ticket.lastSeenMs -= SILENT_MS - REPORT_MS;
    this.#move(ticket, 'down');
  }

  #failed(request: SwitchRequest): PermitState {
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
      const proceeds = kind === 'rollback' && (wasFailing || pool?.proven.has(values) === true || this.#hasNoWaiter(values, pool));
      if (proceeds || kind === 'candidate' || kind === 'unchanged') continue;
      const before = this.holds.length;
      this.#holds.add({ namespace, service, values, kind, instance, name, callerId, cause, failure: failure ?? null }, keys, this.#nowMs);
      pool?.proven.delete(values);
      if (pool !== undefined && this.holds.length > before) this.#applyHolds(pool);
    }
  }
}
