/**
 * Reads entries by their path (namespace, `/`, key) for Consul's protocol, with the numbers of the changes that created and last changed
 * them, and the greatest number within the lookup, deletions included. Deleted namespaces count as well, because a client that waits there
 * must never see the number fall.
 */
import { and, asc, eq, sql } from 'drizzle-orm';
import { namespacesAbove, rangeWithin } from '../../../../lib/contract/paths.ts';
import { ROOT_NAMESPACE } from '../../../../lib/contract/hierarchy.ts';
import { inScope } from '../../access.ts';
import type { Connection } from '../../database.ts';
import { DirectSelect, namesOf } from '../../direct-statements.ts';
import { entries, namespaces, revisions } from '../schema.ts';
import type { QueryResult, PathResult, PathLookup, PathRow, Query } from '../../types.ts';
import { changeNumbersOf } from './change-numbers.ts';
import type { KeyRange } from '../../read/bounds.ts';
import { inRange, keyRange, liveFields } from './list.ts';
import type { ReadPoint } from '../../read/read-point.ts';
import { type ValueReader, resultBytes, entryRow } from './revision-rows.ts';
import type { NextNamespace } from './search.ts';
import { prepareBy } from '../../lookups.ts';

const p = sql.placeholder;
const PAGE_ROWS = 500;
const pathFields = { ...liveFields, createdChange: entries.createdChange, lastChange: entries.lastChange };

function prepareStatements({ sqlite, db }: Connection) {
  const live = db
    .select(pathFields)
    .from(entries)
    .innerJoin(revisions, eq(revisions.id, entries.revisionId))
    .where(and(sql`${entries.deleted} = 0`, inRange(), sql`coalesce(${entries.lastChange}, 0) >= ${p('floor')}`))
    .orderBy(asc(entries.key))
    .limit(p('rows'));
  return {
    live: new DirectSelect(sqlite, live, namesOf(pathFields)),
    last: db
      .select({ rows: sql<number>`count(*)`, last: sql<number | null>`max(${entries.lastChange})` })
      .from(entries)
      .where(inRange())
      .prepare(),
    ofNamespace: prepareBy(db.select({ last: namespaces.lastChange }).from(namespaces), namespaces.namespace, 'namespace'),
  };
}

type LivePath = ReturnType<ReturnType<typeof prepareStatements>['live']['all']>[number];

/** Counts the bytes that the result of one query may still take. */
class Budget {
  #bytesLeft: number;
  constructor(bytesMax: number) {
    this.#bytesLeft = bytesMax;
  }
  get isOver(): boolean {
    return this.#bytesLeft < 0;
  }
  take(bytes: number): void {
    this.#bytesLeft -= bytes;
  }
}

export function preparePaths(
  connection: Connection,
  valueOf: ValueReader,
  nextNamespace: NextNamespace,
): (query: Query<'paths'>, point: ReadPoint) => QueryResult<'paths'> {
  const statements = prepareStatements(connection);

  /** Greatest number of a change in the range; 0 if there never was one. */
  const lastChangeIn = (namespace: string, range: KeyRange, isWholeNamespace: boolean, { changeFloor, deletions }: ReadPoint): number => {
    const lastChange = isWholeNamespace ? statements.ofNamespace.get({ namespace })?.last : null;
    if (lastChange !== null && lastChange !== undefined) return Math.max(lastChange, changeFloor);
    const { rows, last } = statements.last.get({ namespace, ...range }) ?? { rows: 0, last: null };
    return rows === 0 ? 0 : Math.max(last ?? 0, changeFloor, deletions.floorOf(namespace, null));
  };

  /** Live entries of the range, without those whose namespace was deleted, written or not. */
  const liveEntriesIn = (namespace: string, range: KeyRange, rows: number, { deletions }: ReadPoint): readonly LivePath[] =>
    statements.live.all({ namespace, ...range, rows, floor: deletions.floorOf(namespace, null) });

  /** Namespaces that have or had entries, and that the prefix can match. */
  const namespacesMatching = (prefix: string, { ownership }: ReadPoint): readonly string[] => {
    const names = new Set(namespacesAbove(prefix));
    for (let name = nextNamespace(prefix); name?.startsWith(prefix) === true; name = nextNamespace(`${name}\0`)) names.add(name);
    return [...names.add(ROOT_NAMESPACE)].filter((name) => ownership.owns(name));
  };

  const rowsIn = (namespace: string, keyPrefix: string, values: boolean, point: ReadPoint, budget: Budget): readonly PathRow[] => {
    const rows: PathRow[] = [];
    for (let after: string | null = null; !budget.isOver;) {
      const page = liveEntriesIn(namespace, keyRange(keyPrefix, after), PAGE_ROWS, point);
      for (const header of page) {
        budget.take(resultBytes(header, values));
        if (budget.isOver) break;
        rows.push(rowOf(header, values, point));
      }
      if (page.length < PAGE_ROWS) break;
      after = page.at(-1)?.key ?? null;
    }
    return rows;
  };

  const rowOf = (header: LivePath, values: boolean, { changeFloor }: ReadPoint): PathRow => ({
    ...entryRow(header, values ? valueOf(header) : undefined),
    changes: changeNumbersOf(header, changeFloor) ?? { created: 0, last: 0 },
  });

  /**
   * Finds the first of several entries that exists. The missing ones before it count for the index too: if one of them comes back, the
   * result changes.
   */
  const findFirstEntry = (names: Extract<PathLookup, { names: unknown }>['names'], point: ReadPoint, budget: Budget): PathResult => {
    const indexes: { namespace: string; index: number }[] = [];
    for (const { namespace, key } of names) {
      if (!point.ownership.owns(namespace)) continue;
      const range = { from: key, to: `${key}\0` };
      const index = lastChangeIn(namespace, range, false, point);
      if (index > 0) indexes.push({ namespace, index });
      const [header] = liveEntriesIn(namespace, range, 1, point);
      if (header === undefined) continue;
      budget.take(resultBytes(header, true));
      return { rows: budget.isOver ? [] : [rowOf(header, true, point)], indexes };
    }
    return { rows: [], indexes };
  };

  const findByPrefix = (prefix: string, values: boolean, scope: Query<'paths'>['scope'], point: ReadPoint, budget: Budget): PathResult => {
    const rows: PathRow[] = [];
    const indexes: { namespace: string; index: number }[] = [];
    for (const namespace of namespacesMatching(prefix, point)) {
      const range = rangeWithin(prefix, namespace);
      if (range === null || !inScope(scope, namespace)) continue;
      const index = lastChangeIn(namespace, keyRange(range.keyPrefix, null), range.keyPrefix === '', point);
      if (index > 0) indexes.push({ namespace, index });
      for (const row of rowsIn(namespace, range.keyPrefix, values, point, budget)) rows.push(row);
    }
    return { rows, indexes };
  };

  return ({ asks, scope, bytesMax }, point) => {
    const budget = new Budget(bytesMax);
    const answers = asks.map((lookup) =>
      'names' in lookup ? findFirstEntry(lookup.names, point, budget) : findByPrefix(lookup.prefix, lookup.values, scope, point, budget),
    );
    return budget.isOver ? { answers: [], isTooLarge: true } : { answers, isTooLarge: false };
  };
}
