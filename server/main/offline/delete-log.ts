/** Deletes from a store the logs that a cluster has left behind. */
import { EXPIRY_MS } from '../../external-log/neighbours.ts';
import { isUnfinished } from '../../external-log/succession.ts';
import { type StoreSettings, withStore } from '../open-store.ts';

export type Deletion =
  | { readonly kind: 'deleted' }
  /** There is only the current log, or none at all. */
  | { readonly kind: 'nothing'; readonly hasCurrent: boolean }
  /** The replaced logs may be the only ones that have the data. */
  | { readonly kind: 'unfinished' }
  | { readonly kind: 'in-use'; readonly nodes: readonly string[] };

/** Deletes the data of the replaced logs with this name. With `includesCurrent` the current log goes too, unless nodes use it. */
export function deleteLogs(settings: StoreSettings, includesCurrent: boolean): Promise<Deletion> {
  return withStore(settings, async (store) => {
    const current = await store.identity();
    if (current !== null && includesCurrent) {
      const nodes = (await store.nodes()).filter(({ ageMs }) => ageMs < EXPIRY_MS).map(({ name }) => name);
      if (nodes.length > 0) return { kind: 'in-use', nodes };
      if (!(await store.deleteAll())) throw new Error('another command has changed the log with this name meanwhile');
      return { kind: 'deleted' };
    }
    if (current?.replaced !== undefined && (await isUnfinished(store, current))) return { kind: 'unfinished' };
    return (await store.deleteReplaced()) ? { kind: 'deleted' } : { kind: 'nothing', hasCurrent: current !== null };
  });
}
