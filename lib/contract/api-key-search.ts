/** Filters and sorts API keys, for the node and for a console whose node cannot. */
import type { ApiKey } from './model.ts';
import { bySegment, nameFilter } from './name-order.ts';

/** Whether a key is neither revoked nor expired. */
export function isInForce({ expiresAt, revokedAt }: Pick<ApiKey, 'expiresAt' | 'revokedAt'>, wallMs: number): boolean {
  return revokedAt === null && (expiresAt === null || Date.parse(expiresAt) > wallMs);
}

/** Natural order of names, which need not be unique. */
export function byKeyName(a: Pick<ApiKey, 'name' | 'id'>, b: Pick<ApiKey, 'name' | 'id'>): number {
  return bySegment(a.name, b.name) || bySegment(a.id, b.id);
}

/** Returns the keys that have every word of `search`, by name. The counts ignore `active`. */
export function searchApiKeys<Key extends ApiKey>(
  keys: readonly Key[],
  { search, active }: { readonly search: string; readonly active: boolean },
  wallMs: number,
): { readonly items: readonly Key[]; readonly counts: Readonly<Record<'active' | 'inactive', number>> } {
  const matches = nameFilter(search);
  const matching = keys.filter(({ id, name, scope, createdBy }) => id === search || matches([name, createdBy, ...(scope ?? [])].join(' ')));
  const inForce = matching.filter((key) => isInForce(key, wallMs));
  return {
    items: (active ? inForce : matching).toSorted(byKeyName),
    counts: { active: inForce.length, inactive: matching.length - inForce.length },
  };
}
