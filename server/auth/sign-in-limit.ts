/** Limits failed sign-ins per address and in total, over a sliding window. */
import type { MonotonicMs } from '../clock/clock.ts';

const WINDOW_MS = 60_000;
const FAILURES_PER_ADDRESS_MAX = 10;
const FAILURES_MAX = 200;
const ADDRESSES_MAX = 10_000;

/** Source that an address counts for. For IPv6 this is the /64 network, because one caller can use any address in it. */
export function sourceOf(rawAddress: string): string {
  // Some proxies add the client's port in X-Forwarded-For.
  const address = rawAddress.replace(/^(?:\[(.+)\](?::\d+)?|([\d.]+):\d+)$/, '$1$2');
  const mapped = /^::ffff:(\d+\.\d+\.\d+\.\d+)$/i.exec(address)?.[1];
  if (mapped !== undefined || !address.includes(':')) return mapped ?? address;
  const [head = '', tail] = (address.split('%')[0] ?? '').split('::');
  const left = head === '' ? [] : head.split(':');
  const right = tail === undefined || tail === '' ? [] : tail.split(':');
  const groups =
    tail === undefined ? left : [...left, ...Array.from({ length: Math.max(0, 8 - left.length - right.length) }, () => '0'), ...right];
  return `${groups
    .slice(0, 4)
    .map((group) => Number.parseInt(group, 16).toString(16))
    .join(':')}::/64`;
}

export class SignInLimit {
  readonly #byAddress = new Map<string, number[]>();
  readonly #allFailures: number[] = [];

  /** Milliseconds until this address may try again; 0 if it may now. */
  waitMs(address: string, nowMs: MonotonicMs): number {
    const failures = timesInWindow(this.#byAddress.get(sourceOf(address)) ?? [], nowMs);
    return Math.max(
      msUntilAllowed(failures, FAILURES_PER_ADDRESS_MAX, nowMs),
      msUntilAllowed(timesInWindow(this.#allFailures, nowMs), FAILURES_MAX, nowMs),
    );
  }

  /** Counts a failed attempt. */
  recordFailure(address: string, nowMs: MonotonicMs): void {
    const source = sourceOf(address);
    const failures = timesInWindow(this.#byAddress.get(source) ?? [], nowMs);
    failures.push(nowMs);
    // Moves the source to the end of the map, so that the first one is always the one that failed longest ago.
    this.#byAddress.delete(source);
    this.#byAddress.set(source, failures);
    const [oldest] = this.#byAddress.keys();
    if (this.#byAddress.size > ADDRESSES_MAX && oldest !== undefined) this.#byAddress.delete(oldest);
    this.#allFailures.push(nowMs);
    if (this.#allFailures.length > FAILURES_MAX) this.#allFailures.shift();
  }

  /** Takes back one attempt that was counted at `atMs`, before its outcome was known. Other failures still count. */
  refund(address: string, atMs: MonotonicMs): void {
    for (const times of [this.#byAddress.get(sourceOf(address)) ?? [], this.#allFailures])
      if (times.includes(atMs)) times.splice(times.indexOf(atMs), 1);
  }

  /** Forgets an address that signed in. */
  recordSuccess(address: string): void {
    this.#byAddress.delete(sourceOf(address));
  }
}

function timesInWindow(times: readonly number[], nowMs: MonotonicMs): number[] {
  return times.filter((time) => nowMs - time < WINDOW_MS);
}

function msUntilAllowed(times: readonly number[], max: number, nowMs: MonotonicMs): number {
  const blocking = times.at(-max);
  return blocking === undefined ? 0 : Math.max(0, Math.ceil(WINDOW_MS - (nowMs - blocking)));
}
