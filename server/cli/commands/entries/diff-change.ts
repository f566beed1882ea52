/** `diff --change`: what one row of the timeline changed. It needs only read access, and reveals no restricted value. */
import { isConfmanError, isNotFound } from '../../../../lib/client/errors.ts';
import { CHANGE_ID } from '../../../../lib/contract/change-key.ts';
import type { TimelineChange, TimelinePart } from '../../../../lib/contract/schemas/timeline.ts';
import { type RolloutPart, hasVersion, isRolloutPart, rolloutStateText } from '../../../../lib/contract/timeline.ts';
import { mapConcurrently } from '../../../../lib/kernel/concurrently.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { CommandError, EXIT } from '../../exit.ts';
import { unifiedDiff } from '../../line-diff.ts';
import { MASK, type Masked, maskSecrets } from '../../masking.ts';
import { printable } from '../../text-table.ts';
import { noteOf, versionsIn } from './timeline.ts';
import { hint } from '../../hints.ts';

const CONCURRENCY = 8;

/** An entry before or after a write. */
interface Side {
  readonly namespace: string;
  readonly key: string;
  /** Its type, or why it has no value. */
  readonly label: string;
  /** Null if there was no entry; undefined if the value cannot be shown. */
  readonly value?: string | null;
  readonly secret?: boolean | undefined;
}

async function findChange({ client, read }: Connection, namespace: string, name: string): Promise<TimelineChange> {
  const versions = CHANGE_ID.test(name) ? [] : versionsIn(name);
  for await (const change of client.timeline(namespace, { ...read, include: ['rollouts', 'waiting'] }))
    if (change.id === name || versions.some((version) => hasVersion(change, version))) return change;
  throw new CommandError(`${namespace} has no change ${name}: see ${hint('history', namespace)}`, EXIT.notFound);
}

async function readSide({ client, read }: Connection, namespace: string, key: string, revision: number | null): Promise<Side> {
  const none = { namespace, key, label: 'no entry', value: null };
  if (revision === null) return none;
  try {
    const { data } = await client.config.getRevision(namespace, key, revision, { ...read, restricted: 'omit' });
    if (data.restricted === true) return { namespace, key, label: 'restricted' };
    return data.deleted ? none : { namespace, key, label: data.type, value: data.value, secret: data.secret };
  } catch (error) {
    if (isConfmanError(error, 'revision-purged')) return { namespace, key, label: 'purged' };
    if (isNotFound(error)) return { namespace, key, label: 'expired' };
    throw error;
  }
}

/** The values that a rollout has offered, by key. */
async function readCandidate(
  { client, read }: Connection,
  { namespace, request, rollout }: RolloutPart,
): Promise<ReadonlyMap<string, Side>> {
  const options = { ...read, restricted: 'omit', iteration: rollout.iteration ?? undefined } as const;
  const { changes } = (await client.changeRequests.get({ namespace, number: request.number }, options)).data;
  return new Map(
    changes.map(({ op, key, type, value, restricted }): [string, Side] => {
      if (op !== 'put') return [key, { namespace, key, label: 'no entry', value: null }];
      if (value === null) return [key, { namespace, key, label: restricted === true ? 'restricted' : 'purged' }];
      return [key, { namespace, key, label: type ?? 'proposed', value }];
    }),
  );
}

/** Both sides of each value that a part has changed, one after the other. */
async function readSides(connection: Connection, part: TimelinePart): Promise<readonly Side[]> {
  const keys = part.keys.filter(({ action }) => action !== 'described');
  const candidate = isRolloutPart(part) && keys.length > 0 ? await readCandidate(connection, part) : null;
  const pairs = await mapConcurrently(keys, CONCURRENCY, async ({ key, oldRevision, newRevision }) => [
    await readSide(connection, part.namespace, key, oldRevision),
    candidate?.get(key) ?? (await readSide(connection, part.namespace, key, newRevision)),
  ]);
  return pairs.flat();
}

function diffOf(before: Masked<Side>, after: Masked<Side>): string {
  const name = `${before.namespace} ${before.key}`;
  const header = `--- ${name} (${before.label})\n+++ ${name} (${after.label})\n`;
  const masked = (sign: string, side: Masked<Side>): string =>
    side.masked === true || typeof side.value === 'string' ? `${sign}${MASK}\n` : '';
  if (before.masked === true || after.masked === true) return header + masked('-', before) + masked('+', after);
  // Most values have no final newline, which a diff would note for each of them.
  const lines = ({ value }: Side): string => (typeof value === 'string' ? `${value}\n` : '');
  return header + unifiedDiff(lines(before), lines(after));
}

function notesOf(part: TimelinePart): readonly string[] {
  const described = part.keys.filter(({ action }) => action === 'described').map(({ key }) => `only the description of ${key} changed`);
  const hidden = part.kind === 'rollout' && part.keys.length === 0 ? ['only editors see the values of an unpublished request'] : [];
  const state = part.rollout === undefined ? noteOf(part) : `rollout ${rolloutStateText(part.rollout)}`;
  return [state ?? [], part.gaps ?? [], described, hidden].flat().map((note) => `${part.namespace}: ${note}`);
}

/** @param name a version of the change, a version token, or its id */
export async function diffOfChange(run: Run, namespace: string, name: string): Promise<string> {
  const connection = await run.connect();
  const { version, author, time, message, parts } = await findChange(connection, namespace, name);
  const oldestFirst = parts.toReversed();
  const read = await mapConcurrently(oldestFirst, 1, async (part) => readSides(connection, part));
  const sides = await maskSecrets(run, connection, read.flat());
  const heading = [`Change ${version} by ${author}, ${time}${message === '' ? '' : `: ${message}`}`, ...oldestFirst.flatMap(notesOf)];
  const diffs = sides.map((side, at) => (at % 2 === 0 ? diffOf(side, sides[at + 1] ?? side) : ''));
  return `${heading.map(printable).join('\n')}\n${diffs.join('')}`;
}
