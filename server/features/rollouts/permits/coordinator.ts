/**
 * Decides which instances may switch to other values, as a pure state machine: from requests, the replicated holds and the time to
 * verdicts and new holds. An instance takes a place in all its namespaces at once or in none, so none waits while it has one.
 */
import { unavailableLimit } from '../../../../lib/contract/instances.ts';
import type { HoldCause, PermitState } from '../../../../lib/contract/restarts.ts';
import { SILENT_MS } from '../../../../lib/contract/rollouts.ts';
import type { Hold } from '../../../state/types.ts';
import { Holds, type KnownHold } from './holds.ts';
import { type Ask, type Batch, type Claim, type Verdict, isAsking } from './messages.ts';

/** Time in which every holder renews its permit, also through another node. A new coordinator grants none before. */
export const GRACE_MS = 10_000;
/** Most instances of one API key or workload that are tracked. Further ones wait. */
const PER_CALLER_MAX = 50_000;
const PROVEN_MAX = 16;

/** The instances of one service in one namespace. */
interface Pool {
  readonly key: string;
  readonly namespace: string;
  readonly service: string;
  readonly queue: Set<Ticket>;
  /** Digests with which an instance has become healthy. */
  readonly proven: Set<string>;
  members: number;
  holders: number;
  /** Holders that try written values which are not proven. */
  canaries: number;
}

/** The last switch of an instance. Once it has `ended`, it is kept to recognize late and repeated requests. */
interface Ticket {
  ask: Ask;
  phase: 'waiting' | 'held' | 'offered' | 'switching' | 'overdue' | 'ended';
  readonly places: readonly { readonly pool: Pool; claim: Claim; isCanary: boolean }[];
  replyTo: readonly [agent: string, id: number];
  heardMs: number;
  readonly sinceMs: number;
}

const isQueued = ({ phase }: Ticket): boolean => phase === 'waiting' || phase === 'held';
const isHolder = ({ phase }: Ticket): boolean => phase === 'offered' || phase === 'switching';
const stateOf = ({ phase }: Ticket): PermitState =>
  phase === 'waiting' || phase === 'held' ? phase : phase === 'ended' ? 'none' : 'granted';
const isSameSwitch = (a: Ask, b: Ask): boolean =>
  a.values === b.values &&
  a.service === b.service &&
  a.claims.length === b.claims.length &&
  a.claims.every(({ namespace }, at) => namespace === b.claims[at]?.namespace);

export class Coordinator {
  readonly #holds = new Holds();
  readonly #tickets = new Map<string, Ticket>();
  readonly #pools = new Map<string, Pool>();
  readonly #perCaller = new Map<string, number>();
  /** Connected instances by namespace and service. */
  readonly #sizes = new Map<string, ReadonlyMap<string, number>>();
  /** Failures that are handled, so that a repeated report does not undo a release. */
  readonly #failures = new Map<string, number>();
  readonly #outboxes = new Map<string, { readonly atMs: number; readonly verdicts: Verdict[] }>();
  /** Pools in which somebody may be next. */
  readonly #changed = new Set<Pool>();
  #nowMs: number;
  #openMs: number;

  /** @param graceMs 0 if there has been no coordinator before */
  constructor(nowMs: number, graceMs = GRACE_MS) {
    this.#nowMs = nowMs;
    this.#openMs = nowMs + graceMs;
  }

  get holds(): readonly KnownHold[] {
    return this.#holds.all;
  }

