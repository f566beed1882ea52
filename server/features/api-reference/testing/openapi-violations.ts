/** Checks responses against the OpenAPI document, as a program would that knows nothing else. */
import * as z from 'zod';
import { openapiDocument } from '../openapi.ts';
import { routeTable } from '../../route-table.ts';

interface ResponseObject {
  readonly content?: Readonly<Record<string, { readonly schema: Readonly<Record<string, unknown>> }>>;
}
interface Document {
  readonly paths: Readonly<Record<string, Readonly<Record<string, { readonly responses: Readonly<Record<string, ResponseObject>> }>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, unknown>> };
}

const document = openapiDocument(routeTable(true), '0.0.0') as unknown as Document;
/** Paths without parameters come first, so that `/access-rules/try` does not count as a rule named `try`. */
const paths = Object.keys(document.paths)
  .toSorted((a, b) => Number(a.includes('{')) - Number(b.includes('{')))
  .map((path) => ({ path, pattern: new RegExp(`^${path.replaceAll('.', '\\.').replaceAll(/\{[a-z]+\}/g, '[^/]+')}$`) }));
const validators = new Map<string, z.ZodType>();

/** Differences between a JSON response and its description in the document; empty if there are none. */
export function openapiViolations(method: string, address: string, status: number, json: unknown): readonly unknown[] {
  const found = paths.find(({ pattern }) => pattern.test(address.split('?')[0] ?? ''));
  const responses = document.paths[found?.path ?? '']?.[method.toLowerCase()]?.responses;
  // A path that is not in the document can only answer with a problem.
  if (responses === undefined) return status >= 400 ? [] : [`${method} ${address} is not in the document`];
  const response = responses[status] ?? responses['default'];
  const [schema] = Object.entries(response?.content ?? {}).flatMap(([type, media]) => (type.endsWith('json') ? [media.schema] : []));
  if (schema === undefined) return [`${method} ${found?.path} ${status} has no JSON in the document`];
  return validatorOf(schema).safeParse(json).error?.issues ?? [];
}

function validatorOf(schema: Readonly<Record<string, unknown>>): z.ZodType {
  const text = JSON.stringify(schema);
  const known = validators.get(text);
  if (known !== undefined) return known;
  const whole = JSON.stringify({ ...schema, $defs: document.components.schemas }).replaceAll('#/components/schemas/', '#/$defs/');
  const validator = z.fromJSONSchema(JSON.parse(whole) as Parameters<typeof z.fromJSONSchema>[0]);
  validators.set(text, validator);
  return validator;
}
