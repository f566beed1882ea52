/** Position in the log of one group. Positions are ordered by index, and terms never decrease along a log. */
export interface Position {
  readonly term: number;
  readonly index: number;
}

/** Whether `a` can come after `b` in one log. */
export function isLater(a: Position, b: Position): boolean {
  return a.index > b.index && a.term >= b.term;
}

export function isSame(a: Position, b: Position): boolean {
  return a.index === b.index && a.term === b.term;
}
