/** Describes rollouts to users: the replicated state, completed by the reports that the nodes hold in memory. */
import { type Plan, isActive } from '../../../lib/contract/rollouts.ts';
import { type Rollout, type RolloutInstance, type RolloutService, SERVICES_LISTED_MAX } from '../../../lib/contract/schemas/rollouts.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import { countOf } from '../../../lib/kernel/count-of.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import type { InstanceRow, RequestHead, RolloutHead } from '../../state/types.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { RequestName } from '../change-requests/errors.ts';
import { findRequest } from '../change-requests/read.ts';
import { gapsOf, waitText } from '../change-requests/waits.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { timeOf } from '../../services/rows.ts';
import type { Census } from './instances.ts';
import { latestText } from './metrics/samples.ts';
import { downText } from './conditions.ts';
import { type ServiceTally, excusedInstances, hasServices, tally } from './tally.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import type { RolloutServices } from './runtime.ts';

/** The keys are in the order in which instances are listed. */
const NO_COUNTS: Rollout['counts'] = { rejected: 0, silent: 0, applying: 0, selected: 0, accepted: 0, left: 0, unaffected: 0 };
const STATUS_ORDER = Object.keys(NO_COUNTS);

export function toPlan(plan: Plan): Rollout['plan'] {
  return { ...plan, stages: [...plan.stages] };
}

function describeInstances({ cause, silent }: RolloutHead, rows: readonly InstanceRow[], census: Census | null): RolloutInstance[] {
  const failing = new Set(census?.progress?.silent ?? silent ?? cause?.blamed);
  const defaultStatus = silent === undefined ? 'selected' : 'accepted';
  const blamedStatus = cause?.code === 'timeout' ? 'applying' : 'silent';
  return rows
    .map(({ instance: id, name, caller, service, stage, status, reason, failure }): RolloutInstance => ({
      id,
      name,
      caller,
      service,
      stage,
      reason,
      status: status ?? (failing.has(id) ? blamedStatus : (census?.reports.get(id)?.status ?? defaultStatus)),
      failure: failure ?? (id === cause?.blamed[0] ? cause.failure : census?.reports.get(id)?.failure),
    }))
    .toSorted(
      (a, b) =>
        Number(a.failure === undefined) - Number(b.failure === undefined) ||
        STATUS_ORDER.indexOf(a.status) - STATUS_ORDER.indexOf(b.status) ||
        a.stage - b.stage ||
        (a.name + a.id < b.name + b.id ? -1 : 1),
    );
}

function describeServices(services: readonly ServiceTally[], instances: readonly RolloutInstance[]): RolloutService[] {
  const groups = groupBy(instances, ({ service = '' }) => service);
  return services
    .map(({ name, stage, unselected }): RolloutService => {
      const members = groups.get(name) ?? [];
      const count = (status: RolloutInstance['status']): number => members.filter((one) => one.status === status).length;
      const [accepted, left, unaffected] = [count('accepted'), count('left'), count('unaffected')];
      return {
        name,
        stage: members.length === 0 ? 0 : stage,
        selected: members.length - left - unaffected,
        accepted,
        left,
        unaffected,
        waiting: unselected.length,
      };
    })
    .toSorted((a, b) => Number(a.accepted > 0) - Number(b.accepted > 0) || (a.name < b.name ? -1 : 1))
    .slice(0, SERVICES_LISTED_MAX);
}

function describeMetrics({ metrics }: Plan, census: Census | null): Rollout['metrics'] {
  return (metrics && census?.progress?.metrics)?.map((one) => {
    const values = one.samples.map(({ wallMs, value }) => ({ time: timeOf(wallMs), value }));
    return { name: one.name, max: one.max, min: one.min, warning: one.samples.at(-1)?.warning, status: latestText(one), values };
  });
}

interface StatusDetails extends Pick<Rollout, 'counts' | 'gaps'> {
  readonly rows: readonly InstanceRow[];
  readonly services: readonly ServiceTally[];
  /** Whether the request is published, by this rollout or after it. */
  readonly isPublished: boolean;
  /** Undefined until the driver has decided on this stage. */
  readonly waiting: string | undefined;
}

