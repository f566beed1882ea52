/** The names and values of entries as environment variables. */
import type { ParsedEntry } from './entry.ts';

/** Matches a null of YAML or JSON, without comments. */
const NULL = /^(?:---(?:\s+|$))?(?:!!null(?:\s+|$))?(?:(?:~|null|Null|NULL)(?:\s+|$))?(?:\.\.\.)?$/;

/** Returns the value that a program gets in a variable. A null is empty, however JSON or YAML writes it. */
export function variableValue({ type, value }: Pick<ParsedEntry, 'type' | 'value'>): string {
  if (type !== 'json' && type !== 'yaml') return value;
  const content = value.replaceAll(/(?<!\S)#.*/g, '').trim();
  return NULL.test(content) ? '' : value;
}

/** Converts a key to the name of a variable: `DB_POOL` for `db/pool`. */
export function variableOf(key: string, prefix: string, keepCase = false): string {
  const word = key.replaceAll(/[^A-Za-z0-9_]/gu, '_');
  const name = `${prefix}${keepCase ? word : word.toUpperCase()}`;
  return /^\d/.test(name) ? `_${name}` : name;
}

export function isVariable(key: string): boolean {
  return /^[A-Za-z_]\w*$/.test(key);
}
