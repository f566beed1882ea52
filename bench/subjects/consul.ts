/** Three Consul servers on loopback, if `consul` is on the path. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { freePorts } from '../../testing/harness/ports.ts';
import type { Processes } from '../processes.ts';

const HOST = '127.0.0.1';
const READY_MS_MAX = 60_000;

export interface ConsulCluster {
  readonly version: string;
  readonly nodes: readonly { readonly port: number; readonly pid: number }[];
  leaderPort(): Promise<number>;
  stop(): Promise<void>;
}

/** @returns null if Consul is not installed */
export async function startConsul(processes: Processes): Promise<ConsulCluster | null> {
  const printed = await promisify(execFile)('consul', ['version']).catch(() => null);
  if (printed === null) return null;
  const free = await freePorts(9);
  const [httpPorts, serverPorts, serfPorts] = [free.slice(0, 3), free.slice(3, 6), free.slice(6)];
  const nodes = httpPorts.map((port, at) => {
    const dir = processes.tempDir();
    const config = {
      server: true,
      bootstrap_expect: 3,
      node_name: `c${at}`,
      data_dir: join(dir, 'data'),
      bind_addr: HOST,
      client_addr: HOST,
      ports: { http: port, server: serverPorts[at], serf_lan: serfPorts[at], serf_wan: -1, dns: -1 },
      retry_join: serfPorts.map((serf) => `${HOST}:${serf}`),
      retry_interval: '1s',
      disable_update_check: true,
      limits: { http_max_conns_per_client: 1_000 },
      performance: { raft_multiplier: 1 },
      log_level: 'err',
    };
    writeFileSync(join(dir, 'consul.json'), JSON.stringify(config));
    const child = processes.start({
      program: processes.inOwnSession('consul'),
      args: ['agent', '-config-file', join(dir, 'consul.json')],
      quiet: true,
    });
    child.stdout?.resume();
    return { port, pid: child.pid ?? 0, child };
  });
  const leaderPort = async (): Promise<number> => {
    for (const deadlineMs = performance.now() + READY_MS_MAX; performance.now() < deadlineMs; await pause(100)) {
      const leader = await (await fetch(`http://${HOST}:${httpPorts[0]}/v1/status/leader`).catch(() => null))?.text();
      const found = httpPorts.find((_, at) => leader?.includes(`:${serverPorts[at]}"`) === true);
      if (found !== undefined) return found;
    }
    throw new Error('Consul has no leader');
  };
  await leaderPort();
  return {
    version: /v(\S+)/.exec(printed.stdout)?.[1] ?? 'unknown',
    nodes,
    leaderPort,
    stop: async () => {
      await Promise.all(nodes.map(async ({ child }) => processes.stop(child)));
    },
  };
}
