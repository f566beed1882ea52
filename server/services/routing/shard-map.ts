/**
 * Where namespaces live, as this node's replica of `default` says: a copy of the registry that is read again when it may have changed. It
 * may be a moment behind. Groups refuse namespaces that they do not keep, so an old copy costs a second attempt, never a wrong answer.
 */
import { hash } from 'node:crypto';
import { DEFAULT_GROUP, REGISTRY_GROUP, type Token } from '../../../lib/contract/token.ts';
import type { MonotonicMs } from '../../clock/clock.ts';
import type { Engine } from '../../engine/types.ts';
import { project } from '../../shards/projection.ts';
import { covers } from '../../shards/range.ts';
import {
  FIRST_REGISTRY,
  type Registry,
  type RegistryGroup,
  type RegistryLedgerRow,
  type RegistryPlacement,
  RegistryRouter,
} from '../../shards/registry.ts';
import { type LineageSource, LostVersions } from './lost-versions.ts';

/** Shortest interval between two reads of the registry, unless `refresh` is called. */
const AGE_MS_MAX = 20;
/** Maximum number of namespaces whose partition is cached. */
const PARTITIONS_CACHED_MAX = 10_000;

/** What a token demands of one group's replica (`server/shards/projection.ts`). */
export interface Demand {
  /** Elements of this group, to be checked by term and index. */
  readonly elements: Token;
  /** Index that the replica must have applied because of versions from other groups; 0 if there are none. */
  readonly appliedMin: number;
  /** Elements that may be newer than the registry here (`Projection.unexplained`). */
  readonly unexplained: Token;
}

const NO_DEMAND: Demand = { elements: [], appliedMin: 0, unexplained: [] };

/** One registry with everything that is derived from it. */
class Snapshot {
  readonly registry: Registry;
  readonly router: RegistryRouter;
  /** Groups that have replicas, `default` first. */
  readonly live: readonly string[];
  readonly archived: readonly RegistryGroup[];
  readonly known: ReadonlySet<string>;
  /** Ids of the moves that are finished. */
  readonly done: ReadonlySet<string>;

  constructor(registry: Registry) {
    this.registry = registry;
    this.router = new RegistryRouter(registry);
    this.known = new Set(registry.groups.map(({ id }) => id));
    this.done = new Set(registry.ledger.map(({ move }) => move));
    const others = registry.groups.filter(({ id, state }) => id !== DEFAULT_GROUP && state !== 'retired').map(({ id }) => id);
    this.archived = registry.groups.filter(({ state }) => state === 'retired');
    this.live = [DEFAULT_GROUP, ...others.toSorted()];
  }
}

export class ShardMap {
  readonly #engine: Pick<Engine, 'read' | 'view'>;
  readonly #lostVersions: LostVersions;
  readonly #monotonicMs: () => MonotonicMs;
  readonly #partitions = new Map<string, number>();
  #snapshot = new Snapshot(FIRST_REGISTRY);
  #readAtMs = -Infinity;
  /** Common index of the replica when the registry was last read. */
  #lastCommonIndex = -1;

  constructor(engine: Pick<Engine, 'read'> & LineageSource, monotonicMs: () => MonotonicMs) {
    this.#engine = engine;
    this.#lostVersions = new LostVersions(engine);
    this.#monotonicMs = monotonicMs;
  }

  get registry(): Registry {
    this.#refreshIfStale();
    return this.#snapshot.registry;
  }

  /** Epoch of the registry; 0 if the cluster has never had a second group. */
  get epoch(): number {
    this.#refreshIfStale();
    return this.#snapshot.registry.epoch;
  }

  /** Groups that have replicas, `default` first, then by name. */
  get groups(): readonly string[] {
    this.#refreshIfStale();
    return this.#snapshot.live;
  }

  /** Retired groups, whose history `default` keeps. */
  get archived(): readonly RegistryGroup[] {
    this.#refreshIfStale();
    return this.#snapshot.archived;
  }

  /** Whether the registry has, or has had, a group. */
  knows(group: string): boolean {
    this.#refreshIfStale();
    return this.#snapshot.known.has(group);
  }

