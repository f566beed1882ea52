/** The `rollout` commands that start and control a rollout. */
import { isConfmanError } from '../../../../lib/client/errors.ts';
import type { RequestName } from '../../../../lib/client/resources/change-requests.ts';
import { isQueued } from '../../../../lib/contract/queue.ts';
import type { RolloutAction } from '../../../../lib/contract/rollouts.ts';
import type { RequestSummary } from '../../../../lib/contract/schemas/change-requests.ts';
import type { Rollout } from '../../../../lib/contract/schemas/rollouts.ts';
import { confirmOption, flagOption, textOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import { CommandError, EXIT, UsageError, explain } from '../../exit.ts';
import type { Run } from '../../declaration.ts';
import { preview as shortened } from '../../text-table.ts';
import { nameOf, nextAttempt } from './attempt.ts';
import { iterationOf, readRequest } from '../../read-request.ts';
import { sayStopped } from '../../say-stopped.ts';
import { printCoverage, linesText } from './coverage.ts';
import { planOf } from './plan.ts';
import { resumeLines, returnLines } from './progress.ts';
import { cancelLine } from './queue.ts';
import { printNotes, restartsOf, sourceLines } from './restarts.ts';
import { LATEST, argumentsOf, latestQueue, latestRollout, notStartedError, rethrowWithQuorumHint, rollbackTarget } from './target.ts';
import { watchOrDetach } from './wait.ts';
import { hint, requestHint } from '../../hints.ts';

async function onlyOpenRequest({ client, write }: Connection, namespace: string): Promise<number> {
  const [only, ...others] = await client.changeRequests.list({ ...write, ...LATEST, namespace, state: 'open' }).all();
  if (only === undefined)
    throw new CommandError(`${namespace} has no open change request: see ${hint('rollout status', namespace)}`, EXIT.notFound);
  const example = requestHint('rollout start', only);
  if (others.length > 0)
    throw new UsageError(`${namespace} has ${others.length + 1} open change requests: give the number of one, as in "${example}"`);
  return only.number;
}

export async function start(run: Run, args: readonly string[]): Promise<undefined> {
  const [namespace, givenNumber] = argumentsOf(args);
  const body = { whenApproved: true, rollout: planOf(run) };
  const connection = await run.connect();
  const number = givenNumber ?? (await onlyOpenRequest(connection, namespace));
  const options = { ...connection.write, confirm: confirmOption(run, namespace) };
  const request = await readRequest(connection, { namespace, number });
  await printCoverage(run, connection, namespace, request);
  const { data: receipt } = await connection.client.changeRequests.publish(
    request,
    { ...body, iteration: iterationOf(run, request, true) },
    options,
  );
  await watchOrDetach(run, connection, { receipt, attempt: nextAttempt(request), change: request.change });
}

/** Says how a rollout has ended, and which command continues from there. */
function endText(rollout: Rollout): string {
  const { namespace, number, state } = rollout;
  return state === 'published'
    ? `it was published, and its values are in effect. To restore the previous ones: ${hint('revert', namespace, '--request', number)}`
    : [`it was rolled back. To try again: ${hint('rollout start', namespace, number)}`, ...returnLines(rollout)].join('\n  ');
}

type Action = RolloutAction | 'publish';

/** @returns false if its rollout has started in the meantime */
async function cancel(run: Run, connection: Connection, request: RequestSummary): Promise<boolean> {
  const { client, write, print } = connection;
  try {
    const { data } = await client.changeRequests.cancelAutoPublish(request, {}, write);
    const text = `${nameOf(request)}: cancelled before its rollout started, and still open. To start it: ${requestHint('rollout start', data)}\n`;
    await print({ ...data, cancelled: true }, () => text);
  } catch (error) {
    const { rollout } = isConfmanError(error, 'request-state') ? await readRequest(connection, request) : request;
    if (rollout?.id === request.rollout?.id) throw error;
    return false;
  }
  await sayStopped(run, connection, { requests: [request] });
  await printNotes(run, sourceLines(await restartsOf(connection, request.namespace).catch(() => null), 'rollback'));
  return true;
}

async function controlStarted(
  run: Run,
  connection: Connection,
  name: RequestName,
  action: Action,
  next: readonly RequestSummary[],
): Promise<void> {
  const { client, write, print } = connection;
  const readRollout = async (): Promise<Rollout> =>
    (await client.changeRequests.rollout(name, { ...write, ...LATEST }).catch(rethrowWithQuorumHint)).data;
  const { id } = await readRollout();
  const immediate = flagOption(run, 'immediate') || undefined;
  try {
    await client.changeRequests.controlRollout(name, { id, action, immediate, emergency: textOption(run, 'emergency') }, write);
  } catch (cause) {
    const ended = isConfmanError(cause, 'rollout-ended') ? await readRollout() : null;
    throw ended?.id === id ? new CommandError(`${explain(cause)}\n  ${endText(ended)}`, EXIT.conflict, { cause }) : cause;
  }
  const data = await readRollout();
  const nextLines = (action === 'rollback' ? next : []).flatMap((one, at) => [
    `${at === 0 ? 'starts next' : 'then'}: ${nameOf(one)} "${shortened(one.title, 50)}"`,
    cancelLine(one),
  ]);
  await print(data, () => linesText([`${nameOf(name)}: ${data.status}`, ...resumeLines(data), ...returnLines(data), ...nextLines]));
  if (action === 'rollback' || action === 'pause') await sayStopped(run, connection, { requests: [name] });
}

/** Without a number, a command means the rollout that runs. If none does, a rollback cancels the only one that waits. */
export function control(action: Action): (run: Run, args: readonly string[]) => Promise<void> {
  return async (run, args) => {
    const [path, givenNumber] = argumentsOf(args);
    const connection = await run.connect();
    const isSought = action === 'rollback' && givenNumber === undefined;
    const { namespace, number } = isSought ? await rollbackTarget(run, connection, path) : { namespace: path, number: givenNumber };
    const { running, queued } = await latestQueue(connection, { namespace });
    const meant = queued.filter((one) => (number === undefined ? running.length === 0 : one.number === number));
    const [waiting] = meant;
    if (waiting !== undefined) {
      if (action !== 'rollback') throw notStartedError(meant);
      if (await cancel(run, connection, waiting)) return;
    }
    const name =
      number === undefined ? (running[0] ?? (await latestRollout(run, connection, { namespace }, action))) : { namespace, number };
    await controlStarted(
      run,
      connection,
      name,
      action,
      queued.filter((one) => one !== waiting && isQueued(one)),
    );
  };
}
