/** Lists, reads, writes and deletes namespaces. */
import type { Namespace } from '../../../lib/contract/model.ts';
import type { NamespaceList, PutNamespaceRequest, DeleteNamespaceAnswer } from '../../../lib/contract/schemas/entries.ts';
import type { NamespaceRow, Precondition } from '../../state/types.ts';
import type { Call, ReadResult, WriteCall, WriteResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { decodeCursor, encodeVectorCursor, isText, withCursorVersion } from '../../services/lists/cursor.ts';
import { ServiceError } from '../../services/errors.ts';
import { mergeReadFacts } from '../../services/lists/fan-out.ts';
import { fanOutPage } from '../../services/lists/fan-out-page.ts';
import { GroupsOfNamespaces } from '../../services/lists/needed-groups.ts';
import { requireNamespace, requireRight } from '../../services/guards.ts';
import { toNamespace, timeOf } from '../../services/rows.ts';
import type { PrefixQuery } from '../../../lib/contract/schemas/queries.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import { writeOrThrow } from '../../services/write/refusals.ts';
import { withStopWarning } from '../stops/warning.ts';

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

export async function getNamespace(services: Services, call: Call, namespace: string): Promise<ReadResult<Namespace>> {
  requireNamespace(call.principal, 'read', namespace);
  const read = await services.reads.read(namespace, { type: 'namespace', namespace }, call);
  if (read.data === null) throw new ServiceError('namespace-not-found', `there is no namespace ${namespace}`, {}, { read });
  return { ...read, data: toNamespace(read.group, read.data) };
}

export interface NamespacePut {
  readonly namespace: Namespace;
  readonly created: boolean;
}

/** Creates or changes a namespace. Fields that the request leaves out stay as they are. */
export async function putNamespace(
  services: Services,
  call: WriteCall,
  input: { readonly namespace: string; readonly body: PutNamespaceRequest; readonly precondition?: Precondition },
): Promise<WriteResult<NamespacePut>> {
  const { namespace, body, precondition = {} } = input;
  requireNamespace(call.principal, 'admin', namespace);
  const command = {
    type: 'put-namespace',
    namespace,
    description: body.description ?? null,
    owner: body.owner ?? null,
    ...precondition,
  } as const;
  const written = await writeOrThrow(services, call, { namespace, body: command, frees: false });
  const { data } = written;
  if (data.kind !== 'namespace') throw new TypeError(`a namespace was answered with ${data.kind}`);
  const { created, description, owner, createdAtMs, updatedAtMs, entries } = data;
  const version = formatVersion(written.group, written.position);
  return {
    ...written,
    data: {
      created,
      namespace: { namespace, description, owner, createdAt: timeOf(createdAtMs), updatedAt: timeOf(updatedAtMs), version, entries },
    },
  };
}

/** Deletes a namespace with its entries. History and audit stay. */
export async function deleteNamespace(services: Services, call: WriteCall, namespace: string): Promise<WriteResult<DeleteNamespaceAnswer>> {
  requireNamespace(call.principal, 'admin', namespace);
  const written = await writeOrThrow(services, call, { namespace, body: { type: 'delete-namespace', namespace }, frees: true });
  const { data } = written;
  if (data.kind !== 'namespace-deleted') throw new TypeError(`the deletion of a namespace was answered with ${data.kind}`);
  const warnings = data.stopped === undefined ? written.warnings : withStopWarning(written, namespace, null, data.stopped);
  return {
    ...written,
    warnings,
    data: { version: formatVersion(written.group, written.position), namespace, entriesDeleted: data.entriesDeleted },
  };
}
