/** The failed attempts of one call: whether and when it is retried, and which error its caller gets. */
import type { ConfmanError } from '../errors.ts';
import type { Notice } from '../types.ts';
import { type RetryRules, blamesEndpoint, mayRetry, pauseBefore } from './backoff.ts';
import type { Channel } from './channel.ts';
import type { Deadline } from './deadline.ts';
import { explainsLess, withOutage } from './explain-failure.ts';
import { RETRY_MS_MIN, mayHaveTakenEffect, unknownOutcome } from './write-outcome.ts';

export interface CallRules extends RetryRules {
  readonly kind: 'read' | 'write';
  /** Whether only the deadline limits the attempts. */
  readonly isPersistent: boolean;
}

export class Retries {
  readonly #channel: Channel;
  readonly #rules: CallRules;
  readonly #deadline: Deadline;
  readonly #notify: (notice: Notice) => void;
  #pauses = 0;
  /** Failures that have left the call without a pending attempt. */
  #failures = 0;
  #problemCode = '';
  /** The temporary error that explains most. */
  #reason: ConfmanError | null = null;
  /** The error of an attempt that may have taken effect. */
  #ambiguous: ConfmanError | null = null;

  constructor(channel: Channel, rules: CallRules, deadline: Deadline, notify: (notice: Notice) => void) {
    this.#channel = channel;
    this.#rules = rules;
    this.#deadline = deadline;
    this.#notify = notify;
  }

  record(error: ConfmanError): void {
    if (mayHaveTakenEffect(error)) this.#ambiguous = error;
    if (error.problem !== null) this.#problemCode = error.code;
    if (error.retryable && (this.#reason === null || !explainsLess(error, this.#reason))) this.#reason = error;
  }

  /** @returns the pause before a retry; null if there is none */
  pauseAfter(error: ConfmanError, endpoint: string, isAlone: boolean): number | null {
    const { retry, endpoints, environment } = this.#channel;
    const { kind, isPersistent } = this.#rules;
    const attempts = isAlone ? ++this.#failures : this.#pauses + 1;
    if (!mayRetry(error, this.#rules) || (attempts >= retry.attemptsMax && !isPersistent)) return null;
    // The pause that one node asks for does not bind another.
    const isElsewhere = isAlone && blamesEndpoint(error) && endpoints.hasWorking(environment.now());
    const pauseMs = pauseBefore(this.#pauses++, retry, isElsewhere ? null : error.retryAfterMs, () => environment.random());
    const leftMs = this.#deadline.remainingMs() - (kind === 'write' && error.problem !== null ? RETRY_MS_MIN : 0);
    // A long pause must not give away the rest of an explicit deadline.
    const delayMs = Math.min(pauseMs, Math.max((error.retryAfterMs ?? 0) + retry.pauseMsMax, leftMs / 2));
    // If the next attempt could not succeed in time, the call fails now.
    if (delayMs >= leftMs) return null;
    this.#notify({ type: 'retry', endpoint, attempt: this.#pauses, delayMs, code: error.code });
    return delayMs;
  }

  /** Returns the error of the call, which `last` has ended. */
  explain(last: ConfmanError, isInDoubt: boolean): ConfmanError {
    if (this.#rules.kind === 'read' && this.#reason !== null && explainsLess(last, this.#reason)) return this.#reason;
    const error = withOutage(last, this.#problemCode);
    return isInDoubt ? unknownOutcome(error, this.#ambiguous) : error;
  }
}
