/** The rows of a list of services, from a page of namespaces. */
import { isWithin } from '../../../lib/contract/hierarchy.ts';
import { nameFilter } from '../../../lib/contract/name-order.ts';
import { byRelevance } from '../../../lib/contract/name-rank.ts';
import { environmentsOf, serviceOf } from '../../../lib/contract/stages.ts';
import type { Answer } from '../../../lib/client/types.ts';
import type { ConsoleApi } from '../../shell/queries/console-api.ts';
import { dependsOn } from '../../shell/queries/depends-on.ts';
import {
  type Listed,
  type ListedNamespace,
  type Selection,
  concernsList,
  namespacesQuery,
  orderOf,
  searchSelection,
  selectionAt,
} from '../../shell/queries/namespace-lists.ts';

const SERVICES_PER_PAGE = 12;
const NAMESPACES_PER_PAGE = 80;

export interface ServiceRow {
  readonly path: string;
  /** The namespaces that the row's facts are about. */
  readonly namespaces: readonly string[];
  readonly environments: readonly string[];
  readonly description: string;
  /** Undefined if it is unknown for one of the namespaces. */
  readonly changedAt: string | undefined;
}

export interface ServicesView {
  readonly search: string;
  readonly pages: number;
}

const FIRST_PAGE: ServicesView = { search: '', pages: 1 };

function selectionOf({ search, pages }: ServicesView): Selection {
  return searchSelection(search, pages * NAMESPACES_PER_PAGE);
}

interface Services {
  readonly paths: readonly string[];
  /** The rows of those paths whose namespaces are all in the list. */
  readonly complete: readonly ServiceRow[];
  readonly hasMore: boolean;
}

/** A top-level namespace counts as a service. A filter that matches an environment but not its service lists that environment. */
function rowPathOf(namespace: string, search: string): string {
  const service = serviceOf(namespace);
  return service !== '' && nameFilter(search)(service) ? service : namespace;
}

export function rowAt(path: string, items: readonly ListedNamespace[], search = ''): ServiceRow {
  const members = items.filter(({ namespace }) => rowPathOf(namespace, search) === path);
  const namespaces = members.map(({ namespace }) => namespace);
  const environments = environmentsOf(path, namespaces);
  const times = members.flatMap(({ changedAt }) => changedAt ?? []);
  return {
    path,
    namespaces,
    environments,
    description: members.find(({ namespace }) => namespace === (environments.at(-1) ?? path))?.description ?? '',
    changedAt: times.length === members.length ? times.toSorted().at(-1) : undefined,
  };
}

export function servicesIn(list: Listed | undefined, view = FIRST_PAGE): Services {
  const { search, pages } = view;
  const { items = [], hasMore = false } = list ?? {};
  const byRow = new Map<string, readonly ListedNamespace[]>();
  for (const item of items) {
    const path = rowPathOf(item.namespace, search);
    byRow.set(path, [...(byRow.get(path) ?? []), item]);
  }
  const all = [...byRow.keys()].toSorted(byRelevance(search));
  // The list may end among the environments of its last service.
  const paths = (hasMore && all.length > 1 ? all.slice(0, -1) : all).slice(0, pages * SERVICES_PER_PAGE);
  const last = items.at(-1)?.namespace ?? '';
  const compare = orderOf(selectionOf(view));
  const isComplete = (path: string): boolean => !hasMore || (!isWithin(last, path) && compare(`${path}/`, last) < 0);
  const complete = paths.filter(isComplete).map((path) => rowAt(path, byRow.get(path) ?? [], search));
  return { paths, complete, hasMore: hasMore || paths.length < all.length };
}

/** Query for namespaces with the times of their last changes, of which it follows those that `isShown`. */
function datedQuery(
  api: ConsoleApi,
  selection: Selection,
  isShown: (namespace: string, list: Listed | undefined) => boolean,
): ReturnType<typeof namespacesQuery> {
  return {
    ...namespacesQuery(api, { ...selection, isDated: true }),
    meta: dependsOn<Answer<Listed>>(({ action, namespace }, list) =>
      action.startsWith('namespace.')
        ? concernsList(selection, list?.data, namespace)
        : action.startsWith('config.') && isShown(namespace, list?.data),
    ),
  };
}

/** Query for the namespaces of the first services in a folder. */
export function servicesQuery(api: ConsoleApi, folder: string, view = FIRST_PAGE): ReturnType<typeof namespacesQuery> {
  const selection = { prefix: folder && `${folder}/`, ...selectionOf(view) };
  // One event can have thousands of changes.
  const shown = new WeakMap<Listed, ReadonlySet<string>>();
  return datedQuery(api, selection, (namespace, list) => {
    if (list === undefined) return false;
    const names = shown.get(list) ?? new Set(servicesIn(list, view).complete.flatMap(({ namespaces }) => namespaces));
    shown.set(list, names);
    return names.has(namespace);
  });
}

/** Query for the namespaces of one service. */
export function serviceQuery(api: ConsoleApi, path: string): ReturnType<typeof namespacesQuery> {
  return datedQuery(api, selectionAt(path), (namespace) => namespace === path || serviceOf(namespace) === path);
}
