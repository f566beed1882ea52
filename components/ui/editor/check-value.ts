import type { EntryType } from '../../../lib/contract/model.ts';

export { checkValue } from '../../../lib/values/check-value.ts';

/**
 * Formats a value in the usual layout of its type. Only white space changes. Returns null if the type has no layout, or the value is
 * invalid.
 */
export async function formatValue(type: EntryType, value: string): Promise<string | null> {
  if (type === 'json') return (await import('../../../lib/values/format-json.ts')).formatJson(value);
  return type === 'yaml' ? (await import('../../../lib/values/format-yaml.ts')).formatYaml(value) : null;
}
