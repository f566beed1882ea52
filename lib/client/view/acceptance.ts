/** Decides whether the state that a program was given works, and what follows: it is saved, accepted or rejected, or the view falls back. */
import { type Failure, failureText } from '../../contract/instances.ts';
import { REPORT_MS, type RejectionReason } from '../../contract/rollouts.ts';
import { linkedSignal } from '../../kernel/on-abort.ts';
import { pause } from '../environment.ts';
import { Applier } from './applier.ts';
import type { Exchange } from '../exchange.ts';
import type { Fallback } from './fallback.ts';
import type { Health } from '../instance/health.ts';
import { HealthMonitor } from '../instance/health-monitor.ts';
import type { SubscribeOptions } from './options.ts';
import { Pacing } from './pacing.ts';
import type { Layers } from './layers.ts';
import type { UsageReport } from './reporter.ts';
import type { SnapshotSource } from './source.ts';
import type { Snapshot } from './state.ts';
import { Throttle } from './throttle.ts';

export interface AcceptanceParts {
  readonly exchange: Exchange;
  readonly closed: AbortSignal;
  readonly source: SnapshotSource;
  readonly layers: Layers;
  readonly fallback: Fallback;
  readonly onFallback: (failure: Failure) => void;
  readonly onError: (error: unknown) => void;
}

const applyTimeoutMsDefault = 60_000;
const startupTimeoutMsDefault = 30_000;

function isPublished({ rollout, fallback }: Snapshot): boolean {
  return rollout === undefined && fallback === undefined;
}

export class Acceptance {
  readonly #parts: AcceptanceParts;
  readonly #options: SubscribeOptions;
  readonly #throttle: Throttle;
  readonly #pacing: Pacing;
  readonly #applier: Applier | null;
  readonly #monitor: HealthMonitor<Failure>;
  /** Settles `open`; null afterwards. */
  #opening: { readonly resolve: () => void; readonly reject: (error: unknown) => void } | null = null;
  /** The state that `apply` got last. */
  #given: Snapshot | null = null;
  /** The state for which `healthy` runs, and its latest verdict. */
  #checked: { readonly snapshot: Snapshot; verdict: Health<Failure>['verdict'] } | null = null;
  /** The failed checks of a published state that has never passed. They carry over, or frequent writes would put off the verdict. */
  #unproven: Health<Failure> | null = null;
  #applyFailure: Failure | null = null;
  #checkFailure: Failure | null = null;
  /** The state that was saved last. If it fails before `endMs`, `previous` is the last known good one again. */
  #probation: { readonly snapshot: Snapshot; readonly previous: Snapshot | null; readonly endMs: number } | null = null;

