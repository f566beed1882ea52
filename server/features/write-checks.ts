/**
 * The checks of every change of a namespace, whatever route it comes by. Their order decides which error a caller gets. The write pipeline
 * runs them for each attempt, and so do dry runs. The result is valid for one epoch of the rules, which the command carries.
 */
import { DELETIONS_MAX } from '../../lib/contract/policy.ts';
import type { CommandBody, PublishBody, StepBody } from '../state/types.ts';
import type { WriteCall } from '../services/call.ts';
import type { Services } from '../services/context.ts';
import { reauthorizeWrite } from '../services/reauthorize.ts';
import { linearizable, linearizableDueToLag } from '../services/routing/linearizable.ts';
import type { CheckedWrite, WriteToCheck } from '../services/write/stages.ts';
import {
  checkDependencies,
  checkDirectReview,
  checkSchemas,
  checkStoredChanges,
  isPublishing,
  readPublishable,
  requireApprovals,
  withApprovals,
} from './change-requests/validate.ts';
import { withoutValue } from './entries/validate-put.ts';
import { requireKeptResolved } from './undo/keep-resolved.ts';
import { requireUnlinked } from './inheritance/link-rules.ts';
import { withInheritedTypes } from './inheritance/override-types.ts';
import { requireTestedResets } from './inheritance/resets.ts';
import { checkConsumerProtection, checkProtection } from './policies/protection.ts';
import { blindPuts, checkRestrictedWrite, exposesSecret, requireRestricted } from './restricted/writes.ts';
import { checkAdvance, checkDirectRollout, planOf, requirePlan } from './rollouts/policy.ts';
import { checkRequiredKeys } from './schemas/required-keys.ts';
import { validateCommand } from './schemas/validate-command.ts';
import { stopAtRefusal } from '../services/write/check-runner.ts';
import { withComparisons } from './change-requests/comparisons.ts';
import { isSettled } from './change-requests/conflicts.ts';
import { dependsOnOf, changesWithFacts } from './change-requests/facts.ts';
import { requireNoEarlierRollout, requireTurn } from './change-requests/queue.ts';

export async function checkWrite(services: Services, call: WriteCall, write: WriteToCheck): Promise<CheckedWrite> {
  const { namespace, body, pointerTo, run = stopAtRefusal } = write;
  const epoch = services.rules.epoch();
  reauthorizeWrite(services, call, write);
  if (body.type === 'step-change' || body.type === 'publish-change') {
    const { restrictions } = services.rules;
    const checked = await checkRequestCommand(services, call, body);
    // A command must not rely on a restriction that is newer than its epoch.
    return restrictions === services.rules.restrictions ? { epoch, body: checked } : checkWrite(services, call, write);
  }

  if (body.type === 'write' && body.operations.some((one) => exposesSecret(services, namespace, one))) {
    if ((await latestEpoch(services, call)) !== epoch) return checkWrite(services, call, write);
    // A dry run goes on without the refused values, which the errors of later checks would not treat as secrets.
    const operations = body.operations.map((one) => (exposesSecret(services, namespace, one) ? withoutValue(one) : one));
    await run(() => requireRestricted(services, namespace, body.operations));
    return checkWrite(services, call, { ...write, body: { ...body, operations } });
  }
  if (body.type === 'write' && body.operations.some(({ op }) => op === 'delete'))
    await run(async () => checkRequiredKeys(services, call, namespace, body.operations));
  if (body.type === 'delete-namespace') requireUnlinked(services, call, namespace);
  const keys = await changedKeys(services, call, namespace, body);
  const deletesNamespace = body.type === 'delete-namespace';
  const deleted = deletesNamespace ? keys : deletedKeys(body.type === 'write' ? body.operations : []);
  if (deleted.length > 0) await run(() => checkProtection(services, call, namespace, deleted, deletesNamespace));
  if (body.type === 'write' && deleted.length > DELETIONS_MAX)
    await run(async () => checkConsumerProtection(services, call, namespace, deleted));
  const isConsumer = body.type === 'write' && services.rules.sources(namespace).length > 0;
  const permitted = checkRestrictedWrite(
    services,
    call,
    namespace,
    isConsumer ? await withInheritedTypes(services, call, body, run, pointerTo) : body,
  );
  if (keys.length === 0) return { epoch, body: permitted };
  const reviewed = (await run(() => checkDirectReview(services, namespace, permitted, keys))) ?? permitted;
  const direct = (await run(() => checkDirectRollout(services, namespace, reviewed, keys))) ?? reviewed;
  return { epoch, body: await validateCommand(services, call, direct, run, pointerTo) };
}

