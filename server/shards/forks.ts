/**
 * Versions of writes that a restore or a recovery has lost. A replica refuses those of its own group. This finds those of other groups,
 * because the lost history may have moved any namespace there.
 */
import { REGISTRY_GROUP, type Token, type TokenElement } from '../../lib/contract/token.ts';
import type { GroupFork, Registry, RegistryGroup } from './registry.ts';
import type { LedgerRow } from './types.ts';

/** Returns the groups with a new fork each. */
export function withForks(
  { groups, epoch, moves }: Pick<Registry, 'groups' | 'epoch' | 'moves'>,
  starts: ReadonlyMap<string, Omit<GroupFork, 'epoch'>>,
): readonly RegistryGroup[] {
  const settled = moves.reduce((least, move) => Math.min(least, move.phase === 'announced' ? move.epoch - 1 : least), epoch);
  return groups.map((group) => {
    const start = starts.get(group.id);
    if (start === undefined) return group;
    // A lineage without entries has not raised the term, so the new one may begin below it.
    const { forks = [] } = group;
    const empty = forks.find(({ index }) => index === start.index);
    return { ...group, forks: [...forks.filter((fork) => fork !== empty), { ...start, epoch: empty?.epoch ?? settled }] };
  });
}

/** Whether a token shows that one of its elements was issued under routes that the new lineage knows. */
export function hasKnownRoutes(token: Token, element: TokenElement, { epoch }: Pick<GroupFork, 'epoch'>): boolean {
  return token.some(({ group, history, index }) => group === REGISTRY_GROUP && history === element.history && index <= BigInt(epoch));
}

/**
 * Whether an element is later than a fork of its group, and may be a write to the data that is read.
 *
 * @param rows moves of that data
 */
export function isCutOff(token: Token, element: TokenElement, { id, forks = [] }: RegistryGroup, rows: readonly LedgerRow[]): boolean {
  return forks.some(
    (fork) =>
      element.index > BigInt(fork.index) &&
      element.term < BigInt(fork.term) &&
      (!hasKnownRoutes(token, element, fork) || rows.some(({ from, fromFinalIndex }) => from === id && fromFinalIndex > fork.index)),
  );
}
