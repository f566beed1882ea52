/**
 * Drives one move as far as it goes. Nothing is remembered between two attempts: the logs of both groups and of `default` say how far the
 * move has come. Every step can be repeated, and two drivers can make the same step. What comes next depends on the groups' responses,
 * never on what was read before.
 *
 *     copy rows into `to` -> fence in `from` -> copy the rest -> own in `to` -> flip in the registry -> release in `from`
 *     void in `to` -> lift the fence in `from` -> void in the registry -> drop in `to`
 */
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import type { MoveCursor, MoveRecord } from '../../shards/import.ts';
import type { RegistryMove } from '../../shards/registry.ts';
import type { QueryResult, CommandBody, CommandResult } from '../../state/types.ts';
import type { GroupClient } from '../../jobs/group-client.ts';

/** Maximum bytes of rows in one command, unless a single row is larger. */
const CHUNK_BYTES = 900 * 1024;
/** Maximum number of rows that one release drops. */
const RELEASE_ROWS = 500;
/** Maximum number of rows in a pass after which the range can be fenced: so few are left that copying them behind the fence is quick. */
const FENCE_ROWS_MAX = 200;
/** Maximum number of passes before the range is fenced anyway. Under a steady load, few rows might never be left. */
const PASSES_MAX = 20;
/** How long a move waits for an unreachable receiving group before it is aborted, if its range is not fenced yet. */
const UNREACHABLE_TIMEOUT_MS = 30_000;
/** Longest time that a stuck move may keep a range fenced. */
const FENCE_TIMEOUT_MS = 5_000;

/** Progress of a move, for logs and metrics. */
export interface MoveProgress {
  readonly move: string;
  readonly step: 'copying' | 'fenced' | 'flipping' | 'releasing' | 'undoing' | 'done' | 'undone';
  readonly rows: number;
  readonly bytes: number;
  /** How long the range has been fenced, or was until the move ended; null before the fence. */
  readonly fencedMs: number | null;
}

/** Times at which one driver has seen a move make progress. The logs do not have them. */
export interface MoveTimers {
  /** Time at which the receiving group was last reached. */
  reachedMs: number;
  fencedAtMs: number | null;
}

export type MoveOutcome = 'done' | 'undone' | 'waiting';

class Unreached extends Error {}

/** One attempt at a move. */
export class MoveAttempt {
  readonly #groupClient: GroupClient;
  readonly #move: RegistryMove;
  readonly #timers: MoveTimers;
  readonly #onProgress: (progress: MoveProgress) => void;
  #targetRecord: MoveRecord | null = null;

  constructor(groupClient: GroupClient, move: RegistryMove, timers: MoveTimers, onProgress: (progress: MoveProgress) => void) {
    this.#groupClient = groupClient;
    this.#move = move;
    this.#timers = timers;
    this.#onProgress = onProgress;
  }

  /** @returns `done` or `undone` when the move is over; `waiting` if a group could not be reached, and the call has to be repeated later */
  async advance(): Promise<MoveOutcome> {
    try {
      return await this.#advance();
    } catch (error) {
      if (!(error instanceof Unreached)) throw error;
      return 'waiting';
    }
  }

  async #advance(): Promise<MoveOutcome> {
    const { id, to, abort } = this.#move;
    this.#targetRecord = (await this.#groupClient.read(to, { type: 'move', move: id }, 0))?.data ?? null;
    if (this.#targetRecord?.state === 'owned') return this.#flip(this.#targetRecord);
    if (this.#isVoided()) return this.#undo();
    if (abort) return this.#abort();
    try {
      return await this.#copyAndOwn();
    } catch (error) {
      if (error instanceof Unreached && this.#hasTimedOut()) return this.#abort();
      throw error;
    }
  }

  #isVoided(): boolean {
    return this.#targetRecord?.state === 'voided' || this.#targetRecord?.state === 'dropped';
  }

  #hasTimedOut(): boolean {
    const { reachedMs, fencedAtMs } = this.#timers;
    const nowMs = this.#groupClient.monotonicMs();
    return fencedAtMs === null ? nowMs - reachedMs > UNREACHABLE_TIMEOUT_MS : nowMs - fencedAtMs > FENCE_TIMEOUT_MS;
  }

