/** What changes of entries mean for the namespaces that inherit values: resolved values before and after, and the reach. */
import type { ConfmanClient } from '../../../lib/client/create-client.ts';
import type { ReadOptions } from '../../../lib/client/types.ts';
import type { EntryType } from '../../../lib/contract/model.ts';
import type { PolicyOf } from '../../../lib/contract/policy.ts';
import { reachText } from '../../../lib/contract/reach-text.ts';
import { type LayerChange, type Outcome, type ResolvedChange, resolveChanges } from '../../../lib/contract/resolution.ts';
import { type LinkedEntry, ResolvedMasking } from '../../../lib/contract/resolved-masking.ts';
import type { Secrecy } from '../../../lib/contract/secrets.ts';
import { countOf } from '../../../lib/kernel/count-of.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { truncateList } from '../../../lib/kernel/truncate.ts';
import { LinkedNamespaces } from './linked.ts';
import type { Note } from './source.ts';

const CONSUMERS_SHOWN_MAX = 50;

export interface PlannedWrite {
  readonly namespace: string;
  /** A put without a value is one whose value may not be read. */
  readonly operation: {
    readonly op: string;
    readonly key: string;
    readonly type?: EntryType | null | undefined;
    readonly value?: string | null | undefined;
    /** Masks the new value whatever the policies say. */
    readonly secret?: boolean | undefined;
  };
  /** Whether the operation's value is not known. */
  readonly isEncrypted?: boolean | undefined;
}

export type EntryChange = Exclude<LayerChange<LinkedEntry>, { readonly op: 'link' }>;

/** A change that involves an inherited value, with the consumers that all get it. An own entry is that of the first one. */
export interface ResolvedRow extends ResolvedChange<LinkedEntry> {
  readonly namespaces: readonly string[];
  readonly secrecy: Secrecy;
  /** Whether the consumers just get what is put into their source. */
  readonly followsSource: boolean;
}

export interface Preview {
  readonly rows: readonly ResolvedRow[];
  readonly notes: readonly Note[];
}

export function layerChanges(linked: LinkedNamespaces, writes: readonly PlannedWrite[]): readonly EntryChange[] {
  const linkedWrites = writes.filter(({ namespace, operation: { op } }) => linked.concerns(namespace) && (op === 'put' || op === 'delete'));
  const hasUntypedPut = linkedWrites.some(({ operation: { op, type } }) => op === 'put' && (type ?? null) === null);
  const current = hasUntypedPut ? resolveChanges(linked.layers, []) : null;
  return linkedWrites.map(({ namespace, operation: { op, key, type, value, secret }, isEncrypted }) => {
    if (op === 'delete') return { op, namespace, key };
    const currentType = (): EntryType | undefined =>
      (current?.get(namespace)?.at(key).before ?? linked.entriesOf(namespace).find((one) => one.key === key))?.type;
    const known = isEncrypted === true ? undefined : (value ?? undefined);
    return { op: 'put', entry: { namespace, key, type: type ?? currentType() ?? 'text', value: known, secret } };
  });
}

/** The consumers that `linked` has read, before and after the writes. */
export function outcomesOf(linked: LinkedNamespaces, writes: readonly PlannedWrite[]): ReadonlyMap<string, Outcome<LinkedEntry>> {
  return resolveChanges(linked.layers, layerChanges(linked, writes));
}

function reachNotes(
  linked: LinkedNamespaces,
  outcomes: ReadonlyMap<string, Outcome<LinkedEntry>>,
  source: string,
  keys: readonly string[],
): readonly Note[] {
  const reach = linked.reach.get(source);
  if (reach === undefined) return [];
  const consumers = reach.consumers.map((consumer) => {
    const layers = [...(linked.policyOf(consumer.namespace)?.inherits ?? []), consumer.namespace];
    const higherLayers = layers.slice(layers.indexOf(source) + 1);
    const overrides = keys.filter((key) => higherLayers.includes(outcomes.get(consumer.namespace)?.at(key).after?.namespace ?? ''));
    return { ...consumer, overrides, reached: overrides.length < keys.length };
  });
  const lines = consumers.map(({ namespace, instances, overrides, reached }) => {
    const overrideTexts = overrides.length === 0 ? [] : [`overrides ${truncateList(overrides, 5).join(', ')}`];
    return `${namespace}: ${[...(reached ? [countOf(instances, 'instance')] : []), ...overrideTexts].join('; ')}`;
  });
  const summary = reachText({ ...reach, consumers });
  return (summary === null ? [] : [summary, ...truncateList(lines, CONSUMERS_SHOWN_MAX)]).map((text) => ({ path: source, text }));
}

