/** The restart permit of one instance: it asks before the program switches to other values, and reports how the switch has ended. */
import { type Failure, SERVICE_HEADER } from '../contract/instances.ts';
import {
  type Availability,
  CONTAINS_HEADER,
  PERMIT_POLL_MS,
  type PermitState,
  SWITCH_NAMESPACES_MAX,
  type SwitchStatus,
  WAS_HELD_HEADER,
  isAvailability,
} from '../contract/restarts.ts';
import { INSTANCE_HEADER, REPORT_MS, SILENT_MS } from '../contract/rollouts.ts';
import type { NamespaceSwitch, Permit, PermitRequest } from '../contract/schemas/restarts.ts';
import { linkedSignal } from '../kernel/on-abort.ts';
import { pauseBefore } from './backoff.ts';
import { pause } from './environment.ts';
import { ConfmanError, isNotFound } from './errors.ts';
import type { Exchange } from './exchange.ts';
import type { Outage } from './instance/types.ts';
import { type PendingWrite, afterHold, contains, pendingWrites, withUncoveredKeys } from './pending-writes.ts';
import { type Switch, digestOf, pacedParts } from './switch.ts';
import { isUnknownField } from './view/reporter.ts';

export type WaitReason = 'waiting' | 'held' | 'unreachable';

type OnDelay = (state: 'waiting' | 'held') => void;

export interface PermitOptions {
  /** By default `unnamed`. */
  readonly service?: string | undefined;
  /** Called when a switch is delayed, and whenever the reason changes. */
  readonly onWait?: ((reason: WaitReason) => void) | undefined;
}

type Target = Pick<PermitRequest, 'values' | 'namespaces'> & {
  /** See `CONTAINS_HEADER`. */
  readonly contained?: readonly string[];
  /** See `WAS_HELD_HEADER`. */
  wasHeld?: boolean;
};

/** What a wait for a permit has learned. A wait that replaces another one takes this over, or frequent writes would prolong an outage. */
interface Delay {
  readonly values: string;
  readonly patienceMs: number;
  reason: WaitReason | null;
  giveUpMs: number;
  wasHeld?: boolean;
}

/** Time for a renewal, and for final reports before the caller goes on. */
const requestMs = 3000;
/** Time for the report of a shutdown, which only keeps a warning out of the coverage and ends an outage early. */
const stopMs = 500;
/** Time to request a permit, beyond the node's wait. A whole fleet asks at once, and early retries would add to that load. */
const acquireMs = 10_000;
/** Without a response, an instance goes ahead at a random time in this range, so that a fleet does not do so at once. */
const unreachableMs = { min: 30_000, max: 120_000 };
/** Time after a switch in which a failure is blamed on it, and for which a final report is retried. */
const blameMs = 300_000;
const retry = { attemptsMax: Infinity, pauseMsBase: 100, pauseMsMax: 2000 };
/** Far more instances wait than switch, and nothing expires for them, so they retry less often. */
const waitingPauseMsMax = 10_000;
/** Interval at which a holder checks whether it may switch again. */
const recheckMs = 1000;

export class Permits {
  /** Views name it as their `processId`. */
  readonly id: string;
  readonly #exchange: Exchange;
  readonly #options: PermitOptions;
  readonly #closed = new AbortController();
  readonly #reports = new Set<Promise<void>>();
  #sequence = 0;
  /** The sequence number of the latest failure. The retry of an earlier `healthy` would withdraw it. */
  #failedSequence = 0;
  /** `origin` is what the program ran before it began to switch. */
  #permit: { readonly target: Target; readonly origin: Switch['from']; readonly stop: () => void } | null = null;
  #lastRelease: { readonly target: Target; readonly atMs: number } | null = null;
  /** The switch that `fail` has reported, until the next one. */
  #failedTarget: Target | null = null;
  /** The digest of the failed switch. It outlasts later switches, because those values may still be held. */
  #failedDigest: string | undefined;
  #delay: Delay | null = null;
  #pendingWrites: readonly PendingWrite[] = [];
  /** The reports of the latest availability. `isKnown` once the cluster may count the instance as down. */
  #availability: { readonly status: Availability; readonly stop: () => void; isKnown: boolean } | null = null;

