/** The file of `plan --out`: conditional operations, bound to the cluster that they were planned against. */
import { hash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import * as z from 'zod';
import { isConfmanError } from '../../../../lib/client/errors.ts';
import { replaceFile } from '../../../../lib/client/node/atomic-file.ts';
import { NamespaceName } from '../../../../lib/contract/schemas/common.ts';
import { BatchOperation } from '../../../../lib/contract/schemas/entries.ts';
import { covers } from '../../../../lib/contract/scope.ts';
import { CommandError, EXIT, UsageError } from '../../exit.ts';
import { nameOf } from '../rollouts/attempt.ts';
import { type OpenRequest, requestsOf } from '../change-requests/supersede.ts';
import { historyOfToken } from '../../state-file.ts';
import { operationsOf } from './apply-plan.ts';
import { STALE_REASON } from './plan-errors.ts';
import { SavedSource, type Secrets, operationToApply, operationToSave } from './saved-secrets.ts';
import { append } from '../../../../lib/kernel/append.ts';
import { mapConcurrently } from '../../../../lib/kernel/concurrently.ts';
import { Coverage, SavedCoverage } from '../../plan/coverage.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import { readSecrecy } from '../../plan/show-plan.ts';
import {
  type CoveringPlan,
  NAMESPACES_AT_ONCE,
  type Plan,
  keepsValue,
  planReads,
  readLinked,
  readNamespace,
  withIfChanged,
} from '../../plan/plan.ts';
import type { RequestName } from '../../../../lib/client/resources/change-requests.ts';
import type { Entry } from '../../../../lib/contract/model.ts';
import type { Session } from '../../../../lib/contract/schemas/access.ts';
import type { Connection } from '../../connect.ts';
import type { LinkedEntry } from '../../../../lib/contract/resolved-masking.ts';
import { outcomesOf } from '../../plan/preview.ts';
import type { CoveredStop } from '../../plan/skipped.ts';
import type { Refused } from '../../plan/source.ts';

const MAYBE_STALE_NOTE = 'it was deleted, perhaps after the plan was made: a plan of an earlier release cannot tell, and adds it again';
/** The optional fields are those that format 1 lacks. */
const SavedPlan = z.strictObject({
  format: z.enum(['confman-plan-1', 'confman-plan-2', 'confman-plan-3']),
  /** Only in format 3, which is that of plans with secrets. Their puts with `ifRestricted` have an empty value. */
  source: SavedSource.optional(),
  /** Cluster id and lineage. Versions of entries mean nothing in another one. */
  cluster: z.string(),
  unchanged: z.int(),
  namespaces: z.array(
    z.strictObject({
      namespace: NamespaceName,
      operations: z.array(BatchOperation),
      /** Last revisions of the added keys that had been deleted before. Revisions never restart, so a later deletion has another. */
      deleted: z.array(z.tuple([z.string(), z.int()])).optional(),
      /** Keys whose values are masked as a whole. */
      masked: z.array(z.string()).optional(),
      /** Only in plans of 0.6.0. It has no effect. */
      retypedBy: z.literal('file').optional(),
    }),
  ),
  /** What keys that change their origin resolve to afterwards: consumer, key and a digest, or null for nothing. */
  resolved: z.array(z.tuple([NamespaceName, z.string(), z.string().nullable()])).optional(),
  coverage: SavedCoverage.optional(),
  /** The change requests that were open for these keys. */
  requests: z.array(z.strictObject({ namespace: NamespaceName, number: z.int() })).optional(),
  /** The stops of its keys, each with the revision of the entry if the plan ends it. */
  stops: z
    .array(
      z.strictObject({
        namespace: NamespaceName,
        key: z.string(),
        id: z.int(),
        revision: z.int().optional(),
        overwrites: z.literal(true).optional(),
      }),
    )
    .optional(),
  /** The planner saw the requests of `scope` (null: of all namespaces), and the newest of them was opened at `until` (empty: none). */
  seen: z.strictObject({ until: z.string(), scope: z.array(z.string()).nullable() }).optional(),
});
export type SavedPlan = z.infer<typeof SavedPlan>;

async function clusterOf(connection: Connection): Promise<string> {
  const { meta } = await connection.client.namespaces.list({ ...planReads(connection), limit: 1 }).page();
  return historyOfToken(meta.token ?? '') ?? '';
}

/** Returns the last revision of each key that `operations` add and that is deleted now. */
async function deletedRevisions(
  connection: Connection,
  namespace: string,
  operations: readonly BatchOperation[],
): Promise<Map<string, number>> {
  const added = new Set(operations.filter(({ ifMatch }) => ifMatch === undefined).map(({ key }) => key));
  try {
    const deleted = added.size === 0 ? [] : await connection.client.config.deleted(namespace, planReads(connection)).all();
    return new Map(deleted.filter(({ key }) => added.has(key)).map(({ key, revision }) => [key, revision]));
  } catch (error) {
    if (isConfmanError(error, 'namespace-not-found')) return new Map();
    throw error;
  }
}

async function seenRequests(connection: Connection): Promise<SavedPlan['seen']> {
  const { grants } = (await connection.client.signIn.whoAmI({ ...connection.read, session: false })).data;
  const scopes = grants.filter(({ role }) => role !== 'viewer').map(({ scope }) => scope);
  if (scopes.length === 0) return undefined;
  const newest = await requestsOf(connection, { limit: 1 }).next();
  const scope = scopes.includes(null) ? null : scopes.flatMap((one) => one ?? []);
  return { until: newest.done === true ? '' : newest.value.createdAt, scope };
}

/** Saves a plan with mode 0600, since its values may be secrets that are not declared. */
export async function savePlan(
  connection: Connection,
  plan: CoveringPlan,
  { open, stops }: { readonly open: readonly RequestName[]; readonly stops: readonly CoveredStop[] },
  file: string,
  source: SavedSource | undefined,
): Promise<void> {
  const existing = statSync(file, { throwIfNoEntry: false });
  if (existing !== undefined && !(existing.isFile() && (existing.size === 0 || isPlan(readFileSync(file, 'utf8')))))
    throw new UsageError(`${file} exists and is not a plan: give --out another name`);
  const secrecyOf = await readSecrecy(connection, plan);
  const masked = groupBy(
    plan.changes.filter((change) => secrecyOf(change) === 'whole'),
    ({ namespace }) => namespace,
  );
  const namespaces: SavedPlan['namespaces'] = operationsOf(plan).map(([namespace, operations]) => ({
    namespace,
    operations: operations.map(operationToSave),
    masked: masked.get(namespace)?.map(({ operation }) => operation.key),
  }));
  await mapConcurrently(namespaces, NAMESPACES_AT_ONCE, async (one) => {
    one.deleted = [...(await deletedRevisions(connection, one.namespace, one.operations))];
  });
  const requests = open.map(({ namespace, number }) => ({ namespace, number }));
  const resolved = (plan.resolved ?? [])
    .filter(({ followsSource }) => !followsSource)
    .flatMap(({ namespaces: all, key, after, secrecy }) =>
      all.map((one): [string, string, string | null] => [one, key, digestOf(plan, after, secrecy !== 'none')]),
    );
  const saved: SavedPlan = {
    format: source === undefined ? 'confman-plan-2' : 'confman-plan-3',
    source,
    cluster: await clusterOf(connection),
    unchanged: plan.equal,
    namespaces,
    resolved: resolved.length === 0 ? undefined : resolved,
    coverage: plan.coverage.saved,
    requests,
    stops: stops.length === 0 ? undefined : [...stops],
    seen: await seenRequests(connection),
  };
  replaceFile(file, `${JSON.stringify(saved, null, 2)}\n`);
}

/** A digest of a secret would confirm a guess. So a stored one is identified by its version, and a declared one by its namespace. */
function digestOf({ namespaces }: Pick<Plan, 'namespaces'>, entry: LinkedEntry | null, isSecret: boolean): string | null {
  if (entry !== null && namespaces.get(entry.namespace)?.desired.get(entry.key)?.isSecret === true) return entry.namespace;
  const value = isSecret && entry?.version !== undefined ? undefined : entry?.value;
  return entry && hash('sha256', JSON.stringify([entry.type, value ?? [entry.namespace, entry.version]]));
}

/** Returns an error for each key that would no longer resolve as the plan has shown, because a source or a link has changed. */
export function resolutionConflicts({ resolved = [] }: SavedPlan, { linked, changes, namespaces }: CoveringPlan): readonly Refused[] {
  const outcomes = outcomesOf(linked, changes);
  const pendingKeys = new Set(changes.map(({ operation }) => operation.key));
  // A namespace that is no longer linked has only what the plan puts there.
  const plannedEntryOf = (namespace: string, key: string): LinkedEntry | null => {
    const desired = namespaces.get(namespace)?.desired.get(key);
    return desired === undefined ? null : { ...desired, namespace };
  };
  const resolvedEntryOf = (namespace: string, key: string): LinkedEntry | null =>
    outcomes.has(namespace) ? (outcomes.get(namespace)?.at(key).after ?? null) : plannedEntryOf(namespace, key);
  const reason = 'what it inherits has changed since the plan was made: plan again';
  return resolved
    .filter(
      ([namespace, key, digest]) =>
        pendingKeys.has(key) &&
        [false, true].every((isSecret) => digestOf({ namespaces }, resolvedEntryOf(namespace, key), isSecret) !== digest),
    )
    .map(([namespace, key]) => ({ path: `${namespace} ${key}`, reason, exitCode: EXIT.conflict }));
}

function isPlan(text: string): boolean {
  return /"format":\s*"confman-plan-\d+"/.test(text);
}

/** Reads a saved plan; null if the path is something else. @throws CommandError if it is damaged */
export function readSavedPlan(file: string): SavedPlan | null {
  const text = statSync(file, { throwIfNoEntry: false })?.isFile() === true ? readFileSync(file, 'utf8') : '';
  if (!isPlan(text)) return null;
  try {
    return SavedPlan.parse(JSON.parse(text));
  } catch (cause) {
    throw new CommandError(`${file} is damaged, or was saved by a later version: plan again`, EXIT.other, { cause });
  }
}

/** An unreadable value may be that of this plan or of a later run. Comparing it would confirm a guess. */
function ownWriteReason({ version, value }: Entry): string {
  const doubt = value === undefined ? '; whether that was this plan shows only with the reveal permission' : '';
  return `you have written this entry in ${version}, after the plan was made${doubt}: plan again`;
}

/** Compares a saved plan with the cluster. Operations that have taken effect are dropped, so that an interrupted `apply` can be retried. */
export async function resumePlan(connection: Connection, saved: SavedPlan, secrets: Secrets): Promise<CoveringPlan> {
  if (saved.cluster !== (await clusterOf(connection)))
    throw new CommandError('the plan was made for another cluster, or before a restore: plan again', EXIT.conflict);
  const plan: Plan = { namespaces: new Map(), changes: [], equal: saved.unchanged, refused: [], notes: [] };
  let session: Promise<{ readonly data: Session }> | undefined;
  const staleReason = async (now: Entry | null): Promise<string> => {
    if (now === null) return STALE_REASON;
    const { actor } = (await (session ??= connection.client.signIn.whoAmI({ ...connection.read, session: false }))).data;
    return now.updatedBy === actor.name ? ownWriteReason(now) : STALE_REASON;
  };
  const secretsIn = groupBy([...secrets.values()], ({ namespace }) => namespace);
  // Secrets that the plan does not change have to be restricted too.
  const unchanged: SavedPlan['namespaces'] = [...secretsIn.keys()]
    .filter((namespace) => !saved.namespaces.some((one) => one.namespace === namespace))
    .map((namespace) => ({ namespace, operations: [] }));
  for (const { namespace, operations: savedOperations, deleted, masked } of [...saved.namespaces, ...unchanged]) {
    const operations = savedOperations.map((operation) => operationToApply(namespace, operation, secrets));
    const current = await readNamespace(connection, namespace);
    const puts = operations.filter((operation) => operation.op === 'put');
    const done = new Set(operations.flatMap((one) => (isDone(one, current.get(one.key) ?? null) ? one.key : [])));
    plan.namespaces.set(namespace, {
      current,
      desired: new Map(
        [...puts, ...(secretsIn.get(namespace) ?? [])].map((one) => [one.key, { ...one, isEqual: done.has(one.key) || undefined }]),
      ),
      masked,
      hasSource: true,
      demands: () => false,
    });
    const deletedNow = await deletedRevisions(connection, namespace, operations);
    const deletedThen = new Map(deleted ?? deletedNow);
    if (deleted === undefined)
      append(
        plan.notes,
        Array.from(deletedNow.keys(), (key) => ({ path: `${namespace} ${key}`, text: MAYBE_STALE_NOTE })),
      );
    for (const operation of operations) {
      const [path, now] = [`${namespace} ${operation.key}`, current.get(operation.key) ?? null];
      const wasDeleted = deletedNow.has(operation.key) && deletedNow.get(operation.key) !== deletedThen.get(operation.key);
      if (done.has(operation.key)) plan.equal += 1;
      else if (operation.ifMatch === now?.version && !wasDeleted) plan.changes.push({ path, namespace, operation, now });
      else plan.refused.push({ path, reason: await staleReason(now), exitCode: EXIT.conflict });
    }
  }
  const files = saved.namespaces.map(({ namespace, operations }) => ({ namespace, keys: operations.map(({ key }) => key) }));
  return {
    ...plan,
    changes: withIfChanged(plan.changes),
    linked: await readLinked(connection, plan),
    coverage: new Coverage(saved.coverage ?? { files, prunes: false, prefix: null, spared: [] }),
  };
}

/** Returns an error for each entry that the plan found unchanged, and that a request of an earlier run has changed since. */
export function publishedConflicts(saved: SavedPlan, { request: { namespace, number }, covered }: OpenRequest): readonly Refused[] {
  const planned = new Set(saved.namespaces.find((one) => one.namespace === namespace)?.operations.map(({ key }) => key));
  const reason = `change request ${number} has changed this entry since the plan was made: plan again`;
  return covered.filter((key) => !planned.has(key)).map((key) => ({ path: `${namespace} ${key}`, reason, exitCode: EXIT.conflict }));
}

/**
 * Returns an error if a request shows that newer files have been applied since the plan was made: it is the plan's own and was superseded,
 * or it proposes something else. The plan would bring an older commit back.
 */
export function newerRunConflicts({ seen, namespaces }: SavedPlan, { request, changes, isReplaced }: OpenRequest): readonly Refused[] {
  if (!isReplaced || seen === undefined || !covers(seen.scope, request.namespace) || request.createdAt <= seen.until) return [];
  const planned = new Map(namespaces.find((one) => one.namespace === request.namespace)?.operations.map((one) => [one.key, one]));
  const isPlanned = changes.every(({ op, key, value }) => {
    const operation = planned.get(key);
    // A restricted value is null.
    return operation?.op === op && (operation.op !== 'put' || value === null || value === operation.value);
  });
  const isOutdated = request.superseded === true || (request.state === 'open' && !isPlanned);
  const reason = 'a later run of apply has proposed other changes since the plan was made: plan again';
  return isOutdated ? [{ path: nameOf(request), reason, exitCode: EXIT.conflict }] : [];
}

function isDone(operation: BatchOperation, now: Entry | null): boolean {
  if (operation.op === 'delete') return now === null;
  return keepsValue({ operation, now }) && [undefined, now?.description ?? ''].includes(operation.description);
}
