import { assert, InvariantError } from '../../lib/kernel/assert.ts';
import type { Entry, EntryId, LogGap, RaftStorage, SnapshotMetadata } from './types.ts';
import { Unstable } from './unstable.ts';

/** Bytes of entries that are read at a time in search of configuration changes. */
const scanBytes = 1 << 20;

/**
 * The log as the core sees it: the part that storage has made durable, and the part that is on its way there.
 *
 *     firstIndex    applied    handedOut    commit                    lastIndex
 *     |-------------|----------|------------|-------------------------|
 *     |------------- durable (storage) ------------|---- unstable ----|
 *
 * Invariants: `applied <= handedOut <= min(commit, durableIndex)` and `commit <= lastIndex`.
 */
export class RaftLog {
  readonly #storage: RaftStorage;
  readonly #unstable: Unstable;
  #commit: number;
  #applied: number;
  #handedOut: number;

  /**
   * @param commit stored commit index; it may be behind `applied`, because it needs no fsync of its own
   * @param applied applied index of the state machine
   * @throws InvariantError if the stored log ends before a position that is known to be committed, or starts after it
   */
  constructor(storage: RaftStorage, commit: number, applied: number) {
    const lastIndex = storage.lastIndex();
    assert(applied <= lastIndex, () => `log regression: applied ${applied}, but the log ends at ${lastIndex}`);
    assert(commit <= lastIndex, () => `log regression: committed ${commit}, but the log ends at ${lastIndex}`);
    assert(applied >= storage.firstIndex() - 1, () => `log: starts at ${storage.firstIndex()}, but only ${applied} is applied`);
    this.#storage = storage;
    this.#unstable = new Unstable(lastIndex + 1);
    this.#commit = Math.max(commit, applied);
    this.#applied = applied;
    this.#handedOut = applied;
  }

  /** Highest index that this node knows to be committed. It never falls while the node runs. */
  get commit(): number {
    return this.#commit;
  }
  get applied(): number {
    return this.#applied;
  }
  /** Index up to which this log is durable on this node. */
  get durableIndex(): number {
    return this.#unstable.offset - 1;
  }
  /** Snapshot that has yet to be installed; null if there is none. */
  get pendingSnapshot(): SnapshotMetadata | null {
    return this.#unstable.snapshot;
  }

  firstIndex(): number {
    const snapshot = this.#unstable.snapshot;
    return snapshot === null ? this.#storage.firstIndex() : snapshot.index + 1;
  }
  lastIndex(): number {
    return this.#unstable.lastIndex;
  }
  lastTerm(): number {
    return this.#termOf(this.lastIndex());
  }

