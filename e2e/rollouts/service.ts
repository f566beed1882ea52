/** A kubelet's readiness probe, and a Service that follows it with a delay. */
import { setTimeout as delay } from 'node:timers/promises';
import { get, type Pod } from './pod.ts';

/** Time until a change of readiness has reached the Service. */
export const PROPAGATION_MS = 1500;
const PAUSE_MS = 50;

/** A time in which a pod was certainly not in the Service. */
interface Outage {
  readonly fromMs: number;
  toMs: number;
}

export interface Traffic {
  served: number;
  lost: number;
  readonly absences: Outage[];
}

/**
 * Sends requests to the pods that are in the Service. Only what is certain counts, so a slow machine sees less, and nothing wrong.
 *
 * @returns a function that stops the requests
 */
export function sendToReady(pods: readonly Pod[], onEnd: (stop: () => void) => void): () => Promise<Traffic> {
  const traffic: Traffic = { served: 0, lost: 0, absences: [] };
  const stopped = new AbortController();
  const loops = pods.map(async (pod) => {
    let routedUntilMs = 0;
    for (let absence: Outage | null = null; !stopped.signal.aborted; await delay(PAUSE_MS)) {
      const sentMs = performance.now();
      if ((await get(`${pod.spec.livenessUrl}ready`)) !== null) [routedUntilMs, absence] = [sentMs + PROPAGATION_MS, null];
      else if (absence === null) traffic.absences.push((absence = { fromMs: performance.now(), toMs: 0 }));
      else absence.toMs = sentMs + PROPAGATION_MS;
      if (performance.now() >= routedUntilMs) continue;
      if ((await get(pod.spec.url)) !== null) traffic.served++;
      else if (performance.now() < routedUntilMs) traffic.lost++;
    }
  });
  onEnd(() => stopped.abort());
  return async () => {
    stopped.abort();
    await Promise.all(loops);
    return traffic;
  };
}

export function mostAtOnce(outages: readonly Outage[]): number {
  return Math.max(0, ...outages.map(({ fromMs: atMs }) => outages.filter(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs).length));
}
