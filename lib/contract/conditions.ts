/** Converts the conditions of an access rule to and from text, with one condition per line. */
import type { AccessCondition } from './schemas/people.ts';

const STARTS_WITH = ' starts with ';
/** Operators of other languages around the first "=", such as "!=" and "==". Taken as parts of a name or value, they would make a rule that never holds. */
const OTHER_OPERATOR = /^[!<>~^*$+:]=|=[=~>]/;

/** Removes surrounding spaces, and then one pair of quotes. */
function unquote(text: string): string {
  return text.trim().replace(/^(["'])(.*)\1$/, '$2');
}

/** Quotes a value that would otherwise be read differently. */
function quoteIfNeeded(value: string): string {
  return unquote(value) === value ? value : `"${value}"`;
}

export function conditionText(condition: AccessCondition): string {
  return 'is' in condition
    ? `${condition.claim} = ${quoteIfNeeded(String(condition.is))}`
    : `${condition.claim}${STARTS_WITH}${condition.startsWith}`;
}

/** Parses conditions. If a line is not a condition, returns the first such line. */
export function readConditions(text: string): { readonly conditions: readonly AccessCondition[] } | { readonly fault: string } {
  const conditions: AccessCondition[] = [];
  for (const line of text.split('\n').map((each) => each.trim())) {
    if (line === '') continue;
    const startsWithAt = line.indexOf(STARTS_WITH);
    const equalsAt = line.indexOf('=');
    // The first separator counts, because the value may contain the other one.
    if (startsWithAt > 0 && (equalsAt === -1 || startsWithAt < equalsAt))
      conditions.push({ claim: line.slice(0, startsWithAt).trim(), startsWith: unquote(line.slice(startsWithAt + STARTS_WITH.length)) });
    else if (equalsAt > 0 && !OTHER_OPERATOR.test(line.slice(equalsAt - 1, equalsAt + 2)))
      conditions.push({ claim: line.slice(0, equalsAt).trim(), is: unquote(line.slice(equalsAt + 1)) });
    else return { fault: line };
  }
  return { conditions };
}
