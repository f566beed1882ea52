/** The true state of a simulated program, of which Confman knows only what its checks show. */
import { REPORT_MS } from '../../../lib/contract/rollouts.ts';
import { type Harm, type Service, describe } from './scenario.ts';
import { kernel } from './system/kernel.ts';
import type { CheckResult } from './system/modules.ts';

export type Values = Readonly<Record<string, string>>;

/** A slot in a Deployment. It keeps its name, disk and illness when its processes restart. */
export interface Pod {
  readonly service: Service;
  readonly number: number;
  readonly name: string;
  readonly disk: Map<string, string>;
  /** The values of each start and reload of its program. */
  readonly taken: Values[];
  /** How many of its processes have ended. */
  exits: number;
  /** While it is ill, its program runs and returns errors. */
  isIll: boolean;
  /** Whether its illness makes its program exit instead, at the end of each start. */
  isCrashing?: boolean;
  /** When something last went wrong that Confman cannot tell from a bad value: an illness began, a value did harm, or it was killed. */
  troubleMs: number;
  /** When it was last shut down gracefully. */
  leftMs: number;
}

export interface ProgramListener {
  readonly harmOf: (pod: Pod, values: Values) => Harm | null;
  /** Called before new values take a program out of service. */
  readonly onInterrupt: (program: Program) => void;
  /** Called before a program that has had values takes others. */
  readonly onValues: (program: Program, values: Values) => void;
}

/** Longest time from Confman's decision until a program acts on it. */
export const reactionMs = ({ pollMs, reloadMs }: Service): number => pollMs + reloadMs;

const FETCH_MS = 5;

export class Program {
  readonly pod: Pod;
  values: Values | null = null;
  /** Whether it is being shut down, or has been. */
  isLeaving = false;
  /** Since when its checks have passed; infinite if the latest has not. Without a check, since when it has served. */
  passingMs = Infinity;
  /** Whether its instance has reported that it exits. */
  hasReportedExit = false;
  startedMs = 0;
  /** When it last got values. */
  takenMs = 0;
  /** When its present values made it hang; infinite if they have not. */
  hungMs = Infinity;
  /** When it last stopped serving; null while it serves. */
  downMs: number | null = kernel().nowMs;
  /** When it last began to serve. */
  upMs = 0;
  /** When a check first showed that it is down; infinite if none has. */
  seenDownMs = Infinity;
  /** Whether new values took it out of service, and it has not served since. */
  isInterrupted = false;
  /** Whether its present values have made it fail. */
  isHarmed = false;
  /** The values that it had when a check showed that. */
  readonly failedChecksWith = new Set<string>();
  /** Whether it was known to serve when it was last given values. */
  wasServing = false;
  readonly #listener: ProgramListener;
  #state: 'stopped' | 'starting' | 'running' | 'errors' | 'hang' = 'stopped';
  #failedWith: Harm | null = null;
  #cancel: () => void = () => undefined;
  #onCrash: () => void = () => undefined;

  constructor(pod: Pod, listener: ProgramListener) {
    this.pod = pod;
    this.#listener = listener;
  }

  get isServing(): boolean {
    return this.#state === 'running' && !this.pod.isIll;
  }

  get isStopped(): boolean {
    return this.#state === 'stopped';
  }

