/**
 * Finds the stops that changes repeat. Others can see what follows from a comparison. So two restricted values are compared only if both
 * come from users who may reveal them: otherwise it would confirm a guess.
 */
import type { EntryType } from '../../../lib/contract/model.ts';
import { isRestricted } from '../../../lib/contract/restricted.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { canReveal, withRestricted } from '../../services/reveal-permission.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { CommandBody, QueryResult, StopName, StopRow, StopSortKey } from '../../state/types.ts';

const PAGE_ROWS = 1000;

export interface Change {
  readonly op: string;
  readonly key: string;
  readonly value?: string | null | undefined;
  readonly type?: EntryType | null | undefined;
}

export interface Comparison {
  readonly repeated: readonly StopRow[];
  readonly uncompared: readonly StopRow[];
}

export function sortKeyOf({ namespace, key, number, iteration, revision }: StopRow): StopSortKey {
  return [namespace, key, number, iteration, revision];
}

export function nameOf({ key, number, iteration, revision }: StopRow): StopName {
  return { key, number, iteration, revision };
}

export function mayCompare({ rules }: Pick<Services, 'rules'>, namespace: string, key: string, reveals: boolean): boolean {
  return reveals || !isRestricted(rules.restrictions, namespace, key);
}

/** The stops of some keys, page by page. There is at least one page. */
export async function* readStops(
  { reads }: Services,
  call: Call,
  namespace: string,
  keys: readonly string[],
  values: boolean,
): AsyncGenerator<ReadResult<QueryResult<'stops'>>> {
  const query = { type: 'stops', namespace, prefix: '', scope: null, keys, values, rowsMax: PAGE_ROWS } as const;
  for (let after: StopSortKey | null = null; ;) {
    const read: ReadResult<QueryResult<'stops'>> = await reads.scan(namespace, { ...query, after }, withRestricted(call, 'unchecked'));
    yield read;
    const last = read.data.rows.at(-1);
    if (!read.data.more || last === undefined) return;
    after = sortKeyOf(last);
  }
}

/** @param reveals whether the user for whom it compares may reveal restricted values */
export async function compareWithStops(
  services: Services,
  call: Call,
  namespace: string,
  changes: readonly Change[],
  reveals: boolean,
): Promise<ReadResult<Comparison>> {
  const byKey = new Map(changes.map((change) => [change.key, change]));
  const repeated: StopRow[] = [];
  const uncompared: StopRow[] = [];
  let result: ReadResult<Comparison> | undefined;
  for await (const read of readStops(services, call, namespace, [...byKey.keys()], true)) {
    for (const { value, ...stop } of read.data.rows) {
      const change = byKey.get(stop.key);
      if (change?.op !== stop.op) continue;
      const isCompared = value !== undefined && mayCompare(services, namespace, stop.key, reveals && stop.isVouched);
      const isEqual = value === change.value && (stop.type ?? change.type) === change.type;
      if (stop.op === 'delete' || (isCompared && isEqual)) repeated.push(stop);
      else if (!isCompared) uncompared.push(stop);
    }
    result = { ...read, data: { repeated, uncompared } };
  }
  if (result === undefined) throw new TypeError('the stops had no page');
  return result;
}

async function changesOf(
  { reads }: Services,
  call: Call,
  body: Extract<CommandBody, { type: 'write' | 'restore' }>,
): Promise<readonly Change[]> {
  if (body.type === 'write') return body.operations;
  const { namespace, key, revision } = body;
  const { data } = await reads.read(namespace, { type: 'revision', namespace, key, revision }, withRestricted(call, 'unchecked'));
  return [{ op: 'put', key, value: data?.value, type: data?.type }];
}

/** Adds to a direct write the stops that it ends, by publishing their values. */
export async function withEndedStops(services: Services, caller: Call, body: CommandBody): Promise<CommandBody> {
  if (body.type !== 'write' && body.type !== 'restore') return body;
  const { namespace } = body;
  const call = linearizable(caller);
  const { data } = await compareWithStops(services, call, namespace, await changesOf(services, call, body), canReveal(call, namespace));
  return { ...body, endsStops: data.repeated.map(nameOf) };
}
