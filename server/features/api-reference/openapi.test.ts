import { expect, test } from 'vitest';
import { routeTable } from '../route-table.ts';
import { type JsonSchema, componentName, mergeSchemas } from './merge-schemas.ts';
import { openapiDocument } from './openapi.ts';

interface Operation {
  readonly operationId: string;
  readonly responses: Readonly<Record<string, { readonly content?: Readonly<Record<string, { readonly schema: JsonSchema }>> }>>;
}
const { paths, components } = openapiDocument(routeTable(true), '0.0.0') as unknown as {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, JsonSchema>> };
};

test('every operation has one type for all its successful responses', () => {
  const ambiguous = Object.values(paths)
    .flatMap((methods) => Object.values(methods))
    .filter(({ responses }) => {
      const bodies = Object.entries(responses)
        .map(([status, { content }]) => (status.startsWith('2') ? content?.['application/json']?.schema : undefined))
        .filter((body) => body !== undefined);
      const isObject = (body: JsonSchema): boolean => (components.schemas[componentName(body)] ?? body).type === 'object';
      return new Set(bodies.map((body) => JSON.stringify(body))).size > 1 || !bodies.every(isObject);
    });
  expect(ambiguous.map(({ operationId }) => operationId)).toEqual([]);
});

test('a merged type has the fields of both, and both stay in the document', () => {
  const { EntryOrRevision: merged, Entry: entry, Revision: revision } = components.schemas;
  expect(Object.keys(merged?.properties ?? {})).toEqual(Object.keys({ ...entry?.properties, ...revision?.properties }));
  expect(merged?.required).toEqual(['namespace', 'key', 'type', 'revision', 'version', 'message']);
  expect(merged?.properties?.['value']?.type).toEqual(['string', 'null']);
});

test('a field with two types is refused', () => {
  expect(() => mergeSchemas({ properties: { id: { type: 'string' } } }, { properties: { id: { type: 'integer' } } }, {})).toThrow(
    'no single type',
  );
});
