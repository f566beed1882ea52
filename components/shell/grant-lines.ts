import type { Role } from '../../lib/contract/model.ts';
import { ROLE_LABELS } from './labels.ts';

/** One line for each distinct grant. */
export function grantLines(grants: readonly { readonly role: Role; readonly scope: readonly string[] | null }[]): readonly string[] {
  return grants.length === 0
    ? ['No access']
    : [...new Set(grants.map(({ role, scope }) => `${ROLE_LABELS[role]} ${scope === null ? 'everywhere' : `in ${scope.join(', ')}`}`))];
}
