/**
 * Compares namespaces key by key: states, types, revisions and previews. One page compares one state of each namespace; the next page may
 * compare later ones.
 */
import { type Comparable, differenceOf } from '../../../lib/contract/difference.ts';
import { resolveLayers } from '../../../lib/contract/inheritance.ts';
import { isMarked } from '../../../lib/contract/secrets.ts';
import { isOwnKey } from '../../../lib/contract/policy.ts';
import { missingKeys } from '../../../lib/contract/required.ts';
import type { ComparedCell, ComparedRow, Comparison, CompareQuery } from '../../../lib/contract/schemas/compare.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import type { FingerprintRow, RevisionRow, QueryResult } from '../../state/types.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace } from '../../services/guards.ts';
import { timeOf } from '../../services/rows.ts';
import { keysIn, withMinVersion } from '../../services/lists/read-layer.ts';
import { readLayers } from '../../services/lists/layers.ts';
import { readWithLinks } from '../../services/rules/links.ts';
import { mergeReadFacts } from '../../services/lists/fan-out.ts';

/** Maximum number of entries, and of bytes of values, that one scan returns. */
const PAGE_ROWS = 5_000;
const PAGE_BYTES = 32 * 1024 * 1024;
/** Maximum number of entries of one namespace that can be compared. */
const ENTRIES_MAX = 100_000;
/** Shortest value that counts as renamed if another key has it. Shorter values can be equal by chance. */
const RENAMED_LENGTH_MIN = 16;

type Fingerprint = FingerprintRow & { readonly namespace: string; readonly group: string };
type InheritedFingerprint = Fingerprint & { readonly secret: boolean | undefined };

type Deletion = RevisionRow & { readonly group: string };

interface Layer {
  readonly namespace: string;
  readonly rows: () => readonly Fingerprint[];
  /** Reads no older state of the namespace. */
  readonly call: Call;
}

interface Side {
  readonly namespace: string;
  readonly read: ReadResult<unknown>;
  /** Reads no older state of the own entries. */
  readonly call: Call;
  readonly entries: ReadonlyMap<string, Fingerprint>;
  /** The entries of the sources; empty unless inherited values are compared. */
  readonly inherited: ReadonlyMap<string, InheritedFingerprint>;
  /** Keys of long values, by the hash of the value. */
  readonly keysOf: ReadonlyMap<string, readonly string[]>;
  /** Required keys that the namespace lacks. */
  readonly lacks: ReadonlySet<string>;
}

async function readFingerprints(services: Services, call: Call, namespace: string, input: CompareQuery): Promise<ReadResult<Layer>> {
  const { prefix, previews } = input;
  const fingerprints: Fingerprint[] = [];
  let asOf: number | null = null;
  for (;;) {
    const after = fingerprints.at(-1)?.key ?? null;
    const query = { type: 'prints', namespace, prefix, previews, after, asOf, rowsMax: PAGE_ROWS, bytesMax: PAGE_BYTES } as const;
    const read: ReadResult<QueryResult<'prints'>> = await services.reads.scan(namespace, query, call);
    const { rows, more, asOfGone, namespaceExists } = read.data;
    if (after === null && !namespaceExists)
      throw new ServiceError('namespace-not-found', `there is no namespace ${namespace}`, {}, { read });
    if (asOfGone) throw new ServiceError('cursor-expired', `${namespace} changed too much while it was read: try again`, {}, { read });
    for (const row of rows) fingerprints.push({ ...row, namespace, group: row.group ?? read.group });
    if (!more) return { ...read, data: { namespace, rows: () => fingerprints, call: withMinVersion(call, read) } };
    if (fingerprints.length >= ENTRIES_MAX)
      throw new ServiceError('invalid-parameter', `${namespace} has more than ${ENTRIES_MAX} entries: compare a part of them, by prefix`);
    asOf ??= read.applied.index;
  }
}

