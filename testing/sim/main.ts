/** `npm run sim -- --seed N` replays one seed with a readable trace; `-- --seeds 1000 --from 1` runs many. */
import { parseArgs } from 'node:util';
import { FAULT_KINDS, type FaultKind, type ProfileOverrides } from './profile.ts';
import { replay, runMany } from './runs.ts';
import type { LogWorld } from './external-log/log-simulation.ts';
import { describeLogTally, replayLog, replayLogCommand, runLogSeeds } from './external-log/runs.ts';
import { loadFleet } from './rollouts/bundle.ts';

const USAGE = `npm run sim -- --seed N [--lines 200]        one seed, with the last lines of its trace
npm run sim -- --seeds N [--from 1]          many seeds; stops at the first alarm, replays and shortens it
  --state sqlite|reference                   the state machine of all seeds, instead of a drawn one
  --groups 2                                 so many groups besides the main one, instead of none
  --moves                                    data moves between the groups, of which there are two more unless told otherwise
  --external-log honest|losses|moves|wrong-states|replaced  clusters whose log is kept by a store that lies; it may lose entries or move, nodes may apply them wrongly, or the log is replaced
  --members                                  disks are lost and replaced, members removed and added again
  --read-replicas                            the same, and two of five nodes are demoted and promoted
  --rollouts                                 a fleet of instances with rollouts, permits and holds; --without names steps and services
  --without pause,split                      leaves kinds of faults out (${FAULT_KINDS.join(', ')})`;

function isFault(word: string): word is FaultKind {
  return (FAULT_KINDS as readonly string[]).includes(word);
}

const LOG_WORLDS = ['honest', 'losses', 'moves', 'wrong-states', 'replaced'] as const satisfies readonly LogWorld[];

interface LogValues {
  readonly seed?: string | undefined;
  readonly seeds?: string | undefined;
  readonly from?: string | undefined;
  readonly lines?: string | undefined;
}

async function sharedLog(world: LogWorld, { seed, seeds = '100', from = '1', lines = '200' }: LogValues): Promise<number> {
  if (seed !== undefined) return (await replayLog({ seed: Number(seed), world }, Number(lines), console.log)) === null ? 0 : 1;
  const tally = await runLogSeeds(Number(from), Number(seeds), world);
  console.log(describeLogTally(tally));
  if (tally.failure === null) return 0;
  await replayLog({ seed: tally.failure.seed, world }, 40, console.log);
  console.log(`replay: ${replayLogCommand(tally.failure.seed, world)}`);
  return 1;
}

async function fleet({ seed, seeds = '100', from = '1', lines = '200' }: LogValues, without: readonly string[]): Promise<number> {
  const runs = await loadFleet();
  if (seed !== undefined) return (await runs.replay(Number(seed), without, Number(lines), console.log)).alarm === null ? 0 : 1;
  const [first] = (await runs.runSeeds(Number(from), Number(seeds), console.log)).failed;
  if (first === undefined) return 0;
  await runs.explain(first, Number(lines), console.log);
  return 1;
}

async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      seed: { type: 'string' },
      seeds: { type: 'string' },
      from: { type: 'string' },
      lines: { type: 'string' },
      state: { type: 'string' },
      groups: { type: 'string' },
      moves: { type: 'boolean' },
      rollouts: { type: 'boolean' },
      members: { type: 'boolean' },
      'read-replicas': { type: 'boolean' },
      'external-log': { type: 'string' },
      without: { type: 'string' },
      help: { type: 'boolean' },
    },
  });
  const requested = values['external-log'];
  const world = LOG_WORLDS.find((each) => each === requested);
  const without = (values.without ?? '').split(',').filter((word) => word !== '');
  if (values.rollouts === true && values.help !== true) return fleet(values, without);
  const kind = values.state;
  const known = kind === undefined || kind === 'sqlite' || kind === 'reference';
  if (values.help === true || !without.every(isFault) || !known || (requested !== undefined && world === undefined)) {
    console.log(USAGE);
    return 2;
  }
  if (world !== undefined) return sharedLog(world, values);
  const { moves, groups = moves === true ? '2' : '0', members } = values;
  const overrides: ProfileOverrides = {
    kind,
    groups: Number(groups),
    moves,
    members,
    readReplicas: values['read-replicas'],
    without: new Set(without.filter(isFault)),
  };
  if (kind === 'sqlite' && Number(groups) > 0 && moves !== true) {
    console.log(
      'The groups of --groups share no namespaces out, which the real database insists on: add --moves, or leave out --state sqlite.',
    );
    return 2;
  }
  if (values.seed !== undefined)
    return (await replay({ ...overrides, seed: Number(values.seed) }, Number(values.lines ?? 200), console.log)) === null ? 0 : 1;
  const failure = await runMany({ from: Number(values.from ?? 1), count: Number(values.seeds ?? 100), overrides, print: console.log });
  return failure === null ? 0 : 1;
}

process.exitCode = await main();
