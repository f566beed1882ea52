/** Describes what a program or a set of files really uses, for the last known good state and the list of readers. */
import { READER_KEYS_MAX } from '../../../../../lib/contract/client-status.ts';
import type { UsageReport } from '../../../../../lib/client/view/reporter.ts';
import { completeUpTo } from '../../../../../lib/client/view/merge.ts';
import type { Snapshot } from '../../../../../lib/client/view/state.ts';

export interface Usage {
  /** One snapshot for each `-n`. */
  readonly settings: readonly Snapshot[];
  /** Patterns of the keys that are used. */
  readonly keys: readonly string[];
  /** Keys whose values are still those of older snapshots. */
  readonly pinned?: { readonly settings: readonly Snapshot[]; readonly keys: readonly string[] } | undefined;
}

export function reportedKeys(keys: readonly string[]): string[] {
  return keys.length > READER_KEYS_MAX || keys.includes('*') ? ['*'] : [...keys];
}

/** Returns the state of one namespace as it is in use, and the report of it. */
export function usedStateAndReport(snapshot: Snapshot, { keys, pinned }: Usage): readonly [Snapshot, UsageReport] {
  const report = { version: snapshot.token ?? '0:0', keys: reportedKeys(keys) };
  const pinnedSnapshot = pinned?.settings.find(({ namespace }) => namespace === snapshot.namespace);
  if (pinned === undefined || pinned.keys.length === 0 || pinnedSnapshot === undefined || pinnedSnapshot === snapshot)
    return [snapshot, report];
  const entries = new Map(snapshot.entries);
  for (const key of pinned.keys) {
    const entry = pinnedSnapshot.entries.get(key);
    if (entry === undefined) entries.delete(key);
    else entries.set(key, entry);
  }
  return [
    { ...pinnedSnapshot, entries, fromCache: false, rollout: snapshot.rollout, layers: snapshot.layers },
    { ...report, pinned: { version: completeUpTo(pinnedSnapshot) ?? '0:0', keys: reportedKeys(pinned.keys) } },
  ];
}
