/**
 * Decides whether results of several groups are consistent. During a move there is a moment in which neither group owns the range, and
 * replicas that lag may both claim it. A result over several groups is complete only if exactly one side of every move owns its range.
 */
import type { MoveRecord } from './import.ts';

/** Records of moves in the states that one group's result was read from. */
export interface GroupMoves {
  readonly group: string;
  readonly records: readonly Pick<MoveRecord, 'move' | 'state'>[];
}

interface Sides {
  source: MoveRecord['state'] | null;
  target: MoveRecord['state'] | null;
}

const GIVEN_AWAY_STATES: ReadonlySet<MoveRecord['state']> = new Set(['fenced', 'released', 'forgotten']);

/**
 * Finds a move whose range is owned by both groups or by neither, in these states; null if all moves fit.
 *
 * @param partiesOf returns the two groups of a move, or null if the registry does not know it
 */
export function findInconsistentMove(
  parts: readonly GroupMoves[],
  partiesOf: (move: string) => { readonly from: string; readonly to: string } | null,
): string | null {
  const moves = new Map<string, Sides>();
  for (const { records } of parts) {
    for (const { move, state } of records) {
      const sides = moves.get(move) ?? { source: null, target: null };
      moves.set(move, sides);
      if (GIVEN_AWAY_STATES.has(state) || state === 'lifted') sides.source = state;
      else sides.target = state;
    }
  }
  const presentGroups = new Set(parts.map(({ group }) => group));
  for (const [move, { source, target }] of moves) {
    const [isGivenAway, isTakenOver] = [source !== null && GIVEN_AWAY_STATES.has(source), target === 'owned'];
    if (isGivenAway === isTakenOver) continue;
    const parties = partiesOf(move);
    // A removed group is absent. Other groups have its ranges now.
    if (parties !== null && !presentGroups.has(isGivenAway ? parties.to : parties.from)) continue;
    return move;
  }
  return null;
}
