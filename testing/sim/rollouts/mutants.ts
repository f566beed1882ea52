/** Bugs that the simulation has to find, each as one change to the text of one file. Most of them have been in a release. */
import type { Change } from '../mutant-simulation.ts';

export interface FleetMutant extends Change {
  readonly alarm: RegExp;
  /** Its scenario provokes the bug. A change of `drawScenario` needs new seeds. */
  readonly seed: number;
}

export const MUTANTS: readonly FleetMutant[] = [
  {
    name: 'a rejection that returns to published values which the instance had skipped',
    file: 'lib/client/instance/values.ts',
    find: 'if (origin?.isReturning === true) return origin.ran;',
    put: '',
    alarm: /^return/,
    seed: 6087,
  },
  {
    name: 'a permit that is returned after a check of the old process',
    file: 'lib/client/instance/verdicts.ts',
    find: 'const isBack = !context.reloads && ',
    put: 'const isBack = ',
    alarm: /^availability/,
    seed: 49229,
  },
  {
    name: 'an instance that no longer counts once its permit is overdue',
    file: 'server/features/rollouts/permits/coordinator.ts',
    find: 'return pool.unavailable.size < ',
    put: "return [...pool.unavailable.keys()].filter((id) => this.#tickets.get(id)?.phase !== 'overdue').length < ",
    alarm: /^availability/,
    seed: 274867,
  },
  {
    name: 'an illness of which the cluster does not learn',
    file: 'lib/client/instance/machine.ts',
    find: 'return hasOutageChanged && ',
    put: 'return false && ',
    alarm: /^availability/,
    seed: 22217,
  },
  {
    name: 'a candidate that is blamed for an earlier illness',
    file: 'lib/client/instance/values.ts',
    find: "return current.candidate !== undefined && outage?.status === 'failing';",
    put: 'return false;',
    alarm: /^blame: v/,
    seed: 154158,
  },
  {
    name: 'a shutdown during a start that rejects the candidate',
    file: 'lib/client/instance/shutdown.ts',
    find: 'const isStarting = program.awaitsLoad || ',
    put: 'const isStarting = current.candidate === undefined && ',
    alarm: /^blame: v/,
    seed: 5385,
  },
  {
    name: 'an agent that serves a withdrawn candidate as current',
    file: 'server/cli/commands/applications/agent/served.ts',
    find: ' || isWithdrawn(snapshot, view);',
    put: ';',
    alarm: /^read/,
    seed: 5263,
  },
  {
    name: 'stages that count all services as one',
    file: 'server/features/rollouts/tally.ts',
    find: "const name = isPerService ? declaredName : '';",
    put: "const name = '';",
    alarm: /^containment/,
    seed: 28471,
  },
  {
    name: 'a replacement for every canary that leaves',
    file: 'server/features/rollouts/progress.ts',
    find: 'const lost = left - ',
    put: 'const lost = 0 * ',
    alarm: /^containment/,
    seed: 6956,
  },
  {
    name: 'a metric that passes without data',
    file: 'server/features/rollouts/metrics/samples.ts',
    find: "return 'no-data'",
    put: "return 'passed'",
    alarm: /^metric: a stage/,
    seed: 30000019,
  },
  {
    name: 'a metric that passes with a value from before the end of the bake',
    file: 'server/features/rollouts/metrics/samples.ts',
    find: ' || last.requestedMs < bakeEndMs',
    put: '',
    alarm: /^metric: a stage/,
    seed: 30000006,
  },
  {
    name: 'a query that covers only the first instance',
    file: 'server/features/rollouts/metrics/monitor.ts',
    find: '[...active.values()]',
    put: '[...active.values()].slice(0, 1)',
    alarm: /^metric: a stage/,
    seed: 30000004,
  },
  {
    name: 'one query of a metric for all services',
    file: 'server/features/rollouts/metrics/monitor.ts',
    find: 'services.size !== 1 && !usesInstances(metric.query)',
    put: 'services.size !== 1',
    alarm: /^metric: a stage/,
    seed: 30000006,
  },
  {
    name: 'a rollback after two high values',
    file: 'server/features/rollouts/decide.ts',
    find: 'failures >= HEALTH_FAILURES_MAX',
    put: 'failures >= 2',
    alarm: /^metric: .* rolled-back/,
    seed: 30000004,
  },
];
