/**
 * Recent past of a replica, for the console: changes of role and configuration, and the times at which the last entries were received,
 * durable, committed and applied. It is bounded and exists in memory only, and no decision depends on it. Times are taken once per turn of
 * the host, which is when a step becomes visible to others.
 */
import type { EntrySteps, JournalEvent, ReplicaJournal } from '../../../lib/contract/schemas/journal.ts';
import type { PeerId, Status } from '../../raft/types.ts';
import { nameOfPeer } from '../../node/peer-name.ts';
import type { Runtime } from '../../node/runtime.ts';

const EVENTS_MAX = 200;
/** Number of entries that are remembered. They take 96 KiB per group. */
export const ENTRIES_MAX = 2048;

/** Steps of an entry, in the order of their columns. */
const STEPS = ['received', 'durable', 'committed', 'applied'] as const;
const COLUMNS = 2 + STEPS.length;
const [INDEX, TERM, RECEIVED, DURABLE, COMMITTED, APPLIED] = [0, 1, 2, 3, 4, 5] as const;
/** Time of a step that has not happened. The clock counts from the start of the machine, so no step has this time. */
const NEVER = 0;

type StoredEvent = Omit<JournalEvent, 'ageMs'> & { readonly atMs: number };

/** Role, term and leader of a replica, as its core reports them. */
export type RaftSummary = Pick<Status, 'role' | 'term' | 'leader' | 'commit' | 'confState'>;

export class Journal {
  readonly #node: string;
  readonly #group: string;
  readonly #runtime: Pick<Runtime, 'monotonicMs' | 'wallMs'>;
  readonly #events: StoredEvent[] = [];
  /** Times of the steps. Row `index % ENTRIES_MAX` belongs to the index in its first column. */
  readonly #rows = new Float64Array(ENTRIES_MAX * COLUMNS);
  /** Writes under way: their numbers, and the last index of each. */
  #pendingWrites: { readonly number: number; readonly lastIndex: number }[] = [];
  #lastIndex = 0;
  #durableTo = 0;
  #committedTo = 0;
  #appliedTo = 0;

  constructor(node: string, group: string, runtime: Pick<Runtime, 'monotonicMs' | 'wallMs'>) {
    this.#node = node;
    this.#group = group;
    this.#runtime = runtime;
  }

  /** Records an event, unless it equals the last one. */
  note(kind: JournalEvent['kind'], raft: RaftSummary, appliedIndex: number): void {
    const { confState } = raft;
    const event: StoredEvent = {
      kind,
      at: new Date(this.#runtime.wallMs()).toISOString(),
      atMs: this.#runtime.monotonicMs(),
      // A pre-candidate is shown as a follower, because it has not started an election.
      role: raft.role === 'pre-candidate' ? 'follower' : raft.role,
      term: raft.term,
      leader: raft.leader === null ? null : nameOfPeer(raft.leader),
      index: appliedIndex,
      voters: names(confState.voters),
      learners: names(confState.learners),
    };
    const last = this.#events.at(-1);
    if (kind === 'role' && last !== undefined) {
      if (last.role === event.role && last.leader === event.leader && last.term === event.term) return;
      // The role is the same, but the replica follows another leader.
      this.#push(last.role === event.role && last.leader !== event.leader ? { ...event, kind: 'leader' } : event);
      return;
    }
    const unchanged = String(last?.voters) === String(event.voters) && String(last?.learners) === String(event.learners);
    if (kind !== 'configuration' || !unchanged) this.#push(event);
  }

  #push(event: StoredEvent): void {
    this.#events.push(event);
    if (this.#events.length > EVENTS_MAX) this.#events.shift();
  }

  /** Records entries that are being written, in place of those of an older term at the same indexes. */
  recordReceived(number: number, entries: readonly { readonly index: number; readonly term: number }[]): void {
    const now = this.#runtime.monotonicMs();
    for (const { index, term } of entries) {
      const row = (index % ENTRIES_MAX) * COLUMNS;
      this.#rows.fill(NEVER, row, row + COLUMNS);
      this.#rows[row + INDEX] = index;
      this.#rows[row + TERM] = term;
      this.#rows[row + RECEIVED] = now;
    }
    const [first, last] = [entries[0], entries.at(-1)];
    if (first === undefined || last === undefined) return;
    this.#durableTo = Math.min(this.#durableTo, first.index - 1);
    this.#lastIndex = last.index;
    this.#pendingWrites.push({ number, lastIndex: last.index });
  }

  /** Records that all writes up to `number` are on disk. */
  recordDurable(number: number): void {
    let to = -1;
    this.#pendingWrites = this.#pendingWrites.filter((write) => {
      if (write.number > number) return true;
      to = write.lastIndex;
      return false;
    });
    if (to > this.#durableTo) this.#durableTo = this.#stamp(DURABLE, this.#durableTo, Math.min(to, this.#lastIndex));
  }

  /** Records the time of newly committed and applied entries. Called once per turn. */
  recordProgress(committed: number, applied: number): void {
    if (committed > this.#committedTo) this.#committedTo = this.#stamp(COMMITTED, this.#committedTo, committed);
    if (applied > this.#appliedTo) this.#appliedTo = this.#stamp(APPLIED, this.#appliedTo, applied);
  }

  #stamp(column: number, after: number, to: number): number {
    const now = this.#runtime.monotonicMs();
    for (let index = Math.max(after + 1, to - ENTRIES_MAX + 1); index <= to; index += 1) {
      const row = (index % ENTRIES_MAX) * COLUMNS;
      if (this.#rows[row + INDEX] === index && this.#rows[row + column] === NEVER) this.#rows[row + column] = now;
    }
    return to;
  }

  /** @param index entry whose steps are wanted; null for none */
  report(index: number | null): ReplicaJournal {
    const now = this.#runtime.monotonicMs();
    return {
      node: this.#node,
      group: this.#group,
      events: this.#events.map(({ atMs, ...event }) => ({ ...event, ageMs: now - atMs })),
      entry: index === null ? null : this.#steps(index, now),
    };
  }

  #steps(index: number, now: number): EntrySteps | null {
    const row = this.#rows.subarray((index % ENTRIES_MAX) * COLUMNS, (index % ENTRIES_MAX) * COLUMNS + COLUMNS);
    if (index === 0 || row[INDEX] !== index) return null;
    const ago = (column: number): number | null => {
      const at = row[column] ?? NEVER;
      return at === NEVER ? null : Math.max(0, now - at);
    };
    return {
      index,
      term: row[TERM] ?? 0,
      receivedAgoMs: ago(RECEIVED),
      durableAgoMs: ago(DURABLE),
      committedAgoMs: ago(COMMITTED),
      appliedAgoMs: ago(APPLIED),
    };
  }
}

function names(peers: readonly PeerId[]): string[] {
  return peers.map((peer) => nameOfPeer(peer));
}
