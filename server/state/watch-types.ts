/** Changes as watches see them, as plain data. */
import type { EntryType, LogPosition } from '../../lib/contract/model.ts';

/** One change of a command. `rollback` changes no entry: it ends the rollout of the namespace. */
export interface WatchChange {
  readonly op: 'put' | 'delete' | 'delete-namespace' | 'rollback';
  readonly namespace: string;
  readonly key: string | null;
  readonly type: EntryType | null;
  readonly value?: string | null | undefined;
  /** Whether the value is left out because it is restricted. */
  readonly restricted?: boolean | undefined;
  readonly revision: number | null;
  readonly previousRevision: number | null;
  /** For the deletion of a namespace, the number of its entries. */
  readonly count?: number | undefined;
}

/** All changes of one applied command. */
export interface WatchCommand {
  readonly position: LogPosition;
  readonly changes: readonly WatchChange[];
  readonly actor: string;
  readonly message: string;
  readonly hlc: string;
  /** Number of the change request whose rollout it publishes, unless that is an emergency. */
  readonly publishes?: string;
}
