/** Checks the `healthUrl` of a plan. */
import type { Services } from '../../services/context.ts';
import { send } from '../../services/outbound/send.ts';

const INTERVAL_MS = 10_000;
const TIMEOUT_MS = 5_000;

/** @returns why the check failed; null if it passed */
export async function checkHealth({ settings }: Services, url: string, signal: AbortSignal): Promise<string | null> {
  const { webhookAllow: allow, webhookProxy: usesProxy } = settings;
  const result = await send({ url, method: 'GET', timeoutMs: TIMEOUT_MS, signal, allow, usesProxy, listedOnly: true });
  if ('error' in result) return result.error;
  return result.status >= 200 && result.status < 300 ? null : `status ${result.status}`;
}

/** Returns a function that starts a check if one is due, and returns the number of consecutive failures; null before the first result. */
export function healthMonitor(services: Services, url: string | undefined, signal: AbortSignal): () => number | null {
  let dueMs = -Infinity;
  let failures: number | null = null;
  return () => {
    if (url === undefined || services.sources.monotonicMs() < dueMs) return failures;
    dueMs = services.sources.monotonicMs() + INTERVAL_MS;
    void checkHealth(services, url, signal).then((error) => (failures = error === null ? 0 : (failures ?? 0) + 1));
    return failures;
  };
}
