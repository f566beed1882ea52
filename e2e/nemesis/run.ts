/**
 * A seeded run. It starts a cluster of real processes and clients of all kinds, causes faults, heals the cluster, and checks the result.
 */
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatRecordLines } from '../../testing/history/formats/record-lines.ts';
import { EtcdMembers } from '../../server/external-log/testing/etcd-members.ts';
import { PostgresPair } from '../../server/external-log/testing/postgres-pair.ts';
import type { StandbyStore } from '../../server/external-log/testing/standby-store.ts';
import { RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';
import { collectEvidence, leftovers, unexpectedExits } from './collect-evidence.ts';
import { type Evidence, type Finding, checkEvidence } from './checker.ts';
import { type Fault, Nemesis } from './nemesis.ts';
import { type Profile, type ProfileOptions, drawProfile } from './profile.ts';
import { Recorder } from './recorder.ts';
import { forgetStalls } from './stalls.ts';
import { watchStatus } from './status-watch.ts';
import { OWN, SHARED, Workload } from './workload.ts';

/** Longest run that ends before its nodes gain from V8's defaults. */
const SHORT_RUN_SECONDS = 10;

export interface RunOptions extends ProfileOptions {
  /** Path of another build of the program. */
  readonly program?: string | undefined;
  /** Prepares additional work before the faults begin. The returned function does it, and has to end when `healed` aborts. */
  readonly alongside?: ((cluster: RealCluster) => Promise<(healed: AbortSignal) => Promise<void>>) | undefined;
}

export interface RunResult {
  readonly profile: Profile;
  readonly faults: readonly Fault[];
  /** Number of operations by kind and outcome. */
  readonly counts: Readonly<Record<string, number>>;
  readonly findings: readonly Finding[];
  /** Folder with the evidence of a failed run; null for a good one. */
  readonly evidence: string | null;
}

/** Repeats a write until it is acknowledged. */
async function writeUntilAcknowledged(
  cluster: RealCluster,
  node: NodeProcess,
  recorder: Recorder,
  namespace: string,
  key: string,
): Promise<string> {
  const value = `${namespace} ${key} through ${node.id}`;
  return until(`${node.id} takes ${key}`, async () => {
    const call = recorder.now;
    const headers = { 'idempotency-key': value, 'x-confman-max-wait': '2s' };
    const { status, token, text } = await cluster.put(node, namespace, key, value, { headers });
    if (status !== 201 && status !== 200) throw new Error(text);
    const answer = { outcome: 'written' as const, at: recorder.now, token };
    recorder.operations.push({ op: 'put', session: `${key} ${node.id}`, node: node.id, key: `${namespace} ${key}`, value, call, answer });
    return token;
  });
}

class Run {
  readonly profile: Profile;
  readonly recorder = new Recorder();
  readonly #cluster: RealCluster;
  readonly #nemesis: Nemesis;
  evidence: Evidence | null = null;

  constructor(profile: Profile, cluster: RealCluster, store: StandbyStore | null) {
    this.profile = profile;
    this.#cluster = cluster;
    this.#nemesis = new Nemesis({ cluster, profile, nowMs: () => this.recorder.now, store });
  }

  get faults(): readonly Fault[] {
    return this.#nemesis.faults;
  }

  /** Returns processes that ended by themselves or were quarantined, although no fault can explain it. */
  unexpectedExits(): readonly Finding[] {
    return [...unexpectedExits(this.#cluster, this.#nemesis.struck)];
  }

  async execute({ alongside }: RunOptions): Promise<readonly Finding[]> {
    const [first] = this.#cluster.nodes as [NodeProcess];
    const since = await writeUntilAcknowledged(this.#cluster, first, this.recorder, OWN, 'begin');
    await writeUntilAcknowledged(this.#cluster, first, this.recorder, SHARED, 'begin');
    const work = await alongside?.(this.#cluster);
    const workload = Workload.start(this.#cluster, this.recorder, this.profile.seed, since);
    const healed = new AbortController();
    const acknowledged = (): number => this.recorder.operations.filter(({ op, answer }) => op !== 'read' && answer !== null).length;
    const status = watchStatus(this.#cluster, acknowledged, healed.signal);
    const additional = work?.(healed.signal);
    try {
      await this.#nemesis.run();
      workload.slowDown();
      await this.#nemesis.heal();
      healed.abort();
      await additional;
      return [...(await status), ...(await this.#verify(workload))];
    } finally {
      healed.abort();
      workload.abandon();
    }
  }

  /** After the cluster is healed, checks that it makes progress, ends all clients, and verifies the run. */
  async #verify(workload: Workload): Promise<readonly Finding[]> {
    const cluster = this.#cluster;
    const { lost } = this.#nemesis;
    const intact = cluster.nodes.filter((node) => !lost.has(node));
    // A stuck node must not hide that the others have lost a write.
    const stuck = new Map<NodeProcess, Finding>();
    await Promise.all(
      intact.map(async (node) =>
        cluster.ready([node]).catch((error: unknown) => stuck.set(node, { rule: 'answers', text: String(error) })),
      ),
    );
    const ready = intact.filter((node) => !stuck.has(node));
    // The others may have no quorum then.
    if (stuck.size > 0 && stuck.size + lost.size > 1) return [...stuck.values(), ...this.unexpectedExits()];
    await workload.end();
    // An entry is written through every node, and all nodes must show the last one.
    let token = '';
    for (const node of ready) token = await writeUntilAcknowledged(cluster, node, this.recorder, OWN, `end-${node.id}`);
    for (const node of ready) {
      const headers = { 'x-confman-min-version': token, 'x-confman-max-wait': '20s' };
      const read = await cluster.get(node, OWN, `end-${ready.at(-1)?.id ?? ''}`, headers);
      if (read.status !== 200)
        stuck.set(node, { rule: 'answers', text: `${node.id} does not reach ${token}: ${read.status} ${read.text}` });
    }
    const behind = await workload.endConsumers(token.slice(token.lastIndexOf('/') + 1));
    const current = intact.filter((node) => !stuck.has(node));
    if (current.length === 0) return [...stuck.values(), ...this.unexpectedExits()];
    this.evidence = await collectEvidence(cluster, this.recorder, current, token);
    const watch = behind.map((text): Finding => ({ rule: 'watch', text }));
    const others = stuck.size > 0 ? [...stuck.values(), ...this.unexpectedExits()] : await this.#otherFindings(intact);
    return [...watch, ...checkEvidence(this.evidence), ...others];
  }

  async #otherFindings(intact: readonly NodeProcess[]): Promise<readonly Finding[]> {
    const cluster = this.#cluster;
    const { lost } = this.#nemesis;
    const findings: Finding[] = this.recorder.unexpected.map((text) => ({ rule: 'answers', text }));
    for (const { kind, what } of this.faults) if (kind === 'ended') findings.push({ rule: 'processes', text: what });
    for (const node of lost) {
      await node.listening();
      const { status, text } = await cluster.get(node, SHARED, 's0');
      if (status !== 503)
        findings.push({ rule: 'answers', text: `${node.id} has lost its disk and answers ${status}: ${text.slice(0, 300)}` });
    }
    const engine = this.profile.standby === null ? 'raft' : 'shared_log';
    for (const node of intact) {
      for (const gauge of ['confman_read_waiters', `confman_${engine}_proposals_pending`, `confman_${engine}_reads_pending`])
        await until(`${gauge} of ${node.id} is back at 0`, async () => (await cluster.metric(node, gauge)) === 0);
    }
    for (const [at, exit] of (await Promise.all(cluster.nodes.map(async (node) => node.terminate()))).entries())
      if (exit.code !== 0)
        findings.push({
          rule: 'processes',
          text: `${cluster.nodes[at]?.id ?? ''} ended with ${JSON.stringify(exit)} when it was told to stop`,
        });
    return [...findings, ...this.unexpectedExits(), ...leftovers(cluster.folder)];
  }
}

/** Keeps the evidence of a failed run. @returns its folder */
function saveEvidence(run: Run, cluster: RealCluster, findings: readonly Finding[]): string {
  const folder = join(tmpdir(), 'confman-faults', `seed-${run.profile.seed}`);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  cpSync(cluster.folder, join(folder, 'nodes'), { recursive: true });
  writeFileSync(join(folder, 'history.jsonl'), formatRecordLines(run.recorder.operations));
  const rest = { profile: run.profile, findings, faults: run.faults, counts: run.recorder.counts(), watched: run.recorder.watched };
  writeFileSync(
    join(folder, 'run.json'),
    `${JSON.stringify({ ...rest, histories: Object.fromEntries(run.evidence?.histories ?? []), audit: run.evidence?.audit, contents: run.evidence?.contents }, null, 2)}\n`,
  );
  return folder;
}

/** Carries out a run on a cluster that is ready, and then ends the cluster's processes. */
async function execute(run: Run, cluster: RealCluster, options: RunOptions): Promise<readonly Finding[]> {
  let stage = 'before any fault';
  try {
    const voters = cluster.nodes.slice(0, 3);
    for (const node of voters) node.start();
    await cluster.ready(voters);
    for (const node of cluster.others(...voters)) await cluster.addReadReplica(cluster.node('n1'), node);
    stage = 'after healing';
    return await run.execute(options);
  } catch (error) {
    // If a run does not continue, the reason is often a process that has ended.
    return [...run.unexpectedExits(), { rule: 'answers', text: `${stage}: ${error instanceof Error ? error.message : String(error)}` }];
  } finally {
    for (const node of cluster.nodes) node.resume();
    await Promise.all(cluster.nodes.map(async (node) => node.kill()));
  }
}

async function startStore(kind: Profile['standby']): Promise<StandbyStore | null> {
  if (kind === null) return null;
  return kind === 'etcd' ? EtcdMembers.start('confman') : PostgresPair.start(kind, 'confman');
}

/** Carries out one run. Errors become findings, and are never thrown, even if the cluster does not become ready. */
export async function runSeed(options: RunOptions): Promise<RunResult> {
  const profile = drawProfile(options);
  const store = await startStore(profile.standby);
  const { program } = options;
  const size = { nodes: 3 + profile.readReplicas, joining: profile.readReplicas };
  const cluster = await RealCluster.prepare({
    productDefaults: true,
    isShortLived: profile.seconds <= SHORT_RUN_SECONDS,
    ...size,
    proxied: true,
    compares: true,
    flags: profile.flags,
    program,
    log: store?.url,
  });
  forgetStalls();
  try {
    const run = new Run(profile, cluster, store);
    const findings = await execute(run, cluster, options);
    const evidence = findings.length === 0 ? null : saveEvidence(run, cluster, findings);
    return { profile, faults: run.faults, counts: run.recorder.counts(), findings, evidence };
  } finally {
    await cluster.stop();
    await store?.remove();
  }
}
