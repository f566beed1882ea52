/** `requests publish` and `requests revert`, which publish a request in the way that its policy requires. */
import { commandFor } from '../../../../lib/contract/change-requests.ts';
import { isRefusal } from '../../../../lib/changes/validate-batches.ts';
import { isConfmanError } from '../../../../lib/client/errors.ts';
import { isActive } from '../../../../lib/contract/rollouts.ts';
import type { ChangeRequest, RequestPublication, RequestReceipt } from '../../../../lib/contract/schemas/change-requests.ts';
import { confirmOption, flagOption, textOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { CommandError, EXIT, withHint } from '../../exit.ts';
import { absentOf, reportNewInRequest } from '../../new-namespace.ts';
import { awaitsRollout, nameOf, nextAttempt } from '../rollouts/attempt.ts';
import { closeRefused, isProposing, requireEmergencyRole, unpublishedError } from './propose.ts';
import { type ProposedRequest, reportOne } from './report.ts';
import { iterationOf, readRequest } from '../../read-request.ts';
import { requestArguments } from './requests.ts';

/** Publishes a request, or starts its rollout if the policy requires one. Only `--when-approved` accepts one that lacks approvals. */
async function publishByPolicy(run: Run, { client, write }: Connection, request: ChangeRequest): Promise<ProposedRequest> {
  const [emergency, whenApproved] = [textOption(run, 'emergency'), flagOption(run, 'whenApproved')];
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
  const receipt = await send({ emergency, whenApproved }).catch(async (error: unknown) => {
    if (emergency !== undefined || !isConfmanError(error, 'rollout-required')) throw error;
    const isReady = request.approved && request.waitsFor === undefined && typeof request.part?.waitsFor !== 'number';
    // With `whenApproved`, a request waits for its turn. Without it, the server says what it lacks.
    return { ...(await send({ whenApproved: whenApproved || isReady, rollout: {} })), requiresRollout: true };
  });
  return { ...followed, receipt };
}

export async function publish(run: Run, args: readonly string[]): Promise<void> {
  const name = requestArguments(args);
  const connection = await run.connect();
  const request = await readRequest(connection, name);
  const absent = await absentOf(run, connection, [request.namespace]);
  const published = await publishByPolicy(run, connection, request).catch((error: unknown) => {
    if (!isConfmanError(error, 'not-approved')) throw error;
    error.message += `. To publish it once it is approved: "${commandFor('requests publish', request)} --when-approved"`;
    throw error;
  });
  if (absent.size > 0) await reportNewInRequest(run, published.receipt);
  // Scripts take the exit code 0 of a plain publication for "published".
  const isFollowing = textOption(run, 'wait') !== undefined || !(flagOption(run, 'whenApproved') || flagOption(run, 'detach'));
  return reportOne(run, connection, { requests: [published], errors: [] }, isFollowing);
}

/** Opens the request that reverts a published one. Without a publishing option, it names the command that makes it take effect. */
export async function revert(run: Run, args: readonly string[]): Promise<void> {
  const name = requestArguments(args);
  const connection = await run.connect();
  const { client, write, print } = connection;
  await requireEmergencyRole(run, connection, [name.namespace]);
  const { data, meta } = await client.changeRequests.revert(name, {}, write);
  const next = commandFor('requests publish', data);
  const request = await readRequest(connection, data).catch((error: unknown) => {
    if (isProposing(run)) throw withHint(error, `${nameOf(data)} was opened. To publish it: ${next} --when-approved`);
    return null;
  });
  if (request !== null && request.outOfDate.length > 0) {
    const reason = `${request.outOfDate.join(', ')} changed since, so the revert cannot be published`;
    throw new CommandError(`${reason}: see ${commandFor('requests show', data)}`, EXIT.conflict);
  }
  if (request === null || !isProposing(run)) {
    const effect = `the values of #${name.number} stay in effect until it is published: ${next}${request?.approved === true ? '' : ' --when-approved'}`;
    return print({ ...data, change: meta.change ?? null }, () => `${nameOf(data)}: change request is open\n${effect}\n`);
  }
  const published = await publishByPolicy(run, connection, request).catch(async (error: unknown) => {
    throw isRefusal(error) && (await closeRefused(run, connection, data)) ? error : unpublishedError(run, data, error);
  });
  return reportOne(run, connection, { requests: [published], errors: [] });
}
