/** Restricts new keys before their values are written, and keeps a restricted value from being stored without its restriction. */
import { fitsInBatch } from '../../../lib/changes/batches.ts';
import { operationOf } from '../../../lib/changes/operation.ts';
import { type Edit, editId } from '../../../lib/changes/edit.ts';
import { type ConfmanError, isConfmanError } from '../../../lib/client/errors.ts';
import { UNKNOWN_OUTCOME } from '../../../lib/contract/problem-types.ts';
import { type PolicyOf, isRestrictedKey } from '../../../lib/contract/policy.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { updatePolicy } from '../../policies/policy-writes.ts';
import type { ConsoleApi } from '../../shell/queries/console-api.ts';
import { currentEntries } from '../queries/change.ts';
import { latestPolicies } from '../../policies/queries.ts';

export type EntryName = Pick<Edit, 'namespace' | 'key'>;

/** A key that is restricted by the policy of `path`. */
export interface KeyMark extends EntryName {
  readonly path: string;
}

/** Whether a key, used as a pattern, has no wildcard or negation. */
function isLiteralKey(key: string): boolean {
  return !/^!|\*/.test(key);
}

export function isRestrictedEntry({ namespace, key }: EntryName, policyOf: PolicyOf): boolean {
  return isRestrictedKey({ origin: { namespace, policyOf } }, key);
}

/**
 * Sets `ifRestricted` on the edits of keys that are or become restricted. The review shows that, and the write requires it. Every viewer can
 * read a description, so no comment of a file describes such a key.
 */
export function withRestrictions(edits: readonly Edit[], marks: readonly KeyMark[], policyOf: PolicyOf): readonly Edit[] {
  const ids = new Set(marks.map(editId));
  return edits.map((edit) =>
    ids.has(editId(edit)) || edit.before?.restricted === true || isRestrictedEntry(edit, policyOf)
      ? { ...edit, ifRestricted: true, description: edit.after?.isCommented === true ? undefined : edit.description }
      : edit,
  );
}

/** Throws if a pattern for one of these new keys would also cover other entries, whose readers could lose access. */
export async function requireNewKeys(api: ConsoleApi, names: readonly EntryName[]): Promise<void> {
  const wildcard = names.find(({ key }) => !isLiteralKey(key));
  if (wildcard) throw new Error(`No pattern matches only ${wildcard.key}. Choose a key without * or a leading !.`);
  const existing = (await currentEntries(api, names)).find((entry) => entry !== null);
  if (existing) throw new Error(`${existing.key} already exists in ${existing.namespace}. Set its visibility in the menu of its row.`);
}

/** Adds the patterns for keys to policies, with one write for each. */
export async function markKeys(api: ConsoleApi, marks: readonly KeyMark[]): Promise<void> {
  for (const [path, group] of groupBy(marks, (mark) => mark.path))
    await updatePolicy(api, path, (policy) => ({
      ...policy,
      restricted: [...new Set([...(policy.restricted ?? []), ...group.map(({ key }) => key)])],
    }));
}

/** Whether an edit's `ifRestricted` cannot be sent: the routes for a restore and for a very large value lack it. */
export function lacksPrecondition(edit: Edit): boolean {
  if (edit.ifRestricted !== true || edit.after === null) return false;
  return edit.restores !== undefined || !fitsInBatch(operationOf(edit));
}

/** Checks the latest policies in place of `ifRestricted`. This is not atomic with the write. */
async function requireRestricted(api: ConsoleApi, names: readonly EntryName[]): Promise<void> {
  if (names.length === 0) return;
  const policies = await latestPolicies(
    api,
    names.map(({ namespace }) => namespace),
  );
  const exposed = names.find((name) => !isRestrictedEntry(name, (path) => policies.get(path)));
  if (exposed) throw new Error(`${exposed.key} is not restricted in ${exposed.namespace}. Restrict it in Settings first.`);
}

type RestrictionGuard = <T>(api: ConsoleApi, names: readonly EntryName[], save: () => Promise<T>) => Promise<T>;

/** Returns a function that makes an attempt to save, first or repeated, only if the keys are still restricted. */
export function createRestrictionGuard(): RestrictionGuard {
  let unknownOutcome: ConfmanError | null = null;
  return async (api, names, save) => {
    await requireRestricted(api, names).catch((error: unknown) => {
      if (unknownOutcome === null || !(error instanceof Error)) throw error;
      // A failed check says nothing about an earlier attempt.
      if (isConfmanError(error)) throw unknownOutcome;
      throw new Error(`${error.message} The earlier change ${UNKNOWN_OUTCOME}, so check the history.`, { cause: error });
    });
    try {
      const result = await save();
      unknownOutcome = null;
      return result;
    } catch (error) {
      if (isConfmanError(error) && error.code !== 'unauthenticated') unknownOutcome = error.outcomeUnknown ? error : null;
      throw error;
    }
  };
}
