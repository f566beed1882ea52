/** Has a plan validated or written, and turns the refusals into errors at its files. */
import { ChangeExecutor, type DoneStep } from '../../../../lib/changes/executor.ts';
import { editId } from '../../../../lib/changes/edit.ts';
import { type Refusal, errorsByKey, needsRequest, validateOperations } from '../../../../lib/changes/validate-batches.ts';
import { inWaves } from '../../../../lib/changes/write-order.ts';
import { versionOf } from '../../../../lib/client/token-check.ts';
import { APPLY_SOURCE } from '../../../../lib/contract/stops.ts';
import { EMPTY_TOKEN, REGISTRY_GROUP, type Token, formatToken, mergeTokens } from '../../../../lib/contract/token.ts';
import { confirmOption, textOption } from '../../arguments.ts';
import { mapConcurrently } from '../../../../lib/kernel/concurrently.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import { type Change, NAMESPACES_AT_ONCE, type Plan, isUncompared } from '../../plan/plan.ts';
import type { Skipped } from '../../plan/skipped.ts';
import { withoutSkipped } from '../../plan/stops.ts';
import { checkNewNamespaces, reportCreated } from '../../new-namespace.ts';
import { Progress } from '../../progress.ts';
import { isProposing } from '../change-requests/proposing.ts';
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
  /** Only `apply` has this: the namespaces that it leaves alone because of stops. */
  readonly skipped?: Skipped | undefined;
}

export interface AppliedPlan extends Plan {
  /** The `editId` of each planned change that the server has found to be none. */
  readonly equalIds: ReadonlySet<string>;
  /** Includes all writes. */
  readonly token: string;
  /** Id of the change; null if nothing was written. */
  readonly change: string | null;
}

/** Returns the operations of a plan by namespace, in an order in which they can be written. */
export function operationsOf({ changes, after }: Plan): readonly (readonly [string, readonly BatchOperation[]])[] {
  const changesByNamespace = groupBy(changes, ({ namespace }) => namespace);
  return inWaves([...changesByNamespace.keys()], after)
    .flat()
    .map((namespace) => [namespace, changesByNamespace.get(namespace)?.map(({ operation }) => operation) ?? []]);
}

/** Warns of new namespaces that look mistyped. The question about the whole plan covers them. */
export async function warnOfNewNamespaces(run: Run, connection: Connection, { changes, namespaces }: Plan): Promise<void> {
  const empty = [...new Set(changes.map(({ namespace }) => namespace))].filter((one) => namespaces.get(one)?.current.size === 0);
  await checkNewNamespaces(run, connection, empty, false);
}

/**
 * Has the server check permissions, confirmations, sizes, types and schemas. Returns the plan without the changes that it refuses.
 *
 * @param mayPropose whether a required review is only a note.
 * @param isResolved whether the plan's writes to other namespaces remove the reason for a refusal
 */
export async function validatePlan(
  run: Run,
  connection: Connection,
  plan: Plan,
  mayPropose: boolean,
  isResolved: (namespace: string, key: string, error: ConfmanError) => boolean,
): Promise<Plan> {
  const { client, write, capabilities } = connection;
  const refusals = new Map<string, readonly Refusal[]>();
  const notes = [...plan.notes];
  const known = plan.changes.filter(({ isEncrypted }) => isEncrypted !== true);
  await mapConcurrently(operationsOf({ ...plan, changes: known }), NAMESPACES_AT_ONCE, async ([namespace, operations]) => {
    const options = { ...write, message: textOption(run, 'message'), confirm: confirmOption(run, namespace) };
    const found = await validateOperations(client, namespace, operations, capabilities, options);
    const errors = found
      .filter((one) => !mayPropose || !needsRequest(one))
      .map(({ error, keys }) => ({ error, keys: keys.filter((key) => !isResolved(namespace, key, error)) }));
    const need = found.some(({ error }) => error.code === 'rollout-required') ? 'rollout' : 'review';
    const isMet = isProposing(run) && (need === 'review' || run.publishing.kind !== 'proposal');
    if (errors.length < found.length && !isMet) notes.push({ path: namespace, text: REQUIREMENT_NOTES[need] });
    refusals.set(namespace, errors);
  });
  return withoutRefused(run, { ...plan, notes }, refusals);
}

/**
 * Writes a plan, and returns it without the changes that were refused. If the cluster fails, the namespaces that were written are listed
 * on standard error; a second run continues from there.
 */
