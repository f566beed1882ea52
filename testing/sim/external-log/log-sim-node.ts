/** One simulated node of a cluster with a shared log: what outlives its processes, and the process that runs now. */
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import type { CheckpointLimits } from '../../../server/node/snapshots/checkpoints.ts';
import type { Runtime } from '../../../server/node/runtime.ts';
import { LogNode } from '../../../server/external-log/log-node.ts';
import type { MachineKind, SimMachine } from '../machines.ts';
import type { SimNetwork } from '../network.ts';
import type { Random } from '../random.ts';
import { Lifeline, ProcessExit, type Scheduler } from '../scheduler.ts';
import { StateDisk, type StateWatcher } from '../state-disk.ts';
import { SimTransport } from '../transport.ts';
import type { Stores } from './stores.ts';
import { forgetful, hashesOf } from './wrong-state.ts';

const WALL_START_MS = 1_700_000_000_000;

export interface LogSimNodeOptions {
  readonly name: string;
  readonly scheduler: Scheduler;
  readonly network: SimNetwork;
  readonly stores: Stores;
  readonly random: Random;
  readonly kind: MachineKind;
  readonly checkpoints: CheckpointLimits;
  readonly backgroundCheckpoint?: () => Promise<void>;
  readonly watcher: StateWatcher;
  readonly published: (node: LogSimNode) => void;
  /** The process has ended by itself, because of a bug. */
  readonly failed: (error: unknown) => void;
  /** The node discards its state, which has entries that the store has lost, or differs from the others. */
  readonly discardedState: (node: LogSimNode) => void;
  readonly trace: (line: () => string) => void;
}

interface Process {
  readonly lifeline: Lifeline;
  readonly node: LogNode;
  readonly transport: SimTransport;
  readonly runtime: Runtime;
}

