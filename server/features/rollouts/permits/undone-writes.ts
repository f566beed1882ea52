/**
 * The paced writes that have stopped at a failing instance, in namespaces where an undo rolls out. The undo repairs that instance first.
 * Its slot must not go to the write, which stays published until the last stage, and would take down one instance after the other.
 */
import type { MonotonicMs } from '../../../clock/clock.ts';
import type { Pool, Slot, Ticket } from './ticket.ts';

/** The driver renews the lease at each observation of the undo. */
const LEASE_MS = 10_000;

export class UndoneWrites {
  /** By namespace. `stopped` has the digests of the values, by pool. */
  readonly #undos = new Map<string, { endMs: number; readonly stopped: Map<Pool, Set<string>> }>();

  /** @param failing the pools of the namespace that have a failing instance */
  note(namespace: string, failing: readonly Pool[], nowMs: MonotonicMs): void {
    const stopped = this.#undos.get(namespace)?.stopped ?? new Map<Pool, Set<string>>();
    for (const pool of failing)
      stopped.set(pool, new Set([...(stopped.get(pool) ?? []), ...[...pool.queue].map(({ request }) => request.values)]));
    this.#undos.set(namespace, { endMs: nowMs + LEASE_MS, stopped });
  }

  delays({ request }: Ticket, { pool, claim }: Slot): boolean {
    return claim.kind === 'write' && this.#undos.get(pool.namespace)?.stopped.get(pool)?.has(request.values) === true;
  }

  /** @returns the pools whose writes may go on */
  expire(nowMs: MonotonicMs): readonly Pool[] {
    const ended = [...this.#undos].filter(([, { endMs }]) => endMs <= nowMs);
    for (const [namespace] of ended) this.#undos.delete(namespace);
    return ended.flatMap(([, { stopped }]) => [...stopped.keys()]);
  }
}
