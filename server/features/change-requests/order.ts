/**
 * Decides whose turn it is to roll out. Pure. A source and its consumer share instances, and if both rolled out at once, a failure could be
 * blamed on the wrong values. So a namespace takes turns with its links.
 */
import { type Place, byPlace } from '../../../lib/contract/queue.ts';
import { ACTIVE_MAX, type Wait } from '../../../lib/contract/rollouts.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';

/** A rollout that has its turn: it runs, is paused, or its instances are returning. */
export interface Turn {
  readonly namespace: string;
  readonly number: number;
  readonly isReturning: boolean;
  readonly isUndo?: true | undefined;
}

export interface Queued extends Place {
  /** The stored cause of its wait. */
  readonly waiting?: Wait | undefined;
  /** Whether it was edited after its last rollout. */
  readonly isRolloutOutdated?: boolean | undefined;
}

export interface QueueState {
  /** In any order. Of each namespace, only the first one matters. */
  readonly queued: readonly Queued[];
  readonly turns: readonly Turn[];
  /** The sources and consumers of a namespace. */
  readonly linksOf: (namespace: string) => readonly string[];
  readonly groupOf: (namespace: string) => string;
}

export function waitForTurn({ namespace, number, isReturning }: Turn): Wait {
  return { cause: 'rollout', namespace, number, kind: isReturning ? 'returning' : undefined };
}

function waitBehind({ namespace, number, isUndo, waiting }: Queued): Wait {
  const first = waiting?.first ?? waiting;
  return {
    cause: 'queue',
    namespace,
    number,
    kind: isUndo && 'undo',
    first: first && { cause: first.cause, namespace: first.namespace, number: first.number, kind: first.kind },
  };
}

/** The running and paused rollouts that an undo of a namespace ends. */
export function turnsInTheWay(namespace: string, { turns, linksOf }: QueueState): readonly Turn[] {
  const rivals = new Set([namespace, ...linksOf(namespace)]);
  return turns.filter((one) => rivals.has(one.namespace) && !one.isReturning && one.isUndo === undefined);
}

/** What an undo waits for, apart from the rollouts that it ends: only other undos. */
export function waitOfUndo(request: Queued, state: QueueState): Wait | null {
  return waitOf(request, { ...state, turns: state.turns.filter(({ isUndo, isReturning }) => isUndo === true && !isReturning) });
}

/** What goes before the rollout of an approved request; null if it is its turn. */
export function waitOf(request: Queued, { queued, turns, linksOf, groupOf }: QueueState): Wait | null {
  const own = request.namespace;
  const rivals = new Set([own, ...linksOf(own)]);
  // A request that tries the same values again still has its turn.
  const isRetry = ({ namespace, number, isReturning }: Turn): boolean =>
    isReturning && namespace === own && number === request.number && request.isRolloutOutdated !== true;
  const others = turns.filter((one) => rivals.has(one.namespace) && !isRetry(one));
  const turn = others.find(({ namespace }) => namespace === own) ?? others[0];
  if (turn !== undefined) return waitForTurn(turn);

  const before = queued.filter((one) => rivals.has(one.namespace) && byPlace(one, request) < 0).toSorted(byPlace);
  const firsts = [...groupBy(before, ({ namespace }) => namespace).values()].flatMap(([first]) => first ?? []);
  const ahead = firsts.find(({ namespace, waiting }) => namespace === own || waiting?.cause !== 'no-instances');
  if (ahead !== undefined) return waitBehind(ahead);

  const inGroup = turns.filter(({ namespace, isReturning }) => !isReturning && groupOf(namespace) === groupOf(own));
  return inGroup.length < ACTIVE_MAX ? null : { cause: 'limit', namespace: own, number: null };
}
