/** Masks and compares the secret fields of two versions of a document, so that their diff shows everything else. */
import type { EntryType } from '../contract/model.ts';
import { hasCredential, secretFinder } from '../contract/secrets.ts';
import { type Part, type Parts, documentParts, textParts } from './hidden-parts.ts';
import { maskedHints } from './masked-hints.ts';

const MASK = '********';

/** A version of an entry. Without a value, the entry does not exist. */
export type EntryVersion = { readonly type: EntryType; readonly value?: string | null | undefined } | null;

export interface MaskedPair {
  readonly before: string | null;
  readonly after: string | null;
}

const valueOf = (version: EntryVersion): string => version?.value ?? '';

/** Null unless each version is JSON or YAML, or has no value. */
function parsedParts(before: EntryVersion, after: EntryVersion): readonly [Parts, Parts] | null {
  if (![before, after].every((version) => valueOf(version) === '' || version?.type === 'json' || version?.type === 'yaml')) return null;
  const [oldParts, newParts] = [documentParts(valueOf(before)), documentParts(valueOf(after))];
  return oldParts && newParts && [oldParts, newParts];
}

function replaceParts(value: string, parts: readonly Part[], maskOf: (part: Part) => string): string {
  return (
    parts.map((part, at) => value.slice(parts[at - 1]?.end ?? 0, part.start) + maskOf(part)).join('') + value.slice(parts.at(-1)?.end ?? 0)
  );
}

/**
 * Returns both versions with their secret fields masked, and a mark on each one that has changed. Returns null for a text of one line, and
 * if a secret might remain, as in a comment or behind an alias: the caller then masks everything.
 */
export function maskFields(before: EntryVersion, after: EntryVersion): MaskedPair | null {
  const parsed = parsedParts(before, after);
  if (parsed === null && [before, after].some((version) => valueOf(version) !== '' && !valueOf(version).trim().includes('\n'))) return null;
  const [old, next] = parsed ?? [textParts(valueOf(before)), textParts(valueOf(after))];
  const secrets = [...old.parts, ...next.parts].filter(({ isSecret }) => isSecret);
  if (secrets.length === 0 || old.remains.length + next.remains.length > 0) return null;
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
  const [hadSecret, hasSecret] = [hasCredential(oldValue), hasCredential(newValue)];
  if (!hadSecret || !hasSecret) return hadSecret !== hasSecret;
  const [oldSecrets, newSecrets] = (parsedParts(before, after) ?? [textParts(oldValue), textParts(newValue)]).map(({ parts, remains }) => {
    const fields = parts.filter(({ isSecret }) => isSecret);
    return JSON.stringify([fields.map(({ id, kind, text }) => JSON.stringify([id, kind, text])).toSorted(), remains]);
  });
  return oldSecrets !== newSecrets;
}
