/** Keeps the rollout of a reset from publishing an inherited value that it has not tested. */
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { ProposedChange } from '../../state/types.ts';

/**
 * Instances that override a key are unaffected by its source's rollouts, and a reset to an equal value affects none either.
 *
 * @throws ServiceError `rollout-required` if a source has changed a deleted key since the rollout started
 */
export async function requireTestedResets(
  { reads, rules }: Services,
  caller: Call,
  { namespace, changes }: { readonly namespace: string; readonly changes: readonly ProposedChange[] },
  startedMs: number,
): Promise<void> {
  const call = withRestricted(linearizable(caller), 'unchecked');
  const resets = changes.filter(({ op }) => op === 'delete');
  for (const source of rules.sources(namespace)) {
    const latest = await Promise.all(
      resets.map(async ({ key }) =>
        reads.read(source, { type: 'history', namespace: source, key, beforeRevision: null, rowsMax: 1 }, call),
      ),
    );
    // Both times are from the hybrid logical clock, which nodes exchange, so they are comparable across groups.
    const changed = latest.flatMap(({ data }) => data.rows).find(({ timeMs }) => timeMs >= startedMs);
    if (changed === undefined) continue;
    throw new ServiceError(
      'rollout-required',
      `${changed.key} has changed in ${source} since this rollout started, so the value that it would inherit is untested: roll back, and start again`,
    );
  }
}
