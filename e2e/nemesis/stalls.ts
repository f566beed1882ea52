/** Tells a request that this process has sent too late from one that a node has timed out wrongly. */
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { HTTP_SERVER_OPTIONS } from '../../server/http/limits.ts';

const delays = monitorEventLoopDelay({ resolution: 500 });
delays.enable();

/** A process makes several runs, and runs other tests. Their stalls excuse nothing in a new run. */
export function forgetStalls(): void {
  delays.reset();
}

/** The programs of a store run synchronously. On a busy machine, they can block this process between connecting and sending. */
export function isOwnTimeout(status: number): boolean {
  return status === 408 && delays.max / 1e6 > HTTP_SERVER_OPTIONS.headersTimeout / 2;
}
