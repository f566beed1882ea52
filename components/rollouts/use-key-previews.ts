'use client';

import type { UndoFacts } from '../../lib/changes/rollout-text.ts';
import { isSamePlan, rolloutInForce } from '../../lib/contract/rollouts.ts';
import { usePolicies } from '../policies/environment.tsx';
import type { RolloutPreviews } from './rollout-notice.tsx';

export interface ChangedKeys extends UndoFacts {
  readonly namespace: string;
  readonly edits: readonly { readonly key: string }[];
}

/**
 * A preview has the rule of its whole namespace. This puts in the rule of the changed keys, whose folder may have a policy of its own,
 * and whether they are an undo.
 */
export function useKeyPreviews(previews: RolloutPreviews, changes: readonly ChangedKeys[]): RolloutPreviews {
  const policies = usePolicies(changes.map(({ namespace }) => namespace));
  const result = new Map(previews);
  for (const { namespace, edits, isUndo, skipsBake } of changes) {
    const preview = previews.get(namespace);
    if (!preview) continue;
    const whole = rolloutInForce(namespace, policies.get);
    const { plan, requiredBy } = rolloutInForce(
      namespace,
      policies.get,
      edits.map(({ key }) => key),
    );
    const isSame = requiredBy === whole.requiredBy && isSamePlan(plan, whole.plan);
    const rule = isSame ? {} : { required: requiredBy !== null, plan: { ...plan, stages: [...plan.stages] } };
    result.set(namespace, { ...preview, ...rule, isUndo, skipsBake });
  }
  return result;
}
