/** Keeps old values from a command that reads once. Unlike a program that follows changes, it would never catch up. */
import { ConfmanError } from '../../lib/client/errors.ts';
import type { Fetch } from '../../lib/client/transport/fetch.ts';
import { metaOfResponse } from '../../lib/client/transport/meta.ts';
import { flagOption } from './arguments.ts';
import type { Connection } from './connect.ts';
import type { Run } from './declaration.ts';
import { CommandError, EXIT, explain } from './exit.ts';
import { repeatedWith } from './hints.ts';

/** With this pause, the retries of a command outlast an election. */
const RETRY_AFTER_MS = 500;

class StaleResponseError extends ConfmanError {}

/** The cluster is unavailable, and last known good values were not looked for. */
export class SavedValuesUnusedError extends CommandError {
  constructor(cause: unknown) {
    super(explain(cause), EXIT.unavailable, { cause });
  }
}

/** Whether a command that has failed may succeed with `--allow-stale`. */
function needsAllowStale(error: unknown): boolean {
  if (error instanceof StaleResponseError || error instanceof SavedValuesUnusedError) return true;
  return error instanceof Error && needsAllowStale(error.cause);
}

/** Returns the line that follows the error of the command `name`; empty if `--allow-stale` would not help. */
export function staleAdvice(error: unknown, name: string, operands: readonly string[]): string {
  return needsAllowStale(error) ? `  to take values that may be out of date: ${repeatedWith(name, operands, '--allow-stale')}\n` : '';
}

/** Connects a command that has the option `--allow-stale`. */
export async function connectToCurrent(run: Run): Promise<Connection> {
  const caller = { ...run, refusesStale: !flagOption(run, 'allowStale') };
  return caller.connect();
}

/**
 * Wraps `send` so that a value or an absence that is marked stale is a temporary failure of its endpoint, also if that is an agent. The client
 * then tries the other endpoints, and retries.
 */
export function refusingStale(send: Fetch): Fetch {
  return async (url, init) => {
    const response = await send(url, init);
    const endpoint = new URL(url).origin;
    const { status, consistency, replicas } = metaOfResponse(response, endpoint, 1);
    const replica = replicas.find(({ stale }) => stale);
    // The leader has confirmed a linearizable read, wherever it was served.
    if (replica === undefined || consistency === 'linearizable' || (status >= 300 && status !== 404)) return response;
    await response.body?.getReader().cancel();
    const name = replica.role === 'agent' ? `the agent at ${endpoint}` : replica.node;
    const details = { status: 503, retryable: true, retryAfterMs: RETRY_AFTER_MS, staleNode: replica.node, endpoint };
    throw new StaleResponseError('no-leader', `${name} is stale, and no current node was found`, details);
  };
}