  constructor(parts: AcceptanceParts, options: SubscribeOptions) {
    const { exchange, layers, closed, fallback } = parts;
    const { environment } = exchange;
    const { apply, applyTimeoutMs = applyTimeoutMsDefault } = options;
    this.#parts = parts;
    this.#options = options;
    this.#throttle = new Throttle(environment);
    this.#pacing = new Pacing(exchange, layers.namespace, options);
    this.#monitor = new HealthMonitor({
      environment,
      check: async (signal) => this.#check(signal),
      intervalMs: () => REPORT_MS,
      onResult: (health) => this.#onResult(health),
    });
    this.#applier =
      apply === undefined
        ? null
        : new Applier({
            environment,
            apply,
            timeoutMs: applyTimeoutMs,
            closed,
            wanted: () => fallback.snapshot(),
            turn: (from, to, signal) => this.#pacing.turn(from, to, this.#isDown, signal),
            onStart: (snapshot) => this.#onStart(snapshot),
            onApplied: (snapshot) => this.#onApplied(snapshot),
            onThrown: (snapshot, error, isCancelled) => this.#onThrown(snapshot, error, isCancelled),
            onOverdue: (snapshot, error) => this.#onOverdue(snapshot, error),
          });
  }

  get #failure(): Failure | null {
    return this.#applyFailure ?? this.#checkFailure;
  }

  /** Whether a switch would take nothing down. A program that has passed its check may fail it once or twice. */
  get #isDown(): boolean {
    return this.#applyFailure !== null || (this.#checkFailure !== null && this.#checked?.verdict !== 'failing');
  }

  /** Offers the first state. Resolves when the program has it, or one that stands in for it. @throws what `apply` throws */
  async open(): Promise<void> {
    if (this.#applier === null || this.#parts.closed.aborted) return this.offer();
    return new Promise((resolve, reject) => {
      this.#opening = { resolve, reject };
      this.offer();
    });
  }

  /** Offers the current state to the program. */
  offer(): void {
    const { layers, fallback, source } = this.#parts;
    if (this.#applier !== null) {
      this.#applier.withdraw(layers.id);
      return this.#applier.offer();
    }
    this.#stopChecks();
    const needsSnapshot = source.isPersistent || this.#options.healthy !== undefined || layers.isLinked;
    this.#soon(() => (needsSnapshot ? this.accept(fallback.snapshot()) : layers.report({ version: layers.changeToken ?? '0:0' })));
  }

  /** The program uses `snapshot`. With `healthy`, it counts as working once that has passed. */
  accept(snapshot: Snapshot, usage: Partial<UsageReport> = {}): void {
    const { rollout, fallback, token } = snapshot;
    if (rollout !== undefined && !this.#isGiven(snapshot)) return;
    if (this.#options.healthy === undefined) this.#works(snapshot);
    else if (this.#given === null || this.#isGiven(snapshot)) this.#startChecks(snapshot);
    this.#parts.layers.report(
      { version: token ?? '0:0', ...(fallback === undefined ? {} : { fallback: fallback.failure }), ...usage },
      snapshot,
    );
  }

  /** Records the result of a check of the state that `apply` got last. */
  setFailing(failure: Failure | null): void {
    const begins = failure !== null && this.#failure === null;
    this.#checkFailure = failure;
    this.#tellTrial();
    // A failing program does not wait for its turn.
    if (begins && this.#isDown) this.#applier?.offer();
  }

  decline(snapshot: Snapshot, why: RejectionReason | 'unaffected' | 'left', failure?: Failure): void {
    if (snapshot.rollout === undefined) return;
    if (why !== 'unaffected' && why !== 'left' && this.#isGiven(snapshot)) {
      this.#stopChecks();
      this.#checkFailure ??= failure ?? { source: 'program' };
      this.#pacing.fail(snapshot, this.#checkFailure);
    }
    this.#parts.layers.decline(snapshot.rollout.id, why, failure);
  }

  /** The program ends because it has failed. */
  blame(): void {
    this.#throttle.flush();
    this.#distrust(this.#given ?? this.#parts.fallback.snapshot());
    this.#stopChecks();
    this.#checkFailure ??= { source: 'program' };
    this.#tellTrial();
  }

  /** Takes no further part in rollouts. A candidate is rejected if the program is failing with it. */
  async leave(): Promise<void> {
    const { layers, closed } = this.#parts;
    const checked = this.#checked;
    // Whatever ends the program may have noticed a failure since the latest check.
    if (checked?.snapshot.rollout !== undefined && this.#failure === null && !closed.aborted) {
      const failure = await this.#check(closed);
      if (failure !== null && this.#checked === checked) this.setFailing(failure);
    }
    await Promise.all([this.#pacing.close(this.#failure), layers.leave()]);
  }

  close(): void {
    this.#applier?.close();
    this.#throttle.flush();
    this.#stopChecks();
    this.#parts.source.refresh(0);
    void this.leave();
  }

  /** Whether `apply` got this state last. A candidate stays the same one when other keys change beneath it. */
  #isGiven({ rollout, token, layers }: Snapshot): boolean {
    const given = this.#given;
    return rollout?.id === given?.rollout?.id && (rollout !== undefined || (token === given?.token && layers === given.layers));
  }

  #tellTrial(): void {
    for (const trial of this.#parts.layers.trials(this.#given)) trial.setFailing(this.#failure);
  }

  #soon(work: () => void): void {
    if (this.#options.autoAccept !== false && !this.#parts.closed.aborted) this.#throttle.schedule(this.#parts.layers.size, work);
  }

  #onStart(snapshot: Snapshot): void {
    // The report on an earlier state must not replace that on a candidate, which is not throttled.
    if (snapshot.rollout !== undefined) this.#throttle.flush();
    if (snapshot.rollout === undefined || !this.#isGiven(snapshot)) {
      this.#stopChecks();
      [this.#applyFailure, this.#checkFailure] = [null, null];
    }
    this.#given = snapshot;
  }

  #onApplied(snapshot: Snapshot): void {
    this.#applyFailure = null;
    this.#tellTrial();
    if (snapshot.rollout === undefined) this.#soon(() => this.accept(snapshot));
    else if (this.#options.autoAccept !== false) this.accept(snapshot);
    this.#opening?.resolve();
    this.#opening = null;
  }

  #onThrown(snapshot: Snapshot, error: unknown, isCancelled: boolean): void {
    const isNews = !isCancelled && this.#applyFailure?.timedOut !== true;
    if (isNews && (this.#opening === null || this.#options.fallback === true)) this.#parts.onError(error);
    if (!isCancelled) this.#failed(snapshot, (this.#applyFailure ??= { source: 'apply' }));
    this.#failOpening(snapshot, error);
  }

  #onOverdue(snapshot: Snapshot, error: Error): void {
    const failure = { source: 'apply', timedOut: true } as const;
    this.#applyFailure = failure;
    this.#parts.onError(error);
    if (this.#options.applyTimeoutMs === undefined && this.#options.fallback !== true) return this.#tellTrial();
    this.#failed(snapshot, failure);
    this.#failOpening(snapshot, error);
  }

  /** Makes `open` reject, unless it has settled, or `fallback` has another state to try. */
  #failOpening(snapshot: Snapshot, error: unknown): void {
    const { fallback, closed } = this.#parts;
    if (this.#opening === null || (this.#options.fallback === true && !closed.aborted && fallback.snapshot() !== snapshot)) return;
    this.#opening.reject(error);
    this.#opening = null;
  }

  #startChecks(snapshot: Snapshot): void {
    const { rollout } = snapshot;
    const before = this.#checked?.snapshot;
    if (this.#parts.closed.aborted || before === snapshot || (rollout !== undefined && before?.rollout?.id === rollout.id)) return;
    this.#checked = { snapshot, verdict: 'starting' };
    if (this.#unproven !== null && isPublished(snapshot)) this.#monitor.resume(this.#unproven);
    else this.#monitor.start(this.#options.startupTimeoutMs ?? (rollout === undefined ? startupTimeoutMsDefault : Infinity));
  }

  #stopChecks(): void {
    this.#monitor.stop();
    this.#checked = null;
  }

  async #check(signal: AbortSignal): Promise<Failure | null> {
    const failure = { source: 'health-function' } as const;
    const limit = linkedSignal(signal);
    const ask = async (): Promise<Failure | null> => ((await this.#options.healthy?.()) === false ? failure : null);
    const timeout = pause(this.#parts.exchange.environment, REPORT_MS, limit.signal).then(
      () => ({ ...failure, timedOut: true }),
      () => null,
    );
    const result = await Promise.race([ask().catch(() => failure), timeout]);
    limit.abort();
    return result;
  }

  #onResult(health: Health<Failure>): void {
    const { verdict, cause } = health;
    const checked = this.#checked;
    if (checked === null) return;
    const { snapshot, verdict: before } = checked;
    checked.verdict = verdict;
    this.#unproven = verdict === 'starting' && isPublished(snapshot) ? health : null;
    if (cause === null) this.#works(snapshot);
    else this.#distrust(snapshot);
    if (cause !== null && verdict === 'failed' && before !== 'failed') {
      this.#checkFailure = cause;
      if (snapshot.rollout === undefined) this.#parts.onError(new Error(failureText(cause)));
      this.#failed(snapshot, cause);
    } else this.setFailing(cause);
  }

  #works(snapshot: Snapshot): void {
    const { layers, source, exchange } = this.#parts;
    if (this.#applyFailure === null && this.#isGiven(snapshot)) this.#pacing.release(snapshot);
    for (const trial of layers.trials(snapshot)) trial.accept();
    if (snapshot.rollout !== undefined) return;
    const previous = source.lastKnownGood;
    if (snapshot.fallback !== undefined || previous === snapshot) return;
    const endMs = exchange.environment.now() + (this.#options.startupTimeoutMs ?? startupTimeoutMsDefault);
    if (this.#probation?.snapshot !== snapshot) this.#probation = { snapshot, previous, endMs };
    source.save(snapshot);
  }

  /** A check may pass before new values have had any effect, so a failure soon afterwards takes that back. */
  #distrust(snapshot: Snapshot): void {
    const { source, exchange } = this.#parts;
    const probation = this.#probation;
    if (probation?.snapshot !== snapshot || source.lastKnownGood !== snapshot || exchange.environment.now() >= probation.endMs) return;
    if (probation.previous !== null) source.save({ ...probation.previous, fromCache: false });
  }

  #failed(snapshot: Snapshot, failure: Failure): void {
    const { layers, fallback, source, onFallback } = this.#parts;
    this.#pacing.fail(snapshot, failure);
    if (snapshot.rollout !== undefined) layers.decline(snapshot.rollout.id, failure.source === 'apply' ? 'invalid' : 'unhealthy', failure);
    else if (this.#options.fallback === true) {
      this.#throttle.flush();
      if (source.lastKnownGood !== null && fallback.begin(snapshot, source.lastKnownGood, failure)) onFallback(failure);
    }
    this.#applier?.offer();
  }
}
