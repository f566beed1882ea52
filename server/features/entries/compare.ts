/**
 * Compares namespaces key by key: states, types, revisions and previews. One page compares one state of each namespace; the next page may
 * compare later ones.
 */
import { isOwnKey } from '../../../lib/contract/policy.ts';
import { missingKeys } from '../../../lib/contract/required.ts';
import type { ComparedCell, ComparedRow, Comparison } from '../../../lib/contract/schemas/compare.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import type { PrintRow, RevisionRow } from '../../state/types.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace } from '../../services/guards.ts';
import { timeOf } from '../../services/rows.ts';
import { keysIn } from '../../services/lists/read-layer.ts';
import { throughLink } from '../../services/rules/links.ts';
import { factsOf } from '../../services/lists/fan-out.ts';

/** Most entries, and most bytes of values, that one scan returns. */
const PAGE_ROWS = 5_000;
const PAGE_BYTES = 32 * 1024 * 1024;
/** Most entries of one namespace that can be compared. */
const ENTRIES_MAX = 100_000;
/** Shortest value that counts as renamed if another key has it. Shorter values can be equal by chance. */
const RENAMED_LENGTH_MIN = 16;

export interface CompareInput {
  readonly namespaces: readonly string[];
  readonly onlyDifferences: boolean;
  readonly prefix: string;
  readonly search: string;
  readonly previews: boolean;
  /** Whether an inherited value counts in place of a missing entry. */
  readonly inherited?: boolean | undefined;
  readonly offset: number;
  readonly limit: number;
  /** Last key of the previous page. */
  readonly cursor: string | null;
}

interface Side {
  readonly read: ReadResult<unknown>;
  readonly entries: ReadonlyMap<string, PrintRow>;
  /** What the sources have, if that counts. */
  readonly inherited?: ReadonlyMap<string, PrintRow> | undefined;
  /** Keys of long values, by the hash of the value. */
  readonly keysOf: ReadonlyMap<string, readonly string[]>;
  /** Required keys that the namespace lacks. */
  readonly lacks: ReadonlySet<string>;
}

async function sideOf(services: Services, call: Call, namespace: string, { prefix, previews }: CompareInput): Promise<Side> {
  const entries = new Map<string, PrintRow>();
  const keysOf = new Map<string, string[]>();
  let after: string | null = null;
  let asOf: number | null = null;
  for (;;) {
    const query = { type: 'prints', namespace, prefix, previews, after, asOf, rowsMax: PAGE_ROWS, bytesMax: PAGE_BYTES } as const;
    const read: ReadResult<{ rows: readonly PrintRow[]; more: boolean; asOfGone: boolean; namespaceExists: boolean }> =
      await services.reads.scan(namespace, query, call);
    const { rows, more, asOfGone, namespaceExists } = read.data;
    if (after === null && !namespaceExists)
      throw new ServiceError('namespace-not-found', `there is no namespace ${namespace}`, {}, { read });
    if (asOfGone) throw new ServiceError('cursor-expired', `${namespace} changed too much while it was read: try again`, {}, { read });
    for (const row of rows) {
      entries.set(row.key, row);
      if (row.print === null || row.length < RENAMED_LENGTH_MIN) continue;
      const keys = keysOf.get(row.print);
      if (keys === undefined) keysOf.set(row.print, [row.key]);
      else keys.push(row.key);
    }
    if (!more) {
      const inherited = await keysIn(services, call, services.rules.sources(namespace));
      const lacks = missingKeys(namespace, services.rules.policyOf, [...entries.keys(), ...inherited]).map(({ value }) => value);
      return { read, entries, keysOf, lacks: new Set(lacks.filter((key) => key.startsWith(prefix))) };
    }
    if (entries.size >= ENTRIES_MAX)
      throw new ServiceError('invalid-parameter', `${namespace} has more than ${ENTRIES_MAX} entries: compare a part of them, by prefix`);
    after = rows.at(-1)?.key ?? after;
    asOf ??= read.applied.index;
  }
}

async function resolvedSideOf(services: Services, call: Call, namespace: string, input: CompareInput): Promise<Side> {
  const own = await sideOf(services, call, namespace, input);
  const sources = input.inherited === true ? services.rules.sources(namespace) : [];
  const layers = await Promise.all(
    sources.map(async (source) => sideOf(services, throughLink(services, call, namespace, source), source, { ...input, previews: false })),
  );
  return { ...own, inherited: new Map(layers.flatMap(({ entries }) => [...entries])) };
}

function stateOf(cells: readonly (PrintRow | undefined)[]): ComparedRow['state'] {
  const [first] = cells;
  if (first === undefined || cells.includes(undefined)) return 'missing';
  if (cells.some((cell) => cell?.type !== first.type)) return 'type';
  const prints = cells.flatMap((cell) => cell?.print ?? []);
  if (prints.some((print) => print !== prints[0])) return 'different';
  return cells.length > 1 && prints.length < cells.length ? 'unknown' : 'same';
}

/** The key under which a namespace seems to have a value that it lacks under `key`. The other namespaces do not have that key. */
function renamedIn(here: Side, sides: readonly Side[], key: string): string | null {
  for (const other of sides) {
    const entry = other.entries.get(key);
    if (entry === undefined || entry.print === null) continue;
    const found = here.keysOf.get(entry.print)?.find((one) => !other.entries.has(one));
    if (found !== undefined) return found;
  }
  return null;
}

