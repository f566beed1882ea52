/** The published states that a program has rejected since the last one that it took. Pure. */
import type { Failure } from '../../contract/instances.ts';
import type { Rejection } from '../../contract/schemas/readers.ts';
import { includesVersion } from './freshness.ts';

/** The trial of an older state can end after a newer one was rejected, and says nothing about that. */
function isOlder(token: string, { last }: Rejection): boolean {
  return token !== last && includesVersion(last, token);
}

export function afterFailure(before: Rejection | undefined, token: string | null, failure: Failure): Rejection {
  const last = token ?? '0:0';
  return before !== undefined && isOlder(last, before) ? before : { first: before?.first ?? last, last, failure };
}

export function afterAcceptance(before: Rejection | undefined, token: string | null): Rejection | undefined {
  return before !== undefined && isOlder(token ?? '0:0', before) ? before : undefined;
}
