/** One process of a service, as the cluster experiences it: what it does with a candidate, and what it reports. */
import type { Failure } from '../../../lib/contract/instances.ts';
import { type FinalStatus, HEALTH_FAILURES_MAX, type LiveStatus, REPORT_MS } from '../../../lib/contract/rollouts.ts';
import type { Connected } from '../../features/rollouts/observation.ts';

export interface ServiceProfile {
  readonly name: string;
  readonly size: number;
  /** When its instances connect first. */
  readonly fromMs: number;
  /** A client that declares nothing, and reports a failing check only by skipping its reports. */
  readonly isReleased: boolean;
  readonly effect: 'none' | 'works' | 'exits' | 'fails-check';
  readonly startMs: number;
  /** Time from the selection to the failure. It may be shorter than the start. */
  readonly failsAfterMs: number;
  /** How a liveness probe ends a process whose check fails, and how long after the failure. */
  readonly probe: { readonly signal: 'SIGTERM' | 'SIGKILL'; readonly afterMs: number } | null;
}

export interface Said {
  readonly status: LiveStatus | FinalStatus;
  readonly failure?: Failure | undefined;
}

const CHECK: Failure = { source: 'http-probe', status: 500 };

export class Program {
  readonly profile: ServiceProfile;
  readonly identity: Connected;
  /** When it got the candidate. */
  sinceMs: number | null = null;
  hasAccepted = false;
  /** Until then it has no connection. */
  awayMs = 0;
  isAlive = true;
  /** Whether it has shut down before the candidate did any harm. */
  leftHealthy = false;
  #isDone = false;
  #failures = 0;

  constructor(profile: ServiceProfile, name: string, instance: string) {
    const { name: service, isReleased } = profile;
    this.profile = profile;
    this.identity = { instance, name, caller: service, callerId: service, service, checked: isReleased ? undefined : true };
  }

  get isSwitching(): boolean {
    return this.sinceMs !== null && this.isAlive && !this.#isDone && !this.hasAccepted;
  }

  #isBroken(nowMs: number): boolean {
    const { effect, failsAfterMs } = this.profile;
    return (effect === 'exits' || effect === 'fails-check') && nowMs - (this.sinceMs ?? Infinity) >= failsAfterMs;
  }

  /** An orderly shutdown. A current client checks its health once more. */
  terminate(nowMs: number): Said | null {
    const isBroken = this.#isBroken(nowMs);
    this.isAlive = false;
    if (this.sinceMs === null || this.#isDone) return null;
    // Nothing tells the cluster why a released client has left.
    this.leftHealthy = !isBroken && !this.profile.isReleased;
    return isBroken && !this.profile.isReleased ? { status: 'rejected', failure: CHECK } : { status: 'left' };
  }

  /** Called once a second. */
  tick(nowMs: number): Said | null {
    if (this.sinceMs === null || this.#isDone) return null;
    const said = this.#act(nowMs, nowMs - this.sinceMs);
    this.#isDone = said?.status === 'rejected' || said?.status === 'unaffected';
    return said;
  }

  #act(nowMs: number, ageMs: number): Said | null {
    const { effect, startMs, failsAfterMs, probe, isReleased } = this.profile;
    const isBroken = this.#isBroken(nowMs);
    if (effect === 'none') return { status: 'unaffected' };
    if (isBroken && effect === 'exits') return { status: 'rejected' };
    if (isBroken && probe !== null && ageMs >= failsAfterMs + probe.afterMs) {
      if (probe.signal === 'SIGTERM') return this.terminate(nowMs);
      this.isAlive = false;
      return null;
    }
    if (ageMs % REPORT_MS !== 0) return null;
    if (ageMs < startMs) return { status: 'applying' };
    if (!isBroken) {
      this.hasAccepted = true;
      return { status: 'accepted' };
    }
    if (this.hasAccepted && ++this.#failures >= HEALTH_FAILURES_MAX) return { status: 'rejected' };
    if (!isReleased) return { status: 'applying', failure: CHECK };
    return this.hasAccepted ? null : { status: 'applying' };
  }
}
