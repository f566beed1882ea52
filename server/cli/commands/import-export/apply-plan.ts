/** Sends a plan to the cluster: as dry runs to validate it, and as writes. */
import {
  type BatchOptions,
  type Refusals,
  failedOperationOf,
  isRefusal,
  sendSkippingRefused,
  sendBatch,
  validateOperations,
} from '../../../../lib/changes/validate-batches.ts';
import { inBatches } from '../../../../lib/changes/batches.ts';
import { inWaves } from '../../../../lib/changes/write-order.ts';
import { confirmOption, flagOption, textOption } from '../../arguments.ts';
import { explain } from '../../exit.ts';
import { mapConcurrently } from '../../../../lib/kernel/concurrently.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import { type Change, NAMESPACES_AT_ONCE, type Plan, keepsValue } from '../../plan/plan.ts';
import { markedMessage, retypedNamespaces } from '../../plan/retyped.ts';
import { Progress } from '../../progress.ts';
import { isProposing } from '../change-requests/propose.ts';
import { refusalsOf } from './plan-errors.ts';
import { REQUIREMENT_NOTES } from './validate-locally.ts';
import { lineFinderIn } from './value-line.ts';
import type { ConfmanError } from '../../../../lib/client/errors.ts';
import type { BatchOperation } from '../../../../lib/contract/schemas/entries.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';

export interface ApplyMode {
  /** Whether a refusal stops all further writes to its namespace; otherwise only the refused operation is left out. */
  readonly atomic: boolean;
  /** Whether a batch may be halved if the cluster finds it too large. */
  readonly split: boolean;
}

/** Returns the operations of a plan by namespace, in an order in which they can be written. */
export function operationsOf({ changes, after }: Plan): readonly (readonly [string, readonly BatchOperation[]])[] {
  const changesByNamespace = groupBy(changes, ({ namespace }) => namespace);
  return inWaves([...changesByNamespace.keys()], after)
    .flat()
    .map((namespace) => [namespace, changesByNamespace.get(namespace)?.map(({ operation }) => operation) ?? []]);
}

function batchOptions(run: Run, { write }: Connection, namespace: string): BatchOptions {
  return { ...write, message: textOption(run, 'message'), confirm: confirmOption(run, namespace) };
}

/**
 * Has the server check permissions, confirmations, sizes, types and schemas. Returns the plan without the changes that it refuses.
 *
 * @param mayPropose whether a required review is only a note. The server reports it after all other errors.
 * @param dependsOnOthers whether a deletion is valid only after other changes. It is validated as a change of the description, which needs the same
 * permission, version and review
 */
export async function validatePlan(
  run: Run,
  connection: Connection,
  plan: Plan,
  mayPropose: boolean,
  dependsOnOthers: (change: Change) => boolean,
): Promise<Plan> {
  const asDescribe = ({ operation: { key, ifMatch } }: Change): BatchOperation => ({ op: 'describe', key, ifMatch, description: '' });
  const changesToValidate = plan.changes.map((change) => (dependsOnOthers(change) ? { ...change, operation: asDescribe(change) } : change));
  const refusals = new Map<string, Refusals>();
  const notes = [...plan.notes];
  const outdated = new Set<string>();
  await mapConcurrently(operationsOf({ ...plan, changes: changesToValidate }), NAMESPACES_AT_ONCE, async ([namespace, operations]) => {
    const allErrors = [...(await validateOperations(connection.client, namespace, operations, batchOptions(run, connection, namespace)))];
    const errors = allErrors.filter(([, { code }]) => !mayPropose || (code !== 'review-required' && code !== 'rollout-required'));
    const need = allErrors.some(([, { code }]) => code === 'rollout-required') ? REQUIREMENT_NOTES.rollout : REQUIREMENT_NOTES.review;
    const isMet = need === REQUIREMENT_NOTES.rollout ? flagOption(run, 'rollout') : isProposing(run);
    if (errors.length < allErrors.length && !isMet) notes.push({ path: namespace, text: need });
    if (errors.some(([, error]) => isOutdated(error))) outdated.add(namespace);
    else refusals.set(namespace, new Map(errors));
  });
  for (const path of outdated)
    notes.push({ path, text: 'not validated on the server, and descriptions are left out: a node has an earlier version' });
  const changes = plan.changes.flatMap((change) => (outdated.has(change.namespace) ? withoutDescription(change) : [change]));
  return withoutRefused(run, { ...plan, changes, notes, equal: plan.equal + plan.changes.length - changes.length }, refusals);
}

/** Earlier versions have neither dry runs of batches nor descriptions. */
function isOutdated(error: ConfmanError): boolean {
  return error.code === 'level-too-low' || (error.code === 'invalid-parameter' && explain(error).includes('dryRun'));
}

