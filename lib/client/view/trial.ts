/** Reports on one candidate, from its arrival until it is dropped. */
import type { Failure } from '../../contract/instances.ts';
import {
  ACCEPTED_HEADER,
  type FinalStatus,
  INSTANCE_HEADER,
  type LiveStatus,
  REPORT_MS,
  type RejectionReason,
} from '../../contract/rollouts.ts';
import type { ReportReaderAnswer } from '../../contract/schemas/readers.ts';
import { pauseBefore } from '../transport/backoff.ts';
import { pause } from '../environment.ts';
import { isConfmanError } from '../errors.ts';
import type { Exchange } from '../transport/exchange.ts';
import type { NamespaceState } from './state.ts';

/** Short enough for a further report before the instance counts as silent, if a balancer sends three to a frozen node. */
export const REPORT_TIMEOUT_MS = 7000;

export interface TrialDependencies {
  readonly exchange: Exchange;
  readonly state: NamespaceState;
  readonly instance: string;
  /** Called when a node could not take a report. It may not learn of a rollback either. */
  readonly onUnavailable: () => void;
}

export interface TrialReport<Status> {
  readonly status: Status;
  readonly reason?: RejectionReason | undefined;
  readonly failure?: Failure | undefined;
}

export class Trial {
  readonly id: string;
  readonly #dependencies: TrialDependencies;
  readonly #ended = new AbortController();
  #isAccepted = false;
  #failure: Failure | null = null;
  /** Whether any live report has named a failure. Its withdrawal may have been lost. */
  #hasReportedFailure = false;

  constructor(id: string, dependencies: TrialDependencies) {
    this.id = id;
    this.#dependencies = dependencies;
  }

  /** What fails in the program while it has this candidate. */
  get failure(): Failure | null {
    return this.#failure;
  }

  async start(): Promise<void> {
    const { signal } = this.#ended;
    while (!signal.aborted)
      await Promise.all([this.#report(), pause(this.#dependencies.exchange.environment, REPORT_MS, signal).catch(() => undefined)]);
  }

  accept(): void {
    if (this.#isAccepted) return;
    this.#isAccepted = true;
    if (this.#failure === null) void this.#report();
  }

  /** The program has returned to other values, so the bake time starts again with the next `accept`. */
  revoke(): void {
    if (!this.#isAccepted) return;
    this.#isAccepted = false;
    void this.#report();
  }

  setFailing(failure: Failure | null): void {
    const hasChanged = (failure === null) !== (this.#failure === null);
    this.#failure = failure;
    if (hasChanged && (failure !== null || this.#isAccepted)) void this.#report();
  }

  stop(): void {
    this.#ended.abort();
  }

  /** Retries a final report until the cluster has committed or refused it. */
  async finish(report: TrialReport<FinalStatus>, signal: AbortSignal): Promise<void> {
    const { environment, retry } = this.#dependencies.exchange;
    // Without the header of `#send`, the cluster evaluates an instance that leaves by its last live report.
    if (report.status === 'left' && this.#hasReportedFailure && this.#failure === null) await this.#report(signal);
    for (let failures = 0; !(await this.#send(report, signal)) && !signal.aborted; failures++) {
      const delayMs = pauseBefore(failures, retry, null, () => environment.random());
      await pause(environment, delayMs, signal).catch(() => undefined);
    }
  }

  async #report(signal = this.#ended.signal): Promise<void> {
    const failure = this.#failure ?? undefined;
    this.#hasReportedFailure ||= failure !== undefined;
    await this.#send({ status: this.#isAccepted && failure === undefined ? 'accepted' : 'applying', failure }, signal);
  }

  /** @returns false if a retry may help */
  async #send(report: TrialReport<LiveStatus | FinalStatus>, signal: AbortSignal): Promise<boolean> {
    const { exchange, state, instance, onUnavailable } = this.#dependencies;
    const body = { namespace: state.head.namespace, version: state.head.token ?? '0:0', rollout: this.id, ...report };
    // The node that has the last live report may be gone.
    const isWell = report.status === 'left' && this.#isAccepted && this.#failure === null;
    const headers = { [INSTANCE_HEADER]: instance, ...(isWell && { [ACCEPTED_HEADER]: 'true' }) };
    try {
      await exchange.call<ReportReaderAnswer>({
        kind: 'write',
        method: 'POST',
        path: '/api/v1/readers',
        headers,
        body,
        options: { signal, retry: false, timeoutMs: REPORT_TIMEOUT_MS },
        expects: 'name',
        repeatable: 'always',
      });
      return true;
    } catch (error) {
      if (!isConfmanError(error) || !error.retryable) return true;
      if (exchange.channel.endpoints.count > 1) onUnavailable();
      return false;
    }
  }
}
