/** The request headers that carry a version token. A token in any other header would be ignored, and an old value served. */
import { HEADERS } from '../../lib/contract/headers.ts';

/** The header that the manual teaches, and the two in which responses carry a token. */
export const TOKEN_HEADERS = [HEADERS.minVersion, HEADERS.token, HEADERS.version] as const;

const CORRECT: ReadonlySet<string> = new Set(TOKEN_HEADERS.map((name) => name.toLowerCase()));

/** Patterns for a word with one slip: two adjacent letters may be missing, wrong or swapped, or have a third between them. */
function withSlip(word: string): string[] {
  return Array.from({ length: word.length - 1 }, (_, at) => `${word.slice(0, at)}.{0,3}${word.slice(at + 2)}`);
}

const ENDINGS = ['minversion', 'minimumversion', 'mintoken', 'versiontoken', 'token', 'version'];
/** Matches the letters of a name, without a leading `x`. */
const MISSPELT = new RegExp(`^(?:minversion|${ENDINGS.flatMap((ending) => withSlip(`confman${ending}`)).join('|')})$`);

/** Names that have passed the check, so that a request costs one lookup for each header. */
const passed = new Set<string>();
const PASSED_MAX = 512;
const NAME_CHARS_MAX = 64;

/**
 * Returns the first header that was meant to be one of `TOKEN_HEADERS`; null if there is none.
 *
 * @param headers by their names in lower case
 */
export function misspeltTokenHeader(headers: object): string | null {
  for (const name in headers) {
    if (passed.has(name) || name.length > NAME_CHARS_MAX) continue;
    if (!CORRECT.has(name) && MISSPELT.test(name.replaceAll(/^x|[^a-z]/g, ''))) return name;
    if (passed.size === PASSED_MAX) passed.clear();
    passed.add(name);
  }
  return null;
}
