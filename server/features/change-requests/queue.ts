/** Reads what `order.ts` needs to decide whose turn it is to roll out, and refuses a start that is out of turn. */
import { commandFor } from '../../../lib/contract/change-requests.ts';
import { type QueueFacts, byPlace, isQueued } from '../../../lib/contract/queue.ts';
import { type Plan, type Wait, isActive } from '../../../lib/contract/rollouts.ts';
import { sentence } from '../../../lib/contract/sentence.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { hasLevel } from '../../services/levels.ts';
import { REPAIRS_LEVEL } from '../../../lib/contract/command-levels.ts';
import { fanOut } from '../../services/lists/fan-out.ts';
import { GroupsOfNamespaces } from '../../services/lists/needed-groups.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { QueryResult, RequestRow } from '../../state/types.ts';
import { Approvals } from './approvals.ts';
import { conflictsOf, isSettled } from './conflicts.ts';
import { pendingDependencies } from './dependencies.ts';
import { type QueueState, type Turn, turnsInTheWay, waitForTurn, waitOf, waitOfUndo } from './order.ts';
import { automaticRequests, scanRequests, sortKeyOf } from './read.ts';
import { WaitError, waitText } from './waits.ts';

const PAGE_ROWS = 200;

type RolloutRow = QueryResult<'activeRollouts'>[number];

interface Snapshot {
  /** Requests with `whenApproved`, in the order of the queue. */
  readonly scheduled: readonly RequestRow[];
  readonly rollouts: readonly RolloutRow[];
}

export function linkedNamespaces({ rules }: Services, namespace: string): readonly string[] {
  return [...rules.sources(namespace), ...rules.consumers(namespace)];
}

/** Whether a request is an undo that takes the turn of other rollouts, and needs no working instance. */
export function isRepair(services: Services, { namespace, isUndo }: Pick<RequestRow, 'namespace' | 'isUndo'>): boolean {
  return isUndo === true && hasLevel(services, namespace, REPAIRS_LEVEL);
}

/** The plan by which a request with `whenApproved` is published; undefined for all at once. A required plan counts as it is now. */
export function scheduledPlan(services: Services, row: RequestRow): Plan | undefined {
  if (isSettled(services, row)) return undefined;
  const inForce = services.rules.rollout(row.namespace, row.keys);
  return inForce.requiredBy === null ? row.plan : inForce.plan;
}

/** The facts of a request, apart from the requests that it depends on. Its stored cause may lag. */
function factsOf(services: Services, approvals: Approvals, row: RequestRow): QueueFacts {
  return {
    whenApproved: isActive(row.rollout?.state) ? null : row.whenApproved,
    plan: scheduledPlan(services, row),
    approved: approvals.statusOf(row).missing.length === 0,
    outOfDate: conflictsOf(services, row),
  };
}

/** Tests whether a request is in the queue, or joins it by itself after the requests that it depends on. */
export function waitingCheck(services: Services): (row: RequestRow) => boolean {
  const approvals = new Approvals(services);
  return (row) => isQueued(factsOf(services, approvals, row));
}

/** The rollouts that are active, or whose instances may be returning. */
async function readRollouts(services: Services, call: Call, among: GroupsOfNamespaces): Promise<readonly RolloutRow[]> {
  const returningAtMs = services.sources.wallMs();
  const parts = await fanOut<'activeRollouts'>(services, call, () => ({ type: 'activeRollouts', returningAtMs }), { among });
  return parts.flatMap(({ data }) => data);
}

/** Null once the instances of a rollback have returned. */
async function turnOf(services: Services, { namespace, number, isUndo, rollback }: RolloutRow): Promise<Turn | null> {
  if (rollback !== undefined && !(await services.isReturning({ namespace, ...rollback }))) return null;
  return { namespace, number, isUndo, isReturning: rollback !== undefined };
}

/** Reads each set of groups once, so an instance serves one round of decisions. */
export class RolloutQueue {
  readonly #services: Services;
  readonly #call: Call;
  readonly #scope: readonly string[] | null;
  readonly #snapshots = new Map<string, Promise<Snapshot>>();
  readonly #memberships = new Map<RequestRow, Promise<boolean>>();
  readonly #turns = new Map<RolloutRow, Promise<Turn | null>>();
  #approvals: Approvals | undefined;

  /** @param namespace the only one that will be asked about, which saves reading the requests of others */
  constructor(services: Services, call: Call, namespace?: string) {
    this.#services = services;
    this.#call = withRestricted(linearizable(call), 'unchecked');
    this.#scope = namespace === undefined ? null : [namespace, ...linkedNamespaces(services, namespace)];
  }

