/** Tells the author of an ordinary write that it has stopped keys. */
import { stoppedNotice } from '../../../lib/contract/stops.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import type { WriteResult } from '../../services/call.ts';
import type { OrdinaryStops } from '../../state/entries/types.ts';

const KEYS_NAMED_MAX = 5;

/** Adds that to the other warnings of the write. @param keys null for all of the namespace */
export function withStopWarning(
  { warnings = [] }: WriteResult<unknown>,
  namespace: string,
  keys: readonly string[] | null,
  { fromApply }: OrdinaryStops,
): WriteResult<unknown>['warnings'] {
  return [...warnings, stoppedNotice(namespace, keys === null ? 'all its keys' : joinTruncated(keys, KEYS_NAMED_MAX), fromApply)];
}
