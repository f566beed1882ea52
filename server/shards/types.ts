/** The registry as plain data: which Raft group keeps which namespaces. It is replicated in the group `default`. */

/** Number of logical partitions. Namespaces without a prefix route are spread over them by the first byte of their SHA-256. */
export const PARTITIONS = 256;

/** Maximum number of prefix routes in a registry. Planning a change looks at each of them. */
export const ROUTES_MAX = 512;

/** Routes `prefix` and all namespaces below it to `group`, unless a longer route covers them. Prefixes match whole segments. */
export interface PrefixRoute {
  readonly prefix: string;
  readonly group: string;
}

/**
 * The parts of the registry that routing needs. Invariants: prefixes are distinct and valid namespaces; `partitions` has `PARTITIONS` group
 * ids.
 */
export interface Routing {
  readonly routes: readonly PrefixRoute[];
  /** Group of each partition. */
  readonly partitions: readonly string[];
}

/** A set of namespaces. Later changes of routes do not change its meaning. */
export interface RangePart {
  /** Prefix of the namespaces; null for all. */
  readonly prefix: string | null;
  /** Namespaces below `prefix` that are excluded, with everything below them. */
  readonly except: readonly string[];
  /** Partitions to which the set is limited, in ascending order; null for all. */
  readonly partitions: readonly number[] | null;
}

/** A range of namespaces. Its parts share none. */
export type ShardRange = readonly RangePart[];

/** A planned move of everything that goes from one group to another in one change of routes. */
export interface PlannedMove {
  readonly from: string;
  readonly to: string;
  readonly range: ShardRange;
}

/**
 * A finished move. The log of `from` counts for the range up to `fromFinalIndex`, that of `to` from `toStartIndex` on. A replica of `to`
 * that has applied `toStartIndex` has everything that `from` ever acknowledged for the range.
 */
export interface LedgerRow extends PlannedMove {
  readonly fromFinalIndex: number;
  readonly toStartIndex: number;
  /** Epoch of the registry when the move was finished. The rows of one namespace have distinct, rising epochs. */
  readonly epoch: number;
}
