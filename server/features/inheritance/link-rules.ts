/** The rules that all links satisfy at all times. Every change of a policy is checked against them. */
import { isAsStrict, leavesOut, limitText } from '../../../lib/contract/rollout-metrics.ts';
import { keyPrefixBelow } from '../../../lib/contract/coverage.ts';
import { CONSUMERS_MAX } from '../../../lib/contract/inheritance.ts';
import { type PolicyContent, type PolicyOf, reviewInForce } from '../../../lib/contract/policy.ts';
import { countOf } from '../../../lib/kernel/count-of.ts';
import { pacingInForce, planMs, rolloutInForce } from '../../../lib/contract/rollouts.ts';
import { covers } from '../../../lib/contract/scope.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { hasRightIn } from '../../auth/principal.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { type ProblemExtras, ServiceError } from '../../services/errors.ts';

const NAMED_MAX = 5;

type Rules = Pick<Services, 'rules'>;

/** The policy of a path as it would be after an edit. */
export interface LinkEdit {
  readonly path: string;
  readonly after: PolicyContent;
}

export function policiesAfter({ rules }: Rules, { path, after }: LinkEdit): PolicyOf {
  return (from) => (from === path ? after : rules.policyOf(from));
}

/** Names the consumers that the caller may read, and counts the others. */
export function describeConsumers({ principal }: Call, consumers: readonly string[]): string {
  const names = consumers.filter((one) => hasRightIn(principal.grants, 'read', one));
  const hiddenCount = consumers.length - names.length;
  return joinTruncated([...(hiddenCount === 0 ? [] : [`${countOf(hiddenCount, 'namespace')} that you cannot read`]), ...names], NAMED_MAX);
}

const conflict = (detail: string, extras?: ProblemExtras): ServiceError => new ServiceError('link-conflict', detail, extras);

/** @throws ServiceError `link-conflict` if the namespace is a source or a consumer. A deletion would change resolved values unchecked. */
export function requireUnlinked({ rules }: Rules, call: Call, namespace: string): void {
  const [sources, consumers] = [rules.sources(namespace), rules.consumers(namespace)];
  if (sources.length > 0) {
    const linked = sources.join(', ');
    throw conflict(`${namespace} inherits from ${linked}: remove inherits from its policy first`, {
      link: { reason: 'has-sources', namespace, linked },
    });
  }
  if (consumers.length === 0) return;
  const linked = describeConsumers(call, consumers);
  throw conflict(`${namespace} is inherited by ${linked}: remove it from their inherits first`, {
    link: { reason: 'has-consumers', namespace, linked },
  });
}

function requireLinkable({ rules }: Rules, consumer: string, source: string): void {
  const others = rules.consumers(source).filter((one) => one !== consumer);
  if (source === consumer) throw conflict(`${consumer} cannot inherit from itself`);
  if (!covers(rules.policyOf(source)?.sharedWith ?? [], consumer))
    throw conflict(`${source} is not shared with ${consumer}: check its name, or have its administrator add that to sharedWith`, {
      link: { reason: 'not-shared', namespace: source },
    });
  if (rules.sources(source).length > 0) throw conflict(`${source} inherits values itself, and links do not chain: name its sources too`);
  if (rules.consumers(consumer).length > 0) throw conflict(`others inherit from ${consumer}, and links do not chain`);
  if (others.length >= CONSUMERS_MAX) throw conflict(`${source} has ${CONSUMERS_MAX} consumers, which is the limit`);
}

/** What the policies require for a change of these keys. Higher levels are stricter. */
function requirementsOf(
  namespace: string,
  policyOf: PolicyOf,
  keys: readonly string[],
): readonly (readonly [level: number, text: string])[] {
  const { review, emergency } = reviewInForce(namespace, policyOf, keys);
  const { plan, requiredBy } = rolloutInForce(namespace, policyOf, keys);
  const approvals = Math.max(0, ...review.map(({ value }) => value.approvals));
  const isRequired = requiredBy !== null;
  const instances = isRequired ? (plan.minInstances ?? 1) : 0;
  return [
    [approvals, countOf(approvals, 'approval')],
    [Number(isRequired), 'a rollout'],
    [Number(isRequired && plan.requireHealthCheck === true), 'health checks in rollouts'],
    [instances, `${countOf(instances, 'instance')} in rollouts`],
    [isRequired ? planMs(plan.bake) : 0, `a bake time of ${plan.bake}`],
    [isRequired ? plan.stages.length : 0, countOf(plan.stages.length, 'stage')],
    [isRequired ? 100 - (plan.stages[0] ?? 100) : 0, `a first stage of at most ${plan.stages[0]}%`],
    [Number(isRequired && plan.healthUrl !== undefined), 'a health URL in rollouts'],
    [Number(pacingInForce(namespace, policyOf, keys) !== null), 'paced writes'],
    [Number(!emergency && (approvals > 0 || isRequired)), 'a ban on emergency publications'],
  ];
}

