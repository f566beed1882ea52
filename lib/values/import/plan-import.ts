/** The import planner of the CLI and the console: decides what an import does to each key of one namespace. */
import { keyFault } from '../../contract/names.ts';
import { checkValue } from '../check-value.ts';
import { valueOfFile } from '../file-type.ts';
import { suggestType } from './suggest-type.ts';
import type { Entry, EntryType } from '../../contract/model.ts';
import type { BatchOperation } from '../../contract/schemas/entries.ts';
import type { ParsedEntry } from '../entry.ts';

export type ImportKind = 'added' | 'changed' | 'equal' | 'refused';

/** Effect of an import on one key. */
export interface ImportRow {
  readonly key: string;
  readonly kind: ImportKind;
  /** Why the entry is refused; null if it is not. */
  readonly reason: string | null;
  /** Line within the value that `reason` refers to. */
  readonly valueLine?: number | undefined;
  /** The entry with the value and type that will be written. It has a description only if that changes. */
  readonly wanted: ParsedEntry;
  /** Current entry; null if the key does not exist. */
  readonly now: Entry | null;
}

export interface PlanOptions {
  /** Gives new untyped entries the type that `suggestType` returns. */
  readonly inferTypes?: boolean | undefined;
  /** Chooses the types of existing entries as if they were new. */
  readonly retype?: boolean | undefined;
}

/** Compares imported entries with the existing ones. If a key occurs twice, the last one counts, as in programs that read such files. */
export async function planImport(
  wanted: readonly ParsedEntry[],
  existing: readonly Entry[],
  options: PlanOptions = {},
): Promise<readonly ImportRow[]> {
  const known = new Map(existing.map((entry) => [entry.key, entry]));
  const last = new Map(wanted.map((entry) => [entry.key, entry]));
  const rows: ImportRow[] = [];
  for (const entry of wanted) {
    const counted = last.get(entry.key) === entry ? entry : { ...entry, fault: 'it occurs more than once: the last one counts' };
    rows.push(await planEntry(counted, known.get(entry.key) ?? null, options));
  }
  return rows;
}

/** Plans one key. An existing entry keeps its type unless the source states one, and the value must be valid for that type. */
export async function planEntry(entry: ParsedEntry, now: Entry | null, options: PlanOptions): Promise<ImportRow> {
  const type = typeOf(entry, now, options);
  const value = valueOfFile(type, entry.value);
  const description = entry.description === (now?.description ?? '') ? undefined : entry.description;
  const row = { key: entry.key, reason: entry.fault ?? keyFault(entry.key), wanted: { ...entry, type, value, description }, now };
  if (row.reason !== null) return { ...row, kind: 'refused' };
  if (now?.value === value && now.type === type && description === undefined) return { ...row, kind: 'equal' };
  const fault = await checkValue(type, value);
  if (fault === null) return { ...row, kind: now === null ? 'added' : 'changed' };
  const invalid = now?.type === type ? `not valid for the entry's type, ${type}` : `not valid ${type}`;
  return { ...row, kind: 'refused', reason: `${invalid}: line ${fault.line}: ${fault.detail}`, valueLine: fault.line };
}

function typeOf({ type, explicitType, value }: ParsedEntry, now: Entry | null, { inferTypes, retype }: PlanOptions): EntryType {
  if (explicitType === true) return type;
  if (now !== null && retype !== true) return now.type;
  return inferTypes === true && type === 'text' ? suggestType(valueOfFile('number', value)) : type;
}

/** Returns the operations of a plan. Each requires the version that the plan saw, so that concurrent changes are not overwritten. */
export function importOperations(rows: readonly ImportRow[], overwrite: boolean): readonly BatchOperation[] {
  return rows.filter(({ kind }) => kind === 'added' || (kind === 'changed' && overwrite)).map(putOperation);
}

export function putOperation({ wanted: { key, value, type, description }, now }: ImportRow): BatchOperation {
  return { op: 'put', key, value, type, description, ...(now === null ? { ifNoneMatch: '*' } : { ifMatch: now.version }) };
}
