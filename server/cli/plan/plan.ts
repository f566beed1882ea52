/** Plans an import across namespaces: compares a source with the cluster. `lib/changes/plan-import.ts` decides about each key. */
import { isConfmanError } from '../../../lib/client/errors.ts';
import { isRestrictedKey } from '../../../lib/contract/policy.ts';
import { formatOfExport } from '../../../lib/values/documents.ts';
import { type FileType, typeOfFile, typeOfName } from '../../../lib/values/file-type.ts';
import { type PlanOptions as TypeOptions, type TypedValue, isRetyped, planEntry } from '../../../lib/changes/plan-import.ts';
import { valueViolation } from '../../../lib/values/value-violation.ts';
import { pointerReason } from '../../../lib/values/unreadable-file.ts';
import { CONFLICT, conflictLine } from '../../../lib/values/whole-file.ts';
import { CommandError } from '../exit.ts';
import { append } from '../../../lib/kernel/append.ts';
import { mapConcurrently } from '../../../lib/kernel/concurrently.ts';
import { Coverage } from './coverage.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { type PruneOptions, Pruner, outOfScopeNotes } from './prune.ts';
import { type Note, type Origin, type Refused, type SourceEntry, type SourceReader, locationOf, originOf, readValue } from './source.ts';
import type { ReadOptions } from '../../../lib/client/types.ts';
import type { BatchOperation, Entry } from '../../../lib/contract/schemas/entries.ts';
import type { WriteOrder } from '../../../lib/changes/write-order.ts';
import { readPolicies } from '../read-policies.ts';
import { LinkedNamespaces } from './linked.ts';
import { type ResolvedRow, outcomesOf } from './preview.ts';
import { operationOf } from '../../../lib/changes/operation.ts';
import type { Connection } from '../connect.ts';
import { hint } from '../hints.ts';

export interface Change extends Origin {
  readonly namespace: string;
  /** The write, conditional on the version of `now`. */
  readonly operation: BatchOperation;
  readonly now: Entry | null;
  readonly wholeFile?: boolean | undefined;
  readonly isRestricted?: boolean | undefined;
  /** Whether an undo returns a secret whose key is no longer restricted. */
  readonly wasRestricted?: boolean | undefined;
  /** Whether its file is still encrypted. The operation then has neither value nor type, and is never sent or saved. */
  readonly isEncrypted?: boolean | undefined;
  /** Whether its file is encrypted, but its value is not. */
  readonly isReadable?: boolean | undefined;
  /** What kind of change it is, if its value is masked. */
  readonly hints?: readonly string[] | undefined;
}

export interface DesiredEntry extends Pick<
  SourceEntry,
  'key' | 'expands' | 'usesDefault' | 'isExported' | 'isSecret' | 'isMasked' | 'secretIn'
> {
  readonly value?: string | undefined;
  /** Set if the entry is known to have this value already. */
  readonly isEqual?: true | undefined;
}

/** What a plan knows about a namespace that it has read. */
export interface PlannedNamespace {
  readonly current: ReadonlyMap<string, Entry>;
  /** All entries of the source in their order, also those that are unchanged or refused. */
  readonly desired: Map<string, DesiredEntry>;
  /** Keys that a saved plan masks as a whole, because it no longer knows what they expand. */
  readonly masked?: readonly string[] | undefined;
  /** False for a namespace without files, which is read only to be pruned. */
  readonly hasSource: boolean;
  /** Whether the source is meant to have a key, as with `--prune`, unless it leaves the key to others. */
  readonly demands: (key: string) => boolean;
}

export interface Plan {
  readonly namespaces: Map<string, PlannedNamespace>;
  /** Sorted by namespace; within each, deletions come last. */
  readonly changes: Change[];
  /** Number of entries that already have the desired value. */
  equal: number;
  readonly refused: Refused[];
  readonly notes: Note[];
  /** Entries that the caller would keep, and that somebody with the reveal permission would delete. */
  readonly mayDelete?: readonly Entry[] | undefined;
  /** The changes that involve inherited values, as consumers get them. */
  readonly resolved?: readonly ResolvedRow[] | undefined;
  /** Namespace and key of the puts whose values a consumer masks. */
  readonly masked?: ReadonlySet<string> | undefined;
  /** By namespace, those that have to be written before it. */
  readonly after?: WriteOrder['after'] | undefined;
}

export interface CoveringPlan extends Plan {
  readonly coverage: Coverage;
  readonly linked: LinkedNamespaces;
}

