/**
 * A seeded run with a PostgreSQL whose asynchronous standby takes over without the newest writes. Nodes must write again what they
 * remember. They must detect and report every other loss, and must never serve a lost write again.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { PostgresPair } from '../../server/external-log/testing/postgres-pair.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { contentsAtOneIndex } from '../cluster/content.ts';
import { Load } from '../cluster/load.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { SeededRandom } from '../cluster/seeded-random.ts';
import { until } from '../../testing/harness/until.ts';

/**
 * `remembered`: the nodes keep running, and have what the standby lacks. `forgotten`: all nodes die with the primary, and only their states
 * contain the writes. `overwritten`: one node lacks the writes too. It starts first, and writes.
 */
export const LOSSES = ['remembered', 'forgotten', 'overwritten'] as const;
export type LossKind = (typeof LOSSES)[number];

export interface LossResult {
  readonly seed: number;
  readonly kind: LossKind;
  readonly acknowledged: number;
  /** Number of the acknowledged writes that the standby had not received. */
  readonly atRisk: number;
  /** Broken promises; none for a good run. */
  readonly findings: readonly string[];
}

const WRITERS = 4;
const WAIT = '150ms';

class LossRun {
  readonly #cluster: RealCluster;
  readonly #pair: PostgresPair;
  readonly #seeded: SeededRandom;
  readonly findings: string[] = [];
  acknowledged = 0;
  atRisk = 0;

  constructor(cluster: RealCluster, pair: PostgresPair, seeded: SeededRandom) {
    this.#cluster = cluster;
    this.#pair = pair;
    this.#seeded = seeded;
  }

