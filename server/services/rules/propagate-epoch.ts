/**
 * Sends groups the newest epoch of the rules, by the command `guard` in the log of each. A group then refuses commands that were validated
 * by older rules.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import type { GroupClient } from '../../jobs/group-client.ts';

/**
 * @param restricts whether the rules have restricted values, so that reads of the group have to wait for them
 * @returns whether the group enforces the epoch
 */
export async function sendEpoch(
  groupClient: Pick<GroupClient, 'propose'>,
  group: string,
  epoch: number,
  restricts = false,
): Promise<boolean> {
  // `default` knows the epoch already: the change of the rules is in its own log.
  if (group === DEFAULT_GROUP) return true;
  const outcome = await groupClient.propose(group, { type: 'guard', epoch, ...(restricts ? { restricts } : {}) });
  return outcome.kind === 'applied' && outcome.applied.result?.kind === 'done';
}

/** @returns the groups that did not confirm in time, in their order */
export async function broadcastEpoch(
  groupClient: Pick<GroupClient, 'propose'>,
  groups: readonly string[],
  epoch: number,
  timeoutMs: number,
  restricts = false,
): Promise<readonly string[]> {
  const confirmed = new Set<string>();
  const sending = groups.map(async (group) => {
    if (await sendEpoch(groupClient, group, epoch, restricts).catch(() => false)) confirmed.add(group);
  });
  const finished = new AbortController();
  const timeout = sleep(timeoutMs, undefined, { signal: finished.signal }).catch(() => undefined);
  await Promise.race([Promise.all(sending), timeout]);
  finished.abort();
  return groups.filter((group) => !confirmed.has(group));
}
