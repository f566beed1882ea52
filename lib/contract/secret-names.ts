/** Decides whether a name and its value suggest a secret. The name is a key, or that of a field inside a value. */

/** Part of every name that may be a secret's. Most names and texts fail this quick test. */
export const SECRET_HINT = /pass|pwd|secret|token|credential|key|salt|pepper|auth|webhook/i;

// These patterns apply to the result of `wordsOf`.
const SECRET_NAME =
  /pass_?w(?:or)?d|pass_?phrase|secret|token|credential|requirepass|masterauth|(?:api|access|account|private|secret|signing|encryption|master)_?key|_pass$|(?<=.)pwd$/;
/** The name ends in the secret's word, unlike `TOKEN_TTL` or `PASSWORD_MIN_LENGTH`. */
const SECRET_ENDING = new RegExp(`(?:${SECRET_NAME.source})$`);
/** Words that only resemble a secret's: `TOKENIZER`, counts such as `MAX_TOKENS`, and the references of Kubernetes. */
const LOOKALIKES =
  /tokeni[sz]|secretar|passwordless|(?<![a-z])(?:(?:max|min|num)(?:_[a-z]{1,12})?_?|(?:total|input|output|prompt|completion)_)tokens|(?:tokens?_(?:per|count|limit|budget)|secret_?(?:key_?)?ref)(?![a-z])/g;
const SALT_NAME = /(?:^|_)(?:salt|pepper)$/;
/** Names of credentials, unless the value is a switch or an `AUTH_METHOD`. */
const AUTH_NAME = /(?:_auth|_authorization|(?:slack|discord|teams)_?webhook(?:_?url)?)$/;
/** Names of cryptographic keys, but also of partition, cache and routing keys: the value decides. */
const KEY_NAME = /(?:^|_)keys?(?:_?\d{1,2})?$/;
/** `smtpPass` may name a secret and `renderPass` a setting, so a plain word under such a name is no secret. */
const CAMEL_ENDING = /[a-z\d](?:Pass|Auth)$/;
/** Groups that list secrets, unlike `token-service`. */
const GROUP_NAME = new RegExp(`(?:${SECRET_NAME.source})s?$|${AUTH_NAME.source}`);
const PUBLIC_NAME = /public|publishable/;
/** Names of settings that are about a secret, such as `TOKEN_URL`. */
const METADATA_NAME =
  /(?:_|token|secret|password|user)(?:url|uri|endpoint|host(?:name)?|path|file(?:name)?|dir|name(?:space)?|id|header|type|prefix|issuer|audience|backend|ttl|stdin|value_?from)$/;

const AUTH_METHOD = /^(?:basic|bearer|digest|plain|login|ldap|oauth2?|oidc|saml|jwt|(?:en|dis)abled|required|optional)$/i;
const BOOLEAN_VALUE = /^(?:true|false|yes|no|on|off)$/i;
const SHORT_VALUE = /^(?:none|null|-?\d{0,7}|-?(?=.{3,8}$)\d+\.\d+)$/i;
/** `1h30m`, `5 minutes`, `5.minutes`, `PT15M` or `00:15:00`. */
const DURATION =
  /^(?:(?:\d{1,7}(?:\.\d{1,3})?[ .]?(?:[nuµm]?s|[mhdwy]|(?:(?:milli)?sec(?:ond)?|milli|min(?:ute)?|hr|hour|day|week|month|year)s?) ?){1,4}|P(?:T?\d{1,7}[YMWDHS]){1,6}|\d{1,2}:\d\d(?::\d\d)?)$/i;
/** A short word, a number, or words in camel case. */
const WORDS = /^(?:(?:[A-Z]?[a-z]{2,14}|[A-Z]{2,14})(?:[A-Z][a-z]{2,14}){0,8}(?:Id|ID|At|By)?[vV]?\d{0,4}|\d{1,8})$/;
const CHECKSUM = /^(?:sha\d{1,3}[-:]|fingerprint:)/;
const RANDOM_CHARS_MIN = 12;

/** Turns `db/adminPassword` into `db_admin_password`. */
function wordsOf(name: string): string {
  const words = name
    .replaceAll(/[-./: ]|(?<=[a-z\d])(?=[A-Z])|(?<=[A-Z])(?=Key|Salt|Pepper|Pass)|(?<=[A-Z]{2})(?=Auth)/g, '_')
    .toLowerCase();
  return words.replaceAll(LOOKALIKES, '*');
}

