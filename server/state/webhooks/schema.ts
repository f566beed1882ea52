/** How far each webhook has delivered. This is separate from its document, whose every revision is kept and changes the rules epoch. */
import { integer, sqliteTable, text, uniqueIndex } from 'drizzle-orm/sqlite-core';
import type { TableDeclaration } from '../tables/declaration.ts';

export const webhookProgress = sqliteTable(
  'webhook_progress',
  {
    id: integer('id').primaryKey(),
    name: text('name').notNull(),
    /** JSON that only the delivering node interprets. */
    progress: text('progress').notNull(),
  },
  (t) => [uniqueIndex('webhook_progress_by_name').on(t.name)],
);

export const WEBHOOK_PROGRESS_TABLE: TableDeclaration = {
  table: webhookProgress,
  since: 4,
  key: [webhookProgress.name],
  unhashed: [webhookProgress.id],
  move: { stays: 'webhooks belong to the whole cluster' },
  retention: 'until the webhook is deleted',
};
