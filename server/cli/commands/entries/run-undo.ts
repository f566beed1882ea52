/** Shows, confirms and carries out the server's plan of an undo. Its edits are validated and written as `apply` does. */
import { fitsInBatch } from '../../../../lib/changes/batches.ts';
import { operationOf } from '../../../../lib/changes/operation.ts';
import { leftLines, returningSecrets, undoTitle, undoneLines } from '../../../../lib/changes/undo-text.ts';
import { endedRequests, endsRollout, readUndoPlan } from '../../../../lib/changes/undo.ts';
import { needsRequest } from '../../../../lib/changes/validate-batches.ts';
import { isConfmanError } from '../../../../lib/client/errors.ts';
import { phaseOf } from '../../../../lib/contract/life-cycle.ts';
import type { ChangeRequest, RequestSummary } from '../../../../lib/contract/schemas/change-requests.ts';
import type { BatchOperation } from '../../../../lib/contract/schemas/entries.ts';
import type { UndoPlan, UndoRequest, UndoTarget } from '../../../../lib/contract/schemas/undo.ts';
import { shellWord } from '../../../../lib/kernel/shell-word.ts';
import { flagOf, flagOption, keyArgument, listOption, placeArgument, textOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { CommandError, EXIT, UsageError, exitCodeOf, explain, withHint } from '../../exit.ts';
import { type Plan, readLinked, readNamespace } from '../../plan/plan.ts';
import { planData, planText, readSecrecy } from '../../plan/show-plan.ts';
import { confirm } from '../../confirm.ts';
import { sayStopped } from '../../say-stopped.ts';
import { printable } from '../../text-table.ts';
import { batchesOf, proposeAll } from '../change-requests/propose.ts';
import { isProposing } from '../change-requests/proposing.ts';
import { operationsOf } from '../import-export/apply-plan.ts';
import { confirmPlan, failOnErrors, writePlan } from '../import-export/apply.ts';
import { checkPlan } from '../import-export/check-plan.ts';
import { SUGGESTED_REASON, closeReplaced, hurryRollbacks, mayUseEmergency } from './undo-emergency.ts';
import { UndoRequests, requestLine, say } from './undo-requests.ts';
import { givenOptions, hint, keyedWords, requestHint, nodeText } from '../../hints.ts';

/** The API takes no more. */
const KEEP_HINTS_MAX = 1000;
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

/** The keys to which `--only` limits an undo. */
export function keysOf(run: Run): string[] | undefined {
  const keys = listOption(run, 'only').map((key) => keyArgument(key));
  return keys.length === 0 ? undefined : keys;
}

function keepOf(run: Run): UndoTarget['keep'] {
  return [...listOption(run, 'keep').map((key) => ({ key })), ...listOption(run, 'keepIn').map(placeArgument)];
}

/** The commands that give secrets their earlier values back. */
function returnLines({ obstacles }: UndoPlan): readonly string[] {
  return obstacles.flatMap(({ namespace, key, revision }) =>
    namespace === undefined || revision === undefined
      ? []
      : `to get the earlier ${key} back: ${hint('restore', namespace, ...keyedWords([key, String(revision)]))}`,
  );
}

function keepAdvice({ command }: Undo, { obstacles }: UndoPlan): string {
  const flags = new Set(
    obstacles.map(({ namespace, key, reason }) => {
      if (namespace === undefined || reason === 'secret') return `--keep=${key}`;
      return `--keep-in=${reason === 'forbidden' ? namespace : `${namespace}:${key}`}`;
    }),
  );
  if (flags.size > KEEP_HINTS_MAX) return 'to undo the rest, add --keep-in NAMESPACE, or confirm in a terminal';
  if (command === null) return `to undo the rest, add ${[...flags].map(shellWord).join(' ')}`;
  const given = givenOptions(command.startsWith('restore') ? 'restore' : 'revert', 'to', 'request', 'yes');
  return `to undo the rest: ${hint(command, '--yes', ...given, ...flags)}`;
}

function obstacleError(undo: Undo, data: UndoPlan, outcome: string): CommandError {
  const { obstacles } = data;
  const lines = [outcome, ...new Set(obstacles.map(({ detail }) => detail)), keepAdvice(undo, data), ...returnLines(data)];
  const has = (...reasons: readonly string[]): boolean => obstacles.some(({ reason }) => reasons.includes(reason));
  const exitCode = has('changed', 'consumer', 'secret') ? EXIT.conflict : has('purged', 'expired') ? EXIT.notFound : EXIT.denied;
  return new CommandError(lines.map(printable).join('\n'), exitCode);
}

function notesOf(data: UndoPlan): readonly string[] {
  return [
    ...undoneLines(data).map((line) => `undoes ${line}`),
    ...returningSecrets(data).map((name) => `${name} gets an earlier value back, which may change a secret`),
    ...leftLines({ ...data, notes: data.notes.map((note) => nodeText(note, data.commands)) }),
    ...new Set(data.obstacles.map(({ detail }) => `not undone: ${detail}`)),
    ...returnLines(data),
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
    // The route for a very large value lacks that condition.
    const canGuard = content?.restricted === true && fitsInBatch(guarded);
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
async function duplicatesIn(
  { client, compare }: Connection,
  namespace: string,
  batches: readonly (readonly BatchOperation[])[],
): Promise<readonly RequestSummary[]> {
  const duplicates: RequestSummary[] = [];
  const byKey = batches.map((batch) => new Map(batch.map((operation) => [operation.key, operation])));
  for await (const request of client.changeRequests.list({ ...compare, namespace, state: 'open' })) {
    const { keys = [], outOfDate } = request;
    const batch = byKey.find((one) => one.size === keys.length && keys.every((key) => one.has(key)));
    if (batch === undefined || outOfDate.length > 0) continue;
    const { changes } = (await client.changeRequests.get(request, compare)).data;
    if (changes.every((change) => proposes(change, batch.get(change.key)))) duplicates.push(request);
  }
  return duplicates;
}

function duplicateText(request: RequestSummary): string {
  const { namespace, number } = request;
  const next =
    phaseOf(request) === 'open'
      ? `To publish it: ${requestHint('requests publish', request, '--when-approved')}`
      : `See ${requestHint('requests show', { namespace, number })}`;
  return `this undo is already proposed in ${namespace} #${number}. ${next}`;
}

const endsAnything = (data: UndoPlan): boolean => endedRequests(data).length > 0 || data.stops !== undefined;

async function printPlan(connection: Connection, plan: Plan, data: UndoPlan, path: string): Promise<void> {
  const secrecy = await readSecrecy(connection, plan);
  const { kept, requests: affectedRequests, stops, restore } = data;
  await connection.print({ ...planData(plan, secrecy), kept, affectedRequests, stops, restore, change: null }, () => {
    if (plan.changes.length + plan.notes.length > 0) return planText(plan, secrecy);
    return endsAnything(data) ? 'No published value changes.\n' : `Nothing is left to undo in the own entries of ${path}.\n`;
  });
}

function scriptAdvice({ command, path }: Undo): string {
  if (command === null) return `run the command above, or add --yes and the version from ${hint('history', path)}`;
  return `run ${hint(command, '--yes')} with the same options`;
}

/** The command that repeats an undo with its options, apart from those that say how it is published. */
function commandLine(run: Run, { command, path, message }: Undo): string {
  const options = [
    ...['only', 'keep', 'keepIn', 'allowUnrestrictedKey', 'confirm'].flatMap((name) =>
      listOption(run, name).map((value) => `${flagOf(name)}=${shellWord(value)}`),
    ),
    ...(message === undefined ? [] : [`--message=${shellWord(message)}`]),
    ...['allowUnrestricted', 'allowEncrypted', 'dryRun', 'yes'].filter((name) => flagOption(run, name)).map(flagOf),
  ];
  return hint([command ?? `revert ${path} VERSION`, ...options].join(' '));
}

const isEmergency = (run: Run): boolean => run.publishing.kind === 'emergency';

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

interface CheckedPlan {
  readonly plan: Plan;
  /** The open requests with the same edits, whose place an emergency takes. */
  readonly duplicates: readonly RequestSummary[];
  /** Adds the command with `--emergency` to a refusal, if the caller may use it. */
  readonly withEmergencyAdvice: (text: string) => Promise<string>;
}

/** @throws if the edits of an undo cannot be written or proposed as the options say */
async function checkedPlan(run: Run, connection: Connection, undo: Undo, data: UndoPlan, outcome: string): Promise<CheckedPlan> {
  const { command, path } = undo;
  // Only a user who is asked can accept obstacles. A script has to name what it keeps.
  if (data.obstacles.length > 0 && !(isAsked(run) && (data.edits.length > 0 || endsAnything(data))))
    throw obstacleError(undo, data, outcome);
  const draft = await draftPlan(connection, data, path);
  const validation = isProposing(run) || flagOption(run, 'dryRun') ? 'propose' : 'server';
  const linked = await readLinked(connection, draft);
  const plan = await checkPlan(run, connection, { ...draft, linked }, validation);
  const withEmergencyAdvice = async (text: string): Promise<string> =>
    isEmergency(run) || !(await mayUseEmergency(connection, draft, linked))
      ? text
      : `${text}\nin an emergency, skip both approvals and rollout: ${commandLine(run, undo)} --emergency ${SUGGESTED_REASON}`;
  const isRequired = plan.refused.some(({ code }) => code !== undefined && needsRequest({ error: { code } }));
  const advice = `${outcome}\na policy requires a change request: ${commandLine(run, undo)} --when-approved`;
  await failOnErrors(run, plan, isRequired ? await withEmergencyAdvice(advice) : outcome);
  const duplicates: RequestSummary[] = [];
  const checked = { plan, duplicates, withEmergencyAdvice };
  if (plan.changes.length === 0) return checked;
  const batches = await batchesOf(run, connection, operationsOf(plan));
  const { length } = [...batches.values()].flat();
  if (length > 1 && command !== null) {
    const text = `this takes ${length} batches. If it is interrupted, ${hint(command)} with the same options finishes it`;
    plan.notes.push({ path, text });
  }
  if (flagOption(run, 'dryRun')) return checked;
  if (isProposing(run)) for (const [namespace, some] of batches) duplicates.push(...(await duplicatesIn(connection, namespace, some)));
  if (duplicates[0] !== undefined && !isEmergency(run))
    throw new CommandError(await withEmergencyAdvice(duplicateText(duplicates[0])), EXIT.conflict);
  return checked;
}

async function confirmUndo(run: Run, connection: Connection, undo: Undo, plan: Plan, data: UndoPlan): Promise<void> {
  if (plan.changes.length > 0) return confirmPlan(run, connection, plan, !flagOption(run, 'yes'), [], scriptAdvice(undo));
  await printPlan(connection, plan, data, undo.path);
  if (flagOption(run, 'yes') || !endsAnything(data)) return;
  if (!run.io.stdin.isTerminal) throw new UsageError(`without a terminal, ${scriptAdvice(undo)}; nothing was applied`);
  if (!(await confirm(run, 'Apply this?'))) throw new CommandError('nothing was applied');
}

/** Ending a rollout needs no approval, so it does not depend on the edits: `--yes` does it first, and a terminal offers it alone. */
async function carryOut(run: Run, connection: Connection, undo: Undo, data: UndoPlan, requests: UndoRequests): Promise<void> {
  const isUrgent = (urgent: readonly UndoRequest[]): boolean => urgent.length > 0 || requests.endsOthers;
  const first = flagOption(run, 'yes') ? await urgentRequests(connection, undo, data) : null;
  if (first !== null && isUrgent(first)) await requests.end(first);
  const outcome = requests.hasEnded ? REST_REFUSED : NOTHING_WRITTEN;
  const { plan, duplicates, withEmergencyAdvice } = await checkedPlan(run, connection, undo, data, outcome).catch(
    async (error: unknown) => {
      const urgent = isAsked(run) ? await urgentRequests(connection, undo, data) : [];
      if (!isAsked(run) || !isUrgent(urgent)) throw error;
      await say(run, explain(error).split('\n'));
      const isConfirmed = await confirm(run, 'End only the rollouts and requests above?');
      if (isConfirmed) await requests.end(urgent);
      throw new CommandError(isConfirmed ? REST_REFUSED : 'nothing was applied', exitCodeOf(error), { cause: error });
    },
  );
  await confirmUndo(run, connection, undo, plan, data);
  await requests.end();
  if (isEmergency(run) && 'change' in undo.target)
    await hurryRollbacks(run, connection, undo.path, undo.target.change).catch(async (error: unknown) =>
      say(run, [`instances may still return in batches: ${explain(error)}`]),
    );
  if (plan.changes.length === 0) return;
  if (!isProposing(run)) return writePlan(run, connection, plan, { split: true });
  await proposeAll(run, connection, operationsOf(plan), { plan, undo: data }).catch(async (error: unknown) => {
    if (exitCodeOf(error) !== EXIT.conflict) throw error;
    throw new CommandError(await withEmergencyAdvice(explain(error)), EXIT.conflict, { cause: error });
  });
  await closeReplaced(run, connection, duplicates);
}

export async function runUndo(given: Run, connection: Connection, found: Undo): Promise<void> {
  const undo = { ...found, message: textOption(given, 'message') };
  const { target, path } = undo;
  const data = await readUndoPlan(connection.client, { ...target, keys: keysOf(given), keep: keepOf(given) }, connection.compare);
  await say(given, [
    ...(data.requests ?? []).map((one) => requestLine(one, data)),
    ...(data.stops ?? []).map(({ detail }) => detail),
    ...undo.heading(data),
  ]);
  const message = undo.message ?? undoTitle('to' in target ? 'Restore' : 'Revert', data);
  const run = { ...given, options: { ...given.options, message } };
  if (flagOption(run, 'dryRun'))
    return printPlan(connection, (await checkedPlan(run, connection, undo, data, NOTHING_WRITTEN)).plan, data, path);
  const requests = new UndoRequests(given, connection, data);
  const ended = {
    requests: endedRequests(data),
    keys: (data.stops ?? []).flatMap(({ namespace, values }) => values.map(({ key }) => ({ namespace, key }))),
  };
  await carryOut(run, connection, undo, data, requests).catch(async (error: unknown) => {
    if (requests.hasEnded) await sayStopped(run, connection, ended);
    const { leftLines: lines } = requests;
    throw lines.length === 0 ? error : withHint(error, lines.join('\n  '));
  });
  // An emergency names its own stops.
  const undone = isEmergency(run) ? [] : data.edits.filter(({ revertsTo }) => revertsTo !== undefined);
  await sayStopped(run, connection, isProposing(run) ? { ...ended, proposed: undone } : { ...ended, keys: [...ended.keys, ...undone] });
}
