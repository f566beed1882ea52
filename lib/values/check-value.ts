import type { EntryType } from '../contract/model.ts';
import type { ValueViolation } from './violation.ts';
import { plainViolation } from './plain-violation.ts';

/** Checks a value by the same rules as the node. The YAML parser is loaded only when it is needed. */
export async function checkValue(type: EntryType, value: string): Promise<ValueViolation | null> {
  return type === 'yaml' ? (await import('./yaml.ts')).yamlViolation(value) : plainViolation(type, value);
}
