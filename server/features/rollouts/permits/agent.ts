/** A node's side of permits. It keeps the requests of instances open, and passes them to the coordinator in batches. */
import { type PermitState, isAvailability } from '../../../../lib/contract/restarts.ts';
import type { Permit } from '../../../../lib/contract/schemas/restarts.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import { onAbort } from '../../../../lib/kernel/on-abort.ts';
import type { MonotonicMs } from '../../../clock/clock.ts';
import { ServiceError } from '../../../services/errors.ts';
import { type SwitchRequest, type Batch, type BatchResponse, isRequesting, isWaiting } from './messages.ts';

/** Pause between two batches while instances wait, and while requests keep arriving. */
const POLL_MS = 100;
const BATCH_MS = 10;
const BATCH_MAX = 1000;
/** Time without a coordinator or leader after which waiting instances are sent to another node. */
const CONTACT_MS = 5000;
/** Interval at which the limits of waiting instances are looked up again. */
const RECHECK_MS = 500;
/** Time in which an instance that goes on waiting sends its next request. */
const GAP_MS = 1000;

export interface AgentDependencies {
  /** Unique among all nodes and their restarts. */
  readonly id: string;
  /** @returns null if the coordinator has not responded */
  readonly send: (batch: Batch) => Promise<BatchResponse | null>;
  /** Whether this node is in contact with a leader. A coordinator that does not respond is then only busy or new. */
  readonly hasLeader: () => boolean;
  readonly monotonicMs: () => MonotonicMs;
  readonly stopping: AbortSignal;
  readonly openMax: number;
  /** Called with the namespaces of an instance that has begun or stopped to wait. */
  readonly onChange: (namespaces: readonly string[]) => void;
}

export interface OpenRequest {
  readonly switchRequest: SwitchRequest;
  readonly waitMs: number;
  readonly signal: AbortSignal;
  /** Namespaces in which the instance still runs a candidate that was withdrawn. */
  readonly returning: readonly string[];
  /** Requests with the same `subject` have the same claims. */
  readonly subject: string;
  readonly claims: () => Promise<SwitchRequest['claims']>;
  /** Called before the response with its other fields. */
  readonly onDetails?: (details: Omit<Permit, 'state'>) => void;
}

interface PendingRequest extends OpenRequest {
  /** Null until the present coordinator has responded. */
  state: PermitState | null;
  readonly settle: (state: PermitState | null) => void;
}

export class PermitAgent {
  readonly #dependencies: AgentDependencies;
  readonly #pending = new Map<number, PendingRequest>();
  readonly #unsentRequests = new Map<number, SwitchRequest>();
  /** By instance, the requests that have just ended with the state that it knew. */
  readonly #betweenPolls = new Map<string, OpenRequest>();
  #lastId = 0;
  #epoch = '';
  #isRunning = false;
  #wake: (() => void) | null = null;

  constructor(dependencies: AgentDependencies) {
    this.#dependencies = dependencies;
  }

  /** The requests of instances that know that they wait. */
  get waiting(): readonly OpenRequest[] {
    return [...this.#pending.values(), ...this.#betweenPolls.values()].filter(({ switchRequest }) => isWaiting(switchRequest));
  }

  /** Resolves when the state differs from the one that the instance knows, or after `waitMs`. @throws ServiceError without a leader */
  async request(request: OpenRequest): Promise<PermitState> {
    const { openMax, stopping, hasLeader } = this.#dependencies;
    const { switchRequest, signal } = request;
    // Renewals and reports end at once, and are never refused.
    if (isWaiting(switchRequest) && this.#pending.size >= openMax)
      throw new ServiceError('too-busy', `${openMax} instances already wait for a permit on this node`, { retryAfterMs: 5000 });
    const state = await this.#open(request);
    if (state !== null) return state;
    // After errors, instances go ahead without a permit. Overload must not cause that.
    if (isRequesting(switchRequest.status) && !signal.aborted && !stopping.aborted && hasLeader()) return 'waiting';
    if (isRequesting(switchRequest.status)) this.cancel(switchRequest);
    throw new ServiceError('no-leader', 'this node has no contact with the leader, which grants permits', {
      leader: null,
      retryAfterMs: 500,
    });
  }

  async #open(request: OpenRequest): Promise<PermitState | null> {
    const { stopping } = this.#dependencies;
    const { switchRequest, waitMs, signal: disconnectSignal } = request;
    const isLongPoll = isWaiting(switchRequest);
    const id = ++this.#lastId;
    const releases: (() => void)[] = [];
    const state = await new Promise<PermitState | null>((settle) => {
      const pending: PendingRequest = { ...request, state: null, settle };
      const timer = setTimeout(() => settle(isRequesting(switchRequest.status) ? pending.state : null), waitMs);
      releases.push(() => clearTimeout(timer), ...[disconnectSignal, stopping].map((signal) => onAbort(signal, () => settle(null))));
      this.#pending.set(id, pending);
      this.#queue(id, switchRequest);
      const hasWaited = !isAvailability(switchRequest.status) && this.#betweenPolls.delete(switchRequest.instance);
      if (isLongPoll || hasWaited) this.#reportChange(request);
    });
    for (const release of releases) release();
    this.#pending.delete(id);
    this.#unsentRequests.delete(id);
    if (isLongPoll && state === switchRequest.status) this.#retainBetweenPolls(request);
    if (isLongPoll) this.#reportChange(request);
    return state;
  }

  #reportChange({ switchRequest }: OpenRequest): void {
    this.#dependencies.onChange(switchRequest.layers);
  }