  /** Whether Confman knew that it serves when it decided on what happens now. */
  get #isKnownToServe(): boolean {
    const { service } = this.pod;
    // An agent checks as soon as its values are fetched, which is after its decision.
    return this.isServing && this.passingMs < kernel().nowMs - reactionMs(service) - (service.driver === 'agent' ? FETCH_MS : 0);
  }

  /** Stops it for new values. */
  interrupt(): void {
    this.#announce();
    this.stop();
  }

  stop(): void {
    this.#cancel();
    this.#enter('stopped');
  }

  /** @param onCrash called from the simulation's own process */
  start(values: Values, onCrash: () => void): void {
    this.#take(values, 'starts');
    [this.#onCrash, this.startedMs] = [onCrash, kernel().nowMs];
    this.#enter('starting');
    this.#cancel = kernel().after(this.pod.service.startMs, kernel().world, () => this.#run(values));
  }

  /** Changes its values without a restart. */
  reload(values: Values): void {
    if (this.#state === 'starting') return this.start(values, this.#onCrash);
    this.wasServing = this.#isKnownToServe;
    if (this.#listener.harmOf(this.pod, values)?.afterMs === 0) this.#announce();
    this.#take(values, 'reloads');
    this.#run(values);
  }

  check(): CheckResult {
    const state = this.#state;
    if (this.isLeaving && this.pod.service.hangsAtShutdown === true) return 'hangs';
    this.#notePassing();
    if (this.isServing) return 200;
    if (this.isHarmed && state !== 'hang' && !this.isLeaving)
      for (const value of Object.values(this.values ?? {})) this.failedChecksWith.add(value);
    this.seenDownMs = Math.min(this.seenDownMs, kernel().nowMs + (state === 'hang' ? REPORT_MS : 0));
    return state === 'hang' ? 'hangs' : state === 'stopped' || state === 'starting' ? 'refused' : 500;
  }

  /** Call it when the pod has fallen ill or recovered. */
  update(): void {
    if (this.isServing && this.downMs !== null) this.upMs = kernel().nowMs;
    if (this.isServing) [this.downMs, this.seenDownMs, this.isInterrupted] = [null, Infinity, false];
    else this.downMs ??= kernel().nowMs;
    if (!this.pod.service.checked) this.#notePassing();
  }

  /** Exits for a reason other than its values. */
  crash(): void {
    if (this.isStopped) return;
    kernel().log(this.pod.name, 'crashes');
    this.pod.troubleMs = kernel().nowMs;
    this.stop();
    this.#onCrash();
  }

  #notePassing(): void {
    this.passingMs = this.isServing ? Math.min(this.passingMs, kernel().nowMs) : Infinity;
  }

  #announce(): void {
    this.wasServing = this.#isKnownToServe;
    if (!this.wasServing || this.isLeaving) return;
    this.#listener.onInterrupt(this);
    this.isInterrupted = true;
  }

  #take(values: Values, verb: string): void {
    this.#cancel();
    kernel().log(this.pod.name, `${verb} with ${describe(values)}`);
    this.pod.taken.push(values);
    if (this.values !== null && describe(this.values) !== describe(values)) this.#listener.onValues(this, values);
    [this.values, this.isHarmed, this.takenMs, this.hungMs] = [values, false, kernel().nowMs, Infinity];
  }

  #run(values: Values): void {
    if (this.pod.isCrashing === true) return this.crash();
    const harm = this.#listener.harmOf(this.pod, values);
    const fail = ({ effect }: Harm): void => {
      this.#failedWith = harm;
      const crashes = effect === 'crash' || !this.pod.service.checked;
      [this.isHarmed, this.pod.troubleMs] = [true, kernel().nowMs];
      kernel().log(this.pod.name, `fails: ${crashes ? 'crash' : effect}`);
      if (!crashes && effect === 'hang') this.hungMs = kernel().nowMs;
      this.#enter(crashes ? 'stopped' : effect);
      if (crashes) this.#onCrash();
    };
    // A failure lasts: one that comes and goes with each restart would escape three checks in a row.
    if (harm !== null && (harm.afterMs === 0 || harm === this.#failedWith)) return fail(harm);
    if (this.#state !== 'running') kernel().log(this.pod.name, this.pod.isIll ? 'runs, but is ill' : 'serves');
    this.#enter('running');
    if (harm !== null) this.#cancel = kernel().after(harm.afterMs, kernel().world, () => fail(harm));
  }

  #enter(state: 'stopped' | 'starting' | 'running' | 'errors' | 'hang'): void {
    if (state === 'stopped') [this.wasServing, this.passingMs] = [this.wasServing && this.isInterrupted, Infinity];
    this.#state = state;
    this.update();
  }
}
