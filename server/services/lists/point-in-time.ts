import { InstantText } from '../../../lib/contract/schemas/queries.ts';
import type { Call } from '../call.ts';
import type { Services } from '../context.ts';
import { type ReadFacts, ServiceError } from '../errors.ts';
import { versionPosition } from '../routing/version-position.ts';
import { withCursorVersion } from './cursor.ts';

interface PointInTime {
  /** Group in whose log `index` counts. */
  readonly group: string;
  readonly index: number;
  /** The call, changed to wait for a replica that has reached the moment. */
  readonly call: Call;
}

export function historyExpired(namespace: string, at: string, read: ReadFacts): ServiceError {
  const detail = `the history of ${namespace} no longer reaches back to ${at}, or a value of that time was purged: ask for a later version or time`;
  return new ServiceError('history-expired', detail, {}, { read });
}

/**
 * Finds the state of a namespace that was current at a version or a time.
 *
 * @throws ServiceError `history-expired`, or `invalid-parameter` if `at` is neither a version nor a time
 */
export async function resolvePointInTime(
  services: Services,
  call: Call,
  namespace: string,
  at: string,
  parameter = 'at',
): Promise<PointInTime> {
  const time = InstantText.safeParse(at);
  if (time.success) {
    const read = await services.reads.scan(namespace, { type: 'indexAt', namespace, atMs: Date.parse(at) }, call);
    if (read.data === null) throw historyExpired(namespace, at, read);
    return { group: read.group, index: read.data, call };
  }
  const isDate = /^\d{4}-\d/.test(at);
  if (isDate || !/\d:\d/.test(at)) {
    const formatHint = 'it is a version as answers carry it, for example 5:42, or an RFC 3339 time, for example 2026-03-01T12:00:00Z';
    const detail = isDate ? (time.error.issues[0]?.message ?? formatHint) : formatHint;
    throw new ServiceError('invalid-parameter', `${parameter}: ${detail}`, { errors: [{ parameter, detail }] });
  }
  const { group, term, index } = await versionPosition(services, call, at, { parameter });
  const asOf = [{ history: null, group, term: BigInt(term), index: BigInt(index) }];
  return { group, index, call: withCursorVersion(call, { asOf }) };
}
