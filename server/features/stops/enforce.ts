/** Checks the writes of pipelines against the stops. The state machine repeats the check when it writes. */
import type { Stop } from '../../../lib/contract/schemas/stops.ts';
import { binds, stopText } from '../../../lib/contract/stops.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { describeStops, stopsOfKeys } from './read.ts';

type Changes = readonly { readonly op: string; readonly key: string }[];

export const changedKeys = (changes: Changes): readonly string[] =>
  changes.flatMap(({ op, key }) => (op === 'put' || op === 'delete' ? key : []));

/** The numbers of the emergencies whose stops do not bind their author. */
export function ownEmergenciesOf(stops: readonly Stop[]): readonly number[] {
  return [...new Set(stops.flatMap(({ own, request = [] }) => (own === true ? request : [])))];
}

/** @throws ServiceError `value-stopped` */
export function requireUnbound(stops: readonly Stop[], hasRollout: boolean): void {
  const stop = stops.find((one) => binds(one, hasRollout));
  if (stop !== undefined) throw new ServiceError('value-stopped', stopText([stop.key], stop));
}

/** The stops that a direct write with `unlessStopped` meets. */
export async function stopsOfWrite(services: Services, call: Call, namespace: string, operations: Changes): Promise<readonly Stop[]> {
  const { data } = await stopsOfKeys(services, linearizable(call), namespace, changedKeys(operations));
  return describeStops(services, data, (accounts) => accounts.asAuthor(call.principal));
}
