/** The holds that a coordinator knows: those in the replicated state, and those on their way there. Pure. */
import type { MonotonicMs } from '../../../clock/clock.ts';
import type { Hold, HoldRow } from '../../../state/types.ts';
import type { SwitchRequest } from './messages.ts';

/** Maximum number of holds that one API key or workload can cause. */
const PER_CALLER_MAX = 1000;

export type NewHold = Omit<Hold, 'changedMs'>;

export interface KnownHold {
  readonly hold: NewHold;
  /** Null until it is in the replicated state. It is enforced from the start. */
  stored: HoldRow | null;
  /** The keys that the failed switch has changed; empty if they are unknown, as to a new coordinator. */
  readonly keys: readonly string[];
  /** When an instance was last held back by it, or else when it became known. */
  usedMs: number;
  /** When a candidate, or the return from one, last kept an instance from requesting its values. A new coordinator has to assume that. */
  coveredMs: number | null;
  /** `recovered`: its values have worked after all. `replaced`: other values have. `outdated`: a write has changed them. */
  outcome: 'recovered' | 'replaced' | 'outdated' | null;
}

const keyOf = (namespace: string, { service, values }: Pick<Hold, 'service' | 'values'>): string => `${namespace}\n${values}\n${service}`;

export class Holds {
  readonly #holdsByKey = new Map<string, KnownHold>();

  get all(): readonly KnownHold[] {
    return [...this.#holdsByKey.values()];
  }

  /** The holds on any of the digests, for the service and namespaces of a switch. */
  of({ service, claims }: SwitchRequest, digests: readonly string[]): readonly KnownHold[] {
    if (this.#holdsByKey.size === 0) return [];
    return claims.flatMap(({ namespace }) =>
      digests.flatMap((values) => this.#holdsByKey.get(keyOf(namespace, { service, values })) ?? []),
    );
  }

  add(hold: NewHold, keys: readonly string[], nowMs: MonotonicMs): void {
    const key = keyOf(hold.namespace, hold);
    if (this.#holdsByKey.has(key) || this.all.filter((one) => one.hold.callerId === hold.callerId).length >= PER_CALLER_MAX) return;
    this.#holdsByKey.set(key, { hold, keys, stored: null, usedMs: nowMs, coveredMs: null, outcome: null });
  }

  /** Takes over the replicated holds. @returns whether any has begun or ended */
  sync(rows: readonly HoldRow[], nowMs: MonotonicMs): boolean {
    const stored = new Map(rows.map((row) => [keyOf(row.namespace, row), row]));
    const ended = [...this.#holdsByKey].filter(([key, known]) => known.stored !== null && !stored.has(key));
    for (const [key] of ended) this.#holdsByKey.delete(key);
    const before = this.#holdsByKey.size;
    for (const [key, row] of stored)
      this.#holdsByKey.set(key, {
        keys: [],
        usedMs: nowMs,
        coveredMs: nowMs,
        outcome: null,
        ...this.#holdsByKey.get(key),
        hold: row,
        stored: row,
      });
    return ended.length > 0 || this.#holdsByKey.size > before;
  }

  /** Notes that an instance switches to a candidate or from one, which may have overridden held values. */
  markCovered({ service, claims }: SwitchRequest, nowMs: MonotonicMs): void {
    for (const known of this.#holdsByKey.values()) {
      const { hold } = known;
      const kind = hold.service === service ? claims.find(({ namespace }) => namespace === hold.namespace)?.kind : undefined;
      if (kind === 'candidate' || (kind === 'rollback' && known.coveredMs !== null)) known.coveredMs = nowMs;
    }
  }

  /** Notes that an instance is healthy with its new values. */
  recordHealthy({ instance, service, values, claims }: SwitchRequest): void {
    // A consumer's candidate may only override the held values of its source.
    const hasCandidate = claims.some(({ kind }) => kind === 'candidate');
    for (const known of this.#holdsByKey.values()) {
      const { hold } = known;
      const claim = hold.service === service ? claims.find(({ namespace }) => namespace === hold.namespace) : undefined;
      if (claim === undefined) continue;
      // Only the switch that has failed can take that back. A return from a candidate starts anew, and passes until the failure shows again.
      const canRecover = hold.kind === 'rollback' || (hold.instance === instance && claim.kind === 'write');
      if (hold.values === values && canRecover) known.outcome = 'recovered';
      else if (hold.values !== values && claim.kind === 'write' && !hasCandidate) known.outcome ??= 'replaced';
    }
  }
}
