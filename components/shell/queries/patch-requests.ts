import type { InfiniteData } from '@tanstack/react-query';
import type { Answer } from '../../../lib/client/types.ts';
import type { RequestList, RequestSummary } from '../../../lib/contract/schemas/change-requests.ts';
import { type LiveChange, isWithin } from './depends-on.ts';
import { reachesVersion } from './newest.ts';

export type RequestPages = InfiniteData<Answer<RequestList>>;

function newestFirst(a: RequestSummary, b: RequestSummary): number {
  const byName = Number(a.namespace < b.namespace) - Number(a.namespace > b.namespace);
  return Date.parse(b.createdAt) - Date.parse(a.createdAt) || byName || b.number - a.number;
}

/** Applies the summaries of an event to a list of unfinished requests. @returns null if the list has to be read again */
export function withSummaries(
  list: RequestPages,
  { summaries }: LiveChange,
  isListed: (request: RequestSummary) => boolean,
): RequestPages | null {
  if (summaries === undefined || summaries.items === null) return null;
  const { paths, items, versions } = summaries;
  if (versions.every((version) => reachesVersion(list, version))) return list;
  const isReplaced = ({ namespace, number }: RequestSummary): boolean =>
    paths.some((path) => isWithin(namespace, path)) || items.some((one) => one.namespace === namespace && one.number === number);
  let remaining = items.filter(isListed);
  const pages = list.pages.map((page) => {
    const last = page.data.items.at(-1);
    const added = remaining.filter((one) => page.data.nextCursor === null || (last !== undefined && newestFirst(one, last) <= 0));
    remaining = remaining.filter((one) => !added.includes(one));
    return {
      ...page,
      data: { ...page.data, items: [...page.data.items.filter((one) => !isReplaced(one)), ...added].toSorted(newestFirst) },
    };
  });
  // A request after the last loaded one may still precede the cursor, and an empty first page would look like an empty list.
  const first = pages[0]?.data;
  return remaining.length > 0 || (first?.items.length === 0 && first.nextCursor !== null) ? null : { ...list, pages };
}