/** The part of a link in which the same policies apply to all keys. */
export interface LinkedFolder {
  readonly consumer: string;
  readonly source: string;
  readonly folder: string;
}

/** A source needs each required metric of a consumer by name, for the same services, and with the same limits or stricter ones. Another query is a delegation. */
function unmetMetric(policyOf: PolicyOf, { consumer, source, folder }: LinkedFolder): string | undefined {
  const { plan, requiredBy } = rolloutInForce(consumer, policyOf, [folder]);
  const { metrics = [] } = rolloutInForce(source, policyOf, [folder]).plan;
  const unmet = plan.metrics?.find(
    (metric) => requiredBy !== null && !metrics.some((one) => one.name === metric.name && isAsStrict(one, metric)),
  );
  if (unmet !== undefined) return `the metric ${unmet.name} with a limit of ${limitText(unmet)}`;
  const [skipped] = (requiredBy === null ? [] : (plan.metrics ?? [])).flatMap((metric) =>
    (metrics.find(({ name }) => name === metric.name)?.except ?? [])
      .filter((service) => (!service.includes('@') || service.endsWith(`@${consumer}`)) && !leavesOut(metric, service))
      .map((service) => `the metric ${metric.name} for the service ${service}`),
  );
  return skipped;
}

/** The links that exist after an edit, and to whose source or consumer its policy applies. */
export function linkedFolders({ rules }: Rules, { path, after }: LinkEdit): readonly LinkedFolder[] {
  const paths = [path, ...(after.except ?? []), ...(after.review?.except ?? [])];
  const foldersOf = (namespace: string): readonly string[] => [
    ...rules.folders(namespace),
    ...paths.flatMap((one) => keyPrefixBelow(one, namespace) ?? []),
  ];
  const editedLinks = (after.inherits ?? []).map((source) => ({ consumer: path, source }));
  return [...rules.links().filter(({ consumer }) => consumer !== path), ...editedLinks]
    .filter(({ consumer, source }) => source !== path || covers(after.sharedWith ?? [], consumer))
    .filter(({ consumer, source }) => keyPrefixBelow(path, consumer) !== null || keyPrefixBelow(path, source) !== null)
    .flatMap((link) => [...new Set(['', ...foldersOf(link.consumer), ...foldersOf(link.source)])].map((folder) => ({ ...link, folder })));
}

/** The consumers with which an edit no longer shares their source. */
export function unsharedConsumers({ rules }: Rules, { path, after }: LinkEdit): readonly string[] {
  return rules.consumers(path).filter((consumer) => !covers(after.sharedWith ?? [], consumer));
}

/**
 * @param shouldUnlink whether the links of `unsharedConsumers` are removed first
 * @throws ServiceError `link-conflict`
 */
export function requireValidLinks(services: Rules, call: Call, edit: LinkEdit, shouldUnlink: boolean): void {
  const { path, after } = edit;
  const { inherits = [], sharedWith = [] } = after;
  if (path === '' && inherits.length + sharedWith.length > 0)
    throw new ServiceError('link-conflict', 'inherits and sharedWith apply to one namespace: set them in its policy');
  for (const source of inherits) requireLinkable(services, path, source);
  const dropped = shouldUnlink ? [] : unsharedConsumers(services, edit);
  if (dropped.length > 0)
    throw new ServiceError(
      'link-conflict',
      `${path} has to stay shared with ${describeConsumers(call, dropped)}: remove it from their inherits first, or take the values away from them with --unlink (?unlink=true)`,
      { link: { reason: 'has-consumers', namespace: path, linked: describeConsumers(call, dropped) } },
    );
  const policyOf = policiesAfter(services, edit);
  for (const { consumer, source, folder } of linkedFolders(services, edit)) {
    const sourceRequirements = requirementsOf(source, policyOf, [folder]);
    const unmet =
      requirementsOf(consumer, policyOf, [folder]).find(([level], at) => level > (sourceRequirements[at]?.[0] ?? 0))?.[1] ??
      unmetMetric(policyOf, { consumer, source, folder });
    if (unmet === undefined) continue;
    const requirementText = unmet + (folder === '' ? '' : ` for ${folder}`);
    const shownConsumer = hasRightIn(call.principal.grants, 'read', consumer) ? consumer : undefined;
    throw new ServiceError(
      'link-conflict',
      `${describeConsumers(call, [consumer])} requires ${requirementText}, and its source ${source} would not: a source has to require at least what its consumers do`,
      { link: { reason: 'weaker-source', namespace: source, consumer: shownConsumer, requirement: requirementText } },
    );
  }
}
