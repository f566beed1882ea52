/** A value that equals the published one is no reason to do nothing, while a request is about to replace it. */
import { isUnderWay } from '../../../../lib/contract/life-cycle.ts';
import { isConfmanError } from '../../../../lib/client/errors.ts';
import { awaitsRollout } from '../../../../lib/contract/queue.ts';
import { isActive } from '../../../../lib/contract/rollouts.ts';
import type { RequestSummary } from '../../../../lib/contract/schemas/change-requests.ts';
import { joinTruncated } from '../../../../lib/kernel/truncate.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { requestHint } from '../../hints.ts';
import { isWhenApproved } from '../../publishing.ts';

const NAMED_MAX = 5;

const rollsOut = (request: RequestSummary): boolean => isActive(request.rollout?.state) || awaitsRollout(request);

/** The requests that change one of some keys, and that will be published without a further command. */
async function pendingFor({ client, write }: Connection, namespace: string, keys: ReadonlySet<string>): Promise<readonly RequestSummary[]> {
  try {
    const open = await client.changeRequests.list({ ...write, consistency: 'linearizable', namespace, state: 'open', limit: 1000 }).all();
    const isPending = (one: RequestSummary): boolean => isUnderWay(one) && one.outOfDate.length === 0;
    return open.filter((one) => isPending(one) && one.keys?.some((key) => keys.has(key)));
  } catch (error) {
    // A viewer sees no requests.
    if (isConfmanError(error, 'forbidden')) return [];
    throw error;
  }
}

/**
 * Whether a command that names the published values of some keys has nothing to do. It warns of the requests that will change them. An
 * emergency has to end those instead, and to stop its keys. A value for the queue has to be compared with theirs.
 */
export async function mayStayUnchanged(run: Run, connection: Connection, namespace: string, names: readonly string[]): Promise<boolean> {
  if (run.publishing.kind === 'emergency') return false;
  const keys = new Set(names);
  const pending = await pendingFor(connection, namespace, keys);
  if (isWhenApproved(run.publishing) && pending.some(rollsOut)) return false;
  for (const request of pending) {
    const { number } = request;
    const shared = joinTruncated(request.keys?.filter((key) => keys.has(key)) ?? [], NAMED_MAX);
    const command = requestHint(rollsOut(request) ? 'rollout rollback' : 'requests close', { namespace, number });
    await run.io.stderr.write(`confman: warning: ${namespace} #${number} is going to change ${shared}. To end it: ${command}\n`);
  }
  return true;
}
