/** Five real nodes with several groups on a calm network, whose readiness is probed while a test stops and starts them. */
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { must } from '../../lib/kernel/assert.ts';
import { CORE_LIMITS } from '../../server/replica/group/group-replica.ts';
import type { GroupLister } from '../../server/replica/loop/group-manager.ts';
import type { NodeIdentity } from '../../server/replica/loop/identity.ts';
import { REFERENCE } from './machines.ts';
import { SimNetwork } from './network.ts';
import { Random } from './random.ts';
import { Scheduler } from './scheduler.ts';
import { type NodeWatcher, SimNode } from './sim-node.ts';
import { Supervisor } from './supervisor.ts';

const TIMING = { electionTicks: 10, heartbeatTicks: 1, tickIntervalMs: 100 };
export const ELECTION_MS = TIMING.electionTicks * TIMING.tickIntervalMs;
/** The log reaches back about four seconds, so a longer outage ends with a snapshot. */
const CHECKPOINTS = { walBytes: 4000, aheadBytes: 12_000, restBytes: 3000, intervalMs: 500, tailEntries: 20, followerEntriesMax: 100 };
const NAMES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const MEMBERS = NAMES.map((name) => ({ id: `${name}@0`, name, incarnation: '0', peer: `${name}:1`, url: `http://${name}` }));
const CLUSTER = { stage: 'formed', clusterId: 'c0c0c0c0', clusterName: 'sim', lineageId: '11110000', members: MEMBERS } as const;

function ignore(): void {}

export class ReadinessWorld {
  readonly random: Random;
  readonly nodes: readonly SimNode[];
  /** Time that each snapshot is in transit. */
  snapshotMs = 0;
  readonly #scheduler: Scheduler;
  readonly #supervisor: Supervisor<SimNode>;
  /** The groups besides the main one, each with the index of the main log that creates it. */
  readonly #groups: { readonly id: string; readonly members: readonly string[]; readonly index: number }[] = [];

  constructor(seed: number) {
    this.random = new Random(seed);
    const scheduler = new Scheduler(this.random.fork('order'));
    this.#scheduler = scheduler;
    this.#supervisor = new Supervisor(scheduler, undefined, ignore);
    const network = new SimNetwork(scheduler, this.random.fork('network'));
    const common = { names: NAMES, scheduler, network, kind: REFERENCE, segmentBytes: 16_384, timing: TIMING, limits: CORE_LIMITS };
    this.nodes = NAMES.map((name) => {
      const identity: NodeIdentity = { ...CLUSTER, nodeId: name, incarnation: '0', began: false };
      return new SimNode({
        ...common,
        checkpoints: CHECKPOINTS,
        name,
        identity,
        empty: identity,
        random: this.random.fork(name),
        lister: this.#lister(),
        watcher: this.#watcher(),
        tampering: {
          storage: (storage, node) => {
            const stage = storage.stage.bind(storage);
            storage.stage = async (...snapshot) => {
              await new Promise<void>((resolve) => {
                node.run(resolve, this.snapshotMs);
              });
              return stage(...snapshot);
            };
            return storage;
          },
        },
      });
    });
  }

  #lister(): GroupLister {
    const list: GroupLister['list'] = (main) => {
      const groups = this.#groups
        .filter(({ index }) => index <= main.applied().index)
        .map(({ id, members }) => ({ id, members, first: MEMBERS.filter(({ name }) => members.includes(name)), level: 1, removed: false }));
      return { epoch: groups.length, groups };
    };
    return { list, epoch: (main) => list(main).epoch };
  }

  #watcher(): NodeWatcher {
    const failed = (error: unknown): void => this.#supervisor.failed(error);
    return {
      sent: ignore,
      appending: ignore,
      confirmed: ignore,
      published: ignore,
      booted: ignore,
      removed: ignore,
      trace: ignore,
      state: () => ({ applying: ignore, applied: ignore, point: ignore }),
      awaited: () => false,
      quarantined: (_node, reason) => failed(reason),
      fatal: (_node, _reason, error) => failed(error),
      failed,
    };
  }

  get running(): readonly SimNode[] {
    return this.nodes.filter(({ up, paused }) => up && !paused);
  }

  leader(group: string): SimNode {
    const leader = this.running.find(({ node }) => node?.host?.leads(group) === true);
    return must(leader, `a leader of ${group}`);
  }

  /** The highest index that any node has applied. */
  committed(group: string): number {
    return Math.max(...this.nodes.map((node) => node.applied(group)?.index ?? 0));
  }

  /** Creates a group with the next write. */
  addGroup(id: string, members: readonly string[] = NAMES): void {
    this.#groups.push({ id, members, index: this.committed(DEFAULT_GROUP) + 1 });
  }

  pass(ms: number): Promise<void> {
    return this.#supervisor.pass(ms, () => false);
  }

  /** Lets time pass, with five writes a second to each group that has a leader. */
  async write(ms: number): Promise<void> {
    for (let leftMs = ms; leftMs > 0; leftMs -= 200) {
      for (const { node } of this.running) for (const group of node?.host?.groups() ?? []) node?.host?.proposeMarker(group);
      await this.pass(200);
    }
  }

  /** Probes a node, and returns the names of its failing checks. Time stops at the response. */
  async failing(node: SimNode): Promise<readonly string[]> {
    let names: readonly string[] | undefined;
    const probe = async (): Promise<void> => {
      names = (await node.node?.health())?.filter(({ ok }) => !ok).map(({ name }) => name);
    };
    node.run(() => void probe());
    await this.#supervisor.pass(ELECTION_MS, () => names !== undefined);
    return must(names, `a response of ${node.name} within a second`);
  }

  async untilReady(node: SimNode): Promise<void> {
    const deadlineMs = this.#scheduler.nowMs + 20 * ELECTION_MS;
    while ((await this.failing(node)).length > 0) {
      if (this.#scheduler.nowMs > deadlineMs) throw new Error(`${node.name} does not become ready`);
      await this.pass(this.random.between(1, 20));
    }
  }
}
