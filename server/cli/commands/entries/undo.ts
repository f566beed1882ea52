/** `revert` and `restore --to`: finds what the user wants to undo. */
import { endedRequests, readUndoPlan } from '../../../../lib/changes/undo.ts';
import { isConfmanError } from '../../../../lib/client/errors.ts';
import { CHANGE_ID } from '../../../../lib/contract/change-key.ts';
import { isWithin } from '../../../../lib/contract/hierarchy.ts';
import { reachText } from '../../../../lib/contract/reach-text.ts';
import type { TimelineChange, TimelinePart } from '../../../../lib/contract/schemas/timeline.ts';
import type { UndoPlan } from '../../../../lib/contract/schemas/undo.ts';
import { isRolloutPart, isUnfinished, standingParts } from '../../../../lib/contract/timeline.ts';
import { shellWord } from '../../../../lib/kernel/shell-word.ts';
import { flagOption, namespaceArgument, numberArgument, refuseOptions, textOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { CommandError, EXIT, UsageError, withHint } from '../../exit.ts';
import { revertWords } from '../../guesses.ts';
import { readRequest } from '../../read-request.ts';
import { preview } from '../../text-table.ts';
import { changeOfToken, changeOfVersion, idOfFormerVersion, latestChange } from '../../find-change.ts';
import { restore as restoreKey } from './history.ts';
import { POINT_FORMS, parseRestorePoint } from './restore-point.ts';
import { type Undo, keysOf, runUndo } from './run-undo.ts';
import { endAdvice, versionsIn } from './timeline.ts';
import { requestLine, say } from './undo-requests.ts';
import { givenOptions, hint, requestHint } from '../../hints.ts';
import { connectToSupported } from '../../supported-cluster.ts';

const keyFlags = (run: Run): string => (keysOf(run) ?? []).map((key) => ` --only=${shellWord(key)}`).join('');

/** Says how to undo a part that is not a write of the namespace's own entries. */
async function adviceFor(run: Run, { client, compare }: Connection, part: TimelinePart): Promise<string> {
  const { kind, namespace, version, keys, links, inherited } = part;
  if (isRolloutPart(part)) {
    if (isUnfinished(part)) return `Not part of this undo: ${endAdvice(part)}`;
    const { number } = part.request;
    return part.rollout.publishedVersion === undefined
      ? `The rollout ${namespace} #${number} was rolled back already`
      : `${namespace} #${number} was published after its rollback. To undo that: ${hint(`revert ${namespace} --request ${number}${keyFlags(run)}`)}`;
  }
  if (kind === 'backup-restored') return 'A backup was restored, which cannot be reverted';
  if (links !== null)
    return `${namespace} inherited from ${links.before.join(', ') || 'nothing'} before: ${hint('policy set', namespace, 'inherits=SOURCE,...')} changes links`;
  if (!inherited || kind === 'namespace-created') return `${namespace} was created, and stays`;
  const reach = reachText((await client.inheritance.reach(namespace, { ...compare, keys: keys.map(({ key }) => key) })).data);
  return `The change in ${namespace} is inherited. ${reach ?? ''} To undo it there: ${hint(`revert ${namespace} ${version}${keyFlags(run)}`)}`;
}

/** A running or waiting rollout counts as the latest change, also that of a source which the caller cannot read. */
async function undoOfRollout(run: Run, { client, compare }: Connection, path: string): Promise<Undo | null> {
  const plan = await readUndoPlan(client, { rollouts: path, keys: keysOf(run) }, compare);
  const { requests = [] } = plan;
  if (requests.length === 0) return null;
  const advice = `To revert a published change instead, name its version: see ${hint('history', path)}`;
  const ended = endedRequests(plan);
  if (ended[0] === undefined) {
    await say(run, [...requests.map((one) => requestLine(one, plan)), advice]);
    throw new CommandError('nothing was written: ask an editor of that namespace for the rollback', EXIT.denied);
  }
  const { change } = ended[0];
  const target = change === undefined ? { rollouts: path } : { change, within: [path, ...ended.map(({ namespace }) => namespace)] };
  const isRepeatable = change !== undefined && ended.every(({ namespace }) => isWithin(namespace, path));
  return { target, path, command: isRepeatable ? `revert ${path} ${change}` : null, heading: () => [advice] };
}

function titleOf(name: string, message: string, origin: UndoPlan['origin']): string {
  return `Change ${name}${message === '' ? '' : ` "${preview(message, 100)}"`}${origin ? ` by ${origin.author}, ${origin.time}` : ''}`;
}

/** The timeline lacks a change that has only open requests, so the server's plan has to say whether it exists. */
function undoOfId(path: string, change: string): Undo {
  const heading = ({ origin, message = '', kept, requests = [] }: UndoPlan): readonly string[] => {
    if (origin !== null) return [titleOf(change, message, origin)];
    const other = kept[0] ?? requests.find((request) => request.change === change);
    const advice =
      other === undefined
        ? `see ${hint('audit --change', change)}`
        : `to undo it in ${other.namespace}: ${hint('revert', other.namespace, change, ...givenOptions('revert'))}`;
    throw new CommandError(`the change ${change} did nothing at or below ${path}; ${advice}`, EXIT.notFound);
  };
  return { target: { change, within: [path] }, path, command: `revert ${path} ${change}`, heading };
}

async function undoOfChange(run: Run, connection: Connection, path: string, change: TimelineChange, isNamed: boolean): Promise<Undo> {
  const { id, version, message } = change;
  const keys = keysOf(run);
  const parts = standingParts(change).filter((part) => isNamed || keys === undefined || part.keys.some(({ key }) => keys.includes(key)));
  // A rolled-back change may have open requests. It has to be named, so that closing them is not taken for the undo of an earlier change.
  const isUndoable = (part: TimelinePart): boolean =>
    part.kind === 'entries' ||
    part.kind === 'namespace-deleted' ||
    (part.kind === 'rollout' && id !== undefined && (isNamed || isUnfinished(part)));
  const own = parts.filter((part) => !part.inherited && isUndoable(part));
  const advice = await Promise.all(parts.filter((part) => !own.includes(part)).map(async (part) => adviceFor(run, connection, part)));
  const heading = [titleOf(version, message, change), advice].flat();
  if (own.length === 0) {
    const next = `To revert an earlier change, or to close the requests of a rolled-back one, name its version: see ${hint('history', path)}`;
    await say(run, isNamed ? heading : [...heading, next]);
    throw new CommandError(`nothing was written: ${version} changed no entry of ${path} itself`);
  }
  const subject = id === undefined ? { writes: own.map((part) => ({ namespace: part.namespace, version: part.version })) } : { change: id };
  return { target: { ...subject, within: [path] }, path, command: `revert ${path} ${version}`, heading: () => heading };
}

function notFound(path: string, wanted: string): CommandError {
  return new CommandError(`${path} has no change ${wanted}: see ${hint('history', path)}`, EXIT.notFound);
}

async function undoOfLatest(run: Run, connection: Connection, path: string): Promise<Undo> {
  const rollout = await undoOfRollout(run, connection, path);
  if (rollout !== null) return rollout;
  const change = await latestChange(connection, path, keysOf(run));
  if (change === null) throw notFound(path, keysOf(run) === undefined ? 'to revert' : `of ${keysOf(run)?.join(' or ') ?? ''}`);
  return undoOfChange(run, connection, path, change, false);
}

/** @param wanted a change id, a version or a version token */
async function undoOfNamed(run: Run, connection: Connection, path: string, wanted: string): Promise<Undo> {
  if (CHANGE_ID.test(wanted)) return undoOfId(path, wanted);
  const versions = versionsIn(wanted);
  const isVersion = versions[0] === wanted;
  const found = await (isVersion ? changeOfVersion(connection, path, wanted) : changeOfToken(connection, path, versions));
  if (found !== null) return undoOfChange(run, connection, path, found, true);
  const id = isVersion ? await idOfFormerVersion(connection, path, wanted) : undefined;
  if (id === undefined) throw notFound(path, wanted);
  return undoOfId(path, id);
}

/** A request stands for its change. It has none if several users have edited it. */
async function undoOfRequest(connection: Connection, path: string, number: number): Promise<Undo> {
  const name = { namespace: path, number };
  const { change, publishedVersion: version, title, author } = await readRequest(connection, name);
  const line = `Request ${path} #${number} "${preview(title, 100)}" by ${author.name}`;
  const undo = { path, command: `revert ${path} --request ${number}`, heading: () => [line] };
  if (change !== undefined) return { ...undo, target: { change, within: [path] } };
  if (version !== null) return { ...undo, target: { writes: [{ namespace: path, version }], within: [path] } };
  const heading = (plan: UndoPlan): readonly string[] => {
    if (endedRequests(plan).length > 0) return [line];
    throw new CommandError(`#${number} has no rollout that this undo can end: see ${requestHint('requests show', name)}`, EXIT.conflict);
  };
  return { ...undo, target: { rollouts: path, request: number }, heading };
}

async function revertChange(run: Run, [namespaceText, wanted]: readonly string[]): Promise<void> {
  const path = namespaceArgument(namespaceText);
  const requestText = textOption(run, 'request');
  const request = requestText === undefined ? undefined : numberArgument(requestText, '--request', 1, 999_999_999);
  if (wanted !== undefined) {
    refuseOptions(run, ['request'], 'names the change instead of a version: give only one of them');
    const meant = revertWords(path, wanted);
    if (meant !== null && meant !== `revert ${path} ${wanted}`)
      throw new UsageError(`${wanted} is not a version, such as 5:42, nor a change id.\nTry: ${hint(meant, ...givenOptions('revert'))}`);
  }
  if (wanted === undefined && request === undefined && !flagOption(run, 'dryRun'))
    refuseOptions(
      run,
      ['yes'],
      `needs the version or change id, or --request, so that a second run does not undo the undo: see ${hint('history', path)}`,
    );
  const connection = await connectToSupported(run);
  if (request !== undefined) return runUndo(run, connection, await undoOfRequest(connection, path, request));
  await runUndo(
    run,
    connection,
    await (wanted === undefined ? undoOfLatest(run, connection, path) : undoOfNamed(run, connection, path, wanted)),
  );
}

export async function revert(run: Run, args: readonly string[]): Promise<void> {
  await revertChange(run, args).catch((error: unknown) => {
    const mayBeEntry =
      run.flags['key'] !== undefined && (isConfmanError(error, 'unreachable') || (isConfmanError(error) && error.status === 401));
    throw mayBeEntry ? withHint(error, '--key takes your API key. To undo the change of one entry, write --only KEY') : error;
  });
}

export async function restore(run: Run, args: readonly string[]): Promise<void> {
  const [namespaceText, key, revision] = args;
  const namespace = namespaceArgument(namespaceText);
  const to = textOption(run, 'to');
  if (to === undefined ? revision === undefined : key !== undefined)
    throw new UsageError('restore takes either a key and a revision, or --to VERSION|TIME for the whole namespace');
  if (to === undefined) {
    refuseOptions(run, ['dryRun', 'keep', 'keepIn', 'allowUnrestrictedKey'], 'works only with --to');
    return restoreKey(run, args);
  }
  refuseOptions(run, ['ifMatch'], 'works only with a key');
  const point = parseRestorePoint(to, Date.now());
  const heading = (plan: UndoPlan): readonly string[] => [`Restoring ${namespace} as of ${plan.restore?.time ?? point}`];
  const undo = { target: { namespace, to: point }, path: namespace, command: `restore ${namespace} --to ${point}`, heading };
  const connection = await connectToSupported(run);
  await runUndo(run, connection, undo).catch(async (error: unknown) => {
    if (isConfmanError(error) && /^[12]?\d:[0-5]\d$/.test(point))
      await say(run, [`${point} was read as a version. --to takes ${POINT_FORMS}`]);
    throw error;
  });
}
