import type { GroupLog } from '../../log/types.ts';
import { decodeConfChange } from '../../raft/confchange-codec.ts';
import { readStamp } from '../../state/codec.ts';
import type { Stamp } from '../../state/types.ts';
import { decodeConfContext } from './conf-context.ts';

/** Maximum bytes that are read at a time. */
const TAIL_BYTES_MAX = 4 * 1024 * 1024;

/** Stamps of all entries after `index`. A new leader stamps above them. */
export function* stampsAfter(log: GroupLog, index: number): Iterable<Stamp> {
  for (let next = index + 1; next <= log.lastIndex();) {
    const entries = log.entries(next, log.lastIndex() + 1, TAIL_BYTES_MAX);
    if (typeof entries === 'string' || entries.length === 0) return;
    for (const entry of entries) {
      const isChange = entry.type === 'conf-change';
      if (!isChange && entry.data.byteLength === 0) continue;
      const stamp = isChange ? decodeConfContext(decodeConfChange(entry.data).context).stamp : readStamp(entry.data);
      if (stamp !== null) yield stamp;
    }
    next += entries.length;
  }
}
