/** Sends the progress of moves to a stream: whenever the registry changes, and at intervals while a move runs. */
import type { MovesEvent } from '../../../lib/contract/schemas/shards.ts';
import type { Principal } from '../../auth/principal.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { withProgress } from './registry.ts';
import type { StreamEvent } from '../../services/streams/stream-event.ts';

/** Interval at which the groups of a running move are polled for its progress. */
export const PROGRESS_MS = 250;

export class MovesFollower {
  readonly #services: Services;
  readonly #call: Call;
  #lastSent: string | null = null;
  #epoch = -1;
  #polledMs = -Infinity;
  #hasMoves = false;

  constructor(services: Services, call: Call) {
    this.#services = services;
    this.#call = call;
  }

  /** Whether a move is running, so that its progress has to be polled. */
  get needsPolling(): boolean {
    return this.#hasMoves;
  }

  /** All unfinished moves, if anything about them has changed since the last event. */
  async next({ scope }: Principal): Promise<readonly StreamEvent[]> {
    const { map, sources } = this.#services;
    // Ranges contain names of namespaces, so callers with a limited scope get no events.
    if (scope !== null) return [];
    const { epoch, moves } = map.registry;
    const nowMs = sources.monotonicMs();
    if (epoch === this.#epoch && (!this.#hasMoves || nowMs - this.#polledMs < PROGRESS_MS)) return [];
    this.#polledMs = nowMs;
    const data: MovesEvent = { epoch, moves: await Promise.all(moves.map(async (move) => withProgress(this.#services, this.#call, move))) };
    this.#epoch = epoch;
    this.#hasMoves = moves.length > 0;
    const text = JSON.stringify(data);
    if (text === this.#lastSent) return [];
    this.#lastSent = text;
    return [{ event: 'moves', data }];
  }
}
