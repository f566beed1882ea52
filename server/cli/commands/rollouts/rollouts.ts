/** The `rollout` commands. */
import { instanceStatus, serviceProgress } from '../../../../lib/changes/rollout-text.ts';
import { countOf } from '../../../../lib/kernel/count-of.ts';
import { isConfmanError } from '../../../../lib/client/errors.ts';
import type { RequestName } from '../../../../lib/client/resources/change-requests.ts';
import { failureText } from '../../../../lib/contract/instances.ts';
import { type RolloutAction, isActive } from '../../../../lib/contract/rollouts.ts';
import type { Restarts } from '../../../../lib/contract/schemas/restarts.ts';
import type { Rollout, RolloutInstance } from '../../../../lib/contract/schemas/rollouts.ts';
import { confirmOption, flagOption, namespaceArgument, numberArgument, textOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import { CommandError, EXIT, UsageError, explain } from '../../exit.ts';
import type { Run } from '../../declaration.ts';
import { printCoverage, coverageLines, linesText } from './coverage.ts';
import { planOf } from './plan.ts';
import { immediateCommand, resumeLines, returnLines, stageLines } from './progress.ts';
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
  if (others.length > 0) throw new UsageError(`${namespace} has ${others.length + 1} open change requests: give the number of one`);
  return only.number;
}

/**
 * Finds the rollout that the arguments name. If none is under way, the user may mean a rollout of a source namespace. @param action the
 * command to suggest there
 */
async function findRollout(run: Run, connection: Connection, args: readonly string[], action: string): Promise<RequestName> {
  const [namespace, givenNumber] = argumentsOf(args);
  if (givenNumber !== undefined) return { namespace, number: givenNumber };
  const { client, write } = connection;
  const { latest } = (await client.changeRequests.previewRollout(namespace, { ...write, ...LATEST }).catch(rethrowWithQuorumHint)).data;
  const restarts = isActive(latest?.state) ? undefined : await restartsOf(connection, namespace);
  const sources = sourceLines(restarts, action);
  if (latest === null)
    throw new CommandError([noRolloutText(namespace, restarts), ...holdLines(restarts), ...sources].join('\n  '), EXIT.notFound);
  await printNotes(run, sources);
  return { namespace, number: latest.number };
}

function noRolloutText(namespace: string, restarts: Restarts | null | undefined): string {
  if (restarts?.holds.some(({ kind }) => kind === 'write') === true) return `${namespace}: a direct write is on hold`;
  return `${namespace} has had no rollout${restarts?.sources === undefined ? '' : ' of its own'}`;
}

export async function start(run: Run, args: readonly string[]): Promise<undefined> {
  const [namespace, givenNumber] = argumentsOf(args);
  const body = {
    iteration: numberArgument(textOption(run, 'iteration') ?? '1', '--iteration', 1),
    whenApproved: true,
    rollout: planOf(run),
  };
  const connection = await run.connect();
  const number = givenNumber ?? (await onlyOpenRequest(connection, namespace));
  const options = { ...connection.write, confirm: confirmOption(run, namespace) };
  await printCoverage(run, connection, namespace);
  await watchOrDetach(run, connection, (await connection.client.changeRequests.publish({ namespace, number }, body, options)).data);
}

function instanceLine(rollout: Rollout, instance: RolloutInstance): string {
  const { name, caller, service, stage, failure } = instance;
  const owners = [...new Set([service ?? caller, caller])].join(', ');
  return `  ${instanceStatus(rollout, instance).padEnd(10)} ${name} (${owners}, stage ${stage})${failure === undefined ? '' : `: ${failureText(failure)}`}`;
}

export async function status(run: Run, args: readonly string[]): Promise<void> {
  const [namespace, givenNumber] = argumentsOf(args);
  const connection = await run.connect();
  if (flagOption(run, 'watch')) return watchRollout(run, connection, await findRollout(run, connection, args, 'status'));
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
  const number = givenNumber ?? preview.latest?.number;
  if (number === undefined) return print({ ...preview, restarts }, () => linesText([noRolloutText(namespace, restarts), ...instanceLines]));
  const { data } = await client.changeRequests.rollout({ namespace, number }, read);
  const returningCount = data.state === 'rolled-back' && data.id === preview.latest?.id ? (restarts?.returning ?? 0) : 0;
  const isHeld = restarts?.holds.every(({ kind }) => kind === 'write') === true && restarts.counts.waiting === 0;
  const advice = data.immediate === true || isHeld ? '' : `. To return all at once: ${immediateCommand(data)}`;
  const lines = [
    `${namespace} #${number}: ${data.status}`,
    ...resumeLines(data),
    ...(returningCount === 0 ? [] : [`still on the candidate: ${countOf(returningCount, 'instance')}${advice}`]),
    ...instanceLines,
    ...stageLines(data),
    ...(data.metrics ?? []).map((one) => `  ${one.status}`),
    ...(data.services ?? []).map((service) => `service ${service.name}: ${serviceProgress(data, service)}`),
    ...data.instances.map((instance) => instanceLine(data, instance)),
    ...(data.nextCursor === null ? [] : ['  and more']),
  ];
  return print({ ...data, restarts }, () => linesText(lines));
}

/** Says how a rollout has ended, and which command continues from there. */
function endText(rollout: Rollout): string {
  const { namespace, number, state } = rollout;
  return state === 'published'
    ? `it was published, and its values are in effect. To restore the previous ones: confman requests revert ${namespace} ${number}`
    : [`it was rolled back. To try again: confman rollout start ${namespace} ${number}`, ...returnLines(rollout)].join('\n  ');
}

const HELD_WRITE_NOTE = 'instances that would get a held write keep the candidate until the hold ends, also with --immediate';

export function control(action: RolloutAction | 'publish'): (run: Run, args: readonly string[]) => Promise<undefined> {
  return async (run, args) => {
    const connection = await run.connect();
    const { client, write, print } = connection;
    const name = await findRollout(run, connection, args, action);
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
    await print(data, () =>
      linesText([`${name.namespace} #${name.number}: ${data.status}`, ...resumeLines(data), ...returnLines(data), ...holds]),
    );
  };
}
