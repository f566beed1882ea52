/** What is known about a program since its last start or reload. Pure: the time is an argument. */
import type { Health } from './health.ts';
import type { Failure } from '../../contract/instances.ts';

export interface EvidenceOptions {
  /** Time for which the program has to run with new values before they count as working. */
  readonly minUptimeMs: number;
  /** Whether there is a health check. */
  readonly checked: boolean;
  /** Time that the program has to pass its health check for the first time. */
  readonly startupMs: number;
}

export interface Evidence {
  readonly sinceMs: number;
  readonly isAfterReload: boolean;
  /** End of the minimum uptime; null until the program has got the values. */
  readonly uptimeAtMs: number | null;
  /** Whether the values have worked at or after `uptimeAtMs`. */
  readonly isProven: boolean;
  /** Whether the health check has ever passed. */
  readonly hasPassed: boolean;
  /** Why the latest health check failed. */
  readonly failing: Failure | null;
  /** The failure that has led to a verdict, until the program recovers. */
  readonly failed: Failure | null;
  /** Set while a load has taken too long, and may still succeed. */
  readonly overdue: Failure | null;
}

export function noEvidence(nowMs: number, isAfterReload: boolean): Evidence {
  return { sinceMs: nowMs, isAfterReload, uptimeAtMs: null, isProven: false, hasPassed: false, failing: null, failed: null, overdue: null };
}

export function recordLoad(evidence: Evidence, nowMs: number, { minUptimeMs }: EvidenceOptions): Evidence {
  return { ...noEvidence(evidence.sinceMs, evidence.isAfterReload), uptimeAtMs: nowMs + minUptimeMs };
}

export function recordCheck(evidence: Evidence, { cause }: Health<Failure>, nowMs: number): Evidence {
  if (cause !== null) return { ...evidence, failing: cause };
  const isProven = nowMs >= (evidence.uptimeAtMs ?? Infinity);
  return { ...evidence, isProven, hasPassed: true, failing: null, failed: null };
}

export function failureIn({ overdue, failing, failed }: Evidence): Failure | null {
  return overdue ?? failing ?? failed;
}

/** After a reload, a check within the minimum uptime may still reach the old process. */
export function mayReachOldProcess({ isAfterReload }: Evidence, { minUptimeMs }: EvidenceOptions): boolean {
  return isAfterReload && minUptimeMs > 0;
}

/** Whether the program does not serve, so that a switch takes nothing down. */
export function isDown({ failed, overdue, failing, hasPassed }: Evidence): boolean {
  return failed !== null || overdue !== null || (failing !== null && !hasPassed);
}

/** Passes from the start until the first pass of the health check, for a bounded time, and then follows the check. */
export function isLive({ sinceMs, hasPassed, failing }: Evidence, nowMs: number, { startupMs }: EvidenceOptions): boolean {
  return hasPassed ? failing === null : nowMs < sinceMs + startupMs;
}
