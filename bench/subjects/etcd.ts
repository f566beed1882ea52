/** Three etcd nodes on loopback, if `etcd` is on the path or the tests have installed it. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ETCD } from '../../scripts/stores.mjs';
import { programsOf } from '../../scripts/tools.mjs';
import { freePorts, type Processes } from '../processes.ts';

const execute = promisify(execFile);
const READY_MS_MAX = 30_000;

const program = (): string => join(programsOf(ETCD) ?? '', 'etcd');

export interface EtcdCluster {
  readonly version: string;
  /** URLs of the client ports of all nodes. */
  readonly urls: readonly string[];
  readonly nodes: readonly { readonly port: number; readonly pid: number }[];
  /** Returns the client port of the current leader. */
  leaderPort(): Promise<number>;
  /** Returns the leader's metrics as Prometheus text. */
  metrics(): Promise<string>;
  stop(): Promise<void>;
}

/** Returns the version of etcd; null if it is not installed. */
export async function etcdVersion(): Promise<string | null> {
  try {
    const { stdout } = await execute(program(), ['--version']);
    return /Version: (\S+)/.exec(stdout)?.[1] ?? 'unknown';
  } catch {
    return null;
  }
}

export async function startEtcd(processes: Processes, version: string): Promise<EtcdCluster> {
  const ports = await freePorts(3, 10);
  const peer = (port: number): string => `http://127.0.0.1:${port + 1}`;
  const client = (port: number): string => `http://127.0.0.1:${port}`;
  const members = ports.map((port, at) => `e${at}=${peer(port)}`).join(',');
  const children = ports.map((port, at) => {
    const child = processes.start({
      program: program(),
      args: [
        '--name',
        `e${at}`,
        '--data-dir',
        join(processes.tempDir(), 'etcd'),
        '--log-level',
        'error',
        '--listen-client-urls',
        client(port),
        '--advertise-client-urls',
        client(port),
        '--listen-peer-urls',
        peer(port),
        '--initial-advertise-peer-urls',
        peer(port),
        '--initial-cluster',
        members,
        '--initial-cluster-state',
        'new',
        '--initial-cluster-token',
        `bench-${process.pid}`,
      ],
      env: { ...process.env, ETCD_UNSUPPORTED_ARCH: process.arch },
      // etcd has two loggers, and one of them ignores the log level.
      quiet: true,
    });
    child.stdout?.resume();
    return child;
  });
  const leaderPort = async (): Promise<number> => {
    const deadlineMs = performance.now() + READY_MS_MAX;
    for (;;) {
      for (const port of ports) if (await leads(client(port))) return port;
      if (performance.now() > deadlineMs) throw new Error('etcd has no leader');
      await new Promise((resolve) => {
        setTimeout(resolve, 100);
      });
    }
  };
  await leaderPort();
  return {
    version,
    urls: ports.map(client),
    nodes: ports.map((port, at) => ({ port, pid: children[at]?.pid ?? 0 })),
    leaderPort,
    metrics: async () => (await fetch(`${client(await leaderPort())}/metrics`)).text(),
    stop: async () => {
      await Promise.all(children.map(async (child) => processes.stop(child)));
    },
  };
}

async function leads(url: string): Promise<boolean> {
  try {
    const answer = await fetch(`${url}/v3/maintenance/status`, { method: 'POST', body: '{}' });
    const { header, leader } = (await answer.json()) as { readonly header?: { readonly member_id?: string }; readonly leader?: string };
    return leader !== undefined && leader === header?.member_id;
  } catch {
    return false;
  }
}