export interface PlanOptions extends TypeOptions, PruneOptions {
  /** Where entries that the source lacks are deleted: nowhere, in the namespaces that it has, or everywhere below its prefix. */
  readonly deletes: 'none' | 'namespaces' | 'prefix';
  /** Whether a broken file is refused even where it could be stored as text. */
  readonly strict: boolean;
  readonly trimNewline: boolean;
}

export const NAMESPACES_AT_ONCE = 16;

/** Plans read linearizably by default: a lagging replica could report as equal what has changed since. */
export function planReads({ compare }: Connection): ReadOptions & { readonly limit: number } {
  return { ...compare, limit: 1000 };
}

/** A list of all namespaces needs every group, so only a source that depends on it asks for one. */
export function namespaceLister(connection: Connection): (prefix?: string) => Promise<readonly string[]> {
  return async (prefix) =>
    (await connection.client.namespaces.list({ ...planReads(connection), prefix }).all()).map(({ namespace }) => namespace);
}

/** Compares a source with the cluster, and reads each namespace once. @throws ConfmanError */
export async function makePlan(connection: Connection, readSource: SourceReader, options: PlanOptions): Promise<CoveringPlan> {
  const listNamespaces = namespaceLister(connection);
  const source = await readSource(listNamespaces);
  const entriesByNamespace = groupBy(source.entries, ({ namespace }) => namespace);
  const covered = new Set([...entriesByNamespace.keys(), ...source.namespaces]);
  if (options.deletes === 'prefix' && covered.size + source.refused.length === 0)
    throw new CommandError(
      `there are no files, so --prune would delete everything: check the path, or use ${hint('rm --recursive NAMESPACE')}`,
    );
  // The entry of an unreadable file would seem to be missing from the source.
  const deletes = source.refused.length > 0 ? 'none' : options.deletes;
  const nestedNamespaces = deletes === 'none' || source.prefix === null ? [] : await listNamespaces(`${source.prefix}/`);
  const plan: Plan = { namespaces: new Map(), changes: [], equal: 0, refused: [...source.refused], notes: [...source.notes] };
  const pruner = new Pruner(source, options);
  const spared: Coverage['saved']['spared'] = [];
  const mayDelete: Entry[] = [];
  await mapConcurrently([...new Set([...covered, ...nestedNamespaces])], NAMESPACES_AT_ONCE, async (namespace) => {
    const current = await readNamespace(connection, namespace).catch((error: unknown) => {
      // The validation of the plan reports that at the namespace's files.
      if (isConfmanError(error, 'forbidden')) return new Map<string, Entry>();
      throw error;
    });
    const demands = (key: string): boolean => options.strict && deletes !== 'none' && !pruner.spares(namespace, key);
    plan.namespaces.set(namespace, { current, desired: new Map(), hasSource: covered.has(namespace), demands });
  });
  const linked = await readLinked(connection, plan);
  const planNamespace = async ([namespace, { current }]: [string, PlannedNamespace], replacedBy: ReplacedBy): Promise<void> => {
    const desired = new Map<string, SourceEntry>();
    for (const entry of entriesByNamespace.get(namespace) ?? []) {
      const duplicate = desired.get(entry.key);
      desired.set(entry.key, duplicate ?? entry);
      const now = current.get(entry.key) ?? null;
      if (duplicate !== undefined)
        plan.refused.push({ ...originOf(entry), reason: `${locationOf(duplicate)} is the same entry, ${namespace} ${entry.key}` });
      else if (entry.isEncrypted === true) planEncrypted(entry, now, plan);
      else await planPut(withRestriction(entry, linked), now, plan, options, replacedBy);
    }
    if (deletes === 'none') return;
    const { deleted, unreadable, notes, refused } = pruner.prune(namespace, current.values(), (key) => desired.has(key));
    const surplus = deleted.map(deletionOf);
    const accounted = new Set([...desired.keys(), ...deleted.map(({ key }) => key)]);
    spared.push({ namespace, keys: [...current.keys()].filter((key) => !accounted.has(key)) });
    append(plan.notes, notes);
    append(plan.refused, [...refused, ...enclosedDeletions([...desired.values()], deleted)]);
    if (deletes === 'prefix' || covered.has(namespace)) {
      for (const change of surplus) plan.changes.push(change);
      if (options.isPreview) for (const entry of unreadable) mayDelete.push(entry);
      append(plan.notes, pruner.unreadableNotes(namespace, unreadable));
    } else if (surplus.length + unreadable.length > 0)
      plan.notes.push({
        path: namespace,
        text: `this namespace has no files, so it is kept; ${hint('apply PATH --prefix', source.prefix ?? '', '--prune')} deletes its entries`,
      });
  };
  // Consumers come last, because an override gets the type that its source will have.
  for (const isConsumer of [false, true]) {
    const replacedBy = replacedEntryFinder(linked, plan.changes);
    for (const one of plan.namespaces) if (linked.links.has(one[0]) === isConsumer) await planNamespace(one, replacedBy);
  }
  if (deletes !== 'none') for (const note of pruner.unmatchedNotes()) plan.notes.push(note);
  if (deletes !== 'none' && options.isPreview)
    append(plan.notes, await outOfScopeNotes(connection, covered, deletes === 'prefix' ? source.prefix : null));
  for (const list of [plan.changes, mayDelete]) list.sort((a, b) => Number(a.namespace > b.namespace) - Number(a.namespace < b.namespace));
  const files = [...covered].map((namespace) => ({ namespace, keys: entriesByNamespace.get(namespace)?.map(({ key }) => key) ?? [] }));
  const saved = { files, prunes: deletes !== 'none', prefix: deletes === 'prefix' ? source.prefix : null, spared };
  return {
    ...plan,
    changes: withIfChanged(plan.changes),
    mayDelete,
    linked,
    coverage: new Coverage(saved, (namespace, key) => pruner.spares(namespace, key)),
  };
}

