/** The write checks that concern review. `../write-checks.ts` puts them in order. */
import { namespacePath } from '../../../lib/contract/api-paths.ts';
import type { CommandBody, ProposedChange, PublishBody, StepBody, QueryResult } from '../../state/types.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireSchemas } from '../schemas/match.ts';
import { Approvals } from './approvals.ts';
import { conflictsOf, hasNothingLeft } from './conflicts.ts';
import { pendingDependencies, awaitedText } from './dependencies.ts';
import { notFound, outOfDateError } from './errors.ts';
import { canReveal, withRestricted } from '../../services/reveal-permission.ts';
import { isRestricted } from '../../../lib/contract/restricted.ts';
import { policyName, coveredPart } from '../../services/rules/policy-names.ts';
import { KeysRefused, type KeyRefusal } from '../../services/write/check-runner.ts';

/** Where review is required, the only direct write is the deletion of an empty namespace. @throws ServiceError `review-required` */
export function checkDirectReview(
  { rules }: Pick<Services, 'rules'>,
  namespace: string,
  body: CommandBody,
  keys: readonly string[],
): CommandBody {
  const [rule] = rules.review(namespace, keys).review;
  if (rule === undefined) return body;
  if (body.type === 'delete-namespace') return { ...body, ifEmpty: true };
  throw new KeysRefused(reviewRequired(rule.from, namespace), () =>
    keys.flatMap((key) =>
      rules
        .review(namespace, [key])
        .review.slice(0, 1)
        .map(({ from }): KeyRefusal => [key, reviewRequired(from, namespace)]),
    ),
  );
}

function reviewRequired(policy: string, namespace: string): ServiceError {
  return new ServiceError(
    'review-required',
    `${policyName(policy)} requires review of changes to ${coveredPart(policy, namespace)}: open a change request in the console, with --when-approved on the command line, or by POST ${namespacePath(namespace)}/change-requests`,
    { policy },
  );
}

/**
 * Validates changes against the schemas.
 *
 * @param list name of the list that the pointers of errors refer to
 */
export async function checkSchemas(
  services: Services,
  call: Call,
  namespace: string,
  changes: readonly ProposedChange[],
  list: string,
): Promise<void> {
  const puts = changes.flatMap(({ key, type, value }) => (type === null || value === null ? [] : [{ key, type, value }]));
  await requireSchemas(services, call, namespace, puts, (key) => `/${list}/${changes.findIndex((change) => change.key === key)}/value`);
}

/** Whether a step leads to a publication, and is checked like one. */
export function isPublishing({ kind }: StepBody['step']): boolean {
  return kind === 'auto-publish' || kind === 'rollout-start' || kind === 'rollout-stage';
}

export function withApprovals(body: StepBody | PublishBody, approvals: readonly string[]): CommandBody {
  if (body.type === 'publish-change') return { ...body, approvals };
  return body.step.kind === 'rollout-start' ? { ...body, step: { ...body.step, approvals } } : body;
}

/** Schema errors describe the value, so a caller who may not reveal it learns only its key. */
export async function checkStoredChanges(
  services: Services,
  call: Call,
  namespace: string,
  changes: readonly ProposedChange[],
): Promise<void> {
  const hidden = new Set(
    canReveal(call, namespace) ? [] : changes.filter(({ key }) => isRestricted(services.rules.restrictions, namespace, key)),
  );
  const visible = changes.map((change) => (hidden.has(change) ? { ...change, value: null } : change));
  await checkSchemas(services, call, namespace, visible, 'changes');
  await checkSchemas(services, call, namespace, [...hidden], 'changes').catch((error: unknown) => {
    if (!(error instanceof ServiceError) || error.code !== 'schema-mismatch') throw error;
    throw new ServiceError(
      'schema-mismatch',
      `the restricted value of ${error.extras.errors?.[0]?.key} does not match its schema: edit the request`,
    );
  });
}

type RequestRead = ReadResult<NonNullable<QueryResult<'changeRequest'>>>;

/** Reads the request that a command is to publish. @throws ServiceError unless it is published, or open and up to date at that iteration */
export async function readPublishable(services: Services, call: Call, body: StepBody | PublishBody): Promise<RequestRead> {
  const { namespace, number, iteration } = body;
  // The second read brings the claims of users up to date, which can change without a new epoch.
  const [read] = await Promise.all([
    services.reads.scan(
      namespace,
      { type: 'changeRequest', namespace, number, detail: 'changes' },
      withRestricted(linearizable(call), 'unchecked'),
    ),
    services.reads.readCluster({ type: 'guard' }, linearizable(call)),
  ]);
  const request = read.data;
  if (request === null) throw notFound(body, { read });
  if (request.state === 'published') return { ...read, data: request };
  // Nothing else may be left to the state machine: the request could be edited or reopened before the unvalidated command is applied.
  if (request.iteration !== iteration)
    throw new ServiceError(
      'iteration-changed',
      `change request ${number} is at iteration ${request.iteration}, not ${iteration}: read it again`,
      {},
      { read },
    );
  if (request.state !== 'open') throw new ServiceError('request-state', `change request ${number} is not open`, {}, { read });
  const conflicts = conflictsOf(services, request);
  if (conflicts.length > 0) throw outOfDateError(conflicts, { read });
  return { ...read, data: request };
}

/** Returns whether the request waits for another. @throws ServiceError `request-state` if so, unless the step only turns `whenApproved` on */
export async function checkDependencies(services: Services, call: Call, body: StepBody | PublishBody, read: RequestRead): Promise<boolean> {
  const awaited = await pendingDependencies(services, linearizable(call), read.data);
  if (awaited.length === 0 || (body.type === 'step-change' && body.step.kind === 'auto-publish')) return awaited.length > 0;
  throw new ServiceError(
    'request-state',
    `change request ${body.number} can be published only after ${awaitedText(awaited)}`,
    {},
    { read },
  );
}

/** Returns the approvals that count. @throws ServiceError `not-approved`, or `forbidden` for an emergency that no policy allows */
export function requireApprovals(
  services: Services,
  body: StepBody | PublishBody,
  read: RequestRead,
  keys: readonly string[],
): readonly string[] {
  const { namespace } = body;
  const { counted, missing } = new Approvals(services).statusOf({ ...read.data, keys });
  if (body.type === 'step-change' || body.emergency === null) {
    const isAutoPublish = body.type === 'step-change' && body.step.kind === 'auto-publish';
    const writesNothing = body.type === 'publish-change' && hasNothingLeft(services, read.data);
    if (!isAutoPublish && !writesNothing && missing.length > 0) throw new ServiceError('not-approved', missing.join('; '), {}, { read });
  } else if (!services.rules.review(namespace, keys).emergency)
    throw new ServiceError('forbidden', `a policy of ${namespace} does not allow emergency publications: the request needs its approvals`);
  return counted;
}
