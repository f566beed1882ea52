/** Forwards the signals that `run` receives to its program. */
import { onAbort } from '../../../../../lib/kernel/on-abort.ts';
import { textOption } from '../../../arguments.ts';
import { UsageError } from '../../../exit.ts';
import { GroupSignals } from './group-signals.ts';
import type { Run } from '../../../declaration.ts';

const stopSignals = ['SIGHUP', 'SIGINT', 'SIGQUIT', 'SIGTERM', 'SIGUSR1', 'SIGUSR2', 'SIGWINCH'] as const;
/** Signals that can be caught and do not concern `run` itself. */
const forwardedSignals = [...stopSignals, 'SIGALRM', 'SIGCONT', 'SIGTSTP'] as const;
/** Signals that a terminal sends to every process on it, so the program may have got them without `run`. */
const terminalSignals: ReadonlySet<NodeJS.Signals> = new Set(['SIGHUP', 'SIGINT', 'SIGQUIT', 'SIGWINCH']);
/** Signals that keep their default effect on a terminal. For example, Ctrl-Z suspends `run` as well. */
const defaultOnTerminal: ReadonlySet<NodeJS.Signals> = new Set(['SIGCONT', 'SIGTSTP', 'SIGWINCH']);
const shutdownSignals: ReadonlySet<NodeJS.Signals> = new Set(['SIGINT', 'SIGQUIT', 'SIGTERM']);

export const signalNamed = (name: string): NodeJS.Signals => `SIG${name.toUpperCase().replace(/^SIG/, '')}` as NodeJS.Signals;

export function stopSignalOf(run: Run): NodeJS.Signals {
  const signal = signalNamed(textOption(run, 'stopSignal') ?? 'TERM');
  if (!stopSignals.some((one) => one === signal))
    throw new UsageError(`--stop-signal is one of ${stopSignals.map((one) => one.slice(3)).join(', ')}`);
  const reload = textOption(run, 'signal');
  if (reload !== undefined && signalNamed(reload) === signal && signal !== 'SIGTERM')
    throw new UsageError('--signal reloads the program and --stop-signal stops it, so they have to differ');
  return signal;
}

/** Lets the stop signal interrupt the start of a command too, until `ended` aborts. */
export function interruptibleBy(run: Run, stopSignal: NodeJS.Signals, ended: AbortSignal): Run {
  const { interrupted } = run.io;
  const controller = new AbortController();
  const interrupt = (): void => {
    // A second signal has its default effect, in case the start hangs.
    process.off(stopSignal, interrupt);
    controller.abort(stopSignal);
  };
  const release = onAbort(interrupted, () => controller.abort(interrupted.reason));
  process.on(stopSignal, interrupt);
  onAbort(ended, () => {
    release();
    process.off(stopSignal, interrupt);
  });
  return { ...run, io: { ...run.io, interrupted: controller.signal } };
}

export interface SignalOptions {
  readonly terminal: boolean;
  readonly stopSignal: NodeJS.Signals;
  readonly forward: (signal: NodeJS.Signals) => void;
  readonly onShutdown: () => void;
}

/** Starts to handle signals. @returns a function that stops it */
export function handleSignals({ terminal, stopSignal, forward, onShutdown }: SignalOptions): () => void {
  const handledSignals = forwardedSignals.filter((signal) => !terminal || !defaultOnTerminal.has(signal) || signal === stopSignal);
  const group = terminal ? new GroupSignals(handledSignals.filter((signal) => terminalSignals.has(signal))) : null;
  const handle = (signal: NodeJS.Signals): void => {
    if (shutdownSignals.has(signal) || signal === stopSignal) onShutdown();
    if (group === null || !terminalSignals.has(signal)) return forward(signal);
    void group.hasReceived().then((has) => has || forward(signal));
  };
  for (const signal of handledSignals) process.on(signal, handle);
  return () => {
    for (const signal of handledSignals) process.off(signal, handle);
    group?.close();
  };
}
