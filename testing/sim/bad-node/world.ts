/** A simulated cluster of three, the addresses at which callers reach it, and the faults of its first node. */
import process from 'node:process';
import { type ConfmanClient, createClient } from '../../../lib/client/create-client.ts';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { must } from '../../../lib/kernel/assert.ts';
import { TEST_ADMIN_SECRET } from '../../../server/engine/testing/test-cluster.ts';
import { SimNetwork } from '../network.ts';
import { Random } from '../random.ts';
import { Kernel, Process, kernel } from '../rollouts/system/kernel.ts';
import { LATE_MS, type Scene } from './scene.ts';
import { pooledFetch, proxiedFetch } from './connections.ts';
import type { Path } from './paths.ts';
import { NODE_NAMES, Node, urlOf } from './node.ts';

/** For each balancer, the nodes of a process's connections, repeated. 0 is the bad one. */
export const BALANCERS: Readonly<Record<string, readonly number[]>> = {
  'round-robin': [0, 1, 2],
  // A balancer that chooses at random, as a Kubernetes Service does, may choose the same node again.
  unlucky: [0, 0, 0, 0, 1, 2, 1, 2, 1, 2, 1, 2],
  // It chooses for each request, and has neither health checks nor retries.
  requests: [0, 1, 2],
};

export class World {
  readonly network = new SimNetwork(kernel().scheduler, kernel().world.random.fork('network'));
  /** The bad one is first. Unless that leads, the leader is second. */
  nodes: Node[] = [];
  /** Number of connections that each scene has opened. */
  readonly connections = new Map<string, number>();
  isFaulty = false;
  /** The delays on the way from callers to the bad node. */
  readonly delays = { connectMs: 0, requestMs: 0 };
  readonly #path: Path = {
    connectMs: (node) => (node === this.node(0) ? this.delays.connectMs : 0),
    requestMs: (node) => (node === this.node(0) ? this.delays.requestMs : 0),
  };

  node(at: number): Node {
    return must(this.nodes[at], 'the node exists');
  }

  async start(role: Role): Promise<void> {
    for (const name of NODE_NAMES)
      kernel().after(0, new Process(kernel().world.random.fork(name)), () => this.nodes.push(new Node(name, this.network)));
    await kernel().sleep(8000);
    const at = this.nodes.findIndex(({ engine }) => engine.view(DEFAULT_GROUP).role === 'leader');
    this.nodes.splice(role === 'leader' ? 0 : 1, 0, must(this.nodes.splice(at, 1)[0], 'a node leads'));
  }

  cut(at: number, ...others: readonly number[]): void {
    for (const other of others) {
      this.network.cut(this.node(at).name, this.node(other).name);
      this.network.cut(this.node(other).name, this.node(at).name);
    }
  }

  /** A client of a healthy node. */
  operator(key: string = TEST_ADMIN_SECRET): ConfmanClient['config'] {
    return createClient({ endpoints: [urlOf('operator')], key, fetch: pooledFetch(() => this.node(2)) }).config;
  }

  /** @param address `list`, or a balancer. Until the fault, that sends every connection to the bad node */
  async scene(caller: string, address: string, path: Path = this.#path): Promise<Scene> {
    const namespace = `${caller}/${address}`;
    const order = BALANCERS[address];
    for (const name of [namespace, `${namespace}-prod`]) await this.operator().put(name, 'v', { value: 'old' });
    return {
      namespace,
      endpoints: order === undefined ? this.nodes.map(({ name }) => urlOf(name)) : [urlOf('balancer')],
      isFrozen: () => this.node(0).process.paused,
      operator: (key) => this.operator(key),
      published: async (name) => (await this.operator().get(name, 'v', { consistency: 'linearizable' })).data.value,
      connect: () => {
        let turn = this.isFaulty ? 0 : 1;
        return (address === 'requests' ? proxiedFetch : pooledFetch)((host) => {
          this.connections.set(namespace, (this.connections.get(namespace) ?? 0) + 1);
          const node = this.nodes.find(({ name }) => name === host) ?? this.node(this.isFaulty ? (order?.[turn++ % order.length] ?? 0) : 0);
          kernel().log(namespace, `connects to ${node.name}`);
          return node;
        }, path);
      },
    };
  }
}

export const FAULTS = {
  'cut off from all': (world) => world.cut(0, 1, 2),
  // For a follower, that is the leader.
  'cut off from one node': (world) => world.cut(0, 1),
  stalled: (world) => kernel().after(0, world.node(0).process, () => void world.node(0).engine.lab?.set({ holdApply: true })),
  frozen: (world) => (world.node(0).process.paused = true),
  // Its machine is switched off.
  'dropping connection requests': (world) => {
    world.node(0).process.paused = true;
    world.delays.connectMs = Infinity;
  },
  'getting requests late': (world) => (world.delays.requestMs = LATE_MS),
  flapping: async (world) => {
    for (;;) {
      world.cut(0, 1, 2);
      await kernel().sleep(10_000);
      world.network.healAll();
      await kernel().sleep(10_000);
    }
  },
} satisfies Record<string, (world: World) => unknown>;

/** Each takes all nodes out of service, and returns a function that brings them back, with or without the first. */
export const OUTAGES = {
  'cut off': (world) => {
    world.cut(0, 1, 2);
    world.cut(1, 2);
    return (isWhole) => {
      world.network.healAll();
      if (!isWhole) world.cut(0, 1, 2);
    };
  },
  frozen: (world) => {
    for (const node of world.nodes) node.process.paused = true;
    return (isWhole) => {
      for (const node of world.nodes.slice(isWhole ? 0 : 1)) kernel().scheduler.resume(node.process);
    };
  },
  'resetting connections': (world) => {
    for (const node of world.nodes) node.stopListening();
    return (isWhole) => {
      for (const node of world.nodes.slice(isWhole ? 0 : 1)) node.isListening = true;
    };
  },
} satisfies Record<string, (world: World) => (isWhole: boolean) => void>;

export type Outage = keyof typeof OUTAGES;
export type Fault = keyof typeof FAULTS;
export type Role = 'follower' | 'leader';
export type Trace = (line: string) => void;

export async function simulate<T>(seed: number, trace: Trace | undefined, play: (world: World) => Promise<T>): Promise<T> {
  const system = Kernel.boot(new Random(seed, 'world'), trace);
  const world = new World();
  const fail = (error: unknown): void => system.fail(error);
  const results: T[] = [];
  process.on('unhandledRejection', fail);
  system.after(0, system.world, () => void play(world).then((result) => results.push(result), fail));
  await system.scheduler
    .run(
      Infinity,
      () => undefined,
      () => results.length > 0 || system.alarm !== null,
    )
    .catch(fail);
  process.off('unhandledRejection', fail);
  for (const { stateDisk } of world.nodes) stateDisk.close();
  if (system.alarm !== null) throw system.alarm;
  return results[0] as T;
}
