import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import type { MemberInfo } from '../../state/member-info.ts';

/** Progress of a data directory. `draft`: the first configuration is durable here, but perhaps not on all nodes. */
export type Stage = 'empty' | 'draft' | 'formed' | 'removed';

/** Owner of this data directory. It is durable in `identity.json`, and only forming, joining and restoring change it. */
export interface NodeIdentity {
  readonly nodeId: string;
  readonly stage: Stage;
  readonly clusterId: string | null;
  readonly clusterName: string;
  readonly lineageId: string | null;
  readonly incarnation: string | null;
  /**
   * Whether the first state and log were made durable. If so, a missing log is damage, never a new beginning. This is set before the core
   * runs, and hence before any vote.
   */
  readonly began: boolean;
  /** Members in the first configuration, from `draft` on. For a node that has joined, those of the configuration that it joined. */
  readonly members: readonly MemberInfo[];
  /**
   * Random text that this node generated before it first asked to join. A node that comes later under its name has another disk, and is
   * refused.
   */
  readonly claim?: string | undefined;
  /** A member whose cluster knows this node with another disk. Such an empty directory may join a cluster, but never forms one. */
  readonly knownTo?: string | undefined;
  /** Set from when this node has formed its cluster alone, from an empty disk, until that cluster has a second member. */
  readonly isAlone?: true | undefined;
  /** A member of another cluster that has dialled this node while it was alone. The node then never serves from this directory again. */
  readonly claimedBy?: string | undefined;
  /** First index of the group `default` at which every replica knows this member; 1 for members that formed the cluster. */
  readonly memberSince?: number | undefined;
  /** Groups whose state this node has yet to receive. Their logs may be empty, and they answer no reads. */
  readonly awaiting?: readonly string[] | undefined;
  /** Groups besides the main one that have begun on this disk. Each begins only once; for the main group, `began` says so. */
  readonly begun?: readonly string[] | undefined;
  /** Groups that were removed from the cluster. Their data on this disk is deleted, and they never begin again. */
  readonly gone?: readonly string[] | undefined;
  /** Set on nodes with a shared log. `complete`: whether the state has ever been up to date with the log. */
  readonly sharedLog?: { readonly complete: boolean } | undefined;
  /** Set once the node has learned that its external log was replaced: the cluster and lineage of that log. */
  readonly replacedLog?: string | undefined;
  /** Reason for the removal of this node. Such a data directory is never used again. */
  readonly removedBecause?: string | undefined;
}

export interface IdentityStore {
  load(): NodeIdentity;
  /** Saves the identity. It is durable when this returns. */
  save(identity: NodeIdentity): void;
}

/** Whether a group has had its first state and log on this disk. If so, missing data is damage. */
export function hasBegun({ began, begun = [] }: NodeIdentity, group: string): boolean {
  return group === DEFAULT_GROUP ? began : begun.includes(group);
}

/** The identity that all parts of a node share. Each change starts from the present one. */
export class IdentityManager {
  readonly #store: IdentityStore;
  #current: NodeIdentity;

  constructor(store: IdentityStore) {
    this.#store = store;
    this.#current = store.load();
  }

  get current(): NodeIdentity {
    return this.#current;
  }

  /** Changes the identity. The change is durable when this returns. */
  update(change: (current: NodeIdentity) => NodeIdentity): void {
    const next = change(this.#current);
    this.#store.save(next);
    this.#current = next;
  }

  /** Reads the identity again after forming or joining has written it. */
  reload(): void {
    this.#current = this.#store.load();
  }
}
