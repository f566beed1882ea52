/**
 * Plans a change of the members at the leader of a group: the next step for the core, a refusal in words, or a condition that has to be met
 * first. The functions are pure, so the same view gives the same plan.
 *
 * A dead or wiped member can be replaced at once, because removing a voter that does not answer never makes a quorum harder to reach. A
 * live member keeps its vote until its successor has caught up. Then both change in one step.
 */
import type { MemberChangeOutcome, MemberRefusal } from '../../engine/types.ts';
import type { ConfChangeSingle, ConfState, PeerId } from '../../raft/types.ts';
import type { MemberInfo } from '../../state/member-info.ts';

export interface MembershipView {
  /** Id of the leader, which makes the plan. */
  readonly self: PeerId;
  /** Present configuration, never a joint one. */
  readonly conf: ConfState;
  readonly members: readonly MemberInfo[];
  /** Whether the leader has heard from a member within an election timeout. */
  readonly alive: (id: PeerId) => boolean;
  /**
   * Whether the leader has heard from a member since the change was asked for. A member that has just died still counts as alive for a
   * while.
   */
  readonly responds: (id: PeerId) => boolean;
  /** Index up to which a member's log is known to equal the leader's. */
  readonly match: (id: PeerId) => number;
}

export type MembershipPlan =
  | {
      readonly kind: 'propose';
      readonly changes: readonly ConfChangeSingle[];
      readonly members: readonly MemberInfo[];
      readonly member: MemberInfo;
    }
  /** The change was made before. */
  | { readonly kind: 'done'; readonly member: MemberInfo }
  | { readonly kind: 'refused'; readonly code: MemberRefusal; readonly detail: string }
  /** The leader itself is to be removed, so another voter has to lead first. */
  | { readonly kind: 'hand-over'; readonly to: PeerId };

function refused(code: MemberRefusal, detail: string): Extract<MemberChangeOutcome, { kind: 'refused' }> {
  return { kind: 'refused', code, detail };
}

function names(view: MembershipView, ids: readonly PeerId[]): string {
  return ids.map((id) => view.members.find((member) => member.id === id)?.name ?? id).join(', ');
}

/**
 * Reason why `voters` have no quorum.
 *
 * @returns null if a majority of them is alive, the leader among them
 */
function validateQuorum(
  view: MembershipView,
  voters: readonly PeerId[],
  isAlive: (id: PeerId) => boolean,
): Extract<MembershipPlan, { kind: 'refused' }> | null {
  const dead = voters.filter((id) => id !== view.self && !isAlive(id));
  const needed = Math.floor(voters.length / 2) + 1;
  if (voters.length - dead.length >= needed) return null;
  return refused(
    'quorum-at-risk',
    `of the voters that would be left, ${names(view, voters)}, ${needed} are needed and ${names(view, dead)} cannot be reached: bring ${dead.length === 1 ? 'it' : 'them'} back, or remove or replace ${dead.length === 1 ? 'it' : 'one of them'} first`,
  );
}

/**
 * @param newMember the new member, with its own incarnation
 * @param replaces name of the member that it replaces, or null
 */
export function planAdd(view: MembershipView, newMember: MemberInfo, replaces: string | null): MembershipPlan {
  const { members } = view;
  const sameId = members.find(({ id }) => id === newMember.id);
  if (sameId !== undefined) return { kind: 'done', member: sameId };
  const old = replaces === null ? undefined : members.find(({ name }) => name === replaces);
  if (replaces !== null && old === undefined) return refused('member-not-found', `there is no member ${replaces} to replace`);
  const sameName = members.find(({ name }) => name === newMember.name);
  if (sameName !== undefined && isAwaited(view, sameName) && sameName.peer === newMember.peer && sameName.url === newMember.url) {
    if (
      old === undefined
        ? sameName.replaces === undefined && sameName.readReplica === newMember.readReplica
        : old.id === sameName.id || old.id === sameName.replaces
    )
      return { kind: 'done', member: sameName };
  }
  if (sameName !== undefined && sameName.id !== old?.id)
    return refused(
      'member-exists',
      `${sameName.name} is a member already, at ${sameName.peer} and ${sameName.url}: take another id, or replace or remove it`,
    );
  const clash = addressClash(members, newMember, old, sameName);
  if (clash !== null) return clash;
  if (old === undefined) return proposalPlan([{ type: 'add-learner', id: newMember.id }], { ...newMember, claim: null });
  const successor = old.readReplica === true ? { ...newMember, readReplica: old.readReplica } : newMember;
  return sameName === undefined ? planSuccessor(members, successor, old) : planNewDisk(view, successor, old);
}

