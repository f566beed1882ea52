/** Remembers which operations of one key have taken effect, and which configurations the search has visited. */

const WORD_BITS = 16;

/** A set of small numbers, stored as bits in words. The words can be turned into the characters of a key. */
export class BitSet {
  readonly #words: Uint16Array;
  readonly #size: number;
  /** Lowest number that is not in the set. */
  #lowest = 0;

  constructor(size: number) {
    this.#size = size;
    this.#words = new Uint16Array(Math.ceil(size / WORD_BITS));
  }

  get lowestAbsent(): number {
    return this.#lowest;
  }

  has(at: number): boolean {
    return ((this.#words[at >>> 4] ?? 0) & (1 << (at & 15))) !== 0;
  }

  add(at: number): void {
    this.#words[at >>> 4] = (this.#words[at >>> 4] ?? 0) | (1 << (at & 15));
    while (this.#lowest < this.#size && this.has(this.#lowest)) this.#lowest++;
  }

  delete(at: number): void {
    this.#words[at >>> 4] = (this.#words[at >>> 4] ?? 0) & ~(1 << (at & 15));
    if (at < this.#lowest) this.#lowest = at;
  }

  /**
   * Returns a short text that is the same for two sets exactly if they are equal. Finished operations are nearly always a full prefix with
   * a short irregular end. Therefore the full words at the front are only counted, and the empty ones at the end are left out.
   */
  key(): string {
    const first = this.#lowest >>> 4;
    let end = this.#words.length;
    while (end > first && this.#words[end - 1] === 0) end--;
    let text = `${first}.${end}.`;
    for (let at = first; at < end; at++) text += String.fromCharCode(this.#words[at] ?? 0);
    return text;
  }
}

/** Estimated memory of a stored text besides its characters, for V8's slot, header and number. */
const ENTRY_BYTES = 64;
const CHARACTER_BYTES = 2;

/** Stores texts, each with a number, and estimates the memory that they take. */
export class TextTable {
  readonly #numbers = new Map<string, number>();
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  get size(): number {
    return this.#numbers.size;
  }

  has(text: string): boolean {
    return this.#numbers.has(text);
  }

  /** Returns the number of a text. A new text gets the next number, from 0. */
  numberOf(text: string): number {
    const known = this.#numbers.get(text);
    if (known !== undefined) return known;
    const number = this.#numbers.size;
    this.#numbers.set(text, number);
    this.#bytes += ENTRY_BYTES + text.length * CHARACTER_BYTES;
    return number;
  }
}
