/** Enforces the policy field `rollout`. */
import { commandFor } from '../../../lib/contract/change-requests.ts';
import { isAsStrict, leavesOut } from '../../../lib/contract/rollout-metrics.ts';
import { MAX_UNAVAILABLE_DEFAULT, type MaxUnavailable, unavailableLimit } from '../../../lib/contract/instances.ts';
import type { PolicyContent } from '../../../lib/contract/policy.ts';
import { type Plan, completePlan, type Metric, isSamePlan, isActive, waivesMetrics } from '../../../lib/contract/rollouts.ts';
import { type Sentence, cliCommand, sentence } from '../../../lib/contract/sentence.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import type { CommandBody, PublishBody, RequestHead, StepBody } from '../../state/types.ts';
import { policyName, coveredPart } from '../../services/rules/policy-names.ts';
import type { Call } from '../../services/call.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { KeysRefused, type KeyRefusal } from '../../services/write/check-runner.ts';

const DIRECT_ADVICE =
  'use "Roll out gradually" in the console, --when-approved on the command line, or publish a change request with "rollout": {}';

function rolloutRequired(path: string, namespace: string, advice: Sentence | string = DIRECT_ADVICE): ServiceError {
  const rule = `${policyName(path)} requires a staged rollout of changes to ${coveredPart(path, namespace)}`;
  return new ServiceError('rollout-required', sentence`${rule}: ${advice}`, { policy: path });
}

function requestAdvice({ namespace, number, iteration, rollout }: RequestHead): Sentence {
  if (isActive(rollout?.state))
    return sentence`this one is published after its last stage, and "${cliCommand(`rollout status ${namespace} ${number} --watch`)}" waits for that`;
  const command = commandFor('rollout start', { namespace, number, iteration });
  return sentence`start it with "${command}", or publish with "rollout": {}`;
}

/** Where a rollout is required, the only direct write is the deletion of an empty namespace. @throws ServiceError `rollout-required` */
export function checkDirectRollout(
  { rules }: Pick<Services, 'rules'>,
  namespace: string,
  body: CommandBody,
  keys: readonly string[],
): CommandBody {
  const { requiredBy } = rules.rollout(namespace, keys);
  if (requiredBy === null) return body;
  if (body.type === 'delete-namespace') return { ...body, ifEmpty: true };
  throw new KeysRefused(rolloutRequired(requiredBy, namespace), () =>
    keys.flatMap((key): KeyRefusal[] => {
      const path = rules.rollout(namespace, [key]).requiredBy;
      return path === null ? [] : [[key, rolloutRequired(path, namespace)]];
    }),
  );
}

/** The plan that a command schedules or starts; undefined for all at once, which includes ending a rollout before its last stage has passed. */
export function planOf(body: StepBody | PublishBody): Plan | undefined {
  return body.type === 'step-change' && 'plan' in body.step ? body.step.plan : undefined;
}

/** @param plan the plan by which the keys are to be published; undefined for all at once */
export function requirePlan(
  { rules }: Pick<Services, 'rules'>,
  request: RequestHead,
  keys: readonly string[],
  plan: Plan | undefined,
): void {
  const { namespace } = request;
  const { plan: requiredPlan, requiredBy } = rules.rollout(namespace, keys);
  if (requiredBy === null) return;
  if (plan === undefined) throw rolloutRequired(requiredBy, namespace, requestAdvice(request));
  for (const { plan: keyPlan, requiredBy: keyPolicy } of keys.map((key) => rules.rollout(namespace, [key]))) {
    if (keyPolicy !== null && !isSamePlan(keyPlan, requiredPlan))
      throw new ServiceError(
        'rollout-required',
        `${policyName(requiredBy)} and ${policyName(keyPolicy)} prescribe different rollout plans: change their keys in separate requests`,
      );
  }
  if (!isSamePlan(plan, requiredPlan))
    throw new ServiceError(
      'rollout-required',
      `${policyName(requiredBy)} prescribes another rollout plan: start the rollout without a plan of your own`,
    );
}

/** Checks a step that ends the bake time of a stage early. Other steps pass. */
export async function checkAdvance({ reads, rules }: Services, call: Call, { namespace, number, step }: StepBody): Promise<void> {
  if (step.kind !== 'rollout-control' || step.action !== 'advance') return;
  const { data } = await reads.scan(namespace, { type: 'changeRequest', namespace, number, detail: 'head' }, linearizable(call));
  if (data?.rollout === undefined || !isActive(data.rollout.state)) return;
  const { keys } = data;
  const { plan } = data.rollout;
  const waives = waivesMetrics(data.rollout);
  if (rules.rollout(namespace, keys).requiredBy === null || (plan.bake === 'manual' && !waives)) return;
  const rule = `the full bake time${waives ? ' and passing metrics' : ''}`;
  if (!rules.review(namespace, keys).emergency)
    throw new ServiceError('rollout-required', `the policies of ${namespace} require ${rule}, even in an emergency`);
  // An advance has a text only in an emergency.
  if (step.text === '')
    throw new ServiceError(
      'rollout-required',
      `a policy of ${namespace} requires ${rule}: an administrator can end ${waives ? 'the stage' : 'it'} with an emergency reason`,
    );
}

/** A number and a percentage cannot be compared, so a change from one to the other counts. */
export function allowsMoreUnavailable(
  before: MaxUnavailable = MAX_UNAVAILABLE_DEFAULT,
  after: MaxUnavailable = MAX_UNAVAILABLE_DEFAULT,
): boolean {
  return after !== 1 && (typeof before !== typeof after || unavailableLimit(after, 100) > unavailableLimit(before, 100));
}

/** The metrics that a later plan no longer enforces with the same query, for the same services, and with the same limits or stricter ones. */
export function lostMetrics({ metrics = [] }: Pick<Plan, 'metrics'>, after: Pick<Plan, 'metrics'>): readonly Metric[] {
  const replaces = (one: Metric, metric: Metric): boolean =>
    one.query === metric.query && isAsStrict(one, metric) && (one.except ?? []).every((service) => leavesOut(metric, service));
  return metrics.filter((metric) => after.metrics?.some((one) => replaces(one, metric)) !== true);
}

export function weakenedRollout(
  where: string,
  { rollout: before = {} }: PolicyContent,
  { rollout: after = {} }: PolicyContent,
): readonly string[] {
  const isLost = (field: 'required' | 'requireHealthCheck' | 'paceWrites'): boolean => before[field] === true && after[field] !== true;
  const staysSet = (field: 'required' | 'paceWrites'): boolean => before[field] === true && after[field] === true;
  const { minInstances = 1 } = before;
  const findings = {
    [`changes in ${where} no longer need a rollout`]: isLost('required'),
    [`the required rollout plan of ${where} changes`]:
      staysSet('required') && !isSamePlan(completePlan(before), completePlan({ ...after, metrics: before.metrics })),
    [`rollouts in ${where} no longer need health checks`]: isLost('requireHealthCheck'),
    [`rollouts in ${where} no longer need ${minInstances} instances`]: (after.minInstances ?? 1) < minInstances,
    [`a metric of rollouts in ${where} is removed or changed`]: lostMetrics(before, after).length > 0,
    [`direct writes in ${where} are no longer paced`]: isLost('paceWrites'),
    [`more instances may restart at once after a direct write in ${where}`]:
      staysSet('paceWrites') && allowsMoreUnavailable(before.maxUnavailable, after.maxUnavailable),
  };
  return Object.keys(findings).filter((text) => findings[text]);
}
