/**
 * The registry as a value. Once a change is announced, `routes` and `partitions` have its target. Until a move is finished, its namespaces
 * still live in its `from`.
 */
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { covers } from './range.ts';
import { type Placement, Router } from './routing.ts';
import { type LedgerRow, PARTITIONS, type PlannedMove, type Routing } from './types.ts';

/** A first member of a group: a node with the disk on which the group began. */
export interface FirstMember {
  /** Raft id: `name@incarnation`. */
  readonly id: string;
  readonly name: string;
  readonly incarnation: string;
  /** `host:port` of the peer port. */
  readonly peer: string;
  /** Base URL of the public port. */
  readonly url: string;
}

/** A recovery that has recreated a group empty. */
export interface GroupLoss {
  /** Index at which the empty log begins, above every index of the lost one. */
  readonly startIndex: number;
  /** Ids of the lineages before the loss. */
  readonly lineages: readonly string[];
  /** Last index of each group before the loss, for versions that name no lineage. */
  readonly forks: Readonly<Record<string, number>>;
}

/** The point at which a restore or a recovery has truncated the log of a group. */
export interface GroupFork {
  /** Last index that was kept. */
  readonly index: number;
  /** First term of the new lineage, above every term of the lost entries. */
  readonly term: number;
}

export interface RegistryGroup {
  readonly id: string;
  /** Names of the nodes with a replica; null for all nodes. */
  readonly members: readonly string[] | null;
  /** Epoch of the registry after the group's creation; 0 for `default`. */
  readonly createdEpoch: number;
  /** Index of the group's creation in the log of `default`, which is its incarnation. Ids are never used twice. */
  readonly createdIndex: number;
  /**
   * First configuration of the group: the voters of `default` at `createdIndex`, as far as they are among `members`. It is stored so that
   * every node begins the group with the same one, however late, and no other node begins it at all. It is never empty, except for
   * `default`. A group cannot be created while the configuration of `default` is changing.
   */
  readonly first: readonly FirstMember[];
  /** Command level of `default` at `createdIndex`, with which the new group begins. */
  readonly level: number;
  /**
   * `retiring`: no route leads to the group any more, and its replicas keep the history until `default` has it. `retired`: it has no
   * replicas any more.
   */
  readonly state: 'active' | 'retiring' | 'retired';
  readonly losses?: readonly GroupLoss[] | undefined;
  readonly forks?: readonly GroupFork[] | undefined;
}

/** An unfinished move. It is either announced and running, or voided and waiting to be repeated or taken back. */
export interface RegistryMove extends PlannedMove {
  /** `m{epoch}-{number}`. Ids are never used twice, and a second attempt has another one. */
  readonly id: string;
  /** Epoch of the registry in which the move was announced. */
  readonly epoch: number;
  readonly phase: 'announced' | 'voided';
  /** Whether an operator has asked to call the move off. */
  readonly abort: boolean;
}

/** A finished move. */
export interface RegistryLedgerRow extends LedgerRow {
  readonly move: string;
}

/** The registry. Epoch 0 means that it has never changed, and that one group has everything. */
export interface Registry extends Routing {
  readonly epoch: number;
  /** Groups in the order of their creation, retired ones included. */
  readonly groups: readonly RegistryGroup[];
  /** Finished moves in the order of their epochs. */
  readonly ledger: readonly RegistryLedgerRow[];
  readonly moves: readonly RegistryMove[];
}

/** The registry of every new cluster. */
export const FIRST_REGISTRY: Registry = {
  epoch: 0,
  groups: [{ id: DEFAULT_GROUP, members: null, createdEpoch: 0, createdIndex: 0, first: [], level: 1, state: 'active' }],
  routes: [],
  partitions: Array.from({ length: PARTITIONS }, () => DEFAULT_GROUP),
  ledger: [],
  moves: [],
};

/** Group that has a namespace at present, and the line of the registry that decides it. */
export type RegistryPlacement = Placement | { readonly group: string; readonly by: 'move'; readonly move: string };

/** Finds the present group of namespaces, for one state of the registry. */
export class RegistryRouter {
  readonly #router: Router;
  readonly #moves: readonly RegistryMove[];

  constructor(registry: Registry) {
    this.#router = new Router(registry);
    this.#moves = registry.moves;
  }

  /**
   * The group that has a namespace: `from` of the unfinished move that covers it, otherwise the one that routes and partitions name.
   *
   * @param partition returns the namespace's partition; called only if it matters
   */
  place(namespace: string, partition: () => number): RegistryPlacement {
    for (const move of this.#moves) {
      if (covers(move.range, namespace, partition)) return { group: move.from, by: 'move', move: move.id };
    }
    return this.#router.place(namespace, partition);
  }
}
