/** The part of the validation of writes (`rules/judge-write.ts`) that concerns review. It runs again whenever the rules have changed. */
import { namespacePath } from '../../../lib/contract/api-paths.ts';
import type { CommandBody, ProposedChange, PublishBody, RequestHead, StepBody } from '../../state/types.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { keepRequiredKeys } from '../schemas/required-keys.ts';
import { requireSchemas } from '../schemas/match.ts';
import { Approvals, policyName } from './approvals.ts';
import { notFound, outOfDate } from './errors.ts';
import { checkAdvance, coveredPart, requirePlan, rolloutRequired } from '../rollouts/policy.ts';
import { type Plan, isActive } from '../../../lib/contract/rollouts.ts';
import { canReveal, withRestricted } from '../../services/reveal-permission.ts';
import { isRestricted } from '../../../lib/contract/restricted.ts';
import { blindPuts } from '../restricted/writes.ts';

/**
 * Returns the command to propose in place of a direct write. Where review or a rollout is required, all others are refused.
 *
 * @param keys those that the command changes
 * @throws ServiceError `review-required` or `rollout-required`
 */
export function checkDirectWrite(
  { rules }: Pick<Services, 'rules'>,
  namespace: string,
  body: CommandBody,
  keys: readonly string[],
): CommandBody {
  if (keys.length === 0) return body;
  const [rule] = rules.review(namespace, keys).review;
  const { requiredBy } = rules.rollout(namespace, keys);
  if (rule === undefined && requiredBy === null) return body;
  if (body.type === 'delete-namespace') return { ...body, ifEmpty: true };
  if (rule === undefined) throw rolloutRequired(requiredBy ?? '', namespace);
  throw new ServiceError(
    'review-required',
    `${policyName(rule.from)} requires review of changes to ${coveredPart(rule.from, namespace)}: open a change request in the console, with --propose on the command line, or by POST ${namespacePath(namespace)}/change-requests`,
  );
}

/**
 * Validates changes against the required keys and the schemas.
 *
 * @param list name of the list that the pointers of errors refer to
 */
export async function checkSchemas(services: Services, namespace: string, changes: readonly ProposedChange[], list: string): Promise<void> {
  keepRequiredKeys(services, namespace, changes);
  const puts = changes.flatMap(({ key, type, value }) => (type === null || value === null ? [] : [{ key, type, value }]));
  await requireSchemas(services, namespace, puts, (key) => `/${list}/${changes.findIndex((change) => change.key === key)}/value`);
}

/** Steps that lead to a publication, and are validated like one. */
const PUBLISHING: ReadonlySet<StepBody['step']['kind']> = new Set(['auto-publish', 'rollout-start', 'rollout-stage']);

/** The plan by which a command publishes; undefined for all at once. */
function planOf(body: StepBody | PublishBody, { rollout }: RequestHead): Plan | undefined {
  if (body.type === 'publish-change') return body.rollout === undefined ? undefined : rollout?.plan;
  if (body.step.kind === 'rollout-stage') return rollout?.plan;
  return 'plan' in body.step ? body.step.plan : undefined;
}

/** An advance has a text only in an emergency. */
async function validateAdvance(services: Services, call: Call, { namespace, number, step }: StepBody): Promise<void> {
  if (step.kind !== 'rollout-control' || step.action !== 'advance') return;
  const { data } = await services.reads.scan(namespace, { type: 'changeRequest', namespace, number, detail: 'head' }, linearizable(call));
  if (data?.rollout !== undefined && isActive(data.rollout.state)) checkAdvance(services, data, data.rollout, step.text !== '');
}

function withApprovals(body: StepBody | PublishBody, approvals: readonly string[]): CommandBody {
  if (body.type === 'publish-change') return { ...body, approvals };
  return body.step.kind === 'rollout-start' ? { ...body, step: { ...body.step, approvals } } : body;
}

/** Schema errors describe the value, so a caller who may not reveal it learns only its key. */
async function checkStoredChanges(services: Services, call: Call, namespace: string, changes: readonly ProposedChange[]): Promise<void> {
  const hidden = canReveal(call, namespace) ? [] : changes.filter(({ key }) => isRestricted(services.rules.restrictions, namespace, key));
  const visible = changes.map((change) => (hidden.includes(change) ? { ...change, value: null } : change));
  await checkSchemas(services, namespace, visible, 'changes');
  for (const change of hidden) {
    await checkSchemas(services, namespace, [change], 'changes').catch((error: unknown) => {
      if (!(error instanceof ServiceError) || error.code !== 'schema-mismatch') throw error;
      throw new ServiceError('schema-mismatch', `the restricted value of ${change.key} does not match its schema: edit the request`);
    });
  }
}

/** Returns the command to propose, and the keys that it deletes, now or once the request is approved. */
export async function validateRequestCommand(
  services: Services,
  call: Call,
  body: StepBody | PublishBody,
): Promise<{ readonly body: CommandBody; readonly deletions: readonly string[] }> {
  const { namespace, number, iteration } = body;
  if (body.type === 'step-change' && !PUBLISHING.has(body.step.kind)) {
    await validateAdvance(services, call, body);
    if ('changes' in body.step) await checkSchemas(services, namespace, body.step.changes, 'operations');
    return { body, deletions: [] };
  }
  // The second read brings the claims of users up to date, which can change without a new epoch.
  const [read] = await Promise.all([
    services.reads.scan(
      namespace,
      { type: 'changeRequest', namespace, number, detail: 'changes' },
      withRestricted(linearizable(call), 'unchecked'),
    ),
    services.reads.ofCluster({ type: 'guard' }, linearizable(call)),
  ]);
  const request = read.data;
  if (request === null) throw notFound(body, { read });
  // A published request never changes again, so the state machine can only repeat its result.
  if (request.state === 'published') return { body, deletions: [] };
  // Nothing else may be left to the state machine: the request could be edited or reopened before the unvalidated command is applied.
  if (request.iteration !== iteration)
    throw new ServiceError(
      'iteration-changed',
      `change request ${number} is at iteration ${request.iteration}, not ${iteration}: read it again`,
      {},
      { read },
    );
  if (request.state !== 'open') throw new ServiceError('request-state', `change request ${number} is not open`, {}, { read });
  if (request.outOfDate.length > 0) throw outOfDate(request.outOfDate, { read });

  const keys = request.changes.map(({ key }) => key);
  const { counted, missing } = new Approvals(services).standingOf({ ...request, keys });
  if (body.type === 'step-change' || body.emergency === null) {
    const waits = body.type === 'step-change' && body.step.kind === 'auto-publish';
    if (!waits && missing.length > 0) throw new ServiceError('not-approved', missing.join('; '), {}, { read });
    requirePlan(services, namespace, keys, planOf(body, request));
  } else if (!services.rules.review(namespace, keys).emergency)
    throw new ServiceError('forbidden', `a policy of ${namespace} does not allow emergency publications: the request needs its approvals`);
  await checkStoredChanges(services, call, namespace, request.changes);
  const deletions = request.changes.filter(({ op }) => op === 'delete').map(({ key }) => key);
  const blinded = body.type === 'publish-change' ? { ...body, ...blindPuts(services, namespace, request.changes) } : body;
  return { body: withApprovals(blinded, counted), deletions };
}
