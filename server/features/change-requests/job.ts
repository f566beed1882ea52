/**
 * Publishes requests with `whenApproved` once they are approved, and starts their rollouts in turn. Each command names the step that it
 * follows, so two nodes that both believe they lead do no harm, and a cancellation that comes first wins.
 */
import { ChangeDetector } from '../../jobs/change-detector.ts';
import type { GroupClient } from '../../jobs/group-client.ts';
import { GroupRounds } from '../../jobs/group-rounds.ts';
import { PROBLEMS, type ProblemCode } from '../../../lib/contract/problems.ts';
import { byPlace } from '../../../lib/contract/queue.ts';
import { type Plan, type Wait, isSameWait } from '../../../lib/contract/rollouts.ts';
import type { RequestRow, Step } from '../../state/types.ts';
import { systemCall } from '../../services/routing/group-client.ts';
import type { Services } from '../../services/context.ts';
import { asServiceError } from '../../services/errors.ts';
import { Approvals } from './approvals.ts';
import { conflictsOf } from './conflicts.ts';
import { preempt } from './preempt.ts';
import { RolloutQueue, isRepair, scheduledPlan } from './queue.ts';
import { sortKeyOf, automaticRequests } from './read.ts';
import { driverCall, publishBody, stepBody, submit } from './submit.ts';
import type { StagedPublisher } from './staged-publisher.ts';
import { WaitError, isForTurn } from './waits.ts';

const PAGE_ROWS = 100;
/** Interval at which waiting requests are looked at, because neither a plain write nor an instance wakes the job. */
const RECHECK_MS = 1_000;
/** Interval between two attempts to start a rollout whose plan was not met. */
const RETRY_MS = 5_000;

/** Refusals that only say that something has changed since the job read the request. */
const RACES: ReadonlySet<ProblemCode> = new Set([
  'not-approved',
  'rollout-in-progress',
  'rules-changed',
  'level-too-low',
  'group-not-found',
]);
const REFUSAL_STATUSES: ReadonlySet<number> = new Set([403, 404, 409, 413, 422]);

/** Whether a retry would not cure an error. It then turns `whenApproved` off, with the reason on record, and frees the queue. */
function isPermanent(code: ProblemCode): boolean {
  return code === 'decryption-failed' || (REFUSAL_STATUSES.has(PROBLEMS[code].status) && !RACES.has(code));
}

export class AutoPublishJob {
  readonly #services: Services;
  readonly #rollouts: StagedPublisher;
  readonly #stopping: AbortSignal;
  readonly #onFailure: (error: unknown) => void;
  readonly #groupClient: GroupClient;
  readonly #changeDetector: ChangeDetector;
  readonly #groupRounds: GroupRounds;
  readonly #groupsWithWaits = new Set<string>();
  /** By namespace, when the start of its first request may be tried again. */
  readonly #retriesMs = new Map<string, number>();

  constructor(services: Services, rollouts: StagedPublisher, stopping: AbortSignal, onFailure: (error: unknown) => void) {
    this.#services = services;
    this.#rollouts = rollouts;
    this.#stopping = stopping;
    this.#onFailure = onFailure;
    this.#groupClient = services.groupClient(stopping);
    this.#changeDetector = new ChangeDetector(services, 'commonIndex');
    this.#groupRounds = new GroupRounds(services.sources);
  }

  leads(): boolean {
    return this.#groupClient.leads();
  }

