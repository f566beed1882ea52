/** Parts of the list of namespaces. No page loads all of it. */
import { type DataTag, type QueryKey, type UseQueryOptions, queryOptions } from '@tanstack/react-query';
import type { Answer, ReadOptions } from '../../../lib/client/types.ts';
import { isWithin } from '../../../lib/contract/hierarchy.ts';
import type { Namespace } from '../../../lib/contract/model.ts';
import { byPath, depthOf, nameFilter } from '../../../lib/contract/name-order.ts';
import { byRelevance } from '../../../lib/contract/name-rank.ts';
import type { NameWalk } from '../../../lib/contract/name-walk.ts';
import { covers } from '../../../lib/contract/scope.ts';
import { serviceOf } from '../../../lib/contract/stages.ts';
import type { ConsoleApi } from './console-api.ts';
import { dependsOn } from './depends-on.ts';
import { keys } from './keys.ts';

const PAGE_SIZE_MAX = 1000;

/** Parameters of `GET /namespaces`, in natural order by default. */
export interface Selection extends NameWalk {
  readonly order?: 'bytes' | 'relevance';
  readonly prefix?: string;
  readonly within?: string | undefined;
  readonly search?: string | undefined;
  /** Most namespaces to read; all that match by default. */
  readonly count?: number;
  /** Whether to keep `changedAt`. The query then has to follow changes of entries too. */
  readonly isDated?: true;
}

/** Events do not update `entries`. */
export type ListedNamespace = Pick<Namespace, 'namespace' | 'description' | 'owner' | 'entries' | 'changedAt'>;

export interface Listed {
  readonly items: readonly ListedNamespace[];
  readonly hasMore: boolean;
}

/** An installation is small if this selection has all of its namespaces. */
export const FIRST_NAMESPACES: Selection = { order: 'bytes', count: 60 };

/** A path and the namespaces directly below it. The top level is no service, so only its start is read. */
export function selectionAt(path: string): Selection {
  return path === '' ? { depth: 1, count: 60 } : { within: path, depth: depthOf(path) + 1 };
}

/** The first namespaces that contain some words. These are the best matches. */
export function searchSelection(search: string, count: number): Selection {
  return { search, count, ...(search === '' ? {} : { order: 'relevance' }) };
}

export function orderOf({ order, search = '' }: Selection): (a: string, b: string) => number {
  return order === 'relevance' ? byRelevance(search) : byPath;
}

function selects({ prefix = '', within = '*', search = '', depth = Infinity, outline }: Selection, name: string): boolean {
  return name.startsWith(prefix) && covers([within], name) && nameFilter(search)(name) && (outline === true || depthOf(name) <= depth);
}

function toListed({ namespace, description, owner, entries }: ListedNamespace): ListedNamespace {
  return { namespace, description, owner, entries };
}

export async function readNamespaces(
  api: ConsoleApi,
  { count = Infinity, isDated, ...selection }: Selection,
  options: ReadOptions,
): Promise<Answer<Listed>> {
  const items: ListedNamespace[] = [];
  const order = selection.order === 'bytes' ? undefined : (selection.order ?? 'natural');
  const read = async (cursor?: string): Promise<Answer<string | null>> => {
    const limit = Math.min(count - items.length, PAGE_SIZE_MAX);
    const { data, meta } = await api.client.namespaces.list({ ...options, ...selection, order, limit, cursor }).page();
    items.push(...data.items.map((item) => (isDated ? { ...toListed(item), changedAt: item.changedAt } : toListed(item))));
    return { data: data.nextCursor, meta };
  };
  const first = await read();
  let cursor = first.data;
  while (cursor !== null && items.length < count) cursor = (await read(cursor)).data;
  return { data: { items, hasMore: cursor !== null }, meta: first.meta };
}

export function namespacesQuery(
  api: ConsoleApi,
  selection: Selection,
): UseQueryOptions<Answer<Listed>> & { readonly queryKey: DataTag<QueryKey, Answer<Listed>, Error> } {
  return queryOptions<Answer<Listed>>({
    queryKey: [...keys.namespaces(), selection],
    queryFn: async ({ signal }) => readNamespaces(api, selection, { ...api.options(), signal }),
    meta: dependsOn<Answer<Listed>>(
      ({ action, namespace }, list) => action.startsWith('namespace.') && concernsList(selection, list?.data, namespace),
    ),
  });
}

/** Whether creating, changing or deleting a namespace can change what a list shows. */
export function concernsList(selection: Selection, list: Listed | undefined, name: string): boolean {
  if (!selects(selection, name)) return false;
  const names = list?.items.map(({ namespace }) => namespace) ?? [];
  if (list === undefined || names.includes(name)) return true;
  if (list.hasMore && (selection.order === 'bytes' || orderOf(selection)(name, names.at(-1) ?? '') > 0)) return false;
  if (selection.outline !== true || depthOf(name) <= (selection.depth ?? 0)) return true;
  // An outline shows the folder that contains its two names, whatever else is in there.
  const head = name.split('/', selection.depth).join('/');
  const [first = '', ...others] = names.filter((one) => isWithin(one, head));
  let folder = first;
  for (const other of others) while (!isWithin(other, folder)) folder = serviceOf(folder);
  return others.length === 0 || !name.startsWith(`${folder}/`);
}

/** Returns a list with a namespace, or without it for null. */
export function withListed(selection: Selection, list: Listed, name: string, item: ListedNamespace | null): Listed {
  const others = list.items.filter(({ namespace }) => namespace !== name);
  const compare = orderOf(selection);
  return { ...list, items: item === null ? others : [...others, toListed(item)].toSorted((a, b) => compare(a.namespace, b.namespace)) };
}
