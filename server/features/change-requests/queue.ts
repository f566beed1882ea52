/**
 * The queue of rollouts. A source and its consumer share instances, and if both rolled out at once, a failure could be blamed on the wrong
 * values. So the rollouts of a namespace and its links take turns, the oldest request first.
 */
import { commandFor } from '../../../lib/contract/change-requests.ts';
import { QUEUE_LEVEL } from '../../../lib/contract/command-levels.ts';
import { ACTIVE_MAX, type Plan, type Wait, isActive } from '../../../lib/contract/rollouts.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { fanOut } from '../../services/lists/fan-out.ts';
import { GroupsOfNamespaces } from '../../services/lists/needed-groups.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import { hasLevel } from '../../services/routing/has-level.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { QueryResult, RequestRow } from '../../state/types.ts';
import { Approvals } from './approvals.ts';
import { automaticRequests, newestFirst, scanRequests, sortKeyOf } from './read.ts';
import { WaitError, waitText } from './waits.ts';

const PAGE_ROWS = 200;

interface Snapshot {
  /** Requests with `whenApproved`, oldest first. */
  readonly scheduled: readonly RequestRow[];
  readonly active: QueryResult<'activeRollouts'>;
}

export function linkedNamespaces({ rules }: Services, namespace: string): readonly string[] {
  return [...rules.sources(namespace), ...rules.consumers(namespace)];
}

/** The plan by which a request with `whenApproved` is published; undefined for all at once. A required plan counts as it is now. */
export function scheduledPlan({ rules }: Services, { namespace, keys, plan }: RequestRow): Plan | undefined {
  const inForce = rules.rollout(namespace, keys);
  return inForce.requiredBy === null ? plan : inForce.plan;
}

/** Tests whether a request is approved and set to roll out, but has not started. Its stored cause may lag, and old clusters store none. */
export function waitingCheck(services: Services): (row: RequestRow) => boolean {
  const approvals = new Approvals(services);
  return (row) => {
    if (row.whenApproved === null || isActive(row.rollout?.state) || row.outOfDate.length > 0) return false;
    return scheduledPlan(services, row) !== undefined && approvals.statusOf(row).missing.length === 0;
  };
}

async function activeRollouts(services: Services, call: Call, among: GroupsOfNamespaces): Promise<Snapshot['active']> {
  const parts = await fanOut<'activeRollouts'>(services, call, () => ({ type: 'activeRollouts' }), { among });
  return parts.flatMap(({ data }) => data);
}

/** Reads each set of groups once, so an instance serves one round of decisions. */
export class RolloutQueue {
  readonly #services: Services;
  readonly #call: Call;
  readonly #scope: readonly string[] | null;
  readonly #snapshots = new Map<string, Promise<Snapshot>>();
  readonly #isReady = new Map<RequestRow, Promise<boolean>>();
  #approvals: Approvals | undefined;

  /** @param namespace the only one that will be asked about, which saves reading the requests of others */
  constructor(services: Services, call: Call, namespace?: string) {
    this.#services = services;
    this.#call = withRestricted(linearizable(call), 'unchecked');
    this.#scope = namespace === undefined ? null : [namespace, ...linkedNamespaces(services, namespace)];
  }

  /** What goes before the rollout of an approved request; null if it is its turn. */
  async waitOf(row: RequestRow): Promise<Wait | null> {
    const { map } = this.#services;
    const rivals = new Set([row.namespace, ...linkedNamespaces(this.#services, row.namespace)]);
    const { scheduled, active } = await this.#snapshotOf([...rivals]);
    const running = active.find(({ namespace }) => namespace === row.namespace) ?? active.find(({ namespace }) => rivals.has(namespace));
    if (running !== undefined) return { cause: 'rollout', namespace: running.namespace, number: running.number ?? null };
    for (const older of scheduled) {
      const isItself = older.namespace === row.namespace && older.number === row.number;
      if (isItself || newestFirst(older, row) <= 0) break;
      if (rivals.has(older.namespace) && (await this.#isQueued(older)))
        return { cause: 'queue', namespace: older.namespace, number: older.number };
    }
    const inGroup = active.filter(({ namespace }) => map.groupOf(namespace) === map.groupOf(row.namespace));
    return inGroup.length < ACTIVE_MAX ? null : { cause: 'limit', namespace: row.namespace, number: null };
  }

  /** A request that lacks approvals, or could not be published anyway, keeps nobody waiting. */
  async #isQueued(row: RequestRow): Promise<boolean> {
    if (row.outOfDate.length > 0 || scheduledPlan(this.#services, row) === undefined) return false;
    this.#approvals ??= new Approvals(this.#services);
    const isReady = this.#isReady.get(row) ?? this.#approvals.mustWait(this.#call, row).then((mustWait) => !mustWait);
    this.#isReady.set(row, isReady);
    return isReady;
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
    return { scheduled: scheduled.toReversed(), active: await activeRollouts(this.#services, this.#call, among) };
  }
}

/**
 * The state machine refuses too many rollouts in a group, and a repeated start. Below `QUEUE_LEVEL`, a request cannot wait for a rollout in
 * its own namespace, so that refusal is left to it too.
 *
 * @throws WaitError `rollout-in-progress`
 */
export async function requireTurn(services: Services, call: Call, row: RequestRow): Promise<void> {
  const { namespace, number } = row;
  const wait = await new RolloutQueue(services, call, namespace).waitOf(row);
  if (wait === null || wait.cause === 'limit') return;
  if (wait.cause === 'rollout' && wait.namespace === namespace && (wait.number === number || !hasLevel(services, namespace, QUEUE_LEVEL)))
    return;
  const command = commandFor('rollout start', row);
  throw new WaitError(
    'rollout-in-progress',
    `change request ${number} has to wait for ${waitText(call.principal, namespace, wait)}: "${command}", or whenApproved in the API, starts it in its turn`,
    wait,
  );
}

/**
 * Two starts can find that it is their turn at the same moment. So the later one waits before it selects its first instance.
 *
 * @throws WaitError `rollout-in-progress`
 */
export async function requireNoEarlierRollout(services: Services, caller: Call, namespace: string, startedMs: number): Promise<void> {
  const call = withRestricted(linearizable(caller), 'unchecked');
  const linked = linkedNamespaces(services, namespace);
  const active = linked.length === 0 ? [] : await activeRollouts(services, call, new GroupsOfNamespaces(services.map, linked, []));
  for (const other of active.map((one) => one.namespace).filter((one) => linked.includes(one))) {
    const { data } = await services.reads.scan(other, { type: 'rollout', namespace: other, number: null, known: null }, call);
    const { head, number = null } = data?.rollout ?? {};
    if (head === undefined || !isActive(head.state)) continue;
    const isLater = head.startedMs === startedMs ? other > namespace : head.startedMs > startedMs;
    if (isLater && head.selected === 0) continue;
    const wait = { cause: 'rollout', namespace: other, number } as const;
    throw new WaitError('rollout-in-progress', `${namespace} waits for ${waitText(call.principal, namespace, wait)}`, wait);
  }
}
