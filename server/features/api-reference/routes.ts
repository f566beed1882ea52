/** The route of the OpenAPI document. */
import * as z from 'zod';
import { routeWith } from '../../http/route.ts';
import type { ApiRuntime } from '../../http/runtime.ts';
import { bodyResponse, JSON_TYPE } from '../../http/response.ts';

export interface ApiReferenceRuntime extends ApiRuntime {
  /** Returns the OpenAPI document, which is made once. */
  readonly openapi: () => string;
}

export const apiReferenceRoutes = [
  routeWith<ApiReferenceRuntime>()({
    id: 'openapi',
    method: 'GET',
    path: '/api/v1/openapi.json',
    right: 'read',
    kind: 'node',
    summary: 'Get the OpenAPI document',
    description: 'OpenAPI 3.1, generated from the schemas that validate requests.',
    responses: { 200: { description: 'The document', schema: z.looseObject({ openapi: z.string() }) } },
    handle: ({ api }) => bodyResponse({ kind: 'text', text: api.openapi(), contentType: JSON_TYPE }, null),
  }),
];
