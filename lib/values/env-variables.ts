/** The names and values of entries as environment variables. */
import type { ParsedEntry } from './entry.ts';
import { YAML_NULL } from './yaml-scalars.ts';

/** Returns the value that a program gets in a variable. A null of JSON or YAML is empty. */
export function variableValue({ type, value }: Pick<ParsedEntry, 'type' | 'value'>): string {
  return (type === 'json' || type === 'yaml') && YAML_NULL.test(value.trim()) ? '' : value;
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
