/**
 * Looks after the open requests of `apply` whose entries have got the proposed values in another way, such as by an undo. Git has those
 * values too, so their stops end. A request with nothing left to write is published without approvals.
 */
import { isActive } from '../../../lib/contract/rollouts.ts';
import { PROBLEMS } from '../../../lib/contract/problems.ts';
import { STOPPED_AT_ONCE_MAX } from '../../../lib/contract/stops.ts';
import { ChangeDetector } from '../../jobs/change-detector.ts';
import type { GroupClient } from '../../jobs/group-client.ts';
import { GroupRounds } from '../../jobs/group-rounds.ts';
import { mapConcurrently } from '../../../lib/kernel/concurrently.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { asServiceError } from '../../services/errors.ts';
import { hasLevel } from '../../services/levels.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { MANAGED_LEVEL } from '../../../lib/contract/command-levels.ts';
import type { Query, RequestRow, RequestSortKey, StopRow } from '../../state/types.ts';
import { stopsOfKeys } from '../stops/read.ts';
import { endStops } from '../stops/service.ts';
import { hasNothingLeft, isSettled, settledOf } from './conflicts.ts';
import { sortKeyOf } from './read.ts';
import { driverCall, publishBody, submit } from './submit.ts';

const PAGE_ROWS = 100;
const READS_AT_ONCE = 8;

/** The values of an edited request may not be those of the files. */
const isFromFiles = ({ state, origin, iteration, isUndo }: RequestRow): boolean =>
  state === 'open' && origin === 'apply' && iteration === 1 && isUndo !== true;

/**
 * Whether a request shows that git agrees with a stop. It does so only for the one write that has followed it. After another, a later
 * commit may have been applied, and the stop may be meant for that.
 */
async function isAnswered(
  { reads }: Services,
  call: Call,
  { namespace, createdMs }: RequestRow,
  { key, timeMs }: StopRow,
): Promise<boolean> {
  const { data } = await reads.read(namespace, { type: 'history', namespace, key, beforeRevision: null, rowsMax: 2 }, call);
  const [latest, previous] = data.rows;
  return timeMs <= (latest?.timeMs ?? 0) && (previous?.timeMs ?? 0) <= createdMs;
}

export class SettleJob {
  readonly #services: Services;
  readonly #stopping: AbortSignal;
  readonly #groupClient: GroupClient;
  readonly #groupRounds: GroupRounds;
  readonly #steps: ChangeDetector;
  readonly #writes: ChangeDetector;
  /** Only in these does a plain write matter. */
  readonly #groupsWithRequests = new Set<string>();

  constructor(services: Services, stopping: AbortSignal) {
    this.#services = services;
    this.#stopping = stopping;
    this.#groupClient = services.groupClient(stopping);
    this.#groupRounds = new GroupRounds(services.sources);
    this.#steps = new ChangeDetector(services, 'commonIndex');
    this.#writes = new ChangeDetector(services, 'appliedIndex');
  }

  leads(): boolean {
    return this.#groupClient.leads();
  }

  /** @returns whether anything has to be retried */
  async step(): Promise<boolean> {
    const { map } = this.#services;
    if (!this.leads()) return false;
    map.refresh();
    const isDone = await this.#groupRounds.run(map.groups, async (group) => {
      const [step, write] = [this.#steps.versionOf(group), this.#writes.versionOf(group)];
      const hasChanged = this.#groupsWithRequests.has(group) ? this.#writes.hasChanged(group, write) : this.#steps.hasChanged(group, step);
      if (hasChanged && !(await this.#settleIn(group))) return false;
      this.#steps.markHandled(group, step);
      this.#writes.markHandled(group, write);
      return true;
    });
    return !isDone;
  }

  async #settleIn(group: string): Promise<boolean> {
    const rows: RequestRow[] = [];
    for (let before: RequestSortKey | null = null; ;) {
      const query: Query<'changeRequests'> = {
        type: 'changeRequests',
        namespace: null,
        scope: null,
        among: 'active',
        before,
        rowsMax: PAGE_ROWS,
      };
      const page = (await this.#groupClient.read(group, query, 0))?.data;
      if (page === undefined) return false;
      rows.push(...page.rows.filter(isFromFiles));
      const last = page.rows.at(-1);
      if (!page.more || last === undefined) break;
      before = sortKeyOf(last);
    }
    if (rows.length > 0) this.#groupsWithRequests.add(group);
    else this.#groupsWithRequests.delete(group);
    let isDone = true;
    for (const row of rows)
      try {
        await this.#settle(row);
      } catch (error) {
        const code = asServiceError(error)?.code;
        if (code === undefined) throw error;
        // A refusal, such as for a request that waits for another, lasts until something changes.
        if (PROBLEMS[code].status >= 500 || code === 'too-busy') isDone = false;
      }
    return isDone;
  }

  async #settle(row: RequestRow): Promise<void> {
    const services = this.#services;
    const { namespace, number, iteration } = row;
    const revisions = new Map(settledOf(services, row).map(({ key, revision }) => [key, revision]));
    if (revisions.size === 0 || !hasLevel(services, namespace, MANAGED_LEVEL)) return;
    const call = driverCall(this.#stopping, null, namespace);
    const reading = withRestricted(linearizable(call), 'omit');
    const stops = (await stopsOfKeys(services, reading, namespace, [...revisions.keys()])).data;
    if (stops.length === 0 && !isSettled(services, row)) return;
    // A later run may have superseded the request before these stops were recorded.
    const { data } = await services.reads.scan(namespace, { type: 'changeRequest', namespace, number, detail: 'changes' }, reading);
    if (data === null || !isFromFiles(data)) return;
    const answered = await mapConcurrently(stops, READS_AT_ONCE, async (stop) =>
      (await isAnswered(services, reading, data, stop)) ? stop : [],
    );
    const agreed = answered.flat().map(({ key, id }) => ({ key, id, revision: revisions.get(key) ?? 0 }));
    for (let at = 0; at < agreed.length; at += STOPPED_AT_ONCE_MAX)
      await endStops(services, call, { type: 'agree-stops', namespace, stops: agreed.slice(at, at + STOPPED_AT_ONCE_MAX) }, 'open');
    // A publication would end the other stops too.
    if (agreed.length === stops.length && hasNothingLeft(services, data) && !isActive(data.rollout?.state))
      await submit(services, call, { ...publishBody(services, data, iteration, null), after: data.stepCount }, 'open');
  }
}
