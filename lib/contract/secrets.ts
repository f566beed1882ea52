/** Decides which values are masked: by the policies' patterns, and otherwise by what a key and its value look like. */
import { matchesPattern } from './patterns.ts';
import { type InForce, isRestrictedKey, type PolicyInForce } from './policy.ts';

const SECRET_NAME =
  /passw(?:or)?d|passphrase|secret|token|credential|(?:api|access|private|signing|encryption)[-_./]?key|[-_./](?:pass|pwd)$/i;

/** Credentials inside a value. Every repetition is bounded, so matching takes linear time. */
const SECRET_VALUES: readonly RegExp[] = [
  // The password of a URL.
  /:\/\/[^\s/:@]{0,256}:[^\s/@]{1,2048}@/,
  // A non-empty field in JSON, YAML, a query string or a connection string.
  /(?:passw(?:or)?d|pwd|passphrase|secret|token|(?:api|access|account|private|secret)[-_]?key)["']?[ \t]{0,32}[:=][ \t]{0,32}["']?[^\s"',;&]/i,
  /-----BEGIN [A-Z ]{0,24}PRIVATE KEY/,
  // Tokens of Stripe, GitHub, GitLab and Slack.
  /\b(?:[sr]k_(?:live|test)_|whsec_|gh[pousr]_|github_pat_|glpat-|xox[abp]-)[\w-]{8}/,
];

/**
 * Whether the values of a key are masked. The nearest policy with a matching pattern decides. If no pattern matches, a key is secret when
 * its name or one of `values` looks like a credential. Patterns therefore add to the defaults, and only `!` removes from them.
 */
export function isSecretKey(
  { secret, restricted }: Pick<PolicyInForce, 'secret' | 'restricted'>,
  key: string,
  ...values: readonly (string | null | undefined)[]
): boolean {
  if (isRestrictedKey({ restricted }, key)) return true;
  const fits = ({ value }: InForce<string>): boolean => matchesPattern(value.startsWith('!') ? value.slice(1) : value, key);
  const nearest = secret.find(fits);
  if (nearest === undefined) return SECRET_NAME.test(key) || values.some((value) => SECRET_VALUES.some((form) => form.test(value ?? '')));
  return !secret.some((one) => one.from === nearest.from && one.value.startsWith('!') && fits(one));
}
