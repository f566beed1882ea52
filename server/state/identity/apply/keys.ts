/** Shared functions of the commands on API keys. */
import type { ApiKey } from '../../../../lib/contract/model.ts';
import type { apiKeys } from '../schema.ts';
import { timeText } from '../../time-text.ts';
import { REVIEW_LEVEL } from '../../levels.ts';
import type { ApplyContext } from '../../apply/context.ts';

export type ApiKeyRecord = typeof apiKeys.$inferSelect;

/** An API key as clients see it: without the hash of its secret. */
export function apiKeyOf(row: ApiKeyRecord): ApiKey {
  const time = (ms: number | null): string | null => (ms === null ? null : timeText(ms));
  return {
    id: row.keyId,
    name: row.name,
    role: row.role,
    scope: scopeOf(row.scope),
    createdAt: timeText(row.createdAtMs),
    createdBy: row.createdBy,
    expiresAt: time(row.expiresAtMs),
    lastUsedAt: time(row.lastUsedAtMs),
    revokedAt: time(row.revokedAtMs),
    ...(row.reveal === 1 ? { reveal: true } : {}),
    ...(row.revealSources === null ? {} : { revealSources: JSON.parse(row.revealSources) as readonly string[] }),
  };
}

function scopeOf(text: string | null): readonly string[] | null {
  return text === null ? null : (JSON.parse(text) as readonly string[]);
}

/** Description of a key in audit events. */
export function keyLabel(key: Pick<ApiKey, 'name' | 'role' | 'scope'>): string {
  return `${key.name} (${key.role}, ${key.scope === null ? 'all namespaces' : key.scope.join(', ')})`;
}

/** Like `keyLabel`, but from command level 4 on it names personal and backup-only keys, whose stored role is not what they may do. */
export function auditKeyLabel(
  { progress, statements }: ApplyContext,
  key: Pick<ApiKey, 'name' | 'role' | 'scope'>,
  person: string | null,
): string {
  if (progress.level < REVIEW_LEVEL) return keyLabel(key);
  if (person !== null) return `${key.name} (personal access token of ${statements.person.get({ id: person })?.name ?? person})`;
  return key.scope?.length === 0 ? `${key.name} (backup-only)` : keyLabel(key);
}
