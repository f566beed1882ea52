/** Guesses which edits would expose a restricted value or store an encrypted one. The CLI and the console write them only on request. */
import { policyPaths } from '../contract/coverage.ts';
import { type PolicyOf, isRestrictedKey } from '../contract/policy.ts';
import type { LayerEntry, Layers } from '../contract/resolution.ts';
import { liftedReason } from '../contract/restricted.ts';
import { hasCredential, isSecretKey, secretFinder, secretsOf } from '../contract/secrets.ts';
import { groupBy } from '../kernel/group-by.ts';
import { hasRestrictedKeys } from '../values/restricted-keys.ts';
import { encryptionOf } from '../values/unreadable-file.ts';
import { type Content, type Edit, editId } from './edit.ts';

export interface Hazard extends Pick<Edit, 'namespace' | 'key'> {
  readonly kind: 'unrestricted' | 'encrypted';
  /** Whether it exposes a declared secret, which no consent allows. */
  readonly isFinal?: boolean | undefined;
  /** Names the way out, and never quotes a value. */
  readonly reason: string;
}

/** The links and stored entries that the caller knows. */
interface Context extends Layers<LayerEntry> {
  readonly policyOf: PolicyOf;
  /** Restricted entries that have left the files, and whose values the caller cannot compare. */
  readonly dropped?: readonly LayerEntry[];
  /** `leavesOf`, which the console loads only if an edit `mayHaveRestrictedFields`. */
  readonly leavesOf?: ((content: Content | null) => ReadonlyMap<string, string>) | undefined;
}

const COMMON_VALUE = /^(?:true|false|.{0,3})$/i;
/** Last words that unrelated keys share. */
const COMMON_WORD = /^(?:ur[il]|key|id|name|user|host|port|path)$/;

const valueOf = (content: Content | null): string | undefined => (content?.restricted === true ? undefined : content?.value);
const lastWordOf = (key: string): string | undefined =>
  key
    .toLowerCase()
    .split(/[-_./]/)
    .at(-1);
const consumersOf = (links: Context['links'], source: string): readonly string[] =>
  [...links].flatMap(([consumer, sources]) => (sources.includes(source) ? consumer : []));

/** The keys that a nested value and its parents get with the usual options of `--flatten`. */
function keysOfPath(steps: readonly string[], separator = '/'): readonly string[] {
  const paths = steps.map((_, at) => steps.slice(0, at + 1));
  const keys = [...new Set([separator, '/', '.', '__'])].flatMap((one) => paths.map((path) => path.join(one)));
  return [...new Set([...keys, ...keys.map((key) => key.replaceAll(/[/.](\d+)\b/g, '[$1]'))])];
}

export function mayHaveRestrictedFields({ namespace, key, after }: Edit, { links, policyOf }: Context): boolean {
  const hasPatterns = (one: string): boolean => policyPaths(one, `${key}/`).some((path) => policyOf(path)?.restricted !== undefined);
  return /":|:\s|^\[|^- /.test(after?.value ?? '') && [namespace, ...consumersOf(links, namespace)].some(hasPatterns);
}

/** What the rules know about a whole change. Maps and sets are by `editId`, unless their names say otherwise. */
interface Facts extends Context {
  readonly stored: ReadonlyMap<string, LayerEntry>;
  readonly storedByKey: ReadonlyMap<string, readonly LayerEntry[]>;
  readonly planned: ReadonlyMap<string, LayerEntry>;
  readonly deleted: ReadonlySet<string>;
  readonly restricts: (namespace: string, key: string) => boolean;
  /** The restricted values whose copies are looked for. */
  readonly traced: readonly LayerEntry[];
  readonly containsTraced: (text: string) => boolean;
  readonly deletedByValue: ReadonlyMap<string | undefined, LayerEntry>;
}

export function findHazards(edits: readonly Edit[], context: Context): readonly Hazard[] {
  const facts = factsOf(edits, context);
  return edits.filter(writesNewValue).flatMap((edit) => {
    const { namespace, key, after } = edit;
    const isDeclared = after?.isSecret === true && after.secretIn === undefined;
    const hazard = (kind: Hazard['kind'], reason: string | undefined): Hazard[] =>
      reason === undefined ? [] : [{ namespace, key, kind, reason, isFinal: (isDeclared && kind === 'unrestricted') || undefined }];
    return [...hazard('unrestricted', exposedReason(edit, facts)), ...hazard('encrypted', encryptedReason(edit, facts))];
  });
}

