/** Reports on one candidate, from its arrival until it is dropped, and checks the program's health meanwhile. */
import {
  type FinalStatus,
  HEALTH_FAILURES_MAX,
  INSTANCE_HEADER,
  type LiveStatus,
  REPORT_MS,
  type RejectionReason,
} from '../../contract/rollouts.ts';
import { pauseBefore } from '../backoff.ts';
import { pause } from '../environment.ts';
import { isConfmanError } from '../errors.ts';
import type { Exchange } from '../exchange.ts';
import type { NamespaceState } from './state.ts';

export interface TrialParts {
  readonly exchange: Exchange;
  readonly state: NamespaceState;
  readonly instance: string;
  readonly healthy: (() => unknown) | undefined;
  readonly onUnhealthy: () => void;
  /** Called when a node could not take a report. It may not learn of a rollback either. */
  readonly onUnavailable: () => void;
}

export class Trial {
  readonly id: string;
  readonly #parts: TrialParts;
  readonly #ended = new AbortController();
  #status: LiveStatus = 'applying';
  #isApplied = false;
  #failures = 0;

  constructor(id: string, parts: TrialParts) {
    this.id = id;
    this.#parts = parts;
  }

  start(): void {
    // A report after a failed check would let the stage pass.
    void this.#repeat(async () => this.#failures === 0 && this.#report());
  }

  /** The program runs with the candidate. */
  applied(): void {
    if (this.#isApplied) return;
    this.#isApplied = true;
    void this.#repeat(async () => this.#check());
  }

  stop(): void {
    this.#ended.abort();
  }

  /** Retries a final report until the cluster has committed or refused it. */
  async finish(status: FinalStatus, reason: RejectionReason | undefined, signal: AbortSignal): Promise<void> {
    const { environment, retry } = this.#parts.exchange;
    for (let failures = 0; !(await this.#send({ status, reason }, signal)) && !signal.aborted; failures++) {
      const delayMs = pauseBefore(failures, retry, null, () => environment.random());
      await pause(environment, delayMs, signal).catch(() => undefined);
    }
  }

  async #repeat(work: () => Promise<unknown>): Promise<void> {
    while (!this.#ended.signal.aborted) await Promise.all([work(), this.#interval()]);
  }

  async #interval(): Promise<false> {
    await pause(this.#parts.exchange.environment, REPORT_MS, this.#ended.signal).catch(() => undefined);
    return false;
  }

  async #check(): Promise<void> {
    const { healthy, onUnhealthy } = this.#parts;
    const ask = async (): Promise<boolean> => (await healthy?.()) !== false;
    const passed = await Promise.race([ask().catch(() => false), this.#interval()]);
    if (this.#ended.signal.aborted) return;
    if (this.#status === 'accepted') {
      this.#failures = passed ? 0 : this.#failures + 1;
      if (this.#failures >= HEALTH_FAILURES_MAX) onUnhealthy();
    } else if (passed) {
      this.#status = 'accepted';
      await this.#report();
    }
  }

  async #report(): Promise<void> {
    await this.#send({ status: this.#status }, this.#ended.signal);
  }

  /** @returns false if a retry may help */
  async #send(
    report: { readonly status: LiveStatus | FinalStatus; readonly reason?: RejectionReason | undefined },
    signal: AbortSignal,
  ): Promise<boolean> {
    const { exchange, state, instance, onUnavailable } = this.#parts;
    const body = { namespace: state.head.namespace, version: state.head.token ?? '0:0', rollout: this.id, ...report };
    const headers = { [INSTANCE_HEADER]: instance };
    try {
      await exchange.call({
        kind: 'write',
        method: 'POST',
        path: '/api/v1/readers',
        headers,
        body,
        options: { signal, retry: false },
        repeatable: 'always',
      });
      return true;
    } catch (error) {
      if (!isConfmanError(error) || !error.retryable) return true;
      if (exchange.canFailOver) onUnavailable();
      return false;
    }
  }
}
