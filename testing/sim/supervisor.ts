import type { Scheduler } from './scheduler.ts';

/** Runs a simulated cluster until its first alarm, writes its trace, and wakes the reads that wait for a node. */
export class Supervisor<Node> {
  readonly #scheduler: Scheduler;
  readonly #writeTrace: ((line: string) => void) | undefined;
  readonly #afterEvent: () => void;
  /** Reads that wait for a node to apply something. */
  readonly #looks = new Map<Node, (() => boolean)[]>();
  #alarm: Error | null = null;

  constructor(scheduler: Scheduler, writeTrace: ((line: string) => void) | undefined, afterEvent: () => void = () => undefined) {
    this.#scheduler = scheduler;
    this.#writeTrace = writeTrace;
    this.#afterEvent = afterEvent;
  }

  get alarm(): Error | null {
    return this.#alarm;
  }

  async pass(ms: number, done: () => boolean): Promise<void> {
    await this.#scheduler.run(this.#scheduler.nowMs + ms, this.#afterEvent, () => this.#alarm !== null || done());
    if (this.#alarm !== null) throw this.#alarm;
  }

  looksAt(node: Node): (() => boolean)[] {
    const waiters = this.#looks.get(node) ?? [];
    this.#looks.set(node, waiters);
    return waiters;
  }

  published(node: Node): void {
    const looks = this.looksAt(node);
    if (looks.length > 0)
      this.#looks.set(
        node,
        looks.filter((check) => !check()),
      );
  }

  /** A checker must not change what the code under test does: its alarm is recorded, not thrown through it. */
  guarded(check: () => void): void {
    try {
      check();
    } catch (error) {
      this.failed(error);
    }
  }

  failed(error: unknown): void {
    if (this.#alarm !== null) return;
    this.#alarm = error instanceof Error ? error : new Error(String(error));
    this.trace(() => `ALARM: ${this.#alarm?.message ?? ''}`);
  }

  trace(line: () => string): void {
    this.#writeTrace?.(`${this.#scheduler.nowMs.toFixed(2).padStart(9)} ${line()}`);
  }
}
