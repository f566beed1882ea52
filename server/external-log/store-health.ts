/** Observes the calls to the store, to tell why writes fail. Logs when the store is lost and when it is back. */
import type { MonotonicMs } from '../clock/clock.ts';
import type { Logger } from '../node/runtime.ts';
import { type AppendResult, type LogHead, type LoginFailure, LogAbsentError, StandbyMissingError, StoreUnreachableError } from './types.ts';

export interface StoreFailure {
  readonly code: 'store-unreachable' | 'store-standby-missing' | 'store-refuses-writes';
  /** The store's own error. */
  readonly detail: string;
  /** Advice that replaces the usual one for the code. */
  readonly help?: string;
}

/** Time for which appends may stay unconfirmed before that is a failure. */
const APPEND_MS = 2_000;
/** Time after which a failed append is forgotten. The writer retries much sooner. */
const FORGET_MS = 10_000;
/** Time between two log lines about the same kind of failure, if its detail changes. */
const LOG_INTERVAL_MS = 5_000;
const NO_RESPONSE: StoreFailure = { code: 'store-unreachable', detail: 'no response' };
const REVOKED_HELP =
  'Linearizable reads pause too, and other reads are marked as stale. If the database is being moved or has moved, point the node at the new server: granting INSERT here would split the cluster in two. Otherwise grant the role INSERT on confman_record.';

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
  #headFailure: StoreFailure | null = null;
  #refusal: string | null = null;
  #isRevoked = false;
  #loginFailures: readonly LoginFailure[] = [];
  #staleAddress: string | null = null;
  #appends: FailingAppends | null = null;
  #lastLogged: (StoreFailure & { readonly atMs: number }) | null = null;

  constructor(monotonicMs: () => MonotonicMs, logger: Logger) {
    this.#monotonicMs = monotonicMs;
    this.#logger = logger;
  }

  async observeHead(call: Promise<LogHead>): Promise<LogHead> {
    try {
      const head = await call;
      this.#headFailure = null;
      this.#refusal = head.refusal ?? null;
      this.#isRevoked = head.isRevoked === true;
      this.#observeAddress(head.staleAddress ?? null);
      this.#observeLogins(head.loginFailures ?? []);
      if (this.#appends !== null && head.index >= this.#appends.index) this.#appends = null;
      return head;
    } catch (error) {
      if (error instanceof StoreUnreachableError)
        this.#headFailure = {
          code: error instanceof StandbyMissingError ? 'store-standby-missing' : 'store-unreachable',
          detail: error.message,
          ...(error instanceof LogAbsentError ? { help: error.help } : {}),
        };
      throw error;
    }
  }

  get loginFailures(): readonly LoginFailure[] {
    return this.#loginFailures;
  }

  get staleAddress(): string | null {
    return this.#staleAddress;
  }

  #observeAddress(address: string | null): void {
    if (address !== null && address !== this.#staleAddress) this.#logger('error', 'store-address-stale', { address });
    this.#staleAddress = address;
  }

  #observeLogins(failures: readonly LoginFailure[]): void {
    for (const { address, detail } of failures)
      if (!this.#loginFailures.some((known) => known.address === address)) this.#logger('error', 'store-login-failed', { address, detail });
    this.#loginFailures = failures;
  }

  async observeAppend(index: number, call: Promise<AppendResult>): Promise<AppendResult> {
    const { fromMs = this.#monotonicMs() + APPEND_MS, detail = 'an append is not confirmed' } = this.#failingAppends() ?? {};
    this.#appends = { index, fromMs, detail, untilMs: Number.POSITIVE_INFINITY };
    const result = await call;
    const now = this.#monotonicMs();
    const isRefused = result.kind === 'refused' && result.code !== 'too-large';
    this.#appends =
      isRefused || result.kind === 'unknown'
        ? { index, fromMs: isRefused ? now : fromMs, untilMs: now + FORGET_MS, detail: result.detail }
        : null;
    return result;
  }

  #failingAppends(): FailingAppends | null {
    return this.#appends !== null && this.#monotonicMs() < this.#appends.untilMs ? this.#appends : null;
  }

  /** Why this node cannot write to the store; null if nothing suggests that. */
  failure(isInContact: boolean): StoreFailure | null {
    if (!isInContact) return this.#headFailure ?? NO_RESPONSE;
    const failing = this.#failingAppends();
    const detail = this.#refusal ?? (failing !== null && this.#monotonicMs() >= failing.fromMs ? failing.detail : null);
    return detail === null ? null : { code: 'store-refuses-writes', detail, ...(this.#isRevoked ? { help: REVOKED_HELP } : {}) };
  }

  /** Logs changes. A response that is only late is not logged until it times out. */
  tick(isInContact: boolean): void {
    const [failure, logged, atMs] = [this.failure(isInContact), this.#lastLogged, this.#monotonicMs()];
    if (failure === NO_RESPONSE || failure?.detail === logged?.detail) return;
    if (logged !== null && failure?.code === logged.code && atMs - logged.atMs < LOG_INTERVAL_MS) return;
    this.#lastLogged = failure === null ? null : { ...failure, atMs };
    if (failure === null) this.#logger('info', 'store-recovered');
    else this.#logger('error', failure.code, { detail: failure.detail, ...(failure.help === undefined ? {} : { help: failure.help }) });
  }
}