function cellOf(side: Side, sides: readonly Side[], key: string, deletion: RevisionRow | undefined): ComparedCell {
  const { group } = side.read;
  const entry = side.entries.get(key);
  if (entry !== undefined) {
    const { type, revision, position, updatedAtMs, updatedBy, preview, length } = entry;
    const shown = preview === undefined ? {} : { preview, truncated: preview.length < length };
    const version = formatVersion(entry.group ?? group, position);
    return {
      state: 'present',
      type,
      revision,
      version,
      changedAt: timeOf(updatedAtMs),
      changedBy: updatedBy,
      renamed: null,
      ...shown,
      description: entry.description,
      restricted: entry.restricted,
    };
  }
  const renamed = renamedIn(side, sides, key);
  const required = side.lacks.has(key) || undefined;
  if (deletion === undefined)
    return { state: 'missing', type: null, revision: null, version: null, changedAt: null, changedBy: null, renamed, required };
  const { revision, position, timeMs, author } = deletion;
  const version = formatVersion(deletion.group ?? group, position);
  return { state: 'missing', type: null, revision, version, changedAt: timeOf(timeMs), changedBy: author, renamed, required };
}

/** Deletions of the keys that a namespace lacks but once had. */
async function deletionsOf(
  services: Services,
  call: Call,
  namespace: string,
  side: Side,
  keys: readonly string[],
): Promise<ReadonlyMap<string, RevisionRow>> {
  const missing = keys.filter((key) => !side.entries.has(key));
  if (missing.length === 0) return new Map();
  const { data } = await services.reads.scan(namespace, { type: 'lastDeletions', namespace, keys: missing }, call);
  return new Map(data.map((row) => [row.key, row]));
}

/** All keys, with the required ones, in the order of their UTF-8 bytes like every list of keys. */
function allKeys(sides: readonly Side[]): readonly string[] {
  const keys = [...new Set(sides.flatMap(({ entries, inherited, lacks }) => [...entries.keys(), ...(inherited?.keys() ?? []), ...lacks]))];
  const plain = keys.every((key) => /^[\x20-\x7e]*$/.test(key));
  return plain ? keys.toSorted((a, b) => (a < b ? -1 : 1)) : keys.toSorted((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
}

/** One read per group: the one with the highest applied index. */
function newestOfGroups(sides: readonly Side[]): readonly ReadResult<unknown>[] {
  const reads = new Map<string, ReadResult<unknown>>();
  for (const { read } of sides) {
    const known = reads.get(read.group);
    if (known === undefined || known.applied.index < read.applied.index) reads.set(read.group, read);
  }
  return [...reads.values()];
}

export async function compareNamespaces(services: Services, call: Call, input: CompareInput): Promise<ReadResult<Comparison>> {
  const { namespaces, onlyDifferences, offset, limit, cursor } = input;
  const search = input.search.toLowerCase();
  for (const namespace of namespaces) requireNamespace(call.principal, 'read', namespace);
  const twice = namespaces.find((namespace, at) => namespaces.indexOf(namespace) !== at);
  if (twice !== undefined) throw new ServiceError('invalid-parameter', `${twice} is named twice: choose different namespaces`);
  const sides = await Promise.all(namespaces.map((namespace) => resolvedSideOf(services, call, namespace, input)));
  const policies = namespaces.map((namespace) => services.rules.inForce(namespace));

  const counts: Comparison['counts'] = { missing: 0, type: 0, different: 0, same: 0, own: 0 };
  const chosen: { readonly key: string; readonly state: ComparedRow['state']; readonly own: boolean }[] = [];
  // The cursor is compared, not looked up: its key may have been deleted since.
  const isBehind = (key: string): boolean => cursor === null || Buffer.compare(Buffer.from(key), Buffer.from(cursor)) > 0;
  let total = 0;
  for (const key of allKeys(sides)) {
    const state = stateOf(sides.map(({ entries, inherited }) => entries.get(key) ?? inherited?.get(key)));
    const own = policies.some((policy) => isOwnKey(policy, key));
    const counted = own && state === 'different' ? 'own' : state;
    counts[counted] = (counts[counted] ?? 0) + 1;
    if ((onlyDifferences && state === 'same') || !key.toLowerCase().includes(search)) continue;
    total += 1;
    if (total > offset && chosen.length <= limit && isBehind(key)) chosen.push({ key, state, own });
  }
  const shown = chosen.slice(0, limit);
  const keys = shown.map(({ key }) => key);
  const deletions = await Promise.all(sides.map((side, at) => deletionsOf(services, call, namespaces[at] ?? '', side, keys)));
  const items = shown.map((row): ComparedRow => ({
    ...row,
    cells: sides.map((side, at) => cellOf(side, sides, row.key, deletions[at]?.get(row.key))),
  }));
  const nextCursor = chosen.length > limit ? (keys.at(-1) ?? null) : null;
  return { ...factsOf(newestOfGroups(sides)), data: { namespaces: [...namespaces], items, counts, total, nextCursor } };
}
