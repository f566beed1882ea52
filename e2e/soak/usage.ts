/** Measures what the processes of a soak use, and checks that it stays level. */
import { readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { STORE_PASSWORD } from '../../server/external-log/testing/credentials.ts';
import { openStore } from '../../server/main/open-store.ts';

/**
 * Allowed growth over the first calm period: in the last one, and at any time. Memory and disk are those of the process that has most.
 * Sockets and database sessions are summed over the nodes.
 */
const GROWTH = {
  heapMiB: { end: 20, peak: 100 },
  residentMiB: { end: 200, peak: 300 },
  diskMiB: { end: 64, peak: 300 },
  sockets: { end: 300, peak: 3000 },
  sessions: { end: 2, peak: 8 },
  agentHeapMiB: { end: 5, peak: 10 },
  instancesHeapMiB: { end: 10, peak: 30 },
  readersHeapMiB: { end: 60, peak: 150 },
} as const;

/** A snapshot follows every 64 MiB. Two are kept, besides one that briefly awaits its comparison. */
const STORE_MAX = { logMiB: 140, snapshots: 3 } as const;

export type Usage = Readonly<Record<keyof typeof GROWTH, number>>;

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

/** Anonymous memory, which includes that of SQLite and OpenSSL, but no mapped files. */
export function residentMiBOf(pid: number): number {
  return Math.round(Number(/RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024);
}

export function diskMiBOf(dir: string): number {
  const bytesOf = (path: string): number =>
    zeroIfMissing(() => {
      const stats = statSync(path);
      return stats.isDirectory() ? readdirSync(path).reduce((sum, name) => sum + bytesOf(join(path, name)), 0) : stats.blocks * 512;
    });
  return Math.round(bytesOf(dir) / 2 ** 20);
}

/** Sums the reports of `heap-probe.mjs`. Older ones are from threads that were terminated. */
export function heapMiBOf(pid: number, dir: string, ageMsMax: number): number {
  const files = readdirSync(dir).filter((name) => name.startsWith(`${pid}-`) && name.endsWith('.bytes'));
  const bytesIn = (path: string): number => (Date.now() - statSync(path).mtimeMs > ageMsMax ? 0 : Number(readFileSync(path, 'utf8')));
  return Number((files.reduce((sum, name) => sum + zeroIfMissing(() => bytesIn(join(dir, name))), 0) / 2 ** 20).toFixed(1));
}

/** Checks that an external log has been trimmed. */
export async function checkStore(url: string): Promise<{ readonly text: string; readonly ok: boolean }> {
  const store = await openStore({ log: url.split(','), logPassword: STORE_PASSWORD, clusterName: 'confman' });
  try {
    if ((await store.identity()) === null) return { text: 'the store has no log', ok: false };
    const [logMiB, { length: snapshots }] = [Math.round((await store.bytesAfter(0)) / 2 ** 20), await store.snapshots()];
    const ok = logMiB <= STORE_MAX.logMiB && snapshots <= STORE_MAX.snapshots;
    return { text: `the store keeps ${logMiB} MiB of log and ${snapshots} snapshots`, ok };
  } finally {
    await store.close();
  }
}

export function checkGrowth(
  first: readonly Usage[],
  last: readonly Usage[],
  all: readonly Usage[],
): readonly { readonly text: string; readonly ok: boolean }[] {
  return (Object.keys(GROWTH) as (keyof Usage)[]).flatMap((name) => {
    const median = (samples: readonly Usage[]): number =>
      samples.map((each) => each[name]).toSorted((a, b) => a - b)[Math.floor(samples.length / 2)] ?? 0;
    const [start, end, peak] = [median(first), median(last), Math.max(...all.map((each) => each[name]))];
    if (name === 'sessions' && peak === 0) return [];
    const ok = start > 0 && end > 0 && end <= start + GROWTH[name].end && peak <= start + GROWTH[name].peak;
    return [{ text: `${name}: ${start} at the start, ${end} at the end, ${peak} at most`, ok }];
  });
}
