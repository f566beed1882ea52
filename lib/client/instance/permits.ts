/** The restart permit of one instance: it asks before the program switches to other values, and reports how the switch has ended. */
import type { Failure } from '../../contract/instances.ts';
import { type Availability, type PermitState, SWITCH_NAMESPACES_MAX, type SwitchStatus } from '../../contract/restarts.ts';
import { REPORT_MS, SILENT_MS } from '../../contract/rollouts.ts';
import type { NamespaceSwitch, Permit, PermitRequest } from '../../contract/schemas/restarts.ts';
import { type LinkedSignal, linkedSignal } from '../../kernel/on-abort.ts';
import { pauseBefore } from '../transport/backoff.ts';
import { pause } from '../environment.ts';
import { ConfmanError } from '../errors.ts';
import type { Exchange } from '../transport/exchange.ts';
import type { Outage } from './types.ts';
import { requestMs, requestPermit } from './request-permit.ts';
import { type Switch, digestOf, namespacesOf, pacedParts } from './switch.ts';

export type WaitReason = 'waiting' | 'unreachable';

export interface PermitOptions {
  /** By default `unnamed`. */
  readonly service?: string | undefined;
  /** Called when a switch is delayed, and whenever the reason changes. */
  readonly onWait?: ((reason: WaitReason) => void) | undefined;
}

type Values = Omit<Switch, 'from'>;

type Target = Pick<PermitRequest, 'values' | 'namespaces'>;

/** What a wait for a permit has learned. A wait that replaces another one takes this over, or frequent writes would prolong an outage. */
interface Delay {
  readonly patienceMs: number;
  reason: WaitReason | null;
  giveUpMs: number;
}

/** Without a response, an instance goes ahead at a random time in this range, so that a fleet does not do so at once. */
const unreachableMs = { min: 30_000, max: 120_000 };
const retry = { attemptsMax: Infinity, pauseMsBase: 100, pauseMsMax: 2000 };
/** Far more instances wait than switch, and nothing expires for them, so they retry less often. */
const waitingPauseMsMax = 10_000;
/** Interval at which a holder checks whether it may switch again. */
const recheckMs = 1000;
/** Time for which the result of a switch is sent again. */
const reportMs = 300_000;

export class Permits {
  /** Views name it as their `processId`. */
  readonly id: string;
  readonly #exchange: Exchange;
  readonly #options: PermitOptions;
  readonly #closed: LinkedSignal;
  readonly #reports = new Set<Promise<void>>();
  #sequence = 0;
  /** `origin` is what the program ran before it began to switch. */
  #permit: { readonly target: Target; readonly origin: Switch['from']; readonly stop: () => void } | null = null;
  #delay: Delay | null = null;
  /** The reports of the latest availability. `isKnown` once the cluster may count the instance as down. */
  #availability: { readonly status: Availability; readonly stop: () => void; isKnown: boolean } | null = null;

  constructor(exchange: Exchange, options: PermitOptions = {}) {
    this.#exchange = exchange;
    this.#options = options;
    this.#closed = linkedSignal(exchange.channel.closed);
    this.id = exchange.environment.uniqueId();
  }

  get hasPermit(): boolean {
    return this.#permit !== null;
  }

