/** Decides between requests that are under way for the same key. Only one value of a key can be published: it outdates the others. */
import { COMMAND_EVENTS_MAX } from '../../../lib/contract/batch-limits.ts';
import { commandFor } from '../../../lib/contract/change-requests.ts';
import { isUnderWay } from '../../../lib/contract/life-cycle.ts';
import type { ApplyContext } from '../apply/context.ts';
import { isRolling, rollBack } from '../rollouts/record.ts';
import { isAtManagedLevel } from '../stops/marks.ts';
import { isAtKeyStopsLevel, stopRequest, stopperOf } from '../stops/record.ts';
import { recordStep, refuse } from './record.ts';
import type { Compatible, RequestHead, RequestRefusal, RequestResult } from './types.ts';

/** Audit events of a command besides those of its entries and of the requests that it ends. */
const OWN_EVENTS_MAX = 4;

interface Rival {
  readonly head: RequestHead;
  /** Its keys that the other request has too. Never empty. */
  readonly shared: readonly string[];
  /** Those of them that the proposer has not found compatible. */
  readonly differing: readonly string[];
}

interface Ending {
  /** The number of audit events that the command has written for its entries or stops. */
  readonly entryEvents: number;
  readonly isImmediate: boolean;
}

/** Whether a request is known to be set to roll out, and has not started. One without a plan of its own gets a policy's once it waits. */
export function isSetToRollOut({ state, whenApproved, plan, waiting }: RequestHead): boolean {
  return state === 'open' && whenApproved !== null && (plan ?? waiting) !== undefined;
}

/** The other requests that change some keys, and that are rolling out or set to be published. The one that rolls out comes first. */
function rivalsOf({ statements }: ApplyContext, own: RequestHead, keys: ReadonlySet<string>, compatible: Compatible): readonly Rival[] {
  const { namespace } = own;
  const { requests, rollouts } = statements;
  const latest = rollouts.latest.get({ namespace })?.number ?? [];
  const numbers = new Set([latest, requests.scheduled.all({ namespace }).map(({ number }) => number)].flat());
  const exempt = new Set(compatible.map(({ number, key }) => `${number} ${key}`));
  return [...numbers].flatMap((number) => {
    const head = number === own.number ? null : requests.head({ namespace, number });
    if (head === null || !isUnderWay(head)) return [];
    const shared = requests.changes(head).flatMap(({ op, key }) => (op !== 'describe' && keys.has(key) ? key : []));
    return shared.length === 0 ? [] : { head, shared, differing: shared.filter((key) => !exempt.has(`${number} ${key}`)) };
  });
}

/**
 * Rolls back or cancels requests, and returns their numbers. One command has only so many audit events. The leader cancels the rest once
 * they are out of date.
 */
function endAll(
  context: ApplyContext,
  rivals: readonly Rival[],
  textOf: (rival: Rival) => string,
  { entryEvents, isImmediate }: Ending,
): readonly number[] {
  return rivals.slice(0, COMMAND_EVENTS_MAX - OWN_EVENTS_MAX - entryEvents).map((rival) => {
    const { head } = rival;
    const text = textOf(rival);
    if (isRolling(head)) {
      const immediate = (isImmediate && head.rollout.plan.maxUnavailable !== undefined) || undefined;
      rollBack(context, { ...head, rollout: { ...head.rollout, immediate } }, 'overwritten', text);
    } else recordStep(context, { ...head, whenApproved: null }, { kind: 'cancel-auto-publish', action: 'request.auto-publish-off', text });
    return head.number;
  });
}

export function withEnded(result: RequestResult, ended: readonly number[]): RequestResult {
  return result.kind === 'request' && ended.length > 0 ? { ...result, ended } : result;
}

/** Ends the requests for the keys of an emergency write. At level 12, they get the stops that the emergency itself has later. */
export function endOverruled(
  context: ApplyContext,
  emergency: RequestHead,
  keys: ReadonlySet<string>,
  compatible: Compatible,
): readonly number[] {
  // A waiting request of `apply` goes on if the emergency has written the values that it proposes.
  const goesOn = ({ head, differing }: Rival): boolean =>
    isAtManagedLevel(context) && head.origin === 'apply' && !isRolling(head) && differing.length === 0;
  const rivals = rivalsOf(context, emergency, keys, compatible).filter((rival) => !goesOn(rival));
  for (const { head, differing } of isAtKeyStopsLevel(context) ? [] : rivals)
    if (isRolling(head) || isSetToRollOut(head)) stopRequest(context, head, stopperOf(context, 'overwritten'), new Set(differing));
  const textOf = ({ shared }: Rival): string => `${context.actor.name} wrote ${shared[0]} in an emergency`;
  return endAll(context, rivals, textOf, { entryEvents: emergency.changeCount, isImmediate: true });
}

/** Ends the requests that would publish a key which an undo stops. Their other keys get no stop. */
export function endCarriers(context: ApplyContext, namespace: string, carriers: Compatible, ending: Ending): readonly number[] {
  const rivals = [...new Map(carriers.map(({ number, key }) => [number, key]))].flatMap(([number, key]) => {
    const head = context.statements.requests.head({ namespace, number });
    return head !== null && isUnderWay(head) ? { head, shared: [key], differing: [] } : [];
  });
  const textOf = ({ shared }: Rival): string => `${context.actor.name} has undone this change of ${shared[0]}`;
  return endAll(context, rivals, textOf, ending);
}

/**
 * Makes way for a request that joins the queue. Another value for a queued key is refused, but an undo ends the request that has it.
 *
 * @param compatible undefined if the proposer has not compared, as the leader does not for a request that has joined already
 * @returns the numbers of the ended requests
 */
export function claimKeys(context: ApplyContext, own: RequestHead, compatible: Compatible | undefined): readonly number[] | RequestRefusal {
  if (compatible === undefined) return [];
  const keys = new Set(context.statements.requests.changes(own).flatMap(({ op, key }) => (op === 'describe' ? [] : key)));
  const rivals = rivalsOf(context, own, keys, compatible).filter(
    ({ head, differing }) => differing.length > 0 && (isRolling(head) || isSetToRollOut(head)),
  );
  const textOf = ({ differing }: Rival): string => `${context.actor.name} is undoing ${differing[0]} with #${own.number}`;
  if (own.isUndo === true) return endAll(context, rivals, textOf, { entryEvents: 0, isImmediate: false });
  const [first] = rivals;
  if (first === undefined) return [];
  const { namespace, number } = first.head;
  const rival = `change request ${number} ${isRolling(first.head) ? 'is rolling out' : 'waits to roll out'} another change of ${first.differing[0]}`;
  return refuse(
    'key-queued',
    `${rival}: wait until it is published, or end it with "${commandFor('rollout rollback', { namespace, number }).text}"`,
  );
}
