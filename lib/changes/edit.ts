/** The model of a change: a list of edits, each bound to the version that the user saw. */
import type { RequestName } from '../client/resources/change-requests.ts';
import type { Entry, EntryType, Revision } from '../contract/model.ts';
import { inBatches } from './batches.ts';
import { operationOf } from './operation.ts';
import { byStage } from './stages.ts';
import { type Withheld, haveSameSource, withheldOf } from '../contract/restricted.ts';

export interface Content extends Withheld {
  readonly value: string;
  readonly type: EntryType;
  /** The value was purged. Such content is only shown, and never written. */
  readonly purged?: boolean | undefined;
}

export interface StoredContent extends Content {
  readonly version: string;
}

export interface Edit {
  readonly namespace: string;
  readonly key: string;
  /** null if the key must not exist. */
  readonly before: StoredContent | null;
  /** null deletes the key. */
  readonly after: Content | null;
  /** New description of the key; by default it keeps its own. */
  readonly description?: string | undefined;
  /** Masks the values even if the policy of `namespace` would not, because their source does. */
  readonly secret?: boolean | undefined;
  /** Warning that the review shows beside the edit. */
  readonly warning?: string | undefined;
  /** Revision that `after` comes from. The audit log then records a restore. */
  readonly restores?: number | undefined;
}

/** Edits of one namespace that are saved atomically. */
export interface EditBatch {
  readonly namespace: string;
  readonly edits: readonly Edit[];
}

export interface SavedBatch extends EditBatch {
  readonly version: string;
  /** New revision of the first edit's key. */
  readonly revision: number;
  /** Whether an earlier attempt had already saved it. */
  readonly replayed: boolean;
  /** The change request that was opened instead of a write. */
  readonly request?: RequestName | undefined;
}

/** Identifies a key across namespaces, whose names have no spaces. */
export function editId({ namespace, key }: Pick<Edit, 'namespace' | 'key'>): string {
  return `${namespace} ${key}`;
}

export function storedOf(entry: Entry | Revision): StoredContent {
  return { value: entry.value ?? '', type: entry.type, version: entry.version, ...withheldOf(entry) };
}

export function changesNothing({ before, after }: Pick<Edit, 'before' | 'after'>): boolean {
  if (before?.purged === true || after?.purged === true) return false;
  if (before?.restricted === true || after?.restricted === true) return haveSameSource(before ?? {}, after ?? {});
  return before?.value === after?.value && before?.type === after?.type;
}

/**
 * Groups edits by namespace, production last, so that a failure stops before production changes.
 *
 * @param last namespace that comes after all others, such as the source of a rename
 */
export function byNamespace(edits: readonly Edit[], last?: string): readonly EditBatch[] {
  return [...new Set(edits.map(({ namespace }) => namespace))]
    .toSorted((a, b) => Number(a === last) - Number(b === last) || byStage(a, b))
    .map((namespace) => ({ namespace, edits: edits.filter((edit) => edit.namespace === namespace) }));
}

/** Splits edits into one batch per namespace, or more where the API's limits require it. */
export function batchesOf(all: readonly Edit[], last?: string): readonly EditBatch[] {
  return byNamespace(all, last).flatMap(({ namespace, edits }) => {
    let end = 0;
    // Only sizes matter here, so a value that is not revealed yet counts as its placeholder.
    const sized = edits.map(({ after, ...edit }) => operationOf({ ...edit, after: after && { value: after.value, type: after.type } }));
    return inBatches(sized).map(({ length }) => {
      end += length;
      return { namespace, edits: edits.slice(end - length, end) };
    });
  });
}

/** Returns the edits that undo saved batches. They conflict with any later change of the same keys. */
export function undoEdits(saved: readonly SavedBatch[]): readonly Edit[] {
  return saved.flatMap(({ version, edits }) =>
    edits
      .filter((edit) => !changesNothing(edit))
      .map(({ namespace, key, before, after, secret }) => ({
        namespace,
        key,
        secret,
        before: after && { ...after, version },
        after: before,
      })),
  );
}
