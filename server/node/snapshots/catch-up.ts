/** Keeps what a live state applies while it is being copied, and applies the same to the copy, so that writes need not pause. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { SqliteStateMachine } from '../../state/sqlite-state-machine.ts';
import type { ApplyInput } from '../../state/types.ts';

const BACKLOG_BYTES_MAX = 256 * 1024 * 1024;
/** Time per turn. It is as long as that of the live state, so that the copy can gain on it. */
const TURN_MS = 25;

export class CatchUp {
  readonly #liveState: SqliteStateMachine;
  readonly #backlog: (readonly ApplyInput[])[] = [];
  #bytes = 0;

  /** To be constructed before the copy begins. `end` has to follow. */
  constructor(liveState: SqliteStateMachine) {
    this.#liveState = liveState;
    liveState.onApplied = (inputs) => {
      for (const { entry } of inputs) this.#bytes += entry.data.byteLength;
      if (this.#bytes <= BACKLOG_BYTES_MAX) this.#backlog.push([...inputs]);
    };
  }

  /** Calls `onCaughtUp` in a turn in which the copy equals the live state and is durable. */
  async run(copy: SqliteStateMachine, onCaughtUp: () => void): Promise<void> {
    for (let at = 0; ; await nextTurn()) {
      if (!this.#liveState.isUsable) throw new Error('the state was closed or replaced meanwhile');
      if (this.#bytes > BACKLOG_BYTES_MAX) throw new Error(`more than ${BACKLOG_BYTES_MAX / 2 ** 20} MiB were written during the copy`);
      for (const untilMs = performance.now() + TURN_MS; at < this.#backlog.length && performance.now() < untilMs; at += 1) {
        const { index } = copy.applied();
        copy.apply(this.#backlog[at]?.filter(({ entry }) => entry.index > index) ?? []);
      }
      if (copy.checkpoint() !== null && at === this.#backlog.length) return onCaughtUp();
    }
  }

  end(): void {
    this.#liveState.onApplied = null;
  }
}