  /** Namespaces in which instances switch, or have lately. */
  get namespaces(): ReadonlySet<string> {
    return new Set([...this.#pools.values()].map(({ namespace }) => namespace));
  }

  /** Takes the requests of a node. A failure is `waiting` until its holds are stored, and has to be sent again. */
  exchange({ agent, asks }: Batch, nowMs: number): readonly Verdict[] {
    this.#advance(nowMs);
    const states = asks.map(([id, ask]): Verdict => [id, this.#receive(ask, [agent, id])]);
    this.#admit();
    const later = this.#outboxes.get(agent)?.verdicts ?? [];
    this.#outboxes.delete(agent);
    return [...new Map([...states, ...later])];
  }

  /** Expires leases. Call it at least once a second. */
  tick(nowMs: number): void {
    this.#advance(nowMs);
    for (const ticket of this.#tickets.values()) {
      const { ask, phase, heardMs, sinceMs } = ticket;
      if (phase === 'held') for (const known of this.#holds.of(ask)) known.usedMs = nowMs;
      if (nowMs - heardMs >= SILENT_MS) {
        if (phase === 'switching') this.#blame(ticket.ask, 'silent');
        this.#remove(ticket);
      } else if (phase === 'switching' && ask.claims.every(({ timeoutMs }) => heardMs - sinceMs >= timeoutMs)) {
        this.#blame(ask, 'timeout');
        this.#move(ticket, 'overdue');
      }
    }
    // Held instances have yet to ask a new coordinator.
    if (nowMs < this.#openMs) for (const known of this.holds) known.usedMs = nowMs;
    for (const [agent, { atMs }] of this.#outboxes) if (nowMs - atMs >= SILENT_MS) this.#outboxes.delete(agent);
    for (const [report, atMs] of this.#failures) if (nowMs - atMs >= SILENT_MS) this.#failures.delete(report);
    const { namespaces } = this;
    for (const namespace of this.#sizes.keys()) if (!namespaces.has(namespace)) this.#sizes.delete(namespace);
    this.#admit();
  }

  /** Takes over the holds of the replicated state. */
  setHolds(rows: readonly Hold[]): void {
    if (this.#holds.sync(rows, this.#nowMs)) for (const pool of this.#pools.values()) this.#review(pool);
  }

  /** @param sizes the connected instances of each service */
  setSizes(namespace: string, sizes: ReadonlyMap<string, number>): void {
    this.#sizes.set(namespace, sizes);
    for (const pool of this.#pools.values()) if (pool.namespace === namespace) this.#changed.add(pool);
  }

  /** After a long gap, as when the process was suspended, silence proves nothing, and instances may have gone ahead. */
  #advance(nowMs: number): void {
    if (nowMs - this.#nowMs > GRACE_MS) {
      this.#openMs = nowMs + GRACE_MS;
      for (const ticket of this.#tickets.values()) ticket.heardMs += nowMs - this.#nowMs;
    }
    this.#nowMs = nowMs;
  }

  #receive(ask: Ask, replyTo: Ticket['replyTo']): PermitState {
    const { instance, sequence, status } = ask;
    const known = this.#tickets.get(instance);
    const isFull = known === undefined && (this.#perCaller.get(ask.callerId) ?? 0) >= PER_CALLER_MAX;
    if (isFull) return isAsking(status) ? 'waiting' : 'none';
    // A request that a node has given up ends with a cancellation under the same number.
    const isLate = known !== undefined && (sequence < known.ask.sequence || (sequence === known.ask.sequence && known.phase === 'ended'));
    const ticket = isLate ? null : this.#update(known, ask, replyTo);
    if (status === 'failed') return this.#failed(ask);
    if (ticket === null) return isAsking(status) ? 'waiting' : 'none';
    if (isAsking(status)) {
      if (ticket.phase !== 'offered' || this.#holds.of(ask).length > 0) this.#consider(ticket);
    } else if (status === 'switching') {
      if (ticket.phase !== 'overdue') this.#move(ticket, 'switching');
    } else if (status === 'healthy') this.#prove(ticket);
    return stateOf(ticket);
  }

  #update(known: Ticket | undefined, ask: Ask, replyTo: Ticket['replyTo']): Ticket {
    const { status, service, claims } = ask;
    const nowMs = this.#nowMs;
    const isRepeated = known !== undefined && isSameSwitch(known.ask, ask);
    const goesOn = isAsking(status)
      ? isRepeated && (isQueued(known) || known.phase === 'offered')
      : isRepeated && status === 'switching' && (known.phase === 'switching' || known.phase === 'overdue');
    if (goesOn && known !== undefined) {
      for (const [at, place] of known.places.entries()) place.claim = claims[at] ?? place.claim;
      return Object.assign(known, { ask, replyTo, heardMs: nowMs });
    }
    const places = claims.map((claim) => ({ claim, pool: this.#join(claim.namespace, service), isCanary: false }));
    if (known !== undefined) this.#remove(known);
    const ticket: Ticket = { ask, phase: 'ended', places, replyTo, heardMs: nowMs, sinceMs: nowMs };
    this.#tickets.set(ask.instance, ticket);
    this.#perCaller.set(ask.callerId, (this.#perCaller.get(ask.callerId) ?? 0) + 1);
    return ticket;
  }

  #join(namespace: string, service: string): Pool {
    const key = `${namespace}\n${service}`;
    const pool = this.#pools.get(key) ?? {
      key,
      namespace,
      service,
      queue: new Set(),
      proven: new Set(),
      members: 0,
      holders: 0,
      canaries: 0,
    };
    this.#pools.set(key, pool);
    pool.members += 1;
    return pool;
  }

  #remove(ticket: Ticket): void {
    const { instance, callerId } = ticket.ask;
    this.#move(ticket, 'ended');
    this.#tickets.delete(instance);
    for (const { pool } of ticket.places) if (--pool.members === 0) this.#pools.delete(pool.key);
    const left = (this.#perCaller.get(callerId) ?? 0) - 1;
    if (left > 0) this.#perCaller.set(callerId, left);
    else this.#perCaller.delete(callerId);
  }

  /** Changes the phase of a ticket, and with it the queues and counts of its pools. */
  #move(ticket: Ticket, phase: Ticket['phase']): void {
    const wasHolder = isHolder(ticket);
    ticket.phase = phase;
    for (const place of ticket.places) {
      const { pool, claim } = place;
      if (isQueued(ticket)) pool.queue.add(ticket);
      else pool.queue.delete(ticket);
      if (wasHolder === isHolder(ticket)) continue;
      if (wasHolder) this.#changed.add(pool);
      else place.isCanary = claim.kind === 'write' && !pool.proven.has(ticket.ask.values);
      pool.holders += wasHolder ? -1 : 1;
      if (place.isCanary) pool.canaries += wasHolder ? -1 : 1;
    }
  }

  /** Queues a ticket. Unless somebody has left meanwhile, those before it cannot go, so it is the only one to examine. */
  #consider(ticket: Ticket): void {
    this.#move(ticket, this.#holds.of(ticket.ask).length > 0 ? 'held' : 'waiting');
    if (this.#nowMs < this.#openMs) for (const { pool } of ticket.places) this.#changed.add(pool);
    else if (!ticket.places.some(({ pool }) => this.#changed.has(pool)) && this.#mayGo(ticket)) this.#move(ticket, 'offered');
  }

  #hasRoom({ pool, claim }: Ticket['places'][number]): boolean {
    // Instances that take no part in rollouts are known only by their requests.
    return pool.holders < unavailableLimit(claim.max, this.#sizes.get(pool.namespace)?.get(pool.service) ?? pool.members);
  }

  #mayGo({ phase, places, ask }: Ticket): boolean {
    const isTried = ({ pool, claim }: Ticket['places'][number]): boolean =>
      claim.kind === 'write' && pool.canaries > 0 && !pool.proven.has(ask.values);
    return phase === 'waiting' && places.every((place) => this.#hasRoom(place) && !isTried(place));
  }

  #admit(): void {
    if (this.#nowMs < this.#openMs) return;
    for (const pool of this.#changed) {
      for (const ticket of pool.queue) {
        if (this.#mayGo(ticket)) this.#tell(ticket, 'offered');
        else if (ticket.phase === 'waiting' && ticket.places.some((place) => place.pool === pool && !this.#hasRoom(place))) break;
      }
    }
    this.#changed.clear();
  }

  #tell(ticket: Ticket, phase: Ticket['phase']): void {
    const [agent, id] = ticket.replyTo;
    const outbox = this.#outboxes.get(agent) ?? { atMs: this.#nowMs, verdicts: [] };
    this.#move(ticket, phase);
    outbox.verdicts.push([id, stateOf(ticket)]);
    this.#outboxes.set(agent, outbox);
  }

  /** Applies a change of the holds to a queue. */
  #review(pool: Pool): void {
    for (const ticket of pool.queue) {
      const phase = this.#holds.of(ticket.ask).length > 0 ? 'held' : 'waiting';
      if (phase !== ticket.phase) this.#tell(ticket, phase);
    }
    this.#changed.add(pool);
  }

  #prove({ ask, places }: Ticket): void {
    this.#holds.healthy(ask);
    if (this.#holds.of(ask).some(({ hold }) => hold.kind === 'write')) return;
    for (const { pool } of places) {
      for (const oldest of pool.proven.add(ask.values)) if (pool.proven.size > PROVEN_MAX) pool.proven.delete(oldest);
      this.#changed.add(pool);
    }
  }

  #failed(ask: Ask): PermitState {
    const report = `${ask.instance} ${ask.sequence}`;
    if (!this.#failures.has(report)) this.#blame(ask, 'failed');
    this.#failures.set(report, this.#nowMs);
    return this.#holds.of(ask).some(({ stored }) => stored === null) ? 'waiting' : 'none';
  }

  /** Holds back the rest of a service. The failure of a candidate is left to its rollout. */
  #blame({ instance, name, callerId, service, values, claims, failure }: Ask, cause: HoldCause): void {
    if (claims.some(({ kind }) => kind === 'candidate')) return;
    for (const { namespace, kind } of claims) {
      const pool = this.#pools.get(`${namespace}\n${service}`);
      // A rollback repairs something, so it stops only if no instance has returned in good health.
      const goesOn = kind === 'rollback' && (pool?.proven.has(values) === true || (pool?.queue.size === 0 && this.#nowMs >= this.#openMs));
      if (goesOn || kind === 'candidate' || kind === 'unchanged') continue;
      const before = this.holds.length;
      this.#holds.add({ namespace, service, values, kind, instance, name, callerId, cause, failure: failure ?? null }, this.#nowMs);
      pool?.proven.delete(values);
      if (pool !== undefined && this.holds.length > before) this.#review(pool);
    }
  }
}
