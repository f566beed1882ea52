/** Statements for API keys. */
import { eq, sql } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { apiKeys } from './schema.ts';
import { p, value } from '../apply/placeholders.ts';
import { prepareBy } from '../lookups.ts';

export function keyStatements(db: BetterSQLite3Database) {
  return {
    key: () => prepareBy(db.select().from(apiKeys), apiKeys.keyId, 'keyId'),
    keyClash: () =>
      db
        .select({ rowId: apiKeys.rowId })
        .from(apiKeys)
        .where(sql`${apiKeys.keyId} = ${p('keyId')} OR ${apiKeys.secretHash} = ${p('secretHash')}`)
        .limit(1)
        .prepare(),
    anyKey: () => db.select({ rowId: apiKeys.rowId }).from(apiKeys).limit(1).prepare(),
    insertKey: () =>
      db
        .insert(apiKeys)
        .values({
          keyId: p('keyId'),
          name: p('name'),
          role: p('role'),
          scope: p('scope'),
          createdAtMs: p('timeMs'),
          createdBy: p('createdBy'),
          expiresAtMs: p('expiresAtMs'),
          lastUsedAtMs: null,
          revokedAtMs: null,
          secretHash: p('secretHash'),
          person: p('person'),
          reveal: p('reveal'),
          revealSources: p('revealSources'),
        })
        .prepare(),
    /** Finds a key other than `rowId` that can administer the cluster at this time. */
    otherAdminKey: () =>
      db
        .select({ rowId: apiKeys.rowId })
        .from(apiKeys)
        .where(
          sql`${apiKeys.rowId} <> ${p('rowId')} AND ${apiKeys.role} = 'admin' AND ${apiKeys.scope} IS NULL AND ${apiKeys.revokedAtMs} IS NULL
          AND ${apiKeys.person} IS NULL AND (${apiKeys.expiresAtMs} IS NULL OR ${apiKeys.expiresAtMs} > ${p('endsAfterMs')})`,
        )
        .limit(1)
        .prepare(),
    revokeKey: () =>
      db
        .update(apiKeys)
        .set({ revokedAtMs: value('timeMs') })
        .where(eq(apiKeys.rowId, p('rowId')))
        .prepare(),
    touchKey: () =>
      db
        .update(apiKeys)
        .set({ lastUsedAtMs: value('atMs') })
        .where(sql`${apiKeys.keyId} = ${p('keyId')} AND coalesce(${apiKeys.lastUsedAtMs}, -1) < ${p('atMs')}`)
        .prepare(),
  };
}
