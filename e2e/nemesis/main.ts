/** `npm run faults` runs clients of all kinds and a nemesis against three real processes, once for each seed. See docs/internals/testing.md. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { formatLoss, runLoss } from './lossy-failover.ts';
import { FAULT_KINDS, type FaultKind, KINDS_WITH_STORE, type StandbyChoice } from './profile.ts';
import { formatRun } from './report.ts';
import { runMutants } from './run-mutants.ts';
import { runSeed } from './run.ts';

const USAGE = `npm run faults -- [options]

  --seed N             one run
  --runs N             so many runs, one after another (10); goes on after a failure
  --from N             the first seed of them (1)
  --seconds N          how long faults strike in each (6)
  --without KIND,KIND  leaves kinds of faults out
  --only KIND,KIND     these kinds in every run, instead of drawn ones
  --read-replicas N    besides the three voters (0); without replace and rejoin
  --mistakes           instead: builds the product with mistakes in it and expects each to be found
  --mistake TEXT       those whose name has this in it
  --standby KIND       the log is in a store that fails over: a PostgreSQL whose standby is synchronous, or asynchronous, where that lacks
                       the newest writes; or an etcd of three members
  kinds: ${FAULT_KINDS.join(', ')}
  with a standby: ${KINDS_WITH_STORE.join(', ')}
`;

class UsageError extends Error {}

function kindsOf(text: string | undefined): readonly FaultKind[] | undefined {
  return text?.split(',').map((word) => {
    const kind = [...FAULT_KINDS, ...KINDS_WITH_STORE].find((known) => known === word);
    if (kind === undefined) throw new UsageError(`there is no kind of fault called ${word}`);
    return kind;
  });
}

function standbyOf(text: string | undefined): StandbyChoice | null {
  if (text !== undefined && text !== 'synchronous' && text !== 'asynchronous' && text !== 'etcd')
    throw new UsageError('--standby takes synchronous, asynchronous or etcd');
  return text ?? null;
}

function numberOf(name: string, text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new UsageError(`--${name} takes a whole number`);
  return Number(text);
}

function parse(argv: readonly string[]): {
  readonly seeds: readonly number[];
  readonly seconds: number;
  readonly without: readonly FaultKind[] | undefined;
  readonly only: readonly FaultKind[] | undefined;
  readonly standby: StandbyChoice | null;
  readonly readReplicas: number;
  /** Names of the mistakes that are built into the product and must be found; null for a normal run. */
  readonly mistakes: readonly string[] | null;
} {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({
    args: [...argv],
    options: {
      seed: text,
      runs: text,
      from: text,
      seconds: text,
      without: text,
      only: text,
      standby: text,
      'read-replicas': text,
      mistakes: { type: 'boolean' },
      mistake: text,
    },
  });
  const from = numberOf('from', values.seed ?? values.from ?? '1');
  const runs = values.seed === undefined ? numberOf('runs', values.runs ?? '10') : 1;
  return {
    seeds: Array.from({ length: runs }, (_, at) => from + at),
    seconds: numberOf('seconds', values.seconds ?? '6'),
    without: kindsOf(values.without),
    only: kindsOf(values.only),
    standby: standbyOf(values.standby),
    readReplicas: numberOf('read-replicas', values['read-replicas'] ?? '0'),
    mistakes: values.mistake !== undefined ? [values.mistake] : values.mistakes === true ? [] : null,
  };
}

async function runLosses(seeds: readonly number[]): Promise<number> {
  let failed = 0;
  for (const seed of seeds) {
    const result = await runLoss(seed);
    process.stdout.write(formatLoss(result));
    if (result.findings.length > 0) failed += 1;
  }
  process.stdout.write(`${seeds.length} runs, ${failed} failed\n`);
  return failed === 0 ? 0 : 1;
}

async function main(argv: readonly string[]): Promise<number> {
  const { seeds, seconds, without, only, standby, readReplicas, mistakes } = parse(argv);
  execFileSync(process.execPath, [join('scripts', 'build.mjs'), '--only', 'server'], {
    cwd: join(import.meta.dirname, '..', '..'),
    stdio: ['ignore', 2, 2],
  });
  if (mistakes !== null) return (await runMutants(mistakes, seconds, (line) => process.stdout.write(`${line}\n`))) === 0 ? 0 : 1;
  if (standby === 'asynchronous') return runLosses(seeds);
  const failed: number[] = [];
  const total = new Map<string, number>();
  for (const seed of seeds) {
    const result = await runSeed({ seed, seconds, without, only, standby, readReplicas });
    const replayFlags = [
      ...(without === undefined ? [] : [`--without ${without.join(',')}`]),
      ...(only === undefined ? [] : [`--only ${only.join(',')}`]),
      ...(standby === null ? [] : [`--standby ${standby}`]),
      ...(readReplicas === 0 ? [] : [`--read-replicas ${readReplicas}`]),
    ];
    process.stdout.write(formatRun(result, ['npm run faults --', `--seed ${seed}`, `--seconds ${seconds}`, ...replayFlags].join(' ')));
    for (const { kind } of result.faults) total.set(kind, (total.get(kind) ?? 0) + 1);
    if (result.findings.length > 0) failed.push(seed);
  }
  const struck = [...total].map(([kind, count]) => `${kind} ${count}`).join(', ');
  process.stdout.write(
    `${seeds.length} runs, ${failed.length} failed${failed.length > 0 ? ` (seeds ${failed.join(', ')})` : ''}; ${struck}\n`,
  );
  return failed.length === 0 ? 0 : 1;
}

try {
  process.exitCode = await main(process.argv.slice(2));
} catch (error) {
  if (!(error instanceof UsageError) && !(error instanceof TypeError && 'code' in error)) throw error;
  process.stderr.write(`faults: ${error.message}\n\n${USAGE}`);
  process.exitCode = 2;
}
