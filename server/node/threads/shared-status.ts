/**
 * Facts about each group in shared memory, written by the consensus thread. Every thread can read them without a message, so it costs one
 * atomic load to see whether a read can succeed yet.
 *
 * The applied index is stored after the state transaction has committed, so a thread that sees it can read that state.
 */
import type { ReplicaCondition } from '../../engine/types.ts';

const CONDITIONS: readonly ReplicaCondition[] = ['ok', 'forming', 'wiped-node', 'joining', 'removed', 'quarantined', 'stopping'];
const ROLES = ['leader', 'follower', 'candidate', 'learner', 'read-replica'] as const;
export type SharedStatusRole = (typeof ROLES)[number];

/** Offsets in a slot of fields that need 64 bits. */
const LONG = { term: 0, commit: 1, applied: 2, common: 3, contactAt: 4, behindSince: 5, stalledSince: 6 } as const;
/** Offsets in a slot of fields that fit in 32 bits, which are cheaper to read. */
const SHORT = { role: 0, condition: 1, leader: 2, generation: 3, level: 4, sequence: 5 } as const;

/** Maximum number of threads that can wait for applied indexes. */
export const CLIENTS_MAX = 8;
/** Maximum number of groups that one process can have had, removed ones included. */
export const GROUPS_MAX = 1024;
const LONGS_PER_SLOT = 16;
const SHORTS_PER_SLOT = 8;
/** First offset in a slot of the indexes that threads wait for, one per thread. */
const AWAITED_OFFSET = 8;
const NONE = -1n;

export interface SharedStatusRow {
  readonly term: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly commonIndex: number;
  readonly role: SharedStatusRole;
  readonly condition: ReplicaCondition;
  /** Position in the list of nodes that every thread has; null if no leader is known. */
  readonly leader: number | null;
  /** Monotonic time in milliseconds at which the leader was last heard from; null if it never was. */
  readonly contactAtMs: number | null;
  /** Monotonic time since which a committed entry has waited to be applied; null if none waits. */
  readonly behindSinceMs: number | null;
  /** Like `behindSinceMs`, but from when this replica learned of the commit, so an outage does not count. */
  readonly stalledSinceMs: number | null;
  readonly generation: number;
  readonly level: number;
}

/** The status of a node's groups, shared by all its threads. The consensus thread gives each group a slot. */
export class SharedStatus {
  readonly buffer: SharedArrayBuffer;
  readonly #longs: BigInt64Array;
  readonly #shorts: Int32Array;
  /** Last row written to each slot. Most fields stay the same, and comparing them is cheaper than storing them. */
  readonly #writtenRows = new Map<number, SharedStatusRow>();
  /** Last row read from each slot. It is valid while the slot's sequence number stays the same, which is odd during a write. */
  readonly #cachedRows: ({ readonly sequence: number; readonly row: SharedStatusRow } | undefined)[] = [];

  constructor(buffer: SharedArrayBuffer = new SharedArrayBuffer(GROUPS_MAX * (LONGS_PER_SLOT * 8 + SHORTS_PER_SLOT * 4))) {
    this.buffer = buffer;
    this.#longs = new BigInt64Array(buffer, 0, GROUPS_MAX * LONGS_PER_SLOT);
    this.#shorts = new Int32Array(buffer, GROUPS_MAX * LONGS_PER_SLOT * 8);
  }

