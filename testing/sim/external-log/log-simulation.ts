/**
 * One seed, one cluster whose log is kept by a store that lies: clients work while things go wrong, then everything is healed, and progress
 * is demanded. Without losses every promise is kept. With losses the store forgets what it had acknowledged, now and then; then one
 * position still means one entry, every node reaches the end of the log, and nothing disappears unnoticed. With wrong states now and then a
 * node leaves out what it applies: in the end every state must be what the log says, although the log was trimmed.
 */
import { createHash } from 'node:crypto';
import type { LogPosition } from '../../../lib/contract/model.ts';
import { assert } from '../../../lib/kernel/assert.ts';
import type { RecordedOperation } from '../../history/record.ts';
import { LOG_BEGINNING } from '../../../server/external-log/types.ts';
import { REFERENCE } from '../machines.ts';
import { CALM, SimNetwork } from '../network.ts';
import { Random } from '../random.ts';
import { Scheduler } from '../scheduler.ts';
import { Supervisor } from '../supervisor.ts';
import { LogClient } from './log-client.ts';
import { checkAcknowledged, checkHistory } from './check-history.ts';
import { LogSimNode } from './log-sim-node.ts';
import { Stores } from './stores.ts';
import { IDENTITY, Oracle } from './oracle.ts';
import { Replacement } from './replacement.ts';

/**
 * `honest`: the store loses nothing. `losses`: it loses acknowledged entries. `moves`: it also moves to outdated copies, and back.
 * `wrong-states`: nodes lose entries, from their states. `replaced`: an honest store, whose log is replaced while the nodes run.
 */
export type LogWorld = 'honest' | 'losses' | 'moves' | 'wrong-states' | 'replaced';

export interface LogSimulationOptions {
  readonly seed: number;
  readonly world: LogWorld;
  readonly trace?: ((line: string) => void) | undefined;
}

export interface LogSimulationResult {
  readonly seed: number;
  /** What was broken; null when every promise was kept. */
  readonly alarm: Error | null;
  readonly counts: {
    readonly entries: number;
    readonly acknowledged: number;
    readonly reads: number;
    readonly crashes: number;
    readonly failovers: number;
    readonly takeOvers: number;
    readonly refilled: number;
    readonly snapshots: number;
    /** Entries that were trimmed from the log. */
    readonly trimmed: number;
    /** States that were given up: they held lost entries, or were wrong. */
    readonly parted: number;
    /** Acknowledged writes that are not in the log in the end. */
    readonly lost: number;
    /** Nodes that have stopped serving, because their log was replaced. */
    readonly stopped: number;
  };
}

const CHAOS_MS = 12_000;
const SETTLE_MS = 40_000;
const CLIENTS = 5;

class LogSimulation {
  readonly #options: LogSimulationOptions;
  readonly #hasLosses: boolean;
  readonly #random: Random;
  readonly #scheduler: Scheduler;
  readonly #supervisor: Supervisor<LogSimNode>;
  readonly #stores: Stores;
  readonly #network: SimNetwork;
  readonly #nodes: readonly LogSimNode[];
  readonly #clients: LogClient[] = [];
  readonly #history: RecordedOperation[] = [];
  readonly #acknowledged = new Map<string, LogPosition>();
  readonly #never = new Set<string>();
  /** What was applied at each term and index, by whomever. */
  readonly #applied = new Map<string, string>();
  #isActive = true;
  #isHealed = false;
  readonly #oracle = new Oracle();
  #replacement: Replacement | null = null;
  #discardedStates = 0;
  #lost = 0;
  #powerLosses = 0;
  #wiped = 0;
  #takeOvers = 0;
  #refilled = 0;
  #snapshots = 0;

