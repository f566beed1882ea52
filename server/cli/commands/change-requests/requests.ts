/** The `requests` commands that list and change requests. */
import { joinTruncated } from '../../../../lib/kernel/truncate.ts';
import { awaitsRollout } from '../../../../lib/contract/queue.ts';
import { nameOf, watchCommand } from '../rollouts/attempt.ts';
import { coveredBy, requireRequests } from '../rollouts/scope.ts';
import { isUnderWay, phaseOf } from '../../../../lib/contract/life-cycle.ts';
import type { RequestName } from '../../../../lib/client/resources/change-requests.ts';
import type { Answer } from '../../../../lib/client/types.ts';
import { type RequestState, publishModeText } from '../../../../lib/contract/change-requests.ts';
import type { ChangeRequest, RequestReceipt, RequestReview } from '../../../../lib/contract/schemas/change-requests.ts';
import { flagOption, namespaceArgument, numberArgument, textOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import { iterationOf, readRequest } from '../../read-request.ts';
import { sayStopped } from '../../say-stopped.ts';
import { printList } from '../../print-list.ts';
import type { Run } from '../../declaration.ts';
import { preview, printable } from '../../text-table.ts';
import { hint, requestHint } from '../../hints.ts';

type Action = (run: Run, args: readonly string[]) => Promise<undefined>;

const RESULT_TEXTS = {
  approve: 'approved',
  'request-changes': 'changes requested',
  withdraw: 'review withdrawn',
  close: 'closed',
  reopen: 'reopened',
  acknowledge: 'acknowledged',
} as const;

export function requestArguments([namespace, number = '']: readonly string[]): RequestName {
  return { namespace: namespaceArgument(namespace), number: numberArgument(number.replace(/^#/, ''), 'the number of the request', 1) };
}

export async function list(run: Run, [namespaceText]: readonly string[]): Promise<undefined> {
  const namespace = namespaceText === undefined ? undefined : namespaceArgument(namespaceText);
  const waitingFor = flagOption(run, 'waiting') ? 'me' : undefined;
  // The parser has checked the state. An unacknowledged emergency waits although it is published.
  const state = (textOption(run, 'state') ?? (waitingFor === undefined ? 'open' : 'all')) as RequestState | 'all';
  const connection = await run.connect();
  const { client, read, output } = connection;
  const covered = namespace === undefined ? undefined : await coveredBy(run, connection, namespace);
  if (covered !== undefined) await requireRequests(connection, covered);
  const scope = covered?.scope;
  await printList(run, output, {
    open: (limit) => client.changeRequests.list({ ...read, ...scope, state: state === 'all' ? undefined : state, waitingFor, limit }),
    header: ['NAMESPACE', 'NUMBER', 'TITLE', 'AUTHOR', 'STATUS'],
    row: (one) => [one.namespace, String(one.number), preview(one.title, 50), one.author.name, one.status],
  });
}

/** Reads a request, sends a step and prints the result. @param resultText what happened, in words */
async function send(
  run: Run,
  args: readonly string[],
  resultText: string,
  step: (connection: Connection, request: ChangeRequest) => Promise<Answer<RequestReceipt>>,
): Promise<undefined> {
  const name = requestArguments(args);
  const connection = await run.connect();
  const request = await readRequest(connection, name);
  const { data } = await step(connection, request);
  await connection.print(data, () => `${nameOf(data)}: ${resultText}\n`);
  if (data.state === 'closed' && isUnderWay(request)) await sayStopped(run, connection, { requests: [name] });
}

/** Says why approvals alone will not get a request published; null if they will. */
function obstacleOf({ namespace, number, outOfDate, schemaErrors, status, part, waitsFor }: ChangeRequest): string | null {
  if (schemaErrors.length > 0)
    return `cannot be published: a value does not match its schema. It needs "${hint('requests edit', namespace, number, 'KEY', 'VALUE')}", and new approvals`;
  if (outOfDate.length > 0)
    return `cannot be published. ${status} It needs "${hint('requests update', namespace, number)}", and new approvals`;
  if (waitsFor !== undefined) return `can be published only after ${joinTruncated(waitsFor.map(nameOf), 5)}`;
  return typeof part?.waitsFor === 'number' ? `can be published only after #${part.waitsFor}` : null;
}

/** The command that publishes a request, as its author has chosen or the policy requires, while nobody has started that. */
export function choiceLines(request: ChangeRequest): readonly string[] {
  const { author, publishMode, approved, requiresRollout } = request;
  const phase = phaseOf(request);
  if (phase === 'rolled-back' || phase === 'cancelled') {
    const command = phase === 'rolled-back' || publishMode === 'gradual' ? 'rollout start' : 'requests publish';
    return approved && obstacleOf(request) === null ? [`To try again: ${requestHint(command, request)}`] : [];
  }
  if (phase !== 'open') return [];
  if (publishMode === 'gradual') return [`${publishModeText(author.name, publishMode)} To do so: ${requestHint('rollout start', request)}`];
  if (publishMode !== undefined && requiresRollout !== true)
    return [`${publishModeText(author.name, publishMode)} To do so: ${requestHint('requests publish', request, '--when-approved')}`];
  const verb = requiresRollout === true ? 'roll it out, as the policy requires' : 'publish it';
  return approved && obstacleOf(request) === null ? [`To ${verb}: ${requestHint('requests publish', request)}`] : [];
}

/** Says what follows an approval, or who has to act. */
export function nextLines(request: ChangeRequest): readonly string[] {
  const { approved, status, waiting } = request;
  const watch = watchCommand(request);
  const phase = phaseOf(request);
  if (phase === 'published') return ['It is published.'];
  if (phase === 'running' || phase === 'paused') return [`It is being rolled out: ${watch}`];
  if (phase === 'closed') return [status];
  if (!approved) return [status, ...choiceLines(request)];
  if (waiting !== undefined) return [`Its rollout waits for ${waiting.text}: ${watch}`];
  if (awaitsRollout(request)) return [`Its rollout starts in its turn: ${watch}`];
  if (phase === 'scheduled') return ['It is being published.'];
  return choiceLines(request);
}

export function review(verdict: RequestReview['verdict']): Action {
  return async (run, args) => {
    const name = requestArguments(args);
    const connection = await run.connect();
    const { client, write, print } = connection;
    const request = await readRequest(connection, name);
    const iteration = iterationOf(run, request, verdict === 'approve');
    const { data } = await client.changeRequests.review(request, { iteration, verdict, text: textOption(run, 'message') }, write);
    await print(data, () => `${nameOf(data)}: ${RESULT_TEXTS[verdict]}\n`);
    if (verdict === 'request-changes' && isUnderWay(request)) await sayStopped(run, connection, { requests: [name] });
    if (verdict !== 'approve') return;
    const obstacle = obstacleOf(request);
    if (obstacle !== null) return void (await run.io.stderr.write(`confman: warning: ${nameOf(request)} ${obstacle}\n`));
    // The approval is stored, so a failure of this read must not fail the command.
    const lines = await readRequest(connection, name).then(nextLines, () => []);
    for (const line of lines) await run.io.stderr.write(`${printable(line)}\n`);
  };
}

export function act(action: 'close' | 'reopen' | 'acknowledge'): Action {
  return async (run, args) =>
    send(run, args, RESULT_TEXTS[action], async ({ client, write }, request) => client.changeRequests[action](request, {}, write));
}

export async function comment(run: Run, args: readonly string[]): Promise<undefined> {
  return send(run, args, 'comment added', async ({ client, write }, request) =>
    client.changeRequests.comment(request, { iteration: request.iteration, text: args[2] ?? '' }, write),
  );
}

export async function dismiss(run: Run, args: readonly string[]): Promise<undefined> {
  const [user = '', reason = ''] = args.slice(2);
  return send(run, args, 'review dismissed', async ({ client, write }, request) => {
    const named = request.reviews.find(({ reviewer, verdict }) => verdict === 'request-changes' && reviewer.name === user);
    return client.changeRequests.dismiss(request, { iteration: request.iteration, reviewer: named?.reviewer.id ?? user, reason }, write);
  });
}
