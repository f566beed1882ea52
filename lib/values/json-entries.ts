/** Reads the entries of a JSON object, with their values as they are written in it. */
import { KEY_CHARS_MAX } from '../contract/names.ts';
import { lineFinder } from './violation.ts';
import { type JsonMember, formatJson, jsonChildren, jsonMembers } from './format-json.ts';
import { type Shape, childKey, flattens, separatorNote } from './shape.ts';
import type { ParsedEntry } from './entry.ts';

/** Returns the entries of an object; null if the text is not one. */
export function jsonEntries(text: string, shape: Shape): readonly ParsedEntry[] | null {
  const lineAt = lineFinder(text);
  const entriesOf = (members: readonly JsonMember[], parent: string | null, base: number, depth = 1): readonly ParsedEntry[] =>
    members.flatMap(({ name, value, offset }) => {
      const key = parent === null ? String(name) : childKey(parent, name, shape);
      const isFlattened = /^[{[]/.test(value) && flattens(value.startsWith('{') ? 'map' : 'list', shape) && key.length <= KEY_CHARS_MAX;
      const inner = isFlattened ? (jsonChildren(value) ?? []) : [];
      if (inner.length > 0) return entriesOf(inner, key, base + offset, depth + 1);
      return [{ key, line: lineAt(base + offset), ...separatorNote(key, depth, shape), ...jsonValue(value) }];
    });
  const members = jsonMembers(text);
  return members === null ? null : entriesOf(members, null, 0);
}

/** Converts JSON to a value of the type that it has there. */
export function jsonValue(source: string): Omit<ParsedEntry, 'key'> {
  if (source.startsWith('"')) return { value: JSON.parse(source) as string, type: 'text', explicitType: true };
  if (source === 'true' || source === 'false') return { value: source, type: 'boolean', explicitType: true };
  if (/^[-\d]/.test(source)) return { value: source, type: 'number', explicitType: true };
  return { value: formatJson(source)?.trimEnd() ?? source, type: 'json', explicitType: true };
}
