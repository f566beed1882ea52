/** Checks how SQLite runs the frequent queries: by an index, without scanning or sorting a whole table. */
import { expect, test } from 'vitest';
import { Harness, put, write } from '../testing/harness.ts';
import { connectMemory } from '../database.ts';
import { SqliteStateReader } from '../sqlite-state-reader.ts';
import { prepareStatements } from '../apply/statements.ts';
import { prepareHandlers } from './handlers.ts';
import { OwnedRanges } from '../shards/read/owned-ranges.ts';
import { TermTable } from './terms.ts';
import { Keyring } from '../../libraries/encryption/keyring.ts';

/** Statements that may scan a table: what they scan, and why it is harmless. */
const SCANS: readonly (readonly [detail: RegExp, statement: RegExp])[] = [
  // These tables have one row, or few by nature (TERMS_KEPT; as many lineages as restores).
  [/^SCAN (meta|cluster|lineages)$/, /./],
  [/^SCAN (terms|t)$/, /./],
  // These tables have a row per move. They are read only when something about moves has changed.
  [/^SCAN (moves|registry|ledger)$/, /./],
  // Unfinished deletions of namespaces are read only when one has begun or ended.
  [/^SCAN deletions$/, /./],
  // There is one row per retired group.
  [/^SCAN archives USING INDEX/, /order by "archives"."group_id" asc$/],
  // Only the first row by primary key is read.
  [/^SCAN audit$/, /order by "audit"."id" asc limit \?$/],
  // Revoking a key looks for another administrator's key. That is rare, and there are few keys.
  [/^SCAN api_keys$/, /"api_keys"."row_id" <> \?/],
  [/^SCAN api_keys USING COVERING INDEX/, /select "row_id" from "api_keys" limit \?$/],
  // Removing or resetting a user revokes their keys, which is as rare.
  [/^SCAN api_keys$/, /^update .*"person" = \?/],
  // So is listing what a removed user leaves behind.
  [/^SCAN api_keys$/, /"creator_id" from "api_keys"$/],
  // These run once, when the level rises to 6.
  [/^SCAN audit$/, /'user.removed'/],
  [/^SCAN people USING INDEX/, /"sessions_since" > \?/],
  // These run at most once, when the level rises to 14.
  [/^SCAN audit$/, /'cluster.level-raised'/],
  [/^SCAN namespaces USING INDEX/, /where "namespaces"."entries" = \?/],
  // The writer reads the marks once after its start.
  [/^SCAN managed_namespaces/, /./],
  // There are at most LOCAL_USERS_MAX.
  [/^SCAN local_users USING/, /./],
  // People are counted when somebody signs in for the first time. There are at most PEOPLE_MAX.
  [/^SCAN people USING COVERING INDEX/, /select count\(\*\) from "people"$/],
  // Names are looked up for a page of the audit, on the reader thread. There are at most PEOPLE_MAX people.
  [/^SCAN people$/, /"people"\."name" IN \(SELECT value FROM json_each/],
  // The JSON has some keys of a namespace that is being swept.
  [/^SCAN json_each VIRTUAL TABLE/, /IN \(SELECT value FROM json_each/],
  // The JSON has the ranges of a scope.
  [/^SCAN one VIRTUAL TABLE/, /json_each/],
  // A scan finds histories that are too short for the index, which is needed only if fewer than 16 revisions are kept.
  [/^(SCAN entries|USE TEMP B-TREE)/, /"revision" - "entries"."oldest_revision" >= \?/],
];

test('no statement of reader or writer scans a table or sorts rows, except those listed with a reason', () => {
  const seen = new Set<string>();
  const h = new Harness();
  h.run(write('a', [put('k', 'v')]));
  const connection = connectMemory(h.machine.serialize());
  const { sqlite } = connection;
  const prepare = sqlite.prepare.bind(sqlite);
  Object.defineProperty(sqlite, 'prepare', {
    value: (text: string) => {
      seen.add(text);
      return prepare(text);
    },
  });
  const reader = new SqliteStateReader(connection, { owned: true });
  const { group } = reader.identity();
  const context = {
    connection,
    group,
    terms: new TermTable(connection.db),
    ownedRanges: new OwnedRanges(connection.db, group),
    searchIndex: null,
    keyring: new Keyring(),
  };
  const { handlers, singles } = prepareHandlers(context);
  const prepared = [handlers, singles, prepareStatements(connection)].flatMap((each) => Object.values<unknown>(each));
  expect(prepared).not.toContain(undefined);

  const offending: string[] = [];
  const used = new Set<string>();
  for (const text of seen) {
    if (/^(BEGIN|COMMIT)/.test(text)) continue;
    const blanks = Array.from({ length: (text.match(/\?/g) ?? []).length }, () => 1);
    const plan = prepare(`EXPLAIN QUERY PLAN ${text}`).all(...blanks) as readonly { detail: string }[];
    for (const { detail } of plan) {
      for (const [, name] of detail.matchAll(/USING (?:COVERING )?INDEX (\w+)/g)) used.add(name ?? '');
      const scans = detail.startsWith('SCAN ') || detail.includes('TEMP B-TREE');
      const meant = SCANS.some(([what, statement]) => what.test(detail) && statement.test(text));
      if (scans && !meant) offending.push(`${detail}: ${text}`);
    }
  }
  expect(seen.size).toBeGreaterThan(50);
  expect(offending).toEqual([]);
  // Every index is used by some statement.
  const indexes = prepare("SELECT name FROM sqlite_master WHERE type = 'index' ORDER BY name").pluck().all();
  expect([...used].toSorted()).toEqual(indexes);
  reader.close();
});
