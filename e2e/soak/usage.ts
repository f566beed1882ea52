/** Measures what the nodes of a soak use, and checks that it stays level. */
import { readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** Heap and sockets of the node that has most, and the database sessions of all nodes. */
export type Usage = Readonly<Record<'heapMiB' | 'sockets' | 'sessions', number>>;

/**
 * Allowed growth over the first calm period: in the last one, and at any time. The heap holds compiled code and the newest log records.
 * During an outage there are probes and waiting clients.
 */
const GROWTH: Readonly<Record<keyof Usage, { readonly end: number; readonly peak: number }>> = {
  heapMiB: { end: 10, peak: 30 },
  sockets: { end: 4, peak: 20 },
  sessions: { end: 2, peak: 8 },
};

/** Reads something that may vanish meanwhile. */
function zeroIfMissing(read: () => number): number {
  try {
    return read();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return 0;
    throw error;
  }
}

export function socketsOf(pid: number): number {
  const dir = `/proc/${pid}/fd`;
  return readdirSync(dir).reduce((sum, fd) => sum + zeroIfMissing(() => Number(readlinkSync(join(dir, fd)).startsWith('socket:'))), 0);
}

/** Sums the reports of `heap-probe.mjs`. Older ones are from threads that were terminated. */
export function heapMiBOf(pid: number, dir: string, ageMsMax: number): number {
  const files = readdirSync(dir).filter((name) => name.startsWith(`${pid}-`) && name.endsWith('.bytes'));
  const bytesIn = (path: string): number => (Date.now() - statSync(path).mtimeMs > ageMsMax ? 0 : Number(readFileSync(path, 'utf8')));
  return Number((files.reduce((sum, name) => sum + zeroIfMissing(() => bytesIn(join(dir, name))), 0) / 2 ** 20).toFixed(1));
}

export function checkGrowth(
  first: readonly Usage[],
  last: readonly Usage[],
  all: readonly Usage[],
): readonly { readonly text: string; readonly ok: boolean }[] {
  return (['heapMiB', 'sockets', 'sessions'] as const).flatMap((name) => {
    const median = (samples: readonly Usage[]): number =>
      samples.map((each) => each[name]).toSorted((a, b) => a - b)[Math.floor(samples.length / 2)] ?? 0;
    const [start, end, peak] = [median(first), median(last), Math.max(...all.map((each) => each[name]))];
    if (name === 'sessions' && peak === 0) return [];
    const ok = start > 0 && end <= start + GROWTH[name].end && peak <= start + GROWTH[name].peak;
    return [{ text: `${name}: ${start} at the start, ${end} at the end, ${peak} at most`, ok }];
  });
}
