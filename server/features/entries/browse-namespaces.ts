/** Lists a selection of namespaces in natural order, or by relevance. */
import { mostRelevant } from '../../../lib/contract/name-rank.ts';
import { walkItems } from '../../../lib/contract/name-walk.ts';
import type { NamespaceList } from '../../../lib/contract/schemas/entries.ts';
import type { NamespacesQuery } from '../../../lib/contract/schemas/queries.ts';
import { enclosingScope, overlap } from '../../../lib/contract/scope.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { requireRight } from '../../services/guards.ts';
import { decodeCursor, encodeVectorCursor, isText, withCursorVersion } from '../../services/lists/cursor.ts';
import { fanOut, mergeReadFacts } from '../../services/lists/fan-out.ts';
import { GroupsOfNamespaces, groupsOfNamespace } from '../../services/lists/needed-groups.ts';
import { toNamespace } from '../../services/rows.ts';

export async function browseNamespaces(services: Services, call: Call, input: NamespacesQuery): Promise<ReadResult<NamespaceList>> {
  requireRight(call.principal, 'read');
  const { engine, map } = services;
  const { prefix, within, search = '', depth, outline, limit } = input;
  const allowed = call.principal.scope;
  const scope = within === undefined ? allowed : (allowed?.flatMap((pattern) => overlap(pattern, within) ?? []) ?? [within]);
  const isRanked = input.order === 'relevance';
  const listKey = [isRanked ? 'ranked-namespaces' : 'natural-namespaces', prefix, scope, search, depth ?? null, outline];
  const cursor = input.cursor === null ? null : decodeCursor(engine, listKey, input.cursor, isText);
  const after = cursor?.position ?? null;
  const root = within === undefined ? undefined : enclosingScope([within])?.[0];
  // One further row shows that there is a next page. Merging outlines can drop another one, in the path of the cursor.
  const query = { type: 'naturalNamespaces', prefix, scope, search, depth, outline, isRanked, after, rowsMax: limit + 2 } as const;
  const among =
    root !== undefined ? groupsOfNamespace(map, root, true) : prefix === '' ? undefined : new GroupsOfNamespaces(map, [], [prefix]);
  const parts = await fanOut<'naturalNamespaces'>(services, withCursorVersion(call, cursor), () => query, { among });
  const found = parts.flatMap(({ group, data }) => data.map((row) => toNamespace(group, row)));
  const merged = isRanked ? mostRelevant(found, search, after, limit + 1) : walkItems(found, input, after, limit + 1);
  const items = merged.slice(0, limit);
  const nextCursor = merged.length > limit ? encodeVectorCursor(engine, listKey, parts, items.at(-1)?.namespace) : null;
  return { ...mergeReadFacts(parts), data: { items, nextCursor } };
}
