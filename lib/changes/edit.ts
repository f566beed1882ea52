/** The model of a change: a list of edits, each bound to the version that the user saw. */
import type { RequestName } from '../client/resources/change-requests.ts';
import type { Entry, EntryType, Revision } from '../contract/model.ts';
import { type Withheld, haveSameSource, withheldOf } from '../contract/restricted.ts';
import type { ParsedEntry } from '../values/entry.ts';

export interface Content extends Withheld, Pick<ParsedEntry, 'expands' | 'usesDefault' | 'isSecret' | 'secretIn' | 'isCommented'> {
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
  /** Condition of a deletion that the plan of an undo has set. */
  readonly keepResolvedAt?: string | undefined;
  /** Marks an edit of an undo's plan: the revision that it restores, 0 for none. */
  readonly revertsTo?: number | undefined;
  /** Set by the plan of an undo if the undone change is recent. */
  readonly skipsBake?: true | undefined;
  /** Has the server refuse the write unless the key is restricted by then. */
  readonly ifRestricted?: boolean | undefined;
  /** Masks the values even if the policy of `namespace` would not, because their source does. */
  readonly secret?: boolean | undefined;
  /** The restricted entry that `after` is copied from. */
  readonly restrictedOrigin?: Pick<Entry, 'namespace' | 'key'> | undefined;
  /** Whether `after` is an earlier value that was restricted until it was replaced. */
  readonly wasRestricted?: boolean | undefined;
  /** What joins the parts of the key, if it comes from a flattened document. */
  readonly separator?: string | null | undefined;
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
  /** Whether that request was published in an emergency. */
  readonly isEmergency?: boolean | undefined;
  /** Whether it was published at once, because it needed no rollout. */
  readonly skippedRollout?: boolean | undefined;
}

/** Identifies a key across namespaces, whose names have no spaces. */
export function editId({ namespace, key }: Pick<Edit, 'namespace' | 'key'>): string {
  return `${namespace} ${key}`;
}

export function storedContentOf(entry: Entry | Revision): StoredContent {
  return { value: entry.value ?? '', type: entry.type, version: entry.version, ...withheldOf(entry) };
}

export function changesNothing({ before, after }: Pick<Edit, 'before' | 'after'>): boolean {
  if (before?.purged === true || after?.purged === true) return false;
  if (before?.restricted === true || after?.restricted === true) return haveSameSource(before ?? {}, after ?? {});
  return before?.value === after?.value && before?.type === after?.type;
}

/** Whether a batch is a change request that is not published yet. */
export function isProposed({ request, isEmergency, skippedRollout }: SavedBatch): boolean {
  return request !== undefined && isEmergency !== true && skippedRollout !== true;
}
