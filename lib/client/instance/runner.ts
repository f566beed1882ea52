/** What all drivers of the machine share: its state, the queue of its events, its timer, and the effects that concern the permit. */
import type { Environment } from '../environment.ts';
import type { Permits } from './permits.ts';
import { pacedParts } from './switch.ts';
import type { Snapshot } from '../view/state.ts';
import { dueAtMs, step } from './machine.ts';
import { verdictOf } from './program.ts';
import type { PermitEffect, ProgramEffect, Instance, InstanceEvent, InstanceOptions, Values } from './types.ts';

export interface RunnerDependencies<V extends Values> {
  readonly environment: Environment;
  readonly options: InstanceOptions;
  /** null if the instance is not paced. */
  readonly permits: Permits | null;
  /** The states of the namespaces from which values were made. */
  readonly snapshots: (values: V) => readonly Snapshot[];
  /** Whether a key has a part in values; by default every key has. */
  readonly uses?: (values: V, key: string) => boolean;
  /** Called after each step, before its effects. */
  readonly onStep: (before: Instance<V>) => void;
  readonly perform: (effect: ProgramEffect<V>) => void;
}

export class Runner<V extends Values> {
  readonly #dependencies: RunnerDependencies<V>;
  readonly #queue: InstanceEvent<V>[] = [];
  #state: Instance<V>;
  #permits: Permits | null;
  #isBusy = false;
  #cancelTimer: (() => void) | null = null;
  #permitRequest: AbortController | null = null;

  constructor(state: Instance<V>, dependencies: RunnerDependencies<V>) {
    this.#state = state;
    this.#dependencies = dependencies;
    this.#permits = dependencies.permits;
  }

  get state(): Instance<V> {
    return this.#state;
  }

  /** An event that an effect causes waits for the other effects of its step. */
  dispatch(event: InstanceEvent<V>): void {
    this.batch(() => this.#queue.push(event));
  }

  /** Runs `work`, and only then the events that it has dispatched. */
  batch(work: () => unknown): void {
    if (this.#isBusy) return void work();
    const { environment, options, onStep } = this.#dependencies;
    this.#isBusy = true;
    try {
      work();
      for (const event of this.#queue) {
        const before = this.#state;
        const [state, effects] = step(before, event, environment.now(), options);
        this.#state = state;
        // A program that goes on under its permit no longer asks for other values.
        if (state.permit?.state === 'used') this.#permitRequest?.abort();
        onStep(before);
        for (const effect of effects) this.#perform(effect);
      }
    } finally {
      [this.#isBusy, this.#queue.length] = [false, 0];
    }
    this.#cancelTimer?.();
    const dueMs = dueAtMs(this.#state, options);
    this.#cancelTimer =
      dueMs === null ? null : environment.after(Math.max(0, dueMs - environment.now()), () => this.dispatch({ type: 'time' }));
  }

  /** Reports the shutdown, and ends the pacing. A request for a permit is given up, so its values are not loaded. */
  leave(): void {
    const { current, program } = this.#state;
    const { snapshots, uses } = this.#dependencies;
    this.#permitRequest?.abort();
    this.#permits?.stop({ to: snapshots(current), uses: uses && ((_, key) => uses(current, key)) }, verdictOf(program));
    this.#permits = null;
  }

  #perform(effect: PermitEffect<V> | ProgramEffect<V>): void {
    const { snapshots, uses, perform } = this.#dependencies;
    const permits = this.#permits;
    if (['ask', 'cancel', 'release', 'failed'].includes(effect.type)) this.#permitRequest?.abort();
    if (effect.type === 'ask') this.#requestPermit(effect);
    else if (effect.type === 'release' || effect.type === 'cancel') permits?.[effect.type]();
    else if (effect.type === 'availability') permits?.setOutage(snapshots(effect.values), effect.outage);
    else if (effect.type === 'proven')
      permits?.prove({
        to: snapshots(effect.values),
        uses: uses && ((_, key) => uses(effect.values, key)),
      });
    else {
      if (effect.type === 'failed') void permits?.fail(effect.failure);
      perform(effect);
    }
  }

  #requestPermit({ from, to, failing }: Extract<PermitEffect<V>, { type: 'ask' }>): void {
    const { snapshots, uses } = this.#dependencies;
    if (this.#permits === null) return this.dispatch({ type: 'permitted' });
    const change = {
      from: snapshots(from),
      to: snapshots(to),
      uses: uses && ((_: string, key: string) => uses(to, key) || uses(from, key)),
      failing,
    };
    const parts = failing ? [] : pacedParts(change);
    // A switch that is not paced happens in this turn of the event loop, before anybody sees the token of its write.
    const shouldWait = parts.length > 0;
    this.#permitRequest = shouldWait ? new AbortController() : null;
    const signal = this.#permitRequest?.signal;
    const mayServe = shouldWait && this.#state.permit?.state === 'extending';
    // A holder finishes its trial first, and then asks anew. Otherwise frequent writes would keep the permit with it.
    const isWrite = to.candidate === undefined && parts.every(({ candidate, leaves }) => (candidate ?? leaves) === undefined);
    if (mayServe && isWrite && this.#permits.hasPermit) return;
    const acquired = this.#permits.acquire({ ...change, mayServe }, signal).catch(() => undefined);
    if (signal === undefined) this.dispatch({ type: 'permitted' });
    else void acquired.then(() => signal.aborted || this.dispatch({ type: 'permitted' }));
  }
}
