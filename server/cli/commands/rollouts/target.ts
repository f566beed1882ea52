/** Finds the rollout that a command means if it names no request. */
import { isConfmanError } from '../../../../lib/client/errors.ts';
import type { RequestName } from '../../../../lib/client/resources/change-requests.ts';
import { isQueued } from '../../../../lib/contract/queue.ts';
import { isActive } from '../../../../lib/contract/rollouts.ts';
import type { RequestSummary } from '../../../../lib/contract/schemas/change-requests.ts';
import type { Restarts } from '../../../../lib/contract/schemas/restarts.ts';
import { flagOption, namespaceArgument, numberArgument } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { CommandError, EXIT } from '../../exit.ts';
import { readRequest } from '../../read-request.ts';
import { preview } from '../../text-table.ts';
import { nameOf } from './attempt.ts';
import { linesText } from './coverage.ts';
import { immediateCommand } from './progress.ts';
import { type Queue, cancelLine, queueLine, readEnded, readQueue } from './queue.ts';
import { printNotes, restartsOf, sourceLines } from './restarts.ts';
import { type Scope, coveredBy, requireRequests } from './scope.ts';
import { hint, requestHint } from '../../hints.ts';

export const LATEST = { consistency: 'linearizable' } as const;
export const noQuorumText = (): string => `without a quorum, rollouts stand still and instances keep their values: see ${hint('status')}`;
/** Time after a rollback in which a user may still be dealing with it. */
const RECENT_MS = 300_000;

/** Replaces the advice to read with another consistency, which these commands cannot follow. */
export function rethrowWithQuorumHint(cause: unknown): never {
  if (!isConfmanError(cause, 'read-index-timeout')) throw cause;
  throw new CommandError(`${cause.message} (${cause.code})\n  ${noQuorumText()}`, EXIT.unavailable, { cause });
}

export function argumentsOf([namespace, number]: readonly string[]): readonly [string, number | undefined] {
  return [namespaceArgument(namespace), number === undefined ? undefined : numberArgument(number, 'the number of the request', 1)];
}

export function noRolloutText(namespace: string, restarts: Restarts | null | undefined): string {
  return `${namespace} has had no rollout${restarts?.sources === undefined ? '' : ' of its own'}`;
}

export function notStartedError(queued: readonly RequestSummary[]): CommandError {
  const lines = queued.flatMap((one) => [queueLine(one), cancelLine(one)]);
  return new CommandError(linesText(['the rollout has not started', ...lines]).trimEnd(), EXIT.conflict);
}

export async function latestQueue(connection: Connection, scope: Scope): Promise<Queue> {
  return readQueue(connection, scope, { ...connection.write, ...LATEST }).catch(rethrowWithQuorumHint);
}

async function latestOfService(connection: Connection, scope: { readonly prefix: string }): Promise<RequestName> {
  const [latest] = await readEnded(connection, scope, await latestQueue(connection, scope), { ...connection.write, ...LATEST });
  if (latest === undefined) throw new CommandError(`no namespace below ${scope.prefix} has a recent rollout`, EXIT.notFound);
  return latest;
}

/**
 * Finds the latest rollout. If it has ended, the user may mean a rollout of a source namespace. @param action the command to suggest there
 */
export async function latestRollout(run: Run, connection: Connection, scope: Scope, action: string): Promise<RequestName> {
  if ('prefix' in scope) return latestOfService(connection, scope);
  const { namespace } = scope;
  const { client, write } = connection;
  const { latest } = (await client.changeRequests.previewRollout(namespace, { ...write, ...LATEST }).catch(rethrowWithQuorumHint)).data;
  const restarts = isActive(latest?.state) ? undefined : await restartsOf(connection, namespace);
  const sources = sourceLines(restarts, action);
  if (latest === null) throw new CommandError([noRolloutText(namespace, restarts), ...sources].join('\n  '), EXIT.notFound);
  await printNotes(run, sources);
  return { namespace, number: latest.number };
}

/** The time at which a user asked for the rollout that runs or waits. */
async function requestedMs(connection: Connection, request: RequestName): Promise<number> {
  const { steps } = await readRequest(connection, request);
  const attempt = steps.slice(steps.findLastIndex(({ kind }) => kind === 'rollout-rollback' || kind === 'cancel-auto-publish') + 1);
  return Date.parse(attempt.find(({ kind }) => kind === 'auto-publish' || kind === 'rollout-start')?.time ?? '');
}

/** A rollback that the user may mean instead of `next`: its instances are returning, or `next` has only just taken its place. */
async function recentRollback(
  connection: Connection,
  scope: Scope,
  queue: Queue,
  next: RequestSummary,
): Promise<RequestSummary | undefined> {
  const ended = await readEnded(connection, scope, queue, { ...connection.write, ...LATEST });
  const last = ended.find((one) => one !== next && one.rollout?.state === 'rolled-back');
  if (last === undefined) return undefined;
  if (next.waiting?.returning === true && next.waiting.behind !== undefined && nameOf(next.waiting.behind) === nameOf(last)) return last;
  if (((await restartsOf(connection, last.namespace))?.returning ?? 0) > 0) return last;
  const { steps } = await readRequest(connection, last);
  const endedMs = Date.parse(steps.findLast(({ kind }) => kind === 'rollout-rollback')?.time ?? '');
  return Date.now() - endedMs < RECENT_MS && (await requestedMs(connection, next)) <= endedMs ? last : undefined;
}

function ambiguityError(requests: readonly RequestSummary[], rolledBack?: RequestSummary): CommandError {
  const titled = (one: RequestSummary): string => `${nameOf(one)} "${preview(one.title, 50)}"`;
  const lines = [
    'nothing was changed, because several rollouts may be meant: name one',
    ...(rolledBack === undefined
      ? []
      : [`${titled(rolledBack)} is rolled back already`, `  to return all its instances at once: ${immediateCommand(rolledBack)}`]),
    ...requests.flatMap((one) =>
      isActive(one.rollout?.state)
        ? [
            `${titled(one)} is ${one.rollout?.state}`,
            `  to roll it back: ${requestHint('rollout rollback', { namespace: one.namespace, number: one.number })}`,
          ]
        : [queueLine(one), cancelLine(one)],
    ),
  ];
  return new CommandError(linesText(lines).trimEnd(), EXIT.conflict);
}

/** The only rollout that runs, else the only one that waits, else the latest. @throws CommandError if the user may mean another */
export async function rollbackTarget(run: Run, connection: Connection, path: string): Promise<RequestName> {
  const covered = await coveredBy(run, connection, path);
  await requireRequests(connection, covered);
  const { scope } = covered;
  const queue = await latestQueue(connection, scope);
  const { running, queued } = queue;
  if (running.length > 1) throw ambiguityError(running);
  const next = running[0] ?? queued[0];
  if (next === undefined) return latestRollout(run, connection, scope, 'rollback');
  const rolledBack = await recentRollback(connection, scope, queue, next);
  // To hasten a rollback ends nothing.
  if (rolledBack !== undefined && running.length === 0 && flagOption(run, 'immediate')) return rolledBack;
  if (running.length === 0 && (queued.length > 1 || !isQueued(next))) throw notStartedError(queued);
  if (rolledBack !== undefined) throw ambiguityError([next], rolledBack);
  return next;
}
