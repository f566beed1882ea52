/** `rollout status`, for a namespace, a service or the whole cluster. */
import { instanceStatus, serviceProgress } from '../../../../lib/changes/rollout-text.ts';
import { isConfmanError } from '../../../../lib/client/errors.ts';
import type { RequestName } from '../../../../lib/client/resources/change-requests.ts';
import { failureText } from '../../../../lib/contract/instances.ts';
import type { Restarts } from '../../../../lib/contract/schemas/restarts.ts';
import type { Rollout, RolloutInstance, RolloutPreview } from '../../../../lib/contract/schemas/rollouts.ts';
import { rolloutStateText } from '../../../../lib/contract/timeline.ts';
import { mapConcurrently } from '../../../../lib/kernel/concurrently.ts';
import { countOf } from '../../../../lib/kernel/count-of.ts';
import { flagOption, refuseOptions } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { UsageError } from '../../exit.ts';
import { nameOf } from './attempt.ts';
import { coverageLines, linesText } from './coverage.ts';
import { printOverview } from './overview.ts';
import { immediateCommand, resumeLines, stageLines, stageNumber } from './progress.ts';
import { type Queue, cancelLine, queueData, queueLine, readEnded, readQueue } from './queue.ts';
import { printNotes, restartLines, restartsOf } from './restarts.ts';
import { type Scope, coveredBy } from './scope.ts';
import { stopLines } from './stops.ts';
import { LATEST, argumentsOf, latestQueue, latestRollout, noQuorumText, noRolloutText } from './target.ts';
import { watchRollout } from './wait.ts';
import { stopsWithin } from '../../../../lib/changes/stops.ts';
import { connectToSupported } from '../../supported-cluster.ts';

/** A short timeout, because the status is needed most when no leader confirms it. */
const CONFIRM_TIMEOUT_MS = 2000;
const NAMESPACES_SHOWN_MAX = 50;
const CONCURRENCY = 4;

/** The status of one namespace, as data and as text. */
interface Report {
  readonly data: object;
  readonly lines: readonly string[];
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
    return isUnconfirmed ? [`no leader has confirmed this status, so it may be out of date; ${noQuorumText()}`] : [];
  }
}

/** Without a number, it follows the request that runs, else the next one. Only if there is neither does it report the latest rollout. */
async function nextToWatch(run: Run, connection: Connection, scope: Scope): Promise<RequestName> {
  const { running, queued } = await latestQueue(connection, scope);
  const [first, ...others] = [...running, ...queued];
  await printNotes(
    run,
    others.map((one) => `not followed: ${running.includes(one) ? `${nameOf(one)}, which is ${one.rollout?.state}` : queueLine(one)}`),
  );
  return first ?? latestRollout(run, connection, scope, 'status');
}

function instanceLine(rollout: Rollout, instance: RolloutInstance): string {
  const { name, caller, service, stage, failure } = instance;
  const owners = [...new Set([service ?? caller, caller])].join(', ');
  return `  ${instanceStatus(rollout, instance).padEnd(10)} ${name} (${owners}, stage ${stageNumber(rollout, stage)})${failure === undefined ? '' : `: ${failureText(failure)}`}`;
}

/** Counts the instances that have yet to return. After its `timeout`, their rollout is no longer the latest. */
async function returningLines(
  connection: Connection,
  shown: Rollout,
  { latest }: RolloutPreview,
  queue: Queue,
  restarts: Restarts | null | undefined,
): Promise<readonly string[]> {
  if (restarts === null || restarts === undefined || restarts.returning === 0) return [];
  const { namespace } = shown;
  const ended = latest?.state === 'rolled-back' ? [] : await readEnded(connection, { namespace }, queue, connection.read);
  const number = latest?.state === 'rolled-back' ? latest.number : ended.find(({ rollout }) => rollout?.state === 'rolled-back')?.number;
  const isShown = number === shown.number;
  const canHasten = number !== undefined && !(isShown && shown.immediate === true);
  const advice = canHasten ? `. To return all at once: ${immediateCommand({ namespace, number })}` : '';
  const owner = isShown ? '' : ` of ${number === undefined ? 'an earlier rollout' : `#${number}`}`;
  return [`still on the candidate${owner}: ${countOf(restarts.returning, 'instance')}${advice}`];
}

async function editorReport(
  connection: Connection,
  namespace: string,
  givenNumber: number | undefined,
  preview: RolloutPreview,
): Promise<Report> {
  const { client, read } = connection;
  const restarts = await restartsOf(connection, namespace);
  const instanceLines = [
    `connected instances: ${preview.instances}, other readers: ${preview.otherReaders}`,
    ...coverageLines(preview),
    ...restartLines(restarts),
  ];
  const requests = await readQueue(connection, { namespace }, read);
  const { queued } = requests;
  const queue = queueData(queued);
  const named = queued.find((one) => one.number === givenNumber);
  if (named !== undefined) return { data: { ...preview, restarts, queue }, lines: [queueLine(named), cancelLine(named), ...instanceLines] };
  const queueLines = givenNumber === undefined ? queued.map(queueLine) : [];
  const number = givenNumber ?? preview.latest?.number;
  if (number === undefined) {
    const lines = [...(queued.length > 0 ? queueLines : [noRolloutText(namespace, restarts)]), ...instanceLines];
    return { data: { ...preview, restarts, queue }, lines };
  }
  const { data } = await client.changeRequests.rollout({ namespace, number }, read);
  const lines = [
    `${namespace} #${number}: ${data.status}`,
    ...resumeLines(data),
    ...queueLines,
    ...(await returningLines(connection, data, preview, requests, restarts)),
    ...instanceLines,
    ...stageLines(data),
    ...(data.metrics ?? []).map((one) => `  ${one.status}`),
    ...(data.services ?? []).map((service) => `service ${service.name}: ${serviceProgress(data, service)}`),
    ...data.instances.map((instance) => instanceLine(data, instance)),
    ...(data.nextCursor === null ? [] : ['  and more']),
  ];
  return { data: { ...data, restarts, queue }, lines };
}

