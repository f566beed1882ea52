/** Decides what the home page calls to a user's attention, and in which order. Pure. */
import type { StopGroup } from '../../lib/changes/stops.ts';
import { type Phase, isCancelledByUser, phaseOf } from '../../lib/contract/life-cycle.ts';
import type { RequestSummary } from '../../lib/contract/schemas/change-requests.ts';
import { isProduction } from '../../lib/contract/stages.ts';
import type { NamespaceFailures } from '../rollouts/instance-troubles.ts';
import { withQueueFirst } from '../rollouts/queues.ts';

export interface ProblemFacts {
  readonly userId: string;
  /** The requests that wait for the user. */
  readonly reviews: readonly RequestSummary[];
  readonly open: readonly RequestSummary[];
  readonly failures: readonly NamespaceFailures[];
  /** The environments on the page, by their worst instances. */
  readonly listed: Readonly<Record<'failing' | 'stuck', readonly string[]>>;
  readonly stops: ReadonlyMap<string, readonly StopGroup[]>;
  readonly areStopsRead: boolean;
}

export type Problem =
  | ({ readonly kind: 'failures' } & NamespaceFailures)
  /** One for all, because an instance is listed in its sources too. */
  | { readonly kind: 'failing' | 'stuck'; readonly namespaces: readonly string[] }
  | { readonly kind: 'request'; readonly request: RequestSummary }
  | { readonly kind: 'stops'; readonly namespace: string; readonly groups: readonly StopGroup[] };

/** Those that call for action, the worst first, and those that only inform. */
export type RankedProblems = Readonly<Record<'urgent' | 'others', readonly Problem[]>>;

/** Rollouts that have gone wrong come first, then reviews, which have rank 0, and then what proceeds by itself. */
const RANKS: Partial<Record<Phase, number>> = { 'rolled-back': -2, cancelled: -2, paused: -1, running: 1, waiting: 2 };
const rankOf = (request: RequestSummary): number => RANKS[phaseOf(request)] ?? 0;

type Named = Readonly<{ namespace: string }>;
const productionFirst = (a: Named, b: Named): number => Number(isProduction(b.namespace)) - Number(isProduction(a.namespace));

/** A rollout that is under way concerns everybody. One that has failed concerns those who had a part in it. */
function concerns(userId: string, request: RequestSummary): boolean {
  const { mine, reviews, stopped } = request;
  const phase = phaseOf(request);
  if (phase === 'waiting' || phase === 'running' || phase === 'paused') return true;
  const hasFailed = phase === 'rolled-back' || (phase === 'cancelled' && stopped !== undefined && !isCancelledByUser(stopped));
  return hasFailed && (mine === true || stopped?.by.id === userId || reviews.some(({ reviewer }) => reviewer.id === userId));
}

/** The requests that wait for the user, and the rollouts that concern them. Waiting ones are in the order of the queue. */
function rankRequests({ userId, reviews, open }: ProblemFacts): readonly RequestSummary[] {
  const rollouts = open.filter((request) => concerns(userId, request));
  const all = [...new Map([...reviews, ...rollouts].map((request) => [`${request.namespace} ${request.number}`, request])).values()];
  return withQueueFirst(all).toSorted((a, b) => rankOf(a) - rankOf(b));
}

/** Failures in production and exits come first. An environment on the page may know of a failure before the list of the cluster does. */
function rankInstances({ failures, listed }: ProblemFacts): readonly Problem[] {
  const counted = new Set(failures.map(({ namespace }) => namespace));
  return [
    ...failures
      .filter(({ count }) => count > 0)
      .toSorted((a, b) => productionFirst(a, b) || Number(a.exit === undefined) - Number(b.exit === undefined) || b.count - a.count)
      .map((one) => ({ kind: 'failures' as const, ...one })),
    ...(['failing', 'stuck'] as const)
      .map((kind) => ({ kind, namespaces: listed[kind].filter((namespace) => !counted.has(namespace)) }))
      .filter(({ namespaces }) => namespaces.length > 0),
  ];
}

export function rankProblems(facts: ProblemFacts): RankedProblems {
  const { stops, areStopsRead } = facts;
  const requests = rankRequests(facts);
  const isOf = ([stop]: StopGroup, { namespace, number }: RequestSummary): boolean =>
    stop.namespace === namespace && stop.request === number;
  const isUrgent = (request: RequestSummary): boolean => {
    if (phaseOf(request) === 'rolled-back' && areStopsRead)
      return stops.get(request.namespace)?.some((group) => isOf(group, request)) === true;
    return request.state === 'open' ? rankOf(request) <= 0 : isProduction(request.namespace);
  };
  const urgent = requests.filter(isUrgent);
  // A request stands for its stop.
  const stopped = Array.from(stops, ([namespace, groups]) => ({ kind: 'stops' as const, namespace, groups }))
    .filter(({ groups }) => !groups.every((group) => urgent.some((request) => isOf(group, request))))
    .toSorted(productionFirst);
  const problemOf = (request: RequestSummary): Problem => ({ kind: 'request', request });
  return {
    // A stop may stay for its whole day, so it must not displace reviews.
    urgent: [...rankInstances(facts), ...urgent.map(problemOf), ...stopped],
    others: requests.filter((request) => !isUrgent(request)).map(problemOf),
  };
}
