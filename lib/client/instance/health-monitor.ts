/** Runs a health check at intervals, and feeds its results to the machine of `health.ts`. */
import { type Environment, pause } from '../environment.ts';
import { type Health, afterCheck, beginHealth } from './health.ts';

export interface MonitorOptions<Cause> {
  readonly environment: Environment;
  /** Resolves with the cause of a failure, or null, within a time limit of its own. Never rejects. `signal` aborts with the monitor. */
  readonly check: (signal: AbortSignal) => Promise<Cause | null>;
  /** Time from the start of one check to the start of the next. @param health before the first of the two */
  readonly intervalMs: (health: Health<Cause>) => number;
  readonly onResult: (health: Health<Cause>) => void;
}

export class HealthMonitor<Cause> {
  readonly #options: MonitorOptions<Cause>;
  #controller: AbortController | null = null;
  #isSuspended = false;
  /** The health before the latest check, if that began during a suspension and has not passed. */
  #healthToResume: Health<Cause> | null = null;

  constructor(options: MonitorOptions<Cause>) {
    this.#options = options;
  }

  get isRunning(): boolean {
    return this.#controller !== null;
  }

  /** Checks at once and from then on. Earlier results no longer count. @param startupMs see `beginHealth` */
  start(startupMs: number): void {
    this.resume(beginHealth(this.#options.environment.now(), startupMs));
  }

  /** Like `start`, but the results add to `health`. */
  resume(health: Health<Cause>): void {
    this.stop();
    this.#controller = new AbortController();
    void this.#run(health, this.#controller.signal);
  }

  /** The program may be restarting until `proceed`. Checks that fail meanwhile are reported, and do not count towards a verdict. */
  suspend(): void {
    this.#isSuspended = true;
  }

  /** Repeats at once a check that has not counted. */
  proceed(): void {
    this.#isSuspended = false;
    if (this.#healthToResume !== null) this.resume(this.#healthToResume);
  }

  /** Ends the checks, and discards the result of a running one. */
  stop(): void {
    this.#controller?.abort();
    [this.#controller, this.#isSuspended, this.#healthToResume] = [null, false, null];
  }

  async #run(initialHealth: Health<Cause>, signal: AbortSignal): Promise<void> {
    const { environment, check, intervalMs, onResult } = this.#options;
    for (let health = initialHealth; !signal.aborted;) {
      const interval = pause(environment, intervalMs(health), signal).catch(() => undefined);
      const isCounted = !this.#isSuspended;
      this.#healthToResume = isCounted ? null : health;
      const cause = await check(signal);
      if (signal.aborted as boolean) return;
      if (cause === null) this.#healthToResume = null;
      if (isCounted || cause === null) health = afterCheck(health, cause, environment.now());
      onResult({ ...health, cause });
      await interval;
    }
  }
}
