/** Observes the calls to the store, to tell why writes fail. Logs when the store is lost and when it is back. */
import type { MonotonicMs } from '../clock/clock.ts';
import type { Logger } from '../node/runtime.ts';
import { type Append, type LogHead, StandbyMissingError, StoreUnreachableError } from './types.ts';

export interface StoreFault {
  readonly code: 'store-unreachable' | 'store-standby-missing' | 'store-refuses-writes';
  /** The store's own error. */
  readonly detail: string;
}

/** Time for which appends may stay unconfirmed before that is a failure. */
const APPEND_MS = 2_000;
/** Time after which a failed append is forgotten. The writer retries much sooner. */
const FORGET_MS = 10_000;
/** Time between two log lines about the same kind of failure, if its detail changes. */
const LOG_MS = 5_000;
const SILENT: StoreFault = { code: 'store-unreachable', detail: 'no response' };

interface FailingAppends {
  /** Index that the log has not reached. */
  readonly index: number;
  /** Period in which this is reported. */
  readonly fromMs: number;
  readonly untilMs: number;
  readonly detail: string;
}

export class StoreHealth {
  readonly #monotonicMs: () => MonotonicMs;
  readonly #logger: Logger;
  #headFault: StoreFault | null = null;
  #refusal: string | null = null;
  #appends: FailingAppends | null = null;
  #logged: (StoreFault & { readonly atMs: number }) | null = null;

  constructor(monotonicMs: () => MonotonicMs, logger: Logger) {
    this.#monotonicMs = monotonicMs;
    this.#logger = logger;
  }

  async head(call: Promise<LogHead>): Promise<LogHead> {
    try {
      const head = await call;
      this.#headFault = null;
      this.#refusal = head.refusal ?? null;
      if (this.#appends !== null && head.index >= this.#appends.index) this.#appends = null;
      return head;
    } catch (error) {
      if (error instanceof StoreUnreachableError)
        this.#headFault = {
          code: error instanceof StandbyMissingError ? 'store-standby-missing' : 'store-unreachable',
          detail: error.message,
        };
      throw error;
    }
  }

  async append(index: number, call: Promise<Append>): Promise<Append> {
    const { fromMs = this.#monotonicMs() + APPEND_MS, detail = 'an append is not confirmed' } = this.#failing() ?? {};
    this.#appends = { index, fromMs, detail, untilMs: Number.POSITIVE_INFINITY };
    const answer = await call;
    const now = this.#monotonicMs();
    const isRefused = answer.kind === 'refused' && answer.code !== 'too-large';
    this.#appends =
      isRefused || answer.kind === 'unknown'
        ? { index, fromMs: isRefused ? now : fromMs, untilMs: now + FORGET_MS, detail: answer.detail }
        : null;
    return answer;
  }

  #failing(): FailingAppends | null {
    return this.#appends !== null && this.#monotonicMs() < this.#appends.untilMs ? this.#appends : null;
  }

  /** Why this node cannot write to the store; null if nothing suggests that. */
  fault(isInContact: boolean): StoreFault | null {
    if (!isInContact) return this.#headFault ?? SILENT;
    const failing = this.#failing();
    const detail = this.#refusal ?? (failing !== null && this.#monotonicMs() >= failing.fromMs ? failing.detail : null);
    return detail === null ? null : { code: 'store-refuses-writes', detail };
  }

  /** Logs changes. A response that is only late is not logged until it times out. */
  tick(isInContact: boolean): void {
    const [fault, logged, atMs] = [this.fault(isInContact), this.#logged, this.#monotonicMs()];
    if (fault === SILENT || fault?.detail === logged?.detail) return;
    if (logged !== null && fault?.code === logged.code && atMs - logged.atMs < LOG_MS) return;
    this.#logged = fault === null ? null : { ...fault, atMs };
    if (fault === null) this.#logger('info', 'store-recovered');
    else this.#logger('error', fault.code, { detail: fault.detail });
  }
}
