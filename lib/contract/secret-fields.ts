/**
 * Finds the secret fields in a text of any format. Both the decision that a value is masked and the masking of its fields rest on this.
 * Every form starts at a name, so it is also found in a comment, or in a file that a string embeds. The time is linear.
 */
import { BARE, type Span, leavesOf, linePrefix, matchAt, readElement, readValue, skipProperties } from './field-syntax.ts';
import {
  type Certainty,
  type Cover,
  SECRET_HINT,
  certaintyBelow,
  certaintyOf,
  coverOf,
  endsInSecretWord,
  hasSecretWord,
  isCandidateName,
  isKeyName,
} from './secret-names.ts';

export interface SecretField extends Span {
  /** Empty for a credential that is recognized by its form. */
  readonly name: string;
  /** See `Certainty`. */
  readonly isCertain: boolean;
  /** Whether the name is another item or member, as in `[--password, …]` and `{name: DB_PASSWORD, value: …}`. */
  readonly isLabelled?: boolean;
}

/** Where a group of values starts, and the column of its name. */
type Group = readonly [start: number, column: number];

/** A match of `MEMBER`. */
type Member = RegExpExecArray;

/** Credentials that are recognized by their form. */
const CREDENTIALS: readonly RegExp[] = [
  // The password of a URL, or of a data source name of Go's MySQL driver.
  /:\/\/[^\s/:@]{0,256}:[^\s/@]{1,2048}@|:[^\s:]{1,256}@(?:tcp|unix)\(/g,
  // The value of an Authorization header, and webhooks whose URL is the credential.
  /(?<=^|["':=>-] ?)(?:Bearer \S|Basic \w{1,64}[A-Z\d][\w+/=]{4})|hooks\.slack\.com\/|discord\.com\/api\/webhooks/g,
  // Tokens of Stripe, GitHub, GitLab and Slack.
  /\b(?:[sr]k_(?:live|test)_|whsec_|gh[pousr]_|github_pat_|glpat-|xox[abp]-)[\w-]{8}/g,
];
const PRIVATE_KEY = /-----BEGIN [A-Z ]{0,24}PRIVATE KEY[^]*?(?:-----END [A-Z ]{0,48}-{0,5}|$)/g;

const NAME_CHAR = String.raw`[^\s"'\x60:=,;&?<>{}()[\]#|\\]`;
const SEPARATOR = String.raw`[ \t]{0,32}(?<separator>=>|:=|:|=(?!= ))[ \t]{0,32}`;
/** A name in quotes, up to six words that start a line, or one word. */
const ASSIGNMENT = new RegExp(
  String.raw`(?:(?<quote>["'])(?<quoted>(?:[^"'\n:=]|(?<=\w):(?=\w)){1,128})\k<quote>|(?<!${NAME_CHAR})(?=${NAME_CHAR})(?<bare>(?<=^[ \t-]{0,64})(?:[\w()]{1,32} ){1,5}[\w()]{1,32}|${NAME_CHAR}{1,256})["']?)(?:\[\d{0,4})?\]?${SEPARATOR}`,
  'gm',
);
const LINE_START = /^[ \t]*(?:- +)*(?:export )?$/;
/** The rest of a line whose value is on the following ones. */
const NO_VALUE = /(?:[&!]\S{0,64}[ \t]{0,32})?(?:#[ \t].{0,256}|#)?\r?\n/y;
const NEXT_LINE_VALUE = /\s{0,256}(?=["[{])/y;
/** What follows the quote that ends a string such as `"Password:"`. */
const AFTER_STRING = /^(?:,?\s*$|,\s|[\r\n]|[\]}](?:[\s,\]}]|$))/;
const ELEMENT = /<(?<tag>[\w.:-]{1,128})(?<attributes>\s[^<>]{0,1024})?(?<!\/)>(?:\s{0,256}<value>)?/gi;
const LABEL_ATTRIBUTE = /\s(?:name|key)=["']([^"']{1,128})/i;
/** Forms in which white space, a comma or an attribute follows the name. */
const ARGUMENTS: readonly RegExp[] = [
  // An option in a command line, or in a list of its words. `Use --token to log in` is a sentence.
  /(?<![^\s"',[])--?(\w[\w.-]{0,64})(?:["']?,\s{0,256}|["']?(?:\s{1,256}#.{0,256}$){0,8}\r?\n[ \t]{0,256}- {1,8}|[ \t]{1,32}(?:\\\r?\n[ \t]{0,256})?)(?!["']?--|-\w?\s|\s|(?:to|or|and|is|for|with) )/gm,
  // Redis, and constants of PHP.
  /\b(requirepass|masterauth|auth-pass(?= \S{1,64} \S))(?:(?<=-pass) \S{1,64})?[ \t]{1,32}(?![\s:=])/gi,
  /\bdefine\( ?["'](\w{1,64})["'], {0,32}/g,
  // `<password value="…"/>`.
  /<([\w.:-]{1,128})(?:\s[^<>]{0,256}?)?\svalue=/gi,
];
/** A line with a name and one value. In nginx, `proxy_pass` and its like name a server. */
const DIRECTIVE =
  /^[ \t]{0,64}(?:ENV |set \$)?(?![A-Z][a-z]{1,16} |(?:proxy|fastcgi|uwsgi|scgi|grpc|memcached)_pass)(\w[\w.-]{0,64})[ \t]{1,32}(?=(?:["'].{0,1024}["'];?|[^\s:={]\S{0,1024})[ \t]{0,32}(?:#.{0,256})?$)/gm;
/** The start of a member of a name/value pair. */
const MEMBER = new RegExp(
  String.raw`<(?:param-)?(?:name|key|value)>|(?<![\w.-])(?<quote>["']?)(?:(?:parameter|option)_?)?(?:name|key|value)["']?${SEPARATOR}`,
  'gi',
);
/** How many members may lie between the two of a pair. */
const MEMBERS_BETWEEN_MAX = 3;
/** A string that is too short to look random. */
const SHORT_STRING = /"[^"\\]{1,11}"/y;
const STRING = /"[^"\\\n]*(?:\\.[^"\\\n]*)*"?/g;

function fieldOf(name: string, value: Span, certainty: Certainty | null = certaintyOf(name, value.text)): readonly SecretField[] {
  return certainty === null ? [] : [{ ...value, name, isCertain: certainty === 'certain' }];
}

/**
 * Yields the secrets in a group.
 * @param ends how far groups have been read. A group inside one with the same cover adds nothing, and skipping it keeps the time linear
 */
function* groupFields(text: string, name: string, [start, column]: Group, ends: Map<Cover, number>): Generator<SecretField> {
  const cover = coverOf(name, /[[{]/.test(text.charAt(start)));
  if (start < (ends.get(cover) ?? 0)) return;
  for (const leaf of leavesOf(text, start, column)) {
    if (leaf.name !== '' && cover === 'none') break;
    ends.set(cover, leaf.end);
    if (leaf.name === '' || leaf.name === 'value') yield* fieldOf(name, leaf);
    if (leaf.name === '') continue;
    const own = certaintyOf(leaf.name, leaf.text);
    yield* fieldOf(`${name}/${leaf.name}`, leaf, own === 'certain' ? own : certaintyBelow(name, cover, leaf.name, leaf.text));
  }
}

/** The value after the separator that `match` ends with. */
function valueAfter(text: string, match: RegExpExecArray): Span | Group {
  const { quote = '', separator } = match.groups ?? {};
  const prefix = linePrefix(text, match.index);
  const startsLine = quote === '' && LINE_START.test(prefix);
  let start = match.index + match[0].length;
  if (quote !== '') start += matchAt(NEXT_LINE_VALUE, text, start).length;
  const column = /^[ \t]*(?:- +)*/.exec(prefix)?.[0].length ?? 0;
  // In `.env` files, a password may start with any character.
  const mayBeGroup = separator !== '=' || /\s/.test(text.charAt(start - 1));
  const content = skipProperties(text, start);
  if (mayBeGroup && /[[{]/.test(text.charAt(content))) return [content, column];
  const rest = /^[ \t]*#/.test(prefix) ? '' : matchAt(NO_VALUE, text, start);
  // `password: &name` is a value unless a block follows.
  if (rest !== '' && (rest.trim() === '' || (mayBeGroup && leavesOf(text, start, column).next().done !== true))) return [start, column];
  const value = readValue(text, start, startsLine ? BARE.line : separator === ':' ? BARE.phrase : BARE.word);
  const isEmpty = /^#(?:\s|$)/.test(value.text)
    ? mayBeGroup && text[start] === '#'
    : quote === '' && !startsLine && AFTER_STRING.test(value.text);
  return isEmpty ? { ...value, text: '' } : value;
}

/** `password: …`, `PASSWORD=…` and `password="…"`. */
function* assignments(text: string): Generator<SecretField> {
  const groupEnds = new Map<Cover, number>();
  let valueEnd = 0;
  for (const match of text.matchAll(ASSIGNMENT)) {
    const { quoted, bare = '' } = match.groups ?? {};
    const name = quoted ?? bare;
    // The value before has been tested for random text already.
    if (!SECRET_HINT.test(name) || (match.index < valueEnd && isKeyName(name))) continue;
    // Neither `token-service:8080` nor `arn:…:secret:db` is a field.
    const isTight = /[^"']:$/.test(match[0]) && /[^\s"']/.test(text.charAt(match.index + match[0].length));
    if (isTight && ((name === 'secret' && text[match.index - 1] === ':') || (hasSecretWord(name) && !endsInSecretWord(name)))) continue;
    const value = valueAfter(text, match);
    if ('text' in value) {
      yield* fieldOf(name, value);
      if (!value.isClosed && isKeyName(name)) valueEnd = value.end;
    } else if (isCandidateName(`/${name}`)) yield* groupFields(text, name, value, groupEnds);
  }
}

/** `<password>…</password>` and `<entry key="password">…</entry>`. */
function* elements(text: string): Generator<SecretField> {
  for (const match of text.matchAll(ELEMENT)) {
    const { tag = '', attributes = '' } = match.groups ?? {};
    const names = [tag, LABEL_ATTRIBUTE.exec(attributes)?.[1] ?? ''].filter((name) => isCandidateName(`/${name}`));
    if (names.length === 0) continue;
    const value = readElement(text, match.index + match[0].length);
    for (const name of names) yield* fieldOf(name, value);
  }
}

/** `--password …` and `requirepass …`. */
function* namedArguments(text: string): Generator<SecretField> {
  // Two words alone, such as `token bucket`, are no file.
  for (const form of text.includes('\n') ? [...ARGUMENTS, DIRECTIVE] : ARGUMENTS)
    for (const match of text.matchAll(form)) {
      const [head, name = ''] = match;
      if (!isCandidateName(`/${name}`) || (form === DIRECTIVE && !endsInSecretWord(name))) continue;
      const value = readValue(
        text,
        match.index + head.length,
        head.includes(',') ? BARE.phrase : head.includes('\n') ? BARE.line : BARE.word,
      );
      for (const field of fieldOf(name, value)) yield { ...field, isLabelled: true };
    }
}

const isElement = (member: Member): boolean => member[0].startsWith('<');
const isLabel = (member: Member): boolean => !/value/i.test(member[0]);
const endOf = (member: Member): number => member.index + member[0].length;

function valueOf(text: string, member: Member): Span | Group {
  return isElement(member) ? readElement(text, endOf(member)) : valueAfter(text, member);
}

/** The column of a member in a YAML block; null for any other. */
function columnOf(text: string, member: Member): number | null {
  const prefix = linePrefix(text, member.index);
  return /^\w+ ?:/.test(member[0]) && LINE_START.test(prefix) ? prefix.length : null;
}

/** Whether two members belong to the same item of a list: by the indentation in a YAML block, and otherwise by brackets and tags. */
function isOneItem(text: string, first: Member, second: Member): boolean {
  const value = valueOf(text, first);
  const between = text.slice('text' in value ? value.end : endOf(first), second.index);
  const [column, secondColumn] = [columnOf(text, first), columnOf(text, second)];
  if (column !== null && secondColumn !== null) {
    const indents = Array.from(`${between}.`.matchAll(/\n([ \t]*)[^\s#]/g), ([, indent = '']) => indent.length);
    return column === secondColumn && indents.every((indent) => indent >= column);
  }
  let depth = isElement(first) ? 1 : 0;
  for (const [token] of between.matchAll(/"(?:[^"\\\n]|\\.)*"?|'[^'\n]*'|\n\[|<\/|\/>|<\w|[{}]/g)) {
    if (token === '\n[') return false;
    if (token === '}' || token === '</' || token === '/>') depth -= 1;
    else if (token === '{' || token.startsWith('<')) depth += 1;
    if (depth < 0) return false;
  }
  return depth === 0;
}

/** `{name: DB_PASSWORD, value: …}` and `<add key="SmtpPassword" value="…"/>`, in either order. */
function* pairs(text: string): Generator<SecretField> {
  const members = /value["']?[ \t]{0,32}[:=>]/i.test(text) ? [...text.matchAll(MEMBER)] : [];
  const groupEnds = new Map<Cover, number>();
  for (const [at, member] of members.entries()) {
    const label = isLabel(member) ? valueOf(text, member) : null;
    if (label === null || !('text' in label) || !isCandidateName(`/${label.text}`)) continue;
    const name = label.text.slice(-128);
    const needsRandom = isKeyName(name);
    for (const other of members.slice(Math.max(0, at - MEMBERS_BETWEEN_MAX - 1), at + MEMBERS_BETWEEN_MAX + 2)) {
      if (isLabel(other) || (needsRandom && matchAt(SHORT_STRING, text, endOf(other)) !== '')) continue;
      if (!(other.index < member.index ? isOneItem(text, other, member) : isOneItem(text, member, other))) continue;
      const value = valueOf(text, other);
      if ('text' in value) for (const field of fieldOf(name, value)) yield { ...field, isLabelled: true };
      else yield* groupFields(text, name, value, groupEnds);
    }
  }
}

function* credentials(text: string): Generator<SecretField> {
  for (const form of [...CREDENTIALS, PRIVATE_KEY])
    if (text.search(form) >= 0)
      for (const { 0: found, index: start } of text.matchAll(form))
        yield { name: '', start, end: start + found.length, text: found, isClosed: form === PRIVATE_KEY, isCertain: true };
}

/** Strings whose escapes hide a field, as JSON inside JSON does. */
function* escapedStrings(text: string): Generator<SecretField> {
  for (const { 0: found, index: start } of text.matchAll(STRING)) {
    if (!found.includes('\\')) continue;
    const content = found.replaceAll(/^"|"$|\\(.)/g, (_, char: string | undefined = '') => ({ n: '\n', r: '\r', t: '\t' })[char] ?? char);
    const fields = [...secretFields(content)];
    const isCertain = fields.some((field) => field.isCertain);
    if (fields.length > 0) yield { name: '', start, end: start + found.length, text: content, isClosed: false, isCertain };
  }
}

/** Yields the secret fields of a text in no particular order. They may overlap. */
export function* secretFields(text: string): Generator<SecretField> {
  yield* credentials(text);
  if (SECRET_HINT.test(text)) for (const form of [assignments, elements, namedArguments, pairs]) yield* form(text);
  if (text.includes('\\')) yield* escapedStrings(text);
}
