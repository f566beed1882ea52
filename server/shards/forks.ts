/**
 * Versions of writes that a restore or a recovery has lost. A replica refuses those of its own group. Those of other groups are refused as
 * well, because the lost history may have moved any namespace there. The registry epoch in a token proves nothing: clients merge tokens.
 */
import type { TokenElement } from '../../lib/contract/token.ts';
import type { GroupFork, RegistryGroup } from './registry.ts';

/** Returns the groups with a new fork each. */
export function withForks(groups: readonly RegistryGroup[], starts: ReadonlyMap<string, GroupFork>): readonly RegistryGroup[] {
  return groups.map((group) => {
    const start = starts.get(group.id);
    // A lineage without entries has not raised the term, so the new one may begin below it.
    return start === undefined ? group : { ...group, forks: [...(group.forks ?? []).filter(({ index }) => index < start.index), start] };
  });
}

/** Whether an element names an entry that one of the forks of its group has cut off. */
export function isCutOff({ term, index }: TokenElement, forks: readonly GroupFork[]): boolean {
  return forks.some((fork) => index > BigInt(fork.index) && term < BigInt(fork.term));
}