  constructor(exchange: Exchange, options: PermitOptions = {}) {
    this.#exchange = exchange;
    this.#options = options;
    this.id = exchange.environment.uniqueId();
  }

  /**
   * Resolves when the program may switch. A program that is failing may do so at once, and so may one that still has its permit,
   * unless it may be serving again. The permit is renewed until `release`, `fail` or `close`.
   *
   * @param onDelay called with each response that delays the switch
   * @throws ConfmanError `aborted`
   */
  async acquire(change: Switch, signal?: AbortSignal, onDelay?: OnDelay): Promise<void> {
    if (this.#isObsolete(change)) this.cancel();
    const permit = this.#permit;
    this.#failedTarget = null;
    const earlierParts = permit === null ? [] : pacedParts({ ...change, from: permit.origin });
    const parts = new Map(earlierParts.map((part) => [part.namespace, part]));
    for (const part of pacedParts(change)) parts.set(part.namespace, { ...part, ...parts.get(part.namespace) });
    if (parts.size === 0) {
      if (this.#lastRelease !== null && this.#lastRelease.target.values !== digestOf(change)) this.#lastRelease = null;
      return;
    }
    const target = this.#targetOf(change, parts);
    if (permit !== null && change.mayServe === true) await this.#recheck({ ...permit.target, namespaces: target.namespaces }, signal);
    if (permit !== null || change.failing === true) return void this.#startRenewing(target, permit?.origin ?? change.from);
    const waiting = linkedSignal(this.#closed.signal, ...(signal === undefined ? [] : [signal]));
    const delay = (this.#delay = this.#nextDelay(target));
    try {
      const state = await this.#wait(target, delay, waiting.signal, (reason) => {
        if (reason === 'held') this.#noteHeld(change, target, delay);
        onDelay?.(reason);
      });
      this.#lastRelease = null;
      if (state === 'none') return;
      // The coordinator has to know that the switch has begun, in case the values kill this process.
      await this.#startRenewing(target, change.from);
      waiting.signal.throwIfAborted();
    } catch (cause) {
      if (this.#permit?.target === target) this.#endPermit('cancelled');
      throw waiting.signal.aborted ? new ConfmanError('aborted', 'the caller ended the call', { cause }) : cause;
    } finally {
      waiting.release();
      if (this.#delay === delay) this.#delay = null;
    }
  }

  /** Returns the permit, because the program works with its new values. */
  release(): void {
    if (this.#permit !== null) this.#lastRelease = { target: this.#permit.target, atMs: this.#exchange.environment.now() };
    // Published values have worked, so they are the fix of those that have failed.
    if (this.#permit?.target.namespaces.every(({ candidate, leaves }) => (candidate ?? leaves) === undefined) === true)
      this.#failedDigest = undefined;
    this.#endPermit('healthy');
  }

  /** Reports that the program has failed during its switch, or soon after. Resolves when that is stored, or after a few seconds. */
  async fail(failure?: Failure): Promise<void> {
    const released = this.#lastRelease;
    const recentTarget = released !== null && this.#exchange.environment.now() - released.atMs < blameMs ? released.target : null;
    this.#lastRelease = null;
    this.#failedTarget = this.#permit?.target ?? recentTarget ?? this.#failedTarget;
    this.#failedDigest = this.#failedTarget?.values ?? this.#failedDigest;
    if (this.#permit !== null) this.#endPermit('failed', failure);
    else if (recentTarget !== null) this.#report(recentTarget, 'failed', failure);
    await this.#awaitReports();
  }

  /** Reports that the program works after all with the values that it has failed with. This ends the hold that the failure has caused. */
  recover(): void {
    const target = this.#failedTarget;
    if (target === null) return;
    [this.#failedTarget, this.#failedDigest, this.#lastRelease] = [null, undefined, { target, atMs: this.#exchange.environment.now() }];
    this.#report(target, 'healthy', undefined);
  }

  /** Reports that the program does not serve, so that no other instance of its service is stopped in its place; null when it does again. */
  setOutage(running: Switch['to'], outage: Outage | null): void {
    this.#announce(running, outage?.status ?? 'ready', outage?.failure);
  }

  /** Reports that the values of the program's start work. That ends the hold of a rollback to them. */
  prove(running: Omit<Switch, 'from'>): void {
    this.#announce(running.to, 'proven', undefined, digestOf(running));
  }

  /** Reports a shutdown. @param failure null if it is a clean one */
  stop(running: Switch['to'], failure: Failure | null): void {
    this.#announce(running, 'stopped', failure ?? undefined);
  }

  /** Returns the permit without a verdict, because the program has not switched. */
  cancel(): void {
    this.#endPermit('cancelled');
  }

  /** Returns the permit without a verdict on the values, and ends all requests. */
  async close(): Promise<void> {
    this.cancel();
    if (this.#reports.size > 0) await this.#awaitReports();
    this.#closed.abort();
  }

  /** An outage is a lease, so its report is repeated. Any other is retried only until that lease has expired. */
  #announce(running: Switch['to'], status: Availability, failure: Failure | undefined, values = '-'): void {
    const { environment } = this.#exchange;
    const before = this.#availability;
    if (running.length === 0 || before?.status === 'stopped') return;
    const reporting = linkedSignal(this.#closed.signal);
    const { signal } = reporting;
    const current = { status, stop: () => reporting.abort(), isKnown: before?.isKnown ?? false };
    const isDown = status === 'unready' || status === 'failing';
    // The hold that a proof ends may be that of a source.
    const sources = status === 'proven' ? running.flatMap(({ layers }) => layers ?? []) : [];
    const names = new Set([...running, ...sources].map(({ namespace }) => namespace));
    const namespaces = [...names].slice(0, SWITCH_NAMESPACES_MAX).map((namespace) => ({ namespace }));
    const endMs = isDown ? Infinity : environment.now() + SILENT_MS;
    const report = async (): Promise<void> => {
      if (status === 'ready' && !current.isKnown) return;
      current.isKnown ||= isDown;
      for (let failures = 0; environment.now() < endMs;) {
        const state = await this.#send({ values, namespaces, status, failure, sequence: ++this.#sequence }, signal);
        if (!isDown && state !== null) current.isKnown = false;
        // A shutdown does not wait for a cluster that is unavailable.
        if (!isDown && (state !== null || status === 'stopped')) return;
        failures = state === null ? failures + 1 : 0;
        await pause(environment, state === null ? this.#backoffMs(failures, REPORT_MS) : REPORT_MS, signal);
      }
    };
    before?.stop();
    this.#availability = current;
    const reported = report()
      .catch(() => undefined)
      .finally(() => reporting.release());
    if (status === 'stopped') this.#track(reported);
  }

  /** @param parts the namespaces in which the switch may be paced */
  #targetOf(change: Switch, parts: Map<string, NamespaceSwitch>): Target {
    // A restart for one namespace counts against the limits of the others too.
    for (const { namespace } of change.to) if (!parts.has(namespace)) parts.set(namespace, { namespace });
    const values = digestOf(change);
    // A return to what ran before a candidate must not forget the writes that it leaves out.
    if ([...parts.values()].some(({ keys, candidate }) => (keys ?? candidate) !== undefined))
      this.#pendingWrites = pendingWrites(this.#pendingWrites, change, this.#failedDigest);
    const contained = this.#pendingWrites.filter((one) => one.digest !== values && contains(change.to, one)).map(({ digest }) => digest);
    const forcedDigest = change.failing === true || this.#permit !== null ? this.#failedDigest : undefined;
    const namespaces = withUncoveredKeys([...parts.values()], this.#pendingWrites, change, forcedDigest).slice(0, SWITCH_NAMESPACES_MAX);
    return { values, namespaces, contained, wasHeld: (this.#delay ?? this.#permit?.target)?.wasHeld === true };
  }

  /** Whether a candidate was withdrawn between the permit and the switch. The permit must not cover other values, which may be held. */
  #isObsolete({ from, to, uses, failing }: Switch): boolean {
    if (this.#permit === null || failing === true) return false;
    const { origin, target } = this.#permit;
    const parts = pacedParts({ from, to, uses });
    const offered = pacedParts({ from, to }).map(({ candidate }) => candidate);
    const isNewReturn = parts.some(({ leaves }) => leaves !== undefined && target.namespaces.every((part) => part.leaves !== leaves));
    const isUnused = from.every((snapshot, at) => snapshot === origin[at]);
    return isUnused && (isNewReturn || target.namespaces.some(({ candidate }) => candidate !== undefined && !offered.includes(candidate)));
  }

  #noteHeld(change: Switch, target: Target, delay: Delay): void {
    target.wasHeld = delay.wasHeld = true;
    this.#pendingWrites = afterHold(this.#pendingWrites, change);
  }

  #track(delivery: Promise<void>): void {
    const report: Promise<void> = delivery.catch(() => undefined).finally(() => this.#reports.delete(report));
    this.#reports.add(report);
  }

  #nextDelay({ values }: Target): Delay {
    const { environment } = this.#exchange;
    const before = this.#delay;
    if (before === null) {
      const patienceMs = unreachableMs.min + environment.random() * (unreachableMs.max - unreachableMs.min);
      return { values, patienceMs, reason: null, giveUpMs: Infinity };
    }
    if (before.reason === 'held' && before.values === values) return { ...before };
    const giveUpMs = Math.min(before.giveUpMs, environment.now() + before.patienceMs);
    return { ...before, values, reason: before.reason === 'held' ? null : before.reason, giveUpMs };
  }

  /** @returns null if the cluster has not responded for too long */
  async #wait(target: Target, delay: Delay, signal: AbortSignal, onDelay?: OnDelay): Promise<'granted' | 'none' | null> {
    const { environment } = this.#exchange;
    let status: SwitchStatus = 'requested';
    for (let failures = 0; environment.now() < delay.giveUpMs;) {
      const sequence = ++this.#sequence;
      const state = await this.#send({ ...target, status, sequence }, signal);
      // The permit may have been on its way. With the same number, this does not cancel a later request.
      if (signal.aborted) void this.#send({ ...target, status: 'cancelled', sequence }, this.#closed.signal);
      signal.throwIfAborted();
      if (state === 'granted' || state === 'none') return state;
      // An outage does not end a hold: the values are known to fail.
      const next: WaitReason = state ?? (delay.reason === 'held' ? 'held' : 'unreachable');
      // A single failed request is no delay worth mentioning.
      if (next !== delay.reason && (state !== null || failures > 0)) {
        delay.reason = next;
        this.#options.onWait?.(next);
      }
      if (state !== null) onDelay?.(state);
      // The caller may have gone ahead, and a further request would cancel that switch.
      signal.throwIfAborted();
      status = state ?? 'requested';
      if (state !== null) [failures, delay.giveUpMs] = [0, Infinity];
      else {
        if (next !== 'held') delay.giveUpMs = Math.min(delay.giveUpMs, environment.now() + delay.patienceMs);
        const leftMs = Math.max(0, delay.giveUpMs - environment.now());
        await pause(environment, Math.min(this.#backoffMs(failures++, waitingPauseMsMax), leftMs), signal);
      }
    }
    return null;
  }

  /** Others may have gone down since a permit was granted. The holder keeps it while it waits, because its values are on trial. */
  async #recheck(target: Target, signal = this.#closed.signal): Promise<void> {
    while ((await this.#request({ ...target, status: 'switching', sequence: ++this.#sequence }, signal))?.atLimit === true)
      await pause(this.#exchange.environment, recheckMs, signal);
    if (signal.aborted) throw new ConfmanError('aborted', 'the caller ended the call');
  }

  /** Starts to renew a permit. Resolves after the first attempt. */
  async #startRenewing(target: Target, origin: Switch['from']): Promise<void> {
    const { environment } = this.#exchange;
    const renewing = linkedSignal(this.#closed.signal);
    const { signal } = renewing;
    this.#permit?.stop();
    this.#permit = { target, origin, stop: () => renewing.abort() };
    this.#lastRelease = null;
    const renew = async (failures: number): Promise<void> => {
      const state = await this.#send({ ...target, status: 'switching', sequence: ++this.#sequence }, signal);
      pause(environment, state === null ? this.#backoffMs(failures) : REPORT_MS, signal).then(
        () => void renew(state === null ? failures + 1 : 0),
        () => undefined,
      );
    };
    await renew(0);
  }

  #endPermit(status: SwitchStatus, failure?: Failure): void {
    const permit = this.#permit;
    this.#permit = null;
    permit?.stop();
    if (permit !== null) this.#report(permit.target, status, failure);
  }

  /** Retries a final report with one sequence number, so that it cannot end a later switch. */
  #report(target: Target, status: SwitchStatus, failure: Failure | undefined): void {
    const { environment } = this.#exchange;
    const { signal } = this.#closed;
    const request = { ...target, status, failure, sequence: ++this.#sequence };
    const endMs = environment.now() + blameMs;
    if (status === 'failed') this.#failedSequence = request.sequence;
    const isStillValid = (): boolean => status !== 'healthy' || request.sequence > this.#failedSequence;
    const deliver = async (): Promise<void> => {
      for (let failures = 0; isStillValid() && (await this.#send(request, signal)) === null && environment.now() < endMs; failures++)
        await pause(environment, this.#backoffMs(failures), signal);
    };
    this.#track(deliver());
  }

  async #awaitReports(): Promise<void> {
    await new Promise<void>((resolve) => {
      const cancel = this.#exchange.environment.after(requestMs, resolve);
      void Promise.all(this.#reports).then(cancel).then(resolve);
    });
  }

  #backoffMs(failures: number, pauseMsMax = retry.pauseMsMax): number {
    return pauseBefore(failures, { ...retry, pauseMsMax }, retry.pauseMsBase, () => this.#exchange.environment.random());
  }

  async #send(request: PermitRequest & Target, signal: AbortSignal): Promise<PermitState | null> {
    return (await this.#request(request, signal))?.state ?? null;
  }

  /** @returns null if the request has failed */
  async #request({ contained = [], wasHeld = false, ...body }: PermitRequest & Target, signal: AbortSignal): Promise<Permit | null> {
    const { service } = this.#options;
    const headers = {
      [INSTANCE_HEADER]: this.id,
      ...(service === undefined ? {} : { [SERVICE_HEADER]: service }),
      ...(contained.length === 0 ? {} : { [CONTAINS_HEADER]: contained.join() }),
      ...(wasHeld ? { [WAS_HELD_HEADER]: 'true' } : {}),
    };
    const lasting = body.status === 'waiting' || body.status === 'held';
    const timeoutMs = body.status === 'requested' ? acquireMs : body.status === 'stopped' ? stopMs : requestMs;
    const limits = lasting ? { maxWaitMs: PERMIT_POLL_MS, timeoutMs: PERMIT_POLL_MS + acquireMs } : { timeoutMs };
    try {
      const { data } = await this.#exchange.call<Permit>({
        kind: 'write',
        method: 'POST',
        path: '/api/v1/permits',
        headers,
        body,
        options: { signal, retry: false, ...limits },
        lasting,
        expects: 'state',
        repeatable: 'always',
      });
      return data;
    } catch (error) {
      // Nodes up to 0.2.0 do not have the route, and those up to 0.4.0 take no availability.
      const isUnknown = isUnknownField(error) && isAvailability(body.status);
      return isUnknown || isNotFound(error) ? { state: 'none' } : null;
    }
  }
}
