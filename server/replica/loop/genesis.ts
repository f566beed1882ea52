import { confOfMembers, type MemberInfo } from '../../state/member-info.ts';
import type { GroupWrite } from '../../log/types.ts';
import type { NodeIdentity } from './identity.ts';
import type { StateStorage } from '../../node/snapshots/state-storage.ts';

/**
 * Position at which the log of a new group begins, as if a snapshot had been installed there. A member that joins later has not even that,
 * so it always receives a snapshot, which contains the identity of the cluster.
 */
export const GENESIS = { term: 1, index: 1 } as const;

/**
 * Number by which a restore raises terms. No cluster has so many elections between a backup and its loss, so all terms of the old lineage
 * are lower.
 */
export const TERM_RAISE = 2 ** 20;

/** Makes one write durable, by whatever way the owner of the log does that. */
export type Append = (write: GroupWrite) => Promise<void>;

/**
 * Makes the first state and log of a group durable. Every first member makes the same before any vote. After a crash it can be repeated,
 * because nothing has been voted or acknowledged yet.
 *
 * @param termOfDefault in a restored cluster, the group's elections continue from it. A lost group of the same name then has other terms
 */
export async function createGenesis(
  group: string,
  { clusterId, lineageId }: NodeIdentity,
  first: { readonly members: readonly MemberInfo[]; readonly level: number },
  storage: StateStorage,
  append: Append,
  termOfDefault = 0,
): Promise<void> {
  if (clusterId === null || lineageId === null) throw new Error('a formed node has a cluster id');
  const { members, level } = first;
  const confState = confOfMembers(members);
  storage.create({ group, clusterId, lineages: [{ id: lineageId, forkIndex: null }] }, { position: GENESIS, voters: members, level });
  const term = termOfDefault < TERM_RAISE ? GENESIS.term : termOfDefault;
  await append({ group, hardState: { term, vote: null, commit: GENESIS.index }, snapshot: { ...GENESIS, confState } });
}