  /**
   * Resolves when the program may switch. A program that is failing may do so at once, and so may one that still has its permit,
   * unless it may be serving again. The permit is renewed until `release`, `fail` or `close`.
   *
   * @throws ConfmanError `aborted`
   */
  async acquire(change: Switch, signal?: AbortSignal): Promise<void> {
    if (this.#isObsolete(change)) this.cancel();
    const permit = this.#permit;
    const earlierParts = permit === null ? [] : pacedParts({ ...change, from: permit.origin });
    const parts = new Map(earlierParts.map((part) => [part.namespace, part]));
    for (const part of pacedParts(change)) parts.set(part.namespace, { ...part, ...parts.get(part.namespace) });
    if (parts.size === 0) return;
    const target = this.#targetOf(change, parts);
    if (permit !== null && change.mayServe === true) await this.#recheck({ ...target, values: permit.target.values }, signal);
    if (permit !== null || change.failing === true) return void this.#startRenewing(target, permit?.origin ?? change.from);
    const waiting = linkedSignal(this.#closed.signal, ...(signal === undefined ? [] : [signal]));
    const delay = (this.#delay = this.#nextDelay());
    try {
      if ((await this.#wait(target, delay, waiting.signal)) === 'none') return;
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
    this.#endPermit('healthy');
  }

  /** Returns the permit, because the program has failed. Resolves when the cluster knows that, or after a few seconds. */
  async fail(failure?: Failure): Promise<void> {
    this.#endPermit('failed', failure);
    await this.#awaitReports();
  }

  /** Reports that the program does not serve, so that no other instance of its service is stopped in its place; null when it does again. */
  setOutage(running: Switch['to'], outage: Outage | null): void {
    this.#announce(running, outage?.status ?? 'ready', outage?.failure);
  }

  /** Reports that the values of the program's start work. */
  prove(running: Values): void {
    this.#announce(running.to, 'proven', undefined, running);
  }

  /** Reports a shutdown. @param failure null if it is a clean one */
  stop(running: Values, failure: Failure | null): void {
    this.#announce(running.to, 'stopped', failure ?? undefined, failure === null ? undefined : running);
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
  #announce(running: Switch['to'], status: Availability, failure: Failure | undefined, subject?: Values): void {
    const { environment } = this.#exchange;
    const before = this.#availability;
    if (running.length === 0 || before?.status === 'stopped') return;
    const reporting = linkedSignal(this.#closed.signal);
    const { signal } = reporting;
    const current = { status, stop: () => reporting.abort(), isKnown: before?.isKnown ?? false };
    const isDown = status === 'unready' || status === 'failing';
    const values = subject === undefined ? '-' : digestOf(subject);
    const target = { values, namespaces: namespacesOf(running) };
    const endMs = isDown ? Infinity : environment.now() + SILENT_MS;
    const report = async (): Promise<void> => {
      if (status === 'ready' && !current.isKnown) return;
      current.isKnown ||= isDown;
      for (let failures = 0; environment.now() < endMs;) {
        const response = await this.#request({ ...target, status, failure, sequence: ++this.#sequence }, signal);
        if (!isDown && response !== null) current.isKnown = false;
        // A shutdown does not wait for a cluster that is unavailable.
        if (!isDown && (response !== null || status === 'stopped')) return;
        failures = response === null ? failures + 1 : 0;
        await pause(environment, response === null ? this.#backoffMs(failures, REPORT_MS) : REPORT_MS, signal);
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
    return { values: digestOf(change), namespaces: [...parts.values()].slice(0, SWITCH_NAMESPACES_MAX) };
  }

  /** Whether a candidate was withdrawn between the permit and the switch. The permit must not cover other values. */
  #isObsolete({ from, to, uses, failing }: Switch): boolean {
    if (this.#permit === null || failing === true) return false;
    const { origin, target } = this.#permit;
    const parts = pacedParts({ from, to, uses });
    const offered = pacedParts({ from, to }).map(({ candidate }) => candidate);
    const isNewReturn = parts.some(({ leaves }) => leaves !== undefined && target.namespaces.every((part) => part.leaves !== leaves));
    const isUnused = from.every((snapshot, at) => snapshot === origin[at]);
    return isUnused && (isNewReturn || target.namespaces.some(({ candidate }) => candidate !== undefined && !offered.includes(candidate)));
  }

  #track(delivery: Promise<void>): void {
    const report: Promise<void> = delivery.catch(() => undefined).finally(() => this.#reports.delete(report));
    this.#reports.add(report);
  }

  #nextDelay(): Delay {
    const { environment } = this.#exchange;
    const before = this.#delay;
    if (before === null) {
      const patienceMs = unreachableMs.min + environment.random() * (unreachableMs.max - unreachableMs.min);
      return { patienceMs, reason: null, giveUpMs: Infinity };
    }
    const giveUpMs = Math.min(before.giveUpMs, environment.now() + before.patienceMs);
    return { ...before, giveUpMs };
  }

  /** @returns null if the cluster has not responded for too long */
  async #wait(target: Target, delay: Delay, signal: AbortSignal): Promise<'granted' | 'none' | null> {
    const { environment } = this.#exchange;
    let status: SwitchStatus = 'requested';
    for (let failures = 0; environment.now() < delay.giveUpMs;) {
      const sequence = ++this.#sequence;
      const state: PermitState | null = (await this.#request({ ...target, status, sequence }, signal))?.state ?? null;
      // The permit may have been on its way. With the same number, this does not cancel a later request.
      if (signal.aborted) void this.#request({ ...target, status: 'cancelled', sequence }, this.#closed.signal);
      signal.throwIfAborted();
      if (state === 'granted' || state === 'none') return state;
      const next: WaitReason = state === null ? 'unreachable' : 'waiting';
      // A single failed request is no delay worth mentioning.
      if (next !== delay.reason && (state !== null || failures > 0)) {
        delay.reason = next;
        this.#options.onWait?.(next);
      }
      // A node keeps the request open only if it repeats the last response, which for one of 0.10.0 may be `held`.
      status = state ?? 'requested';
      if (state !== null) [failures, delay.giveUpMs] = [0, Infinity];
      else {
        delay.giveUpMs = Math.min(delay.giveUpMs, environment.now() + delay.patienceMs);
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
    const renew = async (failures: number): Promise<void> => {
      const response = await this.#request({ ...target, status: 'switching', sequence: ++this.#sequence }, signal);
      pause(environment, response === null ? this.#backoffMs(failures) : REPORT_MS, signal).then(
        () => void renew(response === null ? failures + 1 : 0),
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
    const endMs = environment.now() + reportMs;
    const deliver = async (): Promise<void> => {
      for (let failures = 0; (await this.#request(request, signal)) === null && environment.now() < endMs; failures++)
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

  /** @returns null if the request has failed */
  async #request(request: PermitRequest, signal: AbortSignal): Promise<Permit | null> {
    return requestPermit(this.#exchange, { id: this.id, service: this.#options.service }, request, signal);
  }
}
