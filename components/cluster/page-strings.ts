export const STANDBY_HINT = 'If the cluster already has the maximum number of voting nodes, the new one remains a standby without a vote.';

export const NO_LEADER =
  'There is no leader right now, so nothing can be saved. The nodes elect one as soon as a majority can reach each other.';

export function joiningTitle(node: string, replaces: string | null): string {
  return replaces === null ? `${node} is joining` : `${node} is joining, to take the place of ${replaces}`;
}

export function formatList(all: readonly string[]): string {
  return all.length === 0 ? 'none' : new Intl.ListFormat('en').format(all);
}
