/** Reads the entries of a JSON object, with their values as they are written in it. */
import { KEY_CHARS_MAX } from '../contract/names.ts';
import { lineFinder } from './fault.ts';
import { formatJson, jsonMembers } from './format-json.ts';
import type { ParsedEntry } from './entry.ts';
import type { JsonMember } from './format-json.ts';

/**
 * Returns the entries of an object; null if the text is not one.
 *
 * @param separator joins the names of nested objects; null keeps each of them as one entry
 */
export function jsonEntries(text: string, separator: string | null): readonly ParsedEntry[] | null {
  const lineAt = lineFinder(text);
  const entriesOf = (members: readonly JsonMember[], prefix: string, base: number): readonly ParsedEntry[] =>
    members.flatMap(({ name, value, offset }) => {
      const key = prefix + name;
      const inner = separator !== null && value.startsWith('{') && key.length <= KEY_CHARS_MAX ? (jsonMembers(value) ?? []) : [];
      if (inner.length > 0) return entriesOf(inner, `${key}${separator}`, base + offset);
      return [{ key, line: lineAt(base + offset), ...jsonValue(value) }];
    });
  const members = jsonMembers(text);
  return members === null ? null : entriesOf(members, '', 0);
}

/** Converts JSON to a value. Strings and null state no type, so that `"eighty"` cannot turn a number into text. */
export function jsonValue(source: string): Omit<ParsedEntry, 'key'> {
  if (source.startsWith('"')) return { value: JSON.parse(source) as string, type: 'text' };
  if (source === 'true' || source === 'false') return { value: source, type: 'boolean', explicitType: true };
  if (/^[-\d]/.test(source)) return { value: source, type: 'number', explicitType: true };
  return { value: formatJson(source)?.trimEnd() ?? source, type: 'json', explicitType: source !== 'null' };
}
