/** The clients that have reported to this node that they run on last known good values. They repeat the report, so it needs no storage. */
import type { Failure } from '../../../../lib/contract/instances.ts';
import { SILENT_MS } from '../../../../lib/contract/rollouts.ts';
import type { InstanceCondition } from '../../../../lib/contract/schemas/restarts.ts';
import type { MonotonicMs } from '../../../clock/clock.ts';

const ROWS_MAX = 20_000;

export class Fallbacks {
  readonly #monotonicMs: () => MonotonicMs;
  readonly #onChange: () => void;
  /** The oldest report first. */
  readonly #rows = new Map<string, { readonly row: InstanceCondition; readonly atMs: number }>();

  constructor(monotonicMs: () => MonotonicMs, onChange: () => void) {
    this.#monotonicMs = monotonicMs;
    this.#onChange = onChange;
  }

  get all(): readonly InstanceCondition[] {
    this.#prune();
    return [...this.#rows.values()].map(({ row }) => row);
  }

  /** @param failure undefined if the reader runs the values that it was given */
  report(namespace: string, name: string, failure: Failure | undefined): void {
    if (failure === undefined && this.#rows.size === 0) return;
    const key = `${namespace} ${name}`;
    if (this.#rows.delete(key) !== (failure !== undefined)) this.#onChange();
    if (failure !== undefined) this.#rows.set(key, { row: { namespace, name, condition: 'fallback', failure }, atMs: this.#monotonicMs() });
    this.#prune();
  }

  #prune(): void {
    const oldestMs = this.#monotonicMs() - SILENT_MS;
    for (const [key, { atMs }] of this.#rows) {
      if (atMs > oldestMs && this.#rows.size <= ROWS_MAX) break;
      this.#rows.delete(key);
    }
  }
}
