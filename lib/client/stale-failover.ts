/**
 * Decides when a stream leaves a stale node. Without a quorum all nodes are stale, and a fleet that kept moving would load them with TLS
 * handshakes while they try to recover. So a stream stays for a while after each round of its endpoints.
 */

/** Minimum number of heartbeats, 5 s apart, for which a stream stays. Jitter adds up to as many. */
const STAY_HEARTBEATS = 3;

export class StaleFailover {
  readonly #endpointCount: number;
  readonly #random: () => number;
  /** Stale heartbeats since the round began. */
  #staleCount = 0;
  #stayHeartbeats = 0;

  constructor(endpointCount: number, random: () => number) {
    this.#endpointCount = endpointCount;
    this.#random = random;
  }

  /** Called at each heartbeat. */
  shouldLeave(isStale: boolean): boolean {
    this.#staleCount = isStale ? this.#staleCount + 1 : 0;
    if (!isStale || this.#endpointCount === 1) return false;
    const stayed = this.#staleCount - this.#endpointCount;
    if (stayed < 0) return true;
    if (stayed === 0) this.#stayHeartbeats = STAY_HEARTBEATS * (1 + this.#random());
    if (stayed < this.#stayHeartbeats) return false;
    this.#staleCount = 0;
    return true;
  }
}
