/**
 * The form in which the read cache holds rows: as the JSON of their response. Most hits send that as it is, so values and the rows of
 * lists are parsed only when somebody looks at them.
 */
import type { Entry } from '../../../lib/contract/model.ts';
import type { EntryList } from '../../../lib/contract/schemas/entries.ts';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import type { AnswerOf, EntryRow } from '../../state/types.ts';
import { toEntry } from '../rows.ts';

/** Start of the last field of an entry. It cannot occur inside a JSON string, where quotes are escaped. */
const VALUE_FIELD = ',"value":';

export function entryJson(group: string, row: EntryRow): string {
  return JSON.stringify(toEntry(group, row));
}

/** JSON of a list that has no further page. */
export function listJson(group: string, rows: readonly EntryRow[]): string {
  return JSON.stringify({ items: rows.map((row) => toEntry(group, row)), nextCursor: null } satisfies EntryList);
}

/** Inverse of `toEntry`, without the value. */
function rowOf(group: string, entry: Entry): EntryRow {
  const { namespace, key, type, revision, version, updatedBy, message, description } = entry;
  const [equals, colon] = [version.indexOf('='), version.indexOf(':')];
  const origin = equals < 0 ? DEFAULT_GROUP : version.slice(0, equals);
  return {
    namespace,
    key,
    type,
    revision,
    position: { term: Number(version.slice(equals + 1, colon)), index: Number(version.slice(colon + 1)) },
    group: origin === group ? undefined : origin,
    createdAtMs: Date.parse(entry.createdAt),
    updatedAtMs: Date.parse(entry.updatedAt),
    updatedBy,
    message,
    description,
  };
}

/** Inverse of `entryJson`. */
export function parseEntry(group: string, json: string): EntryRow {
  const at = json.indexOf(VALUE_FIELD);
  const row = rowOf(group, JSON.parse(`${json.slice(0, at)}}`) as Entry);
  let value: string | undefined;
  return Object.defineProperty(row, 'value', {
    enumerable: true,
    get: () => (value ??= JSON.parse(json.slice(at + VALUE_FIELD.length, -1)) as string),
  });
}

/** Inverse of `listJson`. */
export function parseList(group: string, json: string, namespaceExists: boolean): AnswerOf<'entries'> {
  let rows: readonly EntryRow[] | undefined;
  return {
    get rows() {
      return (rows ??= (JSON.parse(json) as EntryList).items.map((item) => Object.assign(rowOf(group, item), { value: item.value })));
    },
    more: false,
    asOfGone: false,
    namespaceExists,
  };
}
