/** Server-sent events, and the port through which a stream sends them. */

export interface StreamEvent {
  readonly event: string;
  /** Token to resume from, if the event has one. */
  readonly id?: string | undefined;
  /** Data of the event, to be sent as JSON. */
  readonly data: unknown;
}

/** Encodes one server-sent event. JSON contains no line breaks, so the data is one line. */
export function encodeEvent({ event, id, data }: StreamEvent): string {
  const resume = id === undefined ? '' : `id: ${id}\n`;
  return `event: ${event}\n${resume}data: ${JSON.stringify(data)}\n\n`;
}

/** Encoded events. All streams that send the same events share one such object. */
export interface Frames {
  readonly bytes: Buffer;
  /** Token of the last event that has one. */
  readonly id: string | undefined;
}

export function framesOf(events: readonly StreamEvent[]): Frames {
  return { bytes: Buffer.from(events.map(encodeEvent).join('')), id: events.findLast(({ id }) => id !== undefined)?.id };
}

/** The connection of one stream. */
export interface EventSink {
  /** Whether the client has disconnected or stalled, the node stops, or `close` was called. */
  readonly isClosed: boolean;
  /** Whether the client has yet to take what was written. More should not be written until it has. */
  readonly isBusy: boolean;
  /** Does nothing if the sink is closed. */
  write(frames: Frames): void;
  /** Resolves once the sink is no longer busy, or closed. */
  flushed(): Promise<void>;
  /** Ends the stream. What the client has yet to take may be lost. */
  close(): void;
  /** Adds a function that is called when the sink closes. */
  onClose(listener: () => void): void;
}

/** Sends the events of a stream, and resolves at its end. */
export type EventStream = (sink: EventSink) => Promise<void>;

/** A sleep that can be ended early: it resolves at the next `wake`, after `ms`, or when `signal` aborts. One sleeper at a time. */
export class Alarm {
  #isWakePending = false;
  #ring: (() => void) | null = null;

  wake(): void {
    this.#isWakePending = true;
    this.#ring?.();
  }

  async sleep(ms: number, signal: AbortSignal): Promise<void> {
    if (!this.#isWakePending && !signal.aborted) {
      await new Promise<void>((resolve) => {
        const timer = setTimeout(done, ms);
        const ring = (): void => done();
        function done(): void {
          clearTimeout(timer);
          signal.removeEventListener('abort', ring);
          resolve();
        }
        this.#ring = done;
        signal.addEventListener('abort', ring);
      });
      this.#ring = null;
    }
    this.#isWakePending = false;
  }
}
