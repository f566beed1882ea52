/** Opens the view of one namespace for `run` or `render`, and logs what happens to it. */
import { setTimeout as delay } from 'node:timers/promises';
import { type ConfmanError, isConfmanError } from '../../../../../lib/client/errors.ts';
import { CommandError, EXIT, explain, headlineOf } from '../../../exit.ts';
import type { ConfmanClient } from '../../../../../lib/client/create-client.ts';
import type { SubscribeOptions, View } from '../../../../../lib/client/view/view.ts';

export interface SubscribeTimeouts {
  /** How long to retry the first read; null for the retries of one request. */
  readonly waitMs: number | null;
  readonly onNotice: (text: string) => void;
}

const retryMs = 500;
/** Time after which waiting is logged. By then, a last known good state would have been used. */
const waitingMs = 4000;
/** Time for which a view has to be stale before that is logged, so that a quick failover is not. */
const staleMs = 1000;

/** @throws the error with which the cluster has refused the first read, or CommandError after `waitMs` */
export async function subscribe(
  client: ConfmanClient,
  namespace: string,
  options: SubscribeOptions,
  { waitMs, onNotice }: SubscribeTimeouts,
): Promise<View> {
  const endMs = performance.now() + (waitMs ?? Infinity);
  const timer = setTimeout(onNotice, waitingMs, `${namespace}: waiting for the cluster`);
  let loggedCode = '';
  try {
    for (;;) {
      try {
        const timeoutMs = Number.isFinite(endMs) ? Math.ceil(endMs - performance.now()) : undefined;
        return await client.subscribe(namespace, { ...options, timeoutMs });
      } catch (error) {
        if (waitMs === null || !isConfmanError(error) || !error.retryable) throw error;
        if (error.code === 'version-not-reached' && options.maxWaitMs !== undefined && waitMs === Infinity) throw error;
        if (performance.now() + retryMs >= endMs)
          throw new CommandError(`${namespace} could not be read within the time that --wait allows: ${explain(error)}`, EXIT.unavailable);
        if (loggedCode !== error.code) onNotice(`${namespace}: waiting for the cluster: ${headlineOf(error)}`);
        loggedCode = error.code;
      }
      await delay(retryMs, undefined, { signal: options.signal });
    }
  } finally {
    clearTimeout(timer);
  }
}

/** Logs a line when a view stops being updated, one for each further kind of cause, and one when it recovers. */
export function logStatus(view: View, closed: AbortSignal, onNotice: (text: string) => void): void {
  const { namespace } = view;
  const loggedKinds = new Set(view.error === null ? [] : [kindOf(view.error)]);
  let timer: NodeJS.Timeout | undefined;
  const log = (): void => {
    const { error } = view;
    // The view reports no change of the cause, so an outage is polled until it ends.
    clearTimeout(timer);
    timer = error === null || closed.aborted ? undefined : setTimeout(log, staleMs).unref();
    if (closed.aborted || (error === null ? loggedKinds.size === 0 : loggedKinds.has(kindOf(error)))) return;
    if (error === null) loggedKinds.clear();
    else loggedKinds.add(kindOf(error));
    if (error === null) onNotice(`${namespace}: receiving updates again`);
    else onNotice(`${namespace}: receiving no updates, the current values stay in use: ${headlineOf(error)}`);
  };
  view.onStatus(() => {
    if (view.error === null) log();
    else timer ??= setTimeout(log, staleMs).unref();
  });
  if (view.error === null) return;
  log();
  const { fromCache, confirmedAtMs } = view.snapshot();
  onNotice(
    `${namespace}: using the ${fromCache ? 'last known good ' : ''}values of ${new Date(confirmedAtMs).toISOString()}: ${headlineOf(view.error)}`,
  );
}

/** A certificate or a proxy needs another repair than a node that is down. */
function kindOf({ code, retryable, permanent }: ConfmanError): string {
  if (!retryable || code === 'invalid-answer') return code;
  return permanent ? 'certificate' : 'unavailable';
}
