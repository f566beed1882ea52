/** Takes a cluster under its workload through each outage of its log. */
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { isAboutUsage, OVERLOAD_LINGER_MS } from '../../lib/contract/cluster-health.ts';
import { until } from '../../testing/harness/until.ts';
import type { RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { Applications } from './applications.ts';
import type { Subject } from './outages.ts';
import { Production } from './production.ts';
import { checkGrowth, checkStore, diskMiBOf, heapMiBOf, residentMiBOf, socketsOf, type Usage } from './usage.ts';
import { type Report, Workload } from './workload.ts';

/** Three outages, and a calm period before and after each. */
const PERIODS = 7;
const RESUME_MS_MAX = 3_000;
/** `withHandshakes` applies where one thread first has to make thousands of TLS handshakes. */
const RECOVER_SECONDS_MAX = { plain: 60, withHandshakes: 240 } as const;
/** Mean of the instances' streams, in any period. The other subscribers would saturate their thread before they reached it. */
const RETRIES_PER_MINUTE_MAX = 20;
/** Time that an activity may take beyond an outage. */
const PATIENCE_MS = 300_000;
/** Reasons of the status under which no node can know that it is current. */
const STALE_REASONS: ReadonlySet<string> = new Set(['no-leader', 'store-unreachable']);

export interface SoakOptions {
  readonly subject: Subject;
  readonly minutes: number;
  /** Folder to which the logs of nodes and agents are copied at the end. */
  readonly logDir: string;
  readonly signal: AbortSignal;
  readonly report: Report;
}

export class Soak {
  readonly #options: SoakOptions;
  readonly #heapDir = mkdtempSync(join(tmpdir(), 'confman-soak-'));
  readonly #applications = new Applications();
  readonly #periodMs: number;
  readonly #sampleMs: number;
  readonly #samples: Usage[] = [];

  constructor(options: SoakOptions) {
    this.#options = options;
    this.#periodMs = (options.minutes * 60_000) / PERIODS;
    this.#sampleMs = this.#periodMs / Math.min(8, Math.ceil(this.#periodMs / 20_000));
  }

  async run(): Promise<void> {
    const { subject, logDir, signal } = this.#options;
    const probe = {
      NODE_OPTIONS: `--expose-gc --import ${new URL('heap-probe.mjs', import.meta.url).href}`,
      SOAK_HEAP_DIR: this.#heapDir,
      SOAK_HEAP_MS: String(this.#sampleMs),
    };
    const production = await Production.prepare(subject.url, probe, this.#periodMs + PATIENCE_MS);
    try {
      signal.throwIfAborted();
      const interrupted = once(signal, 'abort').then(() => signal.throwIfAborted());
      await Promise.race([this.#stages(production, probe), interrupted]);
    } finally {
      this.#applications.stop();
      mkdirSync(logDir, { recursive: true });
      for (const [at, log] of this.#applications.agentLogs.entries()) writeFileSync(join(logDir, `agent-${at}.log`), log);
      for (const { id, spec, output } of production.cluster.nodes) if (output !== '') cpSync(spec.logFile, join(logDir, `${id}.log`));
      await production.cluster.stop();
      rmSync(this.#heapDir, { recursive: true, force: true });
    }
  }

  async #stages(production: Production, probe: Readonly<Record<string, string>>): Promise<void> {
    const { subject, report } = this.#options;
    const { cluster, voters } = production;
    const workload = new Workload(production, this.#applications, report);
    const env = await production.start();
    await workload.warmUp();
    await this.#applications.start({ ...env, ...probe });
    workload.begin();
    report('the workload has begun');
    const first = await this.#calm(cluster, workload);
    const { tokenFailure } = await this.#applications.survey();
    report(`failed reads with a token before the first outage: ${tokenFailure ?? 'none'}`, tokenFailure === null);
    let last = first;
    // The first outage is likely to interrupt the rotation.
    await production.beginRotation();
    const rotation = production.finishRotation().then(
      () => report('the encryption key is rotated', true),
      (error: unknown) => report(`key rotation: ${String(error)}`, false),
    );
    for (const [name, outage] of Object.entries(subject.outages)) {
      await outage({
        cluster,
        voters,
        sustain: (reason, nodes = cluster.nodes) => this.#sustain(cluster, name, reason, nodes),
        promoted: async (nodes = cluster.nodes) => {
          const ms = await timeToWrite(cluster, nodes);
          report(`${name}: all nodes wrote again ${ms} ms after the promotion`, ms <= RESUME_MS_MAX);
        },
      });
      await this.#recover(production, name);
      last = await this.#calm(cluster, workload);
    }
    await rotation;
    await workload.end();
    const equalBefore = countLogged(cluster, 'states-equal');
    await this.#recover(production, 'n1 restarted');
    await production.until('the states are compared again', () => countLogged(cluster, 'states-equal') > equalBefore);
    const differences = countLogged(cluster, 'states-differ');
    report(`${differences} comparisons have found different states`, differences === 0);
    if (subject.url !== undefined) {
      const { text, ok } = await checkStore(subject.url);
      report(text, ok);
    }
    for (const { text, ok } of checkGrowth(first, last, this.#samples)) report(text, ok);
  }

  async #recover(production: Production, name: string): Promise<void> {
    const { cluster } = production;
    const startMs = performance.now();
    const elapsedSeconds = (): number => Math.round((performance.now() - startMs) / 1000);
    await production.until('no instance is stale', () => !this.#applications.hasStaleInstances);
    const instances = elapsedSeconds();
    for (const node of cluster.nodes) await production.until(`${node.id} responds`, async () => cluster.status(node));
    await timeToWrite(cluster, cluster.nodes);
    // Nodes may be overloaded until all applications are back.
    await untilHealthy(production, 'overloaded');
    const nodes = elapsedSeconds();
    await production.until('no application is stale', async () => (await this.#applications.survey()).stale === 0);
    const all = elapsedSeconds();
    await untilHealthy(production);
    const healthy = elapsedSeconds();
    const { plain, withHandshakes } = RECOVER_SECONDS_MAX;
    const ok = instances <= plain && nodes <= plain && all <= withHandshakes && healthy <= withHandshakes + OVERLOAD_LINGER_MS / 1000;
    this.#options.report(
      `${name}: instances had recovered after ${instances} s, nodes after ${nodes} s, all applications after ${all} s, the status after ${healthy} s`,
      ok,
    );
  }

  async #calm(cluster: RealCluster, workload: Workload): Promise<readonly Usage[]> {
    const before = { nodes: workload.tokenReads, views: (await this.#applications.survey()).tokenReads };
    const samples = await this.#period(cluster, 'calm');
    const [atNodes, inViews] = [workload.tokenReads - before.nodes, (await this.#applications.survey()).tokenReads - before.views];
    this.#options.report(`calm: ${atNodes} reads with a token at nodes, ${inViews} in views`, atNodes > 0 && inViews > 0);
    return samples;
  }

  async #sustain(cluster: RealCluster, name: string, reason: string | null, nodes: readonly NodeProcess[]): Promise<void> {
    if (reason === null) return void (await this.#period(cluster, name));
    const isShown = async (): Promise<boolean> => {
      const statuses = await Promise.all(nodes.map((node) => cluster.status(node)));
      const { stale, total } = await this.#applications.survey();
      if (STALE_REASONS.has(reason) && stale < total) return false;
      return statuses.every(({ cluster: { verdict, reasons } }) => verdict !== 'healthy' && reasons.some(({ code }) => code === reason));
    };
    const what = `the status showed ${reason}${STALE_REASONS.has(reason) ? ', and all applications were stale,' : ''}`;
    await until(what, isShown, { timeoutMs: 60_000, intervalMs: 1_000 });
    const shown: boolean[] = [];
    await this.#period(cluster, name, async () => shown.push(await isShown().catch(() => false)));
    this.#options.report(`${name}: ${what} in ${shown.filter(Boolean).length} of ${shown.length} samples`, !shown.includes(false));
  }

  async #period(cluster: RealCluster, name: string, check?: () => Promise<unknown>): Promise<readonly Usage[]> {
    const from = this.#samples.length;
    const before = this.#applications.retriesPerStream;
    for (let left = Math.round(this.#periodMs / this.#sampleMs); left > 0; left -= 1) {
      await pause(this.#sampleMs);
      this.#samples.push(this.#measure(cluster));
      await check?.();
    }
    const retriesPerMinute = Number((((this.#applications.retriesPerStream - before) / this.#periodMs) * 60_000).toFixed(1));
    this.#options.report(
      `${name}: ${JSON.stringify({ ...this.#samples.at(-1), retriesPerMinute })}`,
      retriesPerMinute <= RETRIES_PER_MINUTE_MAX,
    );
    return this.#samples.slice(from);
  }

  #measure({ nodes }: RealCluster): Usage {
    const pids = nodes.filter(({ isRunning }) => isRunning).map(({ pid }) => pid);
    const heapOf = (pid: number): number => heapMiBOf(pid, this.#heapDir, 1.5 * this.#sampleMs);
    const [instancesHeapMiB = 0, readersHeapMiB = 0] = this.#applications.subscriberPids.map(heapOf);
    return {
      heapMiB: Math.max(...pids.map(heapOf)),
      residentMiB: Math.max(...pids.map(residentMiBOf)),
      diskMiB: Math.max(...nodes.map(({ spec }) => diskMiBOf(spec.data))),
      sockets: pids.reduce((sum, pid) => sum + socketsOf(pid), 0),
      sessions: this.#options.subject.sessions?.() ?? 0,
      agentHeapMiB: Math.max(...this.#applications.agentPids.map(heapOf)),
      instancesHeapMiB,
      readersHeapMiB,
    };
  }
}

/** Counts a message in the logs of all nodes, over all their starts. */
function countLogged({ nodes }: RealCluster, message: string): number {
  return nodes.reduce((sum, { spec }) => sum + readFileSync(spec.logFile, 'utf8').split(`"msg":"${message}"`).length - 1, 0);
}

/** Time until each node has acknowledged a write. */
async function timeToWrite(cluster: RealCluster, nodes: readonly NodeProcess[]): Promise<number> {
  const startMs = performance.now();
  const write = (node: NodeProcess) =>
    cluster.put(node, 'soak', node.id, String(performance.now()), { headers: { 'x-confman-max-wait': '1s' } });
  await Promise.all(nodes.map((node) => until(`${node.id} writes`, async () => (await write(node)).status < 300)));
  return Math.round(performance.now() - startMs);
}

/** @param tolerated the code of a reason that may remain */
async function untilHealthy(production: Production, tolerated?: string): Promise<void> {
  const { cluster } = production;
  for (const node of cluster.nodes)
    await production.until(`${node.id} is healthy`, async () => {
      const { verdict, reasons } = (await cluster.status(node)).cluster;
      if (verdict === 'healthy' || (reasons.length > 0 && reasons.every((reason) => reason.code === tolerated || isAboutUsage(reason))))
        return true;
      throw new Error(JSON.stringify(reasons));
    });
}
