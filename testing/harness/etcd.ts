/** Launches the members of an etcd cluster on free loopback ports. */
import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { ETCD } from '../../scripts/stores.mjs';
import { programsOf } from '../../scripts/tools.mjs';
import { freePorts } from './ports.ts';

export interface EtcdMember {
  readonly name: string;
  readonly clientPort: number;
  readonly peerPort: number;
  readonly metricsPort: number;
}

interface EtcdOptions {
  /** Working directory, which also gets the data. */
  readonly dir: string;
  /** Further flags. With `cert-file`, clients are served over TLS. */
  readonly flags: Readonly<Record<string, string>>;
  readonly stderr: 'pipe' | 'ignore';
  readonly program?: string;
  readonly env?: NodeJS.ProcessEnv;
}

export const etcdProgram = (): string => join(programsOf(ETCD) ?? '', ETCD.program);

export const peerUrl = ({ peerPort }: EtcdMember): string => `http://127.0.0.1:${peerPort}`;

export const initialCluster = (members: readonly EtcdMember[]): string =>
  members.map((member) => `${member.name}=${peerUrl(member)}`).join(',');

/** Chooses the names and ports for a cluster. */
export async function planEtcdMembers(size: number): Promise<readonly EtcdMember[]> {
  const ports = await freePorts(3 * size);
  return Array.from({ length: size }, (_, at) => {
    const [clientPort, peerPort, metricsPort] = ports.slice(3 * at) as [number, number, number];
    return { name: `e${at + 1}`, clientPort, peerPort, metricsPort };
  });
}

/** Starts one of `members`. It answers only once a majority is running. */
export function launchEtcd(self: EtcdMember, members: readonly EtcdMember[], options: EtcdOptions): ChildProcess {
  const { dir, flags, stderr, program = etcdProgram(), env } = options;
  const client = `${'cert-file' in flags ? 'https' : 'http'}://127.0.0.1:${self.clientPort}`;
  const args = Object.entries({
    name: self.name,
    'data-dir': join(dir, 'data'),
    'listen-client-urls': client,
    'advertise-client-urls': client,
    'listen-peer-urls': peerUrl(self),
    'initial-advertise-peer-urls': peerUrl(self),
    'initial-cluster': initialCluster(members),
    'listen-metrics-urls': `http://127.0.0.1:${self.metricsPort}`,
    ...flags,
  }).map(([name, value]) => `--${name}=${value}`);
  return spawn(program, args, { cwd: dir, env, stdio: ['ignore', 'ignore', stderr] });
}