/** Whether a value is too short or too common to be recognized in another entry. */
export function isCommonValue(value: string): boolean {
  return COMMON_VALUE.test(value);
}

function writesNewValue({ before, after }: Edit): boolean {
  const value = valueOf(after);
  return after !== null && value !== '' && (value === undefined || value !== valueOf(before));
}

function factsOf(edits: readonly Edit[], context: Context): Facts {
  const { policyOf, leavesOf } = context;
  const entriesAt = (side: 'before' | 'after'): readonly LayerEntry[] =>
    edits.flatMap((edit) => (edit[side] === null ? [] : { namespace: edit.namespace, key: edit.key, value: valueOf(edit[side]) }));
  const stored = new Map([...context.entries, ...entriesAt('before')].map((entry) => [editId(entry), entry]));
  const deleted = new Set(edits.filter(({ after }) => after === null).map(editId));
  const declared = new Set(edits.filter(({ ifRestricted }) => ifRestricted === true).map(editId));
  const restricts = (namespace: string, key: string): boolean =>
    declared.has(editId({ namespace, key })) || isRestrictedKey({ origin: { namespace, policyOf } }, key);
  const restricted = [...stored.values(), ...entriesAt('after')].filter(({ namespace, key }) => restricts(namespace, key));
  // A host or a port that a wide pattern restricts also occurs elsewhere, so only credentials and renamed values are traced.
  const traced = restricted.flatMap((entry) => {
    const { value = '' } = entry;
    const fields = hasCredential(value) ? [...(leavesOf?.({ type: 'yaml', value }) ?? [])] : [];
    const secrets = fields.flatMap(([key, text]) => secretsOf({}, { key, value: text })).map((text) => ({ ...entry, value: text }));
    return deleted.has(editId(entry)) || hasCredential(value) || secretsOf({}, entry).length > 0 ? [entry, ...secrets] : [];
  });
  return {
    ...context,
    stored,
    storedByKey: groupBy([...stored.values()], ({ key }) => key),
    planned: new Map([...stored, ...entriesAt('after').map((entry) => [editId(entry), entry] as const)]),
    deleted,
    restricts,
    traced,
    containsTraced: secretFinder(traced.flatMap(({ value }) => value ?? [])),
    deletedByValue: new Map(
      traced.filter((one) => deleted.has(editId(one)) && !isCommonValue(one.value ?? '')).map((one) => [one.value, one]),
    ),
  };
}

function exposedReason(edit: Edit, facts: Facts): string | undefined {
  if (facts.restricts(edit.namespace, edit.key)) return undefined;
  if (edit.wasRestricted === true) return liftedReason(edit);
  return (
    markedReason(edit) ?? movedReason(edit, facts) ?? fieldReason(edit, facts) ?? copiedReason(edit, facts) ?? droppedReason(edit, facts)
  );
}

/** The source says that the value is a secret, or the value is a whole export with one. Example: `license` comes from Vault. */
function markedReason({ namespace, key, before, after }: Edit): string | undefined {
  const problem = `but not restricted in ${namespace}, whose readers would see it: restrict it there first`;
  if (after?.secretIn !== undefined) return `${key} is a secret in ${after.secretIn}, ${problem}`;
  if (after?.isSecret === true) return `${key} is restricted where it was exported, ${problem}`;
  const isExport = hasRestrictedKeys(valueOf(after) ?? '') && !hasRestrictedKeys(valueOf(before) ?? '');
  return isExport ? `${key} is a whole export with restricted values, ${problem}, or import its keys` : undefined;
}

/**
 * The same key is restricted in a linked namespace. Example: `db/password` moves from `shop`, which restricts it, to its source `shared`,
 * which does not.
 */
function movedReason({ namespace, key, before, after }: Edit, { links, policyOf, stored, deleted, restricts }: Facts): string | undefined {
  const consumers = consumersOf(links, namespace);
  const origin = [...new Set([...consumers, ...[namespace, ...consumers].flatMap((one) => links.get(one) ?? [])])].find((layer) => {
    const entry = stored.get(editId({ namespace: layer, key }));
    // A pattern for all keys says nothing about one that the consumer does not have.
    const isMeant = (): boolean => !restricts(layer, '-') || isSecretKey({}, key, valueOf(after));
    if (entry === undefined) return before === null && consumers.includes(layer) && restricts(layer, key) && isMeant();
    // A consumer may not see the policy of its source.
    if (!restricts(layer, key) && (entry.value !== undefined || policyOf(layer) !== undefined)) return false;
    // A URL with another host may still have the same password.
    const mayBeCopy = entry.value === undefined || (hasCredential(entry.value) && hasCredential(valueOf(after) ?? ''));
    return deleted.has(editId(entry)) || (mayBeCopy && before === null) || (entry.value !== undefined && entry.value === valueOf(after));
  });
  return origin && `${key} is restricted in ${origin}, but not in ${namespace}, whose readers would see it: restrict it there first`;
}

