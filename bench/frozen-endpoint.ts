/** Measures what a frozen first endpoint adds to a command of the CLI, and to one of etcdctl. `npm run bench -- frozen-endpoint`. */
import { execFile } from 'node:child_process';
import { dirname, join } from 'node:path';
import { type CliResult, confman } from '../e2e/cluster/cli.ts';
import { RealCluster } from '../e2e/cluster/cluster.ts';
import { assert, must } from '../lib/kernel/assert.ts';
import { etcdProgram } from '../testing/harness/etcd.ts';
import { describeMachine } from './machine.ts';
import { Processes } from './processes.ts';
import { spreadOf } from './stats.ts';
import { etcdVersion, startEtcd } from './subjects/etcd.ts';

const ROUNDS = 9;
const ADDED_MS_MAX = 500;

interface Member {
  readonly url: string;
  pause(): void;
  resume(): void;
}

interface Subject {
  readonly name: 'confman' | 'etcdctl';
  /** The leader is last, so that freezing the first causes no election. */
  readonly members: () => Promise<readonly Member[]>;
  readonly run: (args: readonly string[], endpoints: string) => Promise<CliResult>;
}

/** Command lines, and what their output has to match. `#` is a new number in each run. */
const COMMANDS: readonly Readonly<Record<Subject['name'], readonly [string, RegExp]>>[] = [
  { confman: ['put shop k v#', /revision/], etcdctl: ['put k v#', /OK/] },
  { confman: ['get shop k', /v\d/], etcdctl: ['get k', /v\d/] },
  { confman: ['status', /leader/], etcdctl: ['endpoint status', /true/] },
  { confman: ['keys create u# --role viewer', /confman_/], etcdctl: ['user add u# --no-password', /created/] },
];

const print = (text: string): void => void process.stdout.write(`${text}\n`);
const seconds = (ms: number): string => (ms / 1000).toFixed(2);
const processes = new Processes();
let runs = 0;

async function confmanSubject(): Promise<Subject> {
  const cluster = await RealCluster.start({ productDefaults: true });
  processes.atEnd(async () => cluster.stop());
  const env = { CONFMAN_KEY: cluster.adminKey, XDG_STATE_HOME: processes.tempDir() };
  return {
    name: 'confman',
    members: async () => {
      await cluster.ready();
      const leader = await cluster.leader();
      return [...cluster.others(leader), leader];
    },
    run: async (args, endpoints) => confman(args, { ...env, CONFMAN_ENDPOINT: endpoints }),
  };
}

async function etcdSubject(version: string): Promise<Subject> {
  const cluster = await startEtcd(processes, version);
  const program = join(dirname(etcdProgram()), 'etcdctl');
  return {
    name: 'etcdctl',
    members: async () => {
      const leader = await cluster.leaderPort();
      return cluster.nodes
        .toSorted((a, b) => Number(a.port === leader) - Number(b.port === leader))
        .map(({ port, pid }) => {
          assert(pid > 0, 'every member of etcd has started');
          return { url: `http://127.0.0.1:${port}`, pause: () => process.kill(pid, 'SIGSTOP'), resume: () => process.kill(pid, 'SIGCONT') };
        });
    },
    run: async (args, endpoints) =>
      new Promise((resolve) => {
        const child = execFile(program, ['--endpoints', endpoints, ...args], (_error, out, err) =>
          resolve({ code: child.exitCode, out, err }),
        );
      }),
  };
}

/** Times one process. Only its output is checked, because a status command reports a frozen member by its exit code. */
async function timeMs(subject: Subject, [line, expected]: readonly [string, RegExp], isFrozen: boolean): Promise<number> {
  const members = await subject.members();
  const first = must(members[0], 'the cluster has members');
  if (isFrozen) first.pause();
  try {
    const startedMs = performance.now();
    const { out, err } = await subject.run(line.replace('#', String(++runs)).split(' '), members.map(({ url }) => url).join());
    assert(expected.test(out), () => `${subject.name} ${line}: ${out}${err}`);
    return performance.now() - startedMs;
  } finally {
    first.resume();
  }
}

try {
  const version = await etcdVersion();
  print(JSON.stringify({ ...describeMachine(join(import.meta.dirname, '..')), etcd: version ?? 'not installed' }));
  const subjects = [await confmanSubject(), ...(version === null ? [] : [await etcdSubject(version)])];
  const rows = COMMANDS.flatMap((command) =>
    subjects.map((subject) => ({ subject, command: command[subject.name], healthy: [] as number[], frozen: [] as number[] })),
  );
  for (const { subject, command } of rows) await timeMs(subject, command, false);
  for (let round = 0; round < ROUNDS; round++)
    for (const { subject, command, healthy, frozen } of rows) {
      healthy.push(await timeMs(subject, command, false));
      frozen.push(await timeMs(subject, command, true));
    }
  print(`| Command | Healthy, s | Frozen, s | Added, s | At most ${seconds(ADDED_MS_MAX)} s |\n|---|---|---|---|---|`);
  for (const { subject, command, healthy, frozen } of rows) {
    const { median, min, max } = spreadOf(frozen.map((ms, round) => ms - (healthy[round] ?? NaN)));
    const times = [healthy, frozen].map((all) => seconds(spreadOf(all).median)).join(' | ');
    const added = `${seconds(median)} (${seconds(min)} to ${seconds(max)})`;
    print(`| ${subject.name} ${command[0]} | ${times} | ${added} | ${median <= ADDED_MS_MAX ? 'yes' : 'NO'} |`);
  }
} finally {
  await processes.end();
}
