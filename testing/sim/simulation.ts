/**
 * Runs one seed: forms a cluster of real nodes with simulated I/O, lets clients work during injected faults, heals everything and requires
 * progress. A violated guarantee ends the run with an alarm.
 */
import { assert, InvariantError, must } from '../../lib/kernel/assert.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { type NodeIdentity } from '../../server/replica/loop/identity.ts';
import type { GroupLister, ListedGroup } from '../../server/replica/loop/group-manager.ts';
import type { StateMachine } from '../../server/state/types.ts';
import { Client, type Ledger } from './client.ts';
import { GroupWorld } from './group-world.ts';
import { MoveWorld } from './moves/move-world.ts';
import { Nemesis } from './nemesis.ts';
import { SimNetwork } from './network.ts';
import { drawProfile, type Profile, type ProfileOverrides } from './profile.ts';
import { Random } from './random.ts';
import { Scheduler } from './scheduler.ts';
import { type NodeWatcher, SimNode, type Tampering } from './sim-node.ts';
import type { StateWatcher } from './state-disk.ts';
import { Supervisor } from './supervisor.ts';

export interface SimulationOptions extends ProfileOverrides {
  readonly seed: number;
  readonly tampering?: Tampering | undefined;
  /** Gets every line of the trace; without it none is made. */
  readonly trace?: ((line: string) => void) | undefined;
}

export interface SimulationResult {
  readonly seed: number;
  /** The first violated guarantee; null if there was none. */
  readonly alarm: Error | null;
  readonly atMs: number;
  readonly events: number;
  /** Equal for equal runs. */
  readonly traceHash: number;
  readonly profile: Profile;
  readonly counts: Ledger['counts'] & {
    readonly committed: number;
    readonly leaders: number;
    readonly installs: number;
    readonly crashes: number;
    readonly changes: number;
    /** Disks that were lost. */
    readonly losses: number;
    /** Moves of data between groups: completed, and undone. */
    readonly moves: number;
    readonly undone: number;
  };
}

/** Events between two checks of whole logs. */
const FULL_CHECK_EVENTS = 400;
/** Hashing databases is expensive, so only every nth full check compares hashes. */
const HASHES_EVERY = 5;
const SETTLE_MS = 30_000;
/** Entries of the main group's log at which the others are created. */
const CREATED_AT = 6;
const CREATED_EVERY = 9;

export class Simulation {
  readonly #options: SimulationOptions;
  readonly #profile: Profile;
  readonly #random: Random;
  readonly #scheduler: Scheduler;
  readonly #supervisor: Supervisor<SimNode>;
  readonly #nodes: readonly SimNode[];
  /** The main group first. */
  readonly #worlds: readonly [GroupWorld, ...GroupWorld[]];
  readonly #nemesis: Nemesis;
  /** Null: data stays in its group. */
  readonly #moves: MoveWorld | null;
  #clientsActive = true;
  #installs = 0;
  #changes = 0;

  constructor(options: SimulationOptions) {
    this.#options = options;
    this.#random = new Random(options.seed);
    this.#profile = drawProfile(this.#random.fork('profile'), options);
    this.#scheduler = new Scheduler(this.#random.fork('order'));
    this.#supervisor = new Supervisor(this.#scheduler, options.trace, () => this.#checkPeriodically());
    const network = new SimNetwork(this.#scheduler, this.#random.fork('network'));
    this.#nodes = this.#makeNodes(network);
    const others = this.#otherGroups();
    const world = (group: string): GroupWorld => new GroupWorld(group, this.#nodes, !this.#profile.moves);
    this.#worlds = [world(DEFAULT_GROUP), ...others.map(world)];
    const trace = (line: () => string): void => this.#supervisor.trace(line);
    this.#moves = this.#profile.moves ? this.#moveWorld(others) : null;
    this.#nemesis = new Nemesis({
      scheduler: this.#scheduler,
      random: this.#random.fork('nemesis'),
      network,
      nodes: this.#nodes,
      profile: this.#profile,
      trace,
    });
  }

  #otherGroups(): readonly string[] {
    return Array.from({ length: this.#profile.groups }, (_, at) => `g${at + 1}`);
  }

  #moveWorld(groups: readonly string[]): MoveWorld {
    return new MoveWorld({
      scheduler: this.#scheduler,
      random: this.#random.fork('moves'),
      nodes: this.#nodes,
      groups,
      clients: this.#profile.clients + 2,
      active: () => this.#clientsActive,
      failed: (error) => this.#supervisor.failed(error),
      trace: (line) => this.#supervisor.trace(line),
    });
  }

