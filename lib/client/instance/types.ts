/** State, events and effects of the machine in `machine.ts`. */
import type { Health } from './health.ts';
import type { Failure } from '../../contract/instances.ts';
import type { DebounceOptions } from './debounce.ts';
import type { Program, RunningProgram } from './program.ts';

export interface InstanceOptions extends DebounceOptions {
  /** Time for which the program has to run with new values before they count as working. */
  readonly minUptimeMs: number;
  /** Whether there is a health check. */
  readonly checked: boolean;
  /** Time that the program has to pass its health check for the first time. */
  readonly startupMs: number;
  /** Whether the program can be started and stopped. */
  readonly starts: boolean;
  /** Whether the program can be notified that its files have changed. */
  readonly reloads: boolean;
  /** Time that the old program has to end after its stop signal. */
  readonly graceMs: number;
  /** Whether `startupMs` rejects a candidate. Otherwise only the timeout of its rollout limits a slow start. */
  readonly limitsCandidates: boolean;
  /** Whether the program returns to the last known good values when published ones fail. */
  readonly fallback: boolean;
  /** Whether the program is switched without permits. */
  readonly unpaced?: boolean;
  /** Whether a load lasts until `load-ended`, and later values wait for that. Otherwise they supersede it. */
  readonly awaitsLoads?: boolean;
  /** Whether the results of checks outlast a write: all of those of a candidate, and the failures of published values that never passed. */
  readonly keepsChecks?: boolean;
  /** Whether a fallback lasts even if the last known good values fail too. Otherwise the published ones are retried after that. */
  readonly keepsFallback?: boolean;
  /** Whether a failed check before a shutdown counts even if the values are no longer on trial. */
  readonly blamesAfterTrial?: boolean;
  /** Time after an acceptance in which a failed check takes it back. `minUptimeMs` delays the acceptance instead. */
  readonly probationMs?: number;
}

export type Context = InstanceOptions & { readonly nowMs: number };

/** Values in the form in which a program gets them. Equal texts mean equal values. */
export interface Values {
  readonly environment: string;
  /** Empty only in a placeholder (`isPlaceholder`). */
  readonly files: string;
  /** Set if these values contain the candidates of rollouts. */
  readonly candidate?: Candidate<this> | undefined;
  /** Why these values take the place of newer published ones, which cannot be given to a program. */
  readonly replaces?: Failure | undefined;
  /** Set if these are the values of a reload, with the environment of an earlier start. */
  readonly mix?: Mix<this> | undefined;
  /** Compares the values themselves, if different texts can stand for equal ones. */
  equals?(other: this): boolean;
}

type Mix<V> = Readonly<Record<'started' | 'reloaded', V>>;

interface Candidate<V> {
  readonly ids: readonly string[];
  readonly published: V;
  /** Whether one of its values reaches the program only as a variable. */
  readonly needsStart: boolean;
}

export interface Outage {
  readonly status: 'unready' | 'failing';
  readonly failure?: Failure | undefined;
}

/** The state of the program, and what outlasts its starts and reloads. */
export interface Instance<V extends Values = Values, P extends Program = Program> {
  readonly program: P;
  /** Values that the program has now. */
  readonly current: V;
  /** The values whose environment the program has; null unless this process has started it. */
  readonly started: V | null;
  /** Whether that environment must not outlast the candidate or the failed values that it came from. */
  readonly isEnvironmentOnTrial: boolean;
  /** The newest values from the cluster. */
  readonly offered: V;
  /** The last published values that have worked. */
  readonly lastKnownGood: V | null;
  /** The values that were accepted last. If they fail before `endMs`, `previous` is last known good again. */
  readonly probation: { readonly values: V; readonly previous: V; readonly endMs: number } | null;
  /** Published values that have failed, and for which `lastKnownGood` stands in. They are in doubt if that has failed too. */
  readonly knownBad: { readonly values: Values; readonly failure: Failure; readonly isInDoubt: boolean } | null;
  /**
   * What the program ran before a candidate, if it has thereby skipped published values. Those may not work, so a rejection returns it
   * here, and it then asks for their permit.
   */
  readonly origin: { readonly ran: V; readonly isReturning: boolean } | null;
  /** Why the program does not serve. Only evidence changes this, so `failing` lasts through a switch until the new values work. */
  readonly outage: Outage | null;
  /** Since when `outage` has named a failure. */
  readonly downSinceMs: number | null;
  /** Whether any values have worked in this process. */
  readonly hasWorked: boolean;
  /** The restart permit, and the values that it is for. */
  readonly permit: {
    readonly values: V;
    /** `extending`: it has used its permit for the current values, may be serving with them, and asks whether it may switch again. */
    readonly state: 'asked' | 'granted' | 'used' | 'extending';
    /** Whether it has been used for a second switch. */
    readonly isReused?: boolean | undefined;
    /** Until then, a write does not replace the request. */
    readonly keptUntilMs?: number | undefined;
  } | null;
  /** Whether somebody has told the program to end. It is not restarted then. */
  readonly leaving: boolean;
}

export type Running<V extends Values = Values> = Instance<V, RunningProgram>;

