/** Gives a node that replaces another one its place in the groups on selected nodes. */
import type { RegistryRecord } from './changes.ts';

export interface SucceedingMember {
  readonly id: string;
  readonly name: string;
  /** Id of the member that this one replaces once it has caught up. */
  readonly replaces?: string | undefined;
}

/** The two members of each replacement that is under way. */
function replacementsOf(members: readonly SucceedingMember[]): readonly Readonly<Record<'old' | 'successor', SucceedingMember>>[] {
  return members.flatMap((successor) => members.filter(({ id }) => id === successor.replaces).map((old) => ({ old, successor })));
}

/**
 * A group lists both nodes while the replacement runs, and afterwards the one that stays.
 *
 * @returns the registry after a change of the cluster's members; null if it stays as it is
 */
export function withSuccessors(
  registry: RegistryRecord,
  before: readonly SucceedingMember[],
  after: readonly SucceedingMember[],
): RegistryRecord | null {
  const running = replacementsOf(after);
  const ended = replacementsOf(before).filter(({ successor }) => !running.some((one) => one.successor.id === successor.id));
  const groups = registry.groups.map((group) => {
    if (group.members === null || group.state === 'retired') return group;
    const names = new Set(group.members);
    for (const { old, successor } of ended.filter((one) => names.has(one.old.name) && names.has(one.successor.name))) {
      // The old node is still a member while the voters change.
      if (after.some(({ id }) => id === successor.id)) names.delete(old.name);
      else if (!after.some(({ name }) => name === successor.name)) names.delete(successor.name);
    }
    for (const { old, successor } of running) if (names.has(old.name)) names.add(successor.name);
    return [...names].join() === group.members.join() ? group : { ...group, members: [...names] };
  });
  return groups.every((group, at) => group === registry.groups[at]) ? null : { ...registry, groups, epoch: registry.epoch + 1 };
}