function addressClash(
  members: readonly MemberInfo[],
  newMember: MemberInfo,
  old: MemberInfo | undefined,
  sameName: MemberInfo | undefined,
): MembershipPlan | null {
  const clash = members.find((one) => one.id !== sameName?.id && (one.peer === newMember.peer || one.url === newMember.url));
  if (clash === undefined) return null;
  const address = clash.peer === newMember.peer ? clash.peer : clash.url;
  const advice = clash.id === old?.id ? `; a new disk for ${clash.name} is asked for under its own id` : '';
  return refused('member-exists', `${clash.name} has the address ${address}: two members cannot share one${advice}`);
}

/** Replaces a member by another node. The member keeps its vote until the new one has caught up. */
function planSuccessor(members: readonly MemberInfo[], newMember: MemberInfo, old: MemberInfo): MembershipPlan {
  const rival = members.find(({ replaces }) => replaces === old.id);
  if (rival === undefined)
    return proposalPlan([{ type: 'add-learner', id: newMember.id }], { ...newMember, claim: null, replaces: old.id });
  return refused(
    'member-change-pending',
    `${rival.name} is to take the place of ${old.name} already: wait for it, or remove ${rival.name}`,
  );
}

/** Replaces a member by the same node with an empty disk. The old member is removed at once. */
function planNewDisk(view: MembershipView, newMember: MemberInfo, old: MemberInfo): MembershipPlan {
  const { voters } = view.conf;
  if (old.id === view.self || view.alive(old.id))
    return refused('member-alive', `${old.name} is alive, with the disk that it has: stop it before it gets a new one`);
  const refusal = voters.includes(old.id) ? validateQuorum(view, without(voters, old.id), view.responds) : null;
  if (refusal !== null) return refusal;
  const changes: readonly ConfChangeSingle[] = [
    { type: 'remove', id: old.id },
    { type: 'add-learner', id: newMember.id },
  ];
  return proposalPlan(changes, { ...newMember, claim: null });
}

/** Whether a member was added and has not joined yet. */
function isAwaited({ conf }: MembershipView, member: MemberInfo): boolean {
  return member.claim === null && conf.learners.includes(member.id);
}

function proposalPlan(changes: readonly ConfChangeSingle[], member: MemberInfo): MembershipPlan {
  return { kind: 'propose', changes, members: [member], member };
}

function without(ids: readonly PeerId[], id: PeerId): readonly PeerId[] {
  return ids.filter((one) => one !== id);
}

export function planRemove(view: MembershipView, name: string): MembershipPlan {
  const member = view.members.find((one) => one.name === name);
  if (member === undefined) return refused('member-not-found', `there is no member ${name}`);
  return planVoteRemoval(view, member, { kind: 'propose', changes: [{ type: 'remove', id: member.id }], members: [], member });
}

/** Returns a plan that takes a member's vote away, if the other voters can do without it. */
function planVoteRemoval(view: MembershipView, { id, name }: MemberInfo, plan: MembershipPlan): MembershipPlan {
  const { conf, members, self } = view;
  if (!conf.voters.includes(id)) return plan;
  const rest = without(conf.voters, id);
  if (rest.length === 0) {
    const futureVoters = conf.learners.filter((learner) => members.find((one) => one.id === learner)?.readReplica !== true);
    const waiting = futureVoters.length > 0 ? `: wait until ${names(view, futureVoters)} has caught up and votes` : '';
    return refused('last-voter', `${name} is the only voter, and without one there is no cluster${waiting}`);
  }
  return validateQuorum(view, rest, view.responds) ?? (id === self ? planHandOver(view, rest) : plan);
}

