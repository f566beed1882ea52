/** Commands, results and queries about groups, routes and moves. They are part of the contract in `../types.ts`. */
import type { ArchiveRecord, ArchivedEvent } from '../../shards/archive.ts';
import type { ImportRow, MoveCursor, MoveRecord } from '../../shards/import.ts';
import type { LogPosition } from '../../../lib/contract/model.ts';
import type { RegistryRefusal } from '../../shards/changes.ts';
import type { Registry, RegistryMove } from '../../shards/registry.ts';
import type { PlannedMove, PrefixRoute, ShardRange } from '../../shards/types.ts';

/**
 * Changes of the registry, in `default` only and from command level 2 on. Each raises the epoch by one. A change by an operator is refused
 * if the epoch is not the one that it was made from. A change by the driver of moves can be repeated.
 */
export type RegistryCommandBody =
  | { readonly type: 'create-group'; readonly expectedEpoch: number; readonly id: string; readonly members: readonly string[] | null }
  /** Retires a group. Only possible if no route leads to it and no move touches it. */
  | { readonly type: 'retire-group'; readonly expectedEpoch: number; readonly id: string }
  /** Removes a retiring group whose history is in `default`. It has no replicas any more then. */
  | { readonly type: 'remove-group'; readonly expectedEpoch: number; readonly id: string }
  /** Sets the whole routing, and announces the moves that lead to it, from `planChange` (server/shards). Voided moves end with it. */
  | {
      readonly type: 'change-routes';
      readonly expectedEpoch: number;
      readonly routes: readonly PrefixRoute[];
      readonly partitions: readonly string[];
      readonly moves: readonly PlannedMove[];
    }
  | { readonly type: 'flip-move'; readonly move: string; readonly fromFinalIndex: number; readonly toStartIndex: number }
  | { readonly type: 'void-move'; readonly move: string }
  | { readonly type: 'abort-move'; readonly move: string };

/**
 * Steps of a move in the logs of its two groups, from command level 2 on. Each can be repeated: the first one decides, and every result has
 * the group's record of the move.
 */
export type RangeCommandBody =
  /** Fences the range in the source group, which then no longer owns it. */
  | { readonly type: 'fence-range'; readonly move: string; readonly range: ShardRange }
  /** Lifts the fence. The source group owns the range again, and this move can never fence it. `unfenced`: only if it is not fenced. */
  | { readonly type: 'lift-fence'; readonly move: string; readonly range: ShardRange; readonly unfenced: boolean }
  /** Copies rows into the receiving group. Has no effect unless `before` is the present cursor (null if the copy has not begun). */
  | {
      readonly type: 'import-rows';
      readonly move: string;
      readonly range: ShardRange;
      readonly before: MoveCursor | null;
      readonly after: MoveCursor;
      readonly rows: readonly ImportRow[];
    }
  /** Makes the receiving group the owner of the range. Has no effect unless `cursor` is the present one. */
  | {
      readonly type: 'own-range';
      readonly move: string;
      readonly cursor: MoveCursor;
      readonly fromFinalIndex: number;
      /** Epoch of the rules in the source group, so that a move never brings older rules back; 0 below command level 3. */
      readonly guard: number;
      readonly restricts?: boolean | undefined;
    }
  /** Voids the move in the receiving group, which will never own the range by it. */
  | { readonly type: 'void-range'; readonly move: string; readonly range: ShardRange }
  /** Drops at most `rowsMax` rows of a range that the group has given away, or has received for a voided move. */
  | { readonly type: 'release-range'; readonly move: string; readonly rowsMax: number };

/** Steps that end a group, from command level 2 on. Each can be repeated. */
export type ArchiveCommandBody =
  /** Seals a retiring group. From then on its log writes no events. */
  | { readonly type: 'seal-group' }
  /**
   * Copies history of a retiring group into `default`. Has no effect unless `before` is the present cursor (null if the copy has not
   * begun).
   */
  | {
      readonly type: 'import-archive';
      readonly group: string;
      readonly before: number | null;
      readonly after: number;
      readonly final: LogPosition;
      /** Greatest index of an expired event in the group's own log. */
      readonly auditFloorIndex: number;
      readonly historyFloorIndex: number;
      /** Whether these are the last events. */
      readonly complete: boolean;
      readonly events: readonly ArchivedEvent[];
    };

/** Results of commands about groups, routes and moves. */
export type ShardResult =
  /** The group does not own the namespace and has done nothing, so the command has to be routed again. This is never stored for retries. */
  | { readonly kind: 'moved' }
  /** The registry after the command, with the moves that a change of routes has announced. */
  | { readonly kind: 'registry'; readonly epoch: number; readonly moves: readonly RegistryMove[] }
  | { readonly kind: 'registry-refused'; readonly code: RegistryRefusal; readonly epoch: number; readonly detail: string }
  /** The group's record of the move after the command. `more`, for a release: the same command would drop more rows. */
  | { readonly kind: 'range'; readonly record: MoveRecord | null; readonly more: boolean }
  /** Record of a group's end after the command; null if there is none, because the command came too early. */
  | { readonly kind: 'archive'; readonly record: ArchiveRecord | null };

/** Queries about groups, routes and moves. */
export interface ShardQueries {
  /** The registry at the applied position. For `default` only. */
  registry: { readonly q: object; readonly a: Registry };
  /** The group's record of a move; null if it has none. */
  move: { readonly q: { readonly move: string }; readonly a: MoveRecord | null };
  /** All records of moves of this group, oldest first. They show whether the results of two groups fit together. */
  moves: { readonly q: object; readonly a: readonly MoveRecord[] };
  /** Size of a range's rows in this group, whichever group owns the range. Used for plans; takes time in proportion to the size. */
  rangeSize: { readonly q: { readonly range: ShardRange }; readonly a: RangeSize };
  /**
   * Rows of a range after a cursor (null for the start), to be copied. `done`: this state has no more. `lost`: changes since then have
   * expired, so the copy has to start anew.
   */
  rangeRows: {
    readonly q: { readonly range: ShardRange; readonly cursor: MoveCursor | null; readonly bytesMax: number };
    readonly a: { readonly rows: readonly ImportRow[]; readonly cursor: MoveCursor; readonly done: boolean; readonly lost: boolean };
  };
  /** Record of a group's end, be it another group or this one. */
  archive: { readonly q: { readonly group: string }; readonly a: ArchiveRecord | null };
  /** Events of this group after an id (null for the start), to be copied. `done`: this state has no more. */
  archiveRows: {
    readonly q: { readonly after: number | null; readonly bytesMax: number };
    readonly a: {
      readonly events: readonly ArchivedEvent[];
      readonly cursor: number;
      readonly done: boolean;
      readonly auditFloorIndex: number;
      readonly historyFloorIndex: number;
    };
  };
}

export interface RangeSize {
  readonly namespaces: number;
  readonly entries: number;
  /** Number of retained revisions, deletions included. */
  readonly revisions: number;
  /** Size of the values of all retained revisions. */
  readonly bytes: number;
}
