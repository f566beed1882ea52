/** Finds the change that a command is given by a version or a version token, or else the latest one. */
import { isConfmanError } from '../../lib/client/errors.ts';
import type { TimelineChange } from '../../lib/contract/schemas/timeline.ts';
import type { Connection } from './connect.ts';
import { CommandError, EXIT } from './exit.ts';
import { givenOptions, hint } from './hints.ts';

/** @param keys only a change of one of these counts */
export async function latestChange(
  { client, compare }: Connection,
  path: string,
  keys: readonly string[] | undefined,
): Promise<TimelineChange | null> {
  const timeline = client.timeline(path, { ...compare, include: ['rollouts', 'restores'] });
  for await (const change of timeline) {
    const parts = change.parts.filter((part) => part.keys.some(({ key }) => keys?.includes(key)));
    if (keys !== undefined && parts.length === 0) continue;
    // No source can have changed a key for which the namespace has its own entry.
    if (parts.some(({ inherited }) => !inherited)) return change;
    const { hiddenSources } = (await timeline.page()).data;
    const later = hiddenSources.find(({ lastChanged }) => lastChanged !== null && lastChanged > change.time);
    if (later === undefined) return change;
    throw new CommandError(
      `${later.namespace}, a source that you cannot read, has changed after ${change.version}: ask its editors, or name the version of an own change`,
    );
  }
  return null;
}

export async function changeOfVersion(connection: Connection, path: string, version: string): Promise<TimelineChange | null> {
  for await (const change of connection.client.timeline(path, { ...connection.compare, include: ['rollouts', 'waiting'] }))
    if (change.parts.some((part) => part.version === version)) return change;
  return null;
}

/** The version of a rollout leaves the timeline when it starts, is cancelled or is published. Its audit event still has the change id. */
export async function idOfFormerVersion({ client, compare }: Connection, path: string, version: string): Promise<string | undefined> {
  try {
    for (const action of ['rollout.waiting', 'rollout.started'] as const)
      for await (const event of client.audit({ ...compare, namespace: path, subtree: true, action, limit: 1000 }))
        if (event.version === version) return event.change;
  } catch (error) {
    // A reader of one environment may not list the events of its service.
    if (!isConfmanError(error, 'forbidden')) throw error;
  }
  return undefined;
}

/**
 * A token also has the versions that its command has only read, and those can be of anybody's write. It does not say which are which.
 *
 * @throws CommandError unless the latest write that it covers is the caller's
 */
export async function changeOfToken(
  { client, compare }: Connection,
  path: string,
  versions: readonly string[],
): Promise<TimelineChange | null> {
  const { name } = (await client.signIn.whoAmI(compare)).data.key;
  let foreign: TimelineChange | null = null;
  for await (const change of client.timeline(path, { ...compare, include: ['rollouts'] })) {
    if (!change.parts.some(({ version }) => versions.includes(version))) continue;
    if (change.author === name) {
      if (foreign === null) return change;
      const both = `your change ${change.version}, and the later ${foreign.version} by ${foreign.author}`;
      throw new CommandError(
        `nothing was written: the token covers ${both}. Name one: ${hint('revert', path, change.version, ...givenOptions('revert'))}`,
        EXIT.conflict,
      );
    }
    foreign ??= change;
    if (versions.length === 1) break;
  }
  if (foreign === null) return null;
  const change = foreign;
  const named = `the token names a write by ${change.author}, and none of yours: its command may have changed nothing`;
  const command = hint('revert', path, change.version, ...givenOptions('revert'));
  throw new CommandError(`nothing was written: ${named}. To revert that write: ${command}`, EXIT.conflict);
}
