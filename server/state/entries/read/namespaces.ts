/** Reads namespaces in the order of their names. `prefix` is a prefix of the text; the scope covers whole segments. */
import { and, asc, sql } from 'drizzle-orm';
import { inScope, namespaceRanges } from '../../access.ts';
import type { Connection } from '../../database.ts';
import { DirectSelect, columnsOf } from '../../direct-statements.ts';
import { namespaces } from '../schema.ts';
import type { QueryResult, NamespaceRow, Query } from '../../types.ts';
import { ABOVE_ALL_TEXT } from '../../read/bounds.ts';
import type { ReadPoint } from '../../read/read-point.ts';
import { enclosingScope } from '../../../../lib/contract/scope.ts';
import { prepareBy } from '../../lookups.ts';

const p = sql.placeholder;

function rowOf(row: typeof namespaces.$inferSelect): NamespaceRow {
  return {
    namespace: row.namespace,
    description: row.description,
    owner: row.owner,
    createdAtMs: row.createdAtMs,
    updatedAtMs: row.updatedAtMs,
    position: { term: row.positionTerm, index: row.positionIndex },
    ...(row.origin === null ? {} : { group: row.origin }),
    entries: row.entries,
    changedMs: row.changedMs,
  };
}

export interface NamespaceReader {
  readonly namespace: (query: Query<'namespace'>) => QueryResult<'namespace'>;
  readonly namespaces: (query: Query<'namespaces'>, point: ReadPoint) => QueryResult<'namespaces'>;
}

export function prepareNamespaces({ sqlite, db }: Connection): NamespaceReader {
  const selectOne = prepareBy(db.select().from(namespaces), namespaces.namespace, 'namespace');
  const selectPage = new DirectSelect(
    sqlite,
    db
      .select()
      .from(namespaces)
      .where(and(sql`${namespaces.namespace} >= ${p('from')}`, sql`${namespaces.namespace} < ${p('to')}`))
      .orderBy(asc(namespaces.namespace))
      .limit(p('rows')),
    columnsOf(namespaces),
  );

  return {
    namespace: ({ namespace }) => {
      const row = selectOne.get({ namespace });
      return row === undefined ? null : rowOf(row);
    },
    namespaces: ({ prefix, scope, after, rowsMax }, { ownership }) => {
      const rows: NamespaceRow[] = [];
      const start = after === null ? '' : `${after}\0`;
      for (const range of namespaceRanges(prefix, enclosingScope(scope))) {
        if (range.to !== null && range.to <= start) continue;
        let from = start > range.from ? start : range.from;
        for (;;) {
          const limit = rowsMax + 1 - rows.length;
          const found = selectPage.all({ from, to: range.to ?? ABOVE_ALL_TEXT, rows: limit });
          for (const row of found) if (ownership.owns(row.namespace) && inScope(scope, row.namespace)) rows.push(rowOf(row));
          if (rows.length > rowsMax) return { rows: rows.slice(0, rowsMax), more: true };
          const last = found.at(-1);
          if (last === undefined || found.length < limit) break;
          from = `${last.namespace}\0`;
        }
      }
      return { rows, more: false };
    },
  };
}
