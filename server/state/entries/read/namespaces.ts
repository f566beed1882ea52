/** Reads namespaces in the order of their names. `prefix` is a prefix of the text; the scope covers whole segments. */
import { and, asc, sql } from 'drizzle-orm';
import { inScope, namespaceRanges } from '../../access.ts';
import type { Connection } from '../../database.ts';
import { DirectSelect, columnsOf, namesOf } from '../../direct-statements.ts';
import { namespaces } from '../schema.ts';
import type { QueryResult, NamespaceRow, Query } from '../../types.ts';
import { ABOVE_ALL_TEXT } from '../../read/bounds.ts';
import type { ReadPoint } from '../../read/read-point.ts';
import { enclosingScope } from '../../../../lib/contract/scope.ts';
import { prepareBy } from '../../lookups.ts';
import { nameFilter } from '../../../../lib/contract/name-order.ts';
import { mostRelevant } from '../../../../lib/contract/name-rank.ts';
import { type SeekName, walkNames } from '../../../../lib/contract/name-walk.ts';

const p = sql.placeholder;

/** Most names per statement, while names that do not match are skipped. */
const SKIP_ROWS_MAX = 1024;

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
  readonly naturalNamespaces: (query: Query<'naturalNamespaces'>, point: ReadPoint) => QueryResult<'naturalNamespaces'>;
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
  const nameField = { namespace: namespaces.namespace };
  const selectNames = new DirectSelect(
    sqlite,
    db
      .select(nameField)
      .from(namespaces)
      .where(and(sql`${namespaces.namespace} >= ${p('from')}`, sql`${namespaces.namespace} < ${p('to')}`))
      .orderBy(asc(namespaces.namespace))
      .limit(p('rows')),
    namesOf(nameField),
  );
  const firstName = (start: string, to: string, matches: (name: string) => boolean): string | undefined => {
    for (let from = start, rows = 1; from < to; rows = Math.min(rows * 4, SKIP_ROWS_MAX)) {
      const names = selectNames.all({ from, to, rows }).map(({ namespace }) => namespace);
      const found = names.find(matches);
      if (found !== undefined || names.length < rows) return found;
      from = `${names.at(-1)}\0`;
    }
    return undefined;
  };
  const allNames = (start: string, to: string | Buffer, matches: (name: string) => boolean): readonly { readonly namespace: string }[] => {
    const found: { readonly namespace: string }[] = [];
    for (let from = start; ;) {
      const names = selectNames.all({ from, to, rows: SKIP_ROWS_MAX });
      found.push(...names.filter(({ namespace }) => matches(namespace)));
      if (names.length < SKIP_ROWS_MAX) return found;
      from = `${names.at(-1)?.namespace}\0`;
    }
  };

  return {
    naturalNamespaces: (query, { ownership }) => {
      const ranges = namespaceRanges(query.prefix, enclosingScope(query.scope));
      const hasWords = nameFilter(query.search);
      const matches = (name: string): boolean => hasWords(name) && ownership.owns(name) && inScope(query.scope, name);
      const seek: SeekName = (from, to) => {
        for (const range of ranges) {
          const name = firstName(from > range.from ? from : range.from, range.to === null || to < range.to ? to : range.to, matches);
          if (name !== undefined) return name;
        }
        return undefined;
      };
      const ranked = (): readonly string[] => {
        const found = ranges.flatMap(({ from, to }) => allNames(from, to ?? ABOVE_ALL_TEXT, matches));
        return mostRelevant(found, query.search, query.after, query.rowsMax).map(({ namespace }) => namespace);
      };
      return (query.isRanked === true ? ranked() : walkNames(seek, query, query.after, query.rowsMax))
        .flatMap((namespace) => selectOne.get({ namespace }) ?? [])
        .map(rowOf);
    },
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
