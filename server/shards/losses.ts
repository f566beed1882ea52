/**
 * Groups that a recovery has recreated empty, because the surviving disk had no copy: how their moves end, and which versions went with
 * their data.
 */
import { DEFAULT_GROUP, type Token, type TokenElement } from '../../lib/contract/token.ts';
import type { MoveRecord } from './import.ts';
import { mayOverlap } from './range.ts';
import type { GroupLoss, Registry, RegistryMove } from './registry.ts';
import type { LedgerRow, ShardRange } from './types.ts';

/** What a surviving group has recorded of a move. */
export interface SurvivingRecord extends Pick<MoveRecord, 'move' | 'state' | 'index' | 'fromFinalIndex'> {
  readonly group: string;
  /** Whether it has begun to drop the rows that it gave away. */
  readonly isDropping: boolean;
}

/** A record of a move that a recreated group begins with. */
export interface RecreatedRecord extends Pick<MoveRecord, 'move' | 'state' | 'index' | 'fromFinalIndex'> {
  readonly group: string;
  readonly range: ShardRange;
}

export interface UnsettledMove {
  readonly move: string;
  /** A side without which the move can be settled: the one that is behind, unless that is `default`. */
  readonly group: string;
}

export interface SettledMoves {
  /** The unfinished moves, with those that leave the ledger to be made again. */
  readonly moves: readonly RegistryMove[];
  readonly records: readonly RecreatedRecord[];
  /** Moves that can be neither finished nor repeated: their sides contradict each other or the registry, or later ones build on them. */
  readonly unsettled: readonly UnsettledMove[];
}

export interface Survivors {
  readonly lost: ReadonlySet<string>;
  /** Index at which the recreated groups begin. */
  readonly startIndex: number;
  readonly surviving: readonly SurvivingRecord[];
}

type Move = Pick<RegistryMove, 'id' | 'from' | 'to' | 'range'>;

/** Whether a surviving source group still has all rows of the move. */
function hasRows(source: SurvivingRecord | undefined): boolean {
  return source === undefined || source.state === 'lifted' || (source.state === 'fenced' && !source.isDropping);
}

function sourceRecord({ id: move, from: group, range }: Move, index: number): RecreatedRecord {
  return { group, move, range, state: 'forgotten', index, fromFinalIndex: null };
}

function targetRecord({ id: move, to: group, range }: Move, index: number, fromFinalIndex: number): RecreatedRecord {
  return { group, move, range, state: 'owned', index, fromFinalIndex };
}

/** Moves that a surviving group cannot take back, and that the registry has not heard of. */
function unknownMoves({ ledger, moves }: Registry, surviving: readonly SurvivingRecord[]): UnsettledMove[] {
  const knownMoveIds = new Set([...ledger.map(({ move }) => move), ...moves.map(({ id }) => id)]);
  const isFinal = ({ state, isDropping }: SurvivingRecord): boolean =>
    ['owned', 'released', 'forgotten'].includes(state) || (state === 'fenced' && isDropping);
  return surviving.flatMap((record) =>
    isFinal(record) && !knownMoveIds.has(record.move) ? { move: record.move, group: record.group } : [],
  );
}

/** Whether both sides of a move keep its range, or neither has its rows. A side that has ended is null. */
function sidesContradict(source: SurvivingRecord | undefined | null, target: SurvivingRecord | undefined | null): boolean {
  if (target === null || target?.state === 'owned') return source === undefined || source?.state === 'lifted';
  return source === null || !hasRows(source);
}

/**
 * Makes both sides of each move agree. The surviving side decides, even against the registry: rows that it has are kept,
 * and an incomplete copy is never served.
 */
