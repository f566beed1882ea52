/** Notifies a stream that the list of readers may have changed (topic `readers`), so that the console loads it again. */
import type { ReadersEvent } from '../../../lib/contract/schemas/readers.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { listReaders } from './list-readers.ts';
import type { Readers } from '../../services/streams/readers.ts';
import type { Alarm, StreamEvent } from '../../services/streams/stream-event.ts';

/** Shortest interval between two polls of all nodes, and between two events. */
export const READERS_MS = 1_000;

export class ReadersFollower {
  readonly #services: Services;
  readonly #readers: Readers;
  readonly #call: Call;
  readonly #alarm: Alarm;
  #askedMs = -Infinity;
  #revision = '';
  #told = '';

  constructor(services: Services, readers: Readers, call: Call, alarm: Alarm) {
    this.#services = services;
    this.#readers = readers;
    this.#call = call;
    this.#alarm = alarm;
  }

  /** Returns at once: a node that is unreachable must not delay the stream's other events. */
  next(): readonly StreamEvent[] {
    const nowMs = this.#services.sources.monotonicMs();
    if (nowMs - this.#askedMs >= READERS_MS) {
      this.#askedMs = nowMs;
      void this.#ask();
    }
    if (this.#revision === this.#told) return [];
    this.#told = this.#revision;
    const data: ReadersEvent = { revision: this.#revision };
    return [{ event: 'readers', data }];
  }

  async #ask(): Promise<void> {
    try {
      const { revision } = await listReaders(this.#services, this.#readers, this.#call, { namespace: null, key: null });
      if (revision === this.#revision) return;
      this.#revision = revision;
      this.#alarm.wake();
    } catch {
      // The caller has lost access or has disconnected, and the stream itself will end.
    }
  }
}
