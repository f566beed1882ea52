/** Converts the conditions of an access rule to and from text, with one condition per line. */
import type { AccessCondition } from './schemas/people.ts';

const STARTS_WITH = ' starts with ';
/** Operators of other languages around the first "=", such as "!=" and "==". Taken as parts of a name or value, they would make a rule that never holds. */
const OTHER_OPERATOR = /^[!<>~^*$+:]=|=[=~>]/;

/** Removes surrounding spaces, and then one pair of quotes. */
function unquoted(text: string): string {
  return text.trim().replace(/^(["'])(.*)\1$/, '$2');
}

/** Quotes a value that would otherwise be read differently. */
function quoted(value: string): string {
  return unquoted(value) === value ? value : `"${value}"`;
}

export function conditionText(condition: AccessCondition): string {
  return 'is' in condition
    ? `${condition.claim} = ${quoted(String(condition.is))}`
    : `${condition.claim}${STARTS_WITH}${condition.startsWith}`;
}

/** Parses conditions. If a line is not a condition, returns the first such line. */
export function readConditions(text: string): { readonly conditions: readonly AccessCondition[] } | { readonly fault: string } {
  const conditions: AccessCondition[] = [];
  for (const line of text.split('\n').map((each) => each.trim())) {
    if (line === '') continue;
    const starts = line.indexOf(STARTS_WITH);
    const equals = line.indexOf('=');
    // The first separator counts, because the value may contain the other one.
    if (starts > 0 && (equals === -1 || starts < equals))
      conditions.push({ claim: line.slice(0, starts).trim(), startsWith: unquoted(line.slice(starts + STARTS_WITH.length)) });
    else if (equals > 0 && !OTHER_OPERATOR.test(line.slice(equals - 1, equals + 2)))
      conditions.push({ claim: line.slice(0, equals).trim(), is: unquoted(line.slice(equals + 1)) });
    else return { fault: line };
  }
  return { conditions };
}
