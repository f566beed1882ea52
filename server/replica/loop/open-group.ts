/** Opens a node's state and log of a group, and checks whether they belong together. */
import type { LogPosition } from '../../../lib/contract/model.ts';
import { type GroupLog, type GroupWrite, LogCorruptionError, type LogStore } from '../../log/types.ts';
import { emptyConfState } from '../../raft/confchange.ts';
import { StateCorruptionError } from '../../state/errors.ts';
import type { Append } from './genesis.ts';
import type { OpenedState, StateStorage } from '../../node/snapshots/state-storage.ts';

export type GroupOpening =
  | { readonly kind: 'ok'; readonly state: OpenedState }
  /** The replica is damaged. It does not vote, acknowledge or answer reads. */
  | { readonly kind: 'quarantined'; readonly reason: string };

/**
 * Opens a group. The applied index has to be between the start and the end of the log. If it is beyond the end, the log has lost
 * acknowledged entries; if it is before the start, the state has. Both are damage, with one exception: the process may have ended after a
 * snapshot was installed and before the log's mark for it was durable. That is completed here.
 */
export async function openGroup(
  group: string,
  log: LogStore,
  storage: StateStorage,
  append: Append = (write) => appendDurably(log, write),
): Promise<GroupOpening> {
  try {
    const state = storage.open(group);
    if (state === null) return { kind: 'quarantined', reason: `the state database of group ${group} is missing` };
    const applied = state.machine.applied();
    const groupLog = log.group(group);
    if (applied.index < groupLog.base().index) {
      state.machine.close();
      return {
        kind: 'quarantined',
        reason: `the log of group ${group} starts after ${groupLog.base().index}, but its state has applied only ${applied.index}`,
      };
    }
    if (groupLog.term(applied.index) !== applied.term) {
      const { installedAt } = state;
      if (installedAt?.index !== applied.index || installedAt.term !== applied.term) {
        state.machine.close();
        return { kind: 'quarantined', reason: describeMismatch(group, groupLog, applied) };
      }
      // The log may even be longer than the snapshot. Its further entries were never committed and have to be removed.
      await completeInstall(group, log, state, append);
    }
    return { kind: 'ok', state };
  } catch (error) {
    if (error instanceof StateCorruptionError || error instanceof LogCorruptionError) return { kind: 'quarantined', reason: error.message };
    throw error;
  }
}

function describeMismatch(group: string, groupLog: GroupLog, applied: LogPosition): string {
  const term = groupLog.term(applied.index);
  if (term === 'unavailable')
    return `the log of group ${group} ends at ${groupLog.lastIndex()}, but its state has applied ${applied.index}: the log has lost entries`;
  return `the log of group ${group} has term ${term} at ${applied.index}, but its state has applied ${applied.term}:${applied.index}`;
}

function completeInstall(group: string, log: LogStore, state: OpenedState, append: Append): Promise<void> {
  const applied = state.machine.applied();
  const before = log.group(group).hardState();
  // The snapshot came from a leader of at least this term, so a vote of an older term means nothing.
  const hardState =
    before.term >= applied.term ? { ...before, commit: applied.index } : { term: applied.term, vote: null, commit: applied.index };
  return append({ group, hardState, snapshot: { ...applied, confState: state.machine.confState() } });
}

/** Makes one write durable before the loop runs. */
export function appendDurably(log: LogStore, write: Parameters<LogStore['append']>[0][number]): Promise<void> {
  return new Promise((resolve, reject) => log.append([write], resolve, reject));
}

/**
 * The write that empties the log of a removed group. The log keeps the group's name, a few bytes per segment, so that old records are never
 * mistaken for those of another group.
 *
 * @returns null if there is nothing left to end
 */
export function emptyLogWrite(log: LogStore, group: string): GroupWrite | null {
  if (!log.groups().includes(group)) return null;
  const groupLog = log.group(group);
  const index = groupLog.lastIndex();
  const term = groupLog.term(index);
  if (index === groupLog.base().index || typeof term !== 'number') return null;
  return { group, snapshot: { index, term, confState: emptyConfState } };
}
