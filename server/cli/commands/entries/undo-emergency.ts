/** What `--emergency` adds to an undo: who is told of it, and what it does to earlier attempts. */
import type { RequestName } from '../../../../lib/client/resources/change-requests.ts';
import { isConfmanError } from '../../../../lib/client/errors.ts';
import { reviewInForce } from '../../../../lib/contract/policy.ts';
import { isRolledBack, isRolloutPart } from '../../../../lib/contract/timeline.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { CommandError, explain } from '../../exit.ts';
import type { Plan } from '../../plan/plan.ts';
import type { LinkedNamespaces } from '../../plan/linked.ts';
import { requireEmergencyRole } from '../change-requests/propose.ts';
import { operationsOf } from '../import-export/apply-plan.ts';
import { nameOf } from '../rollouts/attempt.ts';
import { say } from './undo-requests.ts';
import { hint } from '../../hints.ts';

/** The reason in a suggested command. */
export const SUGGESTED_REASON = 'incident';

/** Whether the caller's role and the policies allow an emergency publication of a whole plan. */
export async function mayUseEmergency(connection: Connection, plan: Plan, { policyOf }: LinkedNamespaces): Promise<boolean> {
  const changes = operationsOf(plan).map(([namespace, operations]) => ({ namespace, keys: operations.map(({ key }) => key) }));
  if (!changes.every(({ namespace, keys }) => reviewInForce(namespace, policyOf, keys).emergency)) return false;
  try {
    await requireEmergencyRole(
      { kind: 'emergency', reason: SUGGESTED_REASON },
      connection,
      changes.map(({ namespace }) => namespace),
    );
    return true;
  } catch (error) {
    if (error instanceof CommandError || isConfmanError(error)) return false;
    throw error;
  }
}

/** Closes the requests that had proposed an undo which is now published. */
export async function closeReplaced(run: Run, { client, write, compare }: Connection, requests: readonly RequestName[]): Promise<void> {
  for (const request of requests)
    try {
      if ((await client.changeRequests.get(request, { ...compare, restricted: 'omit' })).data.state === 'open')
        await client.changeRequests.close(request, {}, write);
      await say(run, [`${nameOf(request)} had proposed the same undo, and is replaced.`]);
    } catch (error) {
      await say(run, [
        `${nameOf(request)} is still open: ${explain(error)}. To close it: ${hint('requests close', request.namespace, request.number)}`,
      ]);
    }
}

/** Lets the instances return at once that an earlier rollback of a change returns in batches. Such a change is among the latest. */
export async function hurryRollbacks(run: Run, connection: Connection, path: string, change: string): Promise<void> {
  const { client, compare, write } = connection;
  const { items } = (await client.timeline(path, { ...compare, include: ['rollouts'] }).page()).data;
  const parts = items.find(({ id }) => id === change)?.parts ?? [];
  for (const { namespace, request, rollout, inherited } of parts.filter(isRolloutPart).filter(isRolledBack)) {
    if (inherited || rollout.id === null || rollout.publishedVersion !== undefined) continue;
    const name = { namespace, number: request.number };
    const { latest } = (await client.changeRequests.previewRollout(namespace, compare)).data;
    if (latest?.id !== rollout.id || (await client.changeRequests.rollout(name, compare)).data.immediate !== false) continue;
    const control = { id: rollout.id, action: 'rollback', immediate: true } as const;
    await client.changeRequests.controlRollout(name, control, write);
    await say(run, [`Instances that still have the values of ${nameOf(name)} now return at once.`]);
  }
}
