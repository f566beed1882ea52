type Message = { readonly type: 'ask' | 'held' | 'left'; readonly id: string };

/**
 * Decides by messages between the tabs which one holds the turn. A tab that hears no other takes it. If two take it at once, the one with
 * the lower id keeps it.
 */
export class Turn {
  readonly #id = Math.random().toString(36).slice(2);
  readonly #channel: BroadcastChannel;
  readonly #signal: AbortSignal;
  readonly #responseMs: number;
  readonly #checkMs: number;
  #workController: AbortController | null = null;
  /** Whether another tab holds the turn, or has priority. */
  #isTurnTaken = false;
  #wake = (): void => undefined;

  constructor(channel: BroadcastChannel, signal: AbortSignal, responseMs: number, checkMs: number) {
    this.#channel = channel;
    this.#signal = signal;
    this.#responseMs = responseMs;
    this.#checkMs = checkMs;
  }

  async run(work: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const onMessage = ({ data }: MessageEvent<Message>): void => this.#receive(data);
    const onAbort = (): void => {
      this.#workController?.abort();
      this.#wake();
    };
    this.#channel.addEventListener('message', onMessage);
    this.#signal.addEventListener('abort', onAbort, { once: true });
    try {
      while (!this.#signal.aborted) {
        this.#isTurnTaken = false;
        this.#broadcast('ask');
        await this.#sleep(this.#responseMs);
        if (this.#signal.aborted) break;
        if (this.#isTurnTaken) {
          await this.#sleep(this.#checkMs);
          continue;
        }
        this.#workController = new AbortController();
        this.#broadcast('held');
        await work(this.#workController.signal);
        this.#workController = null;
        this.#broadcast('left');
      }
    } finally {
      this.#channel.removeEventListener('message', onMessage);
      this.#channel.close();
    }
  }

  #broadcast(type: Message['type']): void {
    this.#channel.postMessage({ type, id: this.#id } satisfies Message);
  }

  #receive({ type, id }: Message): void {
    switch (type) {
      case 'ask':
        if (this.#workController !== null) this.#broadcast('held');
        else if (id < this.#id) this.#isTurnTaken = true;
        return;
      case 'held':
        if (this.#workController === null) this.#isTurnTaken = true;
        else if (id < this.#id) this.#workController.abort();
        else this.#broadcast('held');
        return;
      case 'left':
        this.#wake();
    }
  }

  /** Resolves after some time, or when another tab gives up the turn, or when the signal aborts. */
  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, ms);
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
}
