/** Finds the stopped values that a plan repeats, and says so. */
import { type FoundStops, type StopGroup, repeatedStops, stopGroups, stopText, stoppedKeys } from '../../../lib/changes/stops.ts';
import type { RepeatedStops } from '../../../lib/contract/schemas/stops.ts';
import { isBlaming } from '../../../lib/contract/stops.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { shellWord } from '../../../lib/kernel/shell-word.ts';
import type { Connection } from '../connect.ts';
import type { Change } from './plan.ts';
import type { Note } from './source.ts';
import { hint } from '../hints.ts';

/** A value that is still encrypted cannot be compared. */
export async function readStops(
  { client, compare }: Connection,
  changes: readonly Pick<Change, 'namespace' | 'operation' | 'isEncrypted'>[],
): Promise<FoundStops> {
  const known = changes.filter(({ isEncrypted }) => isEncrypted !== true);
  return repeatedStops(client, known, compare);
}

/**
 * The command that lifts a group of stops, and those of the same change at and below `path`. A change without an id is lifted key by key.
 *
 * @param only the keys to name, if the change has others that have to stay stopped
 */
export function liftCommand([{ namespace, change, key }]: StopGroup, path = namespace, only: readonly string[] = []): string {
  if (change !== undefined) return hint([`rollout lift ${path} ${change}`, ...only.map((one) => `--only=${shellWord(one)}`)].join(' '));
  return hint(`rollout lift ${namespace} ${key.startsWith('-') ? '-- ' : ''}${shellWord(key)}`);
}

/** @param effectOf what the command does about a group of stops, as a sentence */
export function stopNotes({ repeated, uncompared }: RepeatedStops, effectOf: (group: StopGroup) => string): readonly Note[] {
  const byUsers = uncompared.filter(({ cause }) => !isBlaming(cause));
  return [
    ...stopGroups(repeated).map((group) => ({ path: group[0].namespace, text: `${stopText(group)}. ${effectOf(group)}` })),
    ...Array.from(
      groupBy(byUsers, ({ namespace }) => namespace),
      ([path, some]) => ({
        path,
        text: `a restricted value of ${stoppedKeys(some)} is stopped, and was not compared with this one`,
      }),
    ),
  ];
}
