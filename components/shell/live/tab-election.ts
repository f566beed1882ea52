/**
 * Decides by messages which tab of a browser holds the event stream, and passes its events to the others. Browsers suspend tabs without
 * notice, so a tab takes over when the holder is silent, and the latest claim wins.
 */

export const TICK_MS = 1000;
/** Ticks without a message from the holder after which a tab asks for one, and takes over. Unlike a clock, ticks stop while a tab does. */
const [ASK_TICKS, TAKEOVER_TICKS] = [2, 5];

interface Claim {
  /** The time of the claim, or more if an earlier one had that. */
  readonly rank: number;
  readonly tab: string;
}

export type Envelope<Message> =
  /** From the holder, which numbers them. One without a message is a sign of life. */
  | { readonly type: 'held'; readonly claim: Claim; readonly number: number; readonly message?: Message | undefined }
  /** To the holder. */
  | { readonly type: 'ask'; readonly message?: Message | undefined }
  | { readonly type: 'left' };

export interface ElectionListener<Message> {
  /** Called when this tab begins or ceases to be the holder. */
  readonly onTurn: (isHolder: boolean) => void;
  /** Called before the first message of a holder, which may be this tab, and when messages were lost. */
  readonly onContact: (mayHaveMissed: boolean) => void;
  readonly onMessage: (message: Message) => void;
  readonly onTick: (isHolderResponsive: boolean) => void;
}

export interface ElectionHost<Message> {
  readonly tab: string;
  readonly nowMs: () => number;
  /** Sends to all other tabs. */
  readonly send: (envelope: Envelope<Message>) => void;
}

const compare = (a: Claim, b: Claim): number => a.rank - b.rank || Number(a.tab > b.tab) - Number(a.tab < b.tab);

/** The election as one tab sees it. It has no timers: its host calls `tick` every `TICK_MS`. */
export class TabElection<Message> {
  readonly #host: ElectionHost<Message>;
  readonly #listener: ElectionListener<Message>;
  /** The latest claim that this tab knows. */
  #claim: Claim | null = null;
  /** Number of the last envelope of that claim. */
  #number = 0;
  #silentTicks = 0;

  constructor(host: ElectionHost<Message>, listener: ElectionListener<Message>) {
    this.#host = host;
    this.#listener = listener;
  }

  get isHolder(): boolean {
    return this.#claim?.tab === this.#host.tab;
  }

  get hasHeardHolder(): boolean {
    return this.#claim !== null;
  }

  /** Sends a message to all tabs including this one. Does nothing unless this tab is the holder. */
  publish(message?: Message): void {
    if (this.#claim === null || !this.isHolder) return;
    this.#number += 1;
    this.#host.send({ type: 'held', claim: this.#claim, number: this.#number, message });
    if (message !== undefined) this.#listener.onMessage(message);
  }

  /** Sends a message to the holder, which responds at least with a sign of life. */
  ask(message?: Message): void {
    this.#host.send({ type: 'ask', message });
  }

  tick(): void {
    this.#silentTicks = this.isHolder ? 0 : this.#silentTicks + 1;
    if (this.#silentTicks >= TAKEOVER_TICKS) this.takeOver();
    else if (this.#silentTicks >= ASK_TICKS) this.ask();
    this.#listener.onTick(this.#silentTicks <= ASK_TICKS);
  }

  /** Makes this tab the holder. Its host calls this when it knows that there is none. */
  takeOver(): void {
    if (this.isHolder) return;
    const before = this.#claim;
    this.#claim = { rank: Math.max(this.#host.nowMs(), (before?.rank ?? 0) + 1), tab: this.#host.tab };
    [this.#number, this.#silentTicks] = [0, 0];
    this.publish();
    this.#listener.onContact(before !== null);
    this.#listener.onTurn(true);
  }

  receive(envelope: Envelope<Message>): void {
    switch (envelope.type) {
      case 'held':
        return this.#receiveHeld(envelope);
      case 'ask':
        if (!this.isHolder) return;
        this.publish();
        if (envelope.message !== undefined) this.#listener.onMessage(envelope.message);
        return;
      case 'left':
        // The first tab to tick takes over, unless a holder responds.
        this.#silentTicks = TAKEOVER_TICKS;
        this.ask();
    }
  }

  #receiveHeld({ claim, number, message }: Extract<Envelope<Message>, { type: 'held' }>): void {
    const [before, wasHolder] = [this.#claim, this.isHolder];
    const order = before === null ? 1 : compare(claim, before);
    // A former holder has woken up. Its events are outdated, and it has yet to learn of its successor.
    if (order < 0) return this.publish();
    const isNext = order === 0 && number === this.#number + 1;
    [this.#claim, this.#number, this.#silentTicks] = [claim, number, 0];
    if (wasHolder) this.#listener.onTurn(false);
    if (!isNext) this.#listener.onContact(before !== null);
    if (message !== undefined) this.#listener.onMessage(message);
  }
}
