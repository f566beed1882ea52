/**
 * Seeds that have found a fault, each with a mutant that takes its fix out. A test runs each seed, and checks that it still
 * catches its mutant, because a change of the product makes a seed another run. A unit test or a script does not drift, so prefer those.
 */
import type { FleetMutant } from './mutants.ts';

export const REGRESSIONS: readonly FleetMutant[] = [
  {
    name: 'a rejection returns to a fallback, not to a write that was never fetched',
    file: 'lib/client/instance/origin.ts',
    find: " || (state.knownBad !== null && program.phase === 'running' && !isLoaded(program))",
    put: '',
    alarm: /^return/,
    seed: 10_003_753,
  },
];