  #long(slot: number, at: number): number {
    return Number(Atomics.load(this.#longs, slot * LONGS_PER_SLOT + at));
  }

  #short(slot: number, at: number): number {
    return Atomics.load(this.#shorts, slot * SHORTS_PER_SLOT + at);
  }

  #storeLong(slot: number, at: number, value: number | null): void {
    Atomics.store(this.#longs, slot * LONGS_PER_SLOT + at, value === null ? NONE : BigInt(Math.trunc(value)));
  }

  #storeShort(slot: number, at: number, value: number): void {
    Atomics.store(this.#shorts, slot * SHORTS_PER_SLOT + at, value);
  }

  applied(slot: number): number {
    return this.#long(slot, LONG.applied);
  }

  common(slot: number): number {
    return this.#long(slot, LONG.common);
  }

  condition(slot: number): ReplicaCondition {
    return CONDITIONS[this.#short(slot, SHORT.condition)] ?? 'joining';
  }

  level(slot: number): number {
    return this.#short(slot, SHORT.level);
  }

  generation(slot: number): number {
    return this.#short(slot, SHORT.generation);
  }

  /** It does not retry, so a row may mix two writes. Each field is one that was written. */
  read(slot: number): SharedStatusRow {
    const sequence = this.#short(slot, SHORT.sequence);
    const cached = this.#cachedRows[slot];
    if (cached?.sequence === sequence) return cached.row;
    const row = this.#load(slot);
    if (sequence % 2 === 0) this.#cachedRows[slot] = { sequence, row };
    return row;
  }

  #load(slot: number): SharedStatusRow {
    const [leader, contactAt] = [this.#short(slot, SHORT.leader), this.#long(slot, LONG.contactAt)];
    const behindSince = this.#long(slot, LONG.behindSince);
    const stalledSince = this.#long(slot, LONG.stalledSince);
    return {
      term: this.#long(slot, LONG.term),
      commitIndex: this.#long(slot, LONG.commit),
      appliedIndex: this.applied(slot),
      commonIndex: this.common(slot),
      role: ROLES[this.#short(slot, SHORT.role)] ?? 'follower',
      condition: this.condition(slot),
      leader: leader < 0 ? null : leader,
      contactAtMs: contactAt < 0 ? null : contactAt,
      behindSinceMs: behindSince < 0 ? null : behindSince,
      stalledSinceMs: stalledSince < 0 ? null : stalledSince,
      generation: this.generation(slot),
      level: this.level(slot),
    };
  }

  /** @returns whether the applied index has changed, so that threads may have to be woken */
  write(slot: number, row: SharedStatusRow): boolean {
    const last: Partial<SharedStatusRow> = this.#writtenRows.get(slot) ?? {};
    this.#writtenRows.set(slot, row);
    Atomics.add(this.#shorts, slot * SHORTS_PER_SLOT + SHORT.sequence, 1);
    if (last.term !== row.term) this.#storeLong(slot, LONG.term, row.term);
    if (last.commitIndex !== row.commitIndex) this.#storeLong(slot, LONG.commit, row.commitIndex);
    if (last.role !== row.role) this.#storeShort(slot, SHORT.role, ROLES.indexOf(row.role));
    if (last.condition !== row.condition) this.#storeShort(slot, SHORT.condition, CONDITIONS.indexOf(row.condition));
    if (last.leader !== row.leader) this.#storeShort(slot, SHORT.leader, row.leader ?? -1);
    if (last.contactAtMs !== row.contactAtMs) this.#storeLong(slot, LONG.contactAt, row.contactAtMs);
    if (last.behindSinceMs !== row.behindSinceMs) this.#storeLong(slot, LONG.behindSince, row.behindSinceMs);
    if (last.stalledSinceMs !== row.stalledSinceMs) this.#storeLong(slot, LONG.stalledSince, row.stalledSinceMs);
    if (last.generation !== row.generation) this.#storeShort(slot, SHORT.generation, row.generation);
    if (last.level !== row.level) this.#storeShort(slot, SHORT.level, row.level);
    // The common index is stored before the applied index, so a thread that sees the new applied index also sees this.
    if (last.commonIndex !== row.commonIndex) this.#storeLong(slot, LONG.common, row.commonIndex);
    const hasApplied = last.appliedIndex !== row.appliedIndex;
    if (hasApplied) this.#storeLong(slot, LONG.applied, row.appliedIndex);
    Atomics.add(this.#shorts, slot * SHORTS_PER_SLOT + SHORT.sequence, 1);
    return hasApplied;
  }

  /**
   * Asks to be woken when `index` is applied. The caller then reads `applied` once more, because the index may have been reached in
   * between.
   */
  wakeAt(slot: number, client: number, index: number | null): void {
    Atomics.store(this.#longs, slot * LONGS_PER_SLOT + AWAITED_OFFSET + client, index === null ? NONE : BigInt(index));
  }

  /** Whether any thread waits for an index of this group. */
  hasWaiters(slot: number): boolean {
    for (let client = 0; client < CLIENTS_MAX; client += 1)
      if (Atomics.load(this.#longs, slot * LONGS_PER_SLOT + AWAITED_OFFSET + client) > 0n) return true;
    return false;
  }

  /** Threads whose awaited index is applied. Each is returned once. To be called by the consensus thread after `write`. */
  takeWakes(slot: number): readonly number[] {
    const applied = Atomics.load(this.#longs, slot * LONGS_PER_SLOT + LONG.applied);
    const wakes: number[] = [];
    for (let client = 0; client < CLIENTS_MAX; client += 1) {
      const at = slot * LONGS_PER_SLOT + AWAITED_OFFSET + client;
      const awaited = Atomics.load(this.#longs, at);
      if (awaited > 0n && awaited <= applied && Atomics.compareExchange(this.#longs, at, awaited, NONE) === awaited) wakes.push(client);
    }
    return wakes;
  }
}

/** Monotonic time in milliseconds that all threads of this process share. */
export function processNowMs(): number {
  const [seconds, nanoseconds] = process.hrtime();
  return seconds * 1_000 + nanoseconds / 1e6;
}
