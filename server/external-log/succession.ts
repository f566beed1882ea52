/** How the logs that have had one name in a store relate to each other, and to the state of a node. */
import type { LogPosition } from '../../lib/contract/model.ts';
import { encodeRecord } from './record.ts';
import { type ExternalLog, LogAbsentError, type LogIdentity, type LogRecord, StoreUnreachableError } from './types.ts';

/** A log, or a state that belongs to it. */
type History = Pick<LogIdentity, 'clusterId' | 'lineages'>;

/** Text that a log and the states of its nodes have in common, and that no other log has. */
export function historyId({ clusterId, lineages }: History): string {
  return `${clusterId}.${lineages.at(-1)?.id ?? ''}`;
}

/** The identity that a log gets when it takes the place of `previous`. */
export function succeeding(identity: LogIdentity, previous: LogIdentity): LogIdentity {
  return { ...identity, replaced: [...(previous.replaced ?? []), historyId(previous)] };
}

export function hasReplaced(current: LogIdentity | null, earlier: History): boolean {
  return current?.replaced?.includes(historyId(earlier)) === true;
}

/** Whether a log begins with the state of an earlier lineage, which its nodes can only get from a snapshot. */
export function beginsWithSnapshot({ lineages }: History): boolean {
  return lineages.length > 1;
}

/** Whether a log still lacks the snapshot that it begins with. No node can have used it. */
export async function isUnfinished(store: Pick<ExternalLog, 'snapshots'>, identity: LogIdentity): Promise<boolean> {
  return beginsWithSnapshot(identity) && (await store.snapshots()).length === 0;
}

/** The first record of a log: one empty entry at `anchor`. */
export function anchorRecord(anchor: LogPosition): LogRecord {
  return encodeRecord({ term: 0, index: anchor.index - 1 }, anchor.term, '', [new Uint8Array(0)]);
}

/** The log has ended for good, because another one has taken its name. */
export class LogReplacedError extends LogAbsentError {
  constructor() {
    super(
      'its log was replaced with "confman log create --replace"',
      'Stop the node, move its data directory away, and start it again: it then joins the new log. To keep its old data, first take a backup from it with "--consistency eventual".',
    );
  }
}

/** Why the store has no end of the log `followed`, if the name now belongs to `current`. */
export function endedLogError(name: string, followed: LogIdentity, current: LogIdentity | null): StoreUnreachableError {
  if (hasReplaced(current, followed)) return new LogReplacedError();
  return new StoreUnreachableError(`the log of ${name} no longer exists, or the address leads to a server that lacks it`);
}
