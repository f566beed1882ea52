/** Masks and compares the secret fields of two versions of a document, so that their diff shows everything else. */
import type { EntryType } from '../contract/model.ts';
import { hasCredential, secretFinder } from '../contract/secrets.ts';
import { type Part, type Parts, documentParts, secretTextOf } from './hidden-parts.ts';
import { maskedHints } from './masked-hints.ts';

const MASK = '********';
/** Larger documents are treated like text, because parsing them would stall a page or a node. */
const PARSED_CHARS_MAX = 256 * 1024;

/** A version of an entry. Without a value, the entry does not exist. */
export type EntryVersion = { readonly type: EntryType; readonly value?: string | null | undefined } | null;

export interface MaskedPair {
  readonly before: string | null;
  readonly after: string | null;
}

const valueOf = (version: EntryVersion): string => version?.value ?? '';

const isParsable = (version: EntryVersion): boolean =>
  valueOf(version) === '' || ((version?.type === 'json' || version?.type === 'yaml') && valueOf(version).length <= PARSED_CHARS_MAX);
const secretParts = ({ parts }: Parts): readonly Part[] => parts.filter(({ secrecy }) => secrecy !== 'none');

/** Null unless each version is JSON or YAML, or has no value. */
function parsedParts(before: EntryVersion, after: EntryVersion): readonly [Parts, Parts] | null {
  if (!isParsable(before) || !isParsable(after)) return null;
  const [oldParts, newParts] = [documentParts(valueOf(before)), documentParts(valueOf(after))];
  return oldParts && newParts && [oldParts, newParts];
}

function replaceParts(value: string, parts: readonly Part[], maskOf: (part: Part) => string): string {
  return (
    parts.map((part, at) => value.slice(parts[at - 1]?.end ?? 0, part.start) + maskOf(part)).join('') + value.slice(parts.at(-1)?.end ?? 0)
  );
}

/**
 * Returns both versions with their secret fields masked, and a mark on each one that has changed. Returns null for anything but JSON and
 * YAML, and if a secret might remain, as in a comment or behind an alias: the caller then masks everything.
 */
export function maskFields(before: EntryVersion, after: EntryVersion): MaskedPair | null {
  const parsed = parsedParts(before, after);
  if (parsed === null) return null;
  const [old, next] = parsed;
  const secrets = parsed.flatMap(secretParts);
  if (old.secrets.length + next.secrets.length === 0 || old.remains.length + next.remains.length > 0) return null;
  const [ids, texts] = [new Set(secrets.map(({ id }) => id)), new Set(secrets.map(({ text }) => text))];
  const containsSecret = secretFinder([...texts, ...old.secrets, ...next.secrets]);
  const isHidden = ({ id, text, kind }: Part): boolean => kind !== 'alias' && (ids.has(id) || texts.has(text) || containsSecret(text));
  const previous = new Map(old.parts.map((part) => [part.id, part]));
  const maskOf = ({ id, text, kind }: Part): string => {
    const earlier = previous.get(id) ?? { text, kind };
    const marks = earlier.text === text ? [] : ['changed', ...maskedHints({ type: 'text', value: text })];
    if (earlier.kind !== kind) marks.push(`${earlier.kind} -> ${kind}`);
    return marks.length === 0 ? MASK : `${MASK} (${marks.join(', ')})`;
  };
  const mask = (version: EntryVersion, { parts }: Parts): string | null | undefined => {
    if (typeof version?.value !== 'string') return null;
    const hidden = parts.filter(isHidden);
    return containsSecret(replaceParts(version.value, hidden, () => '""')) ? undefined : replaceParts(version.value, hidden, maskOf);
  };
  const pair = [mask(before, old), mask(after, next)] as const;
  return pair[0] === undefined || pair[1] === undefined ? null : { before: pair[0], after: pair[1] };
}

/** Whether a secret field is added, removed or changed. If that is unknown, any change of a value that contains a secret counts. */
export function changesSecretField(before: EntryVersion, after: EntryVersion): boolean {
  const [oldValue, newValue] = [valueOf(before), valueOf(after)];
  if (oldValue === newValue) return false;
  const hadSecret = hasCredential(oldValue);
  if (!hadSecret || !hasCredential(newValue)) return hadSecret || hasCredential(newValue);
  const [oldSecrets, newSecrets] = (parsedParts(before, after) ?? []).map((parts) => {
    const fields = secretParts(parts).map((part) => JSON.stringify([part.id, part.kind, secretTextOf(part)]));
    return JSON.stringify([fields.toSorted(), parts.remains]);
  });
  return oldSecrets === undefined || oldSecrets !== newSecrets;
}