function statusText(head: RolloutHead, details: StatusDetails): string {
  const { state, cause } = head;
  const { counts, rows, waiting = head.quota === null ? 'selecting instances' : 'in progress' } = details;
  if (state === 'published') return ['published', ...(details.gaps ?? [])].join('; ');
  if (state === 'paused') return `paused: ${cause?.text}`;
  if (state === 'rolled-back') {
    if (details.isPublished) return `rolled back: ${cause?.text}; the request was published afterwards`;
    const sparedCount = head.total - (head.selected - counts.unaffected - counts.left + head.leftInStage);
    const recovery = rows.some(({ status, healthy }) => status === 'rejected' && healthy === undefined)
      ? ' and returns to the published one'
      : '';
    return `rolled back: ${cause?.text}${recovery}${sparedCount > 0 ? `; ${countOf(sparedCount, 'instance')} never saw it` : ''}`;
  }
  const down = details.services.flatMap((service) => service.down);
  // The driver may not have seen an advance yet.
  const text = head.advanced && waiting.startsWith('baking') ? 'advancing' : waiting;
  return `${text}${down.length === 0 ? '' : `; ${downText(down)}`}${counts.left === 0 ? '' : `; ${countOf(counts.left, 'instance')} shut down`}`;
}

function noRolloutText({ principal }: Call, { namespace, number, waiting }: RequestHead): string {
  const fact = waiting === undefined ? 'has had no rollout' : `waits for ${waitText(principal, namespace, waiting)}`;
  return `change request ${number} in ${namespace} ${fact}`;
}

const isCursor = (cursor: string | null): boolean => cursor === null || /^\d{1,5}$/.test(cursor);

export async function getRollout(
  services: RolloutServices,
  call: Call,
  name: RequestName,
  { limit, cursor }: { readonly limit: number; readonly cursor: string | null },
): Promise<ReadResult<Rollout>> {
  const { namespace, number } = name;
  if (!isCursor(cursor)) throw new ServiceError('invalid-cursor', 'this cursor does not belong to this list');
  const { data: request } = await findRequest(services, call, name, 'head');
  const read = await services.reads.scan(namespace, { type: 'rollout', namespace, number, known: null }, withRestricted(call, 'omit'));
  const row = read.data?.rollout ?? null;
  if (row === null) throw new ServiceError('not-found', noRolloutText(call, request), {}, { read });
  const { head, publishedAt } = row;
  const { id, state, stage, total, plan } = head;
  const census = isActive(state) ? await services.instances.census(call, { namespace, id }) : null;
  const instances = describeInstances(head, row.instances, census);
  const counts = { ...NO_COUNTS };
  for (const { status } of instances) counts[status] += 1;
  const stages = plan.stages.map((percent, at) => {
    const added = instances.filter((one) => one.stage === at + 1 && one.status !== 'unaffected' && one.status !== 'left');
    return { percent, selected: added.length, accepted: added.filter(({ status }) => status === 'accepted').length };
  });
  const progress = census?.progress?.stageSequence === head.stageSequence ? census.progress : null;
  const observation = {
    head,
    instances: new Map(row.instances.map((one) => [one.instance, one])),
    connected: census?.connected ?? [],
    reports: census?.reports ?? new Map(),
  };
  const tallies = tally(observation, excusedInstances(observation));
  const gaps = gapsOf(call.principal, { rollout: head, published: head.state === 'published' ? request.published : null });
  const end = Number(cursor) + limit;
  const data: Rollout = {
    id,
    namespace,
    number,
    state,
    plan: toPlan(plan),
    stage,
    stages,
    cause: head.cause?.code ?? null,
    status: statusText(head, {
      counts,
      rows: row.instances,
      services: tallies,
      waiting: progress?.waiting,
      isPublished: request.published !== null,
      gaps,
    }),
    metrics: describeMetrics(plan, census),
    metricWarning: head.metricWarning,
    gaps,
    resumes: state === 'paused' ? head.cause?.automatic : undefined,
    bakeRemainingMs: progress?.bakeRemainingMs ?? null,
    total,
    counts,
    ...(hasServices(plan) ? { services: describeServices(tallies, instances), immediate: head.immediate === true } : {}),
    startedBy: head.by.name,
    startedAt: timeOf(head.startedMs),
    publishedVersion: publishedAt === null ? null : formatVersion(publishedAt.group, publishedAt),
    instances: instances.slice(end - limit, end),
    nextCursor: end < instances.length ? String(end) : null,
  };
  return { ...read, data };
}

/** States of the active rollouts in the groups of this node. */
export function activeStates({ engine }: Pick<Services, 'engine'>): readonly string[] {
  const groups = engine.groups().filter((group) => engine.view(group).condition === 'ok');
  return groups.flatMap((group) => engine.read(group, { type: 'activeRollouts' }).data.map(({ state }) => state));
}
