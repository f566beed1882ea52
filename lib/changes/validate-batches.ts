/** Finds out which operations on a namespace the server refuses. Shared by the imports of the CLI and the console. */
import { fitsInBatch, inBatches } from './batches.ts';
import { type ConfmanError, isConfmanError } from '../client/errors.ts';
import type { BatchOperation } from '../contract/schemas/entries.ts';
import type { CoreClient } from '../client/core-client.ts';
import type { ConfirmedWriteOptions } from '../client/types.ts';

/** Errors by key. Operations that were refused together share one error object. */
export type Refusals = ReadonlyMap<string, ConfmanError>;

export interface BatchOptions extends ConfirmedWriteOptions {
  readonly message?: string | undefined;
  readonly dryRun?: boolean | undefined;
}

/** Validates operations with server-side dry runs. @throws ConfmanError if the cluster is unavailable */
export async function validateOperations(
  client: CoreClient,
  namespace: string,
  operations: readonly BatchOperation[],
  options: BatchOptions = {},
): Promise<Refusals> {
  const refusals: (readonly [string, ConfmanError])[] = [];
  for (const batch of inBatches(operations))
    refusals.push(...(await sendSkippingRefused(batch, (part) => sendBatch(client, namespace, part, { ...options, dryRun: true }))));
  return new Map(refusals);
}

/** Sends operations as one atomic write. A single value that exceeds the size of a batch is sent as a PUT. */
export async function sendBatch(
  { config }: CoreClient,
  namespace: string,
  operations: readonly BatchOperation[],
  { message, dryRun = false, ...options }: BatchOptions,
): Promise<void> {
  const [first] = operations;
  if (operations.length === 1 && first?.op === 'put' && !fitsInBatch(first)) {
    const { op: _, key, ifMatch, ifNoneMatch, ...body } = first;
    await config[dryRun ? 'dryRun' : 'put'](namespace, key, { ...body, message }, { ...options, ifMatch, ifNoneMatch });
  } else await config[dryRun ? 'dryRunBatch' : 'batch'](namespace, { operations: [...operations], message }, options);
}

/** Sends a batch, and retries without each operation that is refused. */
export async function sendSkippingRefused(
  batch: readonly BatchOperation[],
  send: (operations: readonly BatchOperation[]) => Promise<void>,
): Promise<Refusals> {
  try {
    if (batch.length > 0) await send(batch);
    return new Map();
  } catch (error) {
    if (!isRefusal(error)) throw error;
    const culprit = failedOperationOf(error, batch);
    const rest = batch.filter((operation) => operation !== culprit);
    if (culprit !== undefined) return new Map([[culprit.key, error], ...(await sendSkippingRefused(rest, send))]);
    // Only errors about values are bisected: smaller batches would bypass the confirmation of mass deletions.
    if (batch.length === 1 || (error.status !== 413 && error.status !== 422)) return new Map(batch.map(({ key }) => [key, error]));
    const middle = batch.length >> 1;
    return new Map([
      ...(await sendSkippingRefused(batch.slice(0, middle), send)),
      ...(await sendSkippingRefused(batch.slice(middle), send)),
    ]);
  }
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
