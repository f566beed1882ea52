/** `requests edit` and `requests update`. Both start a new iteration, which voids the reviews. */
import { isConfmanError } from '../../../../lib/client/errors.ts';
import type { EntryType } from '../../../../lib/contract/model.ts';
import { withAddedDependencies } from '../../../../lib/contract/text-v06.ts';
import { isActive } from '../../../../lib/contract/rollouts.ts';
import type { ChangeRequest, RequestEdit } from '../../../../lib/contract/schemas/change-requests.ts';
import { flagOption, keyArgument, numberArgument, readValueFile, refuseOptions, textOption } from '../../arguments.ts';
import { editValue } from '../../editor.ts';
import type { Connection } from '../../connect.ts';
import { CommandError, EXIT, UsageError, exitCodeOf, explain } from '../../exit.ts';
import { requireConsent } from '../../confirm.ts';
import type { Run } from '../../declaration.ts';
import { type Change, readNamespace } from '../../plan/plan.ts';
import { planText, readSecrecy } from '../../plan/show-plan.ts';
import { iterationOf, readRequest } from '../../read-request.ts';
import { requestArguments } from './requests.ts';
import { nameOf } from '../rollouts/attempt.ts';
import { hint, keyedWords } from '../../hints.ts';

type Operation = NonNullable<RequestEdit['operations']>[number];
type ProposedChange = ChangeRequest['changes'][number];

