/** Decides which values are masked: by the policies' patterns, and otherwise by what a key and its value look like. */
import { EMBEDDED_CHARS_MIN, fingerprintFinder, fingerprintOf, type SecretFingerprint } from './fingerprints.ts';
import { isRestrictedKey, type Patterns, patternsOfKey } from './policy.ts';
import { secretFields } from './secret-fields.ts';
import { endsInSecretWord, hasSecretName, hasSecretWord, isCandidateName, isMetadataName, isTrivial, looksRandom } from './secret-names.ts';

/** A URL without a user, query or fragment. The group is its path. */
const BARE_URL = /^[a-z][a-z\d+.-]{0,32}:\/\/[^\s/@?#]+(\/[^\s@?#]*)?$/i;

/** The end of a key of a flattened name/value pair, such as `env/0/name`, `env[0].value` or `Env__0__Value`. */
const PAIR_MEMBER = /(?<=\d\]?(?:[/.:]|__?)(?:parameter)?)(?:name|key|value)$/i;
const LABEL_CHARS_MAX = 128;
const LABEL_WORDS: Readonly<Record<string, readonly string[]>> = { value: ['name', 'key'], Value: ['Name', 'Key'], VALUE: ['NAME', 'KEY'] };

export interface Masks extends Patterns {
  /** The names that other entries give to the value of a flattened pair: see `masksAmong`. */
  readonly labelsOf?: ((key: string) => readonly string[]) | undefined;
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

export function isPairMember(key: string): boolean {
  return PAIR_MEMBER.test(key);
}

/** The keys whose value may name that of a key, as `env/0/name` does for `env/0/value`. */
export function labelKeysOf(key: string): readonly string[] {
  return LABEL_WORDS[PAIR_MEMBER.exec(key)?.[0] ?? '']?.map((word) => key.replace(PAIR_MEMBER, word)) ?? [];
}

/** The key or the label by which a value is a secret. */
function secretNameOf(policy: Masks, key: string, value?: string): string | undefined {
  return hasSecretName(key, value) ? key : policy.labelsOf?.(key).find((label) => hasSecretName(label, value));
}

/** Whether some value of a key is a secret by its name, or names one. */
export function mayHaveSecretName(key: string): boolean {
  return isCandidateName(key) || isPairMember(key);
}

/** Whether a value is long enough to contain a secret that `secretFinder` recognizes. */
export function mayContainSecret(value: string): boolean {
  return value.length >= EMBEDDED_CHARS_MIN && !isTrivial(value);
}

export function hasCredential(value: string): boolean {
  for (const { isCertain } of secretFields(value)) if (isCertain) return true;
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
  if (texts.length === 0) return secretNameOf(policy, key) === undefined ? 'none' : 'whole';
  if (texts.some((text) => secretNameOf(policy, key, text) !== undefined || policy.containsSecret?.(text) === true)) return 'whole';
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
  const url = hasSecretWord(key) && !endsInSecretWord(key) ? BARE_URL.exec(text) : null;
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

/** Adds the secrets and the labels among some entries of the namespace, such as unsaved or earlier ones. */
export function masksAmong(masks: Masks, entries: readonly Maskable[]): Masks {
  const labels = new Map<string, Set<string>>();
  for (const { key, value } of entries)
    if (isPairMember(key) && typeof value === 'string' && isCandidateName(value.slice(0, LABEL_CHARS_MAX)))
      labels.set(key, (labels.get(key) ?? new Set<string>()).add(value.slice(0, LABEL_CHARS_MAX)));
  const labelsOf = (key: string): readonly string[] => [
    ...labelKeysOf(key).flatMap((one) => Array.from(labels.get(one) ?? [])),
    ...(masks.labelsOf?.(key) ?? []),
  ];
  const labelled = labels.size === 0 ? masks : { ...masks, labelsOf };
  const isAmong = secretFinder(entries.flatMap((entry) => secretsOf(labelled, entry)));
  return { ...labelled, containsSecret: (value) => isAmong(value) || masks.containsSecret?.(value) === true };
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
  if (typeof value !== 'string') return [];
  const name = secretNameOf(policy, key, value);
  return (secret ?? isMarked(policy, key) ?? (name !== undefined && !isMetadataName(name))) ? [value] : [];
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
