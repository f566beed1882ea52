/** Statements on the table of stops, for the writer and for readers. */
import { and, desc, eq, gt, lt, sql } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { KEY_STOPS_LEVEL } from '../levels.ts';
import { audit } from '../schema.ts';
import { managedNamespaces, stops } from './schema.ts';

const p = sql.placeholder;

export const STOP_PAGE_ROWS = 256;

export type StoredStop = typeof stops.$inferSelect;

export function prepareStopStore(db: BetterSQLite3Database) {
  const { namespace, key, number, iteration, revision } = stops;
  const select = () => db.select().from(stops);
  const inNamespace = eq(namespace, p('namespace'));
  // SQLite uses a partial index only if the statement has its very condition.
  const isInForce = sql`is_ended = 0`;
  const isAfter = sql`(${namespace}, ${key}, ${number}, ${iteration}, ${revision}) > (${p('namespace')}, ${p('key')}, ${p('number')}, ${p('iteration')}, ${p('revision')})`;
  const ofKey = and(inNamespace, eq(key, p('key')));
  const isUndo = and(eq(number, 0), eq(iteration, 0));
  const mayExpire = sql`(is_ended = 1 OR ${p('level')} < ${sql.raw(String(KEY_STOPS_LEVEL))})`;
  return {
    /** Ended ones too. */
    named: select()
      .where(and(ofKey, eq(number, p('number')), eq(iteration, p('iteration')), eq(revision, p('revision'))))
      .prepare(),
    /** Ended ones too. */
    ofRequest: select()
      .where(and(inNamespace, eq(number, p('number'))))
      .orderBy(key, iteration, revision)
      .prepare(),
    ofNamespace: select().where(and(inNamespace, isInForce)).orderBy(key, number, iteration, revision).prepare(),
    ofKey: select().where(and(ofKey, isInForce)).orderBy(number, iteration, revision).prepare(),
    /** Ended ones too. */
    undosOfKey: select()
      .where(and(ofKey, isUndo, gt(revision, 0)))
      .orderBy(revision)
      .prepare(),
    after: select().where(and(isInForce, isAfter)).orderBy(namespace, key, number, iteration, revision).limit(STOP_PAGE_ROWS).prepare(),
    dropBelow: db
      .delete(stops)
      .where(and(ofKey, isUndo, lt(revision, p('revision')), mayExpire))
      .prepare(),
    dropOfRequest: db
      .delete(stops)
      .where(and(inNamespace, eq(number, p('number')), mayExpire))
      .prepare(),
    mark: db
      .select({ sinceMs: managedNamespaces.sinceMs })
      .from(managedNamespaces)
      .where(eq(managedNamespaces.namespace, p('namespace')))
      .prepare(),
    everMarked: db.select({ namespace: managedNamespaces.namespace }).from(managedNamespaces).prepare(),
    lastRise: db
      .select({ hlc: audit.hlc })
      .from(audit)
      .where(sql`${audit.action} = 'cluster.level-raised'`)
      .orderBy(desc(audit.id))
      .limit(1)
      .prepare(),
    event: db
      .select({ change: audit.change, actorId: audit.actorId })
      .from(audit)
      .where(eq(audit.id, p('id')))
      .prepare(),
  };
}
