import { and, eq } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { p, value } from '../apply/placeholders.ts';
import { documents } from '../identity/schema.ts';
import { webhookProgress } from './schema.ts';
import { prepareBy } from '../lookups.ts';

export function webhookStatements(db: BetterSQLite3Database) {
  const set = { progress: value<string>('progress') };
  return {
    putWebhookProgress: () =>
      db
        .insert(webhookProgress)
        .values({ name: p('name'), ...set })
        .onConflictDoUpdate({ target: webhookProgress.name, set })
        .prepare(),
    replaceWebhook: () =>
      db
        .update(documents)
        .set({ content: value<string>('content') })
        .where(and(eq(documents.kind, 'webhook'), eq(documents.name, p('name')), eq(documents.revision, p('revision'))))
        .prepare(),
    dropWebhookProgress: () => prepareBy(db.delete(webhookProgress), webhookProgress.name, 'name'),
  };
}
