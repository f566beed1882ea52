/** Sends one batch as a write or a dry run. */
import type { CoreClient } from '../client/core-client.ts';
import type { Answer, ConfirmedWriteOptions } from '../client/types.ts';
import type { BatchAnswer, BatchOperation, WriteAnswer } from '../contract/schemas/entries.ts';
import { fitsInBatch } from './batches.ts';

export type WriteResponse = Answer<WriteAnswer | BatchAnswer>;

export interface BatchOptions extends ConfirmedWriteOptions {
  readonly message?: string | undefined;
  readonly unlessStopped?: true | undefined;
  /** Sends a single put to its entry's own route, or restores this revision there. The response then has the whole entry. */
  readonly single?: { readonly restores?: number | undefined } | undefined;
}

/** Returns the arguments of a PUT, if the operations are sent as one. So is a value that exceeds the size of a batch. */
function asPut([first, second]: readonly BatchOperation[], isPreferred: boolean) {
  if (second !== undefined || first?.op !== 'put') return null;
  if (!isPreferred && fitsInBatch(first)) return null;
  // A PUT has no such precondition.
  if (first.ifRestricted === true) return null;
  const { key, value, type, description, ifMatch, ifNoneMatch, revertsTo } = first;
  return { key, revertsTo, content: { value, type, description }, condition: { ifMatch, ifNoneMatch } };
}

export async function writeBatch(
  { config }: CoreClient,
  namespace: string,
  operations: readonly BatchOperation[],
  { message, single, unlessStopped, ...options }: BatchOptions,
): Promise<WriteResponse> {
  // A PUT cannot say that it is an undo, but the restore of a revision is one.
  const isUndo = operations.some((one) => one.op === 'put' && one.revertsTo !== undefined);
  const put = asPut(operations, single !== undefined && (single.restores !== undefined || !isUndo));
  if (put === null) return config.batch(namespace, { operations: [...operations], message, unlessStopped }, options);
  const conditional = { ...options, ...put.condition };
  const revision = single?.restores ?? put.revertsTo;
  if (revision === undefined) return config.put(namespace, put.key, { ...put.content, message, unlessStopped }, conditional);
  const restored = await config.restore(namespace, put.key, { revision, message }, conditional);
  const { description } = put.content;
  if (single?.restores === undefined && description !== undefined) {
    const operation = { op: 'describe', key: put.key, description } as const;
    await config.batch(namespace, { operations: [operation], message }, { ...options, idempotencyKey: undefined });
  }
  return restored;
}

export async function dryRunBatch(
  { config }: CoreClient,
  namespace: string,
  operations: readonly BatchOperation[],
  { message, ...options }: BatchOptions,
): Promise<void> {
  const put = asPut(operations, false);
  if (put === null) await config.dryRunBatch(namespace, { operations: [...operations], message }, options);
  else await config.dryRun(namespace, put.key, { ...put.content, message }, { ...options, ...put.condition });
}
