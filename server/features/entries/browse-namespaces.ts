/** Lists a selection of namespaces in natural order, or by relevance. */
import { CHANGES_LEVEL, QUEUE_LEVEL } from '../../../lib/contract/command-levels.ts';
import { nameFilter } from '../../../lib/contract/name-order.ts';
import { mostRelevant } from '../../../lib/contract/name-rank.ts';
import { walkItems } from '../../../lib/contract/name-walk.ts';
import type { NamespaceList } from '../../../lib/contract/schemas/entries.ts';
import type { NamespacesQuery } from '../../../lib/contract/schemas/queries.ts';
import { enclosingScope, overlap } from '../../../lib/contract/scope.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { requireRight } from '../../services/guards.ts';
import { decodeCursor, encodeVectorCursor, isText, withCursorVersion } from '../../services/lists/cursor.ts';
import { type FanOutResult, fanOut, mergeReadFacts } from '../../services/lists/fan-out.ts';
import { GroupsOfNamespaces, type NeededGroups, groupsOfNamespace } from '../../services/lists/needed-groups.ts';
import { toNamespace } from '../../services/rows.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import type { NamespaceRow, Query } from '../../state/types.ts';

const SCAN_ROWS = 1000;

/** Reads in byte order, because a node of 0.6.0, which knows no other, may serve a group that this node lacks or lags in. */
async function readAllMatches(
  services: Services,
  call: Call,
  { prefix, scope, search }: Query<'naturalNamespaces'>,
  among: NeededGroups | undefined,
): Promise<FanOutResult<'naturalNamespaces'>> {
  const matches = nameFilter(search);
  const byGroup = new Map<string, ReadResult<NamespaceRow[]>>();
  let after: string | null = null;
  do {
    const query: Query<'namespaces'> = { type: 'namespaces', prefix, scope, after, rowsMax: SCAN_ROWS };
    const parts: FanOutResult<'namespaces'> = await fanOut<'namespaces'>(services, call, () => query, { among });
    for (const part of parts) {
      const first: ReadResult<NamespaceRow[]> = byGroup.get(part.group) ?? { ...part, data: [] };
      first.data.push(...part.data.rows.filter(({ namespace }) => matches(namespace)));
      byGroup.set(part.group, first);
    }
    // Other groups then repeat some rows, which `walkItems` drops.
    after = parts.flatMap(({ data }) => (data.more ? (data.rows.at(-1)?.namespace ?? []) : [])).toSorted()[0] ?? null;
  } while (after !== null);
  return [...byGroup.values()];
}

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
  const pageCall = withCursorVersion(call, cursor);
  // A node of 0.7.0 ignores `isRanked`.
  const parts =
    engine.view(CLUSTER_GROUP).level >= (isRanked ? QUEUE_LEVEL : CHANGES_LEVEL)
      ? await fanOut<'naturalNamespaces'>(services, pageCall, () => query, { among })
      : await readAllMatches(services, pageCall, query, among);
  const found = parts.flatMap(({ group, data }) => data.map((row) => toNamespace(group, row)));
  const merged = isRanked ? mostRelevant(found, search, after, limit + 1) : walkItems(found, input, after, limit + 1);
  const items = merged.slice(0, limit);
  const nextCursor = merged.length > limit ? encodeVectorCursor(engine, listKey, parts, items.at(-1)?.namespace) : null;
  return { ...mergeReadFacts(parts), data: { items, nextCursor } };
}
