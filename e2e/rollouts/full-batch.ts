/** A change of as many keys as a batch can have, and a program that shows which of its values it has got. */
import { BATCH_OPERATIONS_MAX as FULL } from '../../lib/contract/batch-limits.ts';

export const KEYS = Array.from({ length: FULL }, (_, at) => `K${at}`);
/** Prints how often each value occurs, as in `128 new 872 old`, and crashes if the last key is `bad`. */
const TALLY = `echo $(env | sed -n 's/^K[0-9]*=//p' | sort | uniq -c); [ "$K${FULL - 1}" != bad ] && exec cat`;
/** Arguments with which `run` starts that program. */
export const RUN = ['--min-uptime', '1s', '--', 'sh', '-c', TALLY];

export const puts = (value: string, keys = KEYS) => ({ operations: keys.map((key) => ({ op: 'put' as const, key, value })) });
