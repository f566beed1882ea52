import type { EntryType } from '../contract/model.ts';
import type { ValueViolation } from './violation.ts';
import { plainViolation } from './plain-violation.ts';
import { yamlViolation } from './yaml.ts';

/** Returns what is wrong with a value for its type; null for a valid one. Shared by nodes, command line and console. */
export function valueViolation(type: EntryType, value: string): ValueViolation | null {
  if (type === 'yaml') return yamlViolation(value);
  if (type === 'json' && isJson(value)) return null;
  return plainViolation(type, value);
}

/** Whether a text is JSON, by `JSON.parse`, which is ten times as fast as the search for the error. */
function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
