/** Deletes from a store the logs that a cluster has left behind. */
import { EXPIRY_MS } from '../../external-log/neighbours.ts';
import { isUnfinished } from '../../external-log/succession.ts';
import { type ManagedLog, StoreUnreachableError } from '../../external-log/types.ts';
import { type StoreSettings, withStore } from '../open-store.ts';

export type Deletion =
  | { readonly kind: 'deleted' }
  /** There is only the current log, or none at all. */
  | { readonly kind: 'nothing'; readonly hasCurrent: boolean }
  /** The replaced logs may be the only ones that have the data. */
  | { readonly kind: 'unfinished' }
  /** The store refuses writes, so nodes cannot announce themselves there. */
  | { readonly kind: 'maybe-in-use'; readonly refusal: string }
  | { readonly kind: 'in-use'; readonly nodes: readonly string[] };

/** Deletes the data of the replaced logs with this name. With `includesCurrent` the current log goes too, unless nodes use it. */
export function deleteLogs(settings: StoreSettings, includesCurrent: boolean): Promise<Deletion> {
  return withStore(settings, async (store) => {
    const current = await store.identity();
    if (current !== null && includesCurrent) {
      const nodes = (await store.nodes()).filter(({ ageMs }) => ageMs < EXPIRY_MS).map(({ name }) => name);
      if (nodes.length > 0) return { kind: 'in-use', nodes };
      const refusal = await refusalOf(store);
      if (refusal !== null) return { kind: 'maybe-in-use', refusal };
      if (!(await store.deleteAll())) throw new Error('another command has changed the log with this name meanwhile');
      return { kind: 'deleted' };
    }
    if (current?.replaced !== undefined && (await isUnfinished(store, current))) return { kind: 'unfinished' };
    return (await store.deleteReplaced()) ? { kind: 'deleted' } : { kind: 'nothing', hasCurrent: current !== null };
  });
}

/** Tries a write that no node reads: a part of no snapshot. A full etcd refuses it, but still allows deletions. */
async function refusalOf(store: ManagedLog): Promise<string | null> {
  try {
    await store.putPart('probe', 1, new Uint8Array(1));
    return null;
  } catch (error) {
    if (error instanceof StoreUnreachableError) return error.message;
    throw error;
  }
}
