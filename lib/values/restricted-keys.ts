/** Records in an export which keys are restricted or masked. An import takes the first as declared secrets, and masks the others. */
import { groupBy } from '../kernel/group-by.ts';
import type { ParsedEntry } from './entry.ts';
import { readKeyComments, withKeyComments } from './key-comments.ts';
import type { Shape } from './shape.ts';

/** The fields of a JSON or YAML export with a restricted entry. */
const EXPORT_FIELDS = [/^[ \t]*"?restricted"?: *true\b/m, /^[ \t]*"?confman"?: *\d/m, /^[ \t]*"?entries"?:/m];

const MARKS = [
  ['restricted', 'isSecret'],
  ['masked', 'isMasked'],
] as const;

/** Adds the comments to a document that has no field for this. Plain JSON has no place for them that other programs accept. */
export function withRestrictedKeys(format: string, text: string, entries: readonly ParsedEntry[]): string {
  if (format === 'json') return text;
  const comments = MARKS.map(([kind, field]) =>
    withKeyComments(
      kind,
      format,
      '',
      entries.flatMap((entry) => (entry[field] === true ? entry.key : [])),
    ),
  );
  return text + comments.join('');
}

/** Whether a text is an export with restricted values. It need not be valid. */
export function hasRestrictedKeys(text: string): boolean {
  if (!text.includes('restricted')) return false;
  return readKeyComments('restricted', text).length > 0 || EXPORT_FIELDS.every((field) => field.test(text));
}

/** What remains of a key with any separator, style of lists, or name of a variable. */
function lettersOf(key: string): string {
  return key.replaceAll(/[^\p{L}\p{N}]/gu, '').toUpperCase();
}

/** Returns a key, and those of the maps and lists that it was flattened from. */
function withParents(key: string, separator: string): readonly string[] {
  const steps = key.split(separator).flatMap((step) => step.split('['));
  return steps.map((_, at) => steps.slice(0, at + 1).join(''));
}

/** Marks the entries that a document's comments name. */
export function withRestrictedEntries(entries: readonly ParsedEntry[], text: string, shape: Shape): readonly ParsedEntry[] {
  const [restricted, masked] = MARKS;
  return withMark(masked, withMark(restricted, entries, text, shape), text, shape);
}

/** If a document is read in another shape than it was written in, a key is missing, and its value is in a map above it or in keys below it. */
function withMark(
  [kind, field]: (typeof MARKS)[number],
  entries: readonly ParsedEntry[],
  text: string,
  shape: Shape,
): readonly ParsedEntry[] {
  const named = new Set(readKeyComments(kind, text).map(({ key }) => key));
  if (named.size === 0) return entries;
  const keys = new Set(entries.map(({ key }) => key));
  const missing = new Set([...named].filter((key) => !keys.has(key)).map(lettersOf));
  const documents = groupBy(
    entries.filter(({ type }) => type === 'json' || type === 'yaml'),
    ({ key }) => lettersOf(key),
  );
  const parents = new Set([...missing].flatMap((key) => Array.from(key, (_, at) => documents.get(key.slice(0, at)) ?? []).flat()));
  const separator = shape.springProfiles === undefined ? (shape.separator ?? '/') : '.';
  const isNamed = (entry: ParsedEntry): boolean =>
    named.has(entry.key) || parents.has(entry) || withParents(entry.key, separator).some((key) => missing.has(lettersOf(key)));
  return entries.map((entry) => (isNamed(entry) ? { ...entry, [field]: true } : entry));
}