  #world(group: string): GroupWorld {
    return must(
      this.#worlds.find((world) => world.group === group),
      `a world for ${group}`,
    );
  }

  /** Stands in for the registry: a node sees each group once it has applied the index of its creation. */
  #lister(): GroupLister {
    const groups = this.#otherGroups();
    const created = groups.map((_, at) => CREATED_AT + at * CREATED_EVERY);
    const epoch: GroupLister['epoch'] = (main) => created.filter((index) => index <= main.applied().index).length;
    // Only roles change in these worlds: the members are those of the beginning.
    const firstOf = (main: StateMachine): ListedGroup['first'] => main.members().map(({ readReplica: _role, ...member }) => member);
    const row = (id: string, main: StateMachine): ListedGroup => ({ id, members: null, first: firstOf(main), level: 1, removed: false });
    return { epoch, list: (main) => ({ epoch: epoch(main), groups: groups.slice(0, epoch(main)).map((id) => row(id, main)) }) };
  }

  #makeNodes(network: SimNetwork): readonly SimNode[] {
    const { nodes, kind, forming, timing, limits, checkpoints, segmentBytes } = this.#profile;
    const tampering = this.#options.tampering ?? {};
    const names = Array.from({ length: nodes }, (_, at) => `n${at + 1}`);
    const members = names.map((name) => ({ id: `${name}@0`, name, incarnation: '0', peer: `${name}:1`, url: `http://${name}` }));
    return members.map(({ name }) => {
      const formed: NodeIdentity = {
        nodeId: name,
        stage: 'formed',
        clusterId: 'c0c0c0c0',
        clusterName: 'sim',
        lineageId: '11110000',
        incarnation: '0',
        began: false,
        members,
      };
      const empty: NodeIdentity = { ...formed, stage: 'empty', clusterId: null, lineageId: null, incarnation: null, members: [] };
      return new SimNode({
        name,
        names,
        identity: forming ? empty : formed,
        empty,
        lister: this.#profile.groups === 0 || this.#profile.moves ? undefined : this.#lister(),
        scheduler: this.#scheduler,
        network,
        random: this.#random.fork(name),
        kind: tampering.machines?.(kind) ?? kind,
        timing,
        limits,
        checkpoints,
        segmentBytes,
        watcher: this.#watcher(),
        tampering,
      });
    });
  }

  /** Runs to the end. A failure is returned as an alarm, never thrown. */
  async run(): Promise<SimulationResult> {
    try {
      for (const node of this.#nodes) node.boot();
      if (this.#moves === null) this.#startClients();
      else this.#moves.start();
      await this.#supervisor.pass(this.#profile.chaosMs, () => false);
      this.#nemesis.heal();
      this.#supervisor.trace(() => 'peace');
      await this.#demandProgress();
    } catch (error) {
      this.#supervisor.failed(error);
    }
    for (const node of this.#nodes) node.close();
    const { events, trace, nowMs } = this.#scheduler;
    return {
      seed: this.#options.seed,
      alarm: this.#supervisor.alarm,
      atMs: nowMs,
      events,
      traceHash: trace,
      profile: this.#profile,
      counts: {
        ...this.#sums(),
        committed: sum(this.#worlds.map(({ history }) => history.last)),
        leaders: sum(this.#worlds.map(({ safety }) => safety.leaders)),
        installs: this.#installs,
        crashes: sum(this.#nodes.map(({ crashes }) => crashes)),
        changes: this.#changes,
        losses: this.#nemesis.losses,
        moves: this.#moves?.moves.done ?? 0,
        undone: this.#moves?.moves.undone ?? 0,
      },
    };
  }

  #sums(): Ledger['counts'] {
    const [first, ...rest] = this.#worlds;
    const counts = { ...(this.#moves?.counts ?? first.ledger.counts) };
    for (const { ledger } of rest) for (const name of Object.keys(counts) as (keyof typeof counts)[]) counts[name] += ledger.counts[name];
    return counts;
  }

  /** Every group has clients of its own. */
  #startClients(): void {
    for (const world of this.#worlds) this.#startClientsOf(world);
  }

  #startClientsOf(world: GroupWorld): void {
    const { clients, readers } = this.#profile;
    for (let number = 1; number <= clients + readers; number += 1) {
      const reads = number > clients;
      const name = `${world.group === DEFAULT_GROUP ? '' : world.group}${reads ? 'r' : 'c'}${number}`;
      const client = new Client({
        name,
        style: reads
          ? { writes: 0, tokenReads: 0.2, timeoutMs: 60, thinkMs: 15 }
          : { writes: 0.55, tokenReads: 0.25, timeoutMs: 1500, thinkMs: 60 },
        scheduler: this.#scheduler,
        random: this.#random.fork(name),
        nodes: this.#nodes,
        group: world.group,
        history: world.history,
        safety: world.safety,
        ledger: world.ledger,
        onPublished: (node, waiter) => void this.#supervisor.looksAt(node).push(waiter),
        failed: (error) => this.#supervisor.failed(error),
        trace: (line) => this.#supervisor.trace(line),
        active: () => this.#clientsActive,
      });
      client.start();
    }
  }

  #checkPeriodically(): void {
    const { events } = this.#scheduler;
    if (events % FULL_CHECK_EVENTS !== 0) return;
    const isHashed = events % (HASHES_EVERY * FULL_CHECK_EVENTS) === 0;
    for (const world of this.#worlds) {
      world.safety.checkLogs();
      if (isHashed) world.compareHashes({ all: false });
    }
  }

  /** After the healing: a write of a client is acknowledged in every group, and all replicas come to the same state. */
  async #demandProgress(): Promise<void> {
    const moves = this.#moves;
    const acked = (): readonly number[] =>
      moves === null ? this.#worlds.map(({ ledger }) => ledger.acks.size) : [moves.truth.acknowledged];
    const before = acked();
    const isEnough = (): boolean => acked().every((count, at) => count > (before[at] ?? 0) + this.#profile.clients);
    await this.#supervisor.pass(SETTLE_MS, () => isEnough() && (moves === null || moves.complete));
    for (const [at, count] of acked().entries())
      assert(
        count > (before[at] ?? 0),
        () => `no write of ${this.#worlds[at]?.group} was acknowledged within ${SETTLE_MS} ms after everything was healed`,
      );
    this.#clientsActive = false;
    const isAtRest = (): boolean => this.#worlds.every(({ converged }) => converged) && (moves === null || moves.settled);
    await this.#supervisor.pass(SETTLE_MS, () => this.#nemesis.recovered && isAtRest());
    assert(this.#nemesis.recovered, () => `a lost disk has no successor that votes within ${SETTLE_MS} ms after everything was healed`);
    for (const world of this.#worlds) world.checkEnd();
    moves?.checkEnd();
  }

  // ------------------------------------------------------------------------------------------------- node events

  #watcher(): NodeWatcher {
    return {
      sent: (node, group, message) => {
        this.#supervisor.guarded(() => this.#world(group).safety.sent(node, message));
        if (message.type === 'vote-resp' && message.granted) this.#nemesis.reached(node, 'vote');
        if (message.type === 'app' && message.entries.length > 0) this.#nemesis.reached(node, 'leader');
        this.#scheduler.note(message.term);
      },
      appending: (node) => this.#nemesis.reached(node, 'append'),
      confirmed: (node, groups) => {
        for (const group of groups) this.#supervisor.guarded(() => this.#world(group).safety.confirmed(node));
        this.#nemesis.reached(node, 'confirm');
      },
      state: (node, group) => this.#stateWatcher(node, this.#world(group)),
      published: (node, group) => this.#published(node, this.#world(group)),
      awaited: (node) => this.#supervisor.looksAt(node).length > 0,
      quarantined: (node, reason) => {
        if (!node.damaged) this.#supervisor.failed(new InvariantError(`${node.name} goes out of service: ${reason}`));
      },
      fatal: (node, reason, error) => {
        this.#supervisor.trace(() => `${node.name} ends: ${reason}: ${error.message}`);
        if (node.diskFails && error.name === 'LogWriteError') this.#nemesis.ended(node);
        else this.#supervisor.failed(new InvariantError(`${node.name} ends: ${reason}: ${error.message}`, { cause: error }));
      },
      booted: (node, consensus) => this.#moves?.booted(node, consensus),
      removed: (node) => this.#nemesis.removed(node),
      failed: (error) => this.#supervisor.failed(error),
      trace: (line) => this.#supervisor.trace(line),
    };
  }

  #stateWatcher(node: SimNode, { group, history, safety, readReplicas }: GroupWorld): StateWatcher {
    return {
      applying: (inputs) => {
        const term = node.node?.host?.replica(group)?.status().term ?? Number.MAX_SAFE_INTEGER;
        this.#supervisor.guarded(() => {
          for (const { entry } of inputs) {
            assert(
              node.durable.group(group).has(entry.index, entry.term),
              () => `${node.name} applies ${entry.term}:${entry.index}, which is not on its own disk`,
            );
            if (history.applying(node.name, entry, term) === 'first') safety.checkDurable(entry);
          }
        });
      },
      applied: (machine, inputs, results) => {
        this.#supervisor.guarded(() => {
          for (const result of results) history.applied(node.name, result);
          readReplicas.applied(machine, this.#scheduler.nowMs);
        });
        if (inputs.some(({ entry }) => entry.type === 'conf-change')) this.#changes += 1;
        safety.configured(machine.confState());
      },
      point: (name) => {
        if (name === 'install') this.#installs += 1;
        this.#nemesis.reached(node, name);
      },
    };
  }

  #published(node: SimNode, { group, safety, readReplicas }: GroupWorld): void {
    const live = node.stateDisk.group(group).live;
    if (live !== null) safety.configured(live.confState());
    this.#supervisor.guarded(() => safety.published(node));
    const host = node.node?.host;
    if (host?.replica(group)?.isReadReplica === true)
      this.#supervisor.guarded(() => readReplicas.published(node.name, host.view(group), this.#scheduler.nowMs));
    this.#supervisor.published(node);
  }
}

/** Runs one seed. */
export function simulate(options: SimulationOptions): Promise<SimulationResult> {
  return new Simulation(options).run();
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, one) => total + one, 0);
}
