/** The import planner of the CLI and the console: decides what an import does to each key of one namespace. */
import { keyError } from '../contract/names.ts';
import { checkValue } from '../values/check-value.ts';
import { valueOfFile } from '../values/file-type.ts';
import { CONFLICT, conflictLine } from '../values/whole-file.ts';
import { lastOfEachKey } from '../values/repeated-keys.ts';
import { suggestType } from '../values/suggest-type.ts';
import { YAML_NULL, lossAsYaml, numberAsYaml } from '../values/yaml-scalars.ts';
import type { Entry, EntryType } from '../contract/model.ts';
import type { ParsedEntry } from '../values/entry.ts';
import type { ValueViolation } from '../values/violation.ts';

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
  readonly desired: ParsedEntry;
  /** Current entry; null if the key does not exist. */
  readonly current: Entry | null;
}

export interface PlanOptions {
  /** Gives new entries the type that `suggestType` returns. Like the other options, it applies only where the source states no type. */
  readonly inferTypes?: boolean | undefined;
  /** Chooses the types of existing entries as if they were new. */
  readonly retype?: boolean | undefined;
  /** Like `retype`, but only for the listed keys. */
  readonly retypeKeys?: readonly string[] | undefined;
}

export type TypedValue = Pick<Entry, 'type' | 'value'>;

/**
 * Compares imported entries with the existing ones. If a key occurs twice, the last one counts, as in programs that read such files.
 *
 * @param inherited what the sources offer. Overriding one of these is a change, and an equal value is left inherited
 */
export async function planImport(
  imported: readonly ParsedEntry[],
  existing: readonly Entry[],
  options: PlanOptions = {},
  inherited: readonly Entry[] = [],
): Promise<readonly ImportRow[]> {
  const inheritedByKey = new Map(inherited.map((entry) => [entry.key, entry]));
  const existingByKey = new Map(existing.map((entry) => [entry.key, entry]));
  const rows: ImportRow[] = [];
  for (const entry of lastOfEachKey(imported).last) {
    const replaced = inheritedByKey.get(entry.key) ?? null;
    const row = await planEntry(entry, existingByKey.get(entry.key) ?? null, options, replaced);
    const isEqual = replaced?.value === row.desired.value && replaced.type === row.desired.type;
    rows.push(replaced !== null && row.kind === 'added' ? { ...row, kind: isEqual ? 'equal' : 'changed' } : row);
  }
  return rows;
}

/**
 * Plans one key. An existing entry keeps its type unless the source states one, and the value must be valid for that type.
 *
 * @param entry `validType` is a type for which the caller has validated the value already
 * @param replaced what a new entry takes its type from, such as the inherited one that it overrides
 */
export async function planEntry(
  { validType, ...entry }: ParsedEntry & { readonly validType?: EntryType | undefined },
  current: Entry | null,
  options: PlanOptions,
  replaced: TypedValue | null = null,
): Promise<ImportRow> {
  const baseEntry = current ?? replaced;
  const type = typeOf(entry, baseEntry, options);
  const value = valueOf(entry, type, current);
  const description = entry.description === (current?.description ?? '') ? undefined : entry.description;
  const desired = { ...entry, type, value, description };
  const row = { key: entry.key, reason: entry.fault ?? keyError(entry.key), desired, current };
  if (row.reason !== null) return { ...row, kind: 'refused' };
  if (current?.value === value && current.type === type && description === undefined) return { ...row, kind: 'equal' };
  const loss = type === 'yaml' && entry.type !== type ? lossAsYaml(value) : null;
  if (loss !== null) return { ...row, kind: 'refused', reason: `not valid for the entry's type, yaml: ${loss}; ${retypeAdvice(entry)}` };
  const error = type === validType ? null : await checkValue(type, value);
  if (error === null) return { ...row, kind: current === null ? 'added' : 'changed' };
  return { ...row, kind: 'refused', ...refusalOf(entry, desired, baseEntry?.type === type, error) };
}

/** @param isKept whether the type is that of the existing or inherited entry */
function refusalOf(
  entry: ParsedEntry,
  { type, value }: ParsedEntry,
  isKept: boolean,
  error: ValueViolation,
): Pick<ImportRow, 'reason' | 'valueLine'> {
  const conflict = conflictLine(value);
  if (conflict !== null) return { reason: CONFLICT, valueLine: conflict };
  const remedy = isKept && entry.explicitType !== true && type !== entry.type ? `; ${retypeAdvice(entry)}` : '';
  const invalid = isKept ? `not valid for the entry's type, ${type}` : `not valid ${type}`;
  // A parser may quote the value.
  const detail = entry.isSecret === true ? '' : `: ${error.detail}`;
  return { reason: `${invalid}: line ${error.line}${detail}${remedy}`, valueLine: error.line };
}

function typeOf(entry: ParsedEntry, current: TypedValue | null, options: PlanOptions): EntryType {
  const { key, type, explicitType, value } = entry;
  if (explicitType === true) return type;
  if (current !== null && !isRetyped(key, options) && !replacesNull(entry, current)) return current.type;
  return options.inferTypes === true && type === 'text' ? suggestType(valueOfFile('number', value)) : type;
}

/** An export to YAML writes the number `1e-05` as `1.0e-05`, which is no change. */
function valueOf({ value }: ParsedEntry, type: EntryType, current: Entry | null): string {
  const stored = type === 'number' && current?.type === type ? current.value : undefined;
  return stored !== undefined && numberAsYaml(stored) === value ? stored : valueOfFile(type, value);
}

export function isRetyped(key: string, { retype, retypeKeys }: PlanOptions): boolean {
  return retype === true || retypeKeys?.includes(key) === true;
}

/** Whether a source gives a value to an entry that holds null, whose type only tells the format that it came from. */
function replacesNull({ value }: ParsedEntry, current: TypedValue): boolean {
  const holdsNull =
    (current.type === 'json' || current.type === 'yaml') && current.value !== undefined && YAML_NULL.test(current.value.trimEnd());
  return holdsNull && value !== current.value;
}

function retypeAdvice({ type, line }: ParsedEntry): string {
  const annotation = line === undefined ? '' : `write the comment # confman: {"type":"${type}"} above it, or `;
  return `to change this entry's type, ${annotation}name it with --retype-key`;
}
