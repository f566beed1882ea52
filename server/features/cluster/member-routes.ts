/** Routes about members of the cluster. */
import * as cluster from '../../../lib/contract/schemas/cluster.ts';
import { addMember, removeMember, handleJoin, setMemberRole } from './members.ts';
import { plainResponse, writeResponse } from '../../http/response.ts';
import { route } from '../../http/route.ts';

export const memberRoutes = [
  route<Record<string, never>, cluster.AddMemberRequest>({
    id: 'addMember',
    method: 'POST',
    path: '/api/v1/cluster/members',
    right: 'admin',
    kind: 'write',
    summary: 'Add or replace a member',
    description:
      'The node joins as a learner and becomes a voter when it has caught up, unless it is a `readReplica`. `replaces` with its own id gives it a new disk. Responds after the commit; a retry during catch-up is 200.',
    body: cluster.AddMemberRequest,
    responses: {
      201: { description: 'Added: start it with --join', schema: cluster.AddMemberAnswer },
      200: { description: 'It had already been added with the same addresses, and has not caught up yet', schema: cluster.AddMemberAnswer },
    },
    handle: async ({ api, writeCall, body }) => {
      const added = await addMember(api.services, writeCall(), body);
      return writeResponse(added, added.repeated ? 200 : 201);
    },
  }),
  route<Record<string, never>, cluster.MemberRoleRequest>({
    id: 'setMemberRole',
    method: 'PUT',
    path: '/api/v1/cluster/members/:id/role',
    right: 'admin',
    kind: 'write',
    summary: 'Promote or demote a member',
    description: 'A demoted member no longer votes when this responds. A promoted one votes as soon as it has caught up.',
    body: cluster.MemberRoleRequest,
    responses: { 200: { description: 'The role is recorded', schema: cluster.MemberRole } },
    handle: async ({ api, writeCall, params, body }) =>
      writeResponse(await setMemberRole(api.services, writeCall(), { id: params.id, role: body.role })),
  }),
  route({
    id: 'removeMember',
    method: 'DELETE',
    path: '/api/v1/cluster/members/:id',
    right: 'admin',
    kind: 'write',
    summary: 'Remove a member permanently',
    description: 'Responds after the commit. The process of the member stops by itself.',
    responses: { 200: { description: 'Removed', schema: cluster.RemoveMemberAnswer } },
    handle: async ({ api, writeCall, params }) => writeResponse(await removeMember(api.services, writeCall(), params.id)),
  }),
  route<Record<string, never>, cluster.JoinRequest>({
    id: 'join',
    method: 'POST',
    path: '/api/v1/cluster/join',
    // The caller has no API key, and proves instead that it knows the cluster secret.
    right: 'open',
    kind: 'node',
    summary: 'Get the peer addresses',
    description: 'For a joining node, in exchange for a proof of the cluster secret.',
    body: cluster.JoinRequest,
    responses: { 200: { description: 'The peers', schema: cluster.JoinAnswer } },
    handle: ({ api, body, request }) =>
      plainResponse(handleJoin(api.services, { joinKeys: api.joinKeys, limit: api.joinLimit }, body, request.ip), 200, {
        'cache-control': 'no-store',
      }),
  }),
];
