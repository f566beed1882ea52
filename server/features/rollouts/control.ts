/** Starts and controls rollouts, and takes the reports of instances. */
import {
  type FinalStatus,
  type LiveStatus,
  type Plan,
  type RejectionReason,
  completePlan,
  isActive,
} from '../../../lib/contract/rollouts.ts';
import type { RequestPublication } from '../../../lib/contract/schemas/change-requests.ts';
import type { RolloutControl, RolloutPreview } from '../../../lib/contract/schemas/rollouts.ts';
import { historyOf } from '../../consistency/token-check.ts';
import type { StepBody } from '../../state/types.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import type { ReadResult, WriteCall } from '../../services/call.ts';
import type { RequestName } from '../change-requests/errors.ts';
import { findRequest } from '../change-requests/read.ts';
import { type Submitted, stepBody, submit } from '../change-requests/submit.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace } from '../../services/guards.ts';
import { checkHealth } from './health.ts';
import { isSelected } from './selections.ts';
import { previewRollout, toPlan } from './status.ts';
import type { RolloutServices } from './runtime.ts';
import type { StagedPublisher } from '../change-requests/staged-publisher.ts';

export function stagedPublisher(services: RolloutServices): StagedPublisher {
  return {
    startBody: async (...args) => startBody(services, ...args),
    start: async (...args) => startRollout(services, ...args),
    dryRun: async (...args) => dryRunRollout(services, ...args),
  };
}

/** Returns the command that starts a rollout now. @throws ServiceError if it could not be published, or nothing could vouch for it */
async function startBody(services: RolloutServices, call: WriteCall, name: RequestName, iteration: number, plan: Plan): Promise<StepBody> {
  const { namespace } = name;
  const body = stepBody(name, iteration, {
    kind: 'rollout-start',
    plan,
    history: historyOf(services.engine, CLUSTER_GROUP),
    approvals: [],
  });
  await services.checkWrite(services, call, { namespace, body, attempt: 1, right: 'open' });
  const { connected } = await services.instances.census(call, { namespace, id: null });
  if (connected.length === 0)
    throw new ServiceError(
      'no-instances',
      `no instance of ${namespace} is connected: a rollout needs a program under run or render, or a client that subscribes with apply`,
    );
  const fault = plan.healthUrl === undefined ? null : await checkHealth(services, plan.healthUrl, call.gone());
  if (fault !== null) throw new ServiceError('unhealthy', `the health URL fails before the rollout has started: ${fault}`);
  return body;
}

async function prepare(
  services: RolloutServices,
  call: WriteCall,
  name: RequestName,
  { iteration, whenApproved, rollout = {} }: RequestPublication,
): Promise<readonly [StepBody, Plan]> {
  requireNamespace(call.principal, 'write', name.namespace);
  const { data, approvals } = await findRequest(services, linearizable(call), name, 'head');
  const plan = completePlan(rollout, services.rules.rollout(name.namespace, data.keys).plan);
  const waits = whenApproved === true && approvals.mustWait(data);
  return [
    waits ? stepBody(name, iteration, { kind: 'auto-publish', text: '', plan }) : await startBody(services, call, name, iteration, plan),
    plan,
  ];
}

async function startRollout(services: RolloutServices, call: WriteCall, name: RequestName, publication: RequestPublication): Submitted {
  const [body] = await prepare(services, call, name, publication);
  return submit(services, call, body, 'write');
}

async function dryRunRollout(
  services: RolloutServices,
  call: WriteCall,
  name: RequestName,
  publication: RequestPublication,
): Promise<ReadResult<RolloutPreview>> {
  const { namespace } = name;
  if (publication.rollout === undefined) throw new ServiceError('invalid-parameter', 'dryRun needs "rollout" in the body');
  const [body, plan] = await prepare(services, call, name, publication);
  await services.checkWrite(services, call, { namespace, body, attempt: 1, right: 'write' });
  const read = await previewRollout(services, linearizable(call), namespace);
  const { latest } = read.data;
  if (isActive(latest?.state))
    throw new ServiceError('rollout-in-progress', `change request ${latest?.number} is being rolled out in ${namespace}`, {}, { read });
  return { ...read, data: { ...read.data, plan: toPlan(plan) } };
}

export async function controlRollout(
  services: RolloutServices,
  call: WriteCall,
  name: RequestName,
  { id, action, emergency }: RolloutControl,
): Submitted {
  const right = emergency === undefined ? 'write' : 'admin';
  requireNamespace(call.principal, right, name.namespace);
  const { iteration, rollout } = (await findRequest(services, linearizable(call), name, 'head')).data;
  const step = {
    kind: 'rollout-control',
    id,
    sequence: null,
    action,
    cause: 'manual',
    text: `requested by ${call.principal.name}`,
    blamed: [],
  } as const;
  if (action !== 'advance') return submit(services, call, stepBody(name, iteration, step), right);
  // The validation of an advance holds only for one state of the rollout.
  const advance = { ...step, sequence: rollout?.sequence ?? 0, text: emergency === undefined ? '' : `emergency: ${emergency}` };
  return submit(services, call, stepBody(name, iteration, advance), right);
}

export interface InstanceReport {
  readonly namespace: string;
  readonly id: string;
  readonly instance: string;
  readonly status: LiveStatus | FinalStatus;
  readonly reason: RejectionReason | null;
}

export async function reportRollout(services: RolloutServices, call: WriteCall, { namespace, ...report }: InstanceReport): Promise<void> {
  const { engine, map, remote, selections, instances } = services;
  const { id, instance, status } = report;
  const isCutOff = [CLUSTER_GROUP, map.place(namespace)].some((group) => remote.isHere(group) && engine.view(group).stale);
  let selection = isCutOff ? null : await selections.current(namespace);
  // This node may be behind the one that has sent the candidate.
  if (!isCutOff && (selection?.rollout?.head.id !== id || !selection.rollout.instances.has(instance)))
    selection = await selections.latest(namespace);
  if (selection === null)
    throw new ServiceError('node-not-ready', 'this node has no contact with its leader or log store: report to another one', {
      retryAfterMs: 500,
    });
  const { rollout } = selection;
  if (!isSelected(rollout, instance) || rollout.head.id !== id)
    throw new ServiceError('not-selected', 'this instance is not selected by a rollout in progress');
  if (status === 'applying' || status === 'accepted') instances.report(namespace, id, instance, status);
  else
    await submit(
      services,
      call,
      stepBody({ namespace, number: rollout.number }, rollout.iteration, { kind: 'rollout-report', ...report, status }),
      'read',
    );
}
