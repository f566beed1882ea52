/** Routes of fault injection. They exist only on nodes that were started as a laboratory. */
import { plainResponse } from '../../http/response.ts';
import { route } from '../../http/route.ts';
import { labState, setLab } from './lab.ts';
import { LabRequest, LabState } from '../../../lib/contract/schemas/cluster.ts';

export const labRoutes = [
  route({
    id: 'labState',
    method: 'GET',
    path: '/api/v1/lab',
    right: 'admin',
    kind: 'node',
    summary: 'Get the injected faults',
    description: 'Exists only with `CONFMAN_LAB=1`.',
    responses: { 200: { description: 'The faults', schema: LabState } },
    handle: async ({ api, call }) => plainResponse(await labState(api.services, call)),
  }),
  route<Record<string, never>, LabRequest>({
    id: 'setLab',
    method: 'POST',
    path: '/api/v1/lab',
    right: 'admin',
    kind: 'node',
    summary: 'Inject faults',
    description: 'Holds apply, drops peers or shifts the clock of this node. Exists only with `CONFMAN_LAB=1`.',
    body: LabRequest,
    responses: { 200: { description: 'The faults from now on', schema: LabState } },
    handle: async ({ api, call, body }) => plainResponse(await setLab(api.services, call, body)),
  }),
];
