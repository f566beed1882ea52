/** Checks the `healthUrl` of a plan. */
import type { Services } from '../../services/context.ts';
import { send } from '../../services/outbound/send.ts';
import type { Observation } from './observation.ts';

const INTERVAL_MS = 10_000;
const TIMEOUT_MS = 5_000;

/** @returns why the check failed; null if it passed */
export async function checkHealth({ settings }: Services, url: string, signal: AbortSignal): Promise<string | null> {
  const { webhookAllow: allow, webhookProxy: usesProxy } = settings;
  const result = await send({ url, method: 'GET', timeoutMs: TIMEOUT_MS, signal, allow, usesProxy, listedOnly: true });
  if ('error' in result) return result.error;
  return result.status >= 200 && result.status < 300 ? null : `status ${result.status}`;
}

export type HealthState = Pick<Observation, 'healthFailures' | 'healthError'>;

/** Returns a function that starts a check if one is due, and returns the results so far. */
export function healthMonitor(services: Services, url: string | undefined, signal: AbortSignal): () => HealthState {
  let dueMs = -Infinity;
  let state: HealthState = { healthFailures: null };
  return () => {
    if (url === undefined || services.sources.monotonicMs() < dueMs) return state;
    dueMs = services.sources.monotonicMs() + INTERVAL_MS;
    void checkHealth(services, url, signal).then(
      (error) => (state = error === null ? { healthFailures: 0 } : { healthFailures: (state.healthFailures ?? 0) + 1, healthError: error }),
    );
    return state;
  };
}