async function dependenciesOption(run: Run, connection: Connection, request: ChangeRequest): Promise<RequestEdit['dependsOn']> {
  const text = textOption(run, 'dependsOn');
  if (text === undefined) return withAddedDependencies(request, textOption(run, 'description') ?? '');
  const names = text === 'none' ? [] : text.split(',').map((one) => requestArguments(one.trim().split(/ ?#/)));
  const requests = await Promise.all(names.map(async (name) => readRequest(connection, name)));
  return requests.map(({ namespace, number, iteration }) => ({ namespace, number, iteration }));
}

async function save(run: Run, connection: Connection, request: ChangeRequest, body: Omit<RequestEdit, 'iteration'>): Promise<void> {
  const { client, write, print } = connection;
  const dependsOn = await dependenciesOption(run, connection, request);
  const { data } = await client.changeRequests.edit(request, { ...body, dependsOn, iteration: iterationOf(run, request, false) }, write);
  const { length } = request.reviews;
  const effects = [
    `iteration ${data.iteration} saved`,
    ...(length === 0 ? [] : [`${length} ${length === 1 ? 'review' : 'reviews'} voided`]),
    ...(request.whenApproved === null ? [] : ['automatic publication turned off']),
    ...(isActive(request.rollout?.state) ? ['rollout rolled back'] : []),
  ];
  const { status } = await readRequest(connection, request);
  await print(data, () => `${nameOf(data)}: ${effects.join(', ')}. ${status}\n`);
}

/** Reads the changes of a request, with restricted values only if one of `keys` has one. */
async function revealChanges(
  { client, write }: Connection,
  request: ChangeRequest,
  keys: readonly string[],
): Promise<readonly ProposedChange[]> {
  const hidden = request.changes.find(({ key, op, restricted }) => op === 'put' && restricted === true && keys.includes(key));
  if (hidden === undefined) return request.changes;
  try {
    return (await client.changeRequests.get(request, { ...write, consistency: 'linearizable' })).data.changes;
  } catch (cause) {
    if (!isConfmanError(cause, 'reveal-required')) throw cause;
    const { key, currentRevision } = hidden;
    const remedy = hint('requests edit', request.namespace, request.number, ...keyedWords([key, 'VALUE'], ['--revision', currentRevision]));
    throw new CommandError(`${explain(cause)}\nwithout it, give the value again: ${remedy}`, exitCodeOf(cause), { cause });
  }
}

export async function edit(run: Run, args: readonly string[]): Promise<void> {
  const name = requestArguments(args);
  const [keyText, valueText] = args.slice(2);
  const texts = { title: textOption(run, 'title'), description: textOption(run, 'description') };
  const fields = { ...texts, draft: flagOption(run, 'ready') ? (false as const) : undefined };
  const hasFields = [...Object.values(fields), textOption(run, 'dependsOn')].some((field) => field !== undefined);
  if (keyText === undefined) {
    refuseOptions(run, ['file', 'type', 'delete', 'drop', 'revision'], 'needs a key');
    if (!hasFields) throw new UsageError('give a key, --title, --description, --depends-on or --ready');
    const connection = await run.connect();
    return save(run, connection, await readRequest(connection, name), fields);
  }
  if (valueText !== undefined) refuseOptions(run, ['file', 'delete', 'drop'], 'cannot be combined with a value');
  const [key, type] = [keyArgument(keyText), textOption(run, 'type') as EntryType | undefined];
  const revisionText = textOption(run, 'revision');
  const revision = revisionText === undefined ? undefined : numberArgument(revisionText, '--revision', 0);
  const file = valueText === '-' ? '-' : textOption(run, 'file');
  const newValue = file === undefined ? valueText : await readValueFile(run.io, file);
  const connection = await run.connect();
  const request = await readRequest(connection, name);
  const change = async (operation: Operation): Promise<void> => save(run, connection, request, { ...fields, operations: [operation] });
  const description = request.changes.find((one) => one.key === key)?.description ?? undefined;
  const put = async (value: string): Promise<void> => change({ op: 'put', key, value, type, description, revision });
  if (flagOption(run, 'drop')) return change({ op: 'drop', key });
  if (flagOption(run, 'delete')) return change({ op: 'delete', key, revision });
  if (newValue !== undefined) return put(newValue);
  const proposed = (await revealChanges(connection, request, [key])).find((one) => one.key === key);
  if (typeof proposed?.value !== 'string') throw new UsageError(`${nameOf(name)} proposes no value for ${key}: give one, or --file`);
  return editValue(run, key, { value: proposed.value, type: proposed.type ?? undefined }, async (value) => {
    const isSame = value === proposed.value && type === undefined && revision === undefined && !hasFields;
    return isSame ? run.io.stderr.write('confman: nothing was changed\n') : put(value);
  });
}

/** Returns what a change would do to the current entry; null if nothing is left to do. */
function rebaseChange(
  { namespace, number }: Pick<ChangeRequest, 'namespace' | 'number'>,
  { op, key, type, value, description }: ProposedChange,
  now: Change['now'],
): Change | null {
  const base = { path: key, namespace, now };
  if (op !== 'put') {
    if (now === null) return null;
    return { ...base, operation: op === 'delete' ? { op, key } : { op, key, description: description ?? '' } };
  }
  if (value === null)
    throw new CommandError(
      `the proposed value of ${key} was purged: give a new one with ${hint('requests edit', namespace, number, ...keyedWords([key, 'VALUE']))}`,
    );
  if (value === now?.value && type === now.type && description === null) return null;
  return { ...base, operation: { op, key, value, type: type ?? undefined, description: description ?? undefined } };
}

/** Bases the outdated changes of a request on the current entries, after showing what they would then overwrite. */
export async function update(run: Run, args: readonly string[]): Promise<void> {
  const name = requestArguments(args);
  const { namespace } = name;
  const connection = await run.connect();
  const request = await readRequest(connection, name);
  const { number, iteration, state, outOfDate } = request;
  if (state !== 'open' && state !== 'draft') throw new CommandError(`${nameOf(name)} is ${state}`, EXIT.conflict);
  if (outOfDate.length === 0)
    return connection.print({ namespace, number, iteration, state }, () => `${nameOf(name)}: already up to date\n`);
  const outdated = (await revealChanges(connection, request, outOfDate)).filter(({ key }) => outOfDate.includes(key));
  const current = await readNamespace(connection, namespace, 'omit');
  const changes = outdated.flatMap((change) => rebaseChange(request, change, current.get(change.key) ?? null) ?? []);
  const droppedKeys = outOfDate.filter((key) => !changes.some(({ operation }) => operation.key === key));
  if (droppedKeys.length === request.changes.length)
    throw new CommandError(`all its changes are in effect already: ${hint('requests close', namespace, number)}`, EXIT.conflict);
  const notes = outdated.flatMap(({ key: path, laterDescription }) => {
    if (droppedKeys.includes(path)) return { path, text: 'nothing is left to change, so it is dropped from the request' };
    return laterDescription === undefined ? [] : { path, text: `this replaces the later description ${JSON.stringify(laterDescription)}` };
  });
  const desired = new Map([...request.changes, ...outdated].map(({ key, value }) => [key, { key, value: value ?? undefined }]));
  const namespaces = new Map([[namespace, { current, desired, hasSource: true, demands: () => false }]]);
  const plan = { namespaces, changes, equal: request.changes.length - outdated.length, refused: [], notes };
  await run.io.stderr.write(planText(plan, await readSecrecy(connection, plan)));
  await requireConsent(run, 'Base the request on these entries? It then needs new approvals.', 'the request was not updated', 'this');
  const operations = changes.map(({ operation, now }): Operation => ({ ...operation, revision: now?.revision ?? 0 }));
  return save(run, connection, request, { operations: [...operations, ...droppedKeys.map((key) => ({ op: 'drop' as const, key }))] });
}
