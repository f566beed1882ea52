import type { ClockValue } from '../clock/hlc.ts';
import type {
  Abandonment,
  GroupView,
  HealthCheck,
  LabState,
  MemberChange,
  MemberChangeOutcome,
  MetricSample,
  RelayOutcome,
  RelayRequest,
} from '../engine/types.ts';
import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import type { Actor } from '../state/types.ts';
import type { Proposal } from './proposal-queue.ts';
import type { PendingRead } from './read-index-queue.ts';

/** Author of a change of the members. */
export interface ChangeAuthor {
  readonly actor: Actor;
  readonly requestId: string;
}

/** View of a group on this node, with the leader's name. */
export type ReplicaView = Omit<GroupView, 'leader' | 'cutOff' | 'behindMs' | 'stale' | 'longStale'> & { readonly leader: string | null };

/** View of a group of which this node has no replica. */
export function emptyView(group: string, condition: ReplicaView['condition']): ReplicaView {
  return {
    group,
    condition,
    role: 'follower',
    term: 0,
    commitIndex: 0,
    appliedIndex: 0,
    commonIndex: 0,
    level: 1,
    contactMs: null,
    leader: null,
  };
}

/** Services of the consensus thread for the other threads. */
export interface NodeServices {
  view(group: string): ReplicaView;
  /** Why this node has stopped serving for good; null while it serves. It is read whenever a group is published. */
  abandoned?(): Abandonment | null;
  /** Merges a client's clock value. Later proposals are stamped above it, here or at the leader. */
  mergeClock(value: ClockValue): void;
  propose(group: string, proposal: Proposal): void;
  readIndex(group: string, request: PendingRead): void;
  status(): Promise<ClusterStatus>;
  health(): Promise<readonly HealthCheck[]>;
  metrics(): readonly MetricSample[];
  relay(node: string, request: RelayRequest, timeoutMs: number): Promise<RelayOutcome>;
  transfer(group: string, node: string, timeoutMs: number): Promise<{ readonly kind: 'done' | 'not-a-voter' | 'no-leader' | 'timeout' }>;
  changeMembers(change: MemberChange, by: ChangeAuthor, timeoutMs: number): Promise<MemberChangeOutcome>;
  labState(): LabState;
  labSet(change: Partial<LabState>): LabState;
  /** Reports damage that a read has found in a group's state. */
  damaged(group: string, detail: string): void;
}
