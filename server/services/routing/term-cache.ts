/**
 * Remembers terms of applied entries, so that the state need not be asked each time. Terms never fall along a log: if two applied entries
 * have the same term, so has everything between them.
 */
import type { LogPosition } from '../../../lib/contract/model.ts';
import type { Engine } from '../../engine/types.ts';

interface TermRange {
  readonly term: number;
  /** Lowest index that is known to have the term. */
  readonly from: number;
  /** Highest index that is known to have the term. */
  readonly to: number;
}

export class TermCache {
  readonly #engine: Engine;
  /** Entries of the newest term seen in each group. Applied entries never change, so this stays true. */
  readonly #ranges = new Map<string, TermRange>();

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  /** Learns from the applied position that a read returned. */
  learn(group: string, applied: LogPosition): void {
    if (applied.index > 0) this.#widen(group, applied.term, applied.index);
  }

  /** Term of the entry at `index`; the results are those of `Engine.termAt`. */
  termAt(group: string, index: number): number | 'below-floor' | 'not-applied' {
    const range = this.#ranges.get(group);
    if (range !== undefined && index >= range.from && index <= range.to) return range.term;
    const term = this.#engine.termAt(group, index);
    if (typeof term === 'number') this.#widen(group, term, index);
    return term;
  }

  /** Position of the last applied entry. */
  position(group: string): LogPosition {
    const index = this.#engine.view(group).appliedIndex;
    const term = index === 0 ? 0 : this.termAt(group, index);
    // If the state changed between the two look-ups, one query returns index and term of the same state.
    return typeof term === 'number' ? { term, index } : this.#engine.read(group, { type: 'keyById', id: '' }).applied;
  }

  #widen(group: string, term: number, index: number): void {
    const range = this.#ranges.get(group);
    if (range === undefined || term > range.term) this.#ranges.set(group, { term, from: index, to: index });
    else if (term === range.term && (index < range.from || index > range.to)) {
      this.#ranges.set(group, { term, from: Math.min(range.from, index), to: Math.max(range.to, index) });
    }
  }
}