function withoutDescription(change: Change): readonly Change[] {
  const { operation } = change;
  if (operation.op !== 'put') return [change];
  return keepsValue(change) ? [] : [{ ...change, operation: { ...operation, description: undefined } }];
}

/**
 * Writes a plan, and returns it without the changes that were refused. If the cluster fails, the namespaces that were written are listed
 * on standard error; a second run continues from there.
 */
export async function applyPlan(run: Run, connection: Connection, plan: Plan, { atomic, split }: ApplyMode): Promise<Plan> {
  const progress = new Progress(run.io, 'writing', plan.changes.length);
  const refusals = new Map<string, Refusals>();
  const skipped = new Set<BatchOperation>(plan.changes.map(({ operation }) => operation));
  // The timeline shows writes with one request id as one change.
  const requestId = `cli-${crypto.randomUUID()}`;
  const written = new Set<string>();
  const operations = new Map(operationsOf(plan));
  const retyped = retypedNamespaces(plan);
  const write = async (namespace: string): Promise<void> => {
    if ([...(plan.after?.get(namespace) ?? [])].some((first) => refusals.get(first)?.size !== 0)) return;
    const errorByKey = new Map<string, ConfmanError>();
    refusals.set(namespace, errorByKey);
    const options = { ...batchOptions(run, connection, namespace), requestId };
    if (retyped.has(namespace)) options.message = markedMessage(options.message);
    const send = async (batch: readonly BatchOperation[]): Promise<void> => {
      await sendBatch(connection.client, namespace, batch, options);
      written.add(namespace);
      for (const operation of batch) skipped.delete(operation);
      progress.advance(batch.length);
    };
    for (const batch of inBatches(operations.get(namespace) ?? [])) {
      const refused = atomic ? await sendWhole(batch, send, split) : await sendSkippingRefused(batch, send);
      for (const [key, error] of refused) errorByKey.set(key, error);
      if (atomic && errorByKey.size > 0) return;
    }
  };
  try {
    for (const wave of inWaves([...operations.keys()], plan.after)) await mapConcurrently(wave, NAMESPACES_AT_ONCE, write);
  } catch (error) {
    await progress.end();
    if (written.size > 0) await run.io.stderr.write(`confman: written before the failure: ${[...written].toSorted().join(', ')}\n`);
    throw error;
  }
  await progress.end();
  const { changes, refused } = withoutRefused(run, plan, refusals);
  const unsent = groupBy(
    changes.filter(({ operation }) => skipped.has(operation)),
    ({ namespace }) => namespace,
  );
  const notes = Array.from(unsent, ([path, { length }]) => ({
    path,
    text: `${length} more of its changes were not written because of the error`,
  }));
  return { ...plan, changes: changes.filter(({ operation }) => !skipped.has(operation)), refused, notes: [...plan.notes, ...notes] };
}

/** Sends a batch, and stops at the first refusal. An external log may limit a batch further than the API: then it may be halved. */
async function sendWhole(
  batch: readonly BatchOperation[],
  send: (part: readonly BatchOperation[]) => Promise<void>,
  split: boolean,
): Promise<Refusals> {
  try {
    await send(batch);
    return new Map();
  } catch (error) {
    if (!isRefusal(error)) throw error;
    const culprit = failedOperationOf(error, batch);
    if (culprit !== undefined) return new Map([[culprit.key, error]]);
    if (!split || error.status !== 413 || batch.length === 1) return new Map(batch.map(({ key }) => [key, error]));
    const first = await sendWhole(batch.slice(0, batch.length >> 1), send, split);
    return first.size > 0 ? first : sendWhole(batch.slice(batch.length >> 1), send, split);
  }
}

function withoutRefused({ io }: Run, plan: Plan, refusals: ReadonlyMap<string, Refusals>): Plan {
  const lineOf = lineFinderIn(io.cwd);
  const result: Plan = { ...plan, changes: [], refused: [...plan.refused] };
  const errors = [...refusals.values()].flatMap((found) => [...found.values()]);
  const changesPerError = new Map<ConfmanError, number>();
  for (const error of errors) changesPerError.set(error, (changesPerError.get(error) ?? 0) + 1);
  const deletions = groupBy(
    plan.changes.filter(({ operation }) => operation.op === 'delete'),
    ({ namespace }) => namespace,
  );
  // The server counts the deletions of one batch.
  const summaryOf = ({ namespace }: Change, reason: string): string =>
    `${namespace}: ${reason.replace(/deleting \d+ entries at once/, `deleting ${deletions.get(namespace)?.length ?? 0} entries`)}`;
  for (const change of plan.changes) {
    const error = refusals.get(change.namespace)?.get(change.operation.key);
    if (error === undefined) result.changes.push(change);
    else
      for (const refused of refusalsOf(change, error, lineOf))
        result.refused.push(changesPerError.get(error) === 1 ? refused : { ...refused, summary: summaryOf(change, refused.reason) });
  }
  return result;
}
