/** Forwards the signals that `run` receives to its program. */

/** Signals that can be caught and do not concern `run` itself. */
const forwarded = ['SIGHUP', 'SIGINT', 'SIGQUIT', 'SIGTERM', 'SIGUSR1', 'SIGUSR2', 'SIGALRM', 'SIGCONT', 'SIGTSTP', 'SIGWINCH'] as const;
/** Signals that a terminal sends to every process on it, so the program gets them without `run`. */
const ofTerminal: ReadonlySet<NodeJS.Signals> = new Set(['SIGHUP', 'SIGINT', 'SIGQUIT']);
/** Signals that keep their default effect on a terminal. For example, Ctrl-Z suspends `run` as well. */
const defaultOnTerminal: ReadonlySet<NodeJS.Signals> = new Set(['SIGCONT', 'SIGTSTP', 'SIGWINCH']);
const ending: ReadonlySet<NodeJS.Signals> = new Set(['SIGINT', 'SIGQUIT', 'SIGTERM']);

export interface SignalHandlers {
  readonly forward: (signal: NodeJS.Signals) => void;
  readonly toldToEnd: () => void;
}

/** Starts to handle signals. @returns a function that stops it */
export function handleSignals(terminal: boolean, { forward, toldToEnd }: SignalHandlers): () => void {
  const listened = forwarded.filter((signal) => !terminal || !defaultOnTerminal.has(signal));
  const handle = (signal: NodeJS.Signals): void => {
    if (ending.has(signal)) toldToEnd();
    if (!terminal || !ofTerminal.has(signal)) forward(signal);
  };
  for (const signal of listened) process.on(signal, handle);
  return () => {
    for (const signal of listened) process.off(signal, handle);
  };
}
