/** Causes random faults, which the seed determines, for some time. Then heals everything. */
import { setTimeout as pause } from 'node:timers/promises';
import type { StandbyStore } from '../../server/external-log/testing/standby-store.ts';
import type { RealCluster } from '../cluster/cluster.ts';
import { damageLog, damageState, hasLog, tearTail } from '../cluster/damage.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { SeededRandom } from '../cluster/seeded-random.ts';
import { until } from '../../testing/harness/until.ts';
import { limitFiles } from './file-limit.ts';
import { add, remove, untilVoter } from './member-faults.ts';
import { type FaultKind, isStoreFault, type Profile, type StoreFault } from './profile.ts';
import { StoreFaults } from './store-faults.ts';

export interface Fault {
  /** Time since the start of the run. */
  readonly atMs: number;
  readonly kind: FaultKind | 'ended' | 'heal';
  readonly what: string;
}

export interface NemesisOptions {
  readonly cluster: RealCluster;
  readonly profile: Profile;
  readonly nowMs: () => number;
  /** Store that keeps the log; null if the nodes keep it. */
  readonly store: StandbyStore | null;
}

const RESUME_APPLY_EVERY_MS = 500;
const FULL = { '--disk-reserve': '500TiB' };
const PAUSE_MS = { min: 60, max: 900 };
const JUMPS_MS = [-7_200_000, -4_000, -300, 300, 4_000, 7_200_000];

export class Nemesis {
  readonly faults: Fault[] = [];
  /** Nodes whose disk was damaged or wiped. They are out of service until they are replaced. */
  readonly lost = new Set<NodeProcess>();
  /** Nodes that have lost a disk or were removed at any time. Their logs may contain messages about it. */
  readonly struck = new Set<NodeProcess>();
  /** Whether a disk is lost. Only one may be lost at a time, because a replacement may not have caught up yet. */
  #isDiskLost = false;
  readonly #options: NemesisOptions;
  readonly #store: StoreFaults | null;
  readonly #seeded: SeededRandom;
  /** Nodes that are stopped or paused, or soon will be. Each node has only one such fault at a time. */
  readonly #busy = new Set<NodeProcess>();
  /** Faults that have not ended yet. */
  readonly #pending = new Set<Promise<void>>();
  #isHealing = false;
  #endWaits: () => void = () => undefined;
  readonly #waitsEnded = new Promise<void>((resolve) => (this.#endWaits = resolve));

  constructor(options: NemesisOptions) {
    this.#options = options;
    const note = (kind: StoreFault, what: string): void => this.#note(kind, what);
    this.#store = options.store === null ? null : new StoreFaults({ store: options.store, note, wait: async (ms) => this.#wait(ms) });
    // This seed is different from the one that has drawn the profile, so that the numbers are not the same.
    this.#seeded = new SeededRandom(options.profile.seed ^ 0x5bd1e995);
  }

