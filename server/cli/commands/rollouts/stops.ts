/** Shows the stopped values of a namespace or a service, and lifts their stops. */
import { liftStops, stopGroups, stopText, stopsWithin } from '../../../../lib/changes/stops.ts';
import type { LiftedStops, Stop, StopLift } from '../../../../lib/contract/schemas/stops.ts';
import { isBlaming } from '../../../../lib/contract/stops.ts';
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

/** Users' stops come first, and of each kind the newest. */
export function stopLines(stops: readonly Stop[], path: string): readonly string[] {
  const groups = stopGroups(stops).toSorted(([a], [b]) => Number(isBlaming(a.cause)) - Number(isBlaming(b.cause)));
  const more = groups.length - GROUPS_SHOWN_MAX;
  return [
    ...groups.slice(0, GROUPS_SHOWN_MAX).flatMap((group) => {
      const [{ namespace, cause, time }] = group;
      const who = isBlaming(cause) ? 'apply --emergency' : 'pipelines';
      return [`${namespace}: ${stopText(group)} (${time})`, `  to let ${who} repeat it: ${liftCommand(group, path)}`];
    }),
    ...(more > 0 ? [`and ${more} more stopped changes, which --output json lists`] : []),
  ];
}

/** @param wanted a key, or a change by its id or by its version in `history` */
async function selectionOf(connection: Connection, path: string, stops: readonly Stop[], wanted: string): Promise<StopLift> {
  if (stops.some(({ change }) => change === wanted)) return { change: wanted };
  if (stops.some(({ key }) => key === wanted) || !VERSION.test(wanted)) return { key: wanted };
  const change = (await changeOfVersion(connection, path, wanted))?.change.id ?? (await idOfFormerVersion(connection, path, wanted));
  return change === undefined ? { key: wanted } : { change };
}

export async function lift(run: Run, [pathText, wanted]: readonly string[]): Promise<void> {
  const path = namespaceArgument(pathText);
  const connection = await connectToSupported(run);
  const { client, write, print } = connection;
  const stops = await stopsWithin(client, path, { ...write, consistency: 'linearizable' });
  const selection = await selectionOf(connection, path, stops, wanted ?? '');
  const only = listOption(run, 'only').map((key) => keyArgument(key));
  if (only.length > 0 && selection.key !== undefined)
    throw new CommandError(printable(`${path} has no stop of a change ${wanted}, and --only needs a change`), EXIT.notFound);
  const lifted: LiftedStops[] = [];
  for (const one of only.length === 0 ? [selection] : only.map((key) => ({ ...selection, key })))
    lifted.push(...(await liftStops(client, stops, one, { ...write, idempotencyKey: undefined })));
  if (lifted.length === 0) {
    const lines =
      stops.length === 0 ? [`${path} has no stops`] : [`${path} has no stop of a change or key ${wanted}`, ...stopLines(stops, path)];
    throw new CommandError(lines.map(printable).join('\n'), EXIT.notFound);
  }
  const lines = lifted.map(({ namespace, keys }) => `${namespace}: lifted the stop of ${joinTruncated(keys, KEYS_NAMED_MAX)}`);
  await print({ lifted }, () => linesText([...lines, 'Nothing was published. The next run of a pipeline may repeat the change.']));
}
