/**
 * Decides whether a new password is acceptable. Lists of leaked passwords have few entries of the required length, and those are made of
 * shorter ones. So the blocklist has parts, and a password is refused if a few of them make up all of it.
 */
import { PASSWORD_CHARS_MIN } from './users.ts';

const PARTS_MAX = 4;
/** Longer texts are not split into parts, which takes quadratic time. */
const SPLIT_CHARS_MAX = 64;
const COMMON_WORDS =
  `password passwort passwd passphrase pass word secret confman config admin administrator root user login guest test default
  master letmein welcome changeme change access hello world iloveyou love you forever trustno1 whatever nothing secure security super
  strong long new old very this is my the and not me it please monkey dragon shadow sunshine princess football baseball basketball soccer
  hockey superman batman spiderman starwars pokemon minecraft computer internet freedom flower cookie cheese chocolate michael jennifer
  jordan charlie ashley jessica daniel thomas hunter killer mustang liverpool arsenal chelsea spring summer autumn winter january february
  march april may june july august september october november december company production prod staging server google microsoft
  manchesterunited correcthorsebatterystaple thequickbrownfox jumpsoverthelazydog maytheforcebewithyou loremipsumdolorsitamet
  tobeornottobe opensesame supercalifragilisticexpialidocious onetwothreefourfive`.split(/\s+/);
/** Any stretch of these, in either direction, is one part. */
const SEQUENCES = [
  'abcdefghijklmnopqrstuvwxyz',
  '01234567890123456789',
  '12345678910111213141516',
  '1234567890qwertyuiopasdfghjklzxcvbnm',
  'qwertzuiopasdfghjklyxcvbnm',
  'azertyuiopqsdfghjklmwxcvbn',
  '1qaz2wsx3edc4rfv5tgb6yhn7ujm8ik9ol0p',
  'qazwsxedcrfvtgbyhnujmikolp',
  'zaq12wsxcde34rfvbgt56yhn',
  '1q2w3e4r5t6y7u8i9o0p',
  'a1b2c3d4e5f6g7h8i9',
  '11223344556677889900',
  '111222333444555666777888999',
  '147258369',
].flatMap((text) => [text, Array.from(text).toReversed().join('')]);
const LOOKALIKES: Readonly<Record<string, string>> = { '@': 'a', 4: 'a', 3: 'e', 1: 'i', '!': 'i', 0: 'o', $: 's', 5: 's', 7: 't' };

const fold = (text: string): string =>
  text
    .normalize('NFKC')
    .toLowerCase()
    .replaceAll(/[\s._-]/g, '');
const replaceLookalikes = (text: string): string => text.replaceAll(/[@431!0$57]/g, (one) => LOOKALIKES[one] ?? one);

function isPart(part: string, words: ReadonlySet<string>): boolean {
  if (words.has(replaceLookalikes(part)) || /^(?:\d{1,4}|[!@#$%^&*?+]+)$/.test(part)) return true;
  return part.length >= 3 && SEQUENCES.some((sequence) => sequence.includes(part));
}

function isGuessable(text: string, words: ReadonlySet<string>): boolean {
  if (text.length > SPLIT_CHARS_MAX) return false;
  // `fewest[n]` is the fewest parts that make up the first n characters. A repetition of up to 8 characters is one part.
  const fewest = [0];
  for (let end = 1; end <= text.length; end += 1) {
    const counts = fewest.map((count, start) => {
      const part = text.slice(start, end);
      return count < PARTS_MAX && (isPart(part, words) || /^(.{1,8})\1+$/su.test(part)) ? count + 1 : Infinity;
    });
    fewest.push(Math.min(...counts));
  }
  return fewest.at(-1) !== Infinity;
}

/**
 * @param names username and display name, which count as common words
 * @returns why the password is refused; null if it is acceptable
 */
export function passwordError(password: string, names: readonly string[]): string | null {
  if (Array.from(password).length < PASSWORD_CHARS_MIN) return `a password has at least ${PASSWORD_CHARS_MIN} characters`;
  const words = new Set(
    [...COMMON_WORDS, ...names, ...names.flatMap((name) => name.split(/[\s._-]+/))].map((word) => replaceLookalikes(fold(word))),
  );
  const text = fold(password);
  // A repeated text is as guessable as one copy of it.
  const unit = /^(.+?)\1+$/su.exec(text)?.[1] ?? text;
  return unit.length <= 8 || isGuessable(text, words) || isGuessable(unit, words)
    ? 'this password is too easy to guess: it consists of common passwords, sequences, repetitions or your name. Try several unrelated words'
    : null;
}
