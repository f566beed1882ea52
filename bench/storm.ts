/** Measures how nodes with TLS recover when all their subscribers return at once. It prints one line of JSON for each storm. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { type Build, buildOfCommit } from '../e2e/cluster/builds.ts';
import { describeMachine } from './machine.ts';
import { UsageError, whole } from './options.ts';
import { Processes } from './processes.ts';
import { measureStorm, OUTAGES } from './storm/scenario.ts';

const USAGE = `usage: npm run bench -- storm [options]

  --only OUTAGES   separated by commas (restart,freeze,death)
  --keys TYPES     of the nodes' certificates (rsa,ecdsa)
  --subscribers N  (3000 with rsa, 10000 with ecdsa)
  --clients FROM   real clients instead of bare sockets: those of a commit, or "tree" for this checkout's sources
  --server COMMIT  the nodes of a commit instead of this checkout's
  --seconds N      after which a recovery is given up (120)
`;
const ROOT = join(import.meta.dirname, '..');
const CLIENT = 'lib/client/node/index.ts';
const SIZES = { rsa: 3_000, ecdsa: 10_000 } as const;
const CPU_RATIO_MAX = 1.5;
const READ_P99_MS_MAX = 1_000;
/** Share of a core from which the generator, and not only the node, limits a recovery. */
const SATURATED_SHARE = 0.75;

const TEXT = { type: 'string' } as const;
const { values } = parseArgs({
  options: { only: TEXT, keys: TEXT, subscribers: TEXT, clients: TEXT, server: TEXT, seconds: TEXT, help: { type: 'boolean' } },
});
const builds: Build[] = [];
const processes = new Processes();

function chosen<Name extends string>(all: readonly Name[], list: string | undefined): readonly Name[] {
  const names = list?.split(',') ?? all;
  const known = all.filter((name) => names.includes(name));
  if (known.length !== names.length) throw new UsageError(`${list} is not a list of ${all.join(', ')}`);
  return known;
}

async function programOf(commit: string): Promise<string> {
  const build = await buildOfCommit(commit, { modules: { client: CLIENT } });
  builds.push(build);
  return build.program;
}

async function clientModuleOf(from: string): Promise<string> {
  return pathToFileURL(from === 'tree' ? join(ROOT, CLIENT) : join(await programOf(from), '..', 'client.mjs')).href;
}

function print(line: object): void {
  process.stdout.write(`${JSON.stringify(line, (_, value: unknown) => (typeof value === 'number' ? Number(value.toFixed(2)) : value))}\n`);
}

async function run(): Promise<void> {
  const { server, clients } = values;
  const [outages, keyTypes] = [chosen(OUTAGES, values.only), chosen(['rsa', 'ecdsa'], values.keys)];
  const search = ['grep', '-q', 'health-listen', ...(server === undefined ? [] : [server]), '--', 'server'];
  const shared = {
    recoveryMsMax: 1_000 * whole('seconds', values.seconds ?? '120'),
    program: server === undefined ? undefined : await programOf(server),
    hasHealthPort: spawnSync('git', search, { cwd: ROOT }).status !== 1,
    clientModule: clients === undefined ? null : await clientModuleOf(clients),
  };
  print({ ...describeMachine(ROOT), server, clients });
  for (const keyType of keyTypes) {
    const size = whole('subscribers', values.subscribers ?? String(SIZES[keyType]));
    for (const outage of outages) {
      const result = await measureStorm(processes, { ...shared, outage, keyType, size });
      await processes.end();
      const { storm, cpuRatio, elections } = result;
      const meetsTargets = storm.current === size && cpuRatio <= CPU_RATIO_MAX && storm.reads.p99Ms < READ_P99_MS_MAX && elections === 0;
      const isGeneratorSaturated = storm.generatorCpuSeconds / storm.seconds >= SATURATED_SHARE;
      print({ outage, keyType, subscribers: size, meetsTargets, isGeneratorSaturated, ...result });
    }
  }
}

async function cleanUp(): Promise<void> {
  await processes.end();
  for (const build of builds) await build.remove();
}

// A frozen node would not notice the end of this process.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void cleanUp().finally(() => process.exit(1)));
if (values.help === true) process.stdout.write(USAGE);
else await run().finally(cleanUp);
