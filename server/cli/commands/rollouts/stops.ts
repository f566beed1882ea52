/** Shows the stopped keys of a namespace or a service, and lifts their stops. */
import { byUrgency, groupText, liftStops, stopGroups, stopsWithin } from '../../../../lib/changes/stops.ts';
import type { Stop } from '../../../../lib/contract/schemas/stops.ts';
import type { TimelineChange } from '../../../../lib/contract/schemas/timeline.ts';
import { CHANGE_ID } from '../../../../lib/contract/change-key.ts';
import { mapConcurrently } from '../../../../lib/kernel/concurrently.ts';
import { NAMESPACES_AT_ONCE } from '../../plan/plan.ts';
import { isFailure } from '../../../../lib/contract/stops.ts';
import { joinTruncated } from '../../../../lib/kernel/truncate.ts';
import { keyArgument, listOption, namespaceArgument } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { CommandError, EXIT } from '../../exit.ts';
import { liftCommand } from '../../plan/stops.ts';
import { printable } from '../../text-table.ts';
import { changeOfVersion, idOfFormerVersion } from '../../find-change.ts';
import { linesText } from './coverage.ts';
import { connectToSupported } from '../../supported-cluster.ts';

const GROUPS_SHOWN_MAX = 10;
const KEYS_NAMED_MAX = 5;
const VERSION = /\d:\d+$/;

/** The newest first, but those of ordinary writes and failures last. @param path within which a change is lifted; by default its namespace */
export function stopLines(stops: readonly Stop[], path: string | undefined, groupsMax = GROUPS_SHOWN_MAX): readonly string[] {
  const groups = stopGroups(stops).toSorted(byUrgency);
  const more = groups.length - groupsMax;
  return [
    ...groups.slice(0, groupsMax).flatMap((group) => {
      const [{ namespace, cause, time }] = group;
      const end = isFailure(cause) ? 'a rollout publishes it, or the files agree' : 'the files agree';
      return [`${namespace}: ${groupText(group)} (${time})`, `  it ends when ${end}, or with: ${liftCommand(group, path)}`];
    }),
    ...(more > 0 ? [`and ${more} more stops, which --output json lists`] : []),
  ];
}

/** The stops of a write without a change id belong to its undo, so they are found by their revisions. */
function stopsOfWrite({ parts }: TimelineChange, stops: readonly Stop[]): readonly Stop[] {
  const written = new Set(parts.flatMap(({ namespace, keys }) => keys.map(({ key, newRevision }) => `${namespace} ${newRevision} ${key}`)));
  return stops.filter(({ namespace, revision, key }) => written.has(`${namespace} ${revision} ${key}`));
}

/** A run of `apply` that keeps the request of an earlier run has its own id, while the stops have that of the request. */
async function stopsOfKept({ client, read }: Connection, stops: readonly Stop[], change: string): Promise<readonly Stop[]> {
  const events = await client.audit({ ...read, change, action: 'request.kept' }).all();
  const kept = await mapConcurrently(events, NAMESPACES_AT_ONCE, async ({ namespace, request }) =>
    namespace === null || request === undefined
      ? []
      : (await client.changeRequests.get({ namespace, number: request }, { ...read, restricted: 'omit' })).data,
  );
  const ids = new Set(kept.flat().map((one) => `${one.namespace} ${one.change}`));
  return stops.filter((stop) => stop.change !== undefined && ids.has(`${stop.namespace} ${stop.change}`));
}

/** Finds a change by its id, or by its version in `history`. Returns its stops; null if `wanted` is a key. */
async function stopsOfChange(
  connection: Connection,
  path: string,
  stops: readonly Stop[],
  wanted: string,
): Promise<readonly Stop[] | null> {
  const withId = (id: string | undefined): readonly Stop[] => stops.filter(({ change }) => change !== undefined && change === id);
  if (withId(wanted).length > 0) return withId(wanted);
  if (stops.some(({ key }) => key === wanted)) return null;
  if (CHANGE_ID.test(wanted)) return stopsOfKept(connection, stops, wanted);
  if (!VERSION.test(wanted)) return null;
  const found = await changeOfVersion(connection, path, wanted);
  if (found !== null && found.id === undefined) return stopsOfWrite(found, stops);
  return withId(found?.id ?? (await idOfFormerVersion(connection, path, wanted)));
}

export async function lift(run: Run, [pathText, wanted]: readonly string[]): Promise<void> {
  const path = namespaceArgument(pathText);
  const connection = await connectToSupported(run);
  const { client, write, print } = connection;
  const stops = await stopsWithin(client, path, { ...write, consistency: 'linearizable' });
  const ofChange = await stopsOfChange(connection, path, stops, wanted ?? '');
  const only = listOption(run, 'only').map((key) => keyArgument(key));
  if (only.length > 0 && ofChange === null)
    throw new CommandError(printable(`${path} has no stop of a change ${wanted}, and --only needs a change`), EXIT.notFound);
  const chosen = ofChange?.filter(({ key }) => only.length === 0 || only.includes(key)) ?? stops.filter(({ key }) => key === wanted);
  const lifted = await liftStops(client, chosen, stops, { ...write, idempotencyKey: undefined });
  if (lifted.length === 0) {
    const lines =
      stops.length === 0 ? [`${path} has no stops`] : [`${path} has no stop of a change or key ${wanted}`, ...stopLines(stops, path)];
    throw new CommandError(lines.map(printable).join('\n'), EXIT.notFound);
  }
  const lines = lifted.map(({ namespace, keys }) => `${namespace}: lifted the stop of ${joinTruncated(keys, KEYS_NAMED_MAX)}`);
  await print({ lifted }, () => linesText([...lines, 'Nothing was published. The next run of apply may change these keys.']));
}
