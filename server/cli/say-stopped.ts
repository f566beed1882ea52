/** Tells a user which keys their command has stopped, and that git has to follow. */
import { stoppedKeys, stopsIn } from '../../lib/changes/stops.ts';
import type { RequestName } from '../../lib/client/resources/change-requests.ts';
import type { Stop } from '../../lib/contract/schemas/stops.ts';
import { isFailure } from '../../lib/contract/stops.ts';
import { groupBy } from '../../lib/kernel/group-by.ts';
import { joinTruncated } from '../../lib/kernel/truncate.ts';
import type { Connection } from './connect.ts';
import type { Run } from './declaration.ts';
import { printable } from './text-table.ts';

const KEYS_NAMED_MAX = 5;
const ADVICE = 'If git manages this, make the files agree too';

type KeyName = Pick<Stop, 'namespace' | 'key'>;

interface Subjects {
  readonly keys?: readonly KeyName[];
  readonly requests?: readonly RequestName[];
  /** Keys of an undo that may still await its publication. */
  readonly proposed?: readonly KeyName[];
}

/** The command has done its work, so a failure of this read must not fail it. */
export async function sayStopped(
  { io }: Run,
  { client, write }: Connection,
  { keys = [], requests = [], proposed = [] }: Subjects,
): Promise<void> {
  const idOf = ({ namespace, key }: KeyName): string => `${namespace} ${key}`;
  const named = new Set([...keys, ...proposed].map(idOf));
  const numbers = new Set(requests.map(({ namespace, number }) => `${namespace} ${number}`));
  const namespaces = [...new Set([...keys, ...proposed, ...requests].map(({ namespace }) => namespace))];
  if (namespaces.length === 0) return;
  const { data: all } = await stopsIn(client, namespaces, { ...write, retry: false }).catch(() => ({ data: [] }));
  const stops = all.filter(
    (stop) =>
      stop.own === undefined && !isFailure(stop.cause) && (named.has(idOf(stop)) || numbers.has(`${stop.namespace} ${stop.request}`)),
  );
  const stopped = new Set(stops.map(idOf));
  const pending = proposed.filter((one) => !stopped.has(idOf(one)));
  const lines = [
    ...Array.from(
      groupBy(stops, ({ namespace }) => namespace),
      ([namespace, some]) => `${namespace}: stopped for pipelines: ${stoppedKeys(some)}. ${ADVICE}`,
    ),
    ...Array.from(
      groupBy(pending, ({ namespace }) => namespace),
      ([namespace, some]) => {
        const names = joinTruncated(
          some.map(({ key }) => key),
          KEYS_NAMED_MAX,
        );
        return `${namespace}: stopped for pipelines once the undo is published: ${names}. ${ADVICE}`;
      },
    ),
  ];
  for (const line of lines) await io.stderr.write(`${printable(line)}\n`);
}
