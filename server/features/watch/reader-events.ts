/** Notifies a stream that the list of readers may have changed (topic `readers`), so that the console loads it again. */
import type { ReadersEvent } from '../../../lib/contract/schemas/readers.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { readersRevision } from './list-readers.ts';
import type { Subscribers } from '../../services/streams/subscribers.ts';
import type { Alarm, StreamEvent } from '../../services/streams/stream-event.ts';

/** Shortest interval between two polls of all nodes, and between two events. */
export const READERS_MS = 1_000;

export class ReadersFollower {
  readonly #services: Services;
  readonly #readers: Subscribers;
  readonly #call: Call;
  readonly #alarm: Alarm;
  #polledMs = -Infinity;
  #revision = '';
  readonly #unsent: ReadersEvent[] = [];

  constructor(services: Services, readers: Subscribers, call: Call, alarm: Alarm) {
    this.#services = services;
    this.#readers = readers;
    this.#call = call;
    this.#alarm = alarm;
  }

  /** Returns at once: a node that is unreachable must not delay the stream's other events. */
  next(): readonly StreamEvent[] {
    const nowMs = this.#services.sources.monotonicMs();
    if (nowMs - this.#polledMs >= READERS_MS) {
      this.#polledMs = nowMs;
      void this.#poll();
    }
    return this.#unsent.splice(0).map((data) => ({ event: 'readers', data }));
  }

  async #poll(): Promise<void> {
    try {
      const { revision, changed } = await readersRevision(this.#services, this.#readers, this.#call, this.#revision);
      if (revision === this.#revision) return;
      this.#revision = revision;
      this.#unsent.push({ revision, changed });
      this.#alarm.wake();
    } catch {
      // The caller has lost access or has disconnected, and the stream itself will end.
    }
  }
}
