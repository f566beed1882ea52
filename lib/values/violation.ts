import { partitionPoint } from '../kernel/partition-point.ts';

/** An error in a text, and its position. */
export interface ValueViolation {
  readonly detail: string;
  /** Line and column, counted from 1. */
  readonly line: number;
  readonly column: number;
  /** Position in UTF-16 units from the start. */
  readonly offset: number;
}

/** An error in a text whose line and column are not computed yet. */
export interface TextViolation {
  readonly offset: number;
  readonly detail: string;
}

export function isViolation(result: object | null): result is ValueViolation {
  return result !== null && 'detail' in result;
}

export function violationAt(text: string, at: number, detail: string): ValueViolation {
  const offset = Math.max(0, Math.min(at, text.length));
  let line = 1;
  let lineStart = 0;
  for (let found = text.indexOf('\n'); found !== -1 && found < offset; found = text.indexOf('\n', found + 1)) {
    line += 1;
    lineStart = found + 1;
  }
  return { detail, line, column: offset - lineStart + 1, offset };
}

/** Returns a function that gives the line of an offset, from 1, by binary search. */
export function lineFinder(text: string): (offset: number) => number {
  const ends = Array.from(text.matchAll(/\n/g), ({ index }) => index);
  return (offset) => partitionPoint(ends, (end) => end < offset) + 1;
}
