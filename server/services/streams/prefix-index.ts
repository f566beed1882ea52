/** Values by the prefixes that they are interested in. A lookup costs one step per distinct length, however many prefixes there are. */
export class PrefixIndex<T> {
  readonly #byLength = new Map<number, Map<string, Set<T>>>();

  get isEmpty(): boolean {
    return this.#byLength.size === 0;
  }

  add(prefix: string, value: T): void {
    const prefixes = this.#byLength.get(prefix.length) ?? new Map<string, Set<T>>();
    this.#byLength.set(prefix.length, prefixes.set(prefix, (prefixes.get(prefix) ?? new Set<T>()).add(value)));
  }

  delete(prefix: string, value: T): void {
    const prefixes = this.#byLength.get(prefix.length);
    const values = prefixes?.get(prefix);
    values?.delete(value);
    if (values?.size === 0) prefixes?.delete(prefix);
    if (prefixes?.size === 0) this.#byLength.delete(prefix.length);
  }

  /** Visits the values of all prefixes of a text. */
  visitPrefixesOf(text: string, visit: (value: T) => void): void {
    for (const [length, prefixes] of this.#byLength) {
      if (length <= text.length) for (const value of prefixes.get(text.slice(0, length)) ?? []) visit(value);
    }
  }

  /** Visits the values of all prefixes that begin with a text. This looks at every prefix. */
  visitStartingWith(text: string, visit: (value: T) => void): void {
    for (const prefixes of this.#byLength.values()) {
      for (const [prefix, values] of prefixes) if (prefix.startsWith(text)) for (const value of values) visit(value);
    }
  }
}
