/** Describes several response bodies by one type. Generated clients cannot choose among alternatives that have no discriminator. */
import { isDeepStrictEqual } from 'node:util';

export interface JsonSchema {
  readonly [keyword: string]: unknown;
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly items?: JsonSchema;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly required?: readonly string[];
  readonly anyOf?: readonly JsonSchema[];
}

export const componentName = ({ $ref = '' }: JsonSchema): string => $ref.slice($ref.lastIndexOf('/') + 1);

/**
 * Returns a schema that accepts what either accepts: the fields of both, of which those are required that both require.
 *
 * @throws Error if a field has two types, other than null
 */
export function mergeSchemas(first: JsonSchema, second: JsonSchema, components: Readonly<Record<string, JsonSchema>>): JsonSchema {
  if (isDeepStrictEqual(first, second)) return first;
  const [a, b] = [components[componentName(first)] ?? first, components[componentName(second)] ?? second];
  if (a.items !== undefined && b.items !== undefined) return { type: 'array', items: mergeSchemas(a.items, b.items, components) };
  if (a.properties !== undefined && b.properties !== undefined) {
    const properties = { ...a.properties };
    for (const [name, field] of Object.entries(b.properties)) properties[name] = mergeSchemas(properties[name] ?? field, field, components);
    return { type: 'object', properties, required: (a.required ?? []).filter((name) => b.required?.includes(name) === true) };
  }
  const types = [...new Set([a.type ?? [], b.type ?? []].flat())];
  if (a.type === undefined || b.type === undefined || types.filter((type) => type !== 'null').length > 1)
    throw new Error(`no single type describes ${JSON.stringify(a)} and ${JSON.stringify(b)}`);
  const shared = Object.fromEntries(Object.entries(a).filter(([keyword, value]) => isDeepStrictEqual(value, b[keyword])));
  const description = [...new Set([a.description ?? [], b.description ?? []].flat())].join('; ');
  return { ...shared, ...(types.length > 1 && { type: types }), ...(description !== '' && { description }) };
}
