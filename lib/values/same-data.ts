/** Tells whether two values differ only in their spelling or their type. */
import type { EntryType } from '../contract/model.ts';
import { instancesOf } from './schema/instances.ts';

type Value = Readonly<{ type: EntryType; value: string }>;

/** YAML whose meaning the parsed data does not show in full: tags, and numbers that JSON lacks. */
const OPAQUE_YAML = /(?:^|[\s,[{])(?:!|[-+]?\.(?:inf|nan)\b)/i;

function isEqual(a: unknown, b: unknown): boolean {
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return a === b;
  const [left, right] = [Object.entries(a), new Map(Object.entries(b))];
  if (Array.isArray(a) !== Array.isArray(b) || left.length !== right.size) return false;
  return left.every(([name, member]) => right.has(name) && isEqual(member, right.get(name)));
}

/** @returns null if parsing loses something */
function dataOf(type: 'json' | 'yaml', value: string): readonly unknown[] | null {
  const instances = instancesOf(type, value);
  const isLossy = instances.some(({ inexact }) => inexact.length > 0) || (type === 'yaml' && OPAQUE_YAML.test(value));
  return isLossy ? null : instances.map(({ data }) => data);
}

/** Whether two values have the same text, or equal JSON or YAML data. Text is read in the format of the other value. */
export function hasSameData(a: Value, b: Value): boolean {
  if (a.value === b.value) return true;
  const formatOf = (...types: readonly EntryType[]): 'json' | 'yaml' | undefined =>
    types.find((type) => type === 'json' || type === 'yaml');
  const [first, second] = [formatOf(a.type, b.type), formatOf(b.type, a.type)];
  if (first === undefined || second === undefined) return false;
  try {
    const data = dataOf(first, a.value);
    return data !== null && isEqual(data, dataOf(second, b.value));
  } catch {
    return false;
  }
}
