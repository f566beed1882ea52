/** Runs the probes of a program, and logs when their result changes. */
import { type Environment, systemEnvironment } from '../../../../../lib/client/environment.ts';
import { HealthMonitor } from '../../../../../lib/client/instance/health-monitor.ts';
import { REPORT_MS } from '../../../../../lib/contract/rollouts.ts';
import type { Health } from '../../../../../lib/client/instance/health.ts';
import { type Failure, failureText } from '../../../../../lib/contract/instances.ts';
import { onAbort } from '../../../../../lib/kernel/on-abort.ts';
import type { Action, ActionFailure, Variables } from '../probes/network.ts';

/** Default interval of the health check, and the time limit of each probe. */
export const HEALTH_CHECK_MS = REPORT_MS;
/** Interval until the first pass. It is short, because other instances may wait for this one. */
const startupIntervalMs = 500;

/** A step of the system's clock must not end a grace period or a minimum uptime. */
export const monotonic: Environment = { ...systemEnvironment, now: () => performance.now() };

/** Returns the failure of the first probe that fails. */
async function probe(probes: readonly Action[], variables: Variables, signal: AbortSignal): Promise<ActionFailure | null> {
  for (const action of probes) {
    const failure = await action({ variables, timeoutMs: HEALTH_CHECK_MS, signal });
    if (failure !== null) return failure;
  }
  return null;
}

export interface ChecksOptions {
  readonly probes: readonly Action[];
  readonly intervalMs: number;
  readonly startupMs: number;
  readonly minUptimeMs: number;
  /** A further time at which a check is due. */
  readonly dueAtMs: () => number;
  readonly variables: () => Variables;
  readonly onNotice: (text: string) => void;
  readonly onResult: (health: Health<Failure>) => void;
}

export class Checks {
  readonly #options: ChecksOptions;
  readonly #monitor: HealthMonitor<ActionFailure>;
  #sinceMs = 0;
  #lastLoggedText: string | null = null;

  constructor(options: ChecksOptions) {
    this.#options = options;
    this.#monitor = new HealthMonitor({
      environment: monotonic,
      check: async (signal) => this.checkOnce(signal),
      intervalMs: ({ verdict }) => {
        const ms = verdict === 'starting' ? Math.min(startupIntervalMs, options.intervalMs) : options.intervalMs;
        // Only a pass at the end of the minimum uptime proves the values.
        const waitsMs = [this.#sinceMs + options.minUptimeMs, options.dueAtMs()].map((atMs) => atMs - performance.now());
        return Math.min(ms, ...waitsMs.filter((waitMs) => waitMs > 0).map((waitMs) => Math.ceil(waitMs) + 1));
      },
      onResult: (health) => {
        this.#log(health);
        options.onResult({ ...health, cause: health.cause?.failure ?? null });
      },
    });
  }

  start(): void {
    this.#sinceMs = performance.now();
    this.#lastLoggedText = null;
    this.#monitor.start(this.#options.startupMs);
  }

  stop(): void {
    this.#monitor.stop();
  }

  async checkOnce(signal: AbortSignal): Promise<ActionFailure | null> {
    return probe(this.#options.probes, this.#options.variables(), signal);
  }

  /** The failures of a normal start are not worth a line. */
  #log({ verdict, cause }: Health<ActionFailure>): void {
    if (verdict === 'starting' && performance.now() < this.#sinceMs + HEALTH_CHECK_MS) return;
    const text = cause?.text ?? null;
    if (text !== this.#lastLoggedText) this.#options.onNotice(text ?? 'the health check passes');
    this.#lastLoggedText = text;
  }
}

/** Checks a program that has just got new values, until they count as working or as failed. @returns why they do not work; null if they do */
export async function awaitVerdict(options: Omit<ChecksOptions, 'dueAtMs' | 'onResult'>, interrupted: AbortSignal): Promise<string | null> {
  if (options.probes.length === 0) return null;
  const provenAtMs = performance.now() + options.minUptimeMs;
  let settle: (failure: string | null) => void = () => undefined;
  const result = new Promise<string | null>((resolve) => {
    settle = resolve;
  });
  const checks = new Checks({
    ...options,
    dueAtMs: () => provenAtMs,
    onResult: ({ verdict, cause }) => {
      if (cause === null && performance.now() >= provenAtMs) settle(null);
      if (cause !== null && verdict === 'failed') settle(failureText(cause));
    },
  });
  checks.start();
  const release = onAbort(interrupted, () => settle('interrupted'));
  return result.finally(() => {
    release();
    checks.stop();
  });
}
