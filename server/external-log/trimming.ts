/** Decides how far the log may be trimmed, and which snapshots can be removed. */
import type { CompareVerdict } from '../node/snapshots/compare-hashes.ts';
import type { MemberInfo } from '../state/member-info.ts';
import type { SnapshotWithAge } from './types.ts';

/**
 * Whether other replicas confirm a snapshot. Trimming destroys the only other copy of the data, so the maker's word is not enough: a
 * comparison of the replicas, at the snapshot or later, has to find the maker with the majority. The maker must still be in the same run. A
 * node that was found wrong restarts with a new state, which proves nothing about its earlier snapshots.
 */
function isConfirmed({ position, maker }: SnapshotWithAge, verdict: CompareVerdict | null, members: readonly MemberInfo[]): boolean {
  if (verdict === null || verdict.index < position.index) return false;
  const majority = verdict.kind === 'equal' ? verdict.nodes : verdict.odd.length > 0 ? (verdict.sides[0]?.nodes ?? []) : [];
  return members.some(({ id, name }) => id === maker && majority.includes(name));
}

/**
 * Finds the snapshot that may replace all entries before it; null to keep the whole log.
 *
 * @param snapshots snapshots, oldest first
 * @param members all nodes. A single node has nobody to compare with, so it keeps the log back to its last snapshot but one
 */
export function trustedSnapshot(
  snapshots: readonly SnapshotWithAge[],
  verdict: CompareVerdict | null,
  members: readonly MemberInfo[],
): SnapshotWithAge | null {
  const confirmed = snapshots.findLast((snapshot) => isConfirmed(snapshot, verdict, members));
  const trusted = members.length === 1 ? snapshots.at(-2) : confirmed;
  return trusted ?? null;
}

/** Finds the snapshot for a new state: the oldest one that the log continues, because the log was trimmed behind no other. */
export function baseSnapshot(snapshots: readonly SnapshotWithAge[], logFrom: number): SnapshotWithAge | null {
  return snapshots.find(({ position }) => position.index + 1 >= logFrom) ?? null;
}

/** Snapshots that nobody needs: all except the one for a new state and the newest. */
export function obsoleteSnapshots(snapshots: readonly SnapshotWithAge[], logFrom: number): readonly SnapshotWithAge[] {
  const base = baseSnapshot(snapshots, logFrom);
  return snapshots.filter((snapshot) => snapshot !== base && snapshot !== snapshots.at(-1));
}
