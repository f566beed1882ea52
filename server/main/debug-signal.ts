/** Without a listener, SIGUSR1 opens Node.js's debugger, through which another process on the host could read the credentials. */
export function ignoreDebugSignal(): void {
  process.on('SIGUSR1', () => undefined);
}
