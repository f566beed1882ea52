/** Whether a program is ready for requests, and when a load balancer that lags by `drainMs` has followed. */
export class Readiness {
  readonly #drainMs: number;
  #isReady = false;
  /** The time at which the latest change has reached the load balancer. */
  #followedAtMs = -Infinity;

  constructor(drainMs: number) {
    this.#drainMs = drainMs;
  }

  get isReady(): boolean {
    return this.#isReady;
  }

  /** Until then, a ready program may get no requests. */
  get joinsAtMs(): number {
    return this.#isReady ? this.#followedAtMs : -Infinity;
  }

  /** Until then, the program may get requests. */
  get leavesAtMs(): number {
    return this.#isReady ? Infinity : this.#followedAtMs;
  }

  set(isReady: boolean, nowMs: number): void {
    if (isReady !== this.#isReady) [this.#isReady, this.#followedAtMs] = [isReady, nowMs + this.#drainMs];
  }

  /** The program has exited, so there is nothing to drain. */
  reset(): void {
    [this.#isReady, this.#followedAtMs] = [false, -Infinity];
  }
}
