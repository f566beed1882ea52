/** Reviews, comments on, publishes and closes change requests. Rights are checked here; state and iteration by the state machine. */
import { actorKind } from '../../../lib/contract/names.ts';
import type {
  RequestAction,
  RequestComment,
  RequestDismissal,
  RequestPublication,
  RequestReview,
} from '../../../lib/contract/schemas/change-requests.ts';
import type { Principal, Right } from '../../auth/principal.ts';
import type { RequestRow, Step } from '../../state/types.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { WriteCall } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace } from '../../services/guards.ts';
import type { Approvals } from './approvals.ts';
import { withStopCondition } from './comparisons.ts';
import type { RequestName } from './errors.ts';
import { findRequest } from './read.ts';
import type { StagedPublisher } from './staged-publisher.ts';
import { type SubmitResult, publishBody, stepBody, submit } from './submit.ts';

/** Adds a step for which a right to the namespace is enough. */
export async function addStep(
  services: Services,
  call: WriteCall,
  name: RequestName,
  { iteration }: RequestAction,
  step: Step,
  right: Right,
): SubmitResult {
  requireNamespace(call.principal, right, name.namespace);
  const { data } = await findRequest(services, linearizable(call), name, 'head');
  return submit(services, call, stepBody(name, iteration ?? data.iteration, step), right);
}

export async function commentOnRequest(services: Services, call: WriteCall, name: RequestName, input: RequestComment): SubmitResult {
  return addStep(services, call, name, input, { kind: 'comment', key: input.key ?? null, text: input.text }, 'read');
}

export async function dismissReview(services: Services, call: WriteCall, name: RequestName, input: RequestDismissal): SubmitResult {
  return addStep(services, call, name, input, { kind: 'dismiss', reviewer: input.reviewer, text: input.reason }, 'admin');
}

function requireApprover(approvals: Approvals, principal: Principal, row: RequestRow): void {
  if (approvals.mayReview(principal, row)) return;
  throw new ServiceError(
    'forbidden',
    actorKind(principal.keyId) === 'person'
      ? `you are not an approver of ${row.namespace}: its policies name who is`
      : 'API keys and workloads cannot review: sign in as a user, or use a personal access token',
  );
}

export async function reviewRequest(
  services: Services,
  call: WriteCall,
  name: RequestName,
  { iteration, verdict, text = '' }: RequestReview,
): SubmitResult {
  const { data, approvals } = await findRequest(services, linearizable(call), name, 'head');
  if (verdict !== 'withdraw') requireApprover(approvals, call.principal, data);
  return submit(services, call, stepBody(name, iteration, { kind: verdict, text }), 'read');
}

export async function acknowledgeEmergency(
  services: Services,
  call: WriteCall,
  name: RequestName,
  { iteration }: RequestAction,
): SubmitResult {
  const { data, approvals } = await findRequest(services, linearizable(call), name, 'head');
  requireApprover(approvals, call.principal, data);
  return submit(services, call, stepBody(name, iteration ?? data.iteration, { kind: 'acknowledge', text: '' }), 'read');
}

/** Publishes all changes at once, now or when the request is approved. */
export async function publishRequest(
  services: Services,
  rollouts: StagedPublisher,
  call: WriteCall,
  name: RequestName,
  input: Omit<RequestPublication, 'rollout'>,
): SubmitResult {
  const { iteration, whenApproved = false, emergency = null } = input;
  const right = emergency === null ? 'write' : 'admin';
  requireNamespace(call.principal, right, name.namespace);
  const { data, approvals } = await findRequest(services, linearizable(call), name, 'head');
  const mustWait = whenApproved && data.state === 'open' && (await approvals.mustWait(linearizable(call), data));
  const needsRollout = !mustWait && emergency === null && services.rules.rollout(name.namespace, data.keys).requiredBy !== null;
  const notTested = needsRollout ? await rollouts.reasonToSkip(call, data) : undefined;
  const body = mustWait
    ? stepBody(name, iteration, { kind: 'auto-publish', text: '' })
    : { ...publishBody(services, name, iteration, emergency), notTested };
  return submit(services, call, withStopCondition(body, input), right);
}
