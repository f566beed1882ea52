/** The candidates of rollouts among the snapshots of several namespaces. */
import type { Snapshot } from '../../../../../lib/client/view/state.ts';

export function hasCandidate(settings: readonly Snapshot[]): boolean {
  return settings.some(({ rollout }) => rollout !== undefined);
}

export function published(settings: readonly Snapshot[]): readonly Snapshot[] {
  return settings.map((snapshot) => snapshot.rollout?.published ?? snapshot);
}

/** Finds a candidate that makes no difference. @param output returns all that the consumer gets from some settings */
export function unusedCandidate(settings: readonly Snapshot[], output: (settings: readonly Snapshot[]) => unknown): Snapshot | undefined {
  return settings.find((candidate) => {
    const { rollout } = candidate;
    if (rollout === undefined) return false;
    try {
      return (
        JSON.stringify(output(settings)) === JSON.stringify(output(settings.map((one) => (one === candidate ? rollout.published : one))))
      );
    } catch {
      // The candidate may be what breaks a template, or what repairs it.
      return false;
    }
  });
}
