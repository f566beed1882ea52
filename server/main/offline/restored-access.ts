/** Lists who has access to a restored cluster. Whatever was withdrawn after the backup is among it, and only the operator can tell. */
import { isBackupOnly } from '../../auth/secret.ts';
import type { WallMs } from '../../clock/clock.ts';
import { SqliteStateReader } from '../../state/sqlite-state-reader.ts';

export interface RestoredAccess {
  /** API keys and personal access tokens that are neither revoked nor expired. */
  readonly keys: readonly string[];
  readonly users: readonly string[];
  readonly rules: readonly string[];
}

/** @param path the state of `default` */
export function restoredAccess(path: string, wallMs: WallMs): RestoredAccess {
  const reader = SqliteStateReader.open(path);
  try {
    const keys = reader
      .read({ type: 'keys', rowsMax: 2 ** 30, after: null })
      .data.rows.filter(({ revokedAt, expiresAt }) => revokedAt === null && (expiresAt === null || Date.parse(expiresAt) > wallMs))
      .toSorted((a, b) => Number(b.role === 'admin') - Number(a.role === 'admin'));
    return {
      keys: keys.map(
        ({ name, role, person, scope }) =>
          `${name} (${isBackupOnly({ scope }) ? 'backup-only' : role}${person === null ? '' : ', personal'})`,
      ),
      users: reader
        .read({ type: 'localUsers' })
        .data.map(({ username, invitedMs }) => `${username}${invitedMs === null ? '' : ' (invited)'}`),
      rules: reader.read({ type: 'documents', kind: 'access-rule' }).data.rows.map(({ name }) => name),
    };
  } finally {
    reader.close();
  }
}
