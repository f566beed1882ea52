/** Converts between JSON Schemas and the form for common rules. */
import type { EntryType } from '../../lib/contract/model.ts';
import type { SchemaRule } from '../../lib/contract/policy.ts';
import { parseList } from '../../lib/kernel/parse-list.ts';
import { JSON_NUMBER } from '../../lib/values/plain-violation.ts';
import { suggestType } from '../../lib/values/suggest-type.ts';

export const RULE_KINDS = ['range', 'values', 'pattern', 'url', 'json'] as const;

export interface RuleForm {
  readonly keys: string;
  readonly kind: (typeof RULE_KINDS)[number];
  readonly minimum: string;
  readonly maximum: string;
  readonly integer: boolean;
  /** Separated by commas. */
  readonly values: string;
  readonly pattern: string;
  readonly json: string;
  /** Types of the entries that `keys` matches. Without any, the allowed values suggest one. */
  readonly types?: readonly EntryType[] | undefined;
}

export const EMPTY_RULE: RuleForm = {
  keys: '',
  kind: 'range',
  minimum: '',
  maximum: '',
  integer: true,
  values: '',
  pattern: '',
  json: '{}',
};

function commonType(values: readonly string[]): EntryType {
  const [type = 'text', ...others] = new Set(values.map(suggestType));
  return others.length === 0 ? type : 'text';
}

/** Returns what a schema sees of a value in an entry of this type. */
function dataOf(value: string, type: EntryType): string | number | boolean {
  if (type === 'text') return value;
  if (value === 'true' || value === 'false') return value === 'true';
  return JSON_NUMBER.test(value) && Math.abs(Number(value)) < 2 ** 53 ? Number(value) : value;
}

/** Says why a rule would refuse every value of one of its keys; null if it would not. */
export function typeError({ kind, types = [] }: RuleForm): string | null {
  const other = types.find((type) => type === 'number' || type === 'boolean');
  if (other === undefined || (kind !== 'pattern' && kind !== 'url')) return null;
  return `this rule accepts only text, but the key is a ${other}: choose ${other === 'number' ? '“Number range” or ' : ''}“Allowed values”`;
}

/** @throws SyntaxError if a JSON Schema is not JSON */
export function schemaOf({ kind, minimum, maximum, integer, values, pattern, json, types = [] }: RuleForm): SchemaRule['schema'] {
  switch (kind) {
    case 'range':
      return {
        type: integer ? 'integer' : 'number',
        ...(minimum === '' ? {} : { minimum: Number(minimum) }),
        ...(maximum === '' ? {} : { maximum: Number(maximum) }),
      };
    case 'values': {
      const list = parseList(values);
      const fitting = types.length > 0 ? types : [commonType(list)];
      return { enum: [...new Set(list.flatMap((value) => fitting.map((type) => dataOf(value, type))))] };
    }
    case 'pattern':
      return { type: 'string', pattern };
    case 'url':
      return { type: 'string', format: 'url' };
    case 'json':
      return JSON.parse(json) as SchemaRule['schema'];
  }
}

/** The types that give each form of allowed values: as suggested, as text, parsed, and both. */
const ENUM_TYPES = [undefined, ['text'], ['json'], ['json', 'text']] as const;

/** Returns the simplest form that gives exactly this schema back. */
export function formOf({ keys, schema }: SchemaRule): RuleForm {
  const fields = typeof schema === 'object' ? schema : {};
  const scalar = (value: unknown): string => (['string', 'number', 'boolean'].includes(typeof value) ? String(value) : '');
  const form: RuleForm = {
    keys,
    kind: 'json',
    minimum: scalar(fields['minimum']),
    maximum: scalar(fields['maximum']),
    integer: fields['type'] === 'integer',
    values: [...new Set([fields['enum']].flat().map(scalar))].join(', '),
    pattern: scalar(fields['pattern']),
    json: JSON.stringify(schema, null, 2),
  };
  const candidates = RULE_KINDS.flatMap<RuleForm>((kind) =>
    kind === 'values' ? ENUM_TYPES.map((types) => ({ ...form, kind, types })) : { ...form, kind },
  );
  return candidates.find((each) => JSON.stringify(schemaOf(each)) === JSON.stringify(schema)) ?? form;
}

const DEPTH_MAX = 16;

/** Derives a schema from the shape of parsed data. It contains none of the values. */
export function deriveSchema(data: unknown, depth = 0): Record<string, unknown> {
  if (data === null || depth === DEPTH_MAX) return {};
  if (typeof data !== 'object') return { type: Number.isInteger(data) ? 'integer' : typeof data };
  if (!Array.isArray(data))
    return {
      type: 'object',
      properties: Object.fromEntries(Object.entries(data).map(([name, value]) => [name, deriveSchema(value, depth + 1)])),
      required: Object.keys(data),
    };
  const items = data.map((item) => deriveSchema(item, depth + 1));
  return new Set(items.map((item) => JSON.stringify(item))).size === 1 ? { type: 'array', items: items[0] } : { type: 'array' };
}
