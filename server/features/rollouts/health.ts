/** Checks the `healthUrl` of a plan. */
import type { RolloutHead } from '../../state/types.ts';
import type { Services } from '../../services/context.ts';
import { send } from '../../services/outbound/send.ts';

const INTERVAL_MS = 10_000;
const TIMEOUT_MS = 5_000;

/** @returns why the check failed; null if it passed */
export async function checkHealth({ settings }: Services, url: string, signal: AbortSignal): Promise<string | null> {
  const result = await send({ url, method: 'GET', timeoutMs: TIMEOUT_MS, signal, allow: settings.webhookAllow, listedOnly: true });
  if ('error' in result) return result.error;
  return result.status >= 200 && result.status < 300 ? null : `status ${result.status}`;
}

export class HealthMonitor {
  readonly id: string;
  readonly #services: Services;
  readonly #url: string | undefined;
  readonly #signal: AbortSignal;
  #dueMs = -Infinity;
  #failures: number | null = null;

  constructor(services: Services, { id, plan }: RolloutHead, signal: AbortSignal) {
    this.id = id;
    this.#services = services;
    this.#url = plan.healthUrl;
    this.#signal = signal;
  }

  /** Starts a check if one is due. @returns the number of consecutive failures; null before the first result */
  poll(): number | null {
    const nowMs = this.#services.sources.monotonicMs();
    if (this.#url !== undefined && nowMs >= this.#dueMs) {
      this.#dueMs = nowMs + INTERVAL_MS;
      void this.#check(this.#url);
    }
    return this.#failures;
  }

  async #check(url: string): Promise<void> {
    const error = await checkHealth(this.#services, url, this.#signal);
    this.#failures = error === null ? 0 : (this.#failures ?? 0) + 1;
  }
}
