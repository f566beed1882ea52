import { byPath } from '../../../lib/contract/name-order.ts';
import { serviceOf } from '../../../lib/contract/stages.ts';
import type { Listed, Selection } from '../../shell/queries/namespace-lists.ts';

const SERVICES_PER_PAGE = 12;
const NAMESPACES_PER_PAGE = 80;

/** The namespaces of the first services in a folder. */
export function servicesSelection(folder: string, search = '', pages = 1): Selection {
  return { prefix: folder && `${folder}/`, search, count: pages * NAMESPACES_PER_PAGE };
}

/** Returns the services of a list. A top-level namespace counts as one. */
export function servicesIn(list: Listed | undefined, pages = 1): { readonly services: readonly string[]; readonly hasMore: boolean } {
  const { items = [], hasMore = false } = list ?? {};
  const all = [...new Set(items.map(({ namespace }) => serviceOf(namespace) || namespace))].toSorted(byPath);
  // The list may end among the environments of its last service.
  const services = (hasMore && all.length > 1 ? all.slice(0, -1) : all).slice(0, pages * SERVICES_PER_PAGE);
  return { services, hasMore: hasMore || services.length < all.length };
}
