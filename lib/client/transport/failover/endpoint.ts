/** What a client knows of one endpoint. Pure: time and random numbers are arguments. */
import { backoffMs } from '../../../kernel/backoff.ts';

/** After a failure, no search asks an endpoint for this long. It doubles with each further failure, and has 20 % of jitter. */
export const BACKOFF_MS = { first: 1000, max: 20_000 } as const;
/** Time after which a failure no longer counts against an endpoint. */
export const FORGET_MS = 30_000;
const CONNECT_MS = { first: 5000, max: 15_000, factor: 1.6 } as const;

/** `stale`: the node cannot serve current data. `silent`: it has not responded in time. `down`: any other failure. */
export type Cause = 'stale' | 'silent' | 'down';

/** After a failure, an endpoint is `backing-off` and then `suspect`. A success makes it `working` again, and so does `FORGET_MS`. */
export type Health = 'working' | 'backing-off' | 'suspect';

interface Failure {
  readonly cause: Cause;
  readonly atMs: number;
  /** End of the backoff. */
  readonly untilMs: number;
  /** Failures that have led up to this one. Those within one backoff count once. */
  readonly count: number;
  /** Whether an attempt has succeeded since. */
  readonly isOver: boolean;
}

export class Endpoint {
  readonly url: string;
  failure: Failure | null = null;
  triedAtMs = -Infinity;
  respondedAtMs = -Infinity;
  /** When the latest attempt that has succeeded was sent. */
  succeededForMs = -Infinity;
  /** Time that callers have waited in vain since the last response. */
  silentMs = 0;

  constructor(url: string) {
    this.url = url;
  }

  /** A failure also ends if the clock is set back. */
  health(nowMs: number): Health {
    const { failure } = this;
    if (failure === null || failure.isOver || nowMs < failure.atMs || nowMs - failure.atMs >= FORGET_MS) return 'working';
    return nowMs < failure.untilMs ? 'backing-off' : 'suspect';
  }

  /** The cause of a failure whose backoff lasts, even if an attempt has succeeded since. */
  backoffCause(nowMs: number): Cause | null {
    const { failure } = this;
    return failure !== null && failure.atMs <= nowMs && nowMs < failure.untilMs ? failure.cause : null;
  }

  get connectMs(): number {
    return Math.min(CONNECT_MS.max, CONNECT_MS.first * CONNECT_MS.factor ** (this.failure?.count ?? 0));
  }

  recordSuccess(sentAtMs: number, nowMs: number): void {
    const { failure } = this;
    this.succeededForMs = Math.max(this.succeededForMs, sentAtMs);
    // A node can be stale in one group and current in another, so its backoff keeps growing.
    this.failure = failure?.cause === 'stale' && nowMs - failure.untilMs <= FORGET_MS ? { ...failure, isOver: true } : null;
  }

  recordFailure(cause: Cause, nowMs: number, random: number): void {
    const { failure } = this;
    const count = failure?.count ?? 0;
    const backoff =
      failure !== null && this.backoffCause(nowMs) !== null
        ? failure
        : { untilMs: nowMs + backoffMs(count, BACKOFF_MS.first, BACKOFF_MS.max) * (0.8 + 0.4 * random), count: count + 1 };
    this.failure = { ...backoff, cause, atMs: nowMs, isOver: false };
  }
}
