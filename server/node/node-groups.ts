import type { MemberInfo } from '../state/member-info.ts';
import type { StateMachine } from '../state/types.ts';
import type { ReplicaView } from './node-services.ts';
import type { Proposal } from './proposal-queue.ts';

/** Reason why applying is paused: a fault is injected, the rest of a checkpoint is being copied, or disk space is short. */
export type PauseReason = 'lab' | 'checkpoint' | 'disk';

/** Control over applying the committed entries of one group. */
export interface ApplyControl {
  /** Sets or clears one reason. Applying is paused while any reason is set. */
  setPaused(reason: PauseReason, isPaused: boolean): void;
  /** Stops applying once, right after the next empty entry, and calls `reached` there. `resume` continues. Null cancels the request. */
  atMarker(reached: (() => void) | null): void;
  resume(): void;
}

/** Groups of this node, for every kind of log. Each user picks the few methods that it needs. */
export interface NodeGroups {
  /** Groups with a replica on this node, in service or not, sorted. */
  groups(): readonly string[];
  view(group: string): ReplicaView;
  /** State machine of a group; null if this node has none in service. */
  machine(group: string): StateMachine | null;
  applying(group: string): ApplyControl | null;
  members(): readonly MemberInfo[];
  /** Whether this node proposes the commands that a group needs by itself. */
  leads(group: string): boolean;
  propose(group: string, proposal: Proposal): void;
  /**
   * Proposes an empty entry. It changes nothing, and has the same position in the log of every replica.
   *
   * @returns its index; null if that is not possible now
   */
  proposeMarker(group: string): number | null;
  /** Names of the nodes with a state of the group. If states differ, the majority of the voters is right. */
  holders(group: string): { readonly voters: readonly string[]; readonly others: readonly string[] };
  /** Takes a damaged replica out of service. */
  quarantine(group: string, reason: string): void;
  /** Reason why this node's replica is quarantined; null if it is not. */
  quarantineReason(group: string): string | null;
  /** Schedules a turn for all groups. */
  wake(): void;
}