  /** @returns whether anything has to be retried */
  async step(): Promise<boolean> {
    const { map, sources } = this.#services;
    if (!this.leads()) return false;
    map.refresh();
    const nowMs = sources.monotonicMs();
    for (const [namespace, dueMs] of this.#retriesMs) if (dueMs <= nowMs) this.#retriesMs.delete(namespace);
    // Plain writes approve nothing, and do not move the common index. A request may wait for one in any group.
    const indexes = map.groups.map((group) => this.#changeDetector.versionOf(group)).join();
    const versionOf = (group: string): string => `${indexes} ${this.#groupsWithWaits.has(group) ? Math.floor(nowMs / RECHECK_MS) : ''}`;
    const isSettled = await this.#groupRounds.run(map.groups, async (group) => {
      if (this.#changeDetector.hasChanged(group, versionOf(group)) && !(await this.#publishIn(group))) return false;
      this.#changeDetector.markHandled(group, versionOf(group));
      return true;
    });
    return !isSettled;
  }

  /** In the order of the queue; null if the group cannot be read. */
  async #scheduledIn(group: string): Promise<readonly RequestRow[] | null> {
    const rows: RequestRow[] = [];
    for (;;) {
      const last = rows.at(-1);
      const page = (await this.#groupClient.read(group, automaticRequests(last === undefined ? null : sortKeyOf(last), PAGE_ROWS), 0))
        ?.data;
      if (page === undefined) return null;
      rows.push(...page.rows);
      if (!page.more) return rows.toSorted(byPlace);
    }
  }

  async #publishIn(group: string): Promise<boolean> {
    const services = this.#services;
    const rows = await this.#scheduledIn(group);
    if (rows === null) return false;
    this.#groupsWithWaits.delete(group);
    const call = systemCall(this.#stopping);
    let [isSettled, queue] = [true, new RolloutQueue(services, call)];
    let approvals: Approvals | undefined;
    for (const row of rows) {
      approvals ??= new Approvals(services);
      try {
        const plan = scheduledPlan(services, row);
        const repairs = plan !== undefined && isRepair(services, row);
        if (repairs && conflictsOf(services, row).length === 0) this.#watchOutage(group, row);
        if (await approvals.mustWait(call, row)) {
          await this.#storeWait(row, null);
          continue;
        }
        if (plan !== undefined) this.#groupsWithWaits.add(group);
        const needsTurn = plan !== undefined && conflictsOf(services, row).length === 0;
        const inTheWay = needsTurn ? await queue.inTheWayOf(row) : [];
        const wait = needsTurn && !(repairs && this.#rollouts.isDown(row.namespace)) ? await queue.waitOf(row) : null;
        if (inTheWay.length > 0) {
          await preempt(services, this.#stopping, row, inTheWay);
          [isSettled, queue] = [false, new RolloutQueue(services, call)];
        } else if (wait !== null) await this.#storeWait(row, wait);
        else if (row.waiting !== undefined && !isForTurn(row.waiting)) void this.#retry(row, plan);
        else if (await this.#publish(row, plan)) queue = new RolloutQueue(services, call);
      } catch (error) {
        if (asServiceError(error) === null) throw error;
        isSettled = false;
      }
    }
    return isSettled;
  }

  /** The time for which a service is down counts while its undo waits, also for approvals. Runs beside the round. */
  #watchOutage(group: string, { namespace }: RequestRow): void {
    this.#groupsWithWaits.add(group);
    this.#rollouts.watchOutage(systemCall(this.#stopping), namespace).catch((error: unknown) => this.#report(error));
  }

  #report(error: unknown): void {
    if (asServiceError(error) === null && !this.#stopping.aborted) this.#onFailure(error);
  }

  /** Runs beside the round, so that a health URL which does not respond delays no other request. */
  async #retry(row: RequestRow, plan: Plan | undefined): Promise<void> {
    if (this.#retriesMs.has(row.namespace)) return;
    this.#retriesMs.set(row.namespace, Infinity);
    await this.#publish(row, plan).catch((error: unknown) => this.#report(error));
    this.#retriesMs.set(row.namespace, this.#services.sources.monotonicMs() + RETRY_MS);
  }

  /**
   * Permission and confirmation were checked when `whenApproved` was set: the token of a pipeline has expired by now.
   *
   * @returns whether the request has left the queue
   */
  async #publish(row: RequestRow, plan: Plan | undefined): Promise<boolean> {
    const services = this.#services;
    const { namespace, iteration, stepCount: after } = row;
    try {
      const call = driverCall(this.#stopping, row.whenApproved, namespace);
      const body =
        plan === undefined ? publishBody(services, row, iteration, null) : await this.#rollouts.startBody(call, row, iteration, plan);
      await submit(services, call, { ...body, after }, 'open');
    } catch (error) {
      const wait = plan === undefined ? null : await this.#waitAfter(row, error);
      if (wait !== null) {
        await this.#storeWait(row, wait);
        return false;
      }
      const refusal = asServiceError(error);
      if (refusal === null || !isPermanent(refusal.code)) throw error;
      await this.#submit(row, { kind: 'cancel-auto-publish', text: refusal.message });
    }
    return true;
  }

  /** What a request waits for after its start was refused; null if the refusal is no reason to wait. */
  async #waitAfter(row: RequestRow, error: unknown): Promise<Wait | null> {
    const { namespace } = row;
    const code = asServiceError(error)?.code;
    // Other starts may have filled the group since the queue was read.
    if (code === 'request-limit') return new RolloutQueue(this.#services, systemCall(this.#stopping), namespace).waitOf(row);
    if (error instanceof WaitError) return error.wait;
    return code === 'storage-full' ? { cause: code, namespace, number: null } : null;
  }

  async #storeWait(row: RequestRow, wait: Wait | null): Promise<void> {
    if (!isSameWait(wait, row.waiting)) await this.#submit(row, { kind: 'rollout-wait', wait });
  }

  async #submit(row: RequestRow, step: Step): Promise<void> {
    const body = { ...stepBody(row, row.iteration, step), after: row.stepCount };
    await submit(this.#services, driverCall(this.#stopping, null, row.namespace), body, 'open');
  }
}
