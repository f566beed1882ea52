import type { EntryType } from '../contract/model.ts';
import { JSON_NUMBER, plainViolation } from './plain-violation.ts';

/** Suggests a type for an untyped value. Digits that a program would not read back unchanged (`1.10`, `007`, long ids) stay text. */
export function suggestType(value: string): EntryType {
  if (value === 'true' || value === 'false') return 'boolean';
  if (JSON_NUMBER.test(value)) return String(Number(value)) === value && Math.abs(Number(value)) < 2 ** 53 ? 'number' : 'text';
  return /^\s*[{[]/.test(value) && plainViolation('json', value) === null ? 'json' : 'text';
}
