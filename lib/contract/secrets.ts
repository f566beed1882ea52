/** Decides which values are masked: by the policies' patterns, and otherwise by what a key and its value look like. */
import { EMBEDDED_CHARS_MIN, fingerprintFinder, fingerprintOf, type SecretFingerprint } from './fingerprints.ts';
import { isRestrictedKey, type Patterns, patternsOfKey } from './policy.ts';

const SECRET_NAME =
  /passw(?:or)?d|passphrase|secret|token|credential|(?:api|access|private|secret|signing|encryption|master)[-_./]?key|[-_./](?:pass|pwd)$/i;
/** The name ends in the secret's word, unlike `MAX_TOKENS` or `PASSWORD_MIN_LENGTH`. */
const SECRET_ENDING = new RegExp(`(?:${SECRET_NAME.source})$`, 'i');
const SALT_NAME = /(?:(?:^|[-_./])(?:salt|SALT|pepper|PEPPER)|Salt|Pepper)$/;
/** Names of credentials, unless the value is a switch or an `AUTH_METHOD`. */
const AUTH_NAME = /(?:[-_./]auth|(?:slack|discord|teams).?webhook(?:.?url)?)$/i;
const AUTH_METHOD = /^(?:basic|bearer|digest|plain|login|ldap|oauth2?|oidc|saml|jwt|(?:en|dis)abled|required|optional)$/i;
/** Names of cryptographic keys, but also of partition, cache and routing keys: the value decides. */
const KEY_NAME = /(?:(?:^|[-_./])(?:key|KEY)|Key)[sS]?(?:[-_]?\d{1,2})?$/;
const PUBLIC_NAME = /public|publishable/i;
/** Names of settings that are about a secret, such as `TOKEN_URL`. */
const METADATA_NAME = /(?:url|uri|endpoint|host|path|file|dir|name|id|header|type|prefix|issuer|audience|backend|ttl)$/i;
const BOOLEAN_VALUE = /^(?:true|false|yes|no|on|off)$/i;
const TRIVIAL_VALUE = /^(?:true|false|yes|no|on|off|none|null|\d{0,7})$/i;
/** A URL without a user, query or fragment. The group is its path. */
const BARE_URL = /^[a-z][a-z\d+.-]{0,32}:\/\/[^\s/@?#]+(\/[^\s@?#]*)?$/i;
/** A short word, a number, or words in camel case. */
const WORDS = /^(?:(?:[A-Z]?[a-z]{2,14}|[A-Z]{2,14})(?:[A-Z][a-z]{2,14}){0,8}(?:Id|ID|At|By)?[vV]?\d{0,4}|\d{1,8})$/;
const RANDOM_CHARS_MIN = 12;

/** Credentials inside a value. Every repetition is bounded, so matching takes linear time. */
const SECRET_VALUES: readonly RegExp[] = [
  // The password of a URL, or of a data source name of Go's MySQL driver.
  /:\/\/[^\s/:@]{0,256}:[^\s/@]{1,2048}@|:[^\s:]{1,256}@(?:tcp|unix)\(/,
  // A field in JSON, YAML, a query string or a connection string that is neither empty nor a boolean.
  /(?:passw(?:or)?d|pwd|passphrase|secret|token|(?:api|access|account|private|secret)[-_]?key)["']?[ \t]{0,32}[:=][ \t]{0,32}(?!(?:true|false)(?:$|[\r\n,;&}]| {1,32}[#}]))["']?[^\s"',;&]/i,
  // The value of an Authorization header, and webhooks whose URL is the credential.
  /(?:^|["':=] ?)(?:Bearer \S|Basic \w{1,64}[A-Z\d][\w+/=]{4})|hooks\.slack\.com\/|discord\.com\/api\/webhooks/,
  /-----BEGIN [A-Z ]{0,24}PRIVATE KEY/,
  // Tokens of Stripe, GitHub, GitLab and Slack.
  /\b(?:[sr]k_(?:live|test)_|whsec_|gh[pousr]_|github_pat_|glpat-|xox[abp]-)[\w-]{8}/,
];
/** A field whose value decides whether it is a secret. */
const KEY_FIELD = /(?<![\w.-])([\w.-]{0,64}(?:keys?|salt|pepper))["']?[ \t]{0,32}[:=][ \t]{0,32}["']?([^\s"',;&]{1,256})/gi;

export interface Masks extends Patterns {
  /** Whether a value contains the secret of another key: see `masksOf`. */
  readonly containsSecret?: ((value: string) => boolean) | undefined;
}

/** `fields`: a value is secret only because of credentials inside it, so the rest of a document may be shown. */
export type Secrecy = 'none' | 'fields' | 'whole';

type Values = readonly (string | null | undefined)[];

interface Maskable {
  readonly key: string;
  readonly value?: Values[number];
  /** For an inherited entry: what `isMarked` returns in its source. */
  readonly secret?: boolean | undefined;
}

/** Whether enough of a value is made of non-words, as in hexadecimal and Base64 text. */
function looksRandom(value: string): boolean {
  const parts = value.slice(0, 256).split(/[-_./:,"{}[\]\s]+/);
  return parts.filter((part) => part.length > 2 && !WORDS.test(part)).join('').length >= RANDOM_CHARS_MIN;
}

/** Whether a value is a boolean, or a short number under a name that does not end in the secret's word. */
function isSetting(name: string, value: string): boolean {
  return value !== '' && (SECRET_ENDING.test(name) ? BOOLEAN_VALUE : TRIVIAL_VALUE).test(value);
}

/** Whether the name of a key or field, together with its value, suggests a secret. Without a value, the name decides. */
export function hasSecretName(name: string, value = ''): boolean {
  if (SECRET_NAME.test(name)) return !isSetting(name, value.trim());
  if (SALT_NAME.test(name) || (AUTH_NAME.test(name) && !AUTH_METHOD.test(value.trim()))) return !TRIVIAL_VALUE.test(value.trim());
  return KEY_NAME.test(name) && !PUBLIC_NAME.test(name) && looksRandom(value);
}

/** Whether `hasSecretName` is true for some value. */
export function mayHaveSecretName(name: string): boolean {
  return [SECRET_NAME, SALT_NAME, AUTH_NAME, KEY_NAME].some((form) => form.test(name));
}

/** Whether a value is long enough to contain a secret that `secretFinder` recognizes. */
export function mayContainSecret(value: string): boolean {
  return value.length >= EMBEDDED_CHARS_MIN && !TRIVIAL_VALUE.test(value);
}

export function hasCredential(value: string): boolean {
  if (SECRET_VALUES.some((form) => form.test(value))) return true;
  for (const [, name = '', field] of value.matchAll(KEY_FIELD)) if (hasSecretName(name, field)) return true;
  return false;
}

/** Whether the nearest policy with a matching pattern marks the key as secret; null if no pattern matches. */
export function isMarked(policy: Masks, key: string): boolean | null {
  if (isRestrictedKey(policy, key)) return true;
  const patterns = patternsOfKey(policy, 'secret', key);
  const [nearest] = patterns;
  return nearest === undefined ? null : !patterns.some(({ from, value }) => from === nearest.from && value.startsWith('!'));
}

/** How much of the values of a key is masked. Patterns add to the detection, and only `!` removes from it. */
export function secrecyOf(policy: Masks, key: string, ...values: Values): Secrecy {
  const marked = isMarked(policy, key);
  if (marked !== null) return marked ? 'whole' : 'none';
  const texts = values.filter((value) => typeof value === 'string');
  if (texts.length === 0) return hasSecretName(key) ? 'whole' : 'none';
  if (texts.some((text) => hasSecretName(key, text) || policy.containsSecret?.(text) === true)) return 'whole';
  return texts.some(hasCredential) ? 'fields' : 'none';
}

export function isSecretKey(policy: Masks, key: string, ...values: Values): boolean {
  return secrecyOf(policy, key, ...values) !== 'none';
}

/**
 * Whether the console proposes to restrict a value: every masked one, except a URL without credentials under a name that only contains a
 * word such as `token`. `secret` says that the value is masked where it comes from.
 */
export function suggestsSecret(policy: Masks, { key, value, secret }: Maskable): boolean {
  const text = value?.trim() ?? '';
  const url = SECRET_NAME.test(key) && !SECRET_ENDING.test(key) ? BARE_URL.exec(text) : null;
  const isAddress = url !== null && !hasCredential(text) && !looksRandom(url[1] ?? '');
  return isMarked(policy, key) ?? (!isAddress && (secret === true || isSecretKey(policy, key, value)));
}

/** Whether some value of a key is a secret itself. */
export function mayBeSecret(policy: Masks, key: string): boolean {
  return isMarked(policy, key) ?? mayHaveSecretName(key);
}

/**
 * What masks the values of a namespace, wherever they are shown.
 * @param fingerprints of its stored secrets. While they are unknown, every value that might contain one is masked
 */
export function masksOf(policy: Patterns, fingerprints: readonly SecretFingerprint[] | undefined): Masks {
  return { ...policy, containsSecret: fingerprints === undefined ? mayContainSecret : fingerprintFinder(fingerprints) };
}

/** Adds the secrets among some entries of the namespace, such as unsaved or earlier ones. */
export function masksAmong(masks: Masks, entries: readonly Maskable[]): Masks {
  const isAmong = secretFinder(entries.flatMap((entry) => secretsOf(masks, entry)));
  return { ...masks, containsSecret: (value) => isAmong(value) || masks.containsSecret?.(value) === true };
}

/** Sets `secret` of all inherited entries to whether their sources mask them. A reader of the consumer may not see those policies. */
export function withSourceSecrecy<T extends Maskable>(entries: readonly T[]): readonly T[] {
  const masks = masksAmong({}, entries);
  return entries.map((entry) => ({ ...entry, secret: entry.secret ?? isSecretKey(masks, entry.key, entry.value) }));
}

/** Returns the keys of a file whose values expand a masked one, however short it is. Entries come after those that they expand. */
export function keysExpandingSecrets(
  policy: Masks,
  entries: readonly { readonly key: string; readonly value?: string | undefined; readonly expands?: readonly string[] | undefined }[],
): ReadonlySet<string> {
  const [values, expandingKeys] = [new Map(entries.map(({ key, value }) => [key, value])), new Set<string>()];
  const secrets = new Set(
    [...new Set(entries.flatMap(({ expands = [] }) => expands))].filter((key) => isSecretKey(policy, key, values.get(key))),
  );
  for (const { key, expands = [] } of entries)
    if (expands.some((other) => expandingKeys.has(other) || secrets.has(other)) && isMarked(policy, key) !== false) expandingKeys.add(key);
  return expandingKeys;
}

/** Returns a value if it is a secret itself, as opposed to a text with one inside, or a setting about one. */
export function secretsOf(policy: Masks, { key, value, secret }: Maskable): readonly string[] {
  return typeof value === 'string' && (secret ?? isMarked(policy, key) ?? (!METADATA_NAME.test(key) && hasSecretName(key, value)))
    ? [value]
    : [];
}

/** The fingerprints of those secrets that are recognized inside other values. */
export function fingerprintsOf(secrets: readonly string[]): SecretFingerprint[] {
  // A single lower-case word, such as the password `postgres`, is usually also the name of something.
  const candidates = new Set(secrets.map((one) => one.trim()).filter((one) => mayContainSecret(one) && !/^[a-z]{1,11}$/.test(one)));
  return Array.from(candidates, fingerprintOf);
}

/** Returns a test of whether a value contains one of the secrets, as an expanded `${DB_PASSWORD}` does. */
export function secretFinder(secrets: readonly string[]): (value: string) => boolean {
  return fingerprintFinder(fingerprintsOf(secrets));
}
