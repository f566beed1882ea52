/** Texts of the status strip, which every page loads. Those that only the cluster page needs are in `page-strings.ts`. */
import { formatNumber, pluralize } from '../ui/format.ts';

export const NODE_STATE_LABELS = { live: 'in contact', suspect: 'silent', unreachable: 'unreachable', joining: 'joining' } as const;

export const REPLICA_ROLE_LABELS = {
  leader: 'leader',
  follower: 'follower',
  candidate: 'candidate',
  learner: 'learner',
  'read-replica': 'read replica',
  quarantined: 'quarantined',
} as const;

export const VERDICT_LABELS = { healthy: 'Healthy', degraded: 'Degraded', unavailable: 'Unavailable' } as const;

export const ALL_UP_TO_DATE = 'All nodes are connected and up to date.';

export function nodeLagText(n: number | null): string {
  return n === null ? 'lag unknown' : n === 0 ? 'up to date' : `${pluralize(n, 'entry', 'entries')} behind`;
}

export function leadershipText(n: number, groups: number): string {
  return n === 0 ? 'follows' : `leads ${formatNumber(n)} of ${formatNumber(groups)}`;
}
