/** Shares out the files that this process may open: a connection takes one, and so does every file of the log and the states. */
import { readFileSync } from 'node:fs';
import { CONNECTIONS_MAX } from '../http/limits.ts';

const STREAMS = { least: 10_000, most: 20_000, otherConnections: 4_000 } as const;

/** Returns how many files this process may open at the same time; Infinity where the system has no such limit, or does not report it. */
export function openFilesMax(read = () => readFileSync('/proc/self/limits', 'utf8')): number {
  try {
    return Number(/^Max open files\s+(\d+)/m.exec(read())?.[1] ?? Infinity);
  } catch {
    return Infinity;
  }
}

/** Returns how many connections the public port may have, so that enough files are left for everything else. */
export function connectionsWithin(filesMax: number): number {
  const reserved = Math.min(1_024, Math.max(128, Math.ceil(filesMax / 4)));
  return Math.min(CONNECTIONS_MAX, Math.max(16, filesMax - reserved));
}

/** Returns how many event streams a node accepts: enough to take over those of a failed node, with connections left for other requests. */
export function streamsWithin(connectionsMax: number): number {
  return Math.min(STREAMS.most, Math.max(STREAMS.least, connectionsMax - STREAMS.otherConnections));
}
