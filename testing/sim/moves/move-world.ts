/**
 * Groups between which data moves while everything goes wrong: an operator who makes groups and changes routes, the driver of
 * moves in every node, and clients who write and read all the while.
 */
import { assert } from '../../../lib/kernel/assert.ts';
import { ReplicaUnavailableError } from '../../../server/engine/types.ts';
import type { ConsensusNode } from '../../../server/replica/consensus-node.ts';
import type { MoveProgress } from '../../../server/features/shards/move-attempt.ts';
import { planChange } from '../../../server/shards/changes.ts';
import type { PrefixRoute } from '../../../server/shards/types.ts';
import { type Registry, RegistryRouter } from '../../../server/shards/registry.ts';
import { partitionOf } from '../../../server/state/shards/partition.ts';
import type { CommandBody, StateReader } from '../../../server/state/types.ts';
import { Ledger } from '../client.ts';
import type { Random } from '../random.ts';
import type { Scheduler } from '../scheduler.ts';
import type { SimNode } from '../sim-node.ts';
import { Gateway } from './gateway.ts';
import { KEYS, MoverClient, NAMESPACES } from './mover-client.ts';
import { REQUEST_NAMESPACE, RequestClients } from './request-clients.ts';
import { Oracle } from './oracle.ts';
import { ROLLOUT_NAMESPACE, RolloutClients } from './rollout-clients.ts';

const PREFIXES = ['x', 'x/1', 'y'];
/** Between two things that the operator does. */
const OPERATE_MS = 250;
const PROPOSE_MS = 1_000;
/** States of a move's record that somebody has yet to clear up. */
const OPEN = ['fenced', 'voided', 'importing'];
const HISTORY_ROWS_MAX = 10_000;

export interface MoveWorldContext {
  readonly scheduler: Scheduler;
  readonly random: Random;
  readonly nodes: readonly SimNode[];
  /** Besides `default`. */
  readonly groups: readonly string[];
  readonly clients: number;
  /** Whether clients and operator still have something to do. */
  readonly active: () => boolean;
  readonly failed: (error: unknown) => void;
  readonly trace: (line: () => string) => void;
}

export class MoveWorld {
  readonly truth = new Oracle();
  readonly counts = new Ledger().counts;
  readonly #context: MoveWorldContext;
  readonly #requests: RequestClients;
  readonly #rollouts: RolloutClients;
  readonly #gateways = new Map<SimNode, Gateway>();
  /** Last reported step of each move. */
  readonly #steps = new Map<string, MoveProgress['step']>();

