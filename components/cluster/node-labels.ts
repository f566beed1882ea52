import { formatNumber } from '../ui/format.ts';

export const NO_LEADER =
  'There is no leader right now, so nothing can be saved. The nodes elect one as soon as a majority can reach each other.';

export function formatList(all: readonly string[]): string {
  return all.length === 0 ? 'none' : new Intl.ListFormat('en').format(all);
}

export const NODE_STATE_LABELS = { live: 'in contact', suspect: 'silent', unreachable: 'unreachable', joining: 'joining' } as const;

export const REPLICA_ROLE_LABELS = {
  leader: 'leader',
  follower: 'follower',
  candidate: 'candidate',
  learner: 'learner',
  'read-replica': 'read replica',
  quarantined: 'quarantined',
} as const;

export function leadershipText(n: number, groups: number): string {
  return n === 0 ? 'follows' : `leads ${formatNumber(n)} of ${formatNumber(groups)}`;
}