export class LogSimNode {
  readonly name: string;
  readonly disk: StateDisk;
  wallSkewMs: number;
  /** Whether its state misses what is applied now. */
  forgets = false;
  isDiskFull = false;
  crashes = 0;
  readonly #options: LogSimNodeOptions;
  readonly #random: Random;
  readonly #clockDisk = {
    ms: 0,
    save(ms: number): void {
      this.ms = ms;
    },
  };
  /** Survives every restart, as the file of a real node does. */
  readonly #completeness = { reached: false };
  readonly #replacedMark = {
    history: null as string | null,
    save(history: string): void {
      this.history = history;
    },
  };
  #process: Process | null = null;

  constructor(options: LogSimNodeOptions) {
    this.#options = options;
    this.name = options.name;
    this.#random = options.random;
    this.wallSkewMs = options.random.between(-2000, 2000);
    this.disk = new StateDisk(
      forgetful(options.kind, () => this.forgets),
      options.random.fork('state'),
    );
  }

  get node(): LogNode | null {
    return this.#process?.node ?? null;
  }

  get paused(): boolean {
    return this.#process?.lifeline.paused === true;
  }

  /** The state that clients may read. */
  get machine(): SimMachine | null {
    return this.node?.view(DEFAULT_GROUP).condition === 'ok' ? this.disk.group(DEFAULT_GROUP).live : null;
  }

  /** Monotonic, as the process sees it. */
  monotonicMs(): number {
    return this.#process?.runtime.monotonicMs() ?? 0;
  }

  /** Hands something to the process as another thread would: it takes it up when it runs. */
  run(work: () => void): void {
    this.#options.scheduler.after(0, this.#process?.lifeline ?? null, work);
  }

  boot(): void {
    if (this.#process !== null) return;
    const { name, scheduler, network, stores, checkpoints, watcher, trace, failed } = this.#options;
    const lifeline = new Lifeline();
    const runtime = this.#runtime(lifeline);
    const disk = this.#completeness;
    const completeness = { reached: disk.reached, mark: (reached: boolean) => void (disk.reached = reached) };
    const box: { transport: SimTransport | null } = { transport: null };
    const node = new LogNode({
      name,
      peerAddress: `${name}:1`,
      url: `http://${name}`,
      clusterName: 'sim',
      version: '0',
      tickIntervalMs: 100,
      staleAfterMs: 1000,
      readyLagEntriesMax: 100,
      seedKeyHash: 'ab'.repeat(32),
      retention: { revisionsPerKey: 1000, revisionsMs: 1e12, auditMs: 1e12 },
      runtime,
      store: stores.connect(name, lifeline),
      storage: this.disk.storage({ scheduler, lifeline, watcher: () => watcher }),
      completeness,
      replacedMark: this.#replacedMark,
      compression: { pack: (bytes) => Promise.resolve(bytes), unpack: (bytes) => Promise.resolve(bytes) },
      snapshots: { logBytes: 3_000, ageMs: 1e9, pollMs: 700 },
      comparing: { hashes: hashesOf(this.disk), everyMs: 900 },
      clockStore: this.#clockDisk,
      createTransport: (handlers) => {
        box.transport = new SimTransport({
          name,
          network,
          handlers,
          lifeline,
          monotonicMs: () => runtime.monotonicMs(),
          onSent: () => undefined,
        });
        return box.transport;
      },
      logger: (level, event, fields) => {
        trace(() => `${name} ${level} ${event} ${JSON.stringify(fields ?? {})}`);
        if ((event === 'writes-lost' && fields?.['applied'] !== undefined) || event === 'state-set-aside')
          this.#options.discardedState(this);
      },
      drawId: () => this.#random.u32().toString(16).padStart(8, '0'),
      disk: () => ({ freeBytes: 0, dataBytes: 0, full: this.isDiskFull }),
      observer: {
        published: () => this.#options.published(this),
        reopened: () => undefined,
        membersChanged: () => undefined,
        fatal: (reason, error) => {
          lifeline.alive = false;
          failed(new Error(`${name} ends: ${reason}: ${error.message}`, { cause: error }));
          throw new ProcessExit(reason);
        },
        beginAnew: () => void scheduler.after(1, null, () => this.restart('kill', 50)),
      },
      relayServer: () => Promise.resolve(null),
      checkpoints,
      backgroundCheckpoint: this.#options.backgroundCheckpoint,
    });
    if (box.transport === null) throw new Error('a node makes its transport when it is made');
    this.#process = { lifeline, node, transport: box.transport, runtime };
    trace(() => `${name} boots`);
    node.start().catch((error: unknown) => lifeline.alive && failed(error));
  }

  #runtime(lifeline: Lifeline): Runtime {
    const { scheduler } = this.#options;
    const random = this.#random;
    const [offsetMs, drift] = [random.between(0, 1e6), random.between(0.99, 1.01)];
    return {
      monotonicMs: () => offsetMs + scheduler.nowMs * drift,
      wallMs: () => Math.floor(WALL_START_MS + scheduler.nowMs + this.wallSkewMs),
      random: () => random.next(),
      // Other input may come first at times, so that nothing relies on it.
      soon: (run) => void scheduler.after(random.between(0, 0.05), lifeline, run),
      defer: (run) => void scheduler.after(random.between(0, 0.05), lifeline, run),
      after: (delayMs, run) => scheduler.after(delayMs / drift, lifeline, run),
    };
  }

  /** Ends the process, and starts the next one after `delayMs`. A power loss goes back to what was durable. */
  restart(mode: 'kill' | 'power', delayMs: number): void {
    const process = this.#process;
    this.#process = null;
    if (process === null) return;
    this.crashes += 1;
    process.lifeline.alive = false;
    this.#options.network.detach(process.transport);
    this.disk.crash(mode);
    this.#options.trace(() => `${this.name} ends (${mode})`);
    this.#options.scheduler.after(delayMs, null, () => this.boot());
  }

  /** An administrator gives it an empty disk: what it holds is missing in the store, and nobody can put it back. */
  wipe(): void {
    this.restart('kill', 50);
    this.disk.group(DEFAULT_GROUP).remove();
  }

  pause(): void {
    if (this.#process !== null) this.#process.lifeline.paused = true;
  }

  resume(): void {
    if (this.#process?.lifeline.paused === true) this.#options.scheduler.resume(this.#process.lifeline);
  }

  /** Called at the end of the simulation. */
  close(): void {
    if (this.#process !== null) this.#process.lifeline.alive = false;
    this.disk.close();
  }
}
