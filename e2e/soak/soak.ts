/** Runs three nodes on one log under a paced load, through each of its outages. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { RealCluster } from '../cluster/cluster.ts';
import { Load } from '../cluster/load.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';
import type { Subject } from './outages.ts';
import { heapMiBOf, checkGrowth, socketsOf, type Usage } from './usage.ts';

/** Three outages, and a calm period before and after each. */
const PERIODS = 7;
const WRITERS = 2;
const REST_MS = 700;
const RESUME_MS_MAX = 3_000;

export interface SoakOptions {
  readonly subject: Subject;
  readonly minutes: number;
  readonly signal: AbortSignal;
  readonly report: (text: string, ok?: boolean) => void;
}

export class Soak {
  readonly #options: SoakOptions;
  readonly #heapDir = mkdtempSync(join(tmpdir(), 'confman-soak-'));
  readonly #periodMs: number;
  readonly #sampleMs: number;
  readonly #samples: Usage[] = [];

  constructor(options: SoakOptions) {
    this.#options = options;
    this.#periodMs = (options.minutes * 60_000) / PERIODS;
    this.#sampleMs = Math.max(5_000, this.#periodMs / 8);
  }

  async run(): Promise<void> {
    const env = {
      NODE_OPTIONS: `--expose-gc --import ${new URL('heap-probe.mjs', import.meta.url).href}`,
      SOAK_HEAP_DIR: this.#heapDir,
      SOAK_HEAP_MS: String(this.#sampleMs),
    };
    const cluster = await RealCluster.start({
      log: this.#options.subject.url,
      compares: true,
      flags: ['--history-keep', '1000000/90d', '--compare-interval', '50s'],
      env,
    });
    try {
      await this.#stages(cluster);
    } catch (error) {
      for (const { id, output } of cluster.nodes) this.#options.report(`end of the log of ${id}:\n${output.slice(-2_000)}`);
      throw error;
    } finally {
      await cluster.stop();
      rmSync(this.#heapDir, { recursive: true, force: true });
    }
  }

  async #stages(cluster: RealCluster): Promise<void> {
    const { subject, report } = this.#options;
    const load = Load.begin(cluster, WRITERS);
    load.pauseMs = REST_MS;
    const first = await this.#period(cluster, 'calm');
    let last = first;
    for (const [name, outage] of Object.entries(subject.outages)) {
      await outage({
        cluster,
        sustain: (reason, nodes = cluster.nodes) => this.#sustain(cluster, name, reason, nodes),
        promoted: async (nodes = cluster.nodes) => {
          const ms = await timeToWrite(cluster, nodes);
          report(`${name}: all nodes wrote again ${ms} ms after the promotion`, ms <= RESUME_MS_MAX);
        },
      });
      await timeToWrite(cluster, cluster.nodes);
      for (const node of cluster.nodes)
        await until(`${node.id} is healthy`, async () => (await cluster.status(node)).cluster.verdict === 'healthy');
      last = await this.#period(cluster, 'calm');
    }
    await load.end();
    for (const { text, ok } of checkGrowth(first, last, this.#samples)) report(text, ok);
    for (const error of load.violations) report(error, false);
    const wrong = await wrongHistories(cluster, load);
    report(`${load.acknowledged} writes acknowledged, ${wrong} histories differ from them`, load.acknowledged > 0 && wrong === 0);
  }

  async #sustain(cluster: RealCluster, name: string, reason: string | null, nodes: readonly NodeProcess[]): Promise<void> {
    if (reason === null) return void (await this.#period(cluster, name));
    const isShown = async (): Promise<boolean> =>
      (await Promise.all(nodes.map((node) => cluster.status(node)))).every(
        ({ cluster: { verdict, reasons } }) => verdict !== 'healthy' && reasons.some(({ code }) => code === reason),
      );
    await until(`the status shows ${reason}`, isShown, 30_000);
    const shown: boolean[] = [];
    await this.#period(cluster, name, async () => shown.push(await isShown()));
    this.#options.report(
      `${name}: the status showed ${reason} in ${shown.filter(Boolean).length} of ${shown.length} samples`,
      !shown.includes(false),
    );
  }

  async #period(cluster: RealCluster, name: string, check?: () => Promise<unknown>): Promise<readonly Usage[]> {
    const { subject, signal, report } = this.#options;
    const from = this.#samples.length;
    for (let left = Math.ceil(this.#periodMs / this.#sampleMs); left > 0; left -= 1) {
      await pause(this.#sampleMs, undefined, { signal });
      const pids = cluster.nodes.filter(({ isRunning }) => isRunning).map(({ pid }) => pid);
      this.#samples.push({
        heapMiB: Math.max(...pids.map((pid) => heapMiBOf(pid, this.#heapDir, 1.5 * this.#sampleMs))),
        sockets: Math.max(...pids.map(socketsOf)),
        sessions: subject.sessions?.() ?? 0,
      });
      await check?.();
    }
    report(`${name}: ${JSON.stringify(this.#samples.at(-1))}`);
    return this.#samples.slice(from);
  }
}

/** Time until each node has acknowledged a write. */
async function timeToWrite(cluster: RealCluster, nodes: readonly NodeProcess[]): Promise<number> {
  const startMs = performance.now();
  const write = (node: NodeProcess) =>
    cluster.put(node, 'soak', node.id, String(performance.now()), { headers: { 'x-confman-max-wait': '1s' } });
  await Promise.all(nodes.map((node) => until(`${node.id} writes`, async () => (await write(node)).status < 300)));
  return Math.round(performance.now() - startMs);
}

/** Counts the keys, on each node, whose history is not exactly the acknowledged writes. */
async function wrongHistories(cluster: RealCluster, load: Load): Promise<number> {
  let wrong = 0;
  for (const { namespace, key, written } of load.entries())
    for (const node of cluster.nodes) {
      const headers = { 'x-confman-min-version': written.at(-1)?.token ?? '', 'x-confman-max-wait': '20s' };
      const { items } = await cluster.history(node, namespace, key, headers);
      const found = items.map(({ value, version }) => [value, version]).toReversed();
      if (
        !isDeepStrictEqual(
          found,
          written.map(({ value, version }) => [value, version]),
        )
      )
        wrong += 1;
    }
  return wrong;
}
