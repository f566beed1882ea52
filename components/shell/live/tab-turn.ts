type Message = { readonly type: 'ask' | 'held' | 'left'; readonly id: string };

/**
 * Decides by messages between the tabs which one holds the turn. A tab that hears no other takes it. If two take it at once, the one with
 * the lower id keeps it.
 */
export class Turn {
  readonly #id = Math.random().toString(36).slice(2);
  readonly #channel: BroadcastChannel;
  readonly #signal: AbortSignal;
  readonly #answerMs: number;
  readonly #checkMs: number;
  #holding: AbortController | null = null;
  /** Whether another tab holds the turn, or has priority. */
  #taken = false;
  #wake = (): void => undefined;

  constructor(channel: BroadcastChannel, signal: AbortSignal, answerMs: number, checkMs: number) {
    this.#channel = channel;
    this.#signal = signal;
    this.#answerMs = answerMs;
    this.#checkMs = checkMs;
  }

  async run(hold: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const onMessage = ({ data }: MessageEvent<Message>): void => this.#hear(data);
    const onAbort = (): void => {
      this.#holding?.abort();
      this.#wake();
    };
    this.#channel.addEventListener('message', onMessage);
    this.#signal.addEventListener('abort', onAbort, { once: true });
    try {
      while (!this.#signal.aborted) {
        this.#taken = false;
        this.#tell('ask');
        await this.#rest(this.#answerMs);
        if (this.#signal.aborted) break;
        if (this.#taken) {
          await this.#rest(this.#checkMs);
          continue;
        }
        this.#holding = new AbortController();
        this.#tell('held');
        await hold(this.#holding.signal);
        this.#holding = null;
        this.#tell('left');
      }
    } finally {
      this.#channel.removeEventListener('message', onMessage);
      this.#channel.close();
    }
  }

  #tell(type: Message['type']): void {
    this.#channel.postMessage({ type, id: this.#id } satisfies Message);
  }

  #hear({ type, id }: Message): void {
    switch (type) {
      case 'ask':
        if (this.#holding !== null) this.#tell('held');
        else if (id < this.#id) this.#taken = true;
        return;
      case 'held':
        if (this.#holding === null) this.#taken = true;
        else if (id < this.#id) this.#holding.abort();
        else this.#tell('held');
        return;
      case 'left':
        this.#wake();
    }
  }

  /** Resolves after some time, or when another tab gives up the turn, or when the signal aborts. */
  #rest(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, ms);
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
}
