/**
 * Supervises a program for `run`, `render` and the agent. The machine in `lib/client/instance` decides when to start, reload or stop it.
 * This file carries that out, feeds health checks and exits back as events, and reports the results to the cluster.
 */
import { pause } from '../../../../../lib/client/environment.ts';
import { type Failure, failureText } from '../../../../../lib/contract/instances.ts';
import { InvariantError } from '../../../../../lib/kernel/assert.ts';
import { backoffMs } from '../../../../../lib/kernel/backoff.ts';
import { Checks, monotonic } from './checks.ts';
import { isLive, isLoaded, verdictOf } from '../../../../../lib/client/instance/program.ts';
import { begin } from '../../../../../lib/client/instance/machine.ts';
import { Runner } from '../../../../../lib/client/instance/runner.ts';
import { areSame, isPlaceholder, targetOf } from '../../../../../lib/client/instance/values.ts';
import type { RejectionReason } from '../../../../../lib/contract/rollouts.ts';
import type { ActionFailure, Variables } from '../probes/network.ts';
import type { OpenSettings } from '../subscription/open-settings.ts';
import type { Usage } from '../subscription/usage.ts';
import type { DesiredState } from './desired.ts';
import type { Supervision } from './options.ts';
import type { ProgramEffect, Instance, InstanceEvent } from '../../../../../lib/client/instance/types.ts';

/**
 * Whether a program is ready for requests, and when its load balancer will have noticed. With `--drain 5s`, a program that turns unready
 * may get requests for another 5 s, and one that turns ready may get none for 5 s.
 */
class Readiness {
  readonly #drainMs: number;
  #isReady = false;
  /** The time at which the latest change has reached the load balancer. */
  #propagatedAtMs = -Infinity;

  constructor(drainMs: number) {
    this.#drainMs = drainMs;
  }

  get isReady(): boolean {
    return this.#isReady;
  }

  /** The time by which the load balancer has added a ready program. */
  get joinsAtMs(): number {
    return this.#isReady ? this.#propagatedAtMs : -Infinity;
  }

  /** The time by which the load balancer has removed the program; Infinity while it is ready. */
  get leavesAtMs(): number {
    return this.#isReady ? Infinity : this.#propagatedAtMs;
  }

  set(isReady: boolean, nowMs: number): void {
    if (isReady === this.#isReady) return;
    this.#isReady = isReady;
    this.#propagatedAtMs = nowMs + this.#drainMs;
  }

  /** The program has exited, so there is nothing to drain. */
  reset(): void {
    this.#isReady = false;
    this.#propagatedAtMs = -Infinity;
  }
}

/** The operations on the program, which `run`, `render` and `agent` each implement. */
export interface Workload {
  /** Called whenever the program's current settings change, also if that needs no reload. */
  readonly show?: (desired: DesiredState) => void;
  /** Writes the files that have changed. */
  readonly write?: (desired: DesiredState) => ActionFailure | null;
  readonly start?: (desired: DesiredState, onEnd: (status: number, failure: Failure) => void) => void;
  /** Writes the files, and tells the program. @param superseded aborts when the result no longer matters */
  readonly reload: (desired: DesiredState, superseded: AbortSignal) => Promise<ActionFailure | null>;
  /** Signals all processes of the program. */
  readonly signal?: (signal: NodeJS.Signals) => void;
  /** Tells all its processes to end. */
  readonly stop?: () => void;
  readonly waitForExit?: () => Promise<void>;
  /** The variables for probes. */
  readonly variables: (desired: DesiredState) => Variables;
  readonly usage: (desired: DesiredState) => Usage;
  readonly uses: (desired: DesiredState, key: string) => boolean;
}

export interface DriverOptions extends Supervision {
  readonly source: OpenSettings;
  readonly workload: Workload;
  /** Whether a shutdown may wait for one more health check. Not in a terminal, where Ctrl-C reaches the program directly. */
  readonly canDelayShutdown: boolean;
  readonly onNotice: (text: string) => void;
}

/** Pauses before a failed write or reload is retried. */
const retryMsMin = 1000;
const retryMsMax = 60_000;
/** A starting program is reported as failing only after this many failed checks: it may not have opened its port yet. */
const startFailuresMax = 5;
/** For this long after a change, the log relates a failure to it: "12 s after values changed". */
const recentChangeMs = 300_000;

const REJECTION_REASONS: Readonly<Partial<Record<Failure['source'], RejectionReason>>> = {
  program: 'exited',
  template: 'invalid',
  reload: 'command-failed',
  fetch: 'invalid',
  application: 'invalid',
};

function deferred<T>(): { readonly promise: Promise<T>; readonly resolve: (value: T) => void } {
  let resolve: (value: T) => void = () => undefined;
  const promise = new Promise<T>((settle) => {
    resolve = settle;
  });
  return { promise, resolve };
}

/** The values that the program has got; null while it is getting others, or does not run. */
function loadedValues({ program, current }: Instance<DesiredState>): DesiredState | null {
  return program.phase === 'running' && isLoaded(program) && !isPlaceholder(current) ? current : null;
}

export class Driver {
  readonly #options: DriverOptions;
  readonly #checks: Checks;
  readonly #readiness: Readiness;
  readonly #exited = deferred<number>();
  readonly #left = deferred<void>();
  readonly #runner: Runner<DesiredState>;
  /** Aborts the latest start or reload with its retries, or the last health check before a shutdown. */
  #pendingWork = new AbortController();
  /** Signals that wait for the last health check; null if none is running. */
  #delayedSignals: NodeJS.Signals[] | null = null;
  /** Cancels the timer of the drain; null if there is none. */
  #cancelDrain: (() => void) | null = null;
  #changedAtMs: number | null = null;
  /** The rollouts whose candidates are in the settings that were accepted last. */
  #acceptedRolloutIds: readonly string[] = [];