  /** What goes before the rollout of an approved request; null if it is its turn. */
  async waitOf(row: RequestRow): Promise<Wait | null> {
    const state = await this.#stateFor(row);
    if (!isRepair(this.#services, row)) return waitOf(row, state);
    const [first] = turnsInTheWay(row.namespace, state);
    return waitOfUndo(row, state) ?? (first === undefined ? null : waitForTurn(first));
  }

  /** The rollouts that have to end so that an undo can start. None while it waits for another undo. */
  async inTheWayOf(row: RequestRow): Promise<readonly Turn[]> {
    if (!isRepair(this.#services, row)) return [];
    const state = await this.#stateFor(row);
    return waitOfUndo(row, state) === null ? turnsInTheWay(row.namespace, state) : [];
  }

  async #stateFor(row: RequestRow): Promise<QueueState> {
    const services = this.#services;
    const linksOf = (namespace: string): readonly string[] => linkedNamespaces(services, namespace);
    const rivals = new Set([row.namespace, ...linksOf(row.namespace)]);
    const { scheduled, rollouts } = await this.#snapshotOf([...rivals]);
    const firsts = new Map<string, RequestRow>();
    for (const one of scheduled) {
      if (byPlace(one, row) >= 0) break;
      if (rivals.has(one.namespace) && !firsts.has(one.namespace) && (await this.#isQueued(one))) firsts.set(one.namespace, one);
    }
    const relevant = rollouts.filter(
      ({ namespace, rollback }) => rollback === undefined || (rivals.has(namespace) && !isRepair(services, row)),
    );
    const turns = (await Promise.all(relevant.map(async (one) => this.#turnOf(one)))).filter((one) => one !== null);
    return { queued: [...firsts.values()], turns, linksOf, groupOf: (namespace) => services.map.groupOf(namespace) };
  }

  async #turnOf(rollout: RolloutRow): Promise<Turn | null> {
    const turn = this.#turns.get(rollout) ?? turnOf(this.#services, rollout);
    this.#turns.set(rollout, turn);
    return turn;
  }

  async #isQueued(row: RequestRow): Promise<boolean> {
    const read = async (): Promise<boolean> => {
      this.#approvals ??= new Approvals(this.#services);
      const facts = { ...factsOf(this.#services, this.#approvals, row), part: { waitsFor: row.waitsFor ?? null } };
      return isQueued(facts) && isQueued({ ...facts, waitsFor: await pendingDependencies(this.#services, this.#call, row) });
    };
    const result = this.#memberships.get(row) ?? read();
    this.#memberships.set(row, result);
    return result;
  }

  async #snapshotOf(namespaces: readonly string[]): Promise<Snapshot> {
    const among = new GroupsOfNamespaces(this.#services.map, namespaces, []);
    const groups = this.#services.map.groups.filter((group) => among.needs(group)).join();
    const snapshot = this.#snapshots.get(groups) ?? this.#read(among);
    this.#snapshots.set(groups, snapshot);
    return snapshot;
  }

  /** The rollouts are read last, so that a request which starts meanwhile is in one of the lists. */
  async #read(among: GroupsOfNamespaces): Promise<Snapshot> {
    const scheduled: RequestRow[] = [];
    for (let more = true; more;) {
      const last = scheduled.at(-1);
      const query = { ...automaticRequests(last === undefined ? null : sortKeyOf(last), PAGE_ROWS), scope: this.#scope };
      const page = await scanRequests(this.#services, this.#call, query, among);
      scheduled.push(...page.rows);
      ({ more } = page);
    }
    return { scheduled: scheduled.toSorted(byPlace), rollouts: await readRollouts(this.#services, this.#call, among) };
  }
}

/**
 * The state machine refuses too many rollouts in a group, and a repeated start.
 *
 * @throws WaitError `rollout-in-progress`
 */
export async function requireTurn(services: Services, call: Call, row: RequestRow): Promise<void> {
  const { namespace, number } = row;
  const wait = await new RolloutQueue(services, call, namespace).waitOf(row);
  if (wait === null || wait.cause === 'limit') return;
  const isActiveHere = wait.cause === 'rollout' && wait.kind === undefined && wait.namespace === namespace;
  if (isActiveHere && wait.number === number) return;
  const command = commandFor('rollout start', row);
  throw new WaitError(
    'rollout-in-progress',
    sentence`change request ${number} has to wait for ${waitText(call.principal, namespace, wait)}: "${command}", or whenApproved in the API, starts it in its turn`,
    wait,
  );
}

/**
 * Two starts can find that it is their turn at the same moment. So the later one waits before it selects its first instance.
 * An undo waits only for another undo.
 *
 * @throws WaitError `rollout-in-progress`
 */
export async function requireNoEarlierRollout(services: Services, caller: Call, row: RequestRow, startedMs: number): Promise<void> {
  const { namespace } = row;
  const repairs = isRepair(services, row);
  const call = withRestricted(linearizable(caller), 'unchecked');
  const linked = linkedNamespaces(services, namespace);
  const rollouts = linked.length === 0 ? [] : await readRollouts(services, call, new GroupsOfNamespaces(services.map, linked, []));
  const goesFirst = async (other: string): Promise<boolean> => {
    const { data } = await services.reads.scan(other, { type: 'rollout', namespace: other, number: null, known: null }, call);
    const head = data?.rollout?.head;
    if (head === undefined) return false;
    const isLater = head.startedMs === startedMs ? other > namespace : head.startedMs > startedMs;
    return head.selected > 0 || !isLater || (!repairs && isRepair(services, { namespace: other, isUndo: data?.rollout?.isUndo }));
  };
  for (const other of rollouts.filter((one) => linked.includes(one.namespace) && (!repairs || one.isUndo === true))) {
    const turn = await turnOf(services, other);
    if (turn === null || !(await goesFirst(other.namespace))) continue;
    const wait = waitForTurn(turn);
    throw new WaitError('rollout-in-progress', `${namespace} waits for ${waitText(call.principal, namespace, wait)}`, wait);
  }
}
