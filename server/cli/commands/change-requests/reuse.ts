/**
 * Decides whether an open request of an earlier `apply` may stand for a batch of this run. It has to be at the same place in its series,
 * and wait for the same requests as a new one would. The server then compares the changes.
 */
import { hasChangesOf } from '../../../../lib/contract/change-requests.ts';
import type { ChangeRequest, RequestSummary } from '../../../../lib/contract/schemas/change-requests.ts';

export type KeptRequest = Pick<ChangeRequest, 'number' | 'iteration' | 'changedIn'>;

/** What a run is about to propose in one namespace. */
export interface Series<Batch> {
  readonly batches: readonly Batch[];
  /** The namespaces that have to be written first, each with its last request if all of its requests are kept. */
  readonly dependencies: ReadonlyMap<string, KeptRequest | undefined>;
}

/** @param kept the requests that stand for the first batches @returns the next batch; undefined if the request cannot stand for it */
export function batchToReuse<Batch>(
  request: RequestSummary,
  kept: readonly KeptRequest[],
  { batches, dependencies }: Series<Batch>,
): Batch | undefined {
  const { part } = request;
  const partsAfter = part === undefined ? 0 : part.count - part.index;
  if (partsAfter !== batches.length - kept.length - 1) return undefined;
  const previous = kept.at(-1);
  const isInPlace = previous === undefined ? mayBeFirst(request, dependencies) : part?.follows === previous.number;
  return isInPlace ? batches[kept.length] : undefined;
}

/** The first request waits for no earlier part, and for exactly the kept requests of the other namespaces. */
function mayBeFirst({ part, waitsFor = [] }: RequestSummary, dependencies: Series<unknown>['dependencies']): boolean {
  if ((part?.waitsFor ?? null) !== null || waitsFor.length !== dependencies.size) return false;
  return waitsFor.every(({ namespace, number, iteration }) => {
    const kept = dependencies.get(namespace);
    return kept?.number === number && hasChangesOf(kept, iteration);
  });
}
