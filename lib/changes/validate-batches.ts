/** Finds out by dry runs which operations on a namespace the server refuses. */
import type { CoreClient } from '../client/core-client.ts';
import { ConfmanError, isConfmanError } from '../client/errors.ts';
import { PROBLEMS, problemType } from '../contract/problems.ts';
import type { BatchOperation } from '../contract/schemas/entries.ts';
import { groupBy } from '../kernel/group-by.ts';
import { type ReadLimits, batchLimitsFor, inBatches } from './batches.ts';
import { type BatchOptions, dryRunBatch } from './send-batch.ts';

/** One reason, with the keys that it refuses. */
export interface Refusal {
  readonly error: ConfmanError;
  readonly keys: readonly string[];
}

/** @throws ConfmanError if the cluster is unavailable */
export async function validateOperations(
  client: CoreClient,
  namespace: string,
  operations: readonly BatchOperation[],
  readLimits: ReadLimits,
  options: BatchOptions,
): Promise<readonly Refusal[]> {
  const refusals: Refusal[] = [];
  for (const batch of inBatches(operations, await batchLimitsFor(operations.length, readLimits)))
    refusals.push(...(await validateBatch(client, namespace, batch, options)));
  return refusals;
}

/** Takes one dry run, unless its error lists no `refusals`: one about the form or size of the request. */
export async function validateBatch(
  client: CoreClient,
  namespace: string,
  batch: readonly BatchOperation[],
  options: BatchOptions,
): Promise<readonly Refusal[]> {
  const validate = async (part: readonly BatchOperation[]): Promise<readonly Refusal[]> => validateBatch(client, namespace, part, options);
  try {
    if (batch.length > 0) await dryRunBatch(client, namespace, batch, options);
    return [];
  } catch (error) {
    if (!isRefusal(error)) throw error;
    const refusals = refusalsIn(error, batch);
    if (error.problem?.refusals !== undefined) return refusals;
    const culprit = failedOperationOf(error, batch);
    if (culprit !== undefined) return [...refusals, ...(await validate(batch.filter((operation) => operation !== culprit)))];
    // Only errors about values are bisected: smaller batches would bypass the confirmation of mass deletions.
    if (batch.length === 1 || (error.status !== 413 && error.status !== 422)) return refusals;
    const middle = batch.length >> 1;
    return [...(await validate(batch.slice(0, middle))), ...(await validate(batch.slice(middle)))];
  }
}

/** Returns every reason in the error of a write or a dry run. One that names no operation refuses the whole batch. */
export function refusalsIn(error: ConfmanError, batch: readonly BatchOperation[]): readonly Refusal[] {
  const { problem } = error;
  const keysOf = (key: string | undefined): readonly string[] => (key === undefined ? batch.map((one) => one.key) : [key]);
  if (problem?.refusals === undefined) return [{ error, keys: keysOf(failedOperationOf(error, batch)?.key) }];
  const alike = groupBy(problem.refusals, ({ code, detail, errors }) => JSON.stringify([code, detail, errors]));
  return [...alike.values()].flatMap((all) =>
    all.slice(0, 1).map((first) => {
      // A newer node may have more codes.
      const { status, title } = first.code in PROBLEMS ? PROBLEMS[first.code] : problem;
      const own = { ...first, status, title, type: problemType(first.code), instance: problem.instance, retryable: false };
      const keys = all.flatMap(({ key, operation }) => keysOf(key ?? batch[operation ?? -1]?.key));
      return { error: new ConfmanError(first.code, first.detail, { status, problem: own }), keys };
    }),
  );
}

/** Whether a valid change is refused only because it has to be proposed. */
export function needsRequest({ error: { code } }: { readonly error: Pick<ConfmanError, 'code'> }): boolean {
  return code === 'review-required' || code === 'rollout-required';
}

/** Returns the most specific error of each key. Keys that are refused together share one error object. */
export function errorsByKey(refusals: readonly Refusal[]): ReadonlyMap<string, ConfmanError> {
  const errors = new Map<string, ConfmanError>();
  const sorted = refusals.toSorted((a, b) => Number(needsRequest(a)) - Number(needsRequest(b)) || a.keys.length - b.keys.length);
  for (const { error, keys } of sorted) for (const key of keys) if (!errors.has(key)) errors.set(key, error);
  return errors;
}

/** Whether the server has refused this request, as opposed to being unable to serve the caller at all. */
export function isRefusal(error: unknown): error is ConfmanError {
  return isConfmanError(error) && error.status >= 400 && error.status < 500 && error.status !== 401 && error.status !== 429;
}

/** Returns the operation that an error names. */
export function failedOperationOf({ problem }: ConfmanError, batch: readonly BatchOperation[]): BatchOperation | undefined {
  const pointerIndex = /^\/operations\/(\d+)(?:\/|$)/.exec(problem?.errors?.[0]?.pointer ?? '')?.[1];
  return batch[problem?.operation ?? Number(pointerIndex)];
}
