import { LogCorruptionError, type LogStore } from '../../log/types.ts';
import type { MemberInfo } from '../../state/member-info.ts';
import { type Append, createGenesis, GENESIS } from './genesis.ts';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { hasBegun, type IdentityManager, type NodeIdentity } from './identity.ts';
import { appendDurably } from './open-group.ts';
import type { StateStorage } from '../../node/snapshots/state-storage.ts';

/** First state of a group, which is equal on all its first members. */
export interface FirstState {
  readonly members: readonly MemberInfo[];
  readonly level: number;
}

export interface BeginOptions {
  readonly log: LogStore;
  readonly storage: StateStorage;
  readonly identity: IdentityManager;
  /** Makes a write durable. While the loop runs, it goes through the loop's queue. */
  readonly append?: Append | undefined;
}

/**
 * Makes sure that a formed node has the first state and log of a group. This happens once in the node's life and before any vote.
 *
 * @param first first state of a group that may begin here; null if this node is not one of its first members and has to wait for the state
 * @throws LogCorruptionError if the group had begun before and its log is gone: this node has voted in entries that it has lost
 */
export async function beginGroup(group: string, first: FirstState | null, options: BeginOptions): Promise<void> {
  const { log, storage, identity, append = (write: Parameters<typeof appendDurably>[1]) => appendDurably(log, write) } = options;
  if (identity.current.gone?.includes(group) === true) throw new Error(`group ${group} was removed from this node, and never begins again`);
  if (identity.current.awaiting?.includes(group) === true) return awaitState(group, identity.current, storage);
  // A crash may have left the group in the log without a term. Then the group begins again.
  const stored = log.groups().includes(group) ? log.group(group) : null;
  const hasLog = stored !== null && stored.lastIndex() >= GENESIS.index && stored.hardState().term >= GENESIS.term;
  if (hasBegun(identity.current, group)) {
    if (!hasLog)
      throw new LogCorruptionError(`the log holds nothing of group ${group}, though this node has voted in it: log files are missing`);
    return;
  }
  if (first === null) {
    identity.update((current) => ({ ...current, awaiting: [...(current.awaiting ?? []), group] }));
    return awaitState(group, identity.current, storage);
  }
  const termOfDefault = log.groups().includes(DEFAULT_GROUP) ? log.group(DEFAULT_GROUP).hardState().term : 0;
  if (!hasLog) await createGenesis(group, identity.current, first, storage, append, termOfDefault);
  identity.update((current) => withBegun(current, group));
}

function withBegun(identity: NodeIdentity, group: string): NodeIdentity {
  return group === DEFAULT_GROUP ? { ...identity, began: true } : { ...identity, begun: [...(identity.begun ?? []), group] };
}

/**
 * Records that the state of a group was received and that its log begins after it. This comes before any acknowledgement, and from then on
 * an empty log counts as damage.
 */
export function noteReceived(identity: IdentityManager, group: string): void {
  if (identity.current.awaiting?.includes(group) !== true) return;
  identity.update((current) => {
    const awaiting = (current.awaiting ?? []).filter((one) => one !== group);
    return hasBegun(current, group) ? { ...current, awaiting } : withBegun({ ...current, awaiting }, group);
  });
}

/**
 * Begins a group on a member that has joined and not received its state yet. The group has nothing, so the leader has to send a snapshot
 * (adr/0006). This can be repeated, and keeps a snapshot that has arrived.
 */
function awaitState(group: string, { clusterId, lineageId }: NodeIdentity, storage: StateStorage): void {
  if (clusterId === null || lineageId === null) throw new Error('a node that has joined has a cluster id');
  const existing = storage.open(group);
  if (existing === null)
    storage.create(
      { group, clusterId, lineages: [{ id: lineageId, forkIndex: null }] },
      { position: { term: 0, index: 0 }, voters: [], level: 1 },
    );
  else existing.machine.close();
}
