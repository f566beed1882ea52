/** The route that compares namespaces. */
import { CompareQuery, Comparison } from '../../../lib/contract/schemas/compare.ts';
import { compareNamespaces } from './compare.ts';
import { readResponse } from '../../http/response.ts';
import { route } from '../../http/route.ts';

export const compareRoutes = [
  route<CompareQuery>({
    id: 'compareNamespaces',
    method: 'GET',
    path: '/api/v1/compare',
    right: 'read',
    kind: 'read',
    summary: 'Compare namespaces',
    description:
      'Up to six, of 100,000 entries each. Each key is missing somewhere (with its deletion or a likely new name), of another type, different or equal. `previews=true` adds the first 200 characters of values. Different values of environment-specific keys are not counted.',
    query: CompareQuery,
    queryLists: ['namespace'],
    responses: { 200: { description: 'A page of keys, and how many there are of each state', schema: Comparison } },
    handle: async ({ api, call, query }) => readResponse(await compareNamespaces(api.services, call, query)),
  }),
];
