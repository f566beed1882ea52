/** The only group of a cluster with a shared log, as this node sees it. */
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import type { NodeGroups } from '../node/node-groups.ts';
import { type ReplicaView, emptyView } from '../node/node-services.ts';
import type { Proposal } from '../node/proposal-queue.ts';
import type { Logger } from '../node/runtime.ts';
import type { MemberInfo } from '../state/member-info.ts';
import type { StateMachine } from '../state/types.ts';
import type { LogReplica } from './log-replica.ts';
import type { Neighbours } from './neighbours.ts';
import type { Completeness } from './node-options.ts';

export interface LogGroupOptions {
  readonly completeness: Completeness;
  readonly neighbours: Neighbours;
  readonly logger: Logger;
  readonly staleAfterMs: number;
  /** Called when the state has to be replaced. The log has everything that it should hold. */
  readonly replaceState: (reason: string) => void;
}

export class LogGroup implements NodeGroups {
  /** Replica of the group; null while the node does not serve. */
  replica: LogReplica | null = null;
  readonly #options: LogGroupOptions;
  /** Index at which this replica was first up to date with the log since the start; null if it has not been yet. */
  #caughtUpIndex: number | null = null;
  #quarantineReason: string | null = null;

  constructor(options: LogGroupOptions) {
    this.#options = options;
  }

  replicaOf(group: string): LogReplica | null {
    return group === DEFAULT_GROUP ? this.replica : null;
  }

  // ------------------------------------------------------------------------------------------------------- completeness

  /** Checks whether the replica is up to date with the log. @returns whether it is so for the first time */
  checkCaughtUp(): boolean {
    const { replica } = this;
    const applied = replica?.machine.applied().index ?? 0;
    if (replica === null || this.#caughtUpIndex !== null || replica.contactMs() === null || applied < replica.lastKnownIndex) return false;
    if (!replica.peers.agrees) return false;
    this.#caughtUpIndex = applied;
    return true;
  }

  /** The state is durable up to `index`. If it was up to date with the log by then, it counts as complete from now on. */
  markDurable(index: number): void {
    const { completeness } = this.#options;
    if (this.#caughtUpIndex !== null && index >= this.#caughtUpIndex && !completeness.reached) completeness.mark(true);
  }

  // ------------------------------------------------------------------------------------------------------- NodeGroups

  groups(): readonly string[] {
    return this.replica === null ? [] : [DEFAULT_GROUP];
  }

  machine(group: string): StateMachine | null {
    const replica = this.replicaOf(group);
    return replica?.serving === true ? replica.machine : null;
  }

  applying(group: string): LogReplica['applying'] | null {
    return this.replicaOf(group)?.applying ?? null;
  }

  members(): readonly MemberInfo[] {
    return this.#options.neighbours.members;
  }

  leads(group: string): boolean {
    return this.replicaOf(group)?.writes === true;
  }

  propose(group: string, proposal: Proposal): void {
    this.replicaOf(group)?.propose(proposal);
  }

  proposeMarker(group: string): number | null {
    return this.replicaOf(group)?.proposeMarker() ?? null;
  }

  holders(): ReturnType<NodeGroups['holders']> {
    return { voters: this.members().map(({ name }) => name), others: [] };
  }

  /** Replaces a damaged or wrong state. Nothing is lost with it, because the nodes do not keep the log. */
  quarantine(group: string, reason: string): void {
    if (this.replica?.serving !== true) return;
    this.#options.logger('error', 'state-set-aside', { group, reason });
    this.#options.replaceState(reason);
  }

  /** Takes the replica out of service, because the log cannot be read any further. Another state would not help. */
  leaveService(reason: string): void {
    if (this.#quarantineReason !== null) return;
    this.#quarantineReason = reason;
    this.#options.logger('error', 'replica-quarantined', { group: DEFAULT_GROUP, reason });
    this.replica?.leaveService('quarantined', reason);
  }

  quarantineReason(): string | null {
    return this.#quarantineReason;
  }

  wake(): void {
    this.replica?.wake();
  }

  view(group: string): ReplicaView {
    const replica = this.replicaOf(group);
    if (replica === null) return emptyView(group, 'forming');
    const { serving, writes, writer, position, lastKnownIndex, machine } = replica;
    const isComplete = this.#caughtUpIndex !== null || this.#options.completeness.reached;
    const isWriterConnected = writer !== '' && (writes || this.#options.neighbours.awayMs(writer) === null);
    return {
      group,
      condition: serving && !isComplete ? 'joining' : replica.condition,
      role: writes ? 'leader' : 'follower',
      term: position.term,
      commitIndex: lastKnownIndex,
      appliedIndex: machine.applied().index,
      commonIndex: machine.commonIndex(),
      level: machine.level(),
      contactMs: this.#contactMs(replica),
      leader: serving && isWriterConnected ? writer : null,
    };
  }

  /** Decides both the stale mark and readiness. Only responses that the node can vouch for count, and a doubt ends the contact at once. */
  #contactMs(replica: LogReplica): number | null {
    const vouchedMs = replica.vouchedMs();
    return vouchedMs !== null && replica.isInDoubt ? Math.max(vouchedMs, this.#options.staleAfterMs + 1) : vouchedMs;
  }
}