  /** Lets the standby fall behind under load and take over. The nodes must write again what it lacks. */
  async remembered(): Promise<void> {
    const load = Load.begin(this.#cluster, WRITERS);
    try {
      await load.burst(20 + this.#seeded.below(60));
      await this.#pair.standby.detach();
      const before = load.acknowledged;
      await load.burst(5 + this.#seeded.below(60));
      this.atRisk = load.acknowledged - before;
      await this.#pair.failOver(() => pause(this.#seeded.below(800)));
      await load.burst(20);
    } finally {
      await load.end();
    }
    this.acknowledged = load.acknowledged;
    this.findings.push(...load.violations);
    const refilled = await Promise.all(
      this.#cluster.nodes.map(async (node) => this.#cluster.metric(node, 'confman_shared_log_refilled_total')),
    );
    if (refilled.every((count) => count === 0)) this.findings.push('nobody has written anything again');
    await this.#checkAllWritten(load);
  }

  async lost(kind: 'forgotten' | 'overwritten'): Promise<void> {
    const cluster = this.#cluster;
    const safe = Load.begin(cluster, WRITERS);
    await safe.burst(20 + this.#seeded.below(60));
    await safe.end();
    const rows = 'SELECT max(last) FROM confman_record';
    await until('the standby has everything', () => this.#pair.standby.sql(rows) === this.#pair.primary.sql(rows));
    const behind = kind === 'overwritten' ? this.#seeded.pick(cluster.nodes) : null;
    await behind?.kill();
    await this.#pair.standby.detach();
    const ahead = cluster.nodes.filter((node) => node !== behind);
    const risky = Load.begin(cluster, WRITERS);
    await risky.burst(5 + this.#seeded.below(60));
    await risky.end();
    [this.acknowledged, this.atRisk] = [safe.acknowledged + risky.acknowledged, risky.acknowledged];
    await contentsAtOneIndex(ahead);
    await Promise.all(ahead.map(async (node) => node.kill()));
    await this.#pair.failOver(() => Promise.resolve());
    if (behind === null) await this.#accept();
    else await this.#overwrite(behind, ahead);
    await cluster.ready();
    await this.#checkAllWritten(safe);
    await this.#checkStaysLost(risky);
  }

  /**
   * All nodes have the lost writes in their states, but none remembers the records. They must report the loss, stop writing, and continue
   * to serve reads.
   */
  async #accept(): Promise<void> {
    const cluster = this.#cluster;
    for (const node of cluster.nodes) node.start();
    for (const node of cluster.nodes) await this.#untilReported(node, 'store-went-back');
    for (const node of cluster.nodes) {
      const written = await cluster.put(node, 'load', 'more', 'than nothing', { headers: { 'x-confman-max-wait': WAIT } });
      if (written.status !== 503)
        this.findings.push(`${node.id} takes writes although entries are missing: ${written.status} ${written.text}`);
      const list = '/namespaces?limit=1';
      const fresh = await cluster.api(node, list, { headers: { 'x-confman-consistency': 'linearizable', 'x-confman-max-wait': WAIT } });
      if (fresh.status !== 503)
        this.findings.push(`${node.id} calls a state fresh that is ahead of its log: ${fresh.status} ${fresh.text}`);
      const old = await cluster.api(node, list);
      if (old.status !== 200) this.findings.push(`${node.id} does not even read: ${old.status} ${old.text}`);
    }
    // The manual describes these steps.
    await Promise.all(
      cluster.nodes.map(async (node) => {
        await node.terminate();
        await node.wipe();
        node.start();
      }),
    );
  }

  /**
   * Other writes take the positions of the lost ones. Nodes whose states contain the lost writes must report this, and start again without
   * their states.
   */
  async #overwrite(behind: NodeProcess, ahead: readonly NodeProcess[]): Promise<void> {
    const cluster = this.#cluster;
    behind.start();
    await cluster.ready([behind]);
    for (let count = 1 + this.#seeded.below(40); count > 0; count -= 1) {
      const { status, text } = await cluster.put(behind, 'later', `k${count}`, 'in their places');
      if (status !== 201) this.findings.push(`${behind.id} does not go on: ${status} ${text}`);
    }
    for (const node of ahead) node.start();
    for (const node of ahead) await this.#untilReported(node, 'writes-lost');
  }

  async #untilReported(node: NodeProcess, code: string): Promise<void> {
    await until(`the status of ${node.id} says ${code}`, async () =>
      (await this.#cluster.status(node)).cluster.reasons.some((reason) => reason.code === code && reason.node === node.id),
    );
  }

  /** Checks that every acknowledged write of a load exists once, and that all nodes have the same content. */
  async #checkAllWritten(load: Load): Promise<void> {
    const [source] = this.#cluster.nodes as [NodeProcess];
    for (const { namespace, key, written } of load.entries()) {
      const headers = { 'x-confman-min-version': written.at(-1)?.token ?? '', 'x-confman-max-wait': '20s' };
      const { status, items } = await this.#cluster.history(source, namespace, key, headers);
      const found = items.map(({ value, version }) => `${String(version)} ${String(value)}`).toReversed();
      const expected = written.map(({ value, version }) => `${version} ${value}`);
      if (status !== 200 || JSON.stringify(found) !== JSON.stringify(expected))
        this.findings.push(`${namespace} ${key}: ${expected.length} writes were acknowledged, and ${status} shows ${found.length}`);
    }
    const contents = await contentsAtOneIndex(this.#cluster.nodes);
    if (new Set(contents.map(({ hash }) => hash)).size > 1) this.findings.push(`the nodes differ: ${JSON.stringify(contents)}`);
  }

  /** Checks that no lost write is shown, and that no node claims to have reached its version. */
  async #checkStaysLost(load: Load): Promise<void> {
    const lost = [...load.entries()];
    for (const node of this.#cluster.nodes)
      await Promise.all(
        lost.map(async ({ namespace, key, written }) => {
          const now = await this.#cluster.get(node, namespace, key, { 'x-confman-consistency': 'linearizable' });
          if (now.status !== 404) this.findings.push(`${node.id} shows ${namespace} ${key}, which was lost: ${now.status} ${now.text}`);
          const headers = { 'x-confman-min-version': written[0]?.token ?? '', 'x-confman-max-wait': WAIT };
          const demanded = await this.#cluster.get(node, namespace, key, headers);
          if (demanded.status !== 409 && demanded.status !== 503)
            this.findings.push(`${node.id} answers for the lost version ${written[0]?.token}: ${demanded.status} ${demanded.text}`);
        }),
      );
  }
}

/** Carries out one run. Errors become findings, and are never thrown. */
export async function runLoss(seed: number): Promise<LossResult> {
  const kind = LOSSES[seed % LOSSES.length] as LossKind;
  // Nodes do not vote on a log in a store: two meet each loss. Every other seed of a kind has three, which may also differ among themselves.
  const nodes = 2 + (Math.floor(seed / LOSSES.length) % 2);
  const pair = await PostgresPair.start('asynchronous', 'confman');
  // A state counts as complete only when it is durable. The short interval makes this happen during the run.
  const flags = ['--checkpoint-interval', '100ms'];
  const cluster = await RealCluster.prepare({ productDefaults: true, isShortLived: true, nodes, log: pair.url, flags });
  const run = new LossRun(cluster, pair, new SeededRandom(seed));
  try {
    for (const node of cluster.nodes) node.start();
    await cluster.ready();
    if (kind === 'remembered') await run.remembered();
    else await run.lost(kind);
  } catch (error) {
    run.findings.push(error instanceof Error ? error.message : String(error));
  } finally {
    await cluster.stop();
    await pair.remove();
  }
  const { acknowledged, atRisk, findings } = run;
  return { seed, kind, acknowledged, atRisk, findings };
}

export function formatLoss({ seed, kind, acknowledged, atRisk, findings }: LossResult): string {
  const lines = [
    `seed ${seed}: ${acknowledged} writes acknowledged, ${atRisk} of them unknown to the standby that took over: ${kind}`,
    ...(findings.length === 0 ? ['  every promise was kept'] : findings.map((text) => `  BROKEN ${text}`)),
    ...(findings.length === 0 ? [] : [`  replay    npm run faults -- --standby asynchronous --seed ${seed}`]),
  ];
  return `${lines.join('\n')}\n`;
}
