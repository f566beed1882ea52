/** Runs the election of `tab-election.ts` with the browser's channels, timers and locks. */
import { type ElectionListener, type Envelope, TICK_MS, TabElection } from './tab-election.ts';

/** Without locks, the time after which a new tab assumes that it is the only one. */
const RESPONSE_MS = 250;

/**
 * Takes part in an election until the signal aborts.
 *
 * The holder also has a lock, which tells the next tab at once that there is no holder. Pages that were loaded without HTTPS from another
 * machine have no locks.
 *
 * @param name name of the election, which is the same in all tabs
 */
export function joinElection<Message>(name: string, signal: AbortSignal, listener: ElectionListener<Message>): TabElection<Message> {
  const locks = globalThis.navigator?.locks as LockManager | undefined;
  const channel = new BroadcastChannel(name);
  const send = (envelope: Envelope<Message>): void => (signal.aborted ? undefined : channel.postMessage(envelope));
  let lock = { release: new AbortController(), isGranted: false };

  const onTurn = (isHolder: boolean): void => {
    if (!isHolder || !lock.isGranted) requestLock(isHolder);
    listener.onTurn(isHolder);
  };
  const election = new TabElection({ tab: Math.random().toString(36).slice(2), nowMs: Date.now, send }, { ...listener, onTurn });

  /** @param steal whether to take the lock from a silent holder, instead of waiting for it */
  function requestLock(steal: boolean): void {
    lock.release.abort();
    const own = { release: new AbortController(), isGranted: false };
    lock = own;
    const { signal: released } = own.release;
    const hold = async (): Promise<void> => {
      if (released.aborted) return;
      own.isGranted = true;
      election.takeOver();
      await new Promise((resolve) => {
        released.addEventListener('abort', resolve, { once: true });
      });
    };
    // The request fails when it is aborted or the lock is stolen.
    locks?.request(name, steal ? { steal } : { signal: released }, hold).catch(() => undefined);
  }

  const leave = (): void => (locks === undefined && election.isHolder ? send({ type: 'left' }) : undefined);
  channel.addEventListener('message', ({ data }: MessageEvent<Envelope<Message>>) => election.receive(data));
  globalThis.addEventListener?.('pagehide', leave);
  const ticker = setInterval(() => election.tick(), TICK_MS);
  const start = setTimeout(() => (locks !== undefined || election.hasHeardHolder ? undefined : election.takeOver()), RESPONSE_MS);
  signal.addEventListener('abort', () => {
    clearInterval(ticker);
    clearTimeout(start);
    globalThis.removeEventListener?.('pagehide', leave);
    channel.close();
    lock.release.abort();
  });
  election.ask();
  // The caller needs the election before its listener is called.
  queueMicrotask(() => (signal.aborted ? undefined : requestLock(false)));
  return election;
}
