/** Says what a rollout waits for, and what a published one has not tested. A caller learns only the names of namespaces that they may read. */
import type { ProblemCode } from '../../../lib/contract/problems.ts';
import { ACTIVE_MAX, type DirectWait, NOT_TESTED_TEXTS, type Wait } from '../../../lib/contract/rollouts.ts';
import type { RequestSummary } from '../../../lib/contract/schemas/change-requests.ts';
import type { Sentence } from '../../../lib/contract/sentence.ts';
import { countOf } from '../../../lib/kernel/count-of.ts';
import { type Principal, hasRightIn } from '../../auth/principal.ts';
import { ServiceError } from '../../services/errors.ts';
import { timeOf } from '../../services/rows.ts';
import type { RequestHead } from '../../state/types.ts';

/** A refusal to start a rollout now. One that was set to start when approved waits instead. */
export class WaitError extends ServiceError {
  readonly wait: Wait;

  constructor(code: ProblemCode, detail: Sentence | string, wait: Wait) {
    super(code, detail);
    this.wait = wait;
  }
}

const mayRead = ({ grants }: Principal, namespace: string): boolean => hasRightIn(grants, 'read', namespace);

/** Whether a wait ends with other rollouts. Any other may need a user. */
export function isForTurn({ cause }: Pick<Wait, 'cause'>): boolean {
  return cause === 'rollout' || cause === 'queue' || cause === 'limit';
}

/** @param own the namespace of the request that waits */
export function waitText(principal: Principal, own: string, wait: Wait): string {
  const text = causeText(principal, own, wait);
  return wait.first === undefined ? text : `${text}, which waits for ${causeText(principal, own, wait.first)}`;
}

function causeText(principal: Principal, own: string, { cause, namespace, number, kind }: DirectWait): string {
  const isVisible = mayRead(principal, namespace);
  const place = isVisible ? namespace : 'a linked namespace that you cannot read';
  const request = isVisible && number !== null ? `${namespace === own ? '' : `${namespace} `}#${number}` : place;
  return {
    rollout: kind === 'returning' ? `the instances to return from the rollback of ${request}` : `the rollout of ${request}`,
    queue: `the ${kind === 'undo' ? 'undo' : 'older request'} ${isVisible ? '' : 'of '}${request}`,
    limit: `one of the ${ACTIVE_MAX} rollouts in its group to end`,
    'no-instances': `${countOf(number ?? 1, 'connected instance')} of ${place}`,
    'health-check-required': 'a health check in every instance',
    unhealthy: 'the health URL to pass',
    'storage-full': 'free storage',
  }[cause];
}

export function describeWait(principal: Principal, head: RequestHead): RequestSummary['waiting'] {
  if (head.waiting === undefined) return undefined;
  const { cause, namespace, number, kind, sinceMs } = head.waiting;
  const isBehind = (cause === 'rollout' || cause === 'queue') && number !== null && mayRead(principal, namespace);
  const text = waitText(principal, head.namespace, head.waiting);
  return {
    cause,
    since: timeOf(sinceMs),
    text,
    returning: kind === 'returning' || undefined,
    ...(isBehind ? { behind: { namespace, number } } : {}),
  };
}

/** The service of an inheriting instance is named like `web@shop/prod`. */
function visibleService(principal: Principal, service: string): string {
  const at = service.lastIndexOf('@');
  return at < 0 || mayRead(principal, service.slice(at + 1)) ? service : `${service.slice(0, at)} of a consumer`;
}

/** What was not tested before a request was published; undefined if nothing is known. */
export function gapsOf(principal: Principal, { rollout, published }: Pick<RequestHead, 'rollout' | 'published'>): string[] | undefined {
  if (published?.notTested !== undefined) return [NOT_TESTED_TEXTS[published.notTested]];
  if (rollout?.state !== 'published') return undefined;
  const { plan, untested, metricWarning, unaffected, excused, skipsBake, downServices } = rollout;
  const failing = [
    ...(excused?.healthUrl === true ? ['the health URL'] : []),
    ...(excused?.metrics ?? []).map((name) => `the metric ${name}`),
  ];
  const gaps = [
    unaffected && NOT_TESTED_TEXTS.unaffected,
    downServices &&
      `not tested on ${downServices.map((one) => visibleService(principal, one)).join(', ')}, where no instance had worked for 60 s`,
    downServices && plan.healthUrl && excused?.healthUrl !== true ? 'the health URL did not count' : undefined,
    skipsBake && 'without bake times, as the undo of a recent change',
    ...failing.map((check) => `${check} was failing before, and did not count`),
    metricWarning,
  ].filter((gap) => gap !== undefined);
  if (untested === undefined) return gaps.length === 0 ? undefined : gaps;
  const names = untested.names.filter((one) => mayRead(principal, one));
  const others = countOf(untested.count - names.length, names.length === 0 ? 'consumer' : 'more consumer');
  const consumers = names.length === 0 ? others : names.join(', ') + (untested.count > names.length ? ` and ${others}` : '');
  return [`untested in ${consumers}, which had no instances`, ...gaps];
}
