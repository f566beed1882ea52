import { setTimeout as pause } from 'node:timers/promises';

/** Makes calls at a fixed rate, however long each takes. Stops at the first that fails. */
export async function atRate(perSecond: number, seconds: number, call: () => Promise<unknown>): Promise<void> {
  const startMs = performance.now();
  const [calls, errors]: [Promise<unknown>[], unknown[]] = [[], []];
  while (calls.length < perSecond * seconds) {
    const earlyMs = startMs + (calls.length * 1000) / perSecond - performance.now();
    if (earlyMs > 0) await pause(earlyMs);
    if (errors.length > 0) throw errors[0];
    calls.push(call().catch((error: unknown) => errors.push(error)));
  }
  await Promise.all(calls);
  if (errors.length > 0) throw errors[0];
}
