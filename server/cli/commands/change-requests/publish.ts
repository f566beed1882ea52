/** `requests publish`, which publishes a request in the way that its policy requires. */
import { isConfmanError } from '../../../../lib/client/errors.ts';
import { isActive } from '../../../../lib/contract/rollouts.ts';
import type { ChangeRequest, RequestPublication, RequestReceipt } from '../../../../lib/contract/schemas/change-requests.ts';
import type { RolloutPlan } from '../../../../lib/contract/schemas/rollouts.ts';
import { confirmOption, flagOption, textOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { absentOf, reportNewInRequest } from '../../new-namespace.ts';
import { awaitsRollout } from '../../../../lib/contract/queue.ts';
import { nextAttempt } from '../rollouts/attempt.ts';
import { type ProposedRequest, reportOne } from './report.ts';
import { iterationOf, readRequest } from '../../read-request.ts';
import { requestArguments } from './requests.ts';
import { requestHint } from '../../hints.ts';
import { connectToSupported } from '../../supported-cluster.ts';
import { emergencyReason, isWhenApproved } from '../../publishing.ts';

/** The rollout plan that a request has of its own; undefined if it has none, or if a policy prescribes one. */
function ownPlanOf({ state, requiresRollout, plan, lastPlan, publishMode }: ChangeRequest): RolloutPlan | undefined {
  if (state !== 'open' || requiresRollout === true) return undefined;
  const stored = plan ?? lastPlan;
  // Metrics always come from the policy.
  if (stored !== undefined) return { ...stored, metrics: undefined };
  return publishMode === 'gradual' ? {} : undefined;
}

/** Publishes a request, or starts its rollout if it has a plan or the policy requires one. Only `--when-approved` accepts one that lacks approvals. */
async function publishByPolicy(run: Run, connection: Connection, request: ChangeRequest): Promise<ProposedRequest> {
  const { client, write } = connection;
  const [emergency, whenApproved] = [emergencyReason(run.publishing), isWhenApproved(run.publishing)];
  const iteration = iterationOf(run, request, emergency !== undefined);
  const followed = { attempt: nextAttempt(request), change: request.change };
  // A new publication would replace the plan of a rollout, or skip it.
  const isUnderWay = iteration === request.iteration && (isActive(request.rollout?.state) || awaitsRollout(request));
  if (isUnderWay && textOption(run, 'wait') !== undefined) {
    const { namespace, number, state, requiresRollout } = request;
    return { ...followed, receipt: { namespace, number, iteration, state, ...(requiresRollout && { requiresRollout }) }, isJoined: true };
  }
  const options = { ...write, confirm: confirmOption(run, request.namespace) };
  const send = async (body: Omit<RequestPublication, 'iteration'>): Promise<RequestReceipt> =>
    (await client.changeRequests.publish(request, { iteration, ...body }, options)).data;
  const isReady = request.approved && request.waitsFor === undefined && typeof request.part?.waitsFor !== 'number';
  // With `whenApproved`, a request waits for its turn. Without it, the server says what it lacks.
  const rollOut = async (rollout: RolloutPlan): Promise<RequestReceipt> => send({ whenApproved: whenApproved || isReady, rollout });
  const plan = emergency === undefined ? ownPlanOf(request) : undefined;
  if (plan !== undefined) return { ...followed, receipt: await rollOut(plan), hasOwnPlan: true };
  const receipt = await send({ emergency, whenApproved }).catch(async (error: unknown) => {
    if (emergency !== undefined || !isConfmanError(error, 'rollout-required')) throw error;
    return { ...(await rollOut({})), requiresRollout: true };
  });
  return { ...followed, receipt };
}

export async function publish(run: Run, args: readonly string[]): Promise<void> {
  const name = requestArguments(args);
  const connection = await connectToSupported(run);
  const request = await readRequest(connection, name);
  const absent = await absentOf(run, connection, [request.namespace]);
  const published = await publishByPolicy(run, connection, request).catch((error: unknown) => {
    if (!isConfmanError(error, 'not-approved')) throw error;
    error.message += `. To publish it once it is approved: "${requestHint('requests publish', request, '--when-approved')}"`;
    throw error;
  });
  if (absent.size > 0) await reportNewInRequest(run, published.receipt);
  // Scripts take the exit code 0 of a plain publication for "published".
  const isFollowing = textOption(run, 'wait') !== undefined || !(isWhenApproved(run.publishing) || flagOption(run, 'detach'));
  return reportOne(run, connection, { requests: [published], errors: [] }, isFollowing);
}
