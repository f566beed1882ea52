/** Routes of stops. Most are recorded by the routes of rollouts, of change requests and of batches. */
import { StopsQuery } from '../../../lib/contract/schemas/queries.ts';
import {
  LiftedStops,
  RecordedStops,
  RepeatedStops,
  StopAgreement,
  StopComparison,
  StopLift,
  StopList,
  StopRecord,
} from '../../../lib/contract/schemas/stops.ts';
import { BATCH_BODY_BYTES_MAX } from '../../http/limits.ts';
import { readResponse, writeResponse } from '../../http/response.ts';
import { route } from '../../http/route.ts';
import { recordStops } from './record.ts';
import { agreeWithStops, compareStops, findAgreed, liftStops, listStops } from './service.ts';

export const stopRoutes = [
  route<StopsQuery>({
    id: 'listStops',
    method: 'GET',
    path: '/api/v1/stops',
    right: 'read',
    kind: 'read',
    summary: 'List stopped keys',
    description: 'By namespace and key. A stop names who has stopped the key, and how.',
    query: StopsQuery,
    responses: { 200: { description: 'A page of stops; an empty page may still have a next', schema: StopList } },
    handle: async ({ api, call, query }) => readResponse(await listStops(api.services, call, query)),
  }),
  route<Record<string, never>, StopComparison>({
    id: 'compareStops',
    method: 'POST',
    path: '/api/v1/namespaces/:namespace/stops/compare',
    right: 'read',
    kind: 'read',
    summary: 'Find the stops that a change would meet',
    description: 'It writes nothing. Only the keys of the operations count.',
    body: StopComparison,
    bodyBytesMax: () => BATCH_BODY_BYTES_MAX,
    responses: { 200: { description: 'The stops', schema: RepeatedStops } },
    handle: async ({ api, call, params, body }) => readResponse(await compareStops(api.services, call, params.namespace, body)),
  }),
  route<Record<string, never>, StopRecord>({
    id: 'recordStops',
    method: 'POST',
    path: '/api/v1/namespaces/:namespace/stops',
    right: 'write',
    kind: 'write',
    summary: 'Stop the keys of an undone change',
    description:
      'For a change that is no longer published, or never was. It ends the named requests, and those of pipelines for these keys.',
    body: StopRecord,
    responses: { 200: { description: 'The requests that it has ended', schema: RecordedStops } },
    handle: async ({ api, writeCall, params, body }) =>
      writeResponse(await recordStops(api.services, writeCall(), params.namespace, body), 200),
  }),
  route<Record<string, never>, StopLift>({
    id: 'liftStops',
    method: 'POST',
    path: '/api/v1/namespaces/:namespace/stops/lift',
    right: 'write',
    kind: 'write',
    summary: 'Lift stops',
    description: 'Pipelines may then change these keys again. It starts and resumes no rollout that a user has stopped.',
    body: StopLift,
    responses: { 200: { description: 'The keys whose stops have ended', schema: LiftedStops } },
    handle: async ({ api, writeCall, params, body }) =>
      writeResponse(await liftStops(api.services, writeCall(), params.namespace, body), 200),
  }),
  route<Record<string, never>, StopAgreement>({
    id: 'agreeWithStops',
    method: 'POST',
    path: '/api/v1/namespaces/:namespace/stops/agree',
    right: 'write',
    kind: 'write',
    summary: 'End the stops with which files agree',
    description:
      'For `apply`. A stop stays if it, or its entry, is no longer the named one. With only `manages`, a marked namespace gets no write.',
    body: StopAgreement,
    responses: { 200: { description: 'The keys whose stops have ended', schema: LiftedStops } },
    handle: async ({ api, call, writeCall, params, body }) => {
      const agreed = await findAgreed(api.services, call, params.namespace, body);
      return agreed === null
        ? writeResponse(await agreeWithStops(api.services, writeCall(), params.namespace, body), 200)
        : readResponse(agreed);
    },
  }),
];
