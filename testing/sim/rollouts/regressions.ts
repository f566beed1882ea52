/**
 * Seeds that have found a fault, each with a mutant that takes its fix out. A test runs each seed, and checks that it still
 * catches its mutant, because a change of the product makes a seed another run. A unit test or a script does not drift, so prefer those.
 */
import type { FleetMutant } from './mutants.ts';

export const REGRESSIONS: readonly FleetMutant[] = [
  {
    name: 'a program that starts without a held key proves its deletion',
    file: 'server/cli/commands/applications/run/workload.ts',
    find: 'desired.keys.some((pattern) => patternOf(pattern).test(key))',
    put: 'false',
    alarm: /^status: the hold of .* serves with the published values/,
    seed: 21_000_638,
  },
  {
    name: 'an instance that starts ends the hold of a rollback in its source',
    file: 'server/features/rollouts/permits/claims.ts',
    find: '[...namespaces, ...sources].map(unlimitedClaim)',
    put: '[...namespaces].map(unlimitedClaim)',
    alarm: /^status: the hold of .* serves with the published values/,
    seed: 700_254,
  },
  {
    name: 'a rejection returns to a fallback, not to a write that was never fetched',
    file: 'lib/client/instance/origin.ts',
    find: " || (state.knownBad !== null && program.phase === 'running' && !isLoaded(program))",
    put: '',
    alarm: /^return/,
    seed: 10_003_753,
  },
  {
    name: 'a fix in a source ends the hold in its consumer, and the other way round',
    file: 'server/features/rollouts/permits/job.ts',
    find: '[...others, { hold }]',
    put: '[{ hold }]',
    alarm: /^status: the hold of .* one of its keys has been written/,
    seed: 10_005_989,
  },
];