/** @returns the sources if they count, and the namespace last */
async function layersOf(services: Services, call: Call, namespace: string, input: CompareQuery): Promise<ReadResult<readonly Layer[]>> {
  const read = async (layerCall: Call, layer: string): Promise<ReadResult<Layer>> => readFingerprints(services, layerCall, layer, input);
  const isResolving = (): boolean => input.inherited && services.rules.sources(namespace).length > 0;
  const ownLayer = isResolving() ? null : await read(call, namespace);
  if (ownLayer !== null && !isResolving()) return { ...ownLayer, data: [ownLayer.data] };
  const layers = await readWithLinks(services, call, namespace, async (sources) =>
    readLayers(services, call, { consumer: namespace, namespaces: [...sources, namespace], prefix: input.prefix, read }),
  );
  return { ...layers, data: layers.data.map(({ data }) => data) };
}

async function sideOf(services: Services, call: Call, namespace: string, input: CompareQuery): Promise<Side> {
  const { rules } = services;
  const read = await layersOf(services, call, namespace, input);
  const layers = read.data.map((layer) => layer.rows());
  const entries = new Map(layers.pop()?.map((row) => [row.key, row]));
  const inherited = new Map<string, InheritedFingerprint>();
  for (const [key, row] of resolveLayers(layers))
    inherited.set(key, { ...row, secret: isMarked(rules.inForce(row.namespace), key) ?? undefined });
  const keysOf = new Map<string, string[]>();
  for (const { key, print, length } of entries.values()) {
    if (print === null || length < RENAMED_LENGTH_MIN) continue;
    const keys = keysOf.get(print);
    if (keys === undefined) keysOf.set(print, [key]);
    else keys.push(key);
  }
  const inheritedKeys = input.inherited ? inherited.keys() : await keysIn(services, call, rules.sources(namespace));
  const lacks = missingKeys(namespace, rules.policyOf, [...entries.keys(), ...inheritedKeys]).map(({ value }) => value);
  const required = new Set(lacks.filter((key) => key.startsWith(input.prefix)));
  return { namespace, read, call: read.data.at(-1)?.call ?? call, entries, inherited, keysOf, lacks: required };
}

function comparable({ entries, inherited }: Side, key: string): Comparable | undefined {
  const entry = entries.get(key) ?? inherited.get(key);
  return entry && { type: entry.type, print: entry.print, source: entry };
}

/** The key under which a namespace seems to have a value that it lacks under `key`. The other namespaces do not have that key. */
function renamedKeyIn(side: Side, sides: readonly Side[], key: string): string | null {
  for (const other of sides) {
    const entry = other.entries.get(key);
    if (entry === undefined || entry.print === null) continue;
    const found = side.keysOf.get(entry.print)?.find((one) => !other.entries.has(one));
    if (found !== undefined) return found;
  }
  return null;
}

function cellFieldsOf(fingerprint: Fingerprint): Omit<NonNullable<ComparedCell['inherited']>, 'origin'> {
  const { type, revision, group, position, updatedAtMs, updatedBy, preview, length, description, restricted } = fingerprint;
  const shown = preview === undefined ? {} : { preview, truncated: preview.length < length };
  const version = formatVersion(group, position);
  return { type, revision, version, changedAt: timeOf(updatedAtMs), changedBy: updatedBy, ...shown, description, restricted };
}

function cellOf(side: Side, sides: readonly Side[], key: string, deletion: Deletion | undefined): ComparedCell {
  const [entry, sourceEntry] = [side.entries.get(key), side.inherited.get(key)];
  const inherited = sourceEntry && { origin: sourceEntry.namespace, ...cellFieldsOf(sourceEntry), secret: sourceEntry.secret };
  if (entry !== undefined) return { state: 'present', ...cellFieldsOf(entry), renamed: null, inherited };
  const missing = {
    state: 'missing',
    type: null,
    renamed: renamedKeyIn(side, sides, key),
    required: side.lacks.has(key) || undefined,
    inherited,
  } as const;
  if (deletion === undefined) return { ...missing, revision: null, version: null, changedAt: null, changedBy: null };
  const { revision, group, position, timeMs, author } = deletion;
  return { ...missing, revision, version: formatVersion(group, position), changedAt: timeOf(timeMs), changedBy: author };
}

/** Deletions of the keys that a namespace lacks but once had. */
async function deletionsOf(services: Services, side: Side, keys: readonly string[]): Promise<ReadonlyMap<string, Deletion>> {
  const { namespace, call } = side;
  const missing = keys.filter((key) => !side.entries.has(key));
  if (missing.length === 0) return new Map();
  const { data, group } = await services.reads.scan(namespace, { type: 'lastDeletions', namespace, keys: missing }, call);
  return new Map(data.map((row) => [row.key, { ...row, group: row.group ?? group }]));
}

