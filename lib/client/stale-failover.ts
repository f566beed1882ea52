/** Decides when a stream leaves a stale node. It counts heartbeats instead of time. */
import { STAY_MS, roundSize } from './staleness.ts';

const HEARTBEAT_MS = 5000;

export class StaleFailover {
  readonly #roundSize: number;
  readonly #random: () => number;
  /** Stale heartbeats since the round began. */
  #staleCount = 0;
  #stayHeartbeats = 0;
  /** Whether the next stale heartbeat is ignored. With one address it may be that of an election, which no new connection avoids. */
  #isPatient = false;
  readonly #hasOneAddress: boolean;

  constructor(endpointCount: number, random: () => number) {
    this.#roundSize = roundSize(endpointCount);
    this.#hasOneAddress = endpointCount === 1;
    this.#random = random;
  }

  /** Whether the last heartbeat has ended a round without a current node. */
  get hasFoundNone(): boolean {
    return this.#staleCount === this.#roundSize;
  }

  /** Called at each heartbeat. */
  shouldLeave(isStale: boolean): boolean {
    const isIgnored = isStale && this.#isPatient;
    this.#isPatient = !isStale && this.#hasOneAddress;
    if (isIgnored) return false;
    this.#staleCount = isStale ? this.#staleCount + 1 : 0;
    if (!isStale) return false;
    const stayed = this.#staleCount - this.#roundSize;
    if (stayed < 0) return true;
    if (stayed === 0) this.#stayHeartbeats = (STAY_MS / HEARTBEAT_MS) * (1 + this.#random());
    if (stayed < this.#stayHeartbeats) return false;
    this.#staleCount = 0;
    return true;
  }
}
