/** Rows in the answers to queries. They are part of the contract in `types.ts`. */
import type { ApiKey, EntryType, LogPosition } from '../../../lib/contract/model.ts';
import type { EntryState } from '../types.ts';

export interface EntryRow extends EntryState {
  readonly namespace: string;
  /** Value of the entry. Absent if the query said `values: false`. */
  readonly value?: string | undefined;
  /** Whether the value is left out because it is restricted. */
  readonly restricted?: boolean | undefined;
  /** Current description of the key, also in reads of an earlier state. Absent if it has none. */
  readonly description?: string | undefined;
}

export interface RevisionRow {
  readonly namespace: string;
  readonly key: string;
  readonly revision: number;
  readonly value: string | null;
  /** Whether the value is left out because it is restricted. */
  readonly restricted?: boolean | undefined;
  readonly type: EntryType;
  readonly position: LogPosition;
  /** Group in whose log `position` is, as in `EntryState`. */
  readonly group?: string | undefined;
  readonly author: string;
  readonly message: string;
  readonly timeMs: number;
  readonly deleted: boolean;
  readonly purged?: boolean | undefined;
}

export interface NamespaceRow {
  readonly namespace: string;
  readonly description: string;
  readonly owner: string;
  readonly createdAtMs: number;
  readonly updatedAtMs: number;
  readonly position: LogPosition;
  /** Group in whose log `position` is, as in `EntryState`. */
  readonly group?: string | undefined;
  readonly entries: number;
  /** Time of the last change of an entry; null if unknown. */
  readonly changedMs: number | null;
}

export interface ApiKeyRow extends ApiKey {
  readonly secretHash: string;
  /** Id of the person that the key acts as (`PersonRow.id`); null if it stands for itself. */
  readonly person: string | null;
}
