'use client';

import { isSamePlan, rolloutInForce } from '../../lib/contract/rollouts.ts';
import { usePolicies } from '../policies/environment.tsx';
import type { RolloutPreviews } from './rollout-notice.tsx';

export interface ChangedKeys {
  readonly namespace: string;
  readonly edits: readonly { readonly key: string }[];
}

/** A preview has the rule of its whole namespace. This puts in the rule of the changed keys, whose folder may have a policy of its own. */
export function useKeyPreviews(previews: RolloutPreviews, changes: readonly ChangedKeys[]): RolloutPreviews {
  const policies = usePolicies(changes.map(({ namespace }) => namespace));
  const result = new Map(previews);
  for (const { namespace, edits } of changes) {
    const preview = previews.get(namespace);
    const whole = rolloutInForce(namespace, policies.get);
    const { plan, requiredBy } = rolloutInForce(
      namespace,
      policies.get,
      edits.map(({ key }) => key),
    );
    if (preview && (requiredBy !== whole.requiredBy || !isSamePlan(plan, whole.plan)))
      result.set(namespace, { ...preview, required: requiredBy !== null, plan: { ...plan, stages: [...plan.stages] } });
  }
  return result;
}
