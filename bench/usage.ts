/** CPU time and memory of processes, from Linux's `/proc`. NaN on other systems. */
import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';

const TICK_MS = 10;
/** Longer than the pause of the search index between two portions under load. */
export const IDLE_WINDOW_MS = 600;
/** Share of one core below which processes count as idle. */
const IDLE_SHARE = 0.15;
const IDLE_WINDOWS_MAX = 200;

function procFile(pid: number, name: string): string {
  return process.platform === 'linux' ? readFileSync(`/proc/${pid}/${name}`, 'utf8') : '';
}

/** User and system time of all threads of the processes. */
export function cpuMsOf(...pids: readonly number[]): number {
  return pids.reduce((sum, pid) => {
    const stat = procFile(pid, 'stat');
    // Fields are counted after the name of the process, because the name may contain spaces.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return sum + (Number(fields[11]) + Number(fields[12])) * TICK_MS;
  }, 0);
}

/** @param field `VmHWM` for the peak since the process started; `RssAnon` for private memory, without the program's files */
export function memoryMbOf(pid: number, field: 'VmRSS' | 'VmHWM' | 'RssAnon' = 'VmRSS'): number {
  return Number(new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm').exec(procFile(pid, 'status'))?.[1]) / 1_024;
}

/** Waits until the processes have finished their background work. @param windows number of idle windows in a row */
export async function untilIdle(pids: readonly number[], windows: number): Promise<void> {
  for (let idle = 0, all = 0; idle < windows && all < IDLE_WINDOWS_MAX; all += 1) {
    const beforeMs = cpuMsOf(...pids);
    await pause(IDLE_WINDOW_MS);
    idle = cpuMsOf(...pids) - beforeMs > IDLE_SHARE * IDLE_WINDOW_MS ? 0 : idle + 1;
  }
}