/** A viewer sees no requests, but the history shows their rollouts: the unfinished ones, or else the newest. */
async function viewerReport(connection: Connection, namespace: string, givenNumber: number | undefined): Promise<Report> {
  const { client, read } = connection;
  const { items } = (await client.timeline(namespace, { ...read, include: ['rollouts', 'waiting'] }).page()).data;
  const all = items
    .flatMap(({ parts }) => parts)
    .flatMap(({ namespace: own, request, rollout }) =>
      own === namespace && request?.rollout === true && request.number === (givenNumber ?? request.number)
        ? {
            number: request.number,
            state: rollout?.state ?? 'published',
            status: rollout === undefined ? 'published' : rolloutStateText(rollout),
          }
        : [],
    );
  const unfinished = all.filter(({ state }) => state !== 'published' && state !== 'rolled-back');
  const started = all.find(({ state }) => state === 'running' || state === 'paused') ?? all.find(({ state }) => state !== 'waiting');
  const rollouts = [
    ...(started === undefined ? [] : [started]),
    ...unfinished.filter(({ state }) => state === 'waiting').toSorted((a, b) => a.number - b.number),
  ];
  const restarts = await restartsOf(connection, namespace);
  const subject = givenNumber === undefined ? namespace : nameOf({ namespace, number: givenNumber });
  const lines = [
    ...(rollouts.length === 0 ? [`${subject} has no rollout among the recent changes`] : []),
    ...rollouts.map(({ number, status: text }) => `${nameOf({ namespace, number })}: ${text}`),
    ...restartLines(restarts),
    'only editors and approvers see the stages, instances and order of rollouts',
  ];
  return { data: { namespace, rollouts, restarts }, lines };
}

/** Everything that the caller may see of one namespace. */
async function reportOf(connection: Connection, namespace: string, number: number | undefined): Promise<Report> {
  // This read leaves a stale node, and the next ones reuse its connection.
  const preview = await connection.client.changeRequests.previewRollout(namespace, connection.read).catch((error: unknown) => {
    if (isConfmanError(error, 'forbidden')) return null;
    throw error;
  });
  return preview === null ? viewerReport(connection, namespace, number) : editorReport(connection, namespace, number, preview.data);
}

export async function status(run: Run, args: readonly string[]): Promise<void> {
  if (args[0] === '/') {
    refuseOptions(run, ['watch', 'wait'], 'needs a namespace or a service');
    if (args.length > 1) throw new UsageError('the number of a request needs its namespace');
    return printOverview(run, await connectToSupported(run));
  }
  const [path, number] = argumentsOf(args);
  const connection = await connectToSupported(run);
  const { scope, below } = number === undefined ? await coveredBy(run, connection, path) : { scope: { namespace: path }, below: [] };
  if (flagOption(run, 'watch'))
    return watchRollout(run, connection, number === undefined ? await nextToWatch(run, connection, scope) : { namespace: path, number });
  if ('namespace' in scope) {
    const { data, lines } = await reportOf(connection, path, number);
    const stops = (await stopsWithin(connection.client, path, connection.read)).filter(
      (stop) => stop.namespace === path && (number === undefined || stop.request === number),
    );
    await printNotes(run, await quorumLines(connection, path));
    return connection.print({ ...data, stops }, () => linesText([...lines, ...stopLines(stops, path)]));
  }
  const stops = await stopsWithin(connection.client, path, connection.read);
  const all = [...new Set([...below.slice(0, NAMESPACES_SHOWN_MAX), ...stops.map(({ namespace }) => namespace)])];
  const shown = all.slice(0, 2 * NAMESPACES_SHOWN_MAX);
  const reports = await mapConcurrently(shown, CONCURRENCY, async (namespace) => ({
    namespace,
    ...(await reportOf(connection, namespace, undefined)),
    notes: await quorumLines(connection, namespace),
  }));
  const omission =
    new Set([...below, ...all]).size > shown.length ? [`${path} has more namespaces than these ${shown.length}: name a longer path`] : [];
  await printNotes(run, [...new Set(reports.flatMap(({ notes }) => notes)), ...omission]);
  return connection.print(
    reports.map(({ namespace, data }) => ({ namespace, ...data, stops: stops.filter((stop) => stop.namespace === namespace) })),
    () =>
      [...reports.map(({ lines }) => lines), stopLines(stops, path)]
        .filter((lines) => lines.length > 0)
        .map(linesText)
        .join('\n'),
  );
}
