/** Shows, confirms and carries out the server's plan of an undo. Its edits are validated and written as `apply` does. */
import { commandFor } from '../../../../lib/contract/change-requests.ts';
import { fitsInBatch } from '../../../../lib/changes/batches.ts';
import { operationOf } from '../../../../lib/changes/operation.ts';
import { leftLines, returningSecrets, undoTitle, undoneLines } from '../../../../lib/changes/undo-text.ts';
import { endedRequests, endsRollout, readUndoPlan } from '../../../../lib/changes/undo.ts';
import { isConfmanError } from '../../../../lib/client/errors.ts';
import { phaseOf } from '../../../../lib/contract/life-cycle.ts';
import type { ChangeRequest } from '../../../../lib/contract/schemas/change-requests.ts';
import type { BatchOperation } from '../../../../lib/contract/schemas/entries.ts';
import type { UndoPlan, UndoRequest, UndoTarget } from '../../../../lib/contract/schemas/undo.ts';
import { shellWord } from '../../../../lib/kernel/shell-word.ts';
import { COMMAND } from '../../../libraries/config/command-name.ts';
import { flagOf, flagOption, listOption, namespaceArgument, textOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { CommandError, EXIT, UsageError, exitCodeOf, explain, withHint } from '../../exit.ts';
import { type Plan, readLinked, readNamespace } from '../../plan/plan.ts';
import { planData, planText, readSecrecy } from '../../plan/show-plan.ts';
import { confirm } from '../../confirm.ts';
import { printable } from '../../text-table.ts';
import { batchesOf, isProposing, proposeAll, requireEnforcedOrder } from '../change-requests/propose.ts';
import { operationsOf } from '../import-export/apply-plan.ts';
import { confirmPlan, failOnErrors, writePlan } from '../import-export/apply.ts';
import { checkPlan } from '../import-export/check-plan.ts';
import { UndoRequests, requestLine, say } from './undo-requests.ts';

const KEEP_HINTS_MAX = 10;
const NOTHING_WRITTEN = 'nothing was written';
const REST_REFUSED = 'the rest was not undone';

export interface Undo {
  readonly target: UndoTarget;
  readonly path: string;
  /** The words that repeat this undo; null if it is not bound to a change or time. */
  readonly command: string | null;
  /** The user's own `--message`. */
  readonly message?: string | undefined;
  /** Returns lines that say what is undone. @throws if the plan shows that the user has named the wrong thing */
  readonly heading: (plan: UndoPlan) => readonly string[];
}

/** A namespace has no colon, but a key may. */
function keepOf(run: Run): UndoTarget['keep'] {
  const places = listOption(run, 'keepIn').map((text) => {
    const [namespace, ...key] = text.split(':');
    return { namespace: namespaceArgument(namespace), key: key.length === 0 ? undefined : key.join(':') };
  });
  return [...listOption(run, 'keep').map((key) => ({ key })), ...places];
}

function obstacleError({ obstacles }: UndoPlan, outcome: string): CommandError {
  const flags = new Set(
    obstacles.map(({ namespace, key, reason }) => {
      if (namespace === undefined) return `--keep=${shellWord(key)}`;
      return `--keep-in ${reason === 'forbidden' ? namespace : shellWord(`${namespace}:${key}`)}`;
    }),
  );
  const advice = flags.size > KEEP_HINTS_MAX ? '--keep KEY or --keep-in NAMESPACE[:KEY], or confirm in a terminal' : [...flags].join(' ');
  const lines = [outcome, ...new Set(obstacles.map(({ detail }) => detail)), `to undo the rest, add ${advice}`];
  const has = (...reasons: readonly string[]): boolean => obstacles.some(({ reason }) => reasons.includes(reason));
  const exitCode = has('changed', 'consumer') ? EXIT.conflict : has('purged', 'expired') ? EXIT.notFound : EXIT.denied;
  return new CommandError(lines.map(printable).join('\n'), exitCode);
}

function notesOf(data: UndoPlan): readonly string[] {
  return [
    ...undoneLines(data).map((line) => `undoes ${line}`),
    ...returningSecrets(data).map((name) => `the secret ${name} gets an earlier value back`),
    ...leftLines(data),
    ...new Set(data.obstacles.map(({ detail }) => `not undone: ${detail}`)),
  ];
}

async function draftPlan(connection: Connection, data: UndoPlan, path: string): Promise<Plan> {
  const { client, compare } = connection;
  const plan: Plan = { namespaces: new Map(), changes: [], equal: 0, refused: [], notes: notesOf(data).map((text) => ({ path, text })) };
  const edits = data.edits.toSorted((a, b) => Number(a.after === null) - Number(b.after === null));
  for (const { namespace, key, before, after: content, warning, wasRestricted, ...rest } of edits) {
    const current = plan.namespaces.get(namespace)?.current ?? (await readNamespace(connection, namespace, 'omit'));
    if (!plan.namespaces.has(namespace))
      plan.namespaces.set(namespace, { current, desired: new Map(), hasSource: false, demands: () => false });
    const revealed = content?.source && (await client.config.getRevision(namespace, key, content.source.revision, compare)).data;
    const after = typeof revealed?.value === 'string' ? { value: revealed.value, type: revealed.type } : content;
    if (after !== null) plan.namespaces.get(namespace)?.desired.set(key, { key, value: after.value });
    const guarded = operationOf({ ...rest, key, before, after, ifRestricted: content?.restricted });
    // Neither an older cluster nor the route for a very large value has that condition.
    const canGuard = content?.restricted === true && fitsInBatch(guarded) && (await connection.capabilities()).hasChangeRecords;
    const operation = canGuard ? guarded : operationOf({ ...rest, key, before, after });
    plan.changes.push({ path: `${namespace} ${key}`, namespace, now: current.get(key) ?? null, operation, wasRestricted });
    if (warning !== undefined) plan.notes.push({ path, text: warning });
  }
  for (const { current } of plan.namespaces.values()) plan.equal += current.size;
  plan.equal -= plan.changes.filter(({ now }) => now !== null).length;
  return plan;
}

function proposes({ op, value, type, description }: ChangeRequest['changes'][number], operation: BatchOperation | undefined): boolean {
  if (operation?.op !== 'put') return op === operation?.op;
  return op === 'put' && value === operation.value && type === operation.type && description === (operation.description ?? null);
}

/** A duplicate is an open request with exactly the operations of a batch, whatever its title. */
async function refuseDuplicate(
  { client, compare }: Connection,
  namespace: string,
  batches: readonly (readonly BatchOperation[])[],
): Promise<void> {
  const byKey = batches.map((batch) => new Map(batch.map((operation) => [operation.key, operation])));
  for await (const request of client.changeRequests.list({ ...compare, namespace, state: 'open' })) {
    const { number, keys = [], outOfDate } = request;
    const batch = byKey.find((one) => one.size === keys.length && keys.every((key) => one.has(key)));
    if (batch === undefined || outOfDate.length > 0) continue;
    const { changes } = (await client.changeRequests.get(request, compare)).data;
    if (!changes.every((change) => proposes(change, batch.get(change.key)))) continue;
    const next =
      phaseOf(request) === 'open'
        ? `To publish it: ${commandFor('requests publish', request)} --when-approved`
        : `See ${commandFor('requests show', { namespace, number })}`;
    throw new CommandError(`this undo is already proposed in ${namespace} #${number}. ${next}`, EXIT.conflict);
  }
}

async function printPlan(connection: Connection, plan: Plan, data: UndoPlan, path: string): Promise<void> {
  const secrecy = await readSecrecy(connection, plan);
  const { kept, requests: affectedRequests, restore } = data;
  await connection.print({ ...planData(plan, secrecy), kept, affectedRequests, restore, change: null }, () => {
    if (plan.changes.length + plan.notes.length > 0) return planText(plan, secrecy);
    return endedRequests(data).length > 0 ? 'No published value changes.\n' : `Nothing is left to undo in the own entries of ${path}.\n`;
  });
}

function scriptAdvice({ command, path }: Undo): string {
  if (command === null) return `run the command above, or add --yes and the version from ${COMMAND} history ${path}`;
  return `run ${COMMAND} ${command} --yes with the same options`;
}

function requestAdvice(run: Run, { command, path, message }: Undo): string {
  if (command === null) return `a policy requires a change request: add --when-approved, and the version from ${COMMAND} history ${path}`;
  const options = [
    ...['keep', 'keepIn', 'allowUnrestrictedKey', 'confirm'].flatMap((name) =>
      listOption(run, name).map((value) => `${flagOf(name)}=${shellWord(value)}`),
    ),
    ...(message === undefined ? [] : [`--message=${shellWord(message)}`]),
    ...['allowUnrestricted', 'allowEncrypted', 'yes'].filter((name) => flagOption(run, name)).map(flagOf),
  ];
  return printable(`a policy requires a change request: ${[COMMAND, command, ...options].join(' ')} --when-approved`);
}

const isAsked = (run: Run): boolean =>
  run.io.stdin.isTerminal && run.io.stderr.isTerminal && !flagOption(run, 'yes') && !flagOption(run, 'dryRun');

/** The requests to end whatever becomes of the edits. That leaves out the rollout which an earlier run of the same restore has begun. */
async function urgentRequests(connection: Connection, { target, path }: Undo, data: UndoPlan): Promise<readonly UndoRequest[]> {
  const ended = endedRequests(data);
  if (!ended.some(endsRollout)) return [];
  if (!('to' in target)) return ended;
  const { changes: planned } = await draftPlan(connection, data, path);
  const byKey = new Map(planned.filter(({ namespace }) => namespace === path).map(({ operation }) => [operation.key, operation]));
  const urgent: UndoRequest[] = [];
  for (const request of ended) {
    // Secrets that the caller may not read are not from an earlier run, which had to read them.
    const read = await connection.client.changeRequests.get(request, connection.compare).catch((error: unknown) => {
      if (!isConfmanError(error, 'reveal-required')) throw error;
      return null;
    });
    if (read?.data.changes.every((change) => proposes(change, byKey.get(change.key))) !== true) urgent.push(request);
  }
  return urgent;
}

/** @throws if the edits of an undo cannot be written or proposed as the options say */
async function checkedPlan(run: Run, connection: Connection, undo: Undo, data: UndoPlan, outcome: string): Promise<Plan> {
  const { command, path } = undo;
  // Only a user who is asked can accept obstacles. A script has to name what it keeps.
  if (data.obstacles.length > 0 && !(isAsked(run) && data.edits.length + endedRequests(data).length > 0))
    throw obstacleError(data, outcome);
  const draft = await draftPlan(connection, data, path);
  const validation = isProposing(run) || flagOption(run, 'dryRun') ? 'propose' : 'server';
  const plan = await checkPlan(run, connection, { ...draft, linked: await readLinked(connection, draft) }, validation);
  const needsRequest = plan.refused.some(({ reason }) => /\((?:review|rollout)-required\)/.test(reason));
  await failOnErrors(run, plan, needsRequest ? `${outcome}\n${requestAdvice(run, undo)}` : outcome);
  if (plan.changes.length === 0) return plan;
  const batches = await batchesOf(run, connection, operationsOf(plan));
  const { length } = [...batches.values()].flat();
  if (length > 1 && command !== null) {
    const text = `this takes ${length} batches. If it is interrupted, ${COMMAND} ${command} with the same options finishes it`;
    plan.notes.push({ path, text });
  }
  if (flagOption(run, 'dryRun')) return plan;
  if (isProposing(run)) for (const [namespace, some] of batches) await refuseDuplicate(connection, namespace, some);
  await requireEnforcedOrder(run, connection, plan.after);
  return plan;
}

async function confirmUndo(run: Run, connection: Connection, undo: Undo, plan: Plan, data: UndoPlan): Promise<void> {
  if (plan.changes.length > 0) return confirmPlan(run, connection, plan, !flagOption(run, 'yes'), [], scriptAdvice(undo));
  await printPlan(connection, plan, data, undo.path);
  if (flagOption(run, 'yes') || endedRequests(data).length === 0) return;
  if (!run.io.stdin.isTerminal) throw new UsageError(`without a terminal, ${scriptAdvice(undo)}; nothing was applied`);
  if (!(await confirm(run, 'Apply this?'))) throw new CommandError('nothing was applied');
}

/** Ending a rollout needs no approval, so it does not depend on the edits: `--yes` does it first, and a terminal offers it alone. */
async function carryOut(run: Run, connection: Connection, undo: Undo, data: UndoPlan, requests: UndoRequests): Promise<void> {
  if (flagOption(run, 'yes')) await requests.end(await urgentRequests(connection, undo, data));
  const outcome = requests.hasEnded ? REST_REFUSED : NOTHING_WRITTEN;
  const plan = await checkedPlan(run, connection, undo, data, outcome).catch(async (error: unknown) => {
    const urgent = isAsked(run) ? await urgentRequests(connection, undo, data) : [];
    if (urgent.length === 0) throw error;
    await say(run, explain(error).split('\n'));
    const isConfirmed = await confirm(run, 'End only the rollouts and requests above?');
    if (isConfirmed) await requests.end(urgent);
    throw new CommandError(isConfirmed ? REST_REFUSED : 'nothing was applied', exitCodeOf(error), { cause: error });
  });
  await confirmUndo(run, connection, undo, plan, data);
  await requests.end();
  if (plan.changes.length === 0) return;
  return isProposing(run) ? proposeAll(run, connection, operationsOf(plan), { plan }) : writePlan(run, connection, plan, true);
}

export async function runUndo(given: Run, connection: Connection, found: Undo): Promise<void> {
  const undo = { ...found, message: textOption(given, 'message') };
  const { target, path } = undo;
  const data = await readUndoPlan(connection.client, { ...target, keep: keepOf(given) }, connection.compare);
  await say(given, [...(data.requests ?? []).map(requestLine), ...undo.heading(data)]);
  const message = undo.message ?? undoTitle('to' in target ? 'Restore' : 'Revert', data);
  const run = { ...given, options: { ...given.options, message } };
  if (flagOption(run, 'dryRun')) return printPlan(connection, await checkedPlan(run, connection, undo, data, NOTHING_WRITTEN), data, path);
  const requests = new UndoRequests(given, connection, data);
  await carryOut(run, connection, undo, data, requests).catch((error: unknown) => {
    const { leftLines: lines } = requests;
    throw lines.length === 0 ? error : withHint(error, lines.join('\n  '));
  });
}
