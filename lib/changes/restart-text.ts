/** Describes in words the instances that do not run the current values, for the console and the command line alike. */
import { failureText } from '../contract/instances.ts';
import type { Condition } from '../contract/restarts.ts';
import type { InstanceCondition, Restarts } from '../contract/schemas/restarts.ts';
import { joinTruncated } from '../kernel/truncate.ts';
import { countOf } from '../kernel/count-of.ts';

export const CONDITION_LABELS: Readonly<Record<Condition, string>> = {
  fallback: 'on last known good values',
  held: 'held back',
  waiting: 'waiting to restart',
};

export const LOCKED_OUT_LABEL = 'locked out: lacks the reveal permission';

const NAMED_MAX = 3;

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
