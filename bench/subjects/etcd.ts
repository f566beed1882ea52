/** Three etcd nodes on loopback, if `etcd` is on the path or the tests have installed it. */
import { type ChildProcess, execFile } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';
import { must } from '../../lib/kernel/assert.ts';
import { etcdProgram, launchEtcd, planEtcdMembers } from '../../testing/harness/etcd.ts';
import { until } from '../../testing/harness/until.ts';
import type { Processes } from '../processes.ts';

const execute = promisify(execFile);
const READY_MS_MAX = 30_000;

export interface EtcdCluster {
  readonly version: string;
  /** URLs of the client ports of all nodes. */
  readonly urls: readonly string[];
  readonly nodes: readonly { readonly port: number; readonly pid: number }[];
  /** Returns the client port of the current leader. */
  leaderPort(): Promise<number>;
  /** Returns the leader's metrics as Prometheus text. */
  metrics(): Promise<string>;
  /** Sends `kill -9` to the member with this client port. */
  kill(port: number): Promise<void>;
  /** Starts a killed member again. `nodes` keeps its first process id. */
  restart(port: number): void;
  stop(): Promise<void>;
}

/** Returns the version of etcd; null if it is not installed. */
export async function etcdVersion(): Promise<string | null> {
  try {
    const { stdout } = await execute(etcdProgram(), ['--version']);
    return /Version: (\S+)/.exec(stdout)?.[1] ?? 'unknown';
  } catch {
    return null;
  }
}

export async function startEtcd(processes: Processes, version: string): Promise<EtcdCluster> {
  const members = await planEtcdMembers(3);
  const ports = members.map(({ clientPort }) => clientPort);
  const client = (port: number): string => `http://127.0.0.1:${port}`;
  const flags = { 'log-level': 'error', 'initial-cluster-token': `bench-${process.pid}` };
  const env = { ...process.env, ETCD_UNSUPPORTED_ARCH: process.arch };
  const program = processes.inOwnSession(etcdProgram());
  // etcd has two loggers, and one of them ignores the log level.
  const launchers = members.map((self) => {
    const dir = processes.tempDir();
    return (): ChildProcess => processes.keep(launchEtcd(self, members, { dir, program, flags, env, stderr: 'ignore' }));
  });
  const children = launchers.map((launch) => launch());
  const findLeader = async (): Promise<number | null> => {
    for (const port of ports) if (await leads(client(port))) return port;
    return null;
  };
  const leaderPort = async (): Promise<number> => until('etcd has a leader', findLeader, { timeoutMs: READY_MS_MAX, intervalMs: 100 });
  await leaderPort();
  return {
    version,
    urls: ports.map(client),
    nodes: ports.map((port, at) => ({ port, pid: children[at]?.pid ?? 0 })),
    leaderPort,
    metrics: async () => (await fetch(`${client(await leaderPort())}/metrics`)).text(),
    kill: async (port) => {
      const child = must(children[ports.indexOf(port)], 'a member');
      child.kill('SIGKILL');
      await once(child, 'exit');
    },
    restart: (port) => {
      children[ports.indexOf(port)] = must(launchers[ports.indexOf(port)], 'a member')();
    },
    stop: async () => {
      await Promise.all(children.map(async (child) => processes.stop(child)));
    },
  };
}

async function leads(url: string): Promise<boolean> {
  try {
    const response = await fetch(`${url}/v3/maintenance/status`, { method: 'POST', body: '{}' });
    const { header, leader } = (await response.json()) as { readonly header?: { readonly member_id?: string }; readonly leader?: string };
    return leader !== undefined && leader === header?.member_id;
  } catch {
    return false;
  }
}
