/** Describes rollouts to users: the replicated state, completed by the reports that the nodes hold in memory. */
import { REVIEW_LEVEL } from '../../../lib/contract/command-levels.ts';
import { type Plan, isActive } from '../../../lib/contract/rollouts.ts';
import type { Rollout, RolloutInstance, RolloutPreview } from '../../../lib/contract/schemas/rollouts.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import type { InstanceRow, RolloutHead } from '../../state/types.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { RequestName } from '../change-requests/errors.ts';
import { approvalsFor, findRequest } from '../change-requests/read.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { timeOf } from '../../services/rows.ts';
import type { Census } from './instances.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import type { RolloutServices } from './runtime.ts';

/** The keys are in the order in which instances are listed. */
const NO_COUNTS: Rollout['counts'] = { rejected: 0, silent: 0, applying: 0, selected: 0, accepted: 0, left: 0, unaffected: 0 };
const ORDER = Object.keys(NO_COUNTS);

const instancesText = (count: number): string => `${count} ${count === 1 ? 'instance' : 'instances'}`;

export function toPlan(plan: Plan): Rollout['plan'] {
  return { ...plan, stages: [...plan.stages] };
}

export async function previewRollout(services: RolloutServices, call: Call, namespace: string): Promise<ReadResult<RolloutPreview>> {
  await approvalsFor(services, call, namespace);
  const { plan, requiredBy } = services.rules.rollout(namespace);
  const none = { plan: toPlan(plan), required: requiredBy !== null, instances: 0, otherReaders: 0, latest: null };
  if (services.engine.view(CLUSTER_GROUP).level < REVIEW_LEVEL)
    return { ...(await services.reads.ofCluster({ type: 'guard' }, call)), data: none };
  const read = await services.reads.scan(
    namespace,
    { type: 'rollout', namespace, number: null, known: null },
    withRestricted(call, 'unchecked'),
  );
  const { connected, otherReaders } = await services.instances.census(call, { namespace, id: null });
  const row = read.data?.rollout ?? null;
  const latest =
    row === null ? null : { id: row.head.id, number: row.number, state: row.head.state, keys: row.changes.map(({ key }) => key) };
  return { ...read, data: { ...none, instances: connected.length, otherReaders, latest } };
}

function describeInstances({ cause, silent }: RolloutHead, rows: readonly InstanceRow[], census: Census | null): RolloutInstance[] {
  const failing = new Set(census?.progress?.silent ?? silent ?? cause?.blamed);
  const otherwise = silent === undefined ? 'selected' : 'accepted';
  const failure = cause?.code === 'timeout' ? 'applying' : 'silent';
  return rows
    .map(({ instance: id, status, ...row }): RolloutInstance => ({
      id,
      ...row,
      status: status ?? (failing.has(id) ? failure : (census?.reports.get(id)?.status ?? otherwise)),
    }))
    .toSorted((a, b) => ORDER.indexOf(a.status) - ORDER.indexOf(b.status) || a.stage - b.stage || (a.name + a.id < b.name + b.id ? -1 : 1));
}

function statusOf(head: RolloutHead, counts: Rollout['counts'], bakeRemainingMs: number | null): string {
  const { state, cause, plan } = head;
  if (state === 'published') return 'published';
  if (state === 'paused') return `paused: ${cause?.text}`;
  if (state === 'rolled-back') {
    const spared = head.total - (head.selected - counts.unaffected - counts.left + head.leftInStage);
    const recovery = cause?.code === 'rejected' ? ' and returns to the published one' : '';
    return `rolled back: ${cause?.text}${recovery}${spared > 0 ? `; ${instancesText(spared)} never saw it` : ''}`;
  }
  const pending = counts.selected + counts.applying;
  if (head.quota === null || pending + counts.accepted === 0) return 'selecting instances';
  if (pending > 0) return `waiting for ${instancesText(pending)} to accept`;
  if (bakeRemainingMs === 0 || head.advanced)
    return `waiting for the instances${plan.healthUrl === undefined ? '' : ' and the health URL'} to confirm`;
  return plan.bake === 'manual' ? 'baking until somebody advances the rollout' : `baking for ${plan.bake}`;
}

export async function getRollout(
  services: RolloutServices,
  call: Call,
  name: RequestName,
  { limit, cursor }: { readonly limit: number; readonly cursor: string | null },
): Promise<ReadResult<Rollout>> {
  const { namespace, number } = name;
  if (cursor !== null && !/^\d{1,5}$/.test(cursor)) throw new ServiceError('invalid-cursor', 'this cursor does not belong to this list');
  await findRequest(services, call, name, 'head');
  const read = await services.reads.scan(namespace, { type: 'rollout', namespace, number, known: null }, withRestricted(call, 'omit'));
  const row = read.data?.rollout ?? null;
  if (row === null) throw new ServiceError('not-found', `change request ${number} in ${namespace} has had no rollout`, {}, { read });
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
  const bakeRemainingMs = census?.progress?.stageSequence === head.stageSequence ? census.progress.bakeRemainingMs : null;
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
    status: statusOf(head, counts, bakeRemainingMs),
    bakeRemainingMs,
    total,
    counts,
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
