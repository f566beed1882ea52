/** `npm run bench` measures Confman on this machine as ratios to other programs on it. See docs/reference/benchmarks.md. */
import { join, resolve } from 'node:path';
import { build } from './build.ts';
import { expectFleet, measureFleet } from './fleet/fleet.ts';
import { findGenerator } from './load/generator.ts';
import { describeMachine } from './machine.ts';
import { FLEET_PARTS, parseOptions, type Part, USAGE, UsageError, WORKLOAD_PARTS } from './options.ts';
import { expectAddedWait, measureAddedWait } from './parts/added-wait.ts';
import { measureCatchUp } from './parts/catch-up.ts';
import { expectBlockingQueries, measureBlockingQueries } from './parts/blocking-queries.ts';
import type { Context, Expectation } from './parts/context.ts';
import { measureEngines } from './parts/engines.ts';
import { expectFailover, measureFailover } from './parts/failover.ts';
import { expectGroups, measureGroups } from './parts/groups.ts';
import { measureHop } from './parts/gateway-hop.ts';
import { expectIdleGroups, measureIdleGroups } from './parts/idle-groups.ts';
import { expectLargeSnapshot, measureLargeSnapshot } from './parts/large-snapshot.ts';
import { expectLateness, measureLateness } from './parts/lateness.ts';
import { expectReads, measureReads } from './parts/reads.ts';
import { measureScatter } from './parts/scatter-gather.ts';
import { expectWrites, measureWrites } from './parts/writes.ts';
import { expectManyEntries, measureManyEntries } from './parts/many-entries.ts';
import { Processes } from './processes.ts';
import { formatReport, type Report } from './report.ts';
import { expectWorkload, measureWorkload } from './workload/workload.ts';

const ROOT = join(import.meta.dirname, '..');

/** Parts that need the console. */
const WEB_PARTS: readonly Part[] = ['http-overhead', 'lateness'];

/** Parts that etcd is a subject of. */
const ETCD_PARTS: readonly Part[] = [...WORKLOAD_PARTS, ...FLEET_PARTS, 'inserts'];

function expected<T>(result: T | null, expect: (result: T) => readonly Expectation[]): readonly Expectation[] {
  return result === null ? [] : expect(result);
}

async function measure(context: Context): Promise<Report> {
  const { options, generator } = context;
  const startedMs = performance.now();
  const startedAt = new Date().toISOString();
  const machine = describeMachine(context.root);
  const isSelected = (part: Part): boolean => options.only.includes(part);
  const workload = await measureWorkload(context);
  const fleet = await measureFleet(context);
  const reads = isSelected('http-overhead') ? await measureReads(context) : null;
  const writes = isSelected('inserts') ? await measureWrites(context) : null;
  const addedWait = isSelected('added-wait') ? await measureAddedWait(context) : null;
  const lateness = isSelected('lateness') ? await measureLateness(context) : null;
  const failover = isSelected('failover') ? await measureFailover(context) : null;
  const catchUp = isSelected('catch-up') ? await measureCatchUp(context) : null;
  const largeCopy = isSelected('snapshot') ? await measureLargeSnapshot(context) : null;
  const groups = isSelected('groups') ? await measureGroups(context) : null;
  const idleGroups = isSelected('idle-groups') ? await measureIdleGroups(context) : null;
  const hop = isSelected('gateway') ? await measureHop(context) : null;
  const scatter = isSelected('scatter') ? await measureScatter(context) : null;
  const blockingQueries = isSelected('blocking-queries') ? await measureBlockingQueries(context) : null;
  const engines = isSelected('external-log') ? await measureEngines(context) : null;
  const manyEntries = isSelected('million') ? await measureManyEntries(context) : null;
  return {
    startedAt,
    seconds: (performance.now() - startedMs) / 1_000,
    machine,
    generator: generator.name,
    rounds: options.rounds,
    secondsPerMeasurement: options.seconds,
    workload,
    fleet,
    reads,
    writes,
    addedWait,
    lateness,
    failover,
    catchUp,
    largeCopy,
    groups,
    idleGroups,
    hop,
    scatter,
    blockingQueries,
    engines,
    manyEntries,
    expectations: [
      ...expected(workload, expectWorkload),
      ...expected(fleet, expectFleet),
      ...expected(reads, expectReads),
      ...expected(writes, expectWrites),
      ...expected(addedWait, expectAddedWait),
      ...expected(lateness, expectLateness),
      ...expected(failover, expectFailover),
      ...expected(largeCopy, expectLargeSnapshot),
      ...expected(groups, expectGroups),
      ...expected(idleGroups, expectIdleGroups),
      ...expected(blockingQueries, expectBlockingQueries),
      ...expected(manyEntries, expectManyEntries),
    ],
  };
}

async function run(argv: readonly string[]): Promise<void> {
  const options = parseOptions(argv);
  if (options.checkout === null) build(options.only.some((part) => WEB_PARTS.includes(part)) ? 'all' : 'server');
  const processes = new Processes();
  const end = (): void => {
    void processes.end().then(() => process.exit(130));
  };
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.once(signal, end);
  try {
    const log = (text: string): void => void process.stderr.write(`${text}\n`);
    const needsGrpc = options.only.some((part) => ETCD_PARTS.includes(part));
    const generator = await findGenerator(processes, needsGrpc);
    const report = await measure({ processes, generator, options, root: resolve(options.checkout ?? ROOT), log });
    process.stdout.write(options.json ? `${JSON.stringify(report, null, 2)}\n` : `\n${formatReport(report)}`);
  } finally {
    await processes.end();
  }
}

try {
  await run(process.argv.slice(2));
} catch (error) {
  process.stderr.write(
    error instanceof UsageError
      ? `bench: ${error.message}\n\n${USAGE}`
      : `bench: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`,
  );
  process.exitCode = error instanceof UsageError ? 2 : 1;
}