/** Whether enough of a value is made of non-words, as in hexadecimal and Base64 text. */
export function looksRandom(value: string): boolean {
  const parts = value.slice(0, 256).split(/[-_./:,"{}[\]\s]+/);
  return parts.filter((part) => part.length > 2 && !WORDS.test(part)).join('').length >= RANDOM_CHARS_MIN;
}

/** Whether a value is empty, a boolean, a duration, or a number of up to seven digits. */
export function isTrivial(value: string): boolean {
  return BOOLEAN_VALUE.test(value) || SHORT_VALUE.test(value) || DURATION.test(value);
}

export function hasSecretWord(name: string): boolean {
  return SECRET_NAME.test(wordsOf(name));
}

export function endsInSecretWord(name: string): boolean {
  return SECRET_ENDING.test(wordsOf(name));
}

/** Whether only random text is a secret under a name. */
export function isKeyName(name: string): boolean {
  const words = wordsOf(name);
  return KEY_NAME.test(words) && !SECRET_NAME.test(words);
}

export function isMetadataName(name: string): boolean {
  return METADATA_NAME.test(wordsOf(name));
}

/** Without a value, the name decides. */
export function hasSecretName(name: string, value = ''): boolean {
  if (!SECRET_HINT.test(name)) return false;
  const text = value.trim();
  const words = wordsOf(CAMEL_ENDING.test(name) && /^[a-z]+$/i.test(text) ? `${name}_` : name);
  if (SECRET_NAME.test(words)) return text === '' || !(SECRET_ENDING.test(words) ? BOOLEAN_VALUE.test(text) : isTrivial(text));
  if (SALT_NAME.test(words) || (AUTH_NAME.test(words) && !AUTH_METHOD.test(text))) return !isTrivial(text);
  return KEY_NAME.test(words) && !PUBLIC_NAME.test(words) && looksRandom(text);
}

/** Whether `hasSecretName` is true for some value. */
export function isCandidateName(name: string): boolean {
  if (!SECRET_HINT.test(name)) return false;
  const words = wordsOf(name);
  return [SECRET_NAME, SALT_NAME, AUTH_NAME, KEY_NAME].some((form) => form.test(words));
}

/** A certain field makes its value a secret. A doubtful one is hidden only in a document that also has a certain one. */
export type Certainty = 'certain' | 'doubtful';

/** What the name of a group says about the values below it. `random`: those that look random are certain, and the others doubtful. */
export type Cover = Certainty | 'random' | 'none';

/** Stricter than `looksRandom`, which also accepts sentences and class names. A word may precede the text, as in `Token 9f8a…`. */
function looksGenerated(value: string): boolean {
  return /\d/.test(value) && /^(?:\w{1,16} )?\S{16,}$/.test(value) && looksRandom(value);
}

/** Whether a field's name ends in a secret's word, or in one that makes it a secret together with the rest, as `api_keys` does. */
function hasCertainEnding(words: string): boolean {
  return SECRET_ENDING.test(words) || /(?:passwords|keys?|salt|pepper)$/.test(words) || KEY_NAME.test(words);
}

/** Judges a field by its own name; null if it is no secret. */
export function certaintyOf(name: string, value: string): Certainty | null {
  const text = value.trim();
  if (text === '' || BOOLEAN_VALUE.test(text) || !SECRET_HINT.test(name)) return null;
  const words = wordsOf(`/${name}`);
  const mayBeCertain = hasCertainEnding(words) || (looksGenerated(text) && !words.endsWith('name'));
  if (mayBeCertain && hasSecretName(`/${name}`, text) && (SECRET_ENDING.test(words) || !CHECKSUM.test(text))) return 'certain';
  return (SECRET_NAME.test(words) || AUTH_NAME.test(words)) && !isTrivial(text) ? 'doubtful' : null;
}

/** @param isBracketed `password: {…}` may be a password in any format, whereas an indented block often holds settings */
export function coverOf(name: string, isBracketed: boolean): Cover {
  const words = wordsOf(`/${name}`);
  const hasWord = SECRET_NAME.test(words);
  if (words.endsWith('passwords') || (isBracketed && hasWord && hasCertainEnding(words))) return 'certain';
  return GROUP_NAME.test(words) ? 'random' : hasWord ? 'doubtful' : 'none';
}

/** Judges a value that has a name of its own, below a group. */
export function certaintyBelow(group: string, cover: Cover, name: string, value: string): Certainty | null {
  if (/passwords$/i.test(group)) return certaintyOf('password', value);
  if (isTrivial(value.trim())) return null;
  const isCertain = cover === 'certain' ? name !== 'algorithm' : cover === 'random' && looksGenerated(value) && !isMetadataName(`/${name}`);
  return isCertain ? 'certain' : 'doubtful';
}