/** Learners whose promotion will add a voter. One that replaces a voter takes over its seat. */
function pendingVoters({ conf, members }: MembershipView): readonly PeerId[] {
  return members
    .filter(({ id, readReplica, replaces = '' }) => conf.learners.includes(id) && readReplica !== true && !conf.voters.includes(replaces))
    .map(({ id }) => id);
}

/** Makes a member a read replica, or a read replica an ordinary learner, which `planPromotion` takes up. */
export function planRole(view: MembershipView, name: string, readReplica: boolean, votersMax: number): MembershipPlan {
  const { conf, members } = view;
  const member = members.find((one) => one.name === name);
  if (member === undefined) return refused('member-not-found', `there is no member ${name}`);
  const { id, readReplica: wasReadReplica = false, ...rest } = member;
  if (wasReadReplica === readReplica) return { kind: 'done', member };
  if (members.some((one) => one.replaces === id || one.id === member.replaces))
    return refused('member-change-pending', `${name} takes part in a replacement: wait until that is complete`);
  const changes = [{ type: 'add-learner', id }] as const;
  if (readReplica) return planVoteRemoval(view, member, proposalPlan(changes, { ...member, readReplica }));
  const waiting = pendingVoters(view);
  if (conf.voters.length + waiting.length >= votersMax) {
    const more = waiting.length === 0 ? '' : `, and ${names(view, waiting)} will vote once caught up`;
    return refused('too-many-voters', `there are ${conf.voters.length} voters${more}: demote or remove one first, or raise max-voters`);
  }
  if (!view.responds(id)) return refused('quorum-at-risk', `${name} cannot be reached, so its vote would count against the quorum`);
  return validateQuorum(view, [...conf.voters, id], view.responds) ?? proposalPlan(changes, { id, ...rest });
}

/** Transfers leadership to the voter with the longest log. */
function planHandOver(view: MembershipView, voters: readonly PeerId[]): MembershipPlan {
  const [to] = voters.filter((id) => id !== view.self && view.alive(id)).toSorted((a, b) => view.match(b) - view.match(a));
  if (to === undefined) return refused('quorum-at-risk', 'no other voter can be reached that could lead');
  return { kind: 'hand-over', to };
}

/**
 * Promotes a learner that has caught up to a voter, and removes the member that it replaces. A read replica only replaces another.
 *
 * @returns null if the change cannot be made: there would be too many voters, or too few of them are alive
 */
export function planPromotion(
  view: MembershipView,
  id: PeerId,
  votersMax: number,
): Exclude<MembershipPlan, { kind: 'done' | 'refused' }> | null {
  const { conf, members, self } = view;
  const member = members.find((one) => one.id === id);
  const isVoter = conf.voters.includes(id);
  if (member === undefined || !(isVoter || conf.learners.includes(id))) return null;
  const { replaces, ...updated } = member;
  const old = members.find((one) => one.id === replaces)?.id;
  if (member.readReplica === true)
    return old === undefined || conf.voters.includes(old)
      ? null
      : { kind: 'propose', changes: [{ type: 'remove', id: old }], members: [updated], member: updated };
  if (isVoter && old === undefined) return null;
  const rest = old === undefined ? conf.voters : without(conf.voters, old);
  const voters = isVoter ? rest : [...rest, id];
  if (voters.length > votersMax && voters.length > conf.voters.length) return null;
  if (validateQuorum(view, voters, view.alive) !== null) return null;
  const additions: readonly ConfChangeSingle[] = isVoter ? [] : [{ type: 'add-voter', id }];
  if (old === self) {
    // Only a voter can lead. If the member to be removed is the only one, the new member becomes a voter first, takes over leadership, and
    // then removes it.
    if (rest.length === 0) return { kind: 'propose', changes: additions, members: [], member };
    const plan = planHandOver(view, rest);
    return plan.kind === 'hand-over' ? plan : null;
  }
  const removals: readonly ConfChangeSingle[] = old === undefined ? [] : [{ type: 'remove', id: old }];
  return { kind: 'propose', changes: [...additions, ...removals], members: [updated], member: updated };
}
