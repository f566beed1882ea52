import { type GroupLog, LogCorruptionError, type LogStore } from '../../log/types.ts';

/** Replaces a damaged log and fails every call with the reason. The node can then start, quarantined, and report the damage. */
export class UnreadableLog implements LogStore {
  readonly isScrubbing = false;
  readonly #reason: string;

  constructor(reason: string) {
    this.#reason = reason;
  }

  #fail(): never {
    throw new LogCorruptionError(this.#reason);
  }

  groups(): readonly string[] {
    return this.#fail();
  }

  group(): GroupLog {
    return this.#fail();
  }

  append(): void {
    this.#fail();
  }

  compact(): void {
    this.#fail();
  }

  scrub(): void {
    this.#fail();
  }

  sizeBytes(): number {
    return 0;
  }

  close(): void {
    // An unreadable log has nothing to close.
  }
}
