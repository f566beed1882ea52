import { assert } from './assert.ts';

const EMPTY = -1;
const CAPACITY_MIN = 64;
/** 2^32 divided by the golden ratio: multiplying by it spreads consecutive numbers evenly. */
const SPREAD = 0x9e3779b1;

function emptySlots(length: number): undefined[] {
  return Array.from({ length }, () => undefined);
}

/**
 * A map with integer keys, for entries that are added and removed thousands of times a second.
 *
 * After many deletions, V8's own `Map` starts a new table, and every old table points to the next one. Once one of them is in the old part
 * of the heap, everything in the later tables stays in memory too, until a full collection. This map reuses the slots of removed entries
 * instead.
 */
export class NumberMap<V> {
  /**
   * Keys by slot (open addressing). At most half of the slots are in use. Invariant: there is no empty slot between a key's preferred slot
   * and its actual one.
   */
  #keys = new Float64Array(CAPACITY_MIN).fill(EMPTY);
  #values: (V | undefined)[] = emptySlots(CAPACITY_MIN);
  #size = 0;

  get size(): number {
    return this.#size;
  }

  #preferredSlot(key: number): number {
    return (Math.imul(key, SPREAD) >>> 8) & (this.#keys.length - 1);
  }

  /** Returns the slot of a key, or the empty slot where it belongs. */
  #find(key: number): number {
    const keys = this.#keys;
    let at = this.#preferredSlot(key);
    while (keys[at] !== key && keys[at] !== EMPTY) at = (at + 1) & (keys.length - 1);
    return at;
  }

  get(key: number): V | undefined {
    return this.#values[this.#find(key)];
  }

  /** @param key integer, not negative */
  set(key: number, value: V): void {
    assert(key >= 0, 'a number map has keys from 0 on');
    let at = this.#find(key);
    if (this.#keys[at] === EMPTY) {
      if ((this.#size + 1) * 2 > this.#keys.length) {
        this.#grow();
        at = this.#find(key);
      }
      this.#size += 1;
      this.#keys[at] = key;
    }
    this.#values[at] = value;
  }

  /**
   * Removes a key.
   *
   * @returns its value; undefined if it was not there
   */
  take(key: number): V | undefined {
    const [keys, values, mask] = [this.#keys, this.#values, this.#keys.length - 1];
    let hole = this.#find(key);
    const value = values[hole];
    if (keys[hole] === EMPTY) return undefined;
    for (let next = (hole + 1) & mask; keys[next] !== EMPTY; next = (next + 1) & mask) {
      const other = keys[next] as number;
      // If the hole would hide a key from `#find`, the key moves into the hole.
      if (((next - this.#preferredSlot(other)) & mask) < ((next - hole) & mask)) continue;
      keys[hole] = other;
      values[hole] = values[next];
      hole = next;
    }
    keys[hole] = EMPTY;
    values[hole] = undefined;
    this.#size -= 1;
    return value;
  }

  #grow(): void {
    const [keys, values] = [this.#keys, this.#values];
    this.#keys = new Float64Array(keys.length * 2).fill(EMPTY);
    this.#values = emptySlots(keys.length * 2);
    for (const [at, key] of keys.entries()) {
      if (key === EMPTY) continue;
      const slot = this.#find(key);
      this.#keys[slot] = key;
      this.#values[slot] = values[at];
    }
    values.fill(undefined);
  }

  /** Returns a copy of all entries, in no particular order. */
  entries(): readonly (readonly [key: number, value: V])[] {
    const found: (readonly [number, V])[] = [];
    for (const [at, key] of this.#keys.entries()) if (key !== EMPTY) found.push([key, this.#values[at] as V]);
    return found;
  }

  clear(): void {
    this.#keys.fill(EMPTY);
    this.#values.fill(undefined);
    this.#size = 0;
  }
}