export async function applyPlan(
  run: Run,
  connection: Connection,
  whole: Plan,
  { atomic, split, skipped }: ApplyMode,
): Promise<AppliedPlan> {
  const plan = skipped === undefined ? whole : withoutSkipped(whole, skipped);
  const progress = new Progress(run.io, 'writing', plan.changes.length);
  const namespaces = operationsOf(plan).map(([namespace, operations]) => ({
    namespace,
    operations,
    confirm: confirmOption(run, namespace),
  }));
  const [written, writtenIds] = [new Set<string>(), new Set<string>()];
  const equalIds = new Set<string>();
  const created: string[] = [];
  let lastChanges = EMPTY_TOKEN;
  let changeId: string | null = null;
  const warnOfSplit = async (namespace: string): Promise<void> =>
    run.io.stderr.write(`confman: ${namespace}: the cluster takes only smaller batches, so this is not atomic\n`);
  const { refusals } = await new ChangeExecutor(connection.client, skipped === undefined ? 'cli' : APPLY_SOURCE, connection.capabilities)
    .run(
      { namespaces, after: plan.after, message: textOption(run, 'message') },
      {
        write: connection.write,
        unlessStopped: skipped === undefined ? undefined : true,
        concurrency: NAMESPACES_AT_ONCE,
        skip: atomic ? 'namespace' : 'keys',
        beforeSplit: split ? warnOfSplit : undefined,
        afterStep: ({ namespace, operations, response }) => {
          const unchanged = unchangedKeys(response);
          for (const key of unchanged) equalIds.add(editId({ namespace, key }));
          if (unchanged.length < operations.length) {
            lastChanges = mergeTokens(lastChanges, versionOf(response?.meta.token));
            changeId ??= response?.meta.change ?? null;
          }
          written.add(namespace);
          if (response?.data.namespaceCreated === true) created.push(namespace);
          for (const { key } of operations) writtenIds.add(editId({ namespace, key }));
          progress.advance(operations.length);
        },
      },
    )
    .finally(async () => {
      await progress.end();
      await reportCreated(run, created);
    })
    .catch(async (error: unknown) => {
      if (written.size > 0) await run.io.stderr.write(`confman: written before the failure: ${[...written].toSorted().join(', ')}\n`);
      throw error;
    });
  const isWritten = ({ namespace, operation: { key } }: Change): boolean => writtenIds.has(editId({ namespace, key }));
  const { changes, refused } = withoutRefused(run, plan, refusals);
  const unsent = groupBy(
    changes.filter((change) => !isWritten(change)),
    ({ namespace }) => namespace,
  );
  const notes = Array.from(unsent, ([path, { length }]) => ({
    path,
    text: `${length} more of its changes were not written because of the error`,
  }));
  const made = changes
    .filter((change) => isWritten(change) && !equalIds.has(editId({ namespace: change.namespace, key: change.operation.key })))
    .map((change) => (isUncompared(change) ? { ...change, operation: { ...change.operation, ifChanged: undefined } } : change));
  const seen = connection.client.session.token;
  // A batch of equal values has a version too, but is not in the history.
  const token = formatToken(equalIds.size === 0 ? seen : endingAt(seen, lastChanges));
  return {
    ...plan,
    token,
    change: changeId,
    changes: made,
    equal: plan.equal + equalIds.size,
    equalIds,
    refused,
    notes: [...plan.notes, ...notes],
  };
}

/** Replaces the versions of the groups that were changed. */
function endingAt(seen: Token, lastChanges: Token): Token {
  return seen.map(
    (one) => lastChanges.find(({ history, group }) => group !== REGISTRY_GROUP && group === one.group && history === one.history) ?? one,
  );
}

function unchangedKeys(response: DoneStep['response']): readonly string[] {
  return response !== undefined && 'changes' in response.data
    ? response.data.changes.flatMap(({ op, key }) => (op === 'unchanged' ? key : []))
    : [];
}

function withoutRefused({ io }: Run, plan: Plan, byNamespace: ReadonlyMap<string, readonly Refusal[]>): Plan {
  const refusals = new Map(Array.from(byNamespace, ([namespace, found]) => [namespace, errorsByKey(found)]));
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
  const summaryOf = (namespace: string, { code, problem }: ConfmanError, reason: string): string => {
    const total = deletions.get(namespace)?.length ?? 0;
    if (code !== 'confirmation-needed' || problem?.deletions === total) return `${namespace}: ${reason}`;
    return `${namespace}: deleting ${total} entries needs --confirm ${namespace}; nothing was deleted (${code})`;
  };
  for (const change of plan.changes) {
    const error = refusals.get(change.namespace)?.get(change.operation.key);
    if (error === undefined) result.changes.push(change);
    else
      for (const refused of refusalsOf(change, error, lineOf))
        result.refused.push(
          changesPerError.get(error) === 1 ? refused : { ...refused, summary: summaryOf(change.namespace, error, refused.reason) },
        );
  }
  return result;
}
