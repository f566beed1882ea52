/** Masks the secret fields of two versions of a document, so that their diff shows everything else. */
import { isAlias, isMap, isNode, isScalar, isSeq } from 'yaml';
import type { EntryType } from '../contract/model.ts';
import { hasCredential, hasSecretName, secretFinder } from '../contract/secrets.ts';
import { maskedHints } from './masked-hints.ts';
import { isViolation } from './violation.ts';
import { composeYaml } from './yaml.ts';

const MASK = '********';
/** Larger documents are masked as a whole, because parsing them would stall a page. */
const CHARS_MAX = 256 * 1024;

/** A version of an entry. Without a value, the entry does not exist. */
export type EntryVersion = { readonly type: EntryType; readonly value?: string | null | undefined } | null;

export interface MaskedPair {
  readonly before: string | null;
  readonly after: string | null;
}

/** A scalar or an alias of a document. */
interface Field {
  readonly path: string;
  readonly start: number;
  readonly end: number;
  readonly text: string;
  /** `alias`, or the type of a scalar. */
  readonly kind: string;
  readonly isSecret: boolean;
}

const textOf = (node: unknown): string => (isScalar(node) ? (typeof node.value === 'string' ? node.value : (node.source ?? '')) : '');

/** Returns null for anything but JSON and YAML. Both are read as YAML, which keeps the position of every field. */
function fieldsOf(type: EntryType, value: string): readonly Field[] | null {
  const documents = (type === 'json' || type === 'yaml') && value.length <= CHARS_MAX ? composeYaml(value) : null;
  if (documents === null || isViolation(documents)) return null;
  const fields: Field[] = [];
  const walk = (node: unknown, path: string, name: string, isInSecret: boolean): void => {
    const text = textOf(node);
    const isSecret = isInSecret || hasSecretName(name, text) || /^(?:pass|pwd|auth|authorization)$/i.test(name);
    if (isSeq(node)) {
      // A list may hold the lines of a key, or the words of a command: `[--password, …]`.
      const words = node.items.map(textOf);
      const holdsKey = words.some((word) => word.startsWith('-----BEGIN') && hasCredential(word));
      for (const [at, item] of node.items.entries()) {
        const option = /^--?([\w.-]+)$/.exec(words[at - 1] ?? '')?.[1] ?? '';
        walk(item, `${path}/${at}`, name, isSecret || holdsKey || hasSecretName(option, words[at]));
      }
    } else if (isMap(node)) {
      // Lists of variables have the form `{ name: DB_PASSWORD, value: … }`.
      const label = textOf(node.get('name', true) ?? node.get('key', true));
      for (const item of node.items) {
        const key = textOf(item.key);
        walk(item.value, `${path}/${key}`, key === 'value' ? label : key, isSecret);
      }
    } else if (isNode(node) && (text !== '' || isAlias(node))) {
      const [start = 0, last = 0] = node.range ?? [];
      const end = start + value.slice(start, last).trimEnd().length;
      const kind = isScalar(node) ? (node.value === null ? 'null' : typeof node.value) : 'alias';
      fields.push({ path, start, end, text, kind, isSecret: kind !== 'boolean' && (isSecret || hasCredential(text)) });
    }
  };
  for (const [at, { contents }] of documents.entries()) walk(contents, String(at), '', false);
  return fields;
}

function replaceFields(value: string, fields: readonly Field[], maskOf: (field: Field) => string): string {
  return (
    fields.map((field, at) => value.slice(fields[at - 1]?.end ?? 0, field.start) + maskOf(field)).join('') +
    value.slice(fields.at(-1)?.end ?? 0)
  );
}

/**
 * Returns both versions with their secret fields masked, and a mark on each one that has changed. Returns null if a secret might remain,
 * as in a comment or behind an alias: the caller then masks everything.
 */
export function maskFields(before: EntryVersion, after: EntryVersion): MaskedPair | null {
  const [oldFields, newFields] = [before, after].map((version) =>
    typeof version?.value === 'string' ? fieldsOf(version.type, version.value) : [],
  );
  if (!oldFields || !newFields) return null;
  const secrets = [...oldFields, ...newFields].filter(({ isSecret }) => isSecret);
  if (secrets.length === 0 || secrets.some((field) => field.kind === 'alias')) return null;
  const [paths, texts] = [new Set(secrets.map(({ path }) => path)), new Set(secrets.map(({ text }) => text))];
  const containsSecret = secretFinder([...texts]);
  const isHidden = ({ path, text }: Field): boolean => paths.has(path) || texts.has(text) || containsSecret(text);
  const previous = new Map(oldFields.map((field) => [field.path, field]));
  const maskOf = ({ path, text, kind }: Field): string => {
    const old = previous.get(path) ?? { text, kind };
    const marks = old.text === text ? [] : ['changed', ...maskedHints({ type: 'text', value: text })];
    if (old.kind !== kind) marks.push(`${old.kind} -> ${kind}`);
    return marks.length === 0 ? MASK : `${MASK} (${marks.join(', ')})`;
  };
  const mask = (version: EntryVersion, fields: readonly Field[]): string | null | undefined => {
    if (typeof version?.value !== 'string') return null;
    const hidden = fields.filter(isHidden);
    const rest = replaceFields(version.value, hidden, () => '""');
    // The name of a group of fields, such as `"secret": {`, is no credential.
    return hasCredential(rest.replaceAll(/[{[]/g, ',')) || containsSecret(rest) ? undefined : replaceFields(version.value, hidden, maskOf);
  };
  const pair = [mask(before, oldFields), mask(after, newFields)] as const;
  return pair[0] === undefined || pair[1] === undefined ? null : { before: pair[0], after: pair[1] };
}

/** Whether a secret field is added, removed or changed. If that is unknown, any change of a value that contains a secret counts. */
export function changesSecretField(before: EntryVersion, after: EntryVersion): boolean {
  if (before?.value === after?.value) return false;
  const [oldSecrets, newSecrets] = [before, after].map((version) => {
    if (typeof version?.value !== 'string') return '[]';
    const secrets = fieldsOf(version.type, version.value)?.filter(({ isSecret }) => isSecret) ?? [];
    if (secrets.length === 0 && !hasCredential(version.value)) return '[]';
    if (maskFields(null, version) === null) return null;
    return JSON.stringify(secrets.map(({ path, text }) => `${path.replaceAll(/\/\d+(?=\/|$)/g, '')}=${text}`).toSorted());
  });
  return oldSecrets === null || oldSecrets !== newSecrets;
}
