/** Changes of the members, on whichever node they are asked for. They are made by the leader of each group, here or on another node. */
import type { MemberChange, MemberChangeOutcome } from '../../engine/types.ts';
import { PeerError } from '../../peers/types.ts';
import type { MemberInfo } from '../../state/member-info.ts';
import type { ChangeAuthor } from '../../node/node-services.ts';
import { peerId } from '../../node/peer-name.ts';
import { packEnvelope, unpackEnvelope } from '../../node/envelope.ts';
import type { NodeIdentity } from '../loop/identity.ts';
import { type JoinRequest, type JoinReply, METHOD_JOIN } from './joining.ts';
import type { GroupList } from '../loop/group-manager.ts';
import { MemberSync } from './member-sync.ts';
import { type GroupChange, type GroupChangeOutcome, MemberChanges, type MemberChangesOptions } from './member-changes.ts';

export const METHOD_CHANGE_MEMBERS = 'change-members';

interface ChangeHeader {
  readonly group: string;
  readonly change: GroupChange;
  /** Author of the audit event; null if the main group has that event. */
  readonly by: ChangeAuthor | null;
}

export interface MembersOptions extends MemberChangesOptions {
  readonly drawId: () => string;
  readonly identity: () => NodeIdentity;
  /** Group whose configuration the others follow. */
  readonly mainGroup: string;
  /** Returns the other groups, as the applied registry lists them. */
  readonly groups: () => GroupList['groups'];
}

/** Pause before the leader is looked up again. */
const RETRY_MS = 50;
/** Longest time that a joining node waits for its claim to be recorded. */
const CLAIM_MS = 4000;
/** Time for which the connection to a removed node stays open, so that a response reaches it. */
const RESPONSE_MS = 1000;

export class Members {
  readonly #options: MembersOptions;
  readonly #changes: MemberChanges;
  readonly #sync: MemberSync;

  constructor(options: MembersOptions) {
    this.#options = options;
    this.#changes = new MemberChanges(options);
    this.#sync = new MemberSync({ ...options, changes: this.#changes, staleMs: options.electionTicks * options.tickIntervalMs });
  }

  /** Called at every tick of the node. Promotes learners that have caught up, and lets groups follow the main one. */
  tick(): void {
    this.#changes.tick();
    this.#sync.tick();
  }

  /**
   * Makes a change in every group. It counts as done when it is done in the main group.
   *
   * A new or promoted member comes to the main group first, and groups without a leader follow later. A removal or demotion is made in
   * the other groups first, because they might still need the member's vote or its data.
   */
  async change(change: MemberChange, by: ChangeAuthor, timeoutMs: number): Promise<MemberChangeOutcome> {
    const { runtime, drawId, mainGroup, groups } = this.#options;
    const deadlineMs = runtime.monotonicMs() + timeoutMs;
    if (change.type === 'remove' || (change.type === 'role' && change.readReplica)) {
      const refusal = await this.#leaveGroups(change, deadlineMs);
      return refusal ?? this.#changeGroup(mainGroup, change, by, deadlineMs);
    }
    const replaces = change.type === 'add' ? change.replaces : null;
    const refusal = replaces === null || replaces === change.name ? null : this.#validateReplacement(replaces);
    if (refusal !== null) return refusal;
    const requested: GroupChange = change.type === 'add' ? { type: change.type, member: newMember(change, drawId), replaces } : change;
    const mainOutcome = await this.#changeGroup(mainGroup, requested, by, deadlineMs);
    if (mainOutcome.kind !== 'done') return mainOutcome;
    // The other groups add the member exactly as the main group has recorded it.
    const recorded: GroupChange =
      requested.type === 'add' ? { ...requested, member: { ...requested.member, ...mainOutcome.member } } : requested;
    for (const { id, members, removed } of groups())
      if (!removed && (members === null || members.some((name) => name === change.name || name === replaces)))
        await this.#changeGroup(id, recorded, null, deadlineMs, members);
    return mainOutcome;
  }