/** Leaves it to the server to compare the values that the caller cannot read. */
export function withIfChanged(changes: readonly Change[]): Change[] {
  return changes.map((change) => (mayBeEqual(change) ? { ...change, operation: { ...change.operation, ifChanged: true } } : change));
}

function mayBeEqual({ operation, now }: Change): boolean {
  return operation.op === 'put' && now?.value === undefined && now !== null && operation.type === now.type;
}

/** Whether only the write will show if this changes anything. */
export function isUncompared({ operation, now, isEncrypted }: Change): boolean {
  if (isEncrypted === true) return now !== null;
  return operation.op === 'put' && operation.ifChanged === true && operation.description === undefined;
}

/** Reads the policies, and what the consumers in a plan inherit. */
export async function readLinked(connection: Connection, { namespaces }: Plan): Promise<LinkedNamespaces> {
  const linked = new LinkedNamespaces(
    connection.client,
    planReads(connection),
    await readPolicies(connection.client, planReads(connection)),
  );
  for (const [namespace, { current }] of namespaces) linked.adopt(namespace, current.values());
  await linked.readConsumers(namespaces.keys());
  return linked;
}

type ReplacedBy = (namespace: string, key: string, value: string) => TypedValue | null;

/** Finds the entry whose type a new one gets: the one that it overrides, or in a source one with the same value that a consumer resolves. */
function replacedEntryFinder(linked: LinkedNamespaces, changes: readonly Change[]): ReplacedBy {
  const outcomes = outcomesOf(linked, changes);
  const consumersOf = groupBy(
    [...linked.links].flatMap(([consumer, sources]) => sources.map((source) => ({ consumer, source }))),
    ({ source }) => source,
  );
  return (namespace, key, value) => {
    const ownChange = outcomes.get(namespace)?.at(key);
    const consumerEntries = (consumersOf.get(namespace) ?? []).map(({ consumer }) => outcomes.get(consumer)?.at(key).before);
    const found = ownChange?.after ?? ownChange?.before ?? consumerEntries.find((one) => one?.value === value);
    return found?.type === undefined ? null : { type: found.type, value: found.value };
  };
}

/** SOPS reads each line of dotenv as a name, so the plan of the encrypted file has not shown these deletions. */
function enclosedDeletions(entries: readonly SourceEntry[], deleted: readonly Entry[]): readonly Refused[] {
  return entries.flatMap((entry) => {
    const lost = entry.isSecret === true ? entry.enclosedNames?.find((name) => deleted.some(({ key }) => key === name)) : undefined;
    if (lost === undefined) return [];
    const reason = `its quotes enclose the line of ${lost}, so that entry would be deleted: close each quote on its own line`;
    return { ...originOf(entry), reason, isHazard: true };
  });
}

function deletionOf(now: Entry): Change {
  const { namespace, key } = now;
  return { path: `${namespace} ${key}`, namespace, now, operation: operationOf({ key, before: now, after: null }) };
}

