/** The file of `plan --out`: conditional operations, bound to the cluster that they were planned against. */
import { readFileSync, statSync } from 'node:fs';
import * as z from 'zod';
import { replaceFile } from '../../../lib/client/node/atomic-file.ts';
import { NamespaceName } from '../../../lib/contract/schemas/common.ts';
import { BatchOperation } from '../../../lib/contract/schemas/entries.ts';
import { CommandError, EXIT, UsageError } from '../exit.ts';
import { historyOfToken } from '../state-file.ts';
import { operationsOf, STALE } from './apply-plan.ts';
import { keepsValue, planReads, readNamespace } from './plan.ts';
import type { Entry } from '../../../lib/contract/model.ts';
import type { Connection } from '../connect.ts';
import type { Plan } from './plan.ts';

const FORMAT = 'confman-plan-1';
const SavedPlan = z.strictObject({
  format: z.literal(FORMAT),
  /** Cluster id and lineage. Versions of entries mean nothing in another one. */
  cluster: z.string(),
  unchanged: z.int(),
  namespaces: z.array(z.strictObject({ namespace: NamespaceName, operations: z.array(BatchOperation) })),
});
export type SavedPlan = z.infer<typeof SavedPlan>;

async function clusterOf(connection: Connection): Promise<string> {
  const { meta } = await connection.client.namespaces.list({ ...planReads(connection), limit: 1 }).page();
  return historyOfToken(meta.token ?? '') ?? '';
}

/** Saves a plan with mode 0600, since it contains the new values of secrets. */
export async function savePlan(connection: Connection, plan: Plan, file: string): Promise<void> {
  const existing = statSync(file, { throwIfNoEntry: false });
  if (existing !== undefined && !(existing.isFile() && (existing.size === 0 || isPlan(readFileSync(file, 'utf8')))))
    throw new UsageError(`${file} exists and is not a plan: give --out another name`);
  const namespaces = operationsOf(plan).map(([namespace, operations]) => ({ namespace, operations: [...operations] }));
  const saved: SavedPlan = { format: FORMAT, cluster: await clusterOf(connection), unchanged: plan.equal, namespaces };
  replaceFile(file, `${JSON.stringify(saved, null, 2)}\n`);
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

/** Compares a saved plan with the cluster. Operations that have taken effect are dropped, so that an interrupted `apply` can be retried. */
export async function resumePlan(connection: Connection, saved: SavedPlan): Promise<Plan> {
  if (saved.cluster !== (await clusterOf(connection)))
    throw new CommandError('the plan was made for another cluster, or before a restore: plan again', EXIT.conflict);
  const plan: Plan = { changes: [], equal: saved.unchanged, refused: [], notes: [] };
  for (const { namespace, operations } of saved.namespaces) {
    const current = await readNamespace(connection, namespace);
    for (const operation of operations) {
      const [path, now] = [`${namespace} ${operation.key}`, current.get(operation.key) ?? null];
      if (isDone(operation, now)) plan.equal += 1;
      else if (operation.ifMatch === now?.version) plan.changes.push({ path, namespace, operation, now });
      else plan.refused.push({ path, reason: STALE, exitCode: EXIT.conflict });
    }
  }
  return plan;
}

function isDone(operation: BatchOperation, now: Entry | null): boolean {
  if (operation.op === 'delete') return now === null;
  return keepsValue({ operation, now }) && [undefined, now?.description ?? ''].includes(operation.description);
}
