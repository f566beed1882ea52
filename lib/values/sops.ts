/** Reads the keys of a document that SOPS has encrypted. SOPS encrypts values and comments, and leaves names and structure readable. */
import { joinTruncated } from '../kernel/truncate.ts';
import { type ImportFormat, parseDocument } from './documents.ts';
import { jsonData } from './json-data.ts';
import type { Shape } from './shape.ts';
import { isSopsFile } from './unreadable-file.ts';

/** A document with the keys that the decrypted one has. Its values mean nothing. */
export type SopsOutline = { readonly text: string; readonly notes: readonly string[] } | { readonly fault: string };

const CIPHERTEXT = /ENC\[AES256_GCM,data:[^\]\s]*\]/g;
const ENCRYPTED_VALUE = /ENC\[AES256_GCM,data:[^\]\s]*,type:(?!comment\])/;
/** A plain text in every format, and valid Base64 in a Secret of Kubernetes. */
const PLACEHOLDER = 'ZW5jcnlwdGVk';
const ENV_METADATA = /^sops_.*/gm;
const YAML_METADATA = /^sops:.*(?:\n(?:[ \t].*)?$)*/gm;
const INI_METADATA = /^\[sops\].*(?:\n(?!\[).*)*/gm;
/** SOPS turns a comment in a YAML list into an item. */
const COMMENT_ITEM = /- (?=ENC\[AES256_GCM,data:[^\]\s]*,type:comment\])/g;
/** Fields whose values decide the keys: in an export, a manifest of Kubernetes, and Spring's profiles. */
const EXPORT_FIELDS = [/^\t?"?confman"?:/m, /^\t?"?entries"?:/m];
const MANIFEST_FIELDS = [/^\t?"?apiVersion"?:/m, /^\t?"?kind"?: "?ENC\[/m];
const PROFILE_FIELD = /\b(?:on-profile|profiles)\b/;
/** The suffix of the names that SOPS does not encrypt, and its other ways to choose them. */
const DEFAULT_SUFFIX = '_unencrypted';
const SUFFIX_RULE = /^\s*"?(?:sops_)?unencrypted_suffix"?\s*[:=]\s*["']?([^\s"',]+)/m;
const OTHER_RULE = /(?:\b|sops_)(?:encrypted_suffix|(?:un)?encrypted_(?:comment_)?regex)"?\s*[:=]/;
/** Values in which SOPS finds nothing to encrypt. */
const EMPTY = /^(?:null|\[\]|\{\})?\s*$/;
const NAMES_MAX = 10;

const COMMENTS_NOTE = 'its comments are encrypted, so this plan does not follow a confman-keep among them';
const CRLF_FAULT = 'its lines end in CRLF, so SOPS cannot decrypt it: convert them to LF';
const WHOLE_FILE_FAULT = 'SOPS has encrypted it as a whole, with its keys: use a file whose name ends in .env, .yaml, .json or .ini';
const STRAY_FAULT = 'SOPS cannot decrypt such a file: remove that, and add a new value with sops edit';
const RULE_ADVICE = 'in .sops.yaml, decrypt and encrypt the file, and rotate what was committed';
const RULE_FAULT = `Its rule, such as encrypted_regex, has encrypted no value: correct that ${RULE_ADVICE}`;
const NAMES_FAULT = 'its keys depend on values that SOPS has encrypted: write it as a plain map of keys to values';

/** Returns null unless the document itself is encrypted. One that only holds an encrypted file as a value is not. */
export async function sopsOutline(format: ImportFormat, source: string, { springProfiles }: Shape): Promise<SopsOutline | null> {
  if (!isSopsFile(source)) return null;
  const text = source.replace(/^\ufeff/, '').replaceAll('\r\n', '\n');
  const isJson = text.trimStart().startsWith('{');
  const content = isJson ? jsonWithoutMetadata(text) : await withoutMetadata(format, text);
  if (content === null) return null;
  // SOPS wraps a format that it does not know in JSON.
  if (isJson && format !== 'json' && format !== 'yaml') return { fault: WHOLE_FILE_FAULT };
  const hasEncryptedNames = [EXPORT_FIELDS, MANIFEST_FIELDS].some((fields) => fields.every((field) => field.test(content)));
  if (hasEncryptedNames || (springProfiles !== undefined && PROFILE_FIELD.test(content))) return { fault: NAMES_FAULT };
  if (format === 'env' && /^\ufeff?sops_.*\r$/m.test(source)) return { fault: CRLF_FAULT };
  const line = format === 'env' ? commentAboveVariable(content) : null;
  if (line !== null)
    return {
      fault: `the comment in line ${line} is encrypted, and could rename the key below it: put it after the value, as in A='1' # why`,
    };
  const outline = content.replaceAll(CIPHERTEXT, PLACEHOLDER);
  const { readable, empty } = await unencryptedNames(format, outline);
  const suffix = SUFFIX_RULE.exec(text)?.[1] ?? DEFAULT_SUFFIX;
  const stray = readable.filter((name) => !`${name}/`.includes(`${suffix}/`));
  // Regular expressions of SOPS have the syntax of Go, so they are not evaluated.
  const hasRule = OTHER_RULE.test(text);
  if (stray.length > 0 && !hasRule) return { fault: `${readableText(stray)}. ${STRAY_FAULT}` };
  if (readable.length > 0 && (hasRule || suffix !== DEFAULT_SUFFIX) && !ENCRYPTED_VALUE.test(content))
    return { fault: `${readableText(readable)}. ${empty.length === 0 ? RULE_FAULT : emptyFault(empty)}` };
  const notes = [...(content.includes(',type:comment]') ? [COMMENTS_NOTE] : []), ...(readable.length > 0 ? [readableText(readable)] : [])];
  return { text: outline, notes };
}

/** Whether a value of an outline has content, of which SOPS has encrypted nothing. */
export function isReadable(value: string): boolean {
  return !EMPTY.test(value) && !value.includes(PLACEHOLDER) && value !== atob(PLACEHOLDER);
}

function readableText(names: readonly string[]): string {
  return `not encrypted, and readable in git: ${joinTruncated(names, NAMES_MAX)}`;
}

function emptyFault(names: readonly string[]): string {
  return (
    `Its rule has encrypted no value, and SOPS never encrypts an empty one: ${joinTruncated(names, NAMES_MAX)}. ` +
    `If the rule is meant for that, fill it in with sops edit. Otherwise correct the rule ${RULE_ADVICE}`
  );
}

/** Returns the paths of the readable and the empty values at any depth. In dotenv, SOPS takes the rest of a line, with its quotes. */
async function unencryptedNames(format: ImportFormat, outline: string): Promise<Record<'readable' | 'empty', readonly string[]>> {
  if (format === 'env') {
    const lines = [...outline.matchAll(/^([^#=\n]+)=(.*)/gm)];
    return {
      readable: lines.flatMap(([, name = '', value]) => (value === PLACEHOLDER || value === '' ? [] : name)),
      empty: lines.flatMap(([, name = '', value]) => (value === '' ? name : [])),
    };
  }
  const parsed = await parseDocument(format, outline, { separator: '/', lists: 'index' });
  const entries = parsed.kind === 'error' ? [] : parsed.entries;
  return {
    readable: entries.filter(({ value }) => isReadable(value)).map(({ key }) => key),
    empty: entries.filter(({ value }) => EMPTY.test(value)).map(({ key }) => key),
  };
}

/** Returns the line of the first encrypted comment that may be an annotation; null if there is none. */
function commentAboveVariable(content: string): number | null {
  const lines = content.split('\n');
  const at = lines.findIndex((line) => line.startsWith('#ENC['));
  return at >= 0 && lines.slice(at).some((line) => /^[^#]/.test(line)) ? at + 1 : null;
}

function jsonWithoutMetadata(text: string): string | null {
  try {
    const { sops, ...content } = jsonData(text) as Readonly<Record<string, unknown>>;
    // This is the layout of SOPS, so keys keep their lines.
    return isSopsFile(JSON.stringify(sops ?? null)) ? JSON.stringify(content, null, '\t') : null;
  } catch {
    return null;
  }
}

async function withoutMetadata(format: ImportFormat, text: string): Promise<string | null> {
  const without = (metadata: RegExp): string | null =>
    isSopsFile(text.match(metadata)?.join('\n') ?? '') ? text.replaceAll(metadata, (block) => block.replaceAll(/.+/g, '')) : null;
  if (format === 'ini') return without(INI_METADATA);
  if (format === 'yaml') {
    const content = without(YAML_METADATA)?.replaceAll(COMMENT_ITEM, '# ') ?? null;
    return content === null || /^[^#\s]/m.test(content) ? content : `${content}{}`;
  }
  if (format !== 'env') return null;
  // The lines of the metadata may be those of a quoted value.
  const parsed = await parseDocument(format, text);
  return parsed.kind === 'entries' && !parsed.entries.some(({ key }) => key === 'sops_mac') ? null : without(ENV_METADATA);
}
