import type { LiveState } from './live-state.ts';

/** Time without a status after which a page warns. A node sends one every second. */
export const SILENT_MS = 5000;
/** Time after which a node that is behind counts as stale, even if it makes progress. */
const BEHIND_MS = 2000;

export interface Staleness {
  /** The id of the node, or "This tab" while nothing says that the node is the cause. */
  readonly node: string;
  readonly cause: 'is signed out' | 'gets no live updates' | 'does not respond' | 'is cut off' | 'has no leader' | 'is behind';
  /** Time since the node was known to be current; null if it does not know, like a former leader. */
  readonly ageMs: number | null;
}

type Contact = Pick<LiveState, 'connection' | 'heardAtMs'>;

/** Whether the connection is lost, or a status is overdue. */
export function isSilent({ connection, heardAtMs }: Contact, nowMs: number): boolean {
  return connection === 'lost' || nowMs - (heardAtMs ?? nowMs) > SILENT_MS;
}

/**
 * Returns why the node that sends a page its changes may miss some; null if it is current.
 *
 * @param shownGroups groups that matter; by default all
 */
export function stalenessOf(
  live: Contact & Pick<LiveState, 'status' | 'statusAtMs' | 'isNodeSilent' | 'isSignedOut'>,
  nowMs: number,
  shownGroups?: readonly string[],
): Staleness | null {
  if (live.isSignedOut === true) return { node: 'This tab', cause: 'is signed out', ageMs: null };
  const ofTab = { node: 'This tab', cause: 'gets no live updates' } as const;
  if (live.status === null) return isSilent(live, nowMs) ? { ...ofTab, ageMs: null } : null;
  const isTabSilent = isSilent(live, nowMs) && live.connection !== 'lost' && !live.isNodeSilent;
  const { node, groups, cluster } = live.status;
  const isRelevant = (group: string | undefined): boolean => group === undefined || (shownGroups?.includes(group) ?? true);
  const nodeReplicas = groups.filter(({ id }) => isRelevant(id)).flatMap(({ members }) => members.filter((member) => member.node === node));
  const hasReason = (codes: RegExp): boolean =>
    cluster.reasons.some((reason) => codes.test(reason.code) && (reason.node ?? node) === node && isRelevant(reason.group));
  // A store that responds counts as contact only while the node can vouch for it.
  const doubtsStore = hasReason(/^store-/) && nodeReplicas.some(({ lastContactMs }) => (lastContactMs ?? Infinity) > BEHIND_MS);
  const cause = isSilent(live, nowMs)
    ? 'does not respond'
    : doubtsStore || hasReason(/cut-off|(?:leader|store)-unreachable/)
      ? 'is cut off'
      : hasReason(/no-leader/)
        ? 'has no leader'
        : hasReason(/replica-stale/) || nodeReplicas.some(({ lagMs }) => (lagMs ?? 0) > BEHIND_MS)
          ? 'is behind'
          : null;
  const behindMs = Math.max(0, ...nodeReplicas.flatMap(({ lagMs, lastContactMs }) => [lagMs ?? 0, lastContactMs ?? 0]));
  const ageMs = behindMs + Math.max(0, nowMs - (live.statusAtMs ?? nowMs));
  return (
    cause && {
      ...(isTabSilent ? ofTab : { node, cause }),
      ageMs: nodeReplicas.length === 0 || nodeReplicas.some(({ lastContactMs }) => lastContactMs === null) ? null : ageMs,
    }
  );
}