  /** @param lastKnownGood the settings that last worked, saved by an earlier process */
  constructor(first: DesiredState, lastKnownGood: DesiredState | null, options: DriverOptions) {
    const { source, workload, fallback, onNotice } = options;
    this.#options = options;
    this.#readiness = new Readiness(options.drainMs ?? 0);
    this.#checks = new Checks({
      ...options,
      dueAtMs: () => this.#readiness.joinsAtMs,
      variables: () => workload.variables(this.current),
      onResult: (health) => {
        const { verdict, failures, cause } = health;
        const isStillStarting = verdict === 'starting' && failures < startFailuresMax && cause?.timedOut !== true;
        // A failure with an accepted candidate is reported at once. Every reload restarts the count of failed checks, so a write to another
        // key every second would keep a broken program "starting" until the rollout has published the candidate.
        const reloadsAcceptedCandidate =
          !options.starts && this.current.candidate?.ids.some((id) => this.#acceptedRolloutIds.includes(id)) === true;
        if (!isStillStarting || reloadsAcceptedCandidate) source.setFailing(this.current.settings, cause);
        this.#readiness.set(cause === null, performance.now());
        this.dispatch({ type: 'checked', health, isJoining: performance.now() < this.#readiness.joinsAtMs });
      },
    });
    // If the previous process died with these values, for example from lack of memory, this one starts with the last known good ones. Not
    // if both are the same: another instance that shares the saved files has then run them successfully since.
    const isNew = lastKnownGood !== null && !areSame(first, lastKnownGood);
    const failure = fallback && isNew ? source.saved.trial.takeFailure(first) : null;
    if (failure !== null) {
      onNotice(`the published values did not work at the last start (${failureText(failure)}): using the last known good values`);
      source.reportRejection(first.settings, failure);
    }
    this.#runner = new Runner(begin(first, lastKnownGood, failure, performance.now()), {
      environment: monotonic,
      options,
      permits: source.permits,
      snapshots: ({ settings }) => settings,
      uses: (desired, key) => workload.uses(desired, key),
      onStep: (before) => {
        if (this.current !== before.current) workload.show?.(this.current);
        const loaded = loadedValues(this.#state);
        if (loaded !== null && loaded !== loadedValues(before)) source.reportRunning(workload.usage(loaded));
      },
      perform: (effect) => this.#perform(effect),
    });
  }

  get #state(): Instance<DesiredState> {
    return this.#runner.state;
  }

