/** Changes as watches see them, as plain data. */
import type { LogPosition } from '../../lib/contract/model.ts';
import type { WatchChange as ApiWatchChange } from '../../lib/contract/schemas/audit.ts';

/** One change of a command. `rollback` changes no entry: it ends the rollout of the namespace. */
export interface WatchChange extends Readonly<Omit<ApiWatchChange, 'op'>> {
  readonly op: 'put' | 'delete' | 'delete-namespace' | 'rollback';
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
