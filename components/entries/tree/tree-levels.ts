/** A large tree is read by folder. The first and last namespace in a closed folder are enough to draw its row. */
import { isWithin } from '../../../lib/contract/hierarchy.ts';
import { depthOf } from '../../../lib/contract/name-order.ts';
import { isNamespace } from '../../../lib/contract/names.ts';
import type { Listed, Selection } from '../../shell/queries/namespace-lists.ts';

/** Names in the first page of a folder. A row takes up to two. */
export const LEVEL_NAMES = 80;

export function levelSelection(path: string, count = LEVEL_NAMES): Selection {
  return { ...(path === '' ? {} : { within: path }), depth: depthOf(path) + 1, outline: true, count };
}

/** Returns the top level, the folders above a path, and the path. */
export function levelsTo(path: string | null): readonly string[] {
  const segments = path !== null && isNamespace(path) ? path.split('/') : [];
  return ['', ...segments.map((_, at) => segments.slice(0, at + 1).join('/'))];
}

/** Returns the names of a level without its last row, if the page may have ended in the middle of that. */
export function levelNames(path: string, { items, hasMore }: Listed): readonly string[] {
  const names = items.map(({ namespace }) => namespace);
  const last = (names.at(-1) ?? '').split('/', depthOf(path) + 1).join('/');
  return hasMore ? names.filter((name) => !isWithin(name, last)) : names;
}
