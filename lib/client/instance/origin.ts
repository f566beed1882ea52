/** The transitions of the machine in `machine.ts` that keep the end of a candidate from uncovering values that the program has skipped. */
import { ID_SEPARATOR } from '../view/merge.ts';
import type { Instance, InstanceOptions, Values } from './types.ts';
import { type Program, isLoaded } from './program.ts';
import {
  hasServed,
  hasUsedPermit,
  haveSameCandidate,
  isFailing,
  effectiveValues,
  needsSwitch,
  areSame,
  targetOf,
  isPlaceholder,
} from './values.ts';

const rolloutsOf = ({ candidate }: Values): readonly string[] => candidate?.ids.flatMap((id) => id.split(ID_SEPARATOR)) ?? [];

/** The value of `origin` once the program has `next`. */
export function originAfter<V extends Values>(state: Instance<V>, next: V, options: InstanceOptions): Instance<V>['origin'] {
  const { current, origin, program } = state;
  if (next.candidate === undefined) {
    // A return to what the program would get anyway must not delay later values.
    const { files, environment } = targetOf({ ...state, origin: null }, options);
    return origin?.isReturning === true && (files !== origin.ran.files || environment !== origin.ran.environment) ? origin : null;
  }
  if (isPlaceholder(current) || options.unpaced === true) return origin;
  const { published } = next.candidate;
  if (haveSameCandidate(current, next)) return originAfterWrite(state, next, published, options);
  if (current.candidate !== undefined) {
    // Overlapping candidates share one origin, until all that the program runs is published.
    if (areSame(current, published)) return null;
    return origin ?? (areSame(current, next) ? null : lastWorkingOrigin(state, published));
  }
  // A program that is reloaded skips every write to its variables, also one that is still to come.
  const skipsValues = (options.starts && options.reloads) || needsSwitch(state, published, options);
  if (hasServed(state, options)) return skipsValues ? { ran: effectiveValues(state), isReturning: false } : null;
  // The candidate interrupts a switch, so the program may never have run `current`.
  const runsFallback = current === state.lastKnownGood || (state.knownBad !== null && program.phase === 'running' && !isLoaded(program));
  return isFailing(state) && !runsFallback ? origin : lastWorkingOrigin(state, published);
}

/** An origin that skips only variables follows the files that the program reloads beneath its candidate. */
function originAfterWrite<V extends Values>(state: Instance<V>, next: V, published: V, options: InstanceOptions): Instance<V>['origin'] {
  const { current, origin } = state;
  const skipsOnlyVariables = options.starts && options.reloads && origin?.ran.files === current.candidate?.published.files;
  if (origin === null || !skipsOnlyVariables || current.files === next.files) return origin;
  return { ...origin, ran: effectiveValues({ ...state, current: published, started: origin.ran.mix?.started ?? origin.ran }) };
}

function lastWorkingOrigin<V extends Values>({ lastKnownGood, hasWorked }: Instance<V>, published: V): Instance<V>['origin'] {
  return hasWorked && lastKnownGood !== null && !areSame(lastKnownGood, published) ? { ran: lastKnownGood, isReturning: false } : null;
}

/** A program that is failing, or still has its permit, does not wait after a rollback. So it returns to its origin as after a rejection. */
export function retreat<V extends Values, P extends Program>(state: Instance<V, P>): Instance<V, P> {
  const { origin, current, offered } = state;
  if (origin === null || !(isFailing(state) || hasUsedPermit(state))) return state;
  const hasEnded = rolloutsOf(current).some((id) => !rolloutsOf(offered).includes(id));
  return hasEnded && !areSame(current, offered) ? { ...state, origin: { ...origin, isReturning: true } } : state;
}

/** Like `retreat`, if the rollback comes while the program is being stopped for the candidate. */
export function retreatBeforeStart<V extends Values>(state: Instance<V>, options: InstanceOptions): Instance<V> {
  const values = state.permit?.values;
  if (values?.candidate === undefined || !hasUsedPermit(state)) return state;
  const { origin } = retreat({ ...state, current: values, origin: originAfter(state, values, options) });
  return origin?.isReturning === true ? { ...state, origin } : state;
}