  /** The group that owns a namespace. */
  groupOf(namespace: string): string {
    this.#refreshIfStale();
    const { registry, router } = this.#snapshot;
    return registry.epoch === 0 ? DEFAULT_GROUP : router.place(namespace, () => this.#partitionOf(namespace)).group;
  }

  /** The group that owns a namespace, with the line of the registry that decides it. */
  placement(namespace: string): RegistryPlacement & { readonly inPartition: number } {
    this.#refreshIfStale();
    const inPartition = this.#partitionOf(namespace);
    return { ...this.#snapshot.router.place(namespace, () => inPartition), inPartition };
  }

  /**
   * What a token demands of a replica of `group` that answers about `namespace`, or about everything that the group keeps if that is null.
   *
   * @throws ServiceError `version-lost-in-restore` if the token may stand for a write to that data which was lost
   */
  demand(group: string, namespace: string | null, token: Token): Demand {
    if (token.length === 0) return NO_DEMAND;
    const { ledger, epoch } = this.#snapshot.registry;
    if (epoch > 0)
      this.#lostVersions.refuseIfLost(token, this.#snapshot.registry, { group, namespace, partitionOf: (name) => this.#partitionOf(name) });
    if (token.every((element) => element.group === group) && ledger.length === 0)
      return { elements: token, appliedMin: 0, unexplained: NO_DEMAND.unexplained };
    if (namespace !== null) {
      const partition = (): number => this.#partitionOf(namespace);
      const { own, appliedMin, unexplained } = project(token, { group, namespace, partition }, ledger);
      return { elements: own, appliedMin, unexplained };
    }
    // The whole group is read: if the token names any group that gave something away, all that came here has to be applied.
    const namesSource = token.some((element) => ledger.some(({ from }) => from === element.group));
    const appliedMin = namesSource ? ledger.reduce((max, row) => (row.to === group ? Math.max(max, row.toStartIndex) : max), 0) : 0;
    const unexplained = token.filter((element) => element.group !== group && element.group !== REGISTRY_GROUP);
    return { elements: token.filter((element) => element.group === group), appliedMin, unexplained };
  }

  /** Whether a move is finished, by the copy of the registry that `groupOf` and `demand` last used. */
  isMoveDone(move: string): boolean {
    return this.#snapshot.done.has(move);
  }

  /**
   * Whether a group is retired, by the copy of the registry that `groupOf` and `demand` last used. All moves of a retired group are finished.
   */
  isRetired(group: string): boolean {
    return this.#snapshot.archived.some(({ id }) => id === group);
  }

  /**
   * Whether a namespace is moving to a group, by the copy of the registry that `groupOf` and `demand` last used. The group may keep it
   * already.
   */
  isArriving(namespace: string, group: string): boolean {
    const partition = (): number => this.#partitionOf(namespace);
    const { moves } = this.#snapshot.registry;
    return moves.some(({ to, phase, range }) => to === group && phase === 'announced' && covers(range, namespace, partition));
  }

  /** First index of the log of `group` that counts for a namespace which came from another group; 0 if it never moved. */
  startIndexIn(group: string, namespace: string): number {
    const partition = (): number => this.#partitionOf(namespace);
    const rows = this.#snapshot.registry.ledger.filter((row) => row.to === group && covers(row.range, namespace, partition));
    return rows.at(-1)?.toStartIndex ?? 0;
  }

  /** Moves by which a namespace has left a group, in order. */
  movesOutOf(group: string, namespace: string): readonly RegistryLedgerRow[] {
    const partition = (): number => this.#partitionOf(namespace);
    return this.#snapshot.registry.ledger.filter((row) => row.from === group && covers(row.range, namespace, partition));
  }

  /**
   * Whether a request with this token can be routed: the registry knows its epoch and its groups. Refreshes the registry once before it
   * says no.
   */
  admits(token: Token): boolean {
    this.#refreshIfStale();
    if (this.#knowsToken(token)) return true;
    this.refresh();
    return this.#knowsToken(token);
  }

  #knowsToken(token: Token): boolean {
    const { registry, known } = this.#snapshot;
    return token.every(({ group, index }) => (group === REGISTRY_GROUP ? index <= BigInt(registry.epoch) : known.has(group)));
  }

  /** Reads the registry again now, because the caller has reason to think that it has changed. */
  refresh(): void {
    this.#readAtMs = -Infinity;
    this.#refreshIfStale();
  }

  #refreshIfStale(): void {
    const nowMs = this.#monotonicMs();
    if (nowMs - this.#readAtMs < AGE_MS_MAX) return;
    this.#readAtMs = nowMs;
    const { commonIndex, condition } = this.#engine.view(DEFAULT_GROUP);
    if (condition !== 'ok' || commonIndex === this.#lastCommonIndex) return;
    const { data } = this.#engine.read(DEFAULT_GROUP, { type: 'registry' });
    this.#lastCommonIndex = commonIndex;
    // The epoch may also be lower than before: a restored state can have an older registry.
    if (data.epoch === this.#snapshot.registry.epoch && data.ledger.length === this.#snapshot.registry.ledger.length) return;
    this.#snapshot = new Snapshot(data);
  }

  #partitionOf(namespace: string): number {
    const cached = this.#partitions.get(namespace);
    if (cached !== undefined) return cached;
    const partition = hash('sha256', namespace, 'buffer')[0] ?? 0;
    if (this.#partitions.size >= PARTITIONS_CACHED_MAX) this.#partitions.clear();
    this.#partitions.set(namespace, partition);
    return partition;
  }
}
