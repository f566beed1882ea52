import type { Environment } from '../environment.ts';

/** Delays work whose cost grows with the namespace, so that a burst of changes pays for it once. */
export class Throttle {
  readonly #environment: Environment;
  #work: (() => void) | null = null;
  #cancel: (() => void) | null = null;

  constructor(environment: Environment) {
    this.#environment = environment;
  }

  /** Replaces the pending work. @param entries size of the namespace */
  schedule(entries: number, work: () => void): void {
    this.#work = work;
    this.#cancel ??= this.#environment.after(Math.max(100, entries / 10), () => this.flush());
  }

  flush(): void {
    const work = this.#work;
    this.#cancel?.();
    [this.#work, this.#cancel] = [null, null];
    work?.();
  }
}