export function settleMoves(registry: Registry, { lost, startIndex, surviving }: Survivors): SettledMoves {
  const byMove = new Map(surviving.map((record) => [`${record.group} ${record.move}`, record]));
  const recordOf = (group: string, move: string): SurvivingRecord | undefined => byMove.get(`${group} ${move}`);
  const survives = (id: string): boolean => !lost.has(id) && registry.groups.some((group) => group.id === id && group.state !== 'retired');
  const records: RecreatedRecord[] = [];
  const unsettled = unknownMoves(registry, surviving);
  const sideOf = (group: string, move: string): SurvivingRecord | undefined | null => (survives(group) ? recordOf(group, move) : null);
  const markUnsettled = ({ id, from, to }: Move): void => {
    const sides = survives(to) && recordOf(to, id)?.state !== 'owned' ? [to, from] : [from, to];
    unsettled.push({ move: id, group: sides.find((side) => side !== DEFAULT_GROUP && survives(side)) ?? DEFAULT_GROUP });
  };
  // `default` is never behind its own ledger. It lacks a fence only after a fork by 0.4.0 or older, which no choice here mends.
  const finished = registry.ledger.flatMap((row) =>
    row.from === DEFAULT_GROUP && !recordOf(row.from, row.move) ? [] : { ...row, id: row.move },
  );
  for (const move of [...finished, ...registry.moves])
    if (!lost.has(move.from) && !lost.has(move.to) && sidesContradict(sideOf(move.from, move.id), sideOf(move.to, move.id)))
      markUnsettled(move);
  const openMoves = [...registry.moves];
  for (const [at, row] of registry.ledger.entries()) {
    const { move: id, from, to, range, epoch } = row;
    const move = { id, from, to, range };
    const isUntaken = survives(to) && recordOf(to, id)?.state !== 'owned';
    const isUnreleased = lost.has(to) && survives(from) && hasRows(recordOf(from, id));
    const isLast = (): boolean => ![...registry.ledger.slice(at + 1), ...registry.moves].some((later) => mayOverlap(later.range, range));
    if ((isUntaken || isUnreleased) && isLast()) {
      openMoves.push({ ...move, epoch, phase: 'announced', abort: false });
      continue;
    }
    if (isUntaken || (isUnreleased && recordOf(from, id) === undefined)) markUnsettled(move);
    if (lost.has(from)) records.push(sourceRecord(move, row.fromFinalIndex));
    if (lost.has(to)) records.push(targetRecord(move, row.toStartIndex, row.fromFinalIndex));
  }
  const moves = openMoves.map((move): RegistryMove => {
    const { id, from, to, phase } = move;
    // The copy may be ahead of a source group without a fence, and would then skip the next writes.
    if (phase === 'announced' && recordOf(to, id)?.state === 'importing' && !recordOf(from, id)) return { ...move, abort: true };
    if (phase !== 'announced' || lost.has(from) === lost.has(to)) return move;
    const record = recordOf(lost.has(from) ? to : from, id);
    if (lost.has(from) && record?.state !== 'owned') return { ...move, abort: true };
    if (record !== undefined && lost.has(from)) records.push(sourceRecord(move, record.fromFinalIndex ?? 0));
    else if (record !== undefined && !hasRows(record)) records.push(targetRecord(move, startIndex - 1, record.index));
    return move;
  });
  return { moves, records, unsettled };
}

function predates({ group, history, index }: TokenElement, { lineages, forks }: GroupLoss): boolean {
  return history === null ? index <= BigInt(forks[group] ?? 0) : lineages.includes(history.slice(9));
}

/**
 * Finds an element of a token that may stand for a write which was lost with a group: one from before the loss, of that group or of one
 * from which the data had moved there. Any namespace may have moved there by routes that the survivor has missed, unless it is known to
 * have left after that version.
 *
 * @param rows moves of the data that is read, in order
 * @param isWholeGroup whether `rows` are all moves into one group, instead of those of one namespace
 */
export function findLostElement(
  token: Token,
  { groups }: Pick<Registry, 'groups'>,
  rows: readonly LedgerRow[],
  isWholeGroup: boolean,
): { readonly element: TokenElement; readonly group: string } | null {
  for (const element of token) {
    const losses = groups.find(({ id }) => id === element.group)?.losses ?? [];
    const hasLeft = ({ startIndex }: GroupLoss): boolean =>
      rows.some(
        ({ from, fromFinalIndex }) => from === element.group && fromFinalIndex < startIndex && element.index <= BigInt(fromFinalIndex),
      );
    if (losses.some((loss) => predates(element, loss) && !hasLeft(loss))) return { element, group: element.group };
  }
  for (const [at, { to, toStartIndex }] of rows.entries()) {
    for (const loss of groups.find(({ id }) => id === to)?.losses ?? []) {
      const { startIndex } = loss;
      const leftAt = isWholeGroup ? Infinity : (rows[at + 1]?.fromFinalIndex ?? Infinity);
      if (leftAt < startIndex) continue;
      const earlier = toStartIndex < startIndex ? rows.slice(0, at + 1).map(({ from }) => from) : [];
      const element = token.find((one) => (one.group === to || earlier.includes(one.group)) && predates(one, loss));
      if (element !== undefined) return { element, group: to };
    }
  }
  return null;
}
