/** Routes of restarts for operators. Instances request permits through the routes of readers. */
import * as schemas from '../../../../lib/contract/schemas/restarts.ts';
import { readResponse, writeResponse } from '../../../http/response.ts';
import { rolloutRoute } from '../runtime.ts';
import { getRestarts, releaseHolds } from './service.ts';

export const restartRoutes = [
  rolloutRoute<schemas.RestartsQuery>({
    id: 'getRestarts',
    method: 'GET',
    path: '/api/v1/restarts',
    right: 'read',
    kind: 'read',
    summary: 'List holds, and instances that do not run the current values',
    description: 'They wait for a permit, are held back, or run on last known good values. By default of all readable namespaces.',
    query: schemas.RestartsQuery,
    responses: { 200: { description: 'The holds, and the instances on all nodes that respond', schema: schemas.Restarts } },
    handle: async ({ api, call, query }) => {
      const read = await api.services.reads.readCluster({ type: 'guard' }, call);
      return readResponse({ ...read, data: await getRestarts(api.services, call, query.namespace ?? null) });
    },
  }),
  rolloutRoute<Record<string, never>, schemas.ReleaseRequest>({
    id: 'releaseRestarts',
    method: 'POST',
    path: '/api/v1/namespaces/:namespace/restarts/release',
    right: 'write',
    kind: 'write',
    summary: 'Release the instances that a failure holds back',
    description: 'One instance of each service tries the values again. If it fails, the rest are held back again.',
    body: schemas.ReleaseRequest,
    responses: { 200: { description: 'The holds have ended', schema: schemas.Released } },
    handle: async ({ api, writeCall, params, body }) =>
      writeResponse(await releaseHolds(api.services, writeCall(), params.namespace, body.service ?? null)),
  }),
];
