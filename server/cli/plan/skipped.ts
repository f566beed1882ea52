/** Decides what stops mean for a run of `apply`: which namespaces it leaves alone, and which stops it ends. Pure. */
import { editId } from '../../../lib/changes/edit.ts';
import type { WriteOrder } from '../../../lib/changes/write-order.ts';
import type { Stop } from '../../../lib/contract/schemas/stops.ts';
import { binds, isOrdinary } from '../../../lib/contract/stops.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';

/** What a run would do to a key that its files cover. */
export interface Outcome {
  /** `respelled`: it changes only the type, or the spelling of the same data. */
  readonly kind: 'equal' | 'respelled' | 'changed';
  /** Of the entry that the run has read; 0 for none. */
  readonly revision: number;
}

export interface Intent {
  readonly outcomeOf: (namespace: string, key: string) => Outcome | undefined;
  readonly hasRollout: (namespace: string) => boolean;
  /** Whether `--overwrite` names a key. */
  readonly overwrites: (namespace: string, key: string) => boolean;
  readonly after?: WriteOrder['after'] | undefined;
}

/** A stop of a key that a run covers. */
export interface CoveredStop extends Pick<Stop, 'namespace' | 'key' | 'id'> {
  /** Set if the run ends the stop, as long as the entry has this revision. */
  readonly revision?: number | undefined;
  /** Set if it ends the stop although the files differ. */
  readonly overwrites?: true | undefined;
}

export interface Skipped {
  /** Those with a stop, and those that depend on one of them. */
  readonly namespaces: ReadonlySet<string>;
  /** The stops that bind this run. */
  readonly stops: readonly Stop[];
}

/** Half a commit is a state that nobody has reviewed, so one stop excludes its whole namespace, and those that have to follow it. */
function withDependents(stops: readonly Stop[], after: Intent['after']): Skipped {
  const namespaces = new Set(stops.map(({ namespace }) => namespace));
  for (const skipped of namespaces) for (const [dependent, firsts] of after ?? []) if (firsts.has(skipped)) namespaces.add(dependent);
  return { namespaces, stops };
}

/** Whether a user has written a new value, and undone nothing since. An undo may have been meant for the spelling or the type. */
function hasNewValue(stops: readonly Stop[]): boolean {
  const writes = stops.filter(({ cause }) => cause === 'overwritten' || cause === 'undone');
  return writes.toSorted((a, b) => Date.parse(a.time) - Date.parse(b.time) || a.id - b.id).at(-1)?.cause === 'overwritten';
}

export function coveredStops(all: readonly Stop[], { outcomeOf, overwrites }: Intent): readonly CoveredStop[] {
  return [...groupBy(all, editId).values()].flatMap((stops) => {
    const outcome = stops[0] && outcomeOf(stops[0].namespace, stops[0].key);
    if (outcome === undefined) return [];
    const { kind, revision } = outcome;
    const agrees = kind === 'equal' || (kind === 'respelled' && hasNewValue(stops));
    return stops.map((stop): CoveredStop => {
      const { namespace, key, id } = stop;
      if (agrees) return { namespace, key, id, revision };
      return isOrdinary(stop) && overwrites(namespace, key) ? { namespace, key, id, revision, overwrites: true } : { namespace, key, id };
    });
  });
}

const idOf = ({ namespace, id }: CoveredStop | Stop): string => `${namespace} ${id}`;

/** A saved plan ends only stops that it has read. Its options count, and so do those of the run that applies it. */
export function coveredBySaved(saved: readonly CoveredStop[], current: readonly CoveredStop[]): readonly CoveredStop[] {
  const byId = new Map(current.map((one) => [idOf(one), one]));
  return saved.map((one) => (one.revision === undefined ? (byId.get(idOf(one)) ?? one) : one));
}

export function skippedFor(all: readonly Stop[], covered: readonly CoveredStop[], { outcomeOf, hasRollout, after }: Intent): Skipped {
  const ending = new Set(covered.filter(({ revision }) => revision !== undefined).map(idOf));
  const isChanged = ({ namespace, key }: Stop): boolean => (outcomeOf(namespace, key)?.kind ?? 'equal') !== 'equal';
  return withDependents(
    all.filter((stop) => !ending.has(idOf(stop)) && isChanged(stop) && binds(stop, hasRollout(stop.namespace))),
    after,
  );
}
