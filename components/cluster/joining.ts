import type { ClusterStatus, GroupStatus } from '../../lib/contract/cluster.ts';
import { firstGroup, isFresh } from '../shell/live/cluster-summary.ts';
import { nodeFailuresText } from '../../lib/contract/cluster-health.ts';
import { pluralize } from '../ui/format.ts';

export const STANDBY_HINT = 'If the cluster already has the maximum number of voting nodes, the new one remains a standby without a vote.';

/** Progress of a newly added node. */
export interface Joining {
  readonly node: string;
  readonly peer: string | null;
  readonly url: string;
  /**
   * `awaited`: its process has not connected yet. `silent`: it was there, but does not respond now. `copying`: it receives state and log.
   * `votes`: it counts for majorities, or serves as a read replica, so joining has ended.
   */
  readonly step: 'awaited' | 'silent' | 'copying' | 'votes';
  /** Number of entries that it still has to apply; null if it is not known. */
  readonly behind: number | null;
  /** Member that it replaces as soon as it has caught up. */
  readonly replaces: string | null;
  readonly readReplica?: boolean | undefined;
}

function votesIn({ members }: GroupStatus, id: string): boolean {
  return members.some(({ node, voter }) => node === id && voter);
}

/**
 * Returns the groups to which every node of the cluster belongs: those of which all other voters have a replica. Other groups may be on
 * selected nodes only.
 */
function clusterWideGroups(status: Pick<ClusterStatus, 'groups'>, id: string): readonly GroupStatus[] {
  const otherVoters = firstGroup(status)?.members.filter(({ node, voter }) => voter && node !== id) ?? [];
  return status.groups.filter(({ members }) => otherVoters.every(({ node }) => members.some((member) => member.node === node)));
}

/**
 * Returns the progress of one node; null if it is not a member. Its step is `votes` only if it votes in every group that is on all nodes.
 *
 * @param incarnation of the requested member; a status that still describes an earlier member with the same name is ignored
 */
export function joiningOf({ nodes, groups }: ClusterStatus, id: string, incarnation?: string): Joining | null {
  const node = nodes.find((row) => row.id === id);
  if (node === undefined || (incarnation !== undefined && node.incarnation !== incarnation)) return null;
  const replicas = groups.flatMap(({ members }) => members.filter((member) => member.node === id));
  const isVoter =
    replicas.length > 0 && replicas.every(({ voter }) => voter) && clusterWideGroups({ groups }, id).every((group) => votesIn(group, id));
  const fresh = isFresh(node, Math.max(node.ageMs, ...replicas.map(({ ageMs }) => ageMs)));
  // A node that has not started yet is joining and does not respond. Everything known under its name then belongs to the previous member.
  const hasStarted = node.state !== 'joining' || (node.version !== null && fresh);
  const lags = replicas.map(({ lagEntries }) => lagEntries);
  return {
    node: id,
    peer: node.peer ?? null,
    url: node.url,
    step:
      isVoter || (node.readReplica === true && node.state === 'live') ? 'votes' : !hasStarted ? 'awaited' : fresh ? 'copying' : 'silent',
    behind: !fresh || lags.length === 0 || lags.includes(null) ? null : Math.max(...lags.map((lag) => lag ?? 0)),
    replaces: node.replaces ?? null,
    readReplica: node.readReplica,
  };
}

/** Returns all added nodes that do not vote yet. A node in reserve stays among them, because the number of voters is limited. */
export function joiningNodes(status: ClusterStatus): readonly Joining[] {
  return status.nodes.flatMap(({ id, state }) => {
    const joining = joiningOf(status, id);
    const isLearner = status.groups.some(({ members }) =>
      members.some(({ node, role, voter }) => node === id && role === 'learner' && !voter),
    );
    return joining !== null && joining.step !== 'votes' && (state === 'joining' || isLearner) ? [joining] : [];
  });
}

/** Effect of removing a node on the majorities of its groups. */
export interface RemovalEffect {
  readonly votes: boolean;
  readonly leads: boolean;
  /** Number of voters that remain. */
  readonly left: number;
  /** Number of the remaining voters that may fail. */
  readonly spare: number;
}

/** Returns how a removal affects the majority. It considers the groups in which the node votes, or the first group if it votes in none. */
export function removalEffect(status: ClusterStatus, id: string): RemovalEffect {
  const { groups } = status;
  const votingGroups = groups.filter((group) => votesIn(group, id));
  const first = firstGroup(status);
  const affectedGroups = votingGroups.length > 0 || first === undefined ? votingGroups : [first];
  const voters = affectedGroups.map((group) => group.members.filter(({ voter }) => voter).map(({ node }) => node));
  const left = Math.min(...voters.map((names) => names.filter((name) => name !== id).length), Number.MAX_SAFE_INTEGER);
  return {
    votes: voters.some((names) => names.includes(id)),
    leads: groups.some(({ leader }) => leader === id),
    left,
    spare: Math.max(0, Math.ceil(left / 2) - 1),
  };
}

export function joiningTitle(node: string, replaces: string | null): string {
  return replaces === null ? `${node} is joining` : `${node} is joining, to take the place of ${replaces}`;
}

export function remainingVotersText(voters: number, spare: number): string {
  return voters === 0
    ? 'It is the only voting node: without it, there is no cluster.'
    : spare === 0
      ? `${pluralize(voters, 'voting node remains', 'voting nodes remain')}. That tolerates no node failures: if one stops, so does saving.`
      : `${pluralize(voters, 'voting node remains', 'voting nodes remain')}. That tolerates ${nodeFailuresText(spare)}.`;
}
