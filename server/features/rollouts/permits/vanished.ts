/**
 * The instances that are gone without a clean shutdown, such as a container that was killed together with its `run`. Each counts against
 * `maxUnavailable` until a new instance works, or the plan's `timeout` has passed. Pure.
 */
import { withoutPid } from './messages.ts';
import { type Pool, type Slot, type Ticket, poolKey } from './ticket.ts';

/** The longest `timeout` of a plan. */
const REMEMBERED_MS = 3_600_000;
/** Maximum number of starts and of vanished processes that are remembered, each. */
const PER_POOL_MAX = 10_000;
/** A census names a process for 5 minutes, so earlier starts replace none that is yet to be found. */
const STARTS_MS = 300_000;

/** A process whose streams have ended `agoMs` ago. */
export interface Disappearance {
  readonly process: string;
  readonly name: string;
  readonly service: string;
  readonly agoMs: number;
}

interface Gone {
  readonly process: string;
  readonly name: string;
  readonly atMs: number;
  /** Whether an open stream does not bring it back. That of a host which has lost power seems open for a while. */
  readonly isSilent: boolean;
  isReplaced: boolean;
}

interface Start {
  readonly process: string;
  readonly name: string;
  readonly atMs: number;
}

interface Turnover {
  readonly namespace: string;
  readonly gone: Map<string, Gone>;
  /** Instances that have begun to work, and have replaced none yet. The oldest first. */
  starts: Start[];
}

export class Vanished {
  readonly #byPool = new Map<string, Turnover>();
  readonly #sinceMs: number;

  /** @param sinceMs what has vanished before is ignored, because only an earlier coordinator has seen its replacement */
  constructor(sinceMs: number) {
    this.#sinceMs = sinceMs;
  }

  has({ key }: Pool): boolean {
    return (this.#byPool.get(key)?.gone.size ?? 0) > 0;
  }

  /**
   * Those that count against the limit of a ticket, and are not among the pool's unavailable ones. The successive processes of an instance
   * count once. A candidate is left to its rollout. A rollback ignores what has vanished before, because the candidate may have killed it.
   */
  counted(ticket: Ticket, { pool, claim }: Slot, nowMs: number): readonly Gone[] {
    const gone = this.#byPool.get(pool.key)?.gone;
    if (gone === undefined || gone.size === 0) return [];
    const isFor = (kind: Slot['claim']['kind']): boolean => ticket.slots.some((slot) => slot.claim.kind === kind);
    if (isFor('candidate')) return [];
    const sinceMs = Math.max(nowMs - claim.timeoutMs, isFor('rollback') ? ticket.sinceMs : -Infinity);
    const recent = [...gone.values()].filter(({ isReplaced, atMs }) => !isReplaced && atMs > sinceMs);
    const isCounted = ({ process }: Gone): boolean => pool.unavailable.has(process);
    const known = new Set(recent.filter(isCounted).map(({ name }) => withoutPid(name)));
    return [...new Map(recent.map((one) => [withoutPid(one.name), one]))].flatMap(([name, one]) => (known.has(name) ? [] : one));
  }

  /** Takes the census of a namespace. */
  sync(namespace: string, all: readonly Disappearance[], connected: ReadonlySet<string | undefined>, nowMs: number): void {
    for (const { process, name, service, agoMs } of all)
      if (nowMs - agoMs >= this.#sinceMs) this.#add(namespace, service, { process, name, atMs: nowMs - agoMs, isSilent: false });
    for (const turnover of this.#byPool.values()) {
      if (turnover.namespace !== namespace) continue;
      for (const { process, isSilent } of turnover.gone.values()) if (!isSilent && connected.has(process)) turnover.gone.delete(process);
    }
  }

  /** Takes a ticket whose permit has expired. */
  noteSilent({ request: { instance: process, name, service }, slots, lastSeenMs: atMs }: Ticket): void {
    for (const { pool } of slots) this.#add(pool.namespace, service, { process, name, atMs, isSilent: true });
  }

  /** Takes every request, which shows that its process is alive, and may show that it replaces another. @returns the pools with room */
  noteRequest({ request, slots, lastSeenMs: atMs }: Ticket): readonly Pool[] {
    const { instance: process, name, service, status, failure, healthyMs } = request;
    if (status === 'stopped' && failure !== undefined) {
      // Unless its program has crashed, somebody has stopped it on purpose. `exits.ts` counts it for a short time.
      if (failure.source !== 'program') for (const { pool } of slots) this.#excuse(pool, { process, name, atMs });
      return [];
    }
    const isStart = status === 'proven' && healthyMs === undefined;
    return slots.flatMap(({ pool }) => {
      const isBack = this.#byPool.get(pool.key)?.gone.delete(process) === true;
      const isReplacement = isStart && this.#noteStart(this.#turnoverOf(pool.namespace, service), { process, name, atMs });
      return isBack || isReplacement ? pool : [];
    });
  }

  expire(nowMs: number): void {
    for (const [key, turnover] of this.#byPool) {
      const { gone } = turnover;
      for (const { process, atMs } of gone.values()) if (nowMs - atMs >= REMEMBERED_MS) gone.delete(process);
      turnover.starts = turnover.starts.filter(({ atMs }) => nowMs - atMs < STARTS_MS);
      if (gone.size + turnover.starts.length === 0) this.#byPool.delete(key);
    }
  }

  #turnoverOf(namespace: string, service: string): Turnover {
    const key = poolKey(namespace, service);
    const turnover = this.#byPool.get(key) ?? { namespace, gone: new Map<string, Gone>(), starts: [] };
    this.#byPool.set(key, turnover);
    return turnover;
  }

  #excuse({ namespace, service }: Pool, one: Pick<Gone, 'process' | 'name' | 'atMs'>): void {
    const { gone } = this.#turnoverOf(namespace, service);
    if (gone.size < PER_POOL_MAX) gone.set(one.process, { ...one, isSilent: true, isReplaced: true });
  }

  /** The replacement may have started before the census has found the gap. */
  #add(namespace: string, service: string, one: Omit<Gone, 'isReplaced'>): void {
    const { gone, starts } = this.#turnoverOf(namespace, service);
    if (gone.has(one.process) || gone.size >= PER_POOL_MAX) return;
    const later = starts.filter(({ process, atMs }) => atMs > one.atMs && process !== one.process);
    const isSuccessor = ({ name }: Start): boolean => withoutPid(name) === withoutPid(one.name);
    const start = later.find(isSuccessor) ?? later[0];
    // A successor replaces all earlier processes of its instance.
    if (start !== undefined && !isSuccessor(start)) starts.splice(starts.indexOf(start), 1);
    gone.set(one.process, { ...one, isReplaced: start !== undefined });
  }

  /** A start replaces the earlier processes of its name, or else those of one other instance. @returns whether there were any */
  #noteStart({ gone, starts }: Turnover, start: Start): boolean {
    const open = [...gone.values()].filter(({ isReplaced }) => !isReplaced);
    const own = withoutPid(start.name);
    const name = open.some((one) => withoutPid(one.name) === own) ? own : withoutPid(open[0]?.name ?? own);
    for (const one of open) one.isReplaced = withoutPid(one.name) === name;
    if (name === own && starts.length < PER_POOL_MAX) starts.push(start);
    return open.length > 0;
  }
}
