/**
 * Messages between the consensus thread and the engine clients of other threads: plain data over a MessagePort, many in one post. Ids match
 * responses with their requests. Each client keeps its own deadlines, and drops responses that come too late.
 */
import type {
  Abandonment,
  HealthCheck,
  LabState,
  MemberChange,
  MemberChangeOutcome,
  MetricSample,
  ProposeOutcome,
  ReadIndexOutcome,
  RelayResponse,
  RelayOutcome,
  RelayRequest,
  ProposeOptions,
} from '../../engine/types.ts';
import type { ClusterStatus } from '../../../lib/contract/cluster.ts';
import type { ReplicaJournal } from '../../../lib/contract/schemas/journal.ts';
import type { StateIdentity } from '../../state/types.ts';
import type { BackupStartResult } from '../snapshots/backups.ts';
import type { ChangeAuthor } from '../node-services.ts';

/** Request and response types by operation. */
export interface Operations {
  propose: {
    readonly request: Omit<ProposeOptions, 'signal'> & { readonly group: string; readonly command: Uint8Array };
    readonly response: ProposeOutcome;
  };
  readIndex: { readonly request: { readonly group: string; readonly timeoutMs: number }; readonly response: ReadIndexOutcome };
  status: { readonly request: object; readonly response: ClusterStatus };
  health: { readonly request: object; readonly response: readonly HealthCheck[] };
  metrics: { readonly request: object; readonly response: readonly MetricSample[] };
  relay: {
    readonly request: { readonly node: string; readonly request: RelayRequest; readonly timeoutMs: number };
    readonly response: RelayOutcome;
  };
  transfer: {
    readonly request: { readonly group: string; readonly node: string; readonly timeoutMs: number };
    readonly response: { readonly kind: 'done' | 'not-a-voter' | 'no-leader' | 'timeout' };
  };
  journal: { readonly request: { readonly group: string; readonly index: number | null }; readonly response: ReplicaJournal | null };
  /** Copies all states for a backup. `backup-ended` with the same ticket has to follow in every case, and releases them. */
  backup: { readonly request: { readonly ticket: string }; readonly response: BackupStartResult };
  changeMembers: {
    readonly request: { readonly change: MemberChange; readonly by: ChangeAuthor; readonly timeoutMs: number };
    readonly response: MemberChangeOutcome;
  };
  labState: { readonly request: object; readonly response: LabState };
  labSet: { readonly request: { readonly change: Partial<LabState> }; readonly response: LabState };
}

export type Operation = keyof Operations;

export type ClientMessage =
  | { readonly [O in Operation]: { readonly type: 'ask'; readonly id: number; readonly op: O } & Operations[O]['request'] }[Operation]
  /** Declares that this thread answers relayed requests from now on. */
  | { readonly type: 'serve-relays' }
  | { readonly type: 'relay-answer'; readonly id: number; readonly answer: RelayResponse | null }
  | { readonly type: 'backup-ended'; readonly ticket: string }
  | { readonly type: 'backup-saved' }
  /** Reports damage that a read has found. */
  | { readonly type: 'damage'; readonly group: string; readonly detail: string };

/** The readable state of a group. `path` is null if there is nothing to read. */
export interface GroupOpened {
  readonly group: string;
  readonly slot: number;
  readonly path: string | null;
  readonly generation: number;
  readonly identity: StateIdentity | null;
}

/** A node that is or was a member. */
export interface NodeAddress {
  readonly node: string;
  readonly url: string;
  readonly peer: string;
  readonly readReplica?: true | undefined;
  readonly member: boolean;
}

export type HostMessage =
  | {
      readonly type: 'answer';
      readonly id: number;
      readonly value: Operations[Operation]['response'] | null;
      readonly error: string | null;
    }
  | { readonly type: 'wake'; readonly slot: number }
  /** Reports that the common index of a group that this node leads has risen. */
  | { readonly type: 'common-applied'; readonly group: string }
  | { readonly type: 'opened'; readonly opened: GroupOpened }
  /** Reports that a group was removed from this node. */
  | { readonly type: 'closed'; readonly group: string }
  /** It precedes `opened` if the node knows at its start. */
  | { readonly type: 'abandoned'; readonly cause: Abandonment }
  /** Known nodes. A position in this list never changes its name, so the shared status can refer to it. */
  | { readonly type: 'nodes'; readonly nodes: readonly NodeAddress[] }
  | { readonly type: 'relay'; readonly id: number; readonly request: RelayRequest };

/** Data that a client needs to begin. It comes with the port. */
export interface EngineClientInit {
  readonly nodeId: string;
  readonly client: number;
  readonly sharedStatus: SharedArrayBuffer;
  readonly hasOneGroup: boolean;
  readonly lab: boolean;
  /** Time without contact after which a replica's knowledge counts as stale. */
  readonly staleAfterMs: number;
  readonly waitersMax: number;
}