  /**
   * Removes or demotes a node in all groups but the main one. If that one then refuses, the groups undo it by themselves.
   *
   * @returns the reason why the node has to stay; null if the groups can do without it
   */
  async #leaveGroups(change: Exclude<MemberChange, { type: 'add' }>, deadlineMs: number): Promise<MemberChangeOutcome | null> {
    const { name } = change;
    for (const { id, members, removed } of this.#options.groups()) {
      if (removed || members?.includes(name) === false) continue;
      const outcome = await this.#changeGroup(id, change, null, deadlineMs, members);
      if (outcome.kind === 'done' || (outcome.kind === 'refused' && outcome.code === 'member-not-found')) continue;
      if (outcome.kind === 'refused' && outcome.code === 'last-voter' && change.type === 'remove') {
        const detail = `${name} has the only replica of the group ${id}: move what that keeps to another group, and end it, before ${name} goes`;
        return { ...outcome, detail };
      }
      if (outcome.kind === 'refused') return { ...outcome, detail: `in the group ${id}: ${outcome.detail}` };
      if (outcome.kind === 'unknown') return outcome;
      const detail = `nobody leads the group ${id}, which has a replica on ${name}: without that its data might be lost`;
      return { kind: 'refused', code: 'quorum-at-risk', detail };
    }
    return null;
  }

  /**
   * Refuses to replace a node that a group on selected nodes cannot do without. The main group may remove it before its successor has
   * caught up in that group, so the group's other members must suffice.
   */
  #validateReplacement(oldName: string): MemberChangeOutcome | null {
    const { host, groups } = this.#options;
    const present = new Set(host.members().flatMap((member) => (member.readReplica === true ? [] : member.name)));
    for (const { id, members, removed } of groups()) {
      const replicas = members?.filter((member) => present.has(member)) ?? [];
      if (removed || !replicas.includes(oldName)) continue;
      if (2 * (replicas.length - 1) <= replicas.length) {
        const detail = `the group ${id} is on ${replicas.join(' and ')} only, and cannot do without ${oldName}: move its namespaces to another group and remove it first, or replace ${oldName} under its own name`;
        return { kind: 'refused', code: 'quorum-at-risk', detail };
      }
    }
    return null;
  }

  /**
   * Asks the group's leader, and tries again until one answers. A change that may have been proposed is not repeated.
   *
   * @param members nodes with a replica, if this node may have none; null if all nodes have one
   */
  async #changeGroup(
    group: string,
    change: GroupChange,
    by: ChangeAuthor | null,
    deadlineMs: number,
    members: readonly string[] | null = null,
  ): Promise<MemberChangeOutcome> {
    const { host, runtime, pause } = this.#options;
    for (; runtime.monotonicMs() < deadlineMs; await pause(RETRY_MS)) {
      const { leader, condition } = host.view(group);
      const hasReplica = condition === 'ok';
      if (!hasReplica && members === null)
        return { kind: 'refused', code: 'not-ready', detail: `the replica on this node cannot serve requests now: ${condition}` };
      // Without a replica this node does not know the leader, and asks the members one after the other.
      const candidates = hasReplica ? (leader === null ? [] : [leader]) : (members ?? []);
      for (const name of candidates) {
        const outcome = await this.#requestChange(name, { group, change, by }, deadlineMs);
        if (outcome.kind !== 'not-leader') return outcome;
      }
    }
    return { kind: 'no-leader' };
  }

  async #requestChange(name: string, header: ChangeHeader, deadlineMs: number): Promise<GroupChangeOutcome> {
    const { host, transport, runtime } = this.#options;
    if (name === host.name) return this.#changes.change(header.group, header.change, header.by, deadlineMs);
    const timeoutMs = deadlineMs - runtime.monotonicMs();
    try {
      const response = await transport.request(name, METHOD_CHANGE_MEMBERS, packEnvelope(header), { timeoutMs });
      return unpackEnvelope(response).header as GroupChangeOutcome;
    } catch (error) {
      return error instanceof PeerError && error.kind === 'unreachable' ? { kind: 'not-leader' } : { kind: 'unknown' };
    }
  }

  /** Makes a change that another node has forwarded. */
  async handleForwarded(from: string, body: Uint8Array, timeoutMs: number): Promise<GroupChangeOutcome> {
    const { runtime, host, signal } = this.#options;
    const { group, change, by } = unpackEnvelope(body).header as ChangeHeader;
    // The change may remove the node that waits for its outcome.
    const release = host.keepPeer(from);
    try {
      // Ends a little early, so that the asking node gets the outcome before its own deadline.
      return await this.#changes.change(group, change, by, runtime.monotonicMs() + 0.9 * timeoutMs);
    } finally {
      runtime.after(RESPONSE_MS, () => {
        if (!signal.aborted) release();
      });
    }
  }

  /** Answers a node that asks to join. Any member may be asked; the leader of the main group decides. */
  async join(body: Uint8Array, isForwarded: boolean): Promise<JoinReply> {
    const { host, transport, mainGroup } = this.#options;
    const { leader } = host.view(mainGroup);
    const wait = (detail: string): JoinReply => ({ kind: 'wait', detail });
    if (leader === null) return wait('The cluster has no leader now.');
    if (leader === host.name) return this.#admit(unpackEnvelope(body).header as JoinRequest);
    if (isForwarded) return wait('Leadership has just changed.');
    try {
      const response = await transport.request(leader, METHOD_JOIN, body, { timeoutMs: CLAIM_MS });
      return unpackEnvelope(response).header as JoinReply;
    } catch {
      return wait(`The leader, ${leader}, does not answer.`);
    }
  }

  async #admit(request: JoinRequest): Promise<JoinReply> {
    const { host, runtime, mainGroup } = this.#options;
    const wait = (detail: string): JoinReply => ({ kind: 'wait', detail });
    const replica = host.replica(mainGroup);
    if (replica === null) return wait('The leader has just gone out of service.');
    const { name, peer, url, claim } = request;
    const member = replica.machine.members().find((one) => one.name === name);
    if (member === undefined)
      return wait(`${name} is not a member of this cluster yet: confman members add ${name} --peer ${peer} --url ${url}`);
    if (member.claim !== claim && member.claim !== null)
      return wait(`${name} is a member already, with another disk. Where that is lost: confman members replace ${name}`);
    if (member.peer !== peer || member.url !== url)
      return wait(
        `${name} was added as ${member.peer} and ${member.url}, but says that it is ${peer} and ${url}: start it with --advertise-peer ${member.peer} --advertise-url ${member.url}, or remove it and add it as it is.`,
      );
    if (member.claim === null) {
      const outcome = await this.#changes.recordClaim(mainGroup, { ...member, claim }, runtime.monotonicMs() + CLAIM_MS / 2);
      if (outcome.kind !== 'done') return wait('detail' in outcome ? `Not yet: ${outcome.detail}.` : 'Leadership has just changed.');
    }
    return this.#welcome(replica.machine.applied().index, member);
  }

  #welcome(memberSince: number, { incarnation }: MemberInfo): JoinReply {
    const { host, identity, mainGroup } = this.#options;
    const { clusterId, clusterName, lineageId } = identity();
    if (clusterId === null || lineageId === null) return { kind: 'wait', detail: 'This node is not a member of a cluster itself.' };
    return { kind: 'welcome', clusterId, clusterName, lineageId, incarnation, memberSince, members: host.members(), groups: [mainGroup] };
  }
}

function newMember(change: Extract<MemberChange, { type: 'add' }>, drawId: () => string): MemberInfo {
  const { name, peer, url, readReplica } = change;
  const incarnation = drawId() + drawId();
  return { id: peerId(name, incarnation), name, incarnation, peer, url, ...(readReplica && { readReplica }) };
}
