/** Describes in words the instances that do not run the current values, for the console and the command line alike. */
import { failureText } from '../contract/instances.ts';
import { type Condition, type UnavailableState } from '../contract/restarts.ts';
import type { InstanceCondition, RestartHold, Restarts } from '../contract/schemas/restarts.ts';
import type { UnavailableInstance } from '../contract/schemas/rollouts.ts';
import { durationText } from '../kernel/duration-text.ts';
import { joinTruncated } from '../kernel/truncate.ts';
import { countOf } from '../kernel/count-of.ts';

export const CONDITION_LABELS: Readonly<Record<Condition, string>> = {
  fallback: 'on last known good values',
  held: 'held back',
  waiting: 'waiting to restart',
};

export const UNAVAILABLE_LABELS: Readonly<Record<UnavailableState, string>> = {
  failing: 'failing',
  unready: 'not ready',
  switching: 'holding a restart permit',
};

const NAMED_MAX = 3;

/** Such as "failing for 15 s: the HTTP probe returned status 500". */
function unavailableText({ state, forMs, failure }: UnavailableInstance): string {
  return `${UNAVAILABLE_LABELS[state]} for ${durationText(forMs)}${failure === undefined ? '' : `: ${failureText(failure)}`}`;
}

/** Names the instances that count against `maxUnavailable`; null if there are none. @param qualified as for `conditionLine` */
export function unavailableLine(instances: readonly UnavailableInstance[] = [], qualified = false): string | null {
  const names = instances.map((one) => `${one.name}${qualified ? ` in ${one.namespace}` : ''} (${unavailableText(one)})`);
  return names.length === 0 ? null : `${countOf(names.length, 'instance')} unavailable: ${joinTruncated(names, NAMED_MAX)}`;
}

/** Such as "2 instances held back: web-1, web-2"; null if there are none. @param qualified whether names have their namespace */
export function conditionLine({ counts, instances }: Restarts, condition: Condition, qualified = false): string | null {
  const count = counts[condition];
  if (count === 0) return null;
  const nameOf = ({ namespace, name, failure }: InstanceCondition): string =>
    `${name}${qualified ? ` in ${namespace}` : ''}${failure === undefined ? '' : ` (${failureText(failure)})`}`;
  const names = instances.filter((one) => one.condition === condition).map(nameOf);
  const named = names.length === 0 ? '' : `: ${joinTruncated(names, Math.min(NAMED_MAX, names.length), count)}`;
  return `${countOf(count, 'instance')} ${CONDITION_LABELS[condition]}${named}`;
}

/** The instances that are down in the services on hold, or in one of them. They count against `maxUnavailable` after a release too. */
export function downOnHold(restarts: Restarts | null | undefined, service?: string): readonly UnavailableInstance[] {
  const held = new Set(restarts?.holds.map((hold) => hold.service).filter((name) => name === (service ?? name)));
  return restarts?.unavailable?.filter((one) => one.state !== 'switching' && held.has(one.service)) ?? [];
}

/** Takes the place of the advice to undo or fix, while a hold is `idle`. */
export const IDLE_TEXT = 'The hold stops no instance, and none is down. If the failure had another cause, release it';

/** What ends a hold besides a release. */
export function fixText(keys: RestartHold['keys']): string {
  if (keys === undefined) return 'Its keys are unknown, so write a fix, and then release it';
  if (keys.length === 1) return `Write a fix to ${keys[0]?.key}, or release it`;
  return 'Undo or fix all its keys in one write, or release it';
}