  constructor(options: LogSimulationOptions) {
    this.#options = options;
    this.#random = new Random(options.seed);
    this.#scheduler = new Scheduler(this.#random.fork('order'));
    this.#supervisor = new Supervisor(this.#scheduler, options.trace);
    this.#stores = new Stores(this.#scheduler, this.#random.fork('stores'), (error) => this.#supervisor.failed(error));
    this.#network = new SimNetwork(this.#scheduler, this.#random.fork('network'));
    this.#hasLosses = options.world === 'losses' || options.world === 'moves';
    // It takes three to know who is wrong.
    const nodesMin = options.world === 'wrong-states' ? 3 : 2;
    const names = ['n1', 'n2', 'n3', 'n4'].slice(0, nodesMin + this.#random.int(5 - nodesMin));
    this.#nodes = names.map((name) => this.#makeNode(name));
  }

  #makeNode(name: string): LogSimNode {
    return new LogSimNode({
      name,
      scheduler: this.#scheduler,
      network: this.#network,
      stores: this.#stores,
      random: this.#random.fork(name),
      kind: REFERENCE,
      checkpoints: { walBytes: 8000, aheadBytes: 1e9, restBytes: 0, intervalMs: 2_000 },
      watcher: {
        applying: (inputs) => {
          for (const { entry } of inputs) this.#supervisor.guarded(() => this.#learn(name, `${entry.term}:${entry.index}`, entry.data));
        },
        applied: () => undefined,
        point: () => undefined,
      },
      published: (node) => this.#supervisor.published(node),
      failed: (error) => this.#supervisor.failed(error),
      discardedState: (node) => {
        this.#discardedStates += 1;
        this.#supervisor.trace(() => `${node.name} gives its state up`);
        if (['honest', 'replaced'].includes(this.#options.world))
          this.#supervisor.failed(new Error(`${node.name} gives its state up, although nothing was lost`));
      },
      trace: (line) => this.#supervisor.trace(line),
    });
  }

  #learn(node: string, name: string, data: Uint8Array): void {
    const digest = createHash('sha1').update(data).digest('base64');
    const known = this.#applied.get(name) ?? digest;
    assert(known === digest, () => `${node} applies another entry as ${name} than others did`);
    this.#applied.set(name, digest);
  }

  async run(): Promise<LogSimulationResult> {
    try {
      await this.#begin();
      await this.#supervisor.pass(CHAOS_MS, () => false);
      this.#heal();
      await this.#demandProgress();
      this.#checkHistory();
      const [missing] = await this.#stores.primary.missing();
      assert(this.#hasLosses || missing === undefined, () => `${JSON.stringify(missing)} is noted as missing, although nothing was lost`);
    } catch (error) {
      this.#supervisor.failed(error);
    }
    for (const node of this.#nodes) this.#count(node);
    for (const node of this.#nodes) node.close();
    return {
      seed: this.#options.seed,
      alarm: this.#supervisor.alarm,
      counts: {
        entries: this.#applied.size,
        acknowledged: this.#acknowledged.size,
        reads: this.#history.filter(({ op }) => op === 'read').length,
        crashes: this.#nodes.reduce((sum, { crashes }) => sum + crashes, 0),
        failovers: this.#stores.failovers,
        takeOvers: this.#takeOvers,
        refilled: this.#refilled,
        snapshots: this.#snapshots,
        trimmed: this.#stores.primary.trimmedTo,
        parted: this.#discardedStates,
        lost: this.#lost,
        stopped: this.#replacement?.stopped.size ?? 0,
      },
    };
  }

  async #begin(): Promise<void> {
    await this.#stores.primary.create(IDENTITY, LOG_BEGINNING);
    const { random } = this.#network;
    this.#stores.conditions = {
      lostRequests: random.between(0, 0.05),
      late: random.between(0, 0.08),
      lostResponses: random.between(0, 0.08),
      unreplicated: random.between(0, 0.1),
      delayMsMax: random.between(1, 30),
    };
    this.#network.conditions = { ...CALM, reset: random.between(0, 0.01), delayMsMax: random.between(2, 20) };
    for (const node of this.#nodes) node.boot();
    for (let number = 1; number <= CLIENTS; number += 1) {
      const name = `c${number}`;
      const client = new LogClient({
        name,
        scheduler: this.#scheduler,
        random: this.#random.fork(name),
        nodes: this.#nodes,
        history: this.#history,
        acknowledged: this.#acknowledged,
        never: this.#never,
        refused: (node, { term, index }) => {
          if (this.#options.world === 'honest')
            this.#supervisor.failed(new Error(`${node.name} does not know the version ${term}:${index} that was given out`));
        },
        onPublished: (node, check) => void this.#supervisor.looksAt(node).push(check),
        active: () => this.#isActive,
      });
      this.#clients.push(client);
      client.start();
    }
    this.#scheduleFault();
    if (this.#options.world === 'wrong-states') this.#forgetLater();
    if (this.#options.world !== 'replaced') return;
    const guarded = (check: () => void): void => this.#supervisor.guarded(check);
    const parts = { scheduler: this.#scheduler, stores: this.#stores, nodes: this.#nodes };
    this.#replacement = new Replacement({ ...parts, random: this.#random.fork('replacement'), guarded });
  }

  /** Once in the beginning: for a moment, one node forgets what it applies. */
  #forgetLater(): void {
    const node = this.#random.pick(this.#nodes);
    const fromMs = this.#random.between(500, 4_000);
    this.#scheduler.after(fromMs, null, () => (node.forgets = true));
    this.#scheduler.after(fromMs + this.#random.between(200, 1_500), null, () => (node.forgets = false));
  }

  // ------------------------------------------------------------------------------------------------- what goes wrong

  #scheduleFault(): void {
    this.#scheduler.after(this.#random.between(50, 900), null, () => {
      if (this.#isHealed) return;
      this.#injectFault();
      this.#scheduleFault();
    });
  }

  #later(delayMs: number, run: () => void): void {
    this.#scheduler.after(delayMs, null, () => !this.#isHealed && run());
  }

  #injectFault(): void {
    const random = this.#random;
    const node = random.pick(this.#nodes);
    const faults: Readonly<Record<string, () => void>> = {
      kill: () => this.#restart(node, 'kill'),
      'power-loss': () => this.#restart(node, 'power'),
      pause: () => {
        node.pause();
        this.#later(random.between(50, 2_000), () => node.resume());
      },
      'no-store': () => {
        this.#stores.isolated.add(node.name);
        this.#later(random.between(100, 3_000), () => this.#stores.isolated.delete(node.name));
      },
      'no-peers': () => {
        this.#cutOff(node);
        this.#later(random.between(200, 3_000), () => this.#network.healAll());
      },
      failover: () => this.#failOver(),
      // One rack: the store fails over, and whoever writes dies with the old primary.
      'lost-rack': () => {
        this.#failOver();
        for (const one of this.#nodes) if (one.node?.replica?.writes === true) this.#restart(one, random.pick(['kill', 'power']));
      },
      ...(this.#hasLosses ? { 'split-brain': () => this.#splitBrain(node) } : {}),
      ...(this.#options.world === 'moves'
        ? { move: () => this.#stores.move(random.int(5)), 'move-back': () => this.#stores.moveBack() }
        : {}),
      'clock-jump': () => (node.wallSkewMs += random.between(-3000, 3000)),
      'false-hint': () => node.run(() => node.node?.replica?.onLogGrown((node.node.replica.position.index ?? 0) + 1 + random.int(20))),
      'take-over': () => node.run(() => node.node?.replica?.takeOver()),
    };
    const kind = random.pick(Object.keys(faults));
    this.#supervisor.trace(() => `fault: ${kind} (${node.name})`);
    faults[kind]?.();
  }

  #cutOff(node: LogSimNode): void {
    for (const other of this.#nodes) {
      this.#network.cut(node.name, other.name);
      this.#network.cut(other.name, node.name);
    }
  }

  /** A node stays at a replaced primary, and cannot learn of that from its peers. */
  #splitBrain(node: LogSimNode): void {
    if (this.#stores.pinned.size > 0) return;
    this.#stores.pinned.add(node.name);
    this.#cutOff(node);
    this.#stores.failOver(0);
  }

  #failOver(): void {
    this.#stores.failOver(this.#hasLosses ? this.#random.int(5) : null);
  }

  #restart(node: LogSimNode, mode: 'kill' | 'power'): void {
    if (mode === 'power') this.#powerLosses += 1;
    this.#count(node);
    node.restart(mode, this.#random.between(1, 1500));
  }

  #count({ node }: LogSimNode): void {
    this.#takeOvers += node?.replica?.counters.takeOvers ?? 0;
    this.#refilled += node?.replica?.counters.refilled ?? 0;
    this.#snapshots += node?.snapshots.made ?? 0;
  }

  #heal(): void {
    this.#isHealed = true;
    this.#stores.heal();
    this.#network.healAll();
    this.#network.conditions = CALM;
    for (const node of this.#nodes) node.resume();
    this.#supervisor.trace(() => 'peace');
  }

  // ------------------------------------------------------------------------------------------------- what must hold

  async #demandProgress(): Promise<void> {
    const before = this.#acknowledged.size;
    await this.#supervisor.pass(SETTLE_MS, () => {
      this.#administer();
      return this.#acknowledged.size > before + 2 * CLIENTS;
    });
    assert(this.#acknowledged.size > before, () => `no write was acknowledged within ${SETTLE_MS} ms after everything was healed`);
    this.#isActive = false;
    const serving = (): readonly LogSimNode[] => this.#nodes.filter(({ node }) => (node?.abandoned() ?? null) === null);
    await this.#supervisor.pass(SETTLE_MS, () => serving().every((node) => this.#isCaughtUp(node)));
    await this.#supervisor.pass(SETTLE_MS, () => serving().every((node) => this.#hasCorrectState(node)));
    for (const node of serving()) assert(this.#hasCorrectState(node), () => `the state of ${node.name} is not what the log leads to`);
    for (const node of serving())
      assert(this.#isCaughtUp(node), () => `${node.name} has not come to the end of the log after everything was healed`);
  }

  /** Does what the manual says when a store lacks entries that nobody can put back: wipes the states that have them. */
  #administer(): void {
    const ahead = this.#nodes.filter(({ node }) => node?.replica?.regression !== null && node?.replica?.regression !== undefined);
    if (ahead.length === 0) return;
    assert(this.#hasLosses, () => `${ahead[0]?.name} misses entries that the store never lost`);
    for (const node of ahead) node.wipe();
    this.#wiped += ahead.length;
  }

  /** Whether a node has the state that the whole log leads to, from its beginning on. */
  #hasCorrectState(node: LogSimNode): boolean {
    return (
      this.#isCaughtUp(node) && node.machine?.hash() === (this.#replacement?.oracle ?? this.#oracle).hashOf(this.#stores.primary.everything)
    );
  }

  #isCaughtUp({ machine }: LogSimNode): boolean {
    return machine?.applied().index === this.#stores.primary.last.index;
  }

  #checkHistory(): void {
    for (const client of this.#clients) client.finish();
    // A node with a wrong state gives wrong responses.
    if (this.#options.world === 'wrong-states') return;
    if (this.#replacement !== null)
      return checkAcknowledged([...this.#replacement.oldRecords, ...this.#stores.primary.everything], this.#acknowledged);
    this.#lost = checkHistory({
      nodes: this.#nodes,
      records: this.#stores.primary.everything,
      history: this.#history,
      acknowledged: this.#acknowledged,
      never: this.#never,
      losses: this.#hasLosses ? { isNoticed: this.#discardedStates + this.#powerLosses + this.#wiped > 0 } : null,
    });
  }
}

/** Runs one seed. */
export function simulateLog(options: LogSimulationOptions): Promise<LogSimulationResult> {
  return new LogSimulation(options).run();
}