/** All keys, with the required ones, in the order of their UTF-8 bytes like every list of keys. */
function allKeys(sides: readonly Side[]): readonly string[] {
  const keys = [...new Set(sides.flatMap(({ entries, inherited, lacks }) => [...entries.keys(), ...inherited.keys(), ...lacks]))];
  const isAscii = keys.every((key) => /^[\x20-\x7e]*$/.test(key));
  return isAscii ? keys.toSorted((a, b) => (a < b ? -1 : 1)) : keys.toSorted((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
}

/** One read per group: the one with the highest applied index. */
function newestOfGroups(sides: readonly Side[]): readonly ReadResult<unknown>[] {
  const reads = new Map<string, ReadResult<unknown>>();
  for (const read of sides.flatMap((side) => [side.read, ...(side.read.also ?? []).map((one) => ({ ...side.read, ...one }))])) {
    const newest = reads.get(read.group);
    if (newest === undefined || newest.applied.index < read.applied.index) reads.set(read.group, read);
  }
  return [...reads.values()];
}

export async function compareNamespaces(services: Services, call: Call, input: CompareQuery): Promise<ReadResult<Comparison>> {
  const { namespace: namespaces, only, offset, limit, cursor } = input;
  const search = input.search.toLowerCase();
  for (const namespace of namespaces) requireNamespace(call.principal, 'read', namespace);
  const duplicate = namespaces.find((namespace, at) => namespaces.indexOf(namespace) !== at);
  if (duplicate !== undefined) throw new ServiceError('invalid-parameter', `${duplicate} is named twice: choose different namespaces`);
  // The previous release's CLI asks for this in a promotion without keys. Without `diverged` in the response, it would copy every key.
  if (input.history === 'true')
    throw new ServiceError('invalid-parameter', 'history no longer decides which keys are promoted: name the keys to promote');
  const sides = await Promise.all(namespaces.map((namespace) => sideOf(services, call, namespace, input)));
  const policies = namespaces.map((namespace) => services.rules.inForce(namespace));

  const counts: Comparison['counts'] = { missing: 0, type: 0, different: 0, same: 0, own: 0 };
  const pageRows: { readonly key: string; readonly state: ComparedRow['state']; readonly own: boolean }[] = [];
  // The cursor is compared, not looked up: its key may have been deleted since.
  const isAfterCursor = (key: string): boolean => cursor === null || Buffer.compare(Buffer.from(key), Buffer.from(cursor)) > 0;
  let total = 0;
  const compared = allKeys(sides);
  for (const key of compared) {
    const state = differenceOf(sides.map((side) => comparable(side, key)));
    const own = policies.some((policy) => isOwnKey(policy, key));
    const category = own && state === 'different' ? 'own' : state;
    counts[category] = (counts[category] ?? 0) + 1;
    if ((only === 'differences' && state === 'same') || !key.toLowerCase().includes(search)) continue;
    total += 1;
    if (total > offset && pageRows.length <= limit && isAfterCursor(key)) pageRows.push({ key, state, own });
  }
  const shown = pageRows.slice(0, limit);
  const keys = shown.map(({ key }) => key);
  const deletions = await Promise.all(sides.map((side) => deletionsOf(services, side, keys)));
  const items = shown.map((row): ComparedRow => ({
    ...row,
    cells: sides.map((side, at) => cellOf(side, sides, row.key, deletions[at]?.get(row.key))),
  }));
  const nextCursor = pageRows.length > limit ? (keys.at(-1) ?? null) : null;
  const linked = namespaces.map((namespace) => [...services.rules.sources(namespace)]);
  const sources = linked.some(({ length }) => length > 0) ? linked : undefined;
  const lacking = sides.map(({ entries, inherited, lacks }) => ({
    keys: compared.filter((key) => !entries.has(key) && !inherited.has(key)).length,
    required: lacks.size,
  }));
  const data = { namespaces: [...namespaces], sources, items, counts, lacking, total, nextCursor };
  return { ...mergeReadFacts(newestOfGroups(sides)), data };
}