  get #nodes(): readonly NodeProcess[] {
    return this.#options.cluster.nodes;
  }

  /** Causes faults until the pauses between them add up to the time of the profile, so that a busy machine draws no fewer. */
  async run(): Promise<void> {
    const { profile } = this.#options;
    let leftMs = profile.seconds * 1_000;
    while (leftMs > 0 && profile.kinds.length > 0) {
      const pauseMs = PAUSE_MS.min + this.#seeded.below(PAUSE_MS.max - PAUSE_MS.min);
      leftMs -= pauseMs;
      await this.#wait(pauseMs);
      const drawn = this.#seeded.pick(profile.kinds);
      // Every run with a store begins with a failover, because such runs are about that.
      const kind = this.faults.length === 0 && profile.kinds.includes('fail-over') ? 'fail-over' : drawn;
      const node = this.#seeded.pick(this.#nodes);
      const other = this.#seeded.pick(this.#options.cluster.others(node));
      // Each fault draws the same number of random numbers, even if it does not happen, so that all later faults stay the same.
      const [durationDraw, draw] = [this.#seeded.below(1_000), this.#seeded.below(1_000)];
      this.#inject(kind, node, other, durationDraw / 1_000, draw / 1_000);
    }
  }

  /** Ends every fault. Afterwards all nodes run that still can, all links are open, and all clocks are right. */
  async heal(): Promise<void> {
    const { cluster } = this.#options;
    this.#isHealing = true;
    this.#endWaits();
    this.#note('heal', 'everything');
    cluster.network.healAll();
    for (const node of this.#nodes) node.resume();
    while (this.#pending.size > 0) {
      // Unfinished faults may need a node that is still holding back entries.
      await Promise.all(
        this.#nodes.filter(({ isRunning }) => isRunning).map(async (node) => this.#lab(node, { holdApply: false }).catch(() => null)),
      );
      await Promise.race([Promise.all(this.#pending), pause(RESUME_APPLY_EVERY_MS)]);
    }
    for (const node of this.#nodes) {
      node.resume();
      if (!node.isRunning) {
        this.#note('ended', `${node.id} by itself, though nothing had been done to it`);
        node.start();
      } else if (!this.lost.has(node)) {
        const defaults = { holdApply: false, clockOffsetMs: 0 };
        await until(`${node.id} takes the lab's orders`, async () => (await this.#lab(node, defaults)) === 200);
      }
    }
  }

  #note(kind: Fault['kind'], what: string): void {
    this.faults.push({ atMs: Math.round(this.#options.nowMs()), kind, what });
  }

  /** Resolves after some time, or as soon as the cluster is healed. */
  async #wait(ms: number): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    const elapsed = new Promise<void>((resolve) => (timer = setTimeout(resolve, ms)));
    await Promise.race([elapsed, this.#waitsEnded]);
    clearTimeout(timer);
  }

  #inBackground(work: () => Promise<void>): void {
    const promise = work()
      .catch((error: unknown) => this.#note('ended', `a fault could not be carried out: ${String(error)}`))
      .finally(() => this.#pending.delete(promise));
    this.#pending.add(promise);
  }

  #inject(kind: FaultKind, node: NodeProcess, other: NodeProcess, durationDraw: number, draw: number): void {
    const durationMs = 150 + durationDraw * 1_800;
    if (isStoreFault(kind)) {
      this.#inBackground(async () => this.#store?.inject(kind, durationMs));
      return;
    }
    switch (kind) {
      case 'kill':
      case 'stop':
      case 'tear':
      case 'flip':
      case 'wipe':
      case 'replace':
      case 'rejoin':
      case 'disk-full':
      case 'disk-fails':
      case 'pause':
        if (!this.#busy.has(node)) this.#occupy(node, async () => this.#onProcess(kind, node, durationMs, draw));
        return;
      case 'kill-all':
        this.#note(kind, 'all that run');
        for (const each of this.#nodes) if (!this.#busy.has(each)) this.#occupy(each, async () => this.#restart(each, draw * 300));
        return;
      case 'isolate':
        this.#partition(kind, `${node.id} from all`, (from, to) => from === node || to === node, durationMs, draw);
        return;
      case 'one-way':
        if (draw < 0.5) this.#partition(kind, `nothing reaches ${node.id}`, (_, to) => to === node, durationMs, draw);
        else this.#partition(kind, `nothing leaves ${node.id}`, (from) => from === node, durationMs, draw);
        return;
      case 'partial':
        this.#partition(
          kind,
          `${node.id} and ${other.id}`,
          (from, to) => [from, to].includes(node) && [from, to].includes(other),
          durationMs,
          draw,
        );
        return;
      case 'delay':
        this.#delay(node, durationMs, draw);
        return;
      case 'reset':
        this.#note(kind, `${node.id} and ${other.id}`);
        this.#options.cluster.network.reset(node.id, other.id);
        return;
      case 'clock':
        this.#inBackground(async () => this.#injectByLab(kind, node, { clockOffsetMs: JUMPS_MS[Math.floor(draw * JUMPS_MS.length)] ?? 0 }));
        return;
      case 'hold-apply':
        this.#inBackground(async () => {
          await this.#injectByLab(kind, node, { holdApply: true });
          await this.#wait(durationMs);
          await this.#injectByLab(kind, node, { holdApply: false });
        });
        return;
      case 'transfer':
        this.#inBackground(async () => this.#transfer(node, other));
        return;
      default:
        throw new Error(`a fault of unknown kind: ${String(kind)}`);
    }
  }

  #occupy(node: NodeProcess, work: () => Promise<void>): void {
    this.#busy.add(node);
    this.#inBackground(async () => work().finally(() => this.#busy.delete(node)));
  }

  async #restart(node: NodeProcess, waitMs: number): Promise<void> {
    await node.kill();
    await this.#wait(waitMs);
    node.start();
  }

  async #onProcess(kind: FaultKind, node: NodeProcess, durationMs: number, draw: number): Promise<void> {
    switch (kind) {
      case 'pause':
        this.#note(kind, `${node.id} for ${Math.round(2 * durationMs)} ms`);
        node.pause();
        await this.#wait(2 * durationMs);
        node.resume();
        return;
      case 'kill':
        this.#note(kind, node.id);
        return this.#restart(node, durationMs);
      case 'stop': {
        this.#note(kind, node.id);
        const { code, signal } = await node.terminate();
        // A process that is still starting has no handler for the signal, so the signal itself ends it.
        const wasStarting = signal === 'SIGTERM' && node.logged('listening').length === 0;
        if (code !== 0 && !wasStarting) this.#note('ended', `${node.id} was told to stop and ended with ${code ?? signal ?? ''}`);
        await this.#wait(durationMs);
        node.start();
        return;
      }
      case 'tear':
        this.#note(kind, node.id);
        await node.kill();
        if (!this.lost.has(node) && hasLog(node)) tearTail(node);
        node.start();
        return;
      case 'flip':
      case 'wipe':
        return this.#loseDisk(kind, node, durationMs, draw);
      case 'replace':
        return this.#replace(node, durationMs);
      case 'rejoin':
        return this.#rejoin(node, durationMs);
      case 'disk-full':
        return this.#fillDisk(node, durationMs);
      default:
        return this.#failDisk(node, durationMs, draw);
    }
  }

  /** Damages or wipes the disk of one node. Only one disk may be lost at a time, so that two complete ones are left. */
  async #loseDisk(kind: 'flip' | 'wipe', node: NodeProcess, durationMs: number, draw: number): Promise<void> {
    if (this.#isDiskLost) return;
    this.#isDiskLost = true;
    this.lost.add(node);
    this.struck.add(node);
    // After a kill, a flipped bit in the last record would look like an interrupted write. Therefore the node must first end normally. If
    // it does not, its disk is not damaged.
    if (kind === 'flip' && (await node.terminate()).code !== 0) {
      this.lost.delete(node);
      this.#isDiskLost = false;
      node.start();
      return;
    }
    await node.kill();
    if (kind === 'wipe') await node.wipe();
    else if (draw < 0.5) damageLog(node);
    else damageState(node);
    this.#note(kind, kind === 'wipe' ? node.id : `${node.id}, ${draw < 0.5 ? 'log' : 'state'}`);
    await this.#wait(durationMs / 2);
    node.start();
  }

  /**
   * Replaces a node whose disk is lost by one with an empty disk, whatever the state of the links. If this has not finished when the
   * cluster is healed, it finishes then.
   */
  async #replace(node: NodeProcess, durationMs: number): Promise<void> {
    if (this.#isDiskLost && !this.lost.has(node)) return;
    this.#isDiskLost = true;
    this.lost.add(node);
    this.struck.add(node);
    this.#note('replace', node.id);
    await node.kill();
    await node.wipe();
    await this.#wait(durationMs / 4);
    await add(this.#options.cluster, node, node.id);
    this.#startAdded('replace', node);
  }

  /** Removes a healthy node, which then ends by itself, and adds it again as a new member with the same name and an empty disk. */
  async #rejoin(node: NodeProcess, durationMs: number): Promise<void> {
    if (this.#isDiskLost) return;
    this.#isDiskLost = true;
    this.struck.add(node);
    this.#note('rejoin', `${node.id} is to go`);
    await remove(this.#options.cluster, node);
    await node.wipe();
    await this.#wait(durationMs / 4);
    await add(this.#options.cluster, node);
    this.#startAdded('rejoin', node);
  }

  /** Starts a node that was added. From now on it can have any fault. The next disk may be lost as soon as the node votes. */
  #startAdded(kind: FaultKind, node: NodeProcess): void {
    this.#note(kind, `${node.id} may join`);
    node.start();
    this.lost.delete(node);
    this.#inBackground(async () => {
      await untilVoter(this.#options.cluster, node);
      this.#note(kind, `${node.id} votes`);
      this.#isDiskLost = false;
    });
  }

  /** Restarts a node with a nearly full disk, and then makes it the leader. */
  async #fillDisk(node: NodeProcess, durationMs: number): Promise<void> {
    this.#note('disk-full', node.id);
    await node.terminate();
    node.start(FULL);
    await this.#wait(durationMs);
    await this.#transfer(node, node);
    await this.#wait(durationMs);
    await node.kill();
    node.start();
  }

  /** Lets all writes beyond a certain size of a file fail. The process must end itself, and is started again without the limit. */
  async #failDisk(node: NodeProcess, durationMs: number, draw: number): Promise<void> {
    this.#note('disk-fails', node.id);
    limitFiles(node.pid, Math.floor(draw * 300_000));
    await Promise.race([node.ended(), this.#wait(3 * durationMs)]);
    await this.#restart(node, durationMs / 4);
  }

  #partition(kind: FaultKind, what: string, cut: (from: NodeProcess, to: NodeProcess) => boolean, durationMs: number, draw: number): void {
    const { network } = this.#options.cluster;
    const links = this.#nodes.flatMap((from) => this.#nodes.filter((to) => to !== from && cut(from, to)).map((to) => [from, to] as const));
    this.#note(kind, `${what} for ${Math.round(2 * durationMs)} ms`);
    for (const [from, to] of links) network.cut(from.id, to.id);
    this.#inBackground(async () => {
      await this.#wait(2 * durationMs);
      // Either the bytes that were held back arrive late, or the connections are reset and the bytes are lost.
      if (draw % 0.1 < 0.05) for (const [from, to] of links) network.reset(from.id, to.id);
      for (const [from, to] of links) network.heal(from.id, to.id);
    });
  }

  #delay(node: NodeProcess, durationMs: number, draw: number): void {
    const { network, others } = { network: this.#options.cluster.network, others: this.#options.cluster.others(node) };
    const maxMs = Math.round(10 + draw * 400);
    this.#note('delay', `${node.id} by up to ${maxMs} ms for ${Math.round(3 * durationMs)} ms`);
    for (const other of others) {
      network.delay(other.id, node.id, 0, maxMs);
      network.delay(node.id, other.id, 0, maxMs);
    }
    this.#inBackground(async () => {
      await this.#wait(3 * durationMs);
      for (const other of others) {
        network.heal(other.id, node.id);
        network.heal(node.id, other.id);
      }
    });
  }

  /** Requests a transfer of leadership from any node. A cluster without a leader refuses it. */
  async #transfer(node: NodeProcess, via: NodeProcess): Promise<void> {
    this.#note('transfer', `to ${node.id}`);
    await this.#options.cluster
      .api(via, '/cluster/groups/default/leader', { method: 'POST', body: { node: node.id }, timeoutMs: 2_000 })
      .catch(() => null);
  }

  /** Changes a setting of the lab. A node that is stopped or paused does not receive the request. */
  async #injectByLab(kind: FaultKind, node: NodeProcess, change: Readonly<Record<string, unknown>>): Promise<void> {
    if (this.#isHealing) return;
    this.#note(kind, `${node.id} ${JSON.stringify(change)}`);
    await this.#lab(node, change).catch(() => null);
  }

  async #lab(node: NodeProcess, change: Readonly<Record<string, unknown>>): Promise<number> {
    const { status } = await this.#options.cluster.api(node, '/lab', { method: 'POST', body: change, timeoutMs: 2_000 });
    return status;
  }
}
