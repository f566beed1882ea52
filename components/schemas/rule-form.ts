/** Converts between JSON Schemas and the form for common rules. */
import type { SchemaRule } from '../../lib/contract/policy.ts';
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

/** @throws SyntaxError if a JSON Schema is not JSON */
export function schemaOf({ kind, minimum, maximum, integer, values, pattern, json }: RuleForm): SchemaRule['schema'] {
  switch (kind) {
    case 'range':
      return {
        type: integer ? 'integer' : 'number',
        ...(minimum === '' ? {} : { minimum: Number(minimum) }),
        ...(maximum === '' ? {} : { maximum: Number(maximum) }),
      };
    case 'values': {
      const list = values
        .split(',')
        .map((value) => value.trim())
        .filter(Boolean);
      return { enum: list.every((value) => suggestType(value) === 'number') ? list.map(Number) : list };
    }
    case 'pattern':
      return { type: 'string', pattern };
    case 'url':
      return { type: 'string', format: 'url' };
    case 'json':
      return JSON.parse(json) as SchemaRule['schema'];
  }
}

/** Returns the simplest form that gives exactly this schema back. */
export function formOf({ keys, schema }: SchemaRule): RuleForm {
  const fields = typeof schema === 'object' ? schema : {};
  const scalar = (value: unknown): string => (typeof value === 'string' || typeof value === 'number' ? String(value) : '');
  const form: RuleForm = {
    keys,
    kind: 'json',
    minimum: scalar(fields['minimum']),
    maximum: scalar(fields['maximum']),
    integer: fields['type'] === 'integer',
    values: [fields['enum']].flat().map(scalar).join(', '),
    pattern: scalar(fields['pattern']),
    json: JSON.stringify(schema, null, 2),
  };
  return RULE_KINDS.map((kind) => ({ ...form, kind })).find((each) => JSON.stringify(schemaOf(each)) === JSON.stringify(schema)) ?? form;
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
