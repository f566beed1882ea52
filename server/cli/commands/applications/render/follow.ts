/** Follows changes for `render` and `agent`, until a signal ends that. */
import { once } from 'node:events';
import { EXIT, explain } from '../../../exit.ts';
import type { Fault, Variables } from '../probes/network.ts';
import type { OpenSettings } from '../subscription/open-settings.ts';
import { type Desired, NOTHING, type Plan } from '../supervision/desired.ts';
import { Driver } from '../supervision/driver.ts';
import { Follower } from '../supervision/follower.ts';
import type { Supervision } from '../supervision/options.ts';
import { firstDesired, lastKnownGood } from '../supervision/start.ts';
import type { Reloader } from './reloader.ts';
import { changedFiles } from './target.ts';

export interface Parts {
  readonly source: OpenSettings;
  readonly plan: Plan;
  readonly supervision: Supervision;
  readonly reloader: Reloader;
  readonly variables: (desired: Desired) => Variables;
  readonly notice: (text: string) => void;
  /** Ends the commands that are running. */
  readonly interruptCommands: () => void;
}

/** A way besides files in which values reach the program. */
export interface Outlet {
  readonly onDriver: (driver: Driver) => void;
  /** As `Workload.show`. */
  readonly show: (desired: Desired) => void;
  /** Tells the program to read its values again. Called after the files are written. */
  readonly notify: (desired: Desired, superseded: AbortSignal) => Promise<Fault | null>;
  /** Called after `notify`. Resolves when the program has the values. */
  readonly deliver: (desired: Desired, superseded: AbortSignal) => Promise<Fault | null>;
  readonly uses: (key: string) => boolean;
  /** Called at SIGUSR2, which ends following as a shutdown does, but not the process. */
  readonly onDrain: () => void;
}

export async function load(desired: Desired, { reloader, notice }: Pick<Parts, 'reloader' | 'notice'>): Promise<boolean> {
  const fault = await reloader.attempt(desired);
  if (fault !== null) notice(fault.text);
  return fault === null;
}

export async function follow(parts: Parts, interrupted: AbortSignal, outlet?: Outlet): Promise<number> {
  const { source, plan, supervision, reloader, variables, notice, interruptCommands } = parts;
  const { fallback } = supervision;
  const unusable = (text: string): void => notice(`nothing was written: ${text}`);
  let [driver, follower]: [Driver | null, Follower | null] = [null, null];
  const stopping = new AbortController();
  const ending = new AbortController();
  const stop = (): void => {
    if (stopping.signal.aborted) return;
    stopping.abort();
    follower?.stop();
    driver?.dispatch({ type: 'told-to-end' });
    interruptCommands();
  };
  const end = (): void => {
    stop();
    ending.abort();
  };
  const drain = (): void => {
    outlet?.onDrain();
    stop();
  };
  const release = handleSignals(interrupted, {
    SIGHUP: () => follower?.refresh(true),
    SIGINT: end,
    SIGTERM: end,
    ...(outlet && { SIGUSR2: drain }),
  });
  try {
    const good = await lastKnownGood(source, plan, fallback);
    const first = fallback && good !== null ? await firstDesired(source, plan, good, notice) : NOTHING;
    if (stopping.signal.aborted) return EXIT.ok;
    const workload = {
      reload: async (desired: Desired, superseded: AbortSignal) => {
        let fault = await reloader.attempt(desired, superseded);
        for (const next of [outlet?.notify, outlet?.deliver])
          if (!superseded.aborted) fault ??= (await next?.(desired, superseded)) ?? null;
        return fault;
      },
      show: (desired: Desired) => outlet?.show(desired),
      variables,
      usage: (desired: Desired) => desired,
      uses: ({ rendered: { keys } }: Desired, key: string) => outlet?.uses(key) === true || keys.includes('*') || keys.includes(key),
    };
    const running = (driver = new Driver(first, good, { ...supervision, source, workload, checksLast: true, onNotice: notice }));
    outlet?.onDriver(running);
    running.dispatch({ type: 'begin' });
    let latest = first;
    // Somebody may have changed or removed a file.
    const checkFiles = (): void => {
      if (running.has === latest && !stopping.signal.aborted && isOutdated(latest, reloader)) running.dispatch({ type: 'outdated' });
    };
    const onWanted = (wanted: Desired, urgent: boolean): void => {
      const isDeferred = urgent && reloader.isBusy;
      latest = wanted;
      running.dispatch({ type: 'wanted', wanted, random: Math.random(), urgent });
      if (isDeferred) void reloader.idle().then(checkFiles);
      else checkFiles();
    };
    follower = new Follower({ ...first, keys: ['*'] }, { source, plan, fallback, onUnusable: unusable, onNotice: notice, onWanted });
    if (first === NOTHING || first.replaces !== undefined) follower.refresh(true);
    await running.left;
    await source.leave();
    // Once this process has exited, nothing would roll a candidate back.
    const holdsCandidate = (await reloader.holdsCandidate()) || (outlet !== undefined && running.has.candidate !== undefined);
    const status = holdsCandidate ? await restore(running, follower, parts, outlet) : EXIT.ok;
    if (!ending.signal.aborted) await once(ending.signal, 'abort');
    return status;
  } finally {
    release();
  }
}

async function restore(driver: Driver, follower: Follower, parts: Parts, outlet: Outlet | undefined): Promise<number> {
  // If the candidate has been published or replaced already, later values may be held back.
  const { has } = driver;
  const isPublished = has.candidate === undefined && has.files !== '';
  const unusable = (error: unknown): void => parts.notice(`nothing was written: ${explain(error)}`);
  const restored = driver.resolve((isPublished ? has : await parts.plan.desire(follower.published).catch(unusable)) ?? undefined);
  if (restored.files === '') return EXIT.other;
  outlet?.show(restored);
  if (!(await load(restored, parts))) return EXIT.other;
  // The program may have ended first, so this is no reason to fail.
  const fault = await outlet?.notify(restored, new AbortController().signal);
  if (fault) parts.notice(fault.text);
  return EXIT.ok;
}

function isOutdated({ rendered }: Desired, reloader: Reloader): boolean {
  try {
    return !reloader.isBusy && changedFiles(rendered.files).length > 0;
  } catch {
    return true;
  }
}

/** SIGHUP renders again. It also aborts `interrupted`, which fires only once, so the other signals need listeners of their own. */
function handleSignals(interrupted: AbortSignal, handlers: Readonly<Record<string, () => void>>): () => void {
  const handle = (): void => handlers[interrupted.reason === 'SIGHUP' ? 'SIGHUP' : 'SIGTERM']?.();
  for (const [signal, handler] of Object.entries(handlers)) process.on(signal, handler);
  interrupted.addEventListener('abort', handle);
  if (interrupted.aborted) handle();
  return () => {
    for (const [signal, handler] of Object.entries(handlers)) process.off(signal, handler);
  };
}