export type InstanceEvent<V extends Values> =
  | { readonly type: 'begin' }
  /** New values have arrived. `random` is uniform in [0, 1). `urgent` ones are not splayed. */
  | { readonly type: 'offered'; readonly values: V; readonly random: number; readonly urgent?: boolean }
  | { readonly type: 'time' }
  /** The permit of the latest `ask` was granted. */
  | { readonly type: 'permitted' }
  /** The program has got the values of the latest `start` or `reload`. */
  | { readonly type: 'loaded' }
  /**
   * The program has not got its values, because a file could not be written or the reload has failed. A retry may still lead to `loaded` or
   * `outdated`.
   */
  | { readonly type: 'not-loaded'; readonly failure: Failure }
  /** The program has never read its values, and does not take those of its candidate either. It may not have been started. */
  | { readonly type: 'absent'; readonly failure: Failure }
  /** The program has to get its files again, at once. */
  | { readonly type: 'outdated' }
  /** An earlier load has finished late, so the program has to get its current values again. */
  | { readonly type: 'overwritten' }
  /** An awaited load has finished, or is `overdue` and no longer awaited. Other events say whether it has worked. */
  | { readonly type: 'load-ended'; readonly overdue: Failure | null }
  /** A program that `isJoining` passes, but its load balancer may not have noticed yet. It still counts as down, and proves nothing. */
  | { readonly type: 'checked'; readonly health: Health<Failure>; readonly isJoining?: boolean }
  /** After `stop`, the program gets its signal only when a drain is over. The grace period begins then. */
  | { readonly type: 'draining'; readonly isOver: boolean }
  /** The program has checked itself. That is no verdict on its values. */
  | { readonly type: 'reported'; readonly failure: Failure | null }
  /** A program without a health check says that its current values work, or that earlier published ones did. */
  | { readonly type: 'worked'; readonly values: V; readonly isCurrent: boolean }
  /** The program says that its candidate does not work. */
  | { readonly type: 'declined'; readonly failure: Failure }
  /** `failure` is set if the program says that it ends because it has failed. */
  | { readonly type: 'shutdown'; readonly failure?: Failure | undefined }
  /** The program has left rollouts, and goes on following published values. */
  | { readonly type: 'stays' }
  | { readonly type: 'last-check'; readonly failure: Failure | null }
  /** The program itself has ended. Processes that it has started may still run. */
  | { readonly type: 'ended'; readonly status: number; readonly failure: Failure }
  /** No process of the program runs any more. This comes only after `stop` or `await-exit`, and after `ended`. */
  | { readonly type: 'all-exited' };

export type InstanceEffect<V extends Values> = PermitEffect<V> | ProgramEffect<V>;

/** What `runner.ts` carries out for every driver. */
export type PermitEffect<V extends Values> =
  /** Ask for a restart permit, in place of an earlier request. A `failing` program goes ahead without it. */
  | { readonly type: 'ask'; readonly from: V; readonly to: V; readonly failing: boolean }
  /** Return the permit, because the program works with its new values. */
  | { readonly type: 'release' }
  /** Stop asking for the permit, or return it unused. */
  | { readonly type: 'cancel' }
  /** Tell the cluster that the program does not serve, or with null that it does again. */
  | { readonly type: 'availability'; readonly values: V; readonly outage: Outage | null }
  /** The values of the first start have worked. No permit has told the cluster so. */
  | { readonly type: 'proven'; readonly values: V };

export type ProgramEffect<V extends Values> =
  /** Give up a candidate at a shutdown without a verdict, because the failure may have another cause. */
  | { readonly type: 'abandon'; readonly values: V; readonly failure: Failure | undefined }
  /** Write the files, and then start or reload the program. `isNew` values are published, and differ from the last known good ones. */
  | {
      readonly type: 'start' | 'reload';
      readonly values: V;
      readonly isNew: boolean;
      readonly fallback: Failure | null;
      readonly keepsChecks: boolean;
    }
  /** Run the health check until the next `stop`, `leave`, or `reload` without `keepsChecks`. Its results add to `resumes`. */
  | { readonly type: 'check'; readonly resumes: Health<Failure> | null }
  /** Run the health check once, and report `last-check`. */
  | { readonly type: 'last-check' }
  /** Take no further part in rollouts, and pass the shutdown on to the program. */
  | { readonly type: 'leave'; readonly failure: Failure | null }
  /** Send the stop signal to all processes of the program, and report `all-exited` once none of them runs. */
  | { readonly type: 'stop' }
  /** Report `all-exited` once no process of the program runs. */
  | { readonly type: 'await-exit' }
  /** The program works with these values. With `fallback`, they stand in for published ones that have failed for that reason. */
  | { readonly type: 'accept'; readonly values: V; readonly fallback: Failure | null }
  /** An acceptance is taken back, so these values are last known good again. */
  | { readonly type: 'revoke'; readonly values: V }
  /** The program has failed with a candidate. */
  | { readonly type: 'reject'; readonly values: V; readonly failure: Failure }
  /** The program has failed with published values. This ends its permit. */
  | { readonly type: 'failed'; readonly values: V; readonly failure: Failure; readonly isNew: boolean; readonly fallsBack: boolean }
  | { readonly type: 'kill' }
  | { readonly type: 'exit'; readonly status: number };

export type Step<V extends Values, P extends Program = Program> = readonly [Instance<V, P>, readonly InstanceEffect<V>[]];
export type RunningStep<V extends Values> = Step<V, RunningProgram>;