/** Reads the entries of a namespace; none if it does not exist. Without the reveal permission, restricted values count as changed. */
export async function readNamespace(connection: Connection, namespace: string, restricted?: 'omit'): Promise<ReadonlyMap<string, Entry>> {
  try {
    return new Map(
      (await connection.client.config.list(namespace, { ...planReads(connection), restricted }).all()).map((entry) => [entry.key, entry]),
    );
  } catch (error) {
    if (restricted === undefined && isConfmanError(error, 'reveal-required')) return readNamespace(connection, namespace, 'omit');
    if (isConfmanError(error, 'namespace-not-found')) return new Map();
    throw error;
  }
}

function planEncrypted(entry: SourceEntry, now: Entry | null, plan: Plan): void {
  const { namespace, key } = entry;
  const operation: BatchOperation = { op: 'put', key, value: '', ifRestricted: true };
  plan.namespaces.get(namespace)?.desired.set(key, { key, isSecret: true });
  plan.changes.push({ ...originOf(entry), namespace, now, operation, isEncrypted: true, isReadable: entry.isReadable });
}

interface GuardedEntry extends SourceEntry {
  readonly ifRestricted: boolean;
}

/** Decides whether the write requires a restricted key. Every viewer can read a description, so no comment describes such a key. */
function withRestriction(entry: SourceEntry, { policyOf }: LinkedNamespaces): GuardedEntry {
  const { namespace, key, isSecret, secretIn, isCommented, description } = entry;
  const isRestricted = (): boolean => isRestrictedKey({ origin: { namespace, policyOf } }, key);
  return {
    ...entry,
    ifRestricted: isSecret === true && (secretIn === undefined || isRestricted()),
    description: isCommented === true && (isSecret === true || isRestricted()) ? undefined : description,
  };
}

async function planPut(entry: GuardedEntry, now: Entry | null, plan: Plan, options: PlanOptions, replacedBy: ReplacedBy): Promise<void> {
  const { namespace, path, wholeFile } = entry;
  const origin = originOf(entry);
  const refuse = (reason: string, valueLine?: number): void =>
    void plan.refused.push({ ...origin, line: wholeFile === true ? valueLine : origin.line, reason });
  const value = readValue(entry, options.trimNewline);
  if (typeof value !== 'string') {
    refuse(value.message);
    return;
  }
  plan.namespaces.get(namespace)?.desired.set(entry.key, { ...entry, value });
  const replaced = now === null ? replacedBy(namespace, entry.key, value) : null;
  const base = now ?? replaced;
  const mayBeText = entry.type === undefined && !options.strict && (base === null || isRetyped(entry.key, options));
  const { type, note, validType }: CheckedType = mayBeText
    ? await fileTypeOf(entry, value)
    : { type: entry.type ?? typeOfName(path), note: null };
  const row = await planEntry({ ...entry, value, type, validType }, now, options, replaced);
  const conflict = options.strict ? conflictLine(value) : null;
  const unreadable = wholeFile ? pointerReason(value, base?.value) : null;
  if (row.kind === 'equal') {
    plan.equal += 1;
    plan.namespaces.get(namespace)?.desired.set(entry.key, { ...entry, value, isEqual: true });
  } else if (unreadable !== null) refuse(unreadable, undefined);
  else if (row.reason !== null) refuse(row.reason, row.valueLine);
  else if (conflict !== null) refuse(CONFLICT, conflict);
  else {
    const operation = operationOf({
      key: row.key,
      before: now,
      after: row.desired,
      description: row.desired.description,
      ifRestricted: entry.ifRestricted,
    });
    plan.changes.push({ ...origin, namespace, wholeFile, now, operation });
    for (const text of [note, row.desired.note, contentNote(value)]) if (typeof text === 'string') plan.notes.push({ ...origin, text });
  }
}

type CheckedType = FileType & { readonly validType?: FileType['type'] };

async function fileTypeOf({ path, isSecret }: SourceEntry, value: string): Promise<CheckedType> {
  const { type, note } = await typeOfFile(path, value, valueViolation);
  if (type === typeOfName(path)) return { type, note, validType: type };
  // A parser's error may quote the value.
  return { type, note: isSecret === true ? `not valid ${typeOfName(path)}, so it is kept as text` : note };
}

function contentNote(value: string): string | null {
  const format = formatOfExport(value);
  return format === null ? null : `becomes one entry; for one per key, use ${hint('import FILE --from', format)}`;
}

export function actionOf({ operation, now }: Change): 'add' | 'change' | 'delete' {
  return operation.op === 'delete' ? 'delete' : now === null ? 'add' : 'change';
}

/** Whether a change affects at most the description. */
export function keepsValue({ operation, now }: Pick<Change, 'operation' | 'now'>): boolean {
  return operation.op === 'put' && operation.value === now?.value && operation.type === now.type;
}
