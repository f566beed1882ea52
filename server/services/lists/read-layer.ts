/** Reads all entries of a namespace at one version. The caller has checked the access. */
import { LIST_LIMIT_MAX } from '../../../lib/contract/schemas/common.ts';
import type { QueryResult, EntryRow } from '../../state/types.ts';
import type { Call, ReadResult } from '../call.ts';
import type { Services } from '../context.ts';
import { ServiceError } from '../errors.ts';
import { withRestricted } from '../reveal-permission.ts';

/** Maximum bytes of values in one page. A page that would exceed it ends earlier. */
export const PAGE_BYTES_MAX = 4 * 1024 * 1024;
/** Maximum number of characters of keys and values. A larger namespace is refused, never truncated. */
const CHARS_MAX = 64 * 1024 * 1024;
const RESTARTS_MAX = 2;

export interface Layer {
  readonly namespace: string;
  readonly exists: boolean;
  /** Cached pages are parsed on first use. */
  readonly rows: () => readonly EntryRow[];
}

export interface LayerFilter {
  readonly prefix: string;
  readonly values: boolean;
  /** Reads only the entry whose key is `prefix`. */
  readonly exact?: boolean;
}

/** The call for reading a state that is no older than an earlier read of the same group. */
export function withMinVersion(call: Call, { group, applied }: Pick<ReadResult<unknown>, 'group' | 'applied'>): Call {
  const token = [{ history: null, group, term: BigInt(applied.term), index: BigInt(applied.index) }];
  return { ...call, consistency: { ...call.consistency, mode: 'read-your-writes', token } };
}

export async function readLayer(
  services: Pick<Services, 'reads'>,
  call: Call,
  namespace: string,
  filter: LayerFilter,
  restarts = 0,
): Promise<ReadResult<Layer>> {
  const { reads } = services;
  const { prefix, values, exact = false } = filter;
  if (exact) {
    const read = await reads.read(namespace, { type: 'entry', namespace, key: prefix }, values ? call : withRestricted(call, 'omit'));
    const rows = read.data === null ? [] : [values ? read.data : { ...read.data, value: undefined, restricted: undefined }];
    return { ...read, rendered: undefined, data: { namespace, exists: true, rows: () => rows } };
  }
  const query = { type: 'entries', namespace, prefix, values, rowsMax: LIST_LIMIT_MAX, bytesMax: PAGE_BYTES_MAX } as const;
  const first = await reads.scan(namespace, { ...query, after: null, asOf: null }, call);
  const pages: ReadResult<QueryResult<'entries'>>[] = [first];
  const { group, applied } = first;
  const pageCall = withMinVersion(call, first);
  for (let [page, chars] = [first, 0]; page.data.more; pages.push(page)) {
    for (const { key, value } of page.data.rows) chars += key.length + (value?.length ?? 0);
    if (chars > CHARS_MAX)
      throw new ServiceError('body-too-large', `${namespace} has more than 64 MiB: list its entries in pages`, {}, { read: first });
    page = await reads.scan(namespace, { ...query, after: page.data.rows.at(-1)?.key ?? null, asOf: applied.index }, pageCall);
    if (page.group === group && !page.data.asOfGone) continue;
    if (restarts < RESTARTS_MAX) return readLayer(services, call, namespace, filter, restarts + 1);
    throw new ServiceError('cursor-expired', `${namespace} moved or changed too much while it was read: retry`, {}, { read: page });
  }
  return {
    ...first,
    rendered: undefined,
    restricted: pages.some(({ restricted }) => restricted === true) || undefined,
    data: { namespace, exists: first.data.namespaceExists, rows: () => pages.flatMap(({ data }) => data.rows) },
  };
}

/** The keys that some namespaces have. */
export async function keysIn(services: Pick<Services, 'reads'>, call: Call, namespaces: readonly string[]): Promise<readonly string[]> {
  const layers = await Promise.all(namespaces.map(async (one) => readLayer(services, call, one, { prefix: '', values: false })));
  return layers.flatMap(({ data }) => data.rows().map(({ key }) => key));
}
