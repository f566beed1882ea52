/** The `rollout` commands. */
import { commandFor } from '../../../../lib/contract/change-requests.ts';
import { instanceStatus, serviceProgress } from '../../../../lib/changes/rollout-text.ts';
import { countOf } from '../../../../lib/kernel/count-of.ts';
import { isConfmanError } from '../../../../lib/client/errors.ts';
import type { RequestName } from '../../../../lib/client/resources/change-requests.ts';
import { failureText } from '../../../../lib/contract/instances.ts';
import { type RolloutAction, isActive } from '../../../../lib/contract/rollouts.ts';
import type { RequestSummary } from '../../../../lib/contract/schemas/change-requests.ts';
import type { Restarts } from '../../../../lib/contract/schemas/restarts.ts';
import type { Rollout, RolloutInstance } from '../../../../lib/contract/schemas/rollouts.ts';
import { confirmOption, flagOption, namespaceArgument, numberArgument, textOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import { CommandError, EXIT, UsageError, explain } from '../../exit.ts';
import type { Run } from '../../declaration.ts';
import { preview as shortened } from '../../text-table.ts';
import { nameOf, nextAttempt } from './attempt.ts';
import { iterationOf, readRequest } from '../../read-request.ts';
import { printCoverage, coverageLines, linesText } from './coverage.ts';
import { planOf } from './plan.ts';
import { immediateCommand, resumeLines, returnLines, stageLines, stageNumber } from './progress.ts';
import { cancelLine, isReady, queueData, queueLine, readQueue } from './queue.ts';
import { holdLines, printNotes, restartLines, restartsOf, sourceLines } from './restarts.ts';
import { watchOrDetach, watchRollout } from './wait.ts';

const LATEST = { consistency: 'linearizable' } as const;
/** A short timeout, because the status is needed most when no leader confirms it. */
const CONFIRM_TIMEOUT_MS = 2000;
const NO_QUORUM = 'without a quorum, rollouts stand still and instances keep their values: see confman status';

/** Replaces the advice to read with another consistency, which these commands cannot follow. */
function rethrowWithQuorumHint(cause: unknown): never {
  if (!isConfmanError(cause, 'read-index-timeout')) throw cause;
  throw new CommandError(`${cause.message} (${cause.code})\n  ${NO_QUORUM}`, EXIT.unavailable, { cause });
}

/** Warns if no leader confirms the status, unless the user has chosen how fresh it must be. */
async function quorumLines({ client, read, write }: Connection, namespace: string): Promise<readonly string[]> {
  if (read.consistency !== undefined || read.onTimeout !== undefined) return [];
  try {
    await client.changeRequests.previewRollout(namespace, {
      ...write,
      ...LATEST,
      maxWaitMs: write.maxWaitMs ?? CONFIRM_TIMEOUT_MS,
      retry: false,
      session: false,
    });
    return [];
  } catch (error) {
    const isUnconfirmed = isConfmanError(error) && (error.code === 'read-index-timeout' || error.code === 'no-leader');
    return isUnconfirmed ? [`no leader has confirmed this status, so it may be out of date; ${NO_QUORUM}`] : [];
  }
}

function argumentsOf([namespace, number]: readonly string[]): readonly [string, number | undefined] {
  return [namespaceArgument(namespace), number === undefined ? undefined : numberArgument(number, 'the number of the request', 1)];
}

async function onlyOpenRequest({ client, write }: Connection, namespace: string): Promise<number> {
  const [only, ...others] = await client.changeRequests.list({ ...write, ...LATEST, namespace, state: 'open' }).all();
  if (only === undefined)
    throw new CommandError(`${namespace} has no open change request: see confman rollout status ${namespace}`, EXIT.notFound);
  const example = commandFor('rollout start', only);
  if (others.length > 0)
    throw new UsageError(`${namespace} has ${others.length + 1} open change requests: give the number of one, as in "${example}"`);
  return only.number;
}

/**
 * Finds the latest rollout. If it has ended, the user may mean a rollout of a source namespace. @param action the command to suggest there
 */
async function latestRollout(run: Run, connection: Connection, namespace: string, action: string): Promise<RequestName> {
  const { client, write } = connection;
  const { latest } = (await client.changeRequests.previewRollout(namespace, { ...write, ...LATEST }).catch(rethrowWithQuorumHint)).data;
  const restarts = isActive(latest?.state) ? undefined : await restartsOf(connection, namespace);
  const sources = sourceLines(restarts, action);
  if (latest === null)
    throw new CommandError([noRolloutText(namespace, restarts), ...holdLines(restarts), ...sources].join('\n  '), EXIT.notFound);
  await printNotes(run, sources);
  return { namespace, number: latest.number };
}

/** Without a number, it follows the request that runs, else the next one. Only if there is neither does it report the latest rollout. */
async function watch(run: Run, connection: Connection, namespace: string, number: number | undefined): Promise<void> {
  const findNext = async (): Promise<RequestName> => {
    const { running, queued } = await readQueue(connection, namespace, { ...connection.write, ...LATEST }).catch(rethrowWithQuorumHint);
    const [first, ...others] = running === undefined ? queued : [running, ...queued];
    await printNotes(
      run,
      others.map((one) => `not followed: ${queueLine(one)}`),
    );
    return first ?? latestRollout(run, connection, namespace, 'status');
  };
  const name = number === undefined ? await findNext() : { namespace, number };
  return watchRollout(run, connection, name);
}

function noRolloutText(namespace: string, restarts: Restarts | null | undefined): string {
  if (restarts?.holds.some(({ kind }) => kind === 'write') === true) return `${namespace}: a direct write is on hold`;
  return `${namespace} has had no rollout${restarts?.sources === undefined ? '' : ' of its own'}`;
}

export async function start(run: Run, args: readonly string[]): Promise<undefined> {
  const [namespace, givenNumber] = argumentsOf(args);
  const body = { whenApproved: true, rollout: planOf(run) };
  const connection = await run.connect();
  const number = givenNumber ?? (await onlyOpenRequest(connection, namespace));
  const options = { ...connection.write, confirm: confirmOption(run, namespace) };
  await printCoverage(run, connection, namespace);
  const request = await readRequest(connection, { namespace, number });
  const { data: receipt } = await connection.client.changeRequests.publish(
    request,
    { ...body, iteration: iterationOf(run, request, true) },
    options,
  );
  await watchOrDetach(run, connection, { receipt, attempt: nextAttempt(request), change: request.change });
}

function instanceLine(rollout: Rollout, instance: RolloutInstance): string {
  const { name, caller, service, stage, failure } = instance;
  const owners = [...new Set([service ?? caller, caller])].join(', ');
  return `  ${instanceStatus(rollout, instance).padEnd(10)} ${name} (${owners}, stage ${stageNumber(rollout, stage)})${failure === undefined ? '' : `: ${failureText(failure)}`}`;
}

export async function status(run: Run, args: readonly string[]): Promise<void> {
  const [namespace, givenNumber] = argumentsOf(args);
  const connection = await run.connect();
  if (flagOption(run, 'watch')) return watch(run, connection, namespace, givenNumber);
  const { client, read, print } = connection;
  // This read leaves a stale node, and the next ones reuse its connection.
  const { data: preview } = await client.changeRequests.previewRollout(namespace, read);
  await printNotes(run, await quorumLines(connection, namespace));
  const restarts = await restartsOf(connection, namespace);
  const instanceLines = [
    `connected instances: ${preview.instances}, other readers: ${preview.otherReaders}`,
    ...coverageLines(preview),
    ...restartLines(restarts),
  ];
  const { queued } = await readQueue(connection, namespace, read);
  const queue = queueData(queued);
  const named = queued.find((one) => one.number === givenNumber);
  if (named !== undefined)
    return print({ ...preview, restarts, queue }, () => linesText([queueLine(named), cancelLine(named), ...instanceLines]));
  const queueLines = givenNumber === undefined ? queued.map(queueLine) : [];
  const number = givenNumber ?? preview.latest?.number;
  if (number === undefined)
    return print({ ...preview, restarts, queue }, () =>
      linesText([...(queued.length > 0 ? queueLines : [noRolloutText(namespace, restarts)]), ...instanceLines]),
    );
  const { data } = await client.changeRequests.rollout({ namespace, number }, read);
  const returningCount = data.state === 'rolled-back' && data.id === preview.latest?.id ? (restarts?.returning ?? 0) : 0;
  const isHeld = restarts?.holds.every(({ kind }) => kind === 'write') === true && restarts.counts.waiting === 0;
  const advice = data.immediate === true || isHeld ? '' : `. To return all at once: ${immediateCommand(data)}`;
  const lines = [
    `${namespace} #${number}: ${data.status}`,
    ...resumeLines(data),
    ...queueLines,
    ...(returningCount === 0 ? [] : [`still on the candidate: ${countOf(returningCount, 'instance')}${advice}`]),
    ...instanceLines,
    ...stageLines(data),
    ...(data.metrics ?? []).map((one) => `  ${one.status}`),
    ...(data.services ?? []).map((service) => `service ${service.name}: ${serviceProgress(data, service)}`),
    ...data.instances.map((instance) => instanceLine(data, instance)),
    ...(data.nextCursor === null ? [] : ['  and more']),
  ];
  return print({ ...data, restarts, queue }, () => linesText(lines));
}

/** Says how a rollout has ended, and which command continues from there. */
function endText(rollout: Rollout): string {
  const { namespace, number, state } = rollout;
  return state === 'published'
    ? `it was published, and its values are in effect. To restore the previous ones: confman requests revert ${namespace} ${number}`
    : [`it was rolled back. To try again: confman rollout start ${namespace} ${number}`, ...returnLines(rollout)].join('\n  ');
}

const HELD_WRITE_NOTE = 'instances that would get a held write keep the candidate until the hold ends, also with --immediate';

type Action = RolloutAction | 'publish';

/** @returns false if its rollout has started in the meantime */
async function cancel(run: Run, connection: Connection, request: RequestSummary): Promise<boolean> {
  const { client, write, print } = connection;
  try {
    const { data } = await client.changeRequests.cancelAutoPublish(request, {}, write);
    const text = `${nameOf(request)}: cancelled before its rollout started, and still open. To start it: ${commandFor('rollout start', data)}\n`;
    await print({ ...data, cancelled: true }, () => text);
  } catch (error) {
    const { rollout } = isConfmanError(error, 'request-state') ? await readRequest(connection, request) : request;
    if (rollout?.id === request.rollout?.id) throw error;
    return false;
  }
  await printNotes(run, sourceLines(await restartsOf(connection, request.namespace).catch(() => null), 'rollback'));
  return true;
}

function notStartedError(queued: readonly RequestSummary[]): CommandError {
  const lines = queued.flatMap((one) => [queueLine(one), cancelLine(one)]);
  return new CommandError(linesText(['the rollout has not started', ...lines]).trimEnd(), EXIT.conflict);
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
  const { id, plan } = await readRollout();
  // Without a limit every rollback is immediate, and the nodes may not know the field.
  const immediate = (flagOption(run, 'immediate') && plan.maxUnavailable !== undefined) || undefined;
  try {
    await client.changeRequests.controlRollout(name, { id, action, immediate, emergency: textOption(run, 'emergency') }, write);
  } catch (cause) {
    const ended = isConfmanError(cause, 'rollout-ended') ? await readRollout() : null;
    throw ended?.id === id ? new CommandError(`${explain(cause)}\n  ${endText(ended)}`, EXIT.conflict, { cause }) : cause;
  }
  const data = await readRollout();
  const restarts = action === 'rollback' ? await restartsOf(connection, name.namespace) : undefined;
  const holds = restarts?.holds.some(({ kind }) => kind === 'write') === true ? [HELD_WRITE_NOTE, ...holdLines(restarts)] : [];
  const nextLines = (action === 'rollback' ? next : []).flatMap((one, at) => [
    `${at === 0 ? 'starts next' : 'then'}: ${nameOf(one)} "${shortened(one.title, 50)}"`,
    cancelLine(one),
  ]);
  await print(data, () =>
    linesText([`${nameOf(name)}: ${data.status}`, ...resumeLines(data), ...returnLines(data), ...holds, ...nextLines]),
  );
}

/** Without a number, a command means the rollout that runs. If none does, a rollback cancels the only one that waits. */
export function control(action: Action): (run: Run, args: readonly string[]) => Promise<void> {
  return async (run, args) => {
    const [namespace, number] = argumentsOf(args);
    const connection = await run.connect();
    const { running, queued } = await readQueue(connection, namespace, { ...connection.write, ...LATEST }).catch(rethrowWithQuorumHint);
    // `--immediate` also speeds up a rollback that is under way.
    const isReturning = flagOption(run, 'immediate') && ((await restartsOf(connection, namespace))?.returning ?? 0) > 0;
    const meant = queued.filter((one) => (number === undefined ? running === undefined && !isReturning : one.number === number));
    const [waiting] = meant;
    if (waiting !== undefined) {
      const isClear = number !== undefined || (meant.length === 1 && isReady(waiting));
      if (action !== 'rollback' || !isClear) throw notStartedError(meant);
      if (await cancel(run, connection, waiting)) return;
    }
    const name =
      number === undefined ? (waiting ?? running ?? (await latestRollout(run, connection, namespace, action))) : { namespace, number };
    await controlStarted(
      run,
      connection,
      name,
      action,
      queued.filter((one) => one !== waiting && isReady(one)),
    );
  };
}
