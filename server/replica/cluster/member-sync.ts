/**
 * Keeps the members of all groups equal to those of the main group. The node that gets a change makes it in every group. If that fails in
 * one of them, because the node went away or the group had no leader, the group's leader corrects it here.
 */
import type { MemberInfo } from '../../state/member-info.ts';
import type { GroupList, ListedGroup } from '../loop/group-manager.ts';
import { isJoint } from '../../raft/confchange.ts';
import { describeChange, type GroupChange, type MemberChanges } from './member-changes.ts';
import type { ReplicaHost } from '../loop/host.ts';
import type { Logger, Runtime } from '../../node/runtime.ts';

export interface MemberSyncOptions {
  readonly host: ReplicaHost;
  readonly runtime: Runtime;
  readonly changes: MemberChanges;
  readonly mainGroup: string;
  /** Returns the groups besides the main one, as the applied registry lists them. */
  readonly groups: () => GroupList['groups'];
  /** Time without contact to the leader after which this node may not know the current members. */
  readonly staleMs: number;
  readonly logger: Logger;
}

const POLL_MS = 1_000;
/**
 * Time for which a difference must last before it is corrected. This node may have applied more of one group than of the other, and must
 * not undo a running change.
 */
const SETTLE_MS = 5_000;
const CHANGE_MS = 5_000;

/** The next change that brings a group's members closer to the main group's; null if they are equal. */
export function nextChange(main: readonly MemberInfo[], group: readonly MemberInfo[], names: readonly string[] | null): GroupChange | null {
  const desired = main.filter(({ name }) => names === null || names.includes(name));
  for (const { replaces, ...member } of desired) {
    if (group.some(({ id }) => id === member.id)) continue;
    // The main group has replaced this member's disk, so the old member is removed first.
    if (group.some(({ name }) => name === member.name)) return { type: 'remove', name: member.name };
    return { type: 'add', member, replaces: group.find(({ id }) => id === replaces)?.name ?? null };
  }
  const removed = group.find(({ id }) => !main.some((member) => member.id === id));
  if (removed !== undefined) return { type: 'remove', name: removed.name };
  // Promotions come first, because a demotion may need their votes.
  const changed = desired.filter(({ id, readReplica }) => group.find((one) => one.id === id)?.readReplica !== readReplica);
  const next = changed.find(({ readReplica }) => readReplica !== true) ?? changed[0];
  return next === undefined ? null : { type: 'role', name: next.name, readReplica: next.readReplica === true };
}

export class MemberSync {
  readonly #options: MemberSyncOptions;
  /** The present difference of each group, and the time since when it has lasted. */
  readonly #differences = new Map<string, { readonly what: string; readonly ms: number }>();
  #nextPollMs = 0;
  #isBusy = false;

  constructor(options: MemberSyncOptions) {
    this.#options = options;
  }

  /** Called at every tick of the node. */
  tick(): void {
    const now = this.#options.runtime.monotonicMs();
    if (now < this.#nextPollMs || this.#isBusy) return;
    this.#nextPollMs = now + POLL_MS;
    const main = this.#currentMembers();
    if (main === null) return this.#differences.clear();
    for (const listed of this.#options.groups()) this.#checkGroup(listed, main, now);
  }

  /** The current members; null while this node cannot know them. */
  #currentMembers(): readonly MemberInfo[] | null {
    const { host, mainGroup, staleMs } = this.#options;
    const { condition, contactMs, commitIndex, appliedIndex } = host.view(mainGroup);
    if (condition !== 'ok' || contactMs === null || contactMs > staleMs || appliedIndex < commitIndex) return null;
    const replica = host.replica(mainGroup);
    return replica === null || isJoint(replica.raft.confState) ? null : replica.machine.members();
  }

  #checkGroup({ id, members }: ListedGroup, main: readonly MemberInfo[], now: number): void {
    const replica = this.#options.host.replica(id);
    const isLeader = replica?.serving === true && replica.raft.role === 'leader' && !isJoint(replica.raft.confState);
    const change = isLeader ? nextChange(main, replica.machine.members(), members) : null;
    if (change === null) return void this.#differences.delete(id);
    const what = describeChange(change);
    const previous = this.#differences.get(id);
    if (previous?.what !== what) this.#differences.set(id, { what, ms: now });
    else if (now - previous.ms >= SETTLE_MS && !this.#isBusy) void this.#applyChange(id, change);
  }

  async #applyChange(group: string, change: GroupChange): Promise<void> {
    const { changes, runtime, logger } = this.#options;
    const what = describeChange(change);
    this.#isBusy = true;
    try {
      const { kind } = await changes.change(group, change, null, runtime.monotonicMs() + CHANGE_MS);
      logger(kind === 'done' ? 'info' : 'warn', 'members-followed', { group, change: what, outcome: kind });
    } catch (error) {
      // The group's own turn reports its failures. The difference is checked again later.
      logger('warn', 'members-followed', { group, change: what, outcome: String(error) });
    } finally {
      this.#isBusy = false;
      this.#differences.delete(group);
    }
  }
}
