import { spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { type ClusterNode, launchUp, type RunningUp } from '../../testing/harness/confman-up.ts';

/** What tests of the console need of a cluster, whoever has started it. */
export interface ConsoleCluster {
  readonly adminKey: string;
  readonly nodes: readonly ClusterNode[];
  readonly node: (id: string) => ClusterNode;
}

const START_MS = 100_000;
const STOP_MS = 20_000;
const POLL_MS = 100;

/** The three nodes of `confman up` in lab mode, with temporary data, for screenshots and benchmarks. */
export class Cluster {
  readonly adminKey: string;
  readonly nodes: readonly ClusterNode[];
  readonly #up: RunningUp;
  readonly #folder: string;

  private constructor(up: RunningUp, folder: string) {
    this.adminKey = up.adminKey;
    this.nodes = up.nodes;
    this.#up = up;
    this.#folder = folder;
  }

  static async start(): Promise<Cluster> {
    const folder = await mkdtemp(join(tmpdir(), 'confman-e2e-'));
    const program = join(import.meta.dirname, '..', '..', 'confman');
    const env = { ...process.env, CONFMAN_LAB: '1', CONFMAN_WEBHOOK_ALLOW: '127.0.0.1' };
    let up: RunningUp | undefined;
    try {
      up = await launchUp((args) => spawn(program, [...args, '--data', join(folder, 'data')], { stdio: ['ignore', 'pipe', 'pipe'], env }), {
        startMs: START_MS,
        stopMs: STOP_MS,
      });
      await Promise.all(up.nodes.map(untilPagesServed));
      return new Cluster(up, folder);
    } catch (error) {
      await up?.stop();
      await rm(folder, { recursive: true, force: true });
      throw error;
    }
  }

  node(id: string): ClusterNode {
    const node = this.nodes.find((each) => each.id === id);
    if (node === undefined) throw new Error(`this cluster has no ${id}`);
    return node;
  }

  async stop(): Promise<void> {
    await this.#up.stop();
    await rm(this.#folder, { recursive: true, force: true });
  }
}

/** Resolves when a node serves pages: it serves the API a little earlier. */
export async function untilPagesServed({ url }: Pick<ClusterNode, 'url'>): Promise<void> {
  const timeout = AbortSignal.timeout(START_MS);
  for (;;) {
    const { status } = await fetch(`${url}/sign-in`, { signal: timeout });
    if (status === 200) return;
    if (status !== 503) throw new Error(`${url} answers for its pages with ${status}`);
    await setTimeout(POLL_MS, undefined, { signal: timeout });
  }
}
