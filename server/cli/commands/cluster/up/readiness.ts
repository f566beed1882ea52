/** Waits until nodes are ready. */
import { parseObject } from '../../../../../lib/client/errors.ts';
import { type NodeFetch, httpFetch } from '../../../../../lib/client/node/http-fetch.ts';
import { linkedSignal, onAbort } from '../../../../../lib/kernel/on-abort.ts';
import { CommandError, EXIT } from '../../../exit.ts';
import { type Child, describeExit } from './child.ts';

const pollMs = 100;
const requestMsMax = 5000;

export interface ReadyTimes {
  /** How long the first node may take. */
  readonly firstMsMax: number;
  /** How long the others are waited for after that; null to need all of them within `firstMsMax`. */
  readonly othersMsMax: number | null;
}

/** A node that is not ready, and why. */
export interface UnreadyNode {
  readonly id: string;
  readonly reason: string;
}

/** Parts of a child process that this module needs. */
export type StartingNode = Pick<Child, 'node' | 'logFile' | 'logTail' | 'exited'>;

/**
 * Resolves once every node has reported that it is ready, or the others have had their time. Then it returns those that are not ready.
 *
 * @throws CommandError if a node ends before that, or none is ready in time
 */
export async function waitUntilReady(
  children: readonly StartingNode[],
  { firstMsMax, othersMsMax }: ReadyTimes,
  interrupted: AbortSignal,
): Promise<readonly UnreadyNode[]> {
  const http = httpFetch();
  const stop = new AbortController();
  const timers = [setTimeout(() => stop.abort('time'), firstMsMax)];
  const onReady = (): void => {
    if (othersMsMax !== null) timers.push(setTimeout(() => stop.abort('enough'), othersMsMax));
  };
  const stopListening = onAbort(interrupted, () => stop.abort('interrupt'));
  try {
    const unready = await Promise.all(
      children.map(async (child) => Promise.race([pollUntilReady(http, child, stop.signal, onReady), failOnExit(child)])),
    );
    return unready.filter((one) => one !== null);
  } finally {
    stop.abort('done');
    for (const timer of timers) clearTimeout(timer);
    stopListening();
    await http.close();
  }
}

async function failOnExit(child: StartingNode): Promise<never> {
  const exit = await child.exited;
  const tail = child.logTail();
  throw new CommandError(
    `${child.node.id} ${describeExit(exit)} before it was ready; its log (${child.logFile}) ends like this:\n${tail === '' ? '(empty)' : tail}`,
  );
}

/** Resolves with null when the node is ready, or with the reason why it is not once `othersMsMax` has passed. */
async function pollUntilReady(http: NodeFetch, child: StartingNode, signal: AbortSignal, onReady: () => void): Promise<UnreadyNode | null> {
  let reason = 'it does not respond';
  for (;;) {
    const state = await fetchReadiness(http, child.node.url, signal);
    if (state === 'ready') {
      onReady();
      return null;
    }
    // All nodes share the key file, so waiting does not help if only this check fails.
    if (/^encryption: [^;]*$/.test(state)) throw new CommandError(`${child.node.id} cannot decrypt its data (${state})`);
    // The result of an aborted request says nothing about the node.
    if (!signal.aborted) reason = state;
    else if (signal.reason === 'interrupt') throw new CommandError('interrupted');
    else {
      const message = `${child.node.id} is still not ready: ${reason} (log: ${child.logFile})`;
      if (signal.reason === 'time') throw new CommandError(message, EXIT.unavailable);
      return { id: child.node.id, reason: message };
    }
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  }
}

/** Returns `ready`, or the reason why the node is not ready. */
async function fetchReadiness(http: NodeFetch, url: string, signal: AbortSignal): Promise<string> {
  const limit = linkedSignal(signal, AbortSignal.timeout(requestMsMax));
  try {
    const response = await http.fetch(`${url}/health/ready`, {
      method: 'GET',
      headers: {},
      signal: limit.signal,
      redirect: 'manual',
      credentials: 'same-origin',
      cache: 'no-store',
    });
    const body = await response.text();
    return response.status === 200 ? 'ready' : failingChecks(body);
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  } finally {
    limit.release();
  }
}

function failingChecks(body: string): string {
  const { checks } = parseObject(body) ?? {};
  const failing = Array.isArray(checks)
    ? checks.flatMap((check: unknown) => (isFailing(check) ? [`${check.name}: ${check.detail}`] : []))
    : [];
  return failing.length === 0 ? body.slice(0, 200) : failing.join('; ');
}

function isFailing(check: unknown): check is { readonly name: string; readonly detail: string } {
  return typeof check === 'object' && check !== null && 'ok' in check && check.ok === false && 'name' in check && 'detail' in check;
}
