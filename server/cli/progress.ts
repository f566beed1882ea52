/** Shows the progress of a long command: a bar on a terminal, otherwise a line from time to time. */
import type { Io } from './io.ts';

const redrawMsMin = 100;
const lineMsMin = 2000;

export class Progress {
  readonly #io: Io;
  readonly #label: string;
  readonly #total: number;
  #doneCount = 0;
  #shownAtMs: number;

  constructor(io: Io, label: string, total: number) {
    this.#io = io;
    this.#label = label;
    this.#total = total;
    this.#shownAtMs = performance.now();
  }

  advance(count: number): void {
    this.#doneCount += count;
    const now = performance.now();
    if (now - this.#shownAtMs < (this.#io.stderr.isTerminal ? redrawMsMin : lineMsMin)) return;
    this.#shownAtMs = now;
    const { stderr } = this.#io;
    void (stderr.isTerminal
      ? stderr.showStatus(this.#bar())
      : stderr.write(`confman: ${this.#label} ${this.#doneCount} of ${this.#total}\n`));
  }

  /** Removes the bar. */
  async end(): Promise<void> {
    await this.#io.stderr.showStatus('');
  }

  #bar(): string {
    const width = Math.max(10, Math.min(40, this.#io.stderr.columns - this.#label.length - 24));
    const filled = this.#total === 0 ? width : Math.round((this.#doneCount / this.#total) * width);
    return `${this.#label} [${'='.repeat(filled)}${' '.repeat(width - filled)}] ${this.#doneCount}/${this.#total}`;
  }
}
