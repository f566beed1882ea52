/** Describes in words the instances that do not run the current values, for the console and the command line alike. */
import { failureText } from '../contract/instances.ts';
import { type Condition, type UnavailableState } from '../contract/restarts.ts';
import type { InstanceCondition, Restarts } from '../contract/schemas/restarts.ts';
import type { UnavailableInstance } from '../contract/schemas/rollouts.ts';
import { durationText } from '../kernel/duration-text.ts';
import { joinTruncated } from '../kernel/truncate.ts';
import { countOf } from '../kernel/count-of.ts';

export const CONDITION_LABELS: Readonly<Record<Condition, string>> = {
  fallback: 'on last known good values',
  waiting: 'waiting to restart',
};

export const UNAVAILABLE_LABELS: Readonly<Record<UnavailableState, string>> = {
  failing: 'failing',
  unready: 'not ready',
  switching: 'holding a restart permit',
};

const NAMED_MAX = 3;

/** Such as "failing for 15 s: the HTTP probe returned status 500". */
function unavailableText({ state, vanished, forMs, failure }: UnavailableInstance): string {
  return `${vanished === true ? 'gone without a shutdown' : UNAVAILABLE_LABELS[state]} for ${durationText(forMs)}${failure === undefined ? '' : `: ${failureText(failure)}`}`;
}

/** Names the instances that count against `maxUnavailable`; null if there are none. @param qualified as for `conditionLine` */
export function unavailableLine(instances: readonly UnavailableInstance[] = [], qualified = false): string | null {
  const names = instances.map((one) => `${one.name}${qualified ? ` in ${one.namespace}` : ''} (${unavailableText(one)})`);
  return names.length === 0 ? null : `${countOf(names.length, 'instance')} unavailable: ${joinTruncated(names, NAMED_MAX)}`;
}

/** Such as "2 instances waiting to restart: web-1, web-2"; null if there are none. @param qualified whether names have their namespace */
export function conditionLine({ counts, instances }: Restarts, condition: Condition, qualified = false): string | null {
  // Nodes of 0.10.0 list some waiting instances as `held`.
  const isWaiting = condition === 'waiting';
  const count = counts[condition] + (isWaiting ? counts.held : 0);
  if (count === 0) return null;
  const nameOf = ({ namespace, name, failure }: InstanceCondition): string =>
    `${name}${qualified ? ` in ${namespace}` : ''}${failure === undefined ? '' : ` (${failureText(failure)})`}`;
  const names = instances.filter((one) => (one.condition !== 'fallback') === isWaiting).map(nameOf);
  const named = names.length === 0 ? '' : `: ${joinTruncated(names, Math.min(NAMED_MAX, names.length), count)}`;
  return `${countOf(count, 'instance')} ${CONDITION_LABELS[condition]}${named}`;
}
