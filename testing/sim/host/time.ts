/** Clocks and timers on virtual time. */
import timers from 'node:timers/promises';
import { type Context, Script } from 'node:vm';
import { onAbort } from '../../../lib/kernel/on-abort.ts';
import { TURN_MS, after, currentThread, scheduler } from './kernel.ts';
import { replace } from './replace.ts';

const EPOCH_MS = Date.UTC(2026, 0, 1);
/** The monotonic clock of a machine does not start with its first process. */
const UPTIME_MS = 3_600_000;

type Callback = (...args: unknown[]) => void;

class Timer {
  readonly #thread = currentThread();
  readonly #ms: number;
  readonly #run: () => void;
  #cancel: (() => void) | null = null;

  constructor(ms: number, run: () => void) {
    this.#ms = ms;
    this.#run = run;
    this.refresh();
  }

  refresh(): this {
    this.close();
    this.#cancel = after(this.#ms, this.#thread, this.#run);
    return this;
  }

  close(): void {
    this.#cancel?.();
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}

const delayOf = (ms = 1): number => (ms >= 1 && ms < 2 ** 31 ? ms : 1);
const monotonicMs = (): number => UPTIME_MS + scheduler.nowMs;
const wallMs = (): number => EPOCH_MS + Math.floor(scheduler.nowMs);

/** A timer from before the simulation is still cleared by the real function. */
const clearing =
  (real: (timer: never) => void) =>
  (timer: unknown): void =>
    timer instanceof Timer ? timer.close() : real(timer as never);

async function sleep(ms: number, value: unknown, { signal }: { readonly signal?: AbortSignal } = {}): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(Object.assign(new Error('The operation was aborted'), { name: 'AbortError', code: 'ABORT_ERR' }));
    const release = signal === undefined ? null : onAbort(signal, abort);
    after(ms, currentThread(), () => {
      release?.();
      resolve(value);
    });
  });
}

function hrtime([seconds, nanoseconds]: readonly [number, number] = [0, 0]): readonly [number, number] {
  const total = Math.round(monotonicMs() * 1e6) - seconds * 1e9 - nanoseconds;
  return [Math.floor(total / 1e9), total % 1e9];
}

export function simulateTime(): void {
  replace(globalThis, {
    setTimeout: (run: Callback, ms?: number, ...args: unknown[]) => new Timer(delayOf(ms), () => run(...args)),
    setImmediate: (run: Callback, ...args: unknown[]) => new Timer(TURN_MS, () => run(...args)),
    setInterval: (run: Callback, ms?: number, ...args: unknown[]) => {
      const timer: Timer = new Timer(delayOf(ms), () => {
        timer.refresh();
        run(...args);
      });
      return timer;
    },
    clearTimeout: clearing(clearTimeout),
    clearInterval: clearing(clearInterval),
    clearImmediate: clearing(clearImmediate),
    Date: new Proxy(Date, {
      construct: (real, args, target) => Reflect.construct(real, args.length === 0 ? [wallMs()] : args, target) as Date,
    }),
  });
  replace(Date, { now: wallMs });
  replace(performance, { now: monotonicMs });
  replace(process, { hrtime: Object.assign(hrtime, { bigint: () => BigInt(Math.round(monotonicMs() * 1e6)) }) });
  replace(timers, {
    setTimeout: async (ms?: number, value?: unknown, options?: object) => sleep(delayOf(ms), value, options),
    setImmediate: async (value?: unknown, options?: object) => sleep(TURN_MS, value, options),
  });
  // The `timeout` of a script counts real time, which a busy machine can exhaust.
  const runInContext = Reflect.get(Script.prototype, 'runInContext');
  replace(Script.prototype, {
    runInContext(this: Script, context: Context): unknown {
      return runInContext.call(this, context);
    },
  });
  replace(AbortSignal, {
    timeout: (ms: number) => {
      const controller = new AbortController();
      after(ms, currentThread(), () => controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError')));
      return controller.signal;
    },
  });
}
