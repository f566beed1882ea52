import { type Schema, refName } from './openapi.ts';

type Schemas = Readonly<Record<string, Schema>>;

/** A field of a schema as one row. */
export interface SchemaRow {
  /** Path of the field, such as `operations[].key`. */
  readonly path: string;
  readonly depth: number;
  readonly name: string;
  readonly type: string;
  readonly required: boolean;
  readonly meaning: string;
}

/** Maximum depth of the rows. None of our schemas is deeper. */
const DEPTH_MAX = 5;
/** Limit that zod writes for numbers without a limit of their own. */
const UNBOUND = Number.MAX_SAFE_INTEGER;

function resolve(schema: Schema, schemas: Schemas): Schema {
  const name = refName(schema);
  return name === null ? schema : { ...schemas[name], ...(schema.description === undefined ? {} : { description: schema.description }) };
}

/** Returns the alternatives of a schema without null, and whether null is allowed. */
function alternatives(schema: Schema): { readonly choices: readonly Schema[]; readonly nullable: boolean } {
  const all = schema.anyOf ?? schema.oneOf ?? [];
  const choices = all.filter(({ type }) => type !== 'null');
  return { choices, nullable: choices.length < all.length };
}

/** Describes the type of a schema in a few words, such as `string`, `Entry[]`, `"a" | "b"` or `integer or null`. */
export function typeText(schema: Schema, schemas: Schemas): string {
  const resolved = resolve(schema, schemas);
  const { choices, nullable } = alternatives(resolved);
  if (choices.length > 0)
    return [...new Set(choices.map((choice) => typeText(choice, schemas))), ...(nullable ? ['null'] : [])].join(' or ');
  if (resolved.const !== undefined) return JSON.stringify(resolved.const);
  if (resolved.enum !== undefined) return resolved.enum.map((value) => JSON.stringify(value)).join(' | ');
  if (resolved.type === 'array') return `${parenthesizeUnion(typeText(resolved.items ?? {}, schemas))}[]`;
  const name = refName(schema);
  if (resolved.type === 'object') return name ?? 'object';
  const type = Array.isArray(resolved.type) ? resolved.type.join(' or ') : String(resolved.type ?? 'any');
  return resolved.format === undefined ? type : `${type}, ${resolved.format}`;
}

function parenthesizeUnion(type: string): string {
  return / (?:or|\|) /.test(type) ? `(${type})` : type;
}

/** Describes the limits of a schema in words. */
function boundsText({ minimum, maximum, maxLength, maxItems }: Schema): string {
  const parts = [
    minimum !== undefined && Math.abs(minimum) < UNBOUND ? `at least ${minimum}` : '',
    maximum !== undefined && maximum < UNBOUND ? `at most ${maximum}` : '',
    maxLength === undefined ? '' : `at most ${maxLength} characters`,
    maxItems === undefined ? '' : `at most ${maxItems} items`,
  ];
  return parts.filter((part) => part !== '').join(', ');
}

/** Returns the fields of a schema and of all schemas within it, from top to bottom. */
export function schemaRows(schema: Schema, schemas: Schemas): readonly SchemaRow[] {
  const rows: SchemaRow[] = [];
  const walk = (part: Schema, path: string, depth: number, ancestors: readonly string[]): void => {
    const name = refName(part);
    // A schema that contains itself is shown only once.
    if (depth > DEPTH_MAX || (name !== null && ancestors.includes(name))) return;
    const visitedRefs = name === null ? ancestors : [...ancestors, name];
    const resolved = resolve(part, schemas);
    if (resolved.type === 'array' && resolved.items !== undefined) {
      walk(resolved.items, `${path}[]`, depth, visitedRefs);
      return;
    }
    for (const choice of alternatives(resolved).choices) walk(choice, path, depth, visitedRefs);
    for (const [field, value] of Object.entries(resolved.properties ?? {})) {
      const fieldPath = path === '' ? field : `${path}.${field}`;
      // A field that several alternatives have is shown only once.
      if (rows.some((row) => row.path === fieldPath)) continue;
      const fieldSchema = resolve(value, schemas);
      rows.push({
        path: fieldPath,
        depth,
        name: field,
        type: typeText(value, schemas),
        required: resolved.required?.includes(field) ?? false,
        meaning: [fieldSchema.description ?? '', boundsText(fieldSchema)].filter((text) => text !== '').join('; '),
      });
      walk(value, fieldPath, depth + 1, visitedRefs);
    }
  };
  walk(schema, '', 0, []);
  return rows;
}

/** Returns a valid value for a schema. It contains the required fields, with values from the schema's examples if there are any. */
export function exampleOf(schema: Schema, schemas: Schemas, depth = 0): unknown {
  const resolved = resolve(schema, schemas);
  if (resolved.examples?.[0] !== undefined) return resolved.examples[0];
  if (resolved.const !== undefined) return resolved.const;
  if (resolved.enum !== undefined) return resolved.enum[0];
  const [first] = alternatives(resolved).choices;
  if (first !== undefined) return exampleOf(first, schemas, depth);
  if (resolved.type === 'array') return depth > DEPTH_MAX ? [] : [exampleOf(resolved.items ?? {}, schemas, depth + 1)];
  if (resolved.type === 'object') {
    const requiredFields = (resolved.required ?? []).filter((field) => resolved.properties?.[field] !== undefined);
    return Object.fromEntries(requiredFields.map((field) => [field, exampleOf(resolved.properties?.[field] ?? {}, schemas, depth + 1)]));
  }
  if (resolved.type === 'integer' || resolved.type === 'number') return Math.max(1, resolved.minimum ?? 1);
  if (resolved.type === 'boolean') return true;
  return '';
}
