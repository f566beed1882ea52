/** The stops and rollouts of the whole cluster, as far as the caller may see them. */
import { isConfmanError } from '../../../../lib/client/errors.ts';
import { countOf } from '../../../../lib/kernel/count-of.ts';
import { isActive } from '../../../../lib/contract/rollouts.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { hint } from '../../hints.ts';
import { preview } from '../../text-table.ts';
import { nameOf } from './attempt.ts';
import { linesText } from './coverage.ts';
import { queueLine, readQueue } from './queue.ts';
import { stopLines } from './stops.ts';

const PAGE_ROWS = 1000;
/** The status is needed most when a group does not respond. */
const COUNT_TIMEOUT_MS = 2000;

export interface Counts {
  /** Stopped keys. */
  readonly stops: number;
  /** Running or paused. */
  readonly rollouts: number;
  /** Whether there may be more than were counted. A viewer sees few requests. */
  readonly isPartial: boolean;
}

/** @returns null if the cluster cannot tell now */
export async function readCounts({ client, read }: Connection): Promise<Counts | null> {
  const options = {
    ...read,
    retry: false,
    timeoutMs: COUNT_TIMEOUT_MS,
    limit: PAGE_ROWS,
  } as const;
  try {
    const [{ data: stops }, { data: open }, { data: caller }] = await Promise.all([
      client.stops.list(options).page(),
      client.changeRequests.list({ ...options, state: 'open' }).page(),
      client.signIn.whoAmI({ ...options, session: false }),
    ]);
    return {
      stops: new Set(stops.items.map(({ namespace, key }) => `${namespace} ${key}`)).size,
      rollouts: open.items.filter(({ rollout }) => isActive(rollout?.state)).length,
      isPartial: (stops.nextCursor ?? open.nextCursor) !== null || caller.grants.some(({ role }) => role === 'viewer'),
    };
  } catch (error) {
    if (isConfmanError(error) && error.code !== 'aborted') return null;
    throw error;
  }
}

export function countsLine(counts: Counts | null): string {
  if (counts === null) return 'The stops and rollouts could not be counted.';
  const { stops, rollouts, isPartial } = counts;
  const text = `${isPartial ? 'at least ' : ''}${countOf(stops, 'stopped key')}, ${countOf(rollouts, 'running rollout')}`;
  return stops + rollouts === 0 && !isPartial ? text : `${text}: see ${hint('rollout status /')}`;
}

/** `rollout status /`. */
export async function printOverview({ io }: Run, connection: Connection): Promise<void> {
  const { client, read, print } = connection;
  const stops = await client.stops.list({ ...read, limit: PAGE_ROWS }).all();
  const { running, queued } = await readQueue(connection, { prefix: '' }, read);
  const { grants } = (await client.signIn.whoAmI({ ...read, session: false })).data;
  if (grants.some(({ role }) => role === 'viewer'))
    await io.stderr.write('confman: where you are only a viewer, this lists only the rollouts that you may approve\n');
  await print({ running, queued, stops }, () =>
    linesText([
      ...running.map(
        (one) => `${nameOf(one)} "${preview(one.title, 50)}" is ${one.rollout?.state === 'paused' ? 'paused' : 'rolling out'}`,
      ),
      ...queued.map(queueLine),
      ...(running.length + queued.length === 0 ? ['no rollout runs or waits'] : []),
      ...(stops.length === 0 ? ['no key is stopped'] : stopLines(stops, undefined, Infinity)),
    ]),
  );
}
