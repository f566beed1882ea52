/** Finds the edits that would expose a restricted value or store an encrypted one. The CLI and the console write them only on request. */
import { policyPaths } from '../contract/coverage.ts';
import { type PolicyOf, isRestrictedKey } from '../contract/policy.ts';
import type { LayerEntry, Layers } from '../contract/resolution.ts';
import { hasCredential, isSecretKey, secretFinder, secretsOf } from '../contract/secrets.ts';
import { groupBy } from '../kernel/group-by.ts';
import { encryptionOf } from '../values/unreadable-file.ts';
import { type Content, type Edit, editId } from './edit.ts';

export interface Hazard extends Pick<Edit, 'namespace' | 'key'> {
  readonly kind: 'unrestricted' | 'encrypted';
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

const valueOf = (content: Content | null): string | undefined => (content?.restricted === true ? undefined : content?.value);
const lastWordOf = ({ namespace, key }: LayerEntry): string =>
  `${namespace} ${key
    .toLowerCase()
    .split(/[-_./]/)
    .at(-1)}`;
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

export function findHazards(edits: readonly Edit[], context: Context): readonly Hazard[] {
  const { policyOf, links, leavesOf } = context;
  const entriesAt = (side: 'before' | 'after'): readonly LayerEntry[] =>
    edits.flatMap((edit) => (edit[side] === null ? [] : { namespace: edit.namespace, key: edit.key, value: valueOf(edit[side]) }));
  const stored = new Map([...context.entries, ...entriesAt('before')].map((entry) => [editId(entry), entry]));
  const planned = new Map([...stored, ...entriesAt('after').map((entry) => [editId(entry), entry] as const)]);
  const storedByKey = groupBy([...stored.values()], ({ key }) => key);
  const deleted = new Set(edits.filter(({ after }) => after === null).map(editId));
  const restricts = (namespace: string, key: string): boolean => isRestrictedKey({ origin: { namespace, policyOf } }, key);
  // A host or a port that a wide pattern restricts also occurs elsewhere, so only credentials and renamed values are traced.
  const restricted = [...stored.values(), ...entriesAt('after')].filter(({ namespace, key }) => restricts(namespace, key));
  const traced = restricted.flatMap((entry) => {
    const { value = '' } = entry;
    const fields = hasCredential(value) ? [...(leavesOf?.({ type: 'yaml', value }) ?? [])] : [];
    const secrets = fields.flatMap(([key, text]) => secretsOf({}, { key, value: text })).map((text) => ({ ...entry, value: text }));
    return deleted.has(editId(entry)) || hasCredential(value) || secretsOf({}, entry).length > 0 ? [entry, ...secrets] : [];
  });
  const containsTraced = secretFinder(traced.flatMap(({ value }) => value ?? []));
  const renamed = new Map(
    traced.filter((one) => deleted.has(editId(one)) && !COMMON_VALUE.test(one.value ?? '')).map((one) => [one.value, one]),
  );

  const movedReason = ({ namespace, key, before, after }: Edit): string | undefined => {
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
  };
  const fieldReason = (edit: Edit): string | undefined => {
    if (leavesOf === undefined || !mayHaveRestrictedFields(edit, context)) return undefined;
    const readers = [edit.namespace, ...consumersOf(links, edit.namespace)];
    const readable = leavesOf(edit.before);
    const field = [...leavesOf(edit.after)]
      .flatMap(([path, text]) => (readable.get(path) === text ? [] : keysOfPath([edit.key, ...path.split('/').slice(1)])))
      .find((key) => key !== edit.key && readers.some((namespace) => restricts(namespace, key)));
    const advice = `make a key of each nested value (--flatten), or restrict ${edit.key}`;
    return field && `${field} is restricted as a key, but every viewer could read it as a field of ${edit.key}: ${advice}`;
  };
  const copiedReason = ({ namespace, key, before, after, restrictedOrigin, separator }: Edit): string | undefined => {
    const text = valueOf(after) ?? '';
    const isGained = ({ value = '' }: LayerEntry): boolean =>
      containsTraced(value) && text.includes(value.trim()) && before?.value.includes(value.trim()) !== true;
    const parents = before === null && typeof separator === 'string' ? keysOfPath(key.split(separator), separator) : [];
    const isNew = (one: string): boolean => !(before?.value ?? '').includes(planned.get(editId({ namespace, key: one }))?.value ?? text);
    const part = [...parents, ...(after?.expands ?? []).filter(isNew)].find((one) => restricts(namespace, one));
    const found = (before === null ? renamed.get(text) : undefined) ?? (containsTraced(text) ? traced.find(isGained) : undefined);
    const origin = restrictedOrigin ?? (part === undefined ? found : { namespace, key: part });
    const advice = `restrict ${key} in ${namespace} first`;
    return origin && `${key} would show the restricted value of ${origin.key} in ${origin.namespace} to every viewer: ${advice}`;
  };
  const dropped = new Map(context.dropped?.map((entry) => [lastWordOf(entry), entry.key]));
  const droppedReason = (edit: Edit): string | undefined => {
    const origin = edit.before === null ? dropped.get(lastWordOf(edit)) : undefined;
    return origin && `${edit.key} may be the restricted ${origin} under another name: restrict ${edit.key} in ${edit.namespace} first`;
  };

  return edits.flatMap((edit): Hazard[] => {
    const { namespace, key, before, after } = edit;
    const value = valueOf(after);
    if (after === null || value === '' || (value !== undefined && value === valueOf(before))) return [];
    const reason = restricts(namespace, key)
      ? undefined
      : (movedReason(edit) ?? fieldReason(edit) ?? copiedReason(edit) ?? droppedReason(edit));
    const hazards: Hazard[] = reason === undefined ? [] : [{ namespace, key, kind: 'unrestricted', reason }];
    const tool = encryptionOf(value ?? '');
    // A key that holds, inherits or takes over a ciphertext does so on purpose.
    const isReplaced = (one: LayerEntry): boolean =>
      before === null ? deleted.has(editId(one)) || links.get(namespace)?.includes(one.namespace) === true : one.namespace === namespace;
    if (tool !== null && storedByKey.get(key)?.some((one) => isReplaced(one) && encryptionOf(one.value ?? '') === tool) !== true)
      hazards.push({ namespace, key, kind: 'encrypted', reason: `${key} is still encrypted with ${tool}: decrypt it first` });
    return hazards;
  });
}