  /** Resolves with the program's last exit code. */
  get exited(): Promise<number> {
    return this.#exited.promise;
  }

  /** Resolves when the supervisor has decided whether a shutdown counts as a failure of the values. */
  get left(): Promise<void> {
    return this.#left.promise;
  }

  /** The settings that the program has now. */
  get current(): DesiredState {
    return this.#state.current;
  }

  get isLive(): boolean {
    return this.#state.leaving || isLive(this.#state.program, performance.now(), this.#options.startupMs);
  }

  get isReady(): boolean {
    return this.#readiness.isReady && !this.#state.leaving;
  }

  /** The values that the program would run without its candidate: at its start, or after a rollback. */
  get withoutCandidate(): DesiredState {
    const { origin, current, offered } = this.#state;
    return origin?.ran ?? targetOf({ ...this.#state, offered: current.candidate?.published ?? offered }, this.#options);
  }

  dispatch(event: InstanceEvent<DesiredState>): void {
    this.#runner.dispatch(event);
  }

  signal(signal: NodeJS.Signals): void {
    if (this.#delayedSignals === null) this.#options.workload.signal?.(signal);
    else this.#delayedSignals.push(signal);
  }

  #perform(effect: ProgramEffect<DesiredState>): void {
    const { source, workload, onNotice } = this.#options;
    switch (effect.type) {
      case 'abandon':
        return source.decline(effect.values.settings, 'left', effect.failure);
      case 'start':
      case 'reload':
        return this.#load(effect);
      case 'check':
        return this.#checks.start();
      case 'last-check':
        return void this.#runLastCheck();
      case 'accept':
        return this.#accept(effect);
      case 'reject':
        return source.decline(effect.values.settings, REJECTION_REASONS[effect.failure.source] ?? 'unhealthy', effect.failure);
      case 'failed':
        return this.#handleFailure(effect);
      case 'leave':
        if (effect.failure === null && this.#state.knownBad === null) source.saved.trial.end();
        return this.#leave();
      case 'stop':
        this.#cancelPendingWork();
        if (verdictOf(this.#state.program) === null) onNotice('values have changed: restarting the program');
        this.#stop();
        return void this.#waitForExit();
      case 'await-exit':
        this.#leave();
        return void this.#waitForExit();
      case 'kill':
        onNotice('the program has not ended within the time that --grace allows, and is killed');
        return workload.signal?.('SIGKILL');
      case 'exit':
        if (!this.#state.leaving) source.saved.trial.end();
        this.#leave();
        return this.#exited.resolve(effect.status);
      case 'revoke':
        throw new InvariantError('an acceptance is revoked without a probation');
    }
  }

  #load({ type, values, isNew, fallback }: Extract<ProgramEffect<DesiredState>, { type: 'start' | 'reload' }>): void {
    const { source, workload } = this.#options;
    const signal = this.#cancelPendingWork();
    if (this.#state.permit !== null) this.#changedAtMs = performance.now();
    // Values without a candidate end every acceptance. Example: rejecting rollout A also unloads the accepted candidate of rollout B.
    if (values.candidate === undefined) for (const view of source.views.values()) view.revokeAcceptance();
    // Marks untried values on disk, so that the next process knows of them if this one is killed.
    if (isNew && this.#options.fallback) source.saved.trial.begin(values, { source: 'program' });
    if (fallback !== null) source.reportFallback(workload.usage(values), fallback);
    if (type === 'reload') return void this.#retry(async () => workload.reload(values, signal), 'loaded', signal);
    const error = workload.write?.(values) ?? null;
    workload.start?.(values, (status, failure) => {
      this.#readiness.reset();
      if (this.#endDrain()) workload.stop?.();
      this.dispatch({ type: 'ended', status, failure });
    });
    if (error === null) return this.dispatch({ type: 'loaded' });
    // The write has failed, for example on a full disk. The program runs with its old files, and is restarted once a retry succeeds. The
    // first attempt only reports this error.
    const unreportedErrors = [error];
    void this.#retry(async () => unreportedErrors.pop() ?? workload.write?.(values) ?? null, 'outdated', signal);
  }

  /** Stops the program once its load balancer sends it no more requests. */
  #stop(): void {
    const { workload, onNotice } = this.#options;
    const nowMs = performance.now();
    this.#readiness.set(false, nowMs);
    const drainMs = this.#readiness.leavesAtMs - nowMs;
    if (drainMs <= 0) return workload.stop?.();
    onNotice(`draining for ${Math.ceil(Math.round(drainMs) / 1000)} s`);
    this.dispatch({ type: 'draining', isOver: false });
    this.#cancelDrain = monotonic.after(drainMs, () => {
      if (this.#endDrain()) workload.stop?.();
    });
  }

  /** @returns whether a drain was in progress */
  #endDrain(): boolean {
    if (this.#cancelDrain === null) return false;
    this.#cancelDrain();
    this.#cancelDrain = null;
    this.dispatch({ type: 'draining', isOver: true });
    return true;
  }

  async #retry(attempt: () => Promise<ActionFailure | null>, success: 'loaded' | 'outdated', signal: AbortSignal): Promise<void> {
    for (let failures = 0; !signal.aborted; failures++) {
      const error = await attempt();
      if (signal.aborted as boolean) return;
      if (error === null) return this.dispatch({ type: success });
      this.#options.onNotice(error.text);
      this.dispatch({ type: 'not-loaded', failure: error.failure });
      await pause(monotonic, backoffMs(failures, retryMsMin, retryMsMax), signal).catch(() => undefined);
    }
  }

  #accept({ values, fallback }: Extract<ProgramEffect<DesiredState>, { type: 'accept' }>): void {
    const { source, workload } = this.#options;
    const usage = workload.usage(values);
    this.#acceptedRolloutIds = values.candidate?.ids ?? [];
    if (fallback === null) source.accept(usage);
    else source.reportFallback(usage, fallback);
    if (values.candidate === undefined) source.saved.trial.end();
  }

  #handleFailure({ values, failure, isNew, fallsBack }: Extract<ProgramEffect<DesiredState>, { type: 'failed' }>): void {
    const { source, fallback, onNotice } = this.#options;
    if (isNew && fallback) source.saved.trial.begin(values, failure);
    if (isNew || this.#state.lastKnownGood === null) source.reportRejection(values.settings, failure);
    const sinceMs = performance.now() - (this.#changedAtMs ?? -Infinity);
    const when =
      sinceMs < recentChangeMs ? `${Math.round(sinceMs / 1000)} s after values changed` : 'with values that have never worked here';
    const advice = fallsBack
      ? ': returning to the last known good values'
      : fallback
        ? ''
        : '; --fallback would return to the last known good values';
    if (isNew || sinceMs < recentChangeMs) onNotice(`${failureText(failure)}, ${when}${isNew ? advice : ''}`);
  }

  async #runLastCheck(): Promise<void> {
    if (!this.#options.canDelayShutdown) return this.dispatch({ type: 'last-check', failure: null });
    this.#delayedSignals = [];
    const signal = this.#cancelPendingWork();
    const error = await this.#checks.checkOnce(signal);
    if (signal.aborted) return;
    if (error !== null) this.#options.onNotice(error.text);
    this.dispatch({ type: 'last-check', failure: error?.failure ?? null });
  }

  /** Takes no further part in rollouts, and passes on the signals that waited for the last health check. */
  #leave(): void {
    this.#cancelPendingWork();
    // A drain ends without its stop signal, because the program gets the shutdown's own signal, such as SIGTERM.
    this.#endDrain();
    this.#runner.leave();
    void this.#options.source.leave();
    const signals = this.#delayedSignals ?? [];
    this.#delayedSignals = null;
    for (const signal of signals) this.signal(signal);
    this.#left.resolve();
  }

  /** Stops the health checks and retries. @returns the signal for the work that follows */
  #cancelPendingWork(): AbortSignal {
    this.#checks.stop();
    this.#pendingWork.abort();
    this.#pendingWork = new AbortController();
    return this.#pendingWork.signal;
  }

  async #waitForExit(): Promise<void> {
    await this.#options.workload.waitForExit?.();
    this.dispatch({ type: 'all-exited' });
  }
}
