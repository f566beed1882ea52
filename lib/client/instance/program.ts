/** The states of an instance's program. `machine.ts` has their transitions. Pure: the time is an argument. */
import type { Failure } from '../../contract/instances.ts';
import type { Debounce } from './debounce.ts';
import type { Health } from './health.ts';

export type Program = RunningProgram | StoppingProgram | { readonly phase: 'ended'; readonly failure: Failure | null };

/** What is known about a program since its last start or reload. */
export interface RunningProgram {
  readonly phase: 'running';
  readonly trial: Trial;
  readonly sinceMs: number;
  /** After a reload, a check within the minimum uptime may still reach the old process. */
  readonly mayReachOldProcess: boolean;
  /** Whether `load-ended` is still to come. */
  readonly awaitsLoad: boolean;
  /** Set while a load has taken too long, and may still succeed. */
  readonly overdue: Failure | null;
  /** Whether the health check has ever passed. */
  readonly hasPassed: boolean;
  /** Why the latest health check failed. */
  readonly failing: Failure | null;
  /** For each recent check, whether a failure of a candidate began with it. */
  readonly flaps: readonly boolean[];
  /** The failed checks of published values that have never passed, if they count for the next ones. */
  readonly unproven: Health<Failure> | null;
  readonly settling: Debounce | null;
}

export interface StoppingProgram {
  readonly phase: 'stopping';
  /** Time at which its remaining processes are killed; null during a drain, and afterwards. */
  readonly killAtMs: number | null;
  readonly exitCode: number;
  readonly failure: Failure | null;
  /** `isDown` and `hasServed` when the stop began. */
  readonly wasDown: boolean;
  readonly hadServed: boolean;
}

/** Values are proven once they have worked at or after `endMs`, the end of the minimum uptime. */
export type Progress = { readonly status: 'loading' | 'proven' | 'accepted' } | { readonly status: 'on-trial'; readonly endMs: number };
/** A program that recovers continues `from` where it has failed. */
export type Trial = Progress | { readonly status: 'failed'; readonly failure: Failure; readonly from: Progress };

export function loadingProgram(sinceMs: number, mayReachOldProcess: boolean): RunningProgram {
  const unchecked = { overdue: null, hasPassed: false, failing: null, flaps: [], unproven: null };
  return { phase: 'running', trial: { status: 'loading' }, sinceMs, mayReachOldProcess, awaitsLoad: false, settling: null, ...unchecked };
}

export const progressOf = (trial: Trial): Progress => (trial.status === 'failed' ? trial.from : trial);
export const isLoaded = ({ trial }: RunningProgram): boolean => progressOf(trial).status !== 'loading';
export const isProven = ({ trial }: RunningProgram): boolean => ['proven', 'accepted'].includes(progressOf(trial).status);
export const isAccepted = ({ trial }: RunningProgram): boolean => progressOf(trial).status === 'accepted';

/** Changes the progress, and keeps a failure. */
const withProgress = (trial: Trial, from: Progress): Trial => (trial.status === 'failed' ? { ...trial, from } : from);

/** The program works at `nowMs`, which proves its values if the minimum uptime is over. */
export function provenAt(trial: Trial, nowMs: number): Trial {
  return trial.status === 'on-trial' && nowMs >= trial.endMs ? { status: 'proven' } : trial;
}

/** The values have to be accepted again. */
export function unaccepted(program: RunningProgram): Trial {
  return isAccepted(program) ? withProgress(program.trial, { status: 'proven' }) : program.trial;
}

/** The values have to be proven again: by the next pass, or without a health check by the program's word. */
export function reopened(program: RunningProgram, hasCheck: boolean): Trial {
  if (!hasCheck) return withProgress(program.trial, { status: 'loading' });
  return isProven(program) ? withProgress(program.trial, { status: 'on-trial', endMs: program.sinceMs }) : program.trial;
}

/** The failure that has led to a verdict, until the program recovers. */
export function verdictOf(program: Program): Failure | null {
  if (program.phase !== 'running') return program.failure;
  return program.trial.status === 'failed' ? program.trial.failure : null;
}

export const failureIn = (program: RunningProgram): Failure | null => program.overdue ?? program.failing ?? verdictOf(program);

/** Whether the program does not serve, so that a switch takes nothing down. */
export function isDown(program: Program): boolean {
  if (program.phase !== 'running') return program.phase === 'ended' || program.wasDown;
  return program.trial.status === 'failed' || program.overdue !== null || (program.failing !== null && !program.hasPassed);
}

/** Passes from the stop until the first pass of the health check, for a bounded time, and then follows the check. */
export function isLive(program: Program, nowMs: number, startupMs: number): boolean {
  return program.phase !== 'running' || (program.hasPassed ? program.failing === null : nowMs < program.sinceMs + startupMs);
}
