/** Reads API keys. The two queries that authenticate a request are one statement each, which also returns the applied position. */
import { type SQL, eq, sql } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { must } from '../../../../lib/kernel/assert.ts';
import { type ApiKeyRecord, apiKeyOf } from '../apply/keys.ts';
import { apiKeys } from '../schema.ts';
import { meta } from '../../schema.ts';
import type { QueryResult, ApiKeyRow, Query } from '../../types.ts';
import type { SingleResult } from '../../entries/read/entry.ts';
import { prepareAfter } from '../../lookups.ts';

const p = sql.placeholder;

function rowOf(record: ApiKeyRecord): ApiKeyRow {
  return { ...apiKeyOf(record), secretHash: record.secretHash, person: record.person };
}

function prepareKeyLookup(db: BetterSQLite3Database, condition: SQL) {
  const select = db
    .select({ term: meta.appliedTerm, index: meta.appliedIndex, guard: meta.guard, key: apiKeys })
    .from(meta)
    .leftJoin(apiKeys, condition)
    .where(eq(meta.id, 1))
    .prepare();
  return (idOrHash: string): SingleResult<'keyById'> => {
    const { term, index, guard, key } = must(select.get({ wanted: idOrHash }), 'a state has its meta row');
    return { applied: { term, index }, guard, data: key === null ? null : rowOf(key) };
  };
}

export interface KeyReader {
  readonly bySecretHash: (query: Query<'keyBySecretHash'>) => SingleResult<'keyBySecretHash'>;
  readonly byId: (query: Query<'keyById'>) => SingleResult<'keyById'>;
  /** Reads a page of keys in the order of their ids. */
  readonly keys: (query: Query<'keys'>) => QueryResult<'keys'>;
}

export function prepareKeys(db: BetterSQLite3Database): KeyReader {
  const bySecret = prepareKeyLookup(db, eq(apiKeys.secretHash, p('wanted')));
  const byId = prepareKeyLookup(db, eq(apiKeys.keyId, p('wanted')));
  const page = prepareAfter(db.select().from(apiKeys), apiKeys.keyId);
  return {
    bySecretHash: ({ secretHash }) => bySecret(secretHash),
    byId: ({ id }) => byId(id),
    keys: ({ after, rowsMax }) => {
      const records = page.all({ after: after ?? '', rows: rowsMax + 1 });
      return { rows: records.slice(0, rowsMax).map(rowOf), more: records.length > rowsMax };
    },
  };
}
