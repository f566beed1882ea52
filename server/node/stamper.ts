import type { WallMs } from '../clock/clock.ts';
import type { ClockValue, HybridClock } from '../clock/hlc.ts';
import { stampCommand } from '../state/codec.ts';
import type { Stamp } from '../state/types.ts';
import type { ClockReserve } from './clock-reserve.ts';

/**
 * Stamps commands of one group with the node's clock. Each stamp is above the wall clock, above the last stamp, and above every stamp in
 * the group's log.
 */
export class Stamper {
  readonly #clock: HybridClock;
  readonly #reserve: ClockReserve;
  readonly #node: string;
  /** Greatest stamp that is known to be in the group's log. */
  #floor: ClockValue = { ms: 0, counter: 0 };

  constructor(clock: HybridClock, reserve: ClockReserve, node: string) {
    this.#clock = clock;
    this.#reserve = reserve;
    this.#node = node;
  }

  raise(stamp: Stamp | null): void {
    if (stamp === null) return;
    if (stamp.ms > this.#floor.ms || (stamp.ms === this.#floor.ms && stamp.counter > this.#floor.counter))
      this.#floor = { ms: stamp.ms, counter: stamp.counter };
  }

  /** The next stamp, for entries that are no commands. */
  next(wallMs: WallMs): Stamp {
    const value = this.#clock.stamp(wallMs, this.#floor);
    this.#reserve.cover(value.ms);
    this.#floor = value;
    return { ms: value.ms, counter: value.counter, node: this.#node };
  }

  stamp(command: Uint8Array, wallMs: WallMs): Uint8Array {
    return stampCommand(command, this.next(wallMs));
  }
}
