/** A cluster whose nodes start from the unedited files of `confman init-cluster`, by the commands that it prints. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { freePorts } from '../../testing/harness/ports.ts';
import { confman } from './cli.ts';
import { RealCluster } from './cluster.ts';

export interface InitializedCluster {
  /** n1 to n3 run, and are the current context of `run`. n4 is not prepared yet. */
  readonly cluster: RealCluster;
  /** The folder that `init-cluster` wrote. */
  readonly folder: string;
  /** n4 as an argument of `init-cluster add`. */
  readonly fourth: string;
  /** Runs a command that has to succeed, with a home of its own, and returns its output. */
  readonly run: (args: readonly string[]) => Promise<string>;
  /** Starts the nodes for which an output has a command, and waits until they are ready. */
  readonly start: (output: string) => Promise<void>;
}

/** Returns the words of each printed command that has `name`, from that name on. */
export function printed(output: string, name: string): readonly (readonly string[])[] {
  const lines = output.split('\n').filter((line) => line.startsWith('  ') && line.includes(` ${name} `));
  return lines.map((line) => line.slice(line.indexOf(` ${name} `) + 1).split(' '));
}

export async function startInitialized(): Promise<InitializedCluster> {
  const home = mkdtempSync(join(tmpdir(), 'confman-init-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const run = async (args: readonly string[]): Promise<string> => {
    const result = await confman(args, { HOME: home, XDG_STATE_HOME: home, XDG_CONFIG_HOME: home });
    expect(result).toMatchObject({ code: 0 });
    return result.out;
  };
  const ports = await freePorts(8);
  const argumentOf = (at: number): string => `n${at + 1}=127.0.0.1:${ports[2 * at]}:${ports[2 * at + 1]}`;
  const folder = join(home, 'prod');
  const created = await run(['init-cluster', 'prod', ...[0, 1, 2].map(argumentOf), '--dir', folder]);

  const read = (name: string): string => readFileSync(join(folder, name), 'utf8');
  const cluster = await RealCluster.prepare({ nodes: 4, adminKey: read('admin-key').trim() });
  onTestFinished(async () => cluster.stop());
  for (const [at, node] of cluster.nodes.entries()) {
    const env = Object.fromEntries(Object.entries(node.spec.env).filter(([name]) => !/SECRET|KEY/.test(name)));
    node.spec = {
      ...node.spec,
      env,
      ca: read('ca.pem'),
      url: `https://127.0.0.1:${ports[2 * at]}`,
      peer: `127.0.0.1:${ports[2 * at + 1]}`,
    };
  }
  const start = async (output: string): Promise<void> => {
    const nodes = printed(output, 'node').map(([, ...flags]) => {
      const node = cluster.node(/(\w+)\/node\.yaml$/.exec(flags.join(' '))?.[1] ?? '');
      node.spec = { ...node.spec, flags };
      node.start();
      return node;
    });
    await cluster.ready(nodes);
  };
  await start(created);
  await run(printed(created, 'login')[0] ?? []);
  return { cluster, folder, fourth: argumentOf(3), run, start };
}
