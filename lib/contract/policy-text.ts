/** Describes the effect of a policy in the same way for the API, the command line and the console. */
import { joinTruncated } from '../kernel/truncate.ts';
import type { PatternMatch, PolicyChange } from './schemas/policies.ts';

type MatchedEntries = Pick<PatternMatch, 'count' | 'items'>;

/** The API counts entries, and the console keys. */
type Noun = 'entry' | 'key';
const PLURALS = { entry: 'entries', key: 'keys' } as const;

export function countText({ count }: MatchedEntries, complete: boolean, noun: Noun = 'entry'): string {
  return `${complete ? '' : 'at least '}${count} ${count === 1 ? noun : PLURALS[noun]}`;
}

export function unmatchedText(field: string, pattern: string, complete: boolean, noun: Noun): string {
  return `${field} ${pattern} matches no ${noun}${complete ? '' : ' among those that could be scanned'}`;
}

export function exposedText(exposed: MatchedEntries, complete: boolean, noun: Noun): string {
  const become = exposed.count === 1 ? 'becomes' : 'become';
  return `${countText(exposed, complete, noun)} ${become} readable without the reveal permission: ${namesText(exposed)}`;
}

export function namesText({ count, items }: MatchedEntries): string {
  const names = items.map(({ namespace, key }) => `${namespace} ${key}`);
  return joinTruncated(names, names.length, count);
}

/** One line for each pattern that matches anything. The others are among the warnings. */
export function matchLines(matches: PolicyChange['matches']): readonly string[] {
  return (matches?.patterns ?? [])
    .filter(({ count }) => count > 0)
    .map((one) => `${one.field} ${one.pattern} matches ${countText(one, matches?.complete === true)}: ${namesText(one)}`);
}