const idOf = ({ namespace, key }: LinkedEntry): string => `${namespace} ${key}`;

/** Own entries of a consumer that stay, and whose values are put into its sources. An unreadable one counts if the source lacked the key. */
function copiesIn(
  linked: LinkedNamespaces,
  consumer: string,
  outcome: Outcome<LinkedEntry>,
  puts: readonly LinkedEntry[],
): readonly ResolvedChange<LinkedEntry>[] {
  const sources = linked.links.get(consumer) ?? [];
  return puts.flatMap((put) => {
    if (!sources.includes(put.namespace)) return [];
    const change = outcome.at(put.key);
    if (change.before?.namespace !== consumer || change.after?.namespace !== consumer) return [];
    const { value } = change.before;
    const isCopy = value === undefined ? !linked.entriesOf(put.namespace).some(({ key }) => key === put.key) : value === put.value;
    return isCopy ? { ...change, after: put } : [];
  });
}

/** `masked` has namespace and key of the puts that some consumer masks as a whole. They must be shown nowhere else either. */
export function previewOf(linked: LinkedNamespaces, writes: readonly PlannedWrite[]): Preview & { readonly masked: ReadonlySet<string> } {
  const changes = layerChanges(linked, writes);
  const outcomes = resolveChanges(linked.layers, changes);
  const puts = changes.flatMap((one) => (one.op === 'put' ? one.entry : []));
  const masking = new ResolvedMasking(linked.policyOf, [...linked.layers.entries, ...puts]);
  const masked = new Set<string>();
  const rows = new Map<string, ResolvedRow & { readonly namespaces: string[] }>();
  const notes: Note[] = [];
  const classify = (consumer: string, change: ResolvedChange<LinkedEntry>): Secrecy => {
    const [{ after }, secrecy, text] = [change, masking.secrecyIn(consumer, change), masking.warning(consumer, change)];
    if (secrecy === 'whole' && after !== null && after.version === undefined) masked.add(idOf(after));
    if (text !== null) notes.push({ path: consumer, text });
    return secrecy;
  };
  for (const [consumer, outcome] of [...outcomes].toSorted(([a], [b]) => (a < b ? -1 : 1))) {
    for (const copy of copiesIn(linked, consumer, outcome, puts)) classify(consumer, copy);
    for (const change of outcome.changes()) {
      const { key, before, after } = change;
      const isInherited = (entry: LinkedEntry | null): boolean => entry !== null && entry.namespace !== consumer;
      if (!isInherited(before) && !isInherited(after)) continue;
      const secrecy = classify(consumer, change);
      const sides = [before, after].map((entry) => (isInherited(entry) ? entry?.namespace : [entry?.type, entry?.value]));
      const name = JSON.stringify([key, secrecy, sides]);
      const followsSource = isInherited(after) && (before === null || before.namespace === after?.namespace);
      rows.set(name, rows.get(name) ?? { ...change, secrecy, followsSource, namespaces: [] });
      rows.get(name)?.namespaces.push(consumer);
    }
  }
  const reach = [...groupBy(writes, ({ namespace }) => namespace)].flatMap(([source, sourceWrites]) =>
    reachNotes(
      linked,
      outcomes,
      source,
      sourceWrites.map(({ operation }) => operation.key),
    ),
  );
  const shown = Array.from(rows.values(), (row): ResolvedRow =>
    row.after !== null && masked.has(idOf(row.after)) ? { ...row, secrecy: 'whole' } : row,
  );
  return { rows: shown, notes: [...reach, ...notes], masked };
}

interface PendingWrites {
  readonly namespace: string;
  readonly operations: readonly PlannedWrite['operation'][];
  /** Changes in other namespaces that belong with these operations. */
  readonly others?: readonly PlannedWrite[] | undefined;
}

/** Previews operations on one namespace. Without links, that takes no request. */
export async function readPreview(
  client: ConfmanClient,
  read: ReadOptions,
  policyOf: PolicyOf,
  pending: PendingWrites,
): Promise<Preview & { readonly linked: LinkedNamespaces }> {
  const { namespace, operations, others = [] } = pending;
  const linked = new LinkedNamespaces(client, read, policyOf);
  await linked.readConsumers([namespace]);
  await linked.readReach([namespace]);
  const { rows, notes } = previewOf(linked, [...others, ...operations.map((operation) => ({ namespace, operation }))]);
  return { rows: rows.filter((row) => operations.some(({ key }) => key === row.key)), notes, linked };
}
