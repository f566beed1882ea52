/**
 * Computes the difference of two texts as a unified diff. `node-diff3` cannot replace this, because its time grows with the square of the
 * number of repeated lines, such as the braces of JSON.
 */

interface Step {
  readonly mark: ' ' | '-' | '+';
  readonly line: string;
}

const contextLines = 3;
/**
 * Most changed lines for which the exact difference is computed. Beyond that, the whole text is shown as replaced, because nobody reads
 * such a long diff.
 */
const editsMax = 4000;

/** Returns the unified diff of two texts without a file header; empty if they are equal. */
export function unifiedDiff(before: string, after: string): string {
  if (before === after) return '';
  const steps = diffLines(splitLines(before), splitLines(after));
  const lines: string[] = [];
  for (const [from, to] of hunks(steps)) {
    lines.push(
      header(steps, from, to),
      ...steps
        .slice(from, to)
        .map(({ mark, line }) => (line.endsWith('\n') ? `${mark}${line.slice(0, -1)}` : `${mark}${line}\n\\ No newline at end of file`)),
    );
  }
  return `${lines.join('\n')}\n`;
}

/** Splits a text into lines, which keep their line ends. */
function splitLines(text: string): readonly string[] {
  return text.match(/[^\n]*\n|[^\n]+$/g) ?? [];
}

function diffLines(before: readonly string[], after: readonly string[]): readonly Step[] {
  let start = 0;
  while (start < before.length && start < after.length && before[start] === after[start]) start++;
  let end = 0;
  while (end < before.length - start && end < after.length - start && before[before.length - 1 - end] === after[after.length - 1 - end])
    end++;
  const unchangedSteps = (lines: readonly string[]): readonly Step[] => lines.map((line) => ({ mark: ' ', line }));
  const middle = shortestEdit(before.slice(start, before.length - end), after.slice(start, after.length - end));
  return [...unchangedSteps(before.slice(0, start)), ...middle, ...unchangedSteps(before.slice(before.length - end))];
}

/**
 * Finds a shortest edit script with the greedy algorithm of Myers (1986), which stores the furthest points for each number of edits and
 * then goes back over them.
 */
function shortestEdit(a: readonly string[], b: readonly string[]): readonly Step[] {
  const furthest = new Map<number, number>([[1, 0]]);
  const trace: Map<number, number>[] = [];
  const bound = Math.min(a.length + b.length, editsMax);
  for (let edits = 0; edits <= bound; edits++) {
    trace.push(new Map(furthest));
    for (let diagonal = -edits; diagonal <= edits; diagonal += 2) {
      let x = goesDown(furthest, diagonal, edits) ? furthestX(furthest, diagonal + 1) : furthestX(furthest, diagonal - 1) + 1;
      while (x < a.length && x - diagonal < b.length && a[x] === b[x - diagonal]) x++;
      furthest.set(diagonal, x);
      if (x >= a.length && x - diagonal >= b.length) return walkBack(trace, a, b);
    }
  }
  return [...a.map((line): Step => ({ mark: '-', line })), ...b.map((line): Step => ({ mark: '+', line }))];
}

function goesDown(furthest: ReadonlyMap<number, number>, diagonal: number, edits: number): boolean {
  return diagonal === -edits || (diagonal !== edits && furthestX(furthest, diagonal - 1) < furthestX(furthest, diagonal + 1));
}

function furthestX(furthest: ReadonlyMap<number, number>, diagonal: number): number {
  return furthest.get(diagonal) ?? -1;
}

function walkBack(trace: readonly ReadonlyMap<number, number>[], a: readonly string[], b: readonly string[]): readonly Step[] {
  const steps: Step[] = [];
  let [x, y] = [a.length, b.length];
  for (let edits = trace.length - 1; edits >= 0; edits--) {
    const furthest = trace[edits] ?? new Map<number, number>();
    const diagonal = x - y;
    const previous = goesDown(furthest, diagonal, edits) ? diagonal + 1 : diagonal - 1;
    const fromX = Math.max(0, furthestX(furthest, previous));
    const fromY = fromX - previous;
    while (x > fromX && y > fromY) {
      steps.push({ mark: ' ', line: a[--x] ?? '' });
      y--;
    }
    if (edits === 0) break;
    if (x === fromX) steps.push({ mark: '+', line: b[--y] ?? '' });
    else steps.push({ mark: '-', line: a[--x] ?? '' });
  }
  return steps.toReversed();
}

/** Returns the ranges of changes with their context, as [from, to). */
function hunks(steps: readonly Step[]): readonly (readonly [number, number])[] {
  const ranges: [number, number][] = [];
  for (const [index, { mark }] of steps.entries()) {
    if (mark === ' ') continue;
    const [from, to] = [Math.max(0, index - contextLines), Math.min(steps.length, index + contextLines + 1)];
    const last = ranges.at(-1);
    if (last !== undefined && from <= last[1]) last[1] = to;
    else ranges.push([from, to]);
  }
  return ranges;
}

function header(steps: readonly Step[], from: number, to: number): string {
  const count = (stretch: readonly Step[], skippedMark: '-' | '+'): number => stretch.filter(({ mark }) => mark !== skippedMark).length;
  const range = (skippedMark: '-' | '+'): string => {
    const length = count(steps.slice(from, to), skippedMark);
    const start = count(steps.slice(0, from), skippedMark) + (length === 0 ? 0 : 1);
    return length === 1 ? `${start}` : `${start},${length}`;
  };
  return `@@ -${range('+')} +${range('-')} @@`;
}
