import { randomInt } from 'node:crypto';

/** Without digits and vowels, a name never contains by chance a number or a word that a test searches for. */
const LETTERS = 'fghjknq';

/** A name that no other test, worker or run has. */
export function uniqueName(): string {
  return `t${Array.from({ length: 12 }, () => LETTERS.charAt(randomInt(LETTERS.length))).join('')}`;
}
