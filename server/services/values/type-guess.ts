/**
 * Saves puts without a type from reading their entry. Such a put is validated for the type that its entry has. If the last puts in a
 * namespace all found texts or new entries, the next one nearly always does too, so `text` is guessed. A wrong guess does no harm: the
 * state machine refuses a value that was not validated for the type of its entry, and the put is validated again.
 */
import type { EntryType } from '../../../lib/contract/model.ts';

/** Number of texts in a row after which the next type is guessed. A wrong guess costs an extra proposal, as much as some hundred reads. */
const TEXTS_MIN = 200;
const NAMESPACES_MAX = 1000;

export class TypeGuess {
  /** Number of texts in a row that puts have found, by namespace. The least recently used namespace comes first. */
  readonly #textStreaks = new Map<string, number>();

  isText(namespace: string): boolean {
    return (this.#textStreaks.get(namespace) ?? 0) >= TEXTS_MIN;
  }

  /** Records the type of an entry that a put has found. */
  record(namespace: string, type: EntryType): void {
    const streak = this.#textStreaks.get(namespace) ?? 0;
    this.#textStreaks.delete(namespace);
    if (type !== 'text') return;
    this.#textStreaks.set(namespace, streak + 1);
    const [oldest] = this.#textStreaks.keys();
    if (oldest !== undefined && this.#textStreaks.size > NAMESPACES_MAX) this.#textStreaks.delete(oldest);
  }
}