  constructor(context: MoveWorldContext) {
    this.#context = context;
    const random = context.random.fork('requests');
    this.#rollouts = new RolloutClients({
      ...context,
      random: context.random.fork('rollouts'),
      counts: this.counts,
      gateway: () => this.#anyGateway(),
    });
    this.#requests = new RequestClients({ ...context, random, counts: this.counts, gateway: () => this.#anyGateway() });
  }

  /** Moves that were done, and those that were undone. */
  get moves(): { readonly done: number; readonly undone: number } {
    const count = (expected: MoveProgress['step']): number => [...this.#steps.values()].filter((step) => step === expected).length;
    return { done: count('done'), undone: count('undone') };
  }

  /** A process begins on a node: it is a gateway, and drives moves while it leads. */
  booted(node: SimNode, consensus: ConsensusNode): void {
    const { trace, failed } = this.#context;
    const progress = ({ move, step }: MoveProgress): void => {
      if (this.#steps.get(move) === step) return;
      this.#steps.set(move, step);
      trace(() => `${node.name} drives ${move}: ${step}`);
    };
    this.#gateways.set(node, new Gateway(node, consensus, { progress, failed }));
  }

  /** Lets operator and clients begin. */
  start(): void {
    const { scheduler, random, clients, active, failed, trace } = this.#context;
    const operate = (): void => {
      if (!active()) return;
      this.#operate();
      // Now and then the operator acts again while data still moves.
      scheduler.after(random.between(0.5, 1.5) * (random.chance(0.4) ? OPERATE_MS / 5 : OPERATE_MS), null, operate);
    };
    scheduler.after(OPERATE_MS, null, operate);
    this.#requests.start();
    this.#rollouts.start();
    for (let number = 1; number <= clients; number += 1) {
      const name = `m${number}`;
      const context = { name, scheduler, random: random.fork(name), truth: this.truth, counts: this.counts, active, failed, trace };
      new MoverClient({ ...context, gateway: () => this.#anyGateway() }).start();
    }
  }

  #anyGateway(): Gateway | null {
    const node = this.#context.random.pick(this.#context.nodes);
    return node.serving && !node.paused ? (this.#gateways.get(node) ?? null) : null;
  }

  // ------------------------------------------------------------------------------------------------- the operator

  #operate(): void {
    const gateway = this.#anyGateway();
    if (gateway?.serves('default') !== true) return;
    const body = this.#change(gateway.map.registry);
    if (body === null) return;
    const { trace } = this.#context;
    const command = { actor: { keyId: 'operator', name: 'operator' }, requestId: 'operator', idempotency: null, body };
    void gateway.engine
      .propose('default', command, { timeoutMs: PROPOSE_MS, forward: 'always', frees: false, after: null })
      .then((outcome) => trace(() => `operator: ${body.type}: ${JSON.stringify(outcome).slice(0, 200)}`));
  }

  /** What the operator does next, by what one node knows: what is out of date is refused. */
  #change(registry: Registry): CommandBody | null {
    const { groups, random } = this.#context;
    const { epoch: expectedEpoch } = registry;
    const missing = groups.find((id) => !registry.groups.some((group) => group.id === id));
    if (missing !== undefined) return { type: 'create-group', expectedEpoch, id: missing, members: null };
    const open = registry.moves.find(({ phase }) => phase === 'announced');
    if (open !== undefined) return random.chance(0.5) ? { type: 'abort-move', move: open.id } : null;
    const all = ['default', ...groups];
    const routes: PrefixRoute[] = PREFIXES.flatMap((prefix) => (random.chance(0.7) ? [{ prefix, group: random.pick(all) }] : []));
    const moving = new Set(NAMESPACES.filter(() => random.chance(0.5)).map(partitionOf));
    const partitions = registry.partitions.map((group, at) => (moving.has(at) ? random.pick(all) : group));
    const after = { routes, partitions };
    return { type: 'change-routes', expectedEpoch, ...after, moves: planChange(registry, after) };
  }

  // ------------------------------------------------------------------------------------------------- the end

  /** Whether a node has all groups: they are created eventually, despite the faults. */
  get complete(): boolean {
    return this.#readers() !== null;
  }

  /** Whether no move is under way, and none has left anything behind. */
  get settled(): boolean {
    const readerOf = this.#readers();
    if (readerOf === null) return false;
    const { moves } = readerOf('default').read({ type: 'registry' }).data;
    if (moves.some(({ phase }) => phase === 'announced')) return false;
    return ['default', ...this.#context.groups].every((group) =>
      readerOf(group)
        .read({ type: 'moves' })
        .data.every(({ state }) => !OPEN.includes(state)),
    );
  }

  /** State readers of one node that has all groups; null if there is none. */
  #readers(): ((group: string) => StateReader) | null {
    const { nodes, groups } = this.#context;
    const node = nodes.find((one) => ['default', ...groups].every((group) => one.machine(group) !== null));
    if (node === undefined) return null;
    return (group) => {
      const machine = node.machine(group);
      if (machine === null) throw new ReplicaUnavailableError('stopping');
      return machine.reader();
    };
  }

  /** At the very end, when all replicas have come to the same state. */
  checkEnd(): void {
    const readerOf = this.#readers();
    assert(readerOf !== null, 'a node has all groups');
    const registry = readerOf('default').read({ type: 'registry' }).data;
    const router = new RegistryRouter(registry);
    const ownerOf = (namespace: string): string => router.place(namespace, () => partitionOf(namespace)).group;
    this.truth.checkEnd(registry, (namespace, key) => {
      const query = { type: 'history', namespace, key, beforeRevision: null, rowsMax: HISTORY_ROWS_MAX } as const;
      const { data, moved } = readerOf(ownerOf(namespace)).read(query);
      assert(moved !== true, () => `${ownerOf(namespace)} has ${namespace} by the registry, and does not keep it`);
      return data.rows;
    });
    this.#rollouts.checkEnd(readerOf(ownerOf(ROLLOUT_NAMESPACE)));
    this.#requests.checkEnd(readerOf(ownerOf(REQUEST_NAMESPACE)));
    for (const namespace of NAMESPACES) {
      const owners = ['default', ...this.#context.groups].filter(
        (group) => readerOf(group).read({ type: 'namespace', namespace }).moved !== true,
      );
      assert(owners.length === 1, () => `${namespace} is kept by ${owners.join(', ')}, by the registry it is ${ownerOf(namespace)}'s`);
      for (const key of KEYS) {
        const query = { namespace, key, beforeRevision: null, rowsMax: 1 } as const;
        const [newest] = readerOf(ownerOf(namespace)).read({ type: 'history', ...query }).data.rows;
        const entry = readerOf(ownerOf(namespace)).read({ type: 'entry', namespace, key }).data;
        assert((newest?.value ?? null) === (entry?.value ?? null), () => `${namespace} ${key} is not what its history ends with`);
      }
    }
  }
}
