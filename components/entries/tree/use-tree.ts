'use client';

import { useQueries, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { isWithin } from '../../../lib/contract/hierarchy.ts';
import { serviceOf } from '../../../lib/contract/stages.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { useRecordVisit } from '../../shell/navigation/recent-services.ts';
import { type Listed, namespacesQuery } from '../../shell/queries/namespace-lists.ts';
import { useMatchingNamespaces } from '../../shell/queries/use-namespace-names.ts';
import { LEVEL_NAMES, levelNames, levelSelection, levelsTo } from './tree-levels.ts';
import { type Gap, type TreeRow, treeRows } from './tree-rows.ts';

interface Tree {
  readonly rows: readonly TreeRow[];
  readonly toggle: (path: string, open: boolean) => void;
  /** Doubles the rows of a folder, or the matches of the filter. */
  readonly showMore: (path: string) => void;
}

function gapState(isError: boolean, isPending: boolean, hasMore: boolean): Gap['state'] | null {
  return isError ? 'failed' : isPending ? 'loading' : hasMore ? 'more' : null;
}

/** Returns the service that a page is about; null for a folder of services, or an unknown path. */
function serviceAt(path: string | null, names: readonly string[]): string | null {
  if (path !== null && names.includes(path)) return serviceOf(path) || path;
  return names.some((name) => serviceOf(name) === path) ? path : null;
}

/**
 * A small tree starts open. A large one is open only on the way to the selected path, and loads each folder when it opens.
 *
 * @param first the response for `FIRST_NAMESPACES`
 */
export function useTree(first: Listed, selected: string | null, filter: string): Tree {
  const [{ api }, cache] = [useConsole(), useQueryClient()];
  const isLarge = first.hasMore;
  const [toggled, setToggled] = useState<ReadonlyMap<string, boolean>>(new Map());
  const [counts, setCounts] = useState<ReadonlyMap<string, number>>(new Map());
  const [matchCount, setMatchCount] = useState({ filter, count: LEVEL_NAMES });
  const [revealed, setRevealed] = useState(selected);
  const toSelected = levelsTo(selected);
  if (revealed !== selected) {
    setRevealed(selected);
    setToggled(new Map([...toggled].filter(([path, open]) => open || !toSelected.includes(path))));
  }

  const countOf = (path: string): number => counts.get(path) ?? LEVEL_NAMES;
  const paths = isLarge ? [...new Set([...toSelected, ...[...toggled].flatMap(([path, open]) => (open ? levelsTo(path) : []))])] : [];
  const results = useQueries({ queries: paths.map((path) => namespacesQuery(api, levelSelection(path, countOf(path)))) });
  const levels = new Map<string, Gap | null>();
  const loaded = results.flatMap(({ data, isError, isPending }, at) => {
    const path = paths[at] ?? '';
    const list = (data ?? cache.getQueryData(namespacesQuery(api, levelSelection(path, countOf(path) / 2)).queryKey))?.data;
    const names = list === undefined ? [] : levelNames(path, list);
    const state = gapState(isError && data === undefined, isPending, list?.hasMore === true);
    levels.set(path, state && { state, after: names.at(-1) ?? null });
    return names;
  });
  const names = isLarge ? loaded : first.items.map(({ namespace }) => namespace);
  useRecordVisit(serviceAt(selected, names));

  const count = matchCount.filter === filter ? matchCount.count : LEVEL_NAMES;
  const matches = useMatchingNamespaces(filter, count);
  const toggle = (path: string, open: boolean): void => {
    const kept = [...toggled].filter(([other]) => open || !isLarge || !isWithin(other, path));
    setToggled(new Map([...kept, ...levelsTo(path).map((above) => [above, true] as const), [path, open]]));
  };
  if (filter.trim() === '')
    return {
      rows: treeRows(names, (path) => toggled.get(path) ?? (!isLarge || levels.has(path)), levels),
      toggle,
      showMore: (path) => setCounts(new Map([...counts, [path, countOf(path) * 2]])),
    };
  const state = gapState(matches.isError, matches.isPending, matches.hasMore);
  const matching = matches.items.map(({ namespace }) => namespace);
  return {
    rows: treeRows(matching, () => true, new Map([['', state && { state }]]), matches.rankOf),
    toggle,
    showMore: () => setMatchCount({ filter, count: count * 2 }),
  };
}