  /** Keeps an instance in the status between two of its requests. */
  #retainBetweenPolls(request: OpenRequest): void {
    const { instance } = request.switchRequest;
    this.#betweenPolls.set(instance, request);
    setTimeout(() => {
      if (this.#betweenPolls.get(instance) === request && this.#betweenPolls.delete(instance)) this.#reportChange(request);
    }, GAP_MS).unref();
  }

  /** Withdraws an instance, without waiting. If that gets lost, its lease expires. */
  cancel(switchRequest: SwitchRequest): void {
    if (this.#unsentRequests.size < this.#dependencies.openMax + BATCH_MAX)
      this.#queue(++this.#lastId, { ...switchRequest, status: 'cancelled', failure: undefined });
  }

  #queue(id: number, switchRequest: SwitchRequest): void {
    this.#unsentRequests.set(id, switchRequest);
    this.#wake?.();
    if (!this.#isRunning) void this.#run();
  }

  async #run(): Promise<void> {
    const { monotonicMs, stopping, hasLeader } = this.#dependencies;
    this.#isRunning = true;
    for (let contactMs = monotonicMs(), recheckMs = contactMs; this.#pending.size + this.#unsentRequests.size > 0 && !stopping.aborted;) {
      const hasContact = await this.#exchange();
      if (hasContact) contactMs = monotonicMs();
      else if (monotonicMs() - contactMs >= CONTACT_MS && !hasLeader())
        for (const { switchRequest, settle } of this.#pending.values()) if (isWaiting(switchRequest)) settle(null);
      if (monotonicMs() - recheckMs >= RECHECK_MS) {
        recheckMs = monotonicMs();
        void this.#recheckLimits();
      }
      await new Promise((resolve) => void setTimeout(resolve, hasContact ? BATCH_MS : POLL_MS));
      if (this.#unsentRequests.size === 0) await new Promise<void>((resolve) => void setTimeout((this.#wake = resolve), POLL_MS));
    }
    this.#isRunning = false;
  }

  #nextBatch(): Batch['asks'] {
    const batch: Batch['asks'][number][] = [];
    for (const entry of this.#unsentRequests) if (batch.push(entry) === BATCH_MAX) break;
    return batch;
  }

  /** @returns whether the coordinator has responded */
  async #exchange(): Promise<boolean> {
    const batch = this.#nextBatch();
    for (const [id] of batch) this.#unsentRequests.delete(id);
    const requests = batch.filter(([, { status }]) => !isAvailability(status));
    const availabilities = batch.filter(([, { status }]) => isAvailability(status));
    const response = await this.#dependencies.send({ agent: this.#dependencies.id, asks: requests, availabilities });
    // A lost response may have had verdicts for any request.
    if (response?.epoch !== this.#epoch) {
      for (const [id, pending] of this.#pending) {
        pending.state = null;
        this.#unsentRequests.set(id, pending.switchRequest);
      }
    }
    if (response === null) return false;
    this.#epoch = response.epoch;
    for (const [id, verdict, isAtLimit] of response.verdicts) {
      // A coordinator of 0.10.0 may respond with `held`.
      const state = verdict === 'held' ? 'waiting' : verdict;
      const pending = this.#pending.get(id);
      if (pending === undefined) continue;
      pending.state = state;
      pending.onDetails?.({ atLimit: isAtLimit === true ? true : undefined });
      if (state !== pending.switchRequest.status) pending.settle(state);
    }
    return true;
  }

  /** Ends the requests whose limits have changed, as by an immediate rollback, so that their instances send new ones. */
  async #recheckLimits(): Promise<void> {
    const bySubject = groupBy(
      [...this.#pending.values()].filter(({ state, switchRequest }) => state !== null && isRequesting(switchRequest.status)),
      ({ subject }) => subject,
    );
    for (const requests of bySubject.values()) {
      const claims = await requests[0]?.claims().catch(() => undefined);
      const isSame = ({ switchRequest }: PendingRequest): boolean =>
        claims?.length === switchRequest.claims.length && claims.every(({ max }, at) => max === switchRequest.claims[at]?.max);
      if (claims !== undefined) for (const pending of requests) if (!isSame(pending)) pending.settle(pending.state);
    }
  }
}
