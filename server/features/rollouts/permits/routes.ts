/** Routes of restarts for operators. Instances request permits through the routes of readers. */
import * as schemas from '../../../../lib/contract/schemas/restarts.ts';
import { readResponse } from '../../../http/response.ts';
import { rolloutRoute } from '../runtime.ts';
import { getRestarts } from './service.ts';

export const restartRoutes = [
  rolloutRoute<schemas.RestartsQuery>({
    id: 'getRestarts',
    method: 'GET',
    path: '/api/v1/restarts',
    right: 'read',
    kind: 'read',
    summary: 'List instances that do not run the current values',
    description: 'They wait for a permit, are down, or run on last known good values. By default of all readable namespaces.',
    query: schemas.RestartsQuery,
    responses: { 200: { description: 'The instances on all nodes that respond', schema: schemas.Restarts } },
    handle: async ({ api, call, query }) => {
      const read = await api.services.reads.readCluster({ type: 'guard' }, call);
      return readResponse({ ...read, data: await getRestarts(api.services, call, query.namespace ?? null) });
    },
  }),
];
