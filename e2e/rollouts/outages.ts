/** Measures how many servers are down at once. */
import { setTimeout as delay } from 'node:timers/promises';
import { get, type Pod } from './pod.ts';

const REQUEST_PAUSE_MS = 50;

/** A time in which a server certainly did not serve: from the end of its first failed request to the start of its last one. */
export interface Outage {
  readonly pod: Pod;
  readonly fromMs: number;
  toMs: number;
}

/** Sends requests to each server. @returns a function that stops them */
export function sendRequests(pods: readonly Pod[], onEnd: (stop: () => void) => void): () => Promise<readonly Outage[]> {
  const outages: Outage[] = [];
  const stopped = new AbortController();
  const loops = pods.map(async (pod) => {
    for (let outage: Outage | null = null; !stopped.signal.aborted; await delay(REQUEST_PAUSE_MS)) {
      const sentMs = performance.now();
      if ((await get(pod.spec.url)) !== null) outage = null;
      else if (outage === null) outages.push((outage = { pod, fromMs: performance.now(), toMs: 0 }));
      else outage.toMs = sentMs;
    }
  });
  onEnd(() => stopped.abort());
  return async () => {
    stopped.abort();
    await Promise.all(loops);
    return outages;
  };
}

export function mostAtOnce(outages: readonly Pick<Outage, 'fromMs' | 'toMs'>[]): number {
  return Math.max(0, ...outages.map(({ fromMs: atMs }) => outages.filter(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs).length));
}
