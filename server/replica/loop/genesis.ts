import { confOfMembers, type MemberInfo } from '../../state/member-info.ts';
import type { GroupWrite } from '../../log/types.ts';
import type { NodeIdentity } from './identity.ts';
import type { StateStorage } from '../../node/snapshots/state-storage.ts';

/**
 * Position at which the log of a new group begins, as if a snapshot had been installed there. A member that joins later has not even that,
 * so it always receives a snapshot, which contains the identity of the cluster.
 */
export const GENESIS = { term: 1, index: 1 } as const;

/** Makes one write durable, by whatever way the owner of the log does that. */
export type Append = (write: GroupWrite) => Promise<void>;

/**
 * Makes the first state and log of a group durable. Every first member makes the same before any vote. After a crash it can be repeated,
 * because nothing has been voted or acknowledged yet.
 *
 * @param level level of the first commands in the group
 */
export async function createGenesis(
  group: string,
  { clusterId, lineageId }: NodeIdentity,
  first: { readonly members: readonly MemberInfo[]; readonly level: number },
  storage: StateStorage,
  append: Append,
): Promise<void> {
  if (clusterId === null || lineageId === null) throw new Error('a formed node has a cluster id');
  const { members, level } = first;
  const confState = confOfMembers(members);
  storage.create({ group, clusterId, lineages: [{ id: lineageId, forkIndex: null }] }, { position: GENESIS, voters: members, level });
  await append({ group, hardState: { term: GENESIS.term, vote: null, commit: GENESIS.index }, snapshot: { ...GENESIS, confState } });
}