/** A field of the document has the path of a restricted key. Example: `db/password` is restricted, and `db` gets `{"password": "…"}`. */
function fieldReason(edit: Edit, facts: Facts): string | undefined {
  const { leavesOf, links, restricts } = facts;
  if (leavesOf === undefined || !mayHaveRestrictedFields(edit, facts)) return undefined;
  const readers = [edit.namespace, ...consumersOf(links, edit.namespace)];
  const readable = leavesOf(edit.before);
  const field = [...leavesOf(edit.after)]
    .flatMap(([path, text]) => (readable.get(path) === text ? [] : keysOfPath([edit.key, ...path.split('/').slice(1)])))
    .find((key) => key !== edit.key && readers.some((namespace) => restricts(namespace, key)));
  const advice = `make a key of each nested value (--flatten), or restrict ${edit.key}`;
  return field && `${field} is restricted as a key, but every viewer could read it as a field of ${edit.key}: ${advice}`;
}

/** The value is, contains or is a part of a restricted one. Example: `db/url` gets a URL with the value of the restricted `db/password`. */
function copiedReason({ namespace, key, before, after, restrictedOrigin, separator }: Edit, facts: Facts): string | undefined {
  const { planned, restricts, traced, containsTraced, deletedByValue } = facts;
  const text = valueOf(after) ?? '';
  const isGained = ({ value = '' }: LayerEntry): boolean =>
    containsTraced(value) && text.includes(value.trim()) && before?.value.includes(value.trim()) !== true;
  const parents = before === null && typeof separator === 'string' ? keysOfPath(key.split(separator), separator) : [];
  const isNew = (one: string): boolean => !(before?.value ?? '').includes(planned.get(editId({ namespace, key: one }))?.value ?? text);
  const part = [...parents, ...(after?.expands ?? []).filter(isNew)].find((one) => restricts(namespace, one));
  const found = (before === null ? deletedByValue.get(text) : undefined) ?? (containsTraced(text) ? traced.find(isGained) : undefined);
  const origin = restrictedOrigin ?? (part === undefined ? found : { namespace, key: part });
  const advice = `restrict ${key} in ${namespace} first`;
  return origin && `${key} would show the restricted value of ${origin.key} in ${origin.namespace} to every viewer: ${advice}`;
}

/**
 * A new key ends like an unreadable one that has left the files. Example: `database/password` appears, and the restricted `db/password`,
 * which the pipeline cannot read, is gone.
 */
function droppedReason({ namespace, key, before, after }: Edit, { dropped = [] }: Facts): string | undefined {
  const word = lastWordOf(key) ?? '';
  const origin = before === null ? dropped.find((one) => one.namespace === namespace && lastWordOf(one.key) === word) : undefined;
  if (origin === undefined || (COMMON_WORD.test(word) && !isSecretKey({}, key, valueOf(after)))) return undefined;
  return `${key} may be the restricted ${origin.key} under another name: restrict ${key} in ${namespace} first`;
}

/** The value is a ciphertext, and replaces none of the same tool. Example: `db/password` gets `ENC[AES256_GCM,data:…]` from a SOPS file. */
function encryptedReason({ namespace, key, before, after }: Edit, { links, storedByKey, deleted }: Facts): string | undefined {
  const tool = encryptionOf(valueOf(after) ?? '');
  if (tool === null) return undefined;
  // A key that holds, inherits or takes over a ciphertext does so on purpose.
  const isReplaced = (one: LayerEntry): boolean =>
    before === null ? deleted.has(editId(one)) || links.get(namespace)?.includes(one.namespace) === true : one.namespace === namespace;
  const isIntended = storedByKey.get(key)?.some((one) => isReplaced(one) && encryptionOf(one.value ?? '') === tool) === true;
  return isIntended ? undefined : `${key} is still encrypted with ${tool}: decrypt it first`;
}
