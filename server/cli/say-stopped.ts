/** Tells a user which keys their command has stopped, and whether git has to follow. An ordinary direct write gets that from its node. */
import { stoppedKeys, stopsIn } from '../../lib/changes/stops.ts';
import type { RequestName } from '../../lib/client/resources/change-requests.ts';
import type { ChangeRequest } from '../../lib/contract/schemas/change-requests.ts';
import type { Stop } from '../../lib/contract/schemas/stops.ts';
import { isFailure, stoppedNotice } from '../../lib/contract/stops.ts';
import { groupBy } from '../../lib/kernel/group-by.ts';
import { joinTruncated } from '../../lib/kernel/truncate.ts';
import type { Connection } from './connect.ts';
import type { Run } from './declaration.ts';
import { printable } from './text-table.ts';

const KEYS_NAMED_MAX = 5;

export type KeyName = Pick<Stop, 'namespace' | 'key'>;

interface Subjects {
  readonly keys?: readonly KeyName[];
  readonly requests?: readonly RequestName[];
  /** Keys of an undo that may still await its publication. */
  readonly proposed?: readonly KeyName[];
}

/** The keys that a publication may have stopped. An undo that is no emergency names its own. */
export function stoppedBy(request: ChangeRequest | null | undefined): readonly KeyName[] {
  if (request?.state !== 'published' || (request.emergency === null && (request.origin === 'apply' || request.isUndo === true))) return [];
  return request.changes.flatMap(({ op, key }) => (op === 'describe' ? [] : { namespace: request.namespace, key }));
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
      ([namespace, some]) =>
        stoppedNotice(
          namespace,
          stoppedKeys(some),
          some.some(({ fromApply }) => fromApply === true),
        ),
    ),
    ...Array.from(
      groupBy(pending, ({ namespace }) => namespace),
      ([namespace, some]) => {
        const names = joinTruncated(
          some.map(({ key }) => key),
          KEYS_NAMED_MAX,
        );
        return `${namespace}: stopped for pipelines once the undo is published: ${names}`;
      },
    ),
  ];
  for (const line of lines) await io.stderr.write(`${printable(line)}\n`);
}
