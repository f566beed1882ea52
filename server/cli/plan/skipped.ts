/** Decides what stops mean for a command that does not name its keys: which namespaces it leaves alone, and which stops it ends. Pure. */
import type { WriteOrder } from '../../../lib/changes/write-order.ts';
import type { Stop } from '../../../lib/contract/schemas/stops.ts';
import { binds } from '../../../lib/contract/stops.ts';

/** What a run would do. */
export interface Intent {
  /** For a key that it covers: `changed`, or else the revision with which its files agree (0: no entry). */
  readonly outcomeOf: (namespace: string, key: string) => 'changed' | number | undefined;
  readonly hasRollout: (namespace: string) => boolean;
  readonly after?: WriteOrder['after'] | undefined;
}

/** A stop of a key that a run covers. It has a `revision` if the files agree with that. */
export interface CoveredStop extends Pick<Stop, 'namespace' | 'key'> {
  readonly id: number;
  readonly revision?: number | undefined;
}

export interface Skipped {
  /** Those with a stop, and those that depend on one of them. */
  readonly namespaces: ReadonlySet<string>;
  /** The stops that bind this run. */
  readonly stops: readonly Stop[];
}

/** Half a commit is a state that nobody has reviewed, so one stop excludes its whole namespace, and those that have to follow it. */
export function withDependents(stops: readonly Stop[], after: Intent['after']): Skipped {
  const namespaces = new Set(stops.map(({ namespace }) => namespace));
  for (const skipped of namespaces) for (const [dependent, firsts] of after ?? []) if (firsts.has(skipped)) namespaces.add(dependent);
  return { namespaces, stops };
}

export function skippedFor(all: readonly Stop[], { outcomeOf, hasRollout, after }: Intent): Skipped {
  return withDependents(
    all.filter((stop) => outcomeOf(stop.namespace, stop.key) === 'changed' && binds(stop, hasRollout(stop.namespace))),
    after,
  );
}

export function coveredStops(all: readonly Pick<Stop, 'namespace' | 'key' | 'id'>[], { outcomeOf }: Intent): readonly CoveredStop[] {
  return all.flatMap(({ namespace, key, id }) => {
    const outcome = outcomeOf(namespace, key);
    return outcome === undefined ? [] : { namespace, key, id, revision: outcome === 'changed' ? undefined : outcome };
  });
}
