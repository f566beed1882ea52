/** `history` without a key: the timeline of a namespace or a service. */
import { notTestedGap } from '../../../../lib/changes/gaps.ts';
import type { TimelineChange, TimelinePart } from '../../../../lib/contract/schemas/timeline.ts';
import {
  type RolloutPart,
  hasVersion,
  isPartlyRolledBack,
  TIMELINE_EXTRAS,
  rolloutStateText,
  standingParts,
  summaryOf,
  unfinishedRolloutsOf,
} from '../../../../lib/contract/timeline.ts';
import { formatVersion, parseToken } from '../../../../lib/contract/token.ts';
import { joinTruncated } from '../../../../lib/kernel/truncate.ts';
import type { Run } from '../../declaration.ts';
import { UsageError } from '../../exit.ts';
import { printList } from '../../print-list.ts';
import { preview } from '../../text-table.ts';
import { hint } from '../../hints.ts';

const CHANGED_CHARS_MAX = 120;

/** The versions in a text that names a change. Takes a version token too, as `apply` prints it. */
export function versionsIn(text: string): readonly string[] {
  try {
    return parseToken(text).map(({ group, term, index }) => formatVersion(group, { term: Number(term), index: Number(index) }));
  } catch {
    if (text === '' || text === 'null')
      throw new UsageError(`"${text}" names no change: a command that has changed nothing has no change id`);
    throw new UsageError(`${text} is not a version, such as 5:42, nor a change id: ${hint('history NAMESPACE')} lists the versions`);
  }
}

/** What a part did besides writing entries. */
export function noteOf({ kind, links, rollout, gaps }: TimelinePart): string | null {
  if (links !== null) return `sources: ${links.before.join(', ') || 'none'} -> ${links.after.join(', ') || 'none'}`;
  if (rollout?.publishedVersion !== undefined) return `rollout ${rolloutStateText(rollout)}`;
  if (rollout !== undefined) return `rollout ${rollout.state.replace('-', ' ')}`;
  if (gaps !== undefined) return notTestedGap(gaps) === undefined ? 'rollout with gaps' : 'not tested';
  return kind === 'entries' ? null : kind.replace('-', ' ');
}

function rowOf(change: TimelineChange): readonly string[] {
  const { version, time, author, message, parts } = change;
  const cell = (of: (part: TimelinePart) => string | readonly string[]): string =>
    joinTruncated([...new Set(parts.toReversed().flatMap(of))], 3);
  const namespaces = cell(({ namespace, inherited }) => (inherited ? `${namespace} (source)` : namespace));
  const standing = standingParts(change);
  const notes =
    cell((part) => (standing.includes(part) ? (noteOf(part) ?? []) : 'published after a rollback')) +
    (isPartlyRolledBack(change) ? ', partly published' : '');
  const changed = preview(`${notes === '' ? '' : `(${notes}) `}${summaryOf(change)}`.trimEnd(), CHANGED_CHARS_MAX);
  const requests = cell(({ request }) =>
    request === null ? [] : `#${request.number}${request.emergency ? ' emergency' : request.rollout ? ' rollout' : ''}`,
  );
  // The version of a restored backup belongs to the last change in it.
  if (!hasVersion(change, version)) return ['-', time, author, namespaces, changed, requests, message];
  return [version, time, author, namespaces, changed, requests, preview(message, 60)];
}

/** Says how to end a rollout that has not finished. */
export function endAdvice({ namespace, request, rollout }: RolloutPart): string {
  const verb = rollout.state === 'waiting' ? 'cancel' : 'undo';
  return `the rollout of ${namespace} #${request.number} is ${rolloutStateText(rollout)}; to ${verb} it: ${hint('rollout rollback', namespace, request.number)}`;
}

function gapNotesOf({ namespace, request, gaps = [] }: TimelinePart): readonly string[] {
  const name = `${namespace} #${request?.number}`;
  return gaps.map((gap) => (gap === notTestedGap(gaps) ? `${name} was ${gap}` : `the rollout of ${name} was published with a gap: ${gap}`));
}

function rolloutNotesOf(change: TimelineChange): readonly string[] {
  return [...unfinishedRolloutsOf(change).map(endAdvice), ...change.parts.flatMap(gapNotesOf)];
}

export async function timeline(run: Run, namespace: string): Promise<undefined> {
  const notes = new Set<string>();
  const { client, read, output } = await run.connect();
  async function* open(limit: number): AsyncGenerator<TimelineChange> {
    for await (const { data } of client.timeline(namespace, { ...read, limit, include: TIMELINE_EXTRAS }).pages()) {
      for (const { namespace: source, lastChanged } of data.hiddenSources) {
        const state = lastChanged === null ? 'it is no longer a source' : `its values last changed at ${lastChanged}`;
        notes.add(`changes of ${source} are left out, because you may not read its history; ${state}`);
      }
      for (const note of data.items.flatMap(rolloutNotesOf)) notes.add(note);
      yield* data.items;
      if (data.nextCursor === null && data.oldestKept !== null) notes.add(`changes before ${data.oldestKept} have expired`);
    }
  }
  const header = ['VERSION', 'TIME', 'BY', 'NAMESPACE', 'KEYS', 'REQUEST', 'MESSAGE'];
  await printList(run, output, { open, header, row: rowOf, onTerminal: 20 });
  for (const note of notes) await run.io.stderr.write(`confman: ${note}\n`);
}
