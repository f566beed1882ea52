/** Drives the machine of `instance/machine.ts` with the callbacks of `subscribe`: a reload is a call of `apply`, and the check is `healthy`. */
import { type Failure, failureText } from '../../contract/instances.ts';
import { REPORT_MS, type RejectionReason } from '../../contract/rollouts.ts';
import type { Rejection } from '../../contract/schemas/readers.ts';
import { assert } from '../../kernel/assert.ts';
import { linkedSignal } from '../../kernel/on-abort.ts';
import { pause } from '../environment.ts';
import { ConfmanError } from '../errors.ts';
import type { Exchange } from '../transport/exchange.ts';
import type { Health } from '../instance/health.ts';
import { HealthMonitor } from '../instance/health-monitor.ts';
import { begin } from '../instance/machine.ts';
import { type RunningProgram, failureIn, isAccepted, isLoaded } from '../instance/program.ts';
import { Runner } from '../instance/runner.ts';
import type { ProgramEffect, InstanceOptions } from '../instance/types.ts';
import type { Permits } from '../instance/permits.ts';
import type { Layers } from './layers.ts';
import { type SubscribeOptions, machineOptions } from './options.ts';
import { afterAcceptance, afterFailure } from './rejection.ts';
import type { UsageReport } from './reporter.ts';
import { NO_VALUES, type VisibleState, type ViewValues } from './shown.ts';
import type { SnapshotSource } from './source.ts';
import type { Snapshot } from './state.ts';
import { Throttle } from './throttle.ts';

interface DriverDependencies {
  readonly exchange: Exchange;
  readonly closed: AbortSignal;
  readonly source: SnapshotSource;
  readonly layers: Layers;
  readonly shown: VisibleState;
  readonly permits: Permits | null;
  readonly onFallback: (failure: Failure) => void;
  readonly onError: (error: unknown) => void;
}

interface ApplyCall {
  readonly snapshot: Snapshot;
  readonly controller: AbortController;
  readonly cancelTimer: () => void;
  isOverdue: boolean;
}

const applyTimeoutMsDefault = 60_000;
/** A shorter first `apply` is not worth two requests. */
const slowStartMs = 100;
const applyTimedOut: Failure = { source: 'apply', timedOut: true };

export class ViewDriver {
  readonly #dependencies: DriverDependencies;
  readonly #options: SubscribeOptions;
  readonly #machineOptions: InstanceOptions;
  readonly #runner: Runner<ViewValues>;
  readonly #throttle: Throttle;
  readonly #monitor: HealthMonitor<Failure>;
  /** Settles `open`; null afterwards. */
  #opening: { readonly resolve: () => void; readonly reject: (error: unknown) => void } | null = null;
  /** The latest call of `apply`, until it settles. */
  #call: ApplyCall | null = null;
  /** Resolves when the machine has evaluated a shutdown; null until `leave`. */
  #leaveDone: Promise<void> | null = null;
  #onLeft: (() => void) | null = null;
  #rejection: Rejection | undefined;

