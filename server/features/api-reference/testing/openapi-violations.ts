/** Checks responses against the OpenAPI document, as a program would that knows nothing else. */
import * as z from 'zod';
import { openapiDocument } from '../openapi.ts';
import { routeTable } from '../../route-table.ts';

interface Answer {
  readonly content?: Readonly<Record<string, { readonly schema: Readonly<Record<string, unknown>> }>>;
}
interface Document {
  readonly paths: Readonly<Record<string, Readonly<Record<string, { readonly responses: Readonly<Record<string, Answer>> }>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, unknown>> };
}

const document = openapiDocument(routeTable(true), '0.0.0') as unknown as Document;
/** Paths without parameters come first, so that `/access-rules/try` does not count as a rule named `try`. */
const paths = Object.keys(document.paths)
  .toSorted((a, b) => Number(a.includes('{')) - Number(b.includes('{')))
  .map((path) => ({ path, pattern: new RegExp(`^${path.replaceAll('.', '\\.').replaceAll(/\{[a-z]+\}/g, '[^/]+')}$`) }));
const judges = new Map<string, z.ZodType>();

/** Differences between a JSON response and its description in the document; empty if there are none. */
export function openapiViolations(method: string, address: string, status: number, json: unknown): readonly unknown[] {
  const found = paths.find(({ pattern }) => pattern.test(address.split('?')[0] ?? ''));
  const responses = document.paths[found?.path ?? '']?.[method.toLowerCase()]?.responses;
  // A path that is not in the document can only answer with a problem.
  if (responses === undefined) return status >= 400 ? [] : [`${method} ${address} is not in the document`];
  const answer = responses[status] ?? responses['default'];
  const [schema] = Object.entries(answer?.content ?? {}).flatMap(([type, media]) => (type.endsWith('json') ? [media.schema] : []));
  if (schema === undefined) return [`${method} ${found?.path} ${status} has no JSON in the document`];
  return judgeOf(schema).safeParse(json).error?.issues ?? [];
}

function judgeOf(schema: Readonly<Record<string, unknown>>): z.ZodType {
  const text = JSON.stringify(schema);
  const known = judges.get(text);
  if (known !== undefined) return known;
  const whole = JSON.stringify({ ...schema, $defs: document.components.schemas }).replaceAll('#/components/schemas/', '#/$defs/');
  const judge = z.fromJSONSchema(JSON.parse(whole) as Parameters<typeof z.fromJSONSchema>[0]);
  judges.set(text, judge);
  return judge;
}
