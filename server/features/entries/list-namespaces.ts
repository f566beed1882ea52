/** Reads one namespace, or lists all that the caller may see. */
import type { Namespace } from '../../../lib/contract/model.ts';
import type { NamespaceList } from '../../../lib/contract/schemas/entries.ts';
import type { NamespaceRow } from '../../state/types.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { decodeCursor, encodeVectorCursor, isText, withCursorVersion } from '../../services/lists/cursor.ts';
import { ServiceError } from '../../services/errors.ts';
import { mergeReadFacts } from '../../services/lists/fan-out.ts';
import { fanOutPage } from '../../services/lists/fan-out-page.ts';
import { GroupsOfNamespaces } from '../../services/lists/needed-groups.ts';
import { requireNamespace, requireRight } from '../../services/guards.ts';
import { toNamespace } from '../../services/rows.ts';
import type { PrefixQuery } from '../../../lib/contract/schemas/queries.ts';

export async function listNamespaces(
  services: Services,
  call: Call,
  { prefix, limit, cursor: cursorText }: PrefixQuery,
): Promise<ReadResult<NamespaceList>> {
  requireRight(call.principal, 'read');
  const { engine } = services;
  const { scope } = call.principal;
  const listKey = ['namespaces', prefix, scope];
  // One position serves all groups, whatever has moved: each namespace is in one group and is listed as it is now.
  const cursor = cursorText === null ? null : decodeCursor(engine, listKey, cursorText, isText);
  const { parts, page } = await fanOutPage<'namespaces', NamespaceRow, string>(services, withCursorVersion(call, cursor), {
    groups: services.map.groups.length,
    among: prefix === '' ? undefined : new GroupsOfNamespaces(services.map, [], [prefix]),
    queryOf: (_group, rowsMax) => ({ type: 'namespaces', prefix, scope, after: cursor?.position ?? null, rowsMax }),
    pageOf: ({ group, data: { rows, more } }) => ({ group, rows, start: null, next: more ? (rows.at(-1)?.namespace ?? null) : null }),
    order: { positionOf: ({ namespace }) => namespace, compare: (a, _groupOfA, b) => (a < b ? -1 : Number(a > b)), rowsMax: limit },
  });
  const items = page.rows.map(({ group, row }) => toNamespace(group, row));
  const last = items.at(-1);
  const nextCursor = page.next.size > 0 && last !== undefined ? encodeVectorCursor(engine, listKey, parts, last.namespace) : null;
  return { ...mergeReadFacts(parts), data: { items, nextCursor } };
}

export async function getNamespace(
  services: Services,
  call: Call,
  { namespace }: { readonly namespace: string },
): Promise<ReadResult<Namespace>> {
  requireNamespace(call.principal, 'read', namespace);
  const read = await services.reads.read(namespace, { type: 'namespace', namespace }, call);
  if (read.data === null) throw new ServiceError('namespace-not-found', `there is no namespace ${namespace}`, {}, { read });
  return { ...read, data: toNamespace(read.group, read.data) };
}
