/** Warns of paused rollouts. It names no namespace, because everybody with read access sees the status. */
import type { Warning } from '../../lib/contract/cluster.ts';
import { cliCommand, helpFields, sentence } from '../../lib/contract/sentence.ts';
import type { NodeGroups } from './node-groups.ts';
import type { ReplicaReport } from './status.ts';

/** Only the leader of a group reports them, because another replica may be outdated. */
export function pausedRolloutWarnings(host: Pick<NodeGroups, 'machine'>, { group, leads }: ReplicaReport): readonly Warning[] {
  try {
    if (!leads || host.machine(group)?.hasPausedRollout() !== true) return [];
  } catch {
    // The status has to work on a damaged state, which other reads report.
    return [];
  }
  const help = sentence`Find it with "${cliCommand('requests list')}". "${cliCommand('rollout status NAMESPACE')}" gives the cause, and how to continue.`;
  return [{ code: 'rollout-paused', group, text: 'A rollout is paused, and waits for a decision.', ...helpFields(help) }];
}
