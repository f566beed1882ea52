/** Rules for the writes of one batch. */
import { assert } from '../../lib/kernel/assert.ts';
import type { Entry, HardState } from '../raft/types.ts';
import { RECORD_BODY_BYTES_MAX } from './record.ts';
import type { GroupLog, GroupWrite } from './types.ts';

/** Stored entries of a group before or after a write. */
interface Range {
  readonly base: number;
  readonly last: number;
  readonly commit: number;
}

/**
 * The hard state that is written before entries. If these replace stored ones, its commit index stays below them. Otherwise a write that is
 * torn off here would leave old entries which the new commit index calls committed.
 */
export function withCommitBelow(hardState: HardState, first: Entry | undefined, last: number): HardState {
  if (first === undefined || first.index > last) return hardState;
  return { ...hardState, commit: Math.min(hardState.commit, first.index - 1) };
}

/** @throws InvariantError if the write cannot follow a log with this range */
function checkWrite({ entries, snapshot, hardState, group }: GroupWrite, before: Range): Range {
  const base = snapshot?.index ?? before.base;
  const last = snapshot?.index ?? before.last;
  assert(base >= before.base, () => `snapshot of ${group} at ${base} lies below its base ${before.base}`);
  let next = entries?.[0]?.index ?? last + 1;
  assert(next > base, () => `entry ${next} of ${group} lies at or below its base ${base}`);
  assert(next <= last + 1, () => `entry ${next} of ${group} leaves a gap behind ${last}`);
  for (const entry of entries ?? []) {
    assert(entry.index === next, () => `entries of ${group} are not contiguous at ${next}`);
    assert(entry.data.length <= RECORD_BODY_BYTES_MAX, () => `entry ${next} of ${group} is too large`);
    next += 1;
  }
  const commit = Math.max(before.commit, hardState?.commit ?? 0, base);
  assert(commit < next, () => `${group} commits ${commit} and would end at ${next - 1}`);
  return { base, last: next - 1, commit };
}

/** Checks a batch before anything is changed. If a group occurs several times, each of its writes follows the one before. */
export function checkWrites(writes: readonly GroupWrite[], groups: { byName(name: string): GroupLog }): void {
  const ranges = new Map<string, Range>();
  for (const write of writes) {
    const group = groups.byName(write.group);
    const before = ranges.get(write.group) ?? { base: group.base().index, last: group.lastIndex(), commit: group.hardState().commit };
    ranges.set(write.group, checkWrite(write, before));
  }
}