  /** Term at `index`. It is also known for the position just before `firstIndex`. */
  term(index: number): number | LogGap {
    if (index > this.lastIndex()) return 'unavailable';
    if (index >= this.#unstable.offset) return this.#unstable.at(index).term;
    const snapshot = this.#unstable.snapshot;
    if (snapshot !== null) return index === snapshot.index ? snapshot.term : 'compacted';
    return this.#storage.term(index);
  }

  matchTerm(id: EntryId): boolean {
    return this.term(id.index) === id.term;
  }

  /** Whether a log that ends with `last` is at least as complete as this one, by term and then by index (E1). */
  isUpToDate(last: EntryId): boolean {
    const lastTerm = this.lastTerm();
    return last.term > lastTerm || (last.term === lastTerm && last.index >= this.lastIndex());
  }

  /** Appends entries that this node proposes as leader. */
  append(entries: readonly Entry[]): void {
    const first = entries[0];
    if (first === undefined) return;
    assert(first.index === this.lastIndex() + 1, 'log: a leader only appends');
    this.#unstable.truncateAndAppend(entries);
  }

  /**
   * Appends the entries of a leader, which follow `prev`. Returns the last index up to which this log is known to equal the leader's, or
   * null if `prev` does not match. Entries are only removed in case of a conflict: those that are here already stay, with everything after
   * them (R4).
   *
   * @throws InvariantError if the leader contradicts a committed entry (R5)
   */
  maybeAppend(prev: EntryId, entries: readonly Entry[], leaderCommit: number): number | null {
    if (!this.matchTerm(prev)) return null;
    const lastNew = prev.index + entries.length;
    const fresh = entries.findIndex((entry) => !this.matchTerm(entry));
    const first = fresh < 0 ? undefined : entries[fresh];
    if (first !== undefined) {
      assert(first.index > this.#commit, () => `log: entry ${first.index} of term ${first.term} contradicts commit ${this.#commit}`);
      this.#unstable.truncateAndAppend(entries.slice(fresh));
    }
    // The message proves nothing about entries beyond `lastNew`, so they are not committed by it (R3).
    this.commitTo(Math.min(leaderCommit, lastNew));
    return lastNew;
  }

  /**
   * Last position at or below `index` whose term is at most `term`. It is the best guess for a match with a log that has `term` at `index`.
   * Whole terms are skipped, so that a match is found with at most one probe per term (R6). The term of a compacted position is returned as
   * 0, for unknown.
   */
  findConflictByTerm(index: number, term: number): EntryId {
    for (let at = index; at > 0; at -= 1) {
      const ours = this.term(at);
      if (typeof ours !== 'number') return { index: at, term: 0 };
      if (ours <= term) return { index: at, term: ours };
    }
    return { index: 0, term: 0 };
  }

  /** @throws InvariantError if `index` is beyond the log, because acknowledged entries are gone then */
  commitTo(index: number): void {
    if (index <= this.#commit) return;
    assert(index <= this.lastIndex(), () => `log regression: ${index} is committed, but the log ends at ${this.lastIndex()}`);
    this.#commit = index;
  }

  appliedTo(index: number): void {
    assert(index >= this.#applied, () => `log: applied ${index} after ${this.#applied}`);
    assert(index <= this.#commit, () => `log: applied ${index}, but only ${this.#commit} is committed`);
    this.#applied = index;
    this.#handedOut = Math.max(this.#handedOut, index);
  }

  /** Whether any committed configuration change is not applied yet (E11). */
  hasUnappliedConfChange(): boolean {
    for (let lo = this.#applied + 1; lo <= this.#commit;) {
      const page = this.#requireEntries(this.slice(lo, this.#commit + 1, scanBytes), lo);
      if (page.some((entry) => entry.type === 'conf-change')) return true;
      lo += page.length;
    }
    return false;
  }

  hasNextCommitted(): boolean {
    return this.#unstable.snapshot === null && this.#handedOut < this.#applicableIndex();
  }

  /**
   * The next committed entries for the state machine, at least one if there is any. Only durable ones are returned, or a checkpoint of the
   * state could survive a crash that the log did not.
   */
  takeNextCommitted(bytesMax: number): readonly Entry[] {
    if (!this.hasNextCommitted()) return [];
    const lo = this.#handedOut + 1;
    const entries = this.#requireEntries(this.slice(lo, this.#applicableIndex() + 1, bytesMax), lo);
    this.#handedOut += entries.length;
    return entries;
  }

  /** Entries from `lo` to the end: at least one, then as many as fit. Empty if `lo` is just after the end. */
  entriesFrom(lo: number, bytesMax: number): readonly Entry[] | LogGap {
    return this.slice(lo, this.lastIndex() + 1, bytesMax);
  }

  slice(lo: number, hi: number, bytesMax: number): readonly Entry[] | LogGap {
    assert(hi <= this.lastIndex() + 1, () => `log: slice to ${hi} reaches beyond ${this.lastIndex()}`);
    if (lo < this.firstIndex()) return 'compacted';
    if (lo >= hi) return [];
    const offset = this.#unstable.offset;
    if (lo >= offset) return limitSize(this.#unstable.slice(lo, hi), bytesMax);
    const stored = this.#storage.entries(lo, Math.min(hi, offset), bytesMax);
    if (typeof stored === 'string' || hi <= offset || stored.length < offset - lo) return stored;
    return limitSize([...stored, ...this.#unstable.slice(offset, hi)], bytesMax);
  }

  /** Replaces the whole log by a snapshot, whose entries are committed by definition. */
  restore(snapshot: SnapshotMetadata): void {
    assert(snapshot.index > this.#commit, 'log: a snapshot at or below commit would take back committed entries');
    this.#unstable.restore(snapshot);
    this.#commit = snapshot.index;
  }

  hasNextWrite(): boolean {
    return this.#unstable.hasNextEntries() || this.#unstable.nextSnapshot() !== null;
  }

  /** Entries and snapshot that have yet to be written. `writeStarted` records that they are on their way. */
  nextWrite(): { readonly entries: readonly Entry[]; readonly snapshot: SnapshotMetadata | null } {
    return { entries: this.#unstable.nextEntries(), snapshot: this.#unstable.nextSnapshot() };
  }

  writeStarted(number: number): void {
    this.#unstable.writeStarted(number);
  }

  /** Records that writes up to `number` are durable. An installed snapshot counts as applied. */
  writesDone(number: number): void {
    const installed = this.#unstable.writesDone(number);
    this.#applied = Math.max(this.#applied, installed);
    this.#handedOut = Math.max(this.#handedOut, installed);
  }

  #applicableIndex(): number {
    return Math.min(this.#commit, this.durableIndex);
  }

  #termOf(index: number): number {
    const term = this.term(index);
    if (typeof term === 'string') throw new InvariantError(`log: term of ${index} is ${term}`);
    return term;
  }

  #requireEntries(entries: readonly Entry[] | LogGap, lo: number): readonly Entry[] {
    if (typeof entries === 'string') throw new InvariantError(`log: entry ${lo} is needed, but ${entries}`);
    assert(entries.length > 0, () => `log: storage has nothing at ${lo}`);
    return entries;
  }
}

/** Total size of the entries' data. */
export function dataBytes(entries: readonly Entry[]): number {
  let bytes = 0;
  for (const entry of entries) bytes += entry.data.length;
  return bytes;
}

/** The longest part from the start of `entries` that fits, but at least one entry. */
function limitSize(entries: readonly Entry[], bytesMax: number): readonly Entry[] {
  let bytes = 0;
  for (const [i, entry] of entries.entries()) {
    bytes += entry.data.length;
    if (i > 0 && bytes > bytesMax) return entries.slice(0, i);
  }
  return entries;
}
