import type { Generator } from '../load/generator.ts';
import type { Options } from '../options.ts';
import type { Processes } from '../processes.ts';

/** Everything that the parts of a run need. */
export interface Context {
  readonly processes: Processes;
  readonly generator: Generator;
  readonly options: Options;
  /** Root of this checkout. */
  readonly root: string;
  /** Reports progress on standard error. */
  readonly log: (text: string) => void;
}

/** An expectation for a measured figure, and whether it was met in this run. */
export interface Expectation {
  readonly part: string;
  readonly what: string;
  readonly measured: number;
  readonly met: boolean;
}

/** Returns the expectation that a figure is at least or at most `limit`; none if the figure was not measured. */
export function expectation(
  part: string,
  what: string,
  measured: number | undefined,
  bound: 'least' | 'most',
  limit: number,
): Expectation[] {
  if (measured === undefined || Number.isNaN(measured)) return [];
  return [{ part, what: `${what}, at ${bound} ${limit}`, measured, met: bound === 'least' ? measured >= limit : measured <= limit }];
}