/** Brings the rules up to date, so that a node that is behind does not refuse a secret whose key has just been restricted. */
async function latestEpoch({ reads, rules }: Services, call: WriteCall): Promise<number> {
  rules.hasReached((await reads.readCluster({ type: 'guard' }, linearizableDueToLag(call))).data);
  return rules.epoch();
}

/** Checks a command on a change request, and returns the one to propose. */
async function checkRequestCommand(services: Services, call: WriteCall, body: StepBody | PublishBody): Promise<CommandBody> {
  const { namespace } = body;
  if (body.type === 'step-change' && !isPublishing(body.step)) {
    await checkAdvance(services, call, body);
    if (!('changes' in body.step)) return body;
    const { changes } = body.step;
    if (changes.some((one) => exposesSecret(services, namespace, one))) await latestEpoch(services, call);
    requireRestricted(services, namespace, changes);
    if (dependsOnOf(body.step).length === 0) await checkRequiredKeys(services, call, namespace, changes);
    await checkSchemas(services, call, namespace, changes, 'operations');
    return body;
  }
  const read = await readPublishable(services, call, body);
  // A published request never changes again, so the state machine can only repeat its result.
  if (read.data.state === 'published') return body;

  const { changes } = read.data;
  const keys = changes.map(({ key }) => key);
  requireRestricted(services, namespace, changes);
  const approvals = requireApprovals(services, body, read, keys);
  const awaitsDependencies = await checkDependencies(services, call, body, read);
  const needsPlan =
    body.type === 'step-change' || (body.emergency === null && body.notTested === undefined && !isSettled(services, read.data));
  const isRollingOut = body.type === 'publish-change' ? body.silent !== undefined : body.step.kind === 'rollout-stage';
  // A rollout keeps the plan of its start.
  if (needsPlan && !isRollingOut) requirePlan(services, read.data, keys, planOf(body));
  if (isRollingOut && !('notTested' in body))
    await requireTestedResets(services, call, { namespace, changes }, read.data.rollout?.startedMs ?? Infinity);
  // A required key may be about to arrive in a source. The publication itself checks that.
  if (!awaitsDependencies) await checkRequiredKeys(services, call, namespace, changes);
  if (!awaitsDependencies) await requireKeptResolved(services, call, namespace, changesWithFacts(read.data));
  await checkStoredChanges(services, call, namespace, changes);
  const bodyToPropose = body.type === 'publish-change' ? { ...body, ...blindPuts(services, namespace, changes) } : body;
  checkProtection(services, call, namespace, deletedKeys(changes), false);
  await checkConsumerProtection(services, call, namespace, deletedKeys(changes));
  const step = body.type === 'step-change' ? body.step.kind : null;
  if (step === 'rollout-start') await requireTurn(services, call, read.data);
  if (step === 'rollout-stage' && read.data.rollout?.selected === 0)
    await requireNoEarlierRollout(services, call, read.data, read.data.rollout.startedMs);
  // Stops are read after the turn: the rollback that ends the last turn may record one.
  return withApprovals(await withComparisons(services, call, bodyToPropose, read.data), approvals);
}

function deletedKeys(changes: readonly { readonly op: string; readonly key: string }[]): readonly string[] {
  return changes.filter(({ op }) => op === 'delete').map(({ key }) => key);
}

/**
 * Returns the keys that a command changes. For a whole namespace, the empty key stands for its ordinary entries, and the start of a key
 * for the entries that have policies of their own.
 */
async function changedKeys({ rules, reads }: Services, call: WriteCall, namespace: string, body: CommandBody): Promise<readonly string[]> {
  if (['put-namespace', 'note-instance', 'stop-values', 'lift-stops', 'agree-stops'].includes(body.type)) return [];
  if (body.type === 'write') return body.operations.filter(({ op }) => op !== 'check').map(({ key }) => key);
  if (body.type === 'restore') return [body.key];
  const keys = [''];
  for (const prefix of body.type === 'delete-namespace' ? rules.folders(namespace) : []) {
    const query = { type: 'entries', namespace, prefix, values: false, after: null, asOf: null, rowsMax: 1, bytesMax: 1 } as const;
    if ((await reads.scan(namespace, query, linearizable(call))).data.rows.length > 0) keys.push(prefix);
  }
  return keys;
}
