import type { Grant } from '../../lib/contract/model.ts';
import { ROLE_LABELS } from './labels.ts';

/** What follows a role that has the reveal permission; empty without it. */
export function revealText({ reveal, revealSources }: Pick<Grant, 'reveal' | 'revealSources'>): string {
  const inherited = revealSources === undefined ? null : `what it inherits from ${revealSources.join(', ')}`;
  if (reveal === true) return inherited === null ? ', may reveal' : `, may reveal, also ${inherited}`;
  return inherited === null ? '' : `, may reveal ${inherited}`;
}

function grantLine(grant: Grant): string {
  return `${ROLE_LABELS[grant.role]} ${grant.scope === null ? 'everywhere' : `in ${grant.scope.join(', ')}`}${revealText(grant)}`;
}

/** One line for each distinct grant. */
export function grantLines(grants: readonly Grant[]): readonly string[] {
  return grants.length === 0 ? ['No access'] : [...new Set(grants.map(grantLine))];
}