  async #copyAndOwn(): Promise<MoveOutcome> {
    for (let pass = 1; ; pass += 1) {
      const page = await this.#copyPage(0);
      if (page === 'lost') return this.#abort();
      if (this.#isDecided()) return this.#flipOrUndo();
      if (await this.#isAbortRequested()) return this.#abort();
      if (page.done && (page.rows <= FENCE_ROWS_MAX || pass >= PASSES_MAX)) break;
      if (!this.#groupClient.leads()) throw new Unreached();
    }
    const fence = await this.#proposeRange(this.#move.from, { type: 'fence-range', move: this.#move.id, range: this.#move.range });
    // A lifted fence means that the move was aborted before its range was fenced.
    if (fence?.state === 'lifted') return this.#abort();
    if (fence?.state !== 'fenced') throw new Unreached();
    this.#timers.fencedAtMs ??= this.#groupClient.monotonicMs();
    this.#reportStep('fenced');
    for (;;) {
      const page = await this.#copyPage(fence.index);
      if (page === 'lost') return this.#abort();
      if (this.#isDecided()) return this.#flipOrUndo();
      if (!page.done) continue;
      this.#targetRecord = await this.#proposeRange(this.#move.to, {
        type: 'own-range',
        move: this.#move.id,
        cursor: page.cursor,
        fromFinalIndex: fence.index,
        guard: fence.guard ?? 0,
        restricts: fence.restricts,
      });
      // Another driver may have copied more rows meanwhile, so that the end of the range is still to come.
      if (this.#isDecided()) return this.#flipOrUndo();
      if (this.#hasTimedOut()) return this.#abort();
    }
  }

  /** Reads the registry again, because one attempt can last as long as the whole copy. */
  async #isAbortRequested(): Promise<boolean> {
    const registry = (await this.#groupClient.read(DEFAULT_GROUP, { type: 'registry' }, 0))?.data;
    return registry?.moves.some(({ id, abort }) => id === this.#move.id && abort) ?? false;
  }

  /** Whether the receiving group has decided the move. */
  #isDecided(): boolean {
    return this.#targetRecord?.state === 'owned' || this.#isVoided();
  }

  #flipOrUndo(): Promise<MoveOutcome> {
    return this.#targetRecord?.state === 'owned' ? this.#flip(this.#targetRecord) : this.#undo();
  }

  /** Copies the next rows, from a state of `from` that has applied `index`. */
  async #copyPage(index: number): Promise<{ readonly done: boolean; readonly rows: number; readonly cursor: MoveCursor } | 'lost'> {
    const { id: move, to, range } = this.#move;
    const before = this.#targetRecord?.cursor ?? null;
    const { rows, cursor: after, done, lost } = await this.#readPage(before, index);
    if (lost) return 'lost';
    const isNew = before === null || rows.length > 0 || JSON.stringify(before) !== JSON.stringify(after);
    if (!isNew) {
      // This replica is behind what was copied already.
      if (!done) throw new Unreached();
      return { done, rows: 0, cursor: after };
    }
    const record = await this.#proposeRange(to, { type: 'import-rows', move, range, before, after, rows });
    this.#timers.reachedMs = this.#groupClient.monotonicMs();
    // The group is still dropping rows of an earlier move.
    if (record === null) throw new Unreached();
    this.#targetRecord = record;
    if (record.state === 'importing' && JSON.stringify(record.cursor) === JSON.stringify(before)) throw new Unreached();
    this.#reportStep(index === 0 ? 'copying' : 'fenced');
    // Another driver may have copied a different page first.
    const isImported = JSON.stringify(record.cursor) === JSON.stringify(after);
    return { done: done && isImported, rows: rows.length, cursor: after };
  }

  /** Reads the next rows of the range. Rows of other ranges in between are skipped without a command. */
  async #readPage(before: MoveCursor | null, index: number): Promise<QueryResult<'rangeRows'>> {
    const { from, range } = this.#move;
    for (let cursor = before; ;) {
      const page = await this.#groupClient.read(from, { type: 'rangeRows', range, cursor, bytesMax: CHUNK_BYTES }, index);
      if (page === null || page.applied.index < index) throw new Unreached();
      const { rows, done, lost, cursor: after } = page.data;
      if (rows.length > 0 || done || lost || JSON.stringify(after) === JSON.stringify(cursor)) return page.data;
      if (!this.#groupClient.leads()) throw new Unreached();
      cursor = after;
    }
  }

  async #flip(ownedRecord: MoveRecord): Promise<MoveOutcome> {
    this.#reportStep('flipping');
    const { id: move, from } = this.#move;
    const { fromFinalIndex } = ownedRecord;
    if (fromFinalIndex === null) throw new TypeError(`the group that took ${move} does not know its last index before`);
    const flipped = await this.#propose(DEFAULT_GROUP, { type: 'flip-move', move, fromFinalIndex, toStartIndex: ownedRecord.index });
    if (flipped.kind !== 'registry') throw new TypeError(`the move ${move} was done, and cannot be noted: ${JSON.stringify(flipped)}`);
    this.#reportStep('releasing');
    await this.release(from);
    this.#reportStep('done');
    return 'done';
  }

