/**
 * Delays acknowledgements that tell a leader nothing new. A follower answers every append, and names the same position again if the append
 * only brought a commit index. Sending such an answer costs both sides as much as any other message. It therefore waits for the next one,
 * which is at the latest the answer to a heartbeat.
 */
import type { AppRespMessage, Message } from '../../raft/types.ts';

export class RepeatedAcks {
  /** Newest acknowledgement, whether it was sent or delayed. */
  #lastAck: AppRespMessage | null = null;
  #delayedAck: AppRespMessage | null = null;

  /**
   * Messages to send now, in their order.
   *
   * @param hasNewCommit whether this turn has learnt of a higher commit index; only then may an acknowledgement wait, because otherwise a
   * leader may be searching for the position from which it can continue
   */
  filter(messages: readonly Message[], hasNewCommit: boolean): readonly Message[] {
    const outgoing: Message[] = [];
    for (const message of messages) {
      if (message.type === 'app-resp' && this.#isRepeated(message) && hasNewCommit) this.#delayedAck = message;
      else outgoing.push(message);
    }
    if (outgoing.length === 0 || this.#delayedAck === null) return outgoing;
    outgoing.push(this.#delayedAck);
    this.#delayedAck = null;
    return outgoing;
  }

  #isRepeated(message: AppRespMessage): boolean {
    const last = this.#lastAck;
    this.#lastAck = message;
    return (
      !message.rejected && last?.rejected === false && last.to === message.to && last.term === message.term && last.index === message.index
    );
  }
}
