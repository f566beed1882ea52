/** Searches keys and values in all namespaces that the caller may read. */
import type { EntryList } from '../../../lib/contract/schemas/entries.ts';
import type { EntryRow } from '../../state/types.ts';
import type { Call, ReadResult } from '../call.ts';
import type { Services } from '../context.ts';
import { ServiceError } from '../errors.ts';
import { factsOf } from './gather.ts';
import { gatherPage } from './gather-page.ts';
import { decodeGroupCursor, encodeGroupCursor, reachingGroups, sameOwners } from './group-cursor.ts';
import { requireRight } from '../guards.ts';
import { PAGE_BYTES_MAX } from '../entries/list-entries.ts';
import { toEntry } from '../rows.ts';
import { withRestricted } from '../restricted/permission.ts';

export interface SearchInput {
  /** Text that a key has to begin with. */
  readonly prefix: string;
  readonly search: string;
  readonly inKey: boolean;
  readonly inValue: boolean;
  readonly values: boolean;
  readonly limit: number;
  readonly cursor: string | null;
}

interface Place {
  readonly namespace: string;
  readonly key: string;
}

function isPlace(value: unknown): value is Place {
  return (
    typeof value === 'object' &&
    value !== null &&
    'namespace' in value &&
    typeof value.namespace === 'string' &&
    'key' in value &&
    typeof value.key === 'string'
  );
}

/** Compares names by their UTF-8 bytes, the order in which SQLite keeps them. */
function comparePlaces(a: Place, _groupOfA: string, b: Place): number {
  if (a.namespace !== b.namespace) return a.namespace < b.namespace ? -1 : 1;
  return Buffer.compare(Buffer.from(a.key), Buffer.from(b.key));
}

export async function searchEntries(services: Services, call: Call, input: SearchInput): Promise<ReadResult<EntryList>> {
  requireRight(call.principal, 'read');
  const { prefix, search, inKey, inValue, values, limit } = input;
  const { scope } = call.principal;
  const question = ['configs', prefix, search, inKey, inValue, values, scope];
  const cursor = input.cursor === null ? null : decodeGroupCursor(services, question, input.cursor, isPlace);
  // Without a search text this lists all entries, as exports do, and they must not take a missing value for an empty one.
  const reader = values && search === '' ? call : withRestricted(call, 'omit');
  const { parts, page } = await gatherPage<'search', EntryRow, Place>(services, reachingGroups(reader, cursor), {
    groups: cursor?.places.size ?? services.map.groups.length,
    queryOf: (group, rowsMax) => {
      const place = cursor?.places.get(group);
      if (cursor !== null && place === undefined) return null;
      const [after, asOf] = [place?.at ?? null, place?.asOf ?? null];
      return { type: 'search', prefix, scope, search, inKey, inValue, after, asOf, rowsMax, bytesMax: PAGE_BYTES_MAX };
    },
    pageOf: ({ group, data: { rows, next } }) => ({ group, rows, start: cursor?.places.get(group)?.at ?? null, next }),
    order: {
      placeOf: ({ namespace, key }) => ({ namespace, key }),
      compare: comparePlaces,
      rowsMax: limit,
      bytesMax: PAGE_BYTES_MAX,
      bytesOf: ({ key, value = '' }) => key.length + value.length,
    },
  });
  sameOwners(cursor, parts);
  const read = factsOf(parts);
  if (parts.some(({ data }) => data.asOfGone))
    throw new ServiceError('cursor-expired', 'the state of this cursor is no longer kept: start again without it', {}, { read });
  const { rows, next } = page;
  const items = rows.map(({ group, row }) => toEntry(group, values ? row : { ...row, value: undefined }));
  return { ...read, data: { items, nextCursor: encodeGroupCursor(services, question, cursor, parts, next) } };
}
