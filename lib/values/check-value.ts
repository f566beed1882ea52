import type { EntryType } from '../contract/model.ts';
import type { ValueFault } from './fault.ts';
import { plainFault } from './plain-fault.ts';

/** Checks a value by the same rules as the node. The YAML parser is loaded only when it is needed. */
export async function checkValue(type: EntryType, value: string): Promise<ValueFault | null> {
  return type === 'yaml' ? (await import('./yaml.ts')).yamlFault(value) : plainFault(type, value);
}