  constructor(dependencies: DriverDependencies, options: SubscribeOptions) {
    const { exchange, source, shown, layers, permits } = dependencies;
    const { environment } = exchange;
    this.#dependencies = dependencies;
    this.#options = options;
    this.#machineOptions = machineOptions(options);
    source.confirmedUpTo = (snapshot) => (!snapshot.fromCache && snapshot === layers.snapshot() ? layers.completeUpTo : null);
    this.#throttle = new Throttle(environment);
    this.#monitor = new HealthMonitor({
      environment,
      check: async (signal) => this.#check(signal),
      intervalMs: () => REPORT_MS,
      onResult: (health) => this.#onResult(health),
    });
    this.#runner = new Runner(begin(NO_VALUES, source.lastKnownGood && shown.valuesOf(source.lastKnownGood), null, environment.now()), {
      environment,
      options: this.#machineOptions,
      permits,
      snapshots: ({ snapshots }) => snapshots,
      onStep: () => {
        const { current } = this.#runner.state;
        if (this.#program.trial.status !== 'failed')
          for (const trial of layers.trials(current.snapshots[0] ?? null)) trial.setFailing(failureIn(this.#program));
      },
      perform: (effect) => this.#perform(effect),
    });
  }

  get #program(): RunningProgram {
    const { program } = this.#runner.state;
    assert(program.phase === 'running', 'a view never stops its program');
    return program;
  }

  /** Offers the first state. Resolves when the program has it, or one that stands in for it. @throws what `apply` throws */
  async open(): Promise<void> {
    if (this.#options.apply === undefined || this.#dependencies.closed.aborted) return this.offer();
    return new Promise((resolve, reject) => {
      this.#opening = { resolve, reject };
      this.offer();
    });
  }

  /** Offers the current state to the program. A snapshot costs as much as the whole namespace, so none is taken that would be skipped. */
  offer(): void {
    const { layers, shown, source } = this.#dependencies;
    const { apply, healthy } = this.#options;
    if (apply === undefined) {
      this.#monitor.stop();
      const needsSnapshot = source.isPersistent || healthy !== undefined || layers.isLinked;
      return this.#scheduleAccept(() =>
        needsSnapshot ? this.accept(shown.snapshot()) : layers.report({ version: layers.changeToken ?? '0:0' }),
      );
    }
    const id = this.#call?.snapshot.rollout?.id;
    if (id !== undefined && id !== layers.id) this.#call?.controller.abort(new ConfmanError('aborted', 'the candidate was withdrawn'));
    if (this.#call?.isOverdue !== false) this.#dispatchOffer(layers.snapshot());
  }

  /** The program uses `snapshot`. With `healthy`, it counts as working once that has passed. */
  accept(snapshot: Snapshot, usage: Partial<UsageReport> = {}): void {
    const { rollout, fallback, token } = snapshot;
    const { apply, healthy } = this.#options;
    if (rollout !== undefined && !this.#isCurrent(snapshot)) return;
    if (apply === undefined) this.#dispatchOffer(fallback?.published ?? snapshot);
    const isCurrent = apply === undefined || this.#isCurrent(snapshot);
    if (healthy !== undefined && isCurrent) {
      // The machine knows this state already, but `offer` has stopped its checks.
      if (!this.#monitor.isRunning && isLoaded(this.#program)) this.#startChecks(null);
      this.#runner.dispatch({ type: 'loaded' });
      // The program may have revoked its acceptance, which the machine does not learn.
      if (rollout !== undefined && isAccepted(this.#program)) this.#onAccepted(snapshot);
    }
    if (healthy === undefined && (isCurrent || fallback === undefined))
      this.#runner.dispatch({ type: 'worked', values: this.#dependencies.shown.valuesOf(snapshot), isCurrent });
    if (healthy === undefined && fallback === undefined) this.#setRejection(afterAcceptance(this.#rejection, usage.version ?? token));
    this.#dependencies.layers.reportRunning(snapshot, usage);
    this.#dependencies.layers.report({ version: token ?? '0:0', ...(fallback && { fallback: fallback.failure }), ...usage }, snapshot);
  }

  reportRejection({ token }: Snapshot, failure: Failure): void {
    this.#setRejection(afterFailure(this.#rejection, token, failure));
  }

  #setRejection(rejection: Rejection | undefined): void {
    if (rejection !== this.#rejection) this.#dependencies.layers.setRejection(rejection);
    this.#rejection = rejection;
  }

  setFailing(failure: Failure | null): void {
    this.#runner.dispatch({ type: 'reported', failure });
  }

  decline(snapshot: Snapshot, why: RejectionReason | 'unaffected' | 'left', failure?: Failure): void {
    const { rollout } = snapshot;
    if (rollout === undefined) return;
    // The cluster gets the caller's reason, and the machine learns of the failure before it is offered the published state.
    this.#runner.batch(() => {
      if (why !== 'unaffected' && why !== 'left' && this.#isCurrent(snapshot))
        this.#runner.dispatch({ type: 'declined', failure: failure ?? { source: 'program' } });
      this.#dependencies.layers.decline(rollout.id, why, failure, snapshot.layers);
    });
  }

  /** Takes no further part in rollouts. @param hasFailed whether the program ends because it has failed */
  async leave(hasFailed: boolean): Promise<void> {
    const { closed, permits, layers } = this.#dependencies;
    const isFirst = this.#leaveDone === null;
    this.#leaveDone ??= new Promise((resolve) => (this.#onLeft = resolve));
    if (hasFailed) this.#throttle.flush();
    if (isFirst || hasFailed || closed.aborted)
      this.#runner.dispatch({ type: 'shutdown', failure: hasFailed ? { source: 'program' } : undefined });
    // A later pass must not save the values again.
    if (hasFailed) this.#monitor.stop();
    await this.#leaveDone;
    await Promise.all([permits?.close(), layers.leave()]);
  }

  close(hasFailed: boolean): void {
    this.#call?.cancelTimer();
    this.#call?.controller.abort(new ConfmanError('aborted', 'the view was closed'));
    this.#throttle.flush();
    void this.leave(hasFailed);
    this.#monitor.stop();
    this.#dependencies.source.refresh(0);
  }

  #dispatchOffer(snapshot: Snapshot): void {
    this.#runner.dispatch({ type: 'offered', values: this.#dependencies.shown.offeredValues(snapshot), random: 0 });
  }

  /** Whether `apply` got this state last. A candidate stays the same one when other keys change beneath it. */
  #isCurrent({ rollout, token, layers }: Snapshot): boolean {
    const [applied] = this.#runner.state.current.snapshots;
    return rollout?.id === applied?.rollout?.id && (rollout !== undefined || (token === applied?.token && layers === applied.layers));
  }

  #scheduleAccept(work: () => void): void {
    if (this.#options.autoAccept !== false && !this.#dependencies.closed.aborted)
      this.#throttle.schedule(this.#dependencies.layers.size, work);
  }

  #perform(effect: ProgramEffect<ViewValues>): void {
    const { source, layers, shown, closed, onFallback } = this.#dependencies;
    const { leaving, lastKnownGood, current } = this.#runner.state;
    if (effect.type === 'check') this.#startChecks(effect.resumes);
    if (effect.type === 'last-check') void this.#checkLast(current.candidate !== undefined && !closed.aborted);
    if (effect.type === 'leave') this.#leave();
    if (effect.type === 'failed' && effect.fallsBack && shown.fallBack(effect.values, lastKnownGood, effect.failure))
      onFallback(effect.failure);
    const [snapshot] = 'values' in effect ? effect.values.snapshots : [];
    if (snapshot === undefined) return;
    const id = snapshot.rollout?.id ?? '';
    if (effect.type === 'reload') this.#reload(effect.fallback === null ? snapshot : shown.standInFor(snapshot), effect.keepsChecks);
    if (effect.type === 'accept' && effect.fallback === null) this.#onAccepted(snapshot);
    if (effect.type === 'failed' && (effect.isNew || lastKnownGood === null)) this.reportRejection(snapshot, effect.failure);
    if (effect.type === 'revoke') source.save({ ...snapshot, fromCache: false });
    if (effect.type === 'abandon') layers.decline(id, 'left', effect.failure);
    if (effect.type === 'reject')
      layers.decline(id, effect.failure.source === 'apply' && !leaving ? 'invalid' : 'unhealthy', effect.failure);
  }

  #reload(snapshot: Snapshot, keepsChecks: boolean): void {
    if (snapshot.rollout === undefined && this.#options.apply !== undefined) this.#dependencies.layers.revokeAcceptance();
    if (keepsChecks) this.#monitor.suspend();
    else this.#monitor.stop();
    void this.#apply(snapshot);
  }

  #startChecks(resumes: Health<Failure> | null): void {
    if (this.#dependencies.closed.aborted) return;
    if (resumes === null) this.#monitor.start(this.#machineOptions.startupMs);
    else this.#monitor.resume(resumes);
  }

  #onAccepted(snapshot: Snapshot): void {
    const { layers, source } = this.#dependencies;
    for (const trial of layers.trials(snapshot)) trial.accept();
    this.#setRejection(afterAcceptance(this.#rejection, snapshot.token));
    if (snapshot.rollout === undefined && snapshot !== source.lastKnownGood) source.save(snapshot);
  }

  #leave(): void {
    this.#runner.leave();
    void this.#dependencies.layers.leave();
    this.#onLeft?.();
    if (!this.#dependencies.closed.aborted) this.#runner.dispatch({ type: 'stays' });
  }

  async #apply(snapshot: Snapshot): Promise<void> {
    const { apply, applyTimeoutMs = applyTimeoutMsDefault, autoAccept, fallback } = this.#options;
    const { exchange, closed, onError } = this.#dependencies;
    if (apply === undefined || closed.aborted) return;
    const controller = new AbortController();
    const expire = (): void => this.#expire(call, new ConfmanError('deadline', `apply has not finished within ${applyTimeoutMs} ms`));
    const cancelExpiry = applyTimeoutMs === Infinity ? undefined : exchange.environment.after(applyTimeoutMs, expire);
    const endStart = this.#opening === null ? undefined : this.#reportSlowStart(snapshot);
    const cancelTimer = (): void => {
      cancelExpiry?.();
      endStart?.();
    };
    const call: ApplyCall = { snapshot, controller, cancelTimer, isOverdue: false };
    this.#call = call;
    // The report on an earlier state must not replace that on a candidate, which is not throttled.
    if (snapshot.rollout !== undefined) this.#throttle.flush();
    try {
      await apply(snapshot, { signal: controller.signal });
    } catch (error) {
      cancelTimer();
      if (this.#call !== call) return;
      const isCancelled = controller.signal.aborted && !call.isOverdue;
      if (!controller.signal.aborted && (this.#opening === null || fallback === true)) onError(error);
      this.#call = null;
      this.#endLoad(isCancelled ? null : call.isOverdue ? applyTimedOut : { source: 'apply' }, null);
      return this.#failOpening(snapshot, error);
    }
    cancelTimer();
    // An overdue call that finishes after a later one may have put its older state to use.
    if (this.#call !== call) return this.#call === null ? this.#runner.dispatch({ type: 'overwritten' }) : undefined;
    if (snapshot.rollout === undefined) this.#scheduleAccept(() => this.accept(snapshot));
    else if (autoAccept !== false) this.accept(snapshot);
    this.#opening?.resolve();
    [this.#opening, this.#call] = [null, null];
    this.#endLoad(null, null);
  }

  /**
   * Reports a slow first `apply` as an outage, so that no rollout selects a program that does not serve yet, and has no view to leave with.
   *
   * @returns a function that ends the report
   */
  #reportSlowStart(snapshot: Snapshot): () => void {
    const { exchange, permits, closed } = this.#dependencies;
    let isReported = false;
    const cancel = exchange.environment.after(slowStartMs, () => {
      isReported = this.#runner.state.outage === null;
      if (isReported) permits?.setOutage([snapshot], { status: 'unready' });
    });
    return () => {
      cancel();
      if (isReported && !closed.aborted && this.#runner.state.outage === null) permits?.setOutage([snapshot], null);
    };
  }

  #expire(call: ApplyCall, error: ConfmanError): void {
    const hasFailed = this.#options.applyTimeoutMs !== undefined || this.#options.fallback === true;
    call.isOverdue = true;
    call.controller.abort(error);
    this.#dependencies.onError(error);
    this.#endLoad(hasFailed ? applyTimedOut : null, applyTimedOut);
    if (hasFailed) void this.#failOpening(call.snapshot, error);
  }

  /** The machine learns first what has worked or been written meanwhile, because both decide about a fallback. */
  #endLoad(failure: Failure | null, overdueFailure: Failure | null): void {
    if (failure !== null) this.#throttle.flush();
    this.#monitor.proceed();
    this.offer();
    if (failure !== null) this.#runner.dispatch({ type: 'not-loaded', failure });
    this.#runner.dispatch({ type: 'load-ended', overdue: overdueFailure });
  }

  /** Makes `open` reject, unless it has settled, or `fallback` has another state to try. */
  async #failOpening(snapshot: Snapshot, error: unknown): Promise<void> {
    const { shown, closed } = this.#dependencies;
    // If `apply` has thrown at once, the machine has yet to learn of it.
    await Promise.resolve();
    if (this.#options.fallback === true && !closed.aborted && shown.snapshot() !== snapshot) return;
    this.#opening?.reject(error);
    this.#opening = null;
  }

  async #check(signal: AbortSignal): Promise<Failure | null> {
    const failure = { source: 'health-function' } as const;
    const limit = linkedSignal(signal);
    const callHealthy = async (): Promise<Failure | null> => ((await this.#options.healthy?.()) === false ? failure : null);
    const timeout = pause(this.#dependencies.exchange.environment, REPORT_MS, limit.signal).then(
      () => ({ ...failure, timedOut: true }),
      () => null,
    );
    const result = await Promise.race([callHealthy().catch(() => failure), timeout]);
    limit.abort();
    return result;
  }

  /** Whatever ends the program may have noticed a failure of the candidate since the latest check. */
  async #checkLast(shouldRun: boolean): Promise<void> {
    this.#runner.dispatch({ type: 'last-check', failure: shouldRun ? await this.#check(this.#dependencies.closed) : null });
  }

  #onResult(health: Health<Failure>): void {
    const { current } = this.#runner.state;
    if (health.verdict === 'failed' && health.cause !== null && this.#program.trial.status !== 'failed' && current.candidate === undefined)
      this.#dependencies.onError(new Error(failureText(health.cause)));
    this.#runner.dispatch({ type: 'checked', health });
  }
}
