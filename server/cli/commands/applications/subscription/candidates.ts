/** The candidates of rollouts among the snapshots of several namespaces. */
import { mergeLayers } from '../../../../../lib/client/view/merge.ts';
import type { Snapshot } from '../../../../../lib/client/view/state.ts';
import { must } from '../../../../../lib/kernel/assert.ts';

export function hasCandidate(settings: readonly Snapshot[]): boolean {
  return settings.some(({ rollout }) => rollout !== undefined);
}

export function published(settings: readonly Snapshot[]): readonly Snapshot[] {
  return settings.map((snapshot) => snapshot.rollout?.published ?? snapshot);
}

type Candidate = NonNullable<Snapshot['rollout']>;

/** The candidates of a snapshot together, and that of each layer alone. `published` is the snapshot without it. */
function candidatesOf({ rollout, layers = [] }: Snapshot): readonly Candidate[] {
  if (rollout === undefined) return [];
  const alone = layers.flatMap(({ rollout: own }, at) => {
    if (own === undefined || own.id === rollout.id) return [];
    const without = layers.with(at, own.published);
    return { id: own.id, published: mergeLayers(without.slice(0, -1), must(without.at(-1), 'there are layers'), null) };
  });
  return [rollout, ...alone];
}

/**
 * Finds a candidate that makes no difference.
 *
 * @param output returns all that the consumer gets from some settings
 * @returns its snapshot, in which `rollout` names only that candidate
 */
export function unusedCandidate(settings: readonly Snapshot[], output: (settings: readonly Snapshot[]) => unknown): Snapshot | undefined {
  for (const snapshot of settings) {
    const rollout = candidatesOf(snapshot).find((candidate) => {
      try {
        return (
          JSON.stringify(output(settings)) === JSON.stringify(output(settings.map((one) => (one === snapshot ? candidate.published : one))))
        );
      } catch {
        // The candidate may be what breaks a template, or what repairs it.
        return false;
      }
    });
    if (rollout !== undefined) return { ...snapshot, rollout };
  }
  return undefined;
}
