import { nodeFailures } from '../../lib/contract/cluster-health.ts';
import { formatNumber, pluralize } from '../ui/format.ts';

export const STANDBY_HINT = 'If the cluster already has the maximum number of voting nodes, the new one remains a standby without a vote.';

export const NO_LEADER =
  'There is no leader right now, so nothing can be saved. The nodes elect one as soon as a majority can reach each other.';

export function joiningTitle(node: string, replaces: string | null): string {
  return replaces === null ? `${node} is joining` : `${node} is joining, to take the place of ${replaces}`;
}

export function formatList(all: readonly string[]): string {
  return all.length === 0 ? 'none' : new Intl.ListFormat('en').format(all);
}

export function remainingVotersText(voters: number, spare: number): string {
  return voters === 0
    ? 'It is the only voting node: without it, there is no cluster.'
    : spare === 0
      ? `${pluralize(voters, 'voting node remains', 'voting nodes remain')}. That tolerates no node failures: if one stops, so does saving.`
      : `${pluralize(voters, 'voting node remains', 'voting nodes remain')}. That tolerates ${nodeFailures(spare)}.`;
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