  /**
   * Aborts the move by a command to the receiving group. If that group does not respond, a range that was never fenced can stay where it
   * is.
   */
  async #abort(): Promise<MoveOutcome> {
    this.#reportStep('undoing');
    const { id: move, from, to, range } = this.#move;
    try {
      this.#targetRecord = await this.#proposeRange(to, { type: 'void-range', move, range });
    } catch (error) {
      if (!(error instanceof Unreached)) throw error;
      const lifted = await this.#proposeRange(from, { type: 'lift-fence', move, range, unfenced: true });
      // The range is fenced, so only the receiving group's log can tell who owns it.
      if (lifted?.state !== 'lifted') throw error;
      await this.#propose(DEFAULT_GROUP, { type: 'void-move', move });
      this.#reportStep('undone');
      return 'undone';
    }
    return this.#flipOrUndo();
  }

  async #undo(): Promise<MoveOutcome> {
    this.#reportStep('undoing');
    const { id: move, from, to, range } = this.#move;
    const lifted = await this.#proposeRange(from, { type: 'lift-fence', move, range, unfenced: false });
    if (lifted?.state !== 'lifted') throw new TypeError(`the move ${move} was not made, and its range cannot be given back`);
    await this.#propose(DEFAULT_GROUP, { type: 'void-move', move });
    await this.release(to);
    this.#reportStep('undone');
    return 'undone';
  }

  /** Has a group drop the rows of the move that it no longer keeps, because the range was given away or the move was voided. */
  async release(group: string): Promise<void> {
    await releaseAll(this.#groupClient, group, this.#move.id);
  }

  async #propose(group: string, body: CommandBody): Promise<CommandResult> {
    return proposeOrThrow(this.#groupClient, group, body);
  }

  async #proposeRange(group: string, body: CommandBody): Promise<MoveRecord | null> {
    const result = await this.#propose(group, body);
    if (result.kind !== 'range') throw new TypeError(`a step of a move was answered with ${result.kind}`);
    return result.record;
  }

  #reportStep(step: MoveProgress['step']): void {
    const { fencedAtMs } = this.#timers;
    this.#onProgress({
      move: this.#move.id,
      step,
      rows: this.#targetRecord?.rows ?? 0,
      bytes: this.#targetRecord?.bytes ?? 0,
      fencedMs: fencedAtMs === null ? null : Math.round(this.#groupClient.monotonicMs() - fencedAtMs),
    });
  }
}

/** Proposes a command and returns its result. If the outcome is unknown, the same command can be proposed again. */
async function proposeOrThrow(groupClient: GroupClient, group: string, body: CommandBody): Promise<CommandResult> {
  const outcome = await groupClient.propose(group, body);
  if (outcome.kind !== 'applied' || outcome.applied.result === null) throw new Unreached();
  return outcome.applied.result;
}

/** Drops all rows of a move in one group. */
async function releaseAll(groupClient: GroupClient, group: string, move: string): Promise<void> {
  for (;;) {
    const result = await proposeOrThrow(groupClient, group, { type: 'release-range', move, rowsMax: RELEASE_ROWS });
    if (result.kind !== 'range' || !result.more) return;
  }
}

/**
 * Cleans up in a group after finished moves: a driver may have crashed between their last steps, or the group was not reached then.
 *
 * @returns whether nothing is left to clean up
 */
export async function cleanUpGroup(groupClient: GroupClient, group: string): Promise<boolean> {
  try {
    const records = (await groupClient.readLatest(group, { type: 'moves' }))?.data ?? null;
    if (records === null) return false;
    const openRecords = records.filter(({ state }) => state === 'fenced' || state === 'voided' || state === 'importing');
    if (openRecords.length === 0) return true;
    // The registry is read after the records, so it knows every move that they mention.
    const registry = (await groupClient.readLatest(DEFAULT_GROUP, { type: 'registry' }))?.data ?? null;
    if (registry === null) return false;
    for (const { move, state } of openRecords) {
      if (registry.moves.some(({ id, phase }) => id === move && phase === 'announced')) continue;
      const isDone = registry.ledger.some((row) => row.move === move);
      if (state === 'importing') await proposeOrThrow(groupClient, group, { type: 'void-range', move, range: [] });
      if (state === 'fenced' && !isDone) await proposeOrThrow(groupClient, group, { type: 'lift-fence', move, range: [], unfenced: false });
      else await releaseAll(groupClient, group, move);
    }
    return true;
  } catch (error) {
    if (error instanceof Unreached) return false;
    throw error;
  }
}
