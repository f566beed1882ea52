/** The transitions of the machine in `machine.ts` that keep the end of a candidate from uncovering values that may be held back. */
import { ID_SEPARATOR } from '../view/merge.ts';
import type { Candidate, Supervisor, SupervisorOptions, ProgramInput } from './types.ts';
import { hasUsedPermit, haveSameCandidate, isFailing, needsSwitch, isSameInput, targetOf } from './values.ts';

const rolloutsOf = ({ candidate }: ProgramInput): readonly string[] => candidate?.ids.flatMap((id) => id.split(ID_SEPARATOR)) ?? [];

/** The value of `origin` once the program has `next`. */
export function originAfter<W extends ProgramInput>(state: Supervisor<W>, next: W, options: SupervisorOptions): Supervisor<W>['origin'] {
  const { current, origin, evidence, isAccepted, isHeld } = state;
  // A return to a fallback that would happen anyway must not delay a fix.
  if (next.candidate === undefined)
    return origin?.isReturning === true && targetOf({ ...state, origin: null }, options) !== origin.ran ? origin : null;
  if (current.files === '' || options.unpaced === true || haveSameCandidate(current, next)) return origin;
  if (current.candidate !== undefined) return betweenCandidates(state, current.candidate, next.candidate, isSameInput(current, next));
  const { published } = next.candidate;
  const isServing = !isFailing(state) && (options.checked ? evidence.hasPassed : evidence.uptimeAtMs !== null);
  if (isServing || isAccepted || isHeld) return needsSwitch(state, published, options) ? { ran: current, isReturning: false } : null;
  // The candidate interrupts a switch, so the program may never have run `current`.
  const runsFallback = current === state.lastKnownGood || (state.knownBad !== null && evidence.uptimeAtMs === null);
  return isFailing(state) && !runsFallback ? origin : lastWorkingOrigin(state, published);
}

/** The origin of a program whose candidates change. @param keepsValues whether its values stay the same */
function betweenCandidates<W extends ProgramInput>(
  state: Supervisor<W>,
  last: Candidate<W>,
  next: Candidate<W>,
  keepsValues: boolean,
): Supervisor<W>['origin'] {
  const { current, origin, isAccepted } = state;
  if (last.hidesChange?.(next.published) === true) {
    // The last candidate was published or overwritten. A return must not undo a publication, except to avoid values that never ran.
    const isPublished = keepsValues || isSameInput(current, next.published);
    return origin !== null && isPublished && next.hidesChange?.(origin.ran) !== true ? null : origin;
  }
  const ran = (origin ?? lastWorkingOrigin(state, last.published))?.ran;
  // The published values have worked beneath the last candidate, except for those that it overrides.
  const haveWorked = isAccepted && !isFailing(state) && (ran === undefined || last.hidesChange?.(ran) !== true);
  if (isSameInput(last.published, next.published)) return haveWorked ? null : origin;
  return haveWorked ? { ran: last.published, isReturning: false } : (origin ?? lastWorkingOrigin(state, next.published));
}

/** A program that is held back while it has a candidate needs other values than the published ones to return to. */
export function onDelayed<W extends ProgramInput>(state: Supervisor<W>, isHeld: boolean): Supervisor<W> {
  const { current, offered, origin } = state;
  const needsOrigin = isHeld && origin === null && current.candidate !== undefined;
  return { ...state, isHeld, origin: needsOrigin ? lastWorkingOrigin(state, offered.candidate?.published ?? offered) : origin };
}

function lastWorkingOrigin<W extends ProgramInput>({ lastKnownGood, hasWorked }: Supervisor<W>, published: W): Supervisor<W>['origin'] {
  return hasWorked && lastKnownGood !== null && !isSameInput(lastKnownGood, published) ? { ran: lastKnownGood, isReturning: false } : null;
}

/** A program that is failing, or still has its permit, does not wait after a rollback. So it returns to its origin as after a rejection. */
export function retreat<W extends ProgramInput>(state: Supervisor<W>): Supervisor<W> {
  const { origin, current, offered } = state;
  if (origin === null || !(isFailing(state) || hasUsedPermit(state))) return state;
  const hasEnded = rolloutsOf(current).some((id) => !rolloutsOf(offered).includes(id));
  return hasEnded && !isSameInput(current, offered) ? { ...state, origin: { ...origin, isReturning: true } } : state;
}

/** Like `retreat`, if the rollback comes while the program is being stopped for the candidate. */
export function retreatBeforeStart<W extends ProgramInput>(state: Supervisor<W>, options: SupervisorOptions): Supervisor<W> {
  const wanted = state.permit?.wanted;
  if (wanted?.candidate === undefined || !hasUsedPermit(state)) return state;
  const { origin } = retreat({ ...state, current: wanted, origin: originAfter(state, wanted, options) });
  return origin?.isReturning === true ? { ...state, origin } : state;
}
