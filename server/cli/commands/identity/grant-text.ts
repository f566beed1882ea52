/** How the CLI prints permissions. */
import type { Grant } from '../../../../lib/contract/model.ts';

export function roleText({ role, reveal, revealSources }: Omit<Grant, 'scope'>): string {
  return `${role}${reveal === true ? '+reveal' : ''}${revealSources === undefined ? '' : `+reveal-sources=${revealSources.join(',')}`}`;
}

export function grantsText(grants: readonly Grant[]): string {
  return (
    grants.map((grant) => `${roleText(grant)} ${grant.scope === null ? 'everywhere' : `in ${grant.scope.join(',')}`}`).join('; ') ||
    'nothing'
  );
}
