/** Tracks the writes that a program has skipped, so that a hold on them also stops later values that contain them. Pure. */
import { CONTAINS_MAX, SWITCH_KEYS_MAX } from '../contract/restarts.ts';
import type { NamespaceSwitch } from '../contract/schemas/restarts.ts';
import { type Switch, changedKeys, digestOf, publishedOf } from './switch.ts';
import type { Snapshot } from './view/state.ts';

/** Published values that a program has been offered and does not run yet. */
export interface PendingWrite {
  readonly digest: string;
  /** How they differ from what it runs. `value` is undefined for a deletion. */
  readonly changes: readonly { readonly namespace: string; readonly key: string; readonly value: string | undefined }[];
}

export function contains(snapshots: readonly Snapshot[], { changes }: Pick<PendingWrite, 'changes'>): boolean {
  const entriesOf = new Map(snapshots.map(({ namespace, entries }) => [namespace, entries]));
  return changes.every(({ namespace, key, value }) => entriesOf.get(namespace)?.get(key)?.value === value);
}

/**
 * Adds the published values of a switch, and drops those that were run or written over. The oldest are the likeliest to be held.
 *
 * @param failedDigest the digest of values that have been run, but have failed
 */
export function pendingWrites(before: readonly PendingWrite[], { from, to, uses }: Switch, failedDigest?: string): readonly PendingWrite[] {
  const published = to.map(publishedOf);
  const changes = published.flatMap((after) => {
    const { namespace, entries } = after;
    const running = publishedOf(from.find((one) => one.namespace === namespace) ?? after);
    return changedKeys(running, after, uses).map((key) => ({ namespace, key, value: entries.get(key)?.value }));
  });
  const digest = digestOf({ to: published, uses });
  const hasCandidate = from.some(({ rollout }) => rollout !== undefined);
  const remaining = before.filter(
    (one) => contains(published, one) && (hasCandidate || one.digest === failedDigest || !contains(from, one)),
  );
  return changes.length === 0 || remaining.some((one) => one.digest === digest)
    ? remaining
    : [...remaining.slice(0, CONTAINS_MAX - 1), { digest, changes }];
}

/** The pending writes of a program whose switch has been held back. */
export function afterHold(before: readonly PendingWrite[], change: Switch): readonly PendingWrite[] {
  const { from, to, uses } = change;
  // Held values that a candidate overrides are pending too, even if the program has run them before.
  const pending = from.some(({ rollout }) => rollout !== undefined)
    ? pendingWrites(before, { ...change, from: from.map((one) => ({ ...one, rollout: undefined })) })
    : before;
  // The digest of the hold may include a candidate. It stands for those published values that the program does not run yet.
  const [digest, published] = [digestOf(change), digestOf({ to: to.map(publishedOf), uses })];
  const changes = (pending.find((one) => one.digest === published)?.changes ?? []).filter(
    (one) => contains(to, { changes: [one] }) && !contains(from, { changes: [one] }),
  );
  if (changes.length === 0) return pending;
  return [...pending.filter((one) => one.digest !== digest).slice(0, CONTAINS_MAX - 1), { digest, changes }];
}

/**
 * Adds the keys of pending writes that a candidate has overridden. The return from it tries them for the first time.
 *
 * @param forcedDigest the digest of a failed write to which the program returns without waiting. As a trial, one passed check would end its hold
 */
export function withUncoveredKeys(
  parts: readonly NamespaceSwitch[],
  pending: readonly PendingWrite[],
  { from, to }: Switch,
  forcedDigest?: string,
): readonly NamespaceSwitch[] {
  const contained = pending.filter((one) => contains(to, one));
  const failedKeys = new Set(
    contained.find(({ digest }) => digest === forcedDigest)?.changes.map(({ namespace, key }) => `${namespace} ${key}`),
  );
  const uncovered = contained
    .filter((one) => !contains(from, one) && one.changes.some(({ namespace, key }) => !failedKeys.has(`${namespace} ${key}`)))
    .flatMap(({ changes }) => changes);
  if (uncovered.length === 0 || parts.every(({ leaves }) => leaves === undefined)) return parts;
  const uncoveredKeys = [...new Set(uncovered.map(({ key }) => key))];
  const keys = uncoveredKeys.length > SWITCH_KEYS_MAX ? [] : uncoveredKeys;
  // The hold of an inherited write may be in its source alone.
  const sources = new Set(to.flatMap(({ entries }) => uncoveredKeys.flatMap((key) => entries.get(key)?.namespace ?? [])));
  for (const { namespace } of parts) sources.delete(namespace);
  return [
    ...parts.map((part) => (part.leaves === undefined ? part : { keys, ...part })),
    ...[...sources].map((namespace) => ({ namespace, keys })),
  ];
}
